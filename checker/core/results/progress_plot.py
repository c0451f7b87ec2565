"""Progress plot of a search, for estimating whether it will finish."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Sequence
from itertools import accumulate
from typing import NamedTuple

from ....traces.export.canvas import CHAR_WIDTH, LINE_HEIGHT, Element, add, create_svg, to_markup, wrap_lines
from ..statistics import Level
from ..trend import describe_trend

WIDTH = 620.0
LEFT = 62.0
RIGHT = 110.0
"""Plot width and side margins, in pixels."""

MAX_POINTS = 300

MIN_RATE_WINDOW = 0.02
"""Minimum fraction of the total time over which a rate is averaged, to suppress clock noise."""

STYLE = """
.axis { stroke: var(--rule); }
.curve { fill: none; stroke: var(--ink); stroke-width: 2; }
.curve.frontier { stroke: var(--message); stroke-dasharray: 7 3; }
svg.quorate text.frontier { fill: var(--message); }
svg.quorate text.title { font-weight: bold; }
svg.quorate text.note { fill: var(--faint); }
svg.quorate text.right { text-anchor: end; }
"""

Point = tuple[float, float]


class VerticalAxis(NamedTuple):
    """Mapping from values to y coordinates between `top` and `bottom`."""

    top: float
    bottom: float
    place: Callable[[float], float]

    def __call__(self, value: float) -> float:
        return self.bottom - (self.bottom - self.top) * self.place(value)


def plot_progress(title: str, levels: Sequence[Level], distinct: int, complete: bool) -> str:
    """Plot visited states and frontier size by depth on a log scale, and below them the new states per second.

    `distinct` is the final state count. `complete` is true if the search was exhaustive.
    """
    return to_markup(_ProgressPlot(title, levels, distinct, complete).render())


def summarise_progress(levels: Sequence[Level], complete: bool) -> str:
    """Return the plot's caption."""
    frontiers = [level.frontier for level in levels]
    if complete:
        peak = max(frontiers)
        where = frontiers.index(peak) + 1
        return f"search complete: the frontier was largest at depth {where}, and empty after depth {len(levels)}"
    summary = describe_trend(frontiers)
    return f"search incomplete: {f'frontier {summary}' if summary else f'reached depth {len(levels)}'}"


class _ProgressPlot:
    def __init__(self, title: str, levels: Sequence[Level], distinct: int, complete: bool) -> None:
        self._title = [*wrap_lines(title, 84, 2)]
        self._notes = [*wrap_lines(summarise_progress(levels, complete), 84, 2)]
        self._levels = levels
        first = distinct - sum(level.found for level in levels)
        self._states = [*accumulate((level.found for level in levels), initial=first)][1:]
        self._rates = [*_rates(levels)]
        self._decades = math.ceil(math.log10(max(10, distinct)))
        self._fastest = max((rate for _, rate in self._rates), default=0.0)
        top = LINE_HEIGHT * (len(self._title) + len(self._notes) + 1.5)
        self._count_axis = VerticalAxis(top, top + 170, lambda value: math.log10(max(1, value)) / self._decades)
        self._rate_axis = VerticalAxis(top + 215, top + 285, lambda value: value / (self._fastest or 1))

    def render(self) -> Element:
        """Render the title, caption, axes and curves."""
        summary = " ".join(line.strip() for line in (*self._title, *self._notes))
        picture = create_svg(WIDTH, self._rate_axis.bottom + 3 * LINE_HEIGHT, summary, STYLE)
        head = [*((line, "title") for line in self._title), *((line, "note") for line in self._notes)]
        for number, (line, kind) in enumerate(head):
            add(picture, "text", line, x=8, y=LINE_HEIGHT * (number + 1.2), class_=kind)
        self._draw_axes(picture)
        self._draw_curves(picture)
        return picture

    def _draw_curves(self, picture: Element) -> None:
        frontier = [(depth, level.frontier) for depth, level in enumerate(self._levels, 1)]
        self._draw(picture, "states", self._count_axis, [*enumerate(self._states, 1)])
        # Keep the labels apart even if the curves coincide.
        self._draw(picture, "frontier", self._count_axis, frontier, self._count_axis(self._states[-1]) + LINE_HEIGHT)
        if self._rates:
            self._draw(picture, "new states/s", self._rate_axis, self._rates)

    def _x(self, depth: float) -> float:
        return LEFT + (WIDTH - LEFT - RIGHT) * (depth - 1) / max(1, len(self._levels) - 1)

    def _draw(
        self, picture: Element, name: str, scale: VerticalAxis, points: Sequence[Point], lowest: float = 0.0
    ) -> None:
        every = -(-len(points) // MAX_POINTS)
        kept = [*points[:-1:every], *points[-1:]]
        placed = [f"{self._x(depth):.1f} {scale(value):.1f}" for depth, value in kept]
        kind = name if name == "frontier" else ""
        add(picture, "path", d="M" + "L".join(placed), class_=f"curve {kind}".strip())
        y = max(lowest, scale(kept[-1][1])) + 4
        add(picture, "text", name, x=self._x(len(self._levels)) + 6, y=y, class_=kind or "name")

    def _draw_axes(self, picture: Element) -> None:
        for decade in range(self._decades + 1):
            self._draw_line(picture, self._count_axis, 10**decade)
        for rate in (0.0, self._fastest):
            self._draw_line(picture, self._rate_axis, rate)
        y = self._rate_axis.bottom + LINE_HEIGHT
        for depth in _choose_ticks(len(self._levels)):
            add(picture, "text", str(depth), x=self._x(depth) - len(str(depth)) * CHAR_WIDTH / 2, y=y, class_="note")
        add(picture, "text", "depth", x=8, y=y, class_="note")

    def _draw_line(self, picture: Element, scale: VerticalAxis, value: float) -> None:
        y = scale(value)
        add(picture, "line", x1=LEFT, x2=WIDTH - RIGHT, y1=y, y2=y, class_="axis")
        add(picture, "text", _abbreviate(value), x=LEFT - 6, y=y + 4, class_="note right")


def _rates(levels: Sequence[Level]) -> Iterator[Point]:
    least = MIN_RATE_WINDOW * sum(level.seconds for level in levels)
    states = 0
    seconds = 0.0
    for depth, level in enumerate(levels, 1):
        states += level.found
        seconds += level.seconds
        if seconds > least or (depth == len(levels) and seconds):
            yield depth, states / seconds
            states = 0
            seconds = 0.0


def _choose_ticks(depth: int) -> range:
    step = next(step for power in range(9) for step in (10**power, 2 * 10**power, 5 * 10**power) if depth <= 10 * step)
    return range(step, depth + 1, step)


def _abbreviate(value: float) -> str:
    for size, unit in ((10**9, "G"), (10**6, "M"), (10**3, "k")):
        if value >= size:
            return f"{value / size:.3g}{unit}"
    return f"{value:.3g}"
