"""Plots of protocol cost against cluster size."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

from ....traces.export.canvas import CHAR_WIDTH, LINE_HEIGHT, Element, add, create_svg, to_markup, wrap_lines
from .analysis import Cost

WIDTH, LEFT, RIGHT, HEIGHT = 620.0, 50.0, 210.0, 150.0
"""Panel width, side margins and height, in pixels."""

STYLE = """
.axis { stroke: var(--rule); }
.curve { fill: none; stroke: currentColor; stroke-width: 2; }
.point, svg.quorate .series text { fill: currentColor; }
svg.quorate text.title { font-weight: bold; }
svg.quorate text.note { fill: var(--faint); }
svg.quorate text.right { text-anchor: end; }
"""

COLOURS = (
    ("#0550ae", "#79b8ff"),
    ("#b35900", "#ffa657"),
    ("#116329", "#7ee787"),
    ("#6e5b00", "#e8dc5a"),
    ("#00727a", "#56d4dd"),
    ("#7b35d1", "#c9a0ff"),
    ("#c2185b", "#ff85b3"),
    ("#424a53", "#c5ccd3"),
)
"""Series colours for light and dark backgrounds. Further series reuse them with dashed lines."""

STYLE += "".join(
    f".colour-{index} {{ color: {light}; }}\n"
    f"@media screen and (prefers-color-scheme: dark) {{ .colour-{index} {{ color: {dark}; }} }}\n"
    for index, (light, dark) in enumerate(COLOURS)
)


class Panel(NamedTuple):
    """A plotted metric, which is None for protocols that it does not apply to."""

    title: str
    metric: Callable[[Cost], int | None]


def _delays(name: str) -> Callable[[Cost], int | None]:
    return lambda cost: cost.delays[name].delays if name in cost.delays else None


PANELS = (
    Panel("message delays from a request to the decision", _delays("decision")),
    Panel("messages for one decision", lambda cost: cost.traffic.messages),
    Panel("messages from and to the busiest process", lambda cost: cost.traffic.sent + cost.traffic.received),
)


def plot_costs(costs: Sequence[Cost]) -> str:
    """Render a panel per metric and a curve per protocol. Protocols with equal values share a curve."""
    title = f"Cost of one decision: {', '.join(dict.fromkeys(cost.model for cost in costs))}"
    picture = create_svg(WIDTH, LINE_HEIGHT * 2 + len(PANELS) * (HEIGHT + 4 * LINE_HEIGHT), title, STYLE)
    for number, panel in enumerate(PANELS):
        _PanelRenderer(costs, panel, LINE_HEIGHT * 3 + number * (HEIGHT + 4 * LINE_HEIGHT)).draw(picture)
    return to_markup(picture)


Curve = tuple[tuple[int, int], ...]
"""Pairs of cluster size and metric value."""


def _format_label(points: Curve, models: Sequence[str]) -> list[str]:
    return [*wrap_lines(f"{points[-1][1]} {', '.join(models)}", int((RIGHT - 12) / CHAR_WIDTH), 4)]


class _PanelRenderer:
    def __init__(self, costs: Sequence[Cost], panel: Panel, top: float) -> None:
        self._title, self._top = panel.title, top
        self._sizes = sorted({cost.processes for cost in costs})
        self._curves: dict[Curve, list[str]] = {}
        self._models = list(dict.fromkeys(cost.model for cost in costs))
        for model in self._models:
            pairs = ((cost.processes, panel.metric(cost)) for cost in costs if cost.model == model)
            points = tuple(sorted((size, metric) for size, metric in pairs if metric is not None))
            self._curves.setdefault(points, []).append(model)
        self._maximum = max((metric for points in self._curves for _, metric in points), default=1) or 1

    def draw(self, picture: Element) -> None:
        """Draw the axes and the labelled curves."""
        add(picture, "text", self._title, x=8, y=self._top - LINE_HEIGHT, class_="title")
        for value in (0, self._maximum):
            add(picture, "line", x1=LEFT, x2=WIDTH - RIGHT, y1=self._y(value), y2=self._y(value), class_="axis")
            add(picture, "text", str(value), x=LEFT - 6, y=self._y(value) + 4, class_="note right")
        for size in self._sizes:
            add(picture, "text", f"n={size}", x=self._x(size) - 10, y=self._top + HEIGHT + LINE_HEIGHT, class_="note")
        for (points, models), y in zip(self._sort_curves(), self._place_labels(), strict=True):
            placed = [f"{self._x(size):.1f} {self._y(metric):.1f}" for size, metric in points]
            dashes, colour = divmod(self._models.index(models[0]), len(COLOURS))
            series = add(picture, "g", class_=f"series colour-{colour}")
            add(series, "path", d="M" + "L".join(placed), class_="curve", stroke_dasharray=4 * dashes or "none")
            for size, metric in points:
                add(series, "circle", cx=self._x(size), cy=self._y(metric), r=3, class_="point")
            for below, line in enumerate(_format_label(points, models)):
                add(series, "text", line, x=WIDTH - RIGHT + 8, y=y + below * LINE_HEIGHT)

    def _sort_curves(self) -> list[tuple[Curve, list[str]]]:
        drawn = ((points, models) for points, models in self._curves.items() if points)
        return sorted(drawn, key=lambda curve: -curve[0][-1][1])

    def _place_labels(self) -> Iterator[float]:
        """Yield label positions near the ends of the curves, without overlap."""
        free = self._top
        for points, models in self._sort_curves():
            place = max(free, self._y(points[-1][1]) + 4)
            yield place
            free = place + LINE_HEIGHT * len(_format_label(points, models))

    def _x(self, size: int) -> float:
        first, last = self._sizes[0], self._sizes[-1]
        return LEFT + 15 + (WIDTH - LEFT - RIGHT - 30) * (size - first) / max(1, last - first)

    def _y(self, metric: int) -> float:
        return self._top + HEIGHT * (1 - metric / self._maximum)
