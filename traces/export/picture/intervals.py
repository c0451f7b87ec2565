"""The client operations of a trace as intervals: one row for each, on an axis of the steps that begin or end one."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from ...explanation.operations import Interval
from ..canvas import CHAR_WIDTH, Element, add, create_svg

MARGIN, ROW_HEIGHT, BAR_HEIGHT, AXIS_HEIGHT = 10, 34, 8, 24

MIN_COLUMN_WIDTH, MAX_COLUMN_WIDTH, PREFERRED_WIDTH = 36, 110, 760

INTERVAL_STYLE = """
svg.quorate .tick { stroke: var(--rule); stroke-dasharray: 2 3; }
svg.quorate text.axis { fill: var(--faint); text-anchor: middle; }
svg.quorate .operation rect { fill: var(--message); stroke: var(--message); stroke-width: 1.5; }
svg.quorate .operation.conflict rect { fill: var(--wrong); stroke: var(--wrong); }
svg.quorate .operation.unanswered rect { fill: var(--paper); }
svg.quorate .operation.pending rect { stroke-dasharray: 4 3; }
svg.quorate .operation text { paint-order: stroke; stroke: var(--paper); stroke-width: 4; }
svg.quorate .operation.conflict text { fill: var(--wrong); font-weight: 700; }
"""


def draw_intervals(intervals: Sequence[Interval], conflict: Collection[int]) -> Element:
    """Draw the operations, and mark those at the positions in `conflict`. A pending one runs past the last step."""
    steps = sorted({step for interval in intervals for step in (interval.first, interval.last) if step is not None})
    column = max(MIN_COLUMN_WIDTH, min(MAX_COLUMN_WIDTH, PREFERRED_WIDTH // len(steps)))
    left = MARGIN + (max(len(interval.client) for interval in intervals) + 3) * CHAR_WIDTH
    x_of = {step: left + number * column for number, step in enumerate(steps)}
    end = x_of[steps[-1]] + column / 2
    labels = [_label(interval, position in conflict) for position, interval in enumerate(intervals)]
    right = max(
        x_of[interval.first] + len(label) * CHAR_WIDTH for interval, label in zip(intervals, labels, strict=True)
    )
    height = AXIS_HEIGHT + len(intervals) * ROW_HEIGHT + MARGIN
    svg = create_svg(max(right, end) + MARGIN, height, "The operations of the clients", INTERVAL_STYLE)
    add(svg, "text", "step", x=MARGIN, y=AXIS_HEIGHT - 8)
    for step, x in x_of.items():
        add(svg, "text", str(step), x=x, y=AXIS_HEIGHT - 8, class_="axis")
        add(svg, "line", x1=x, x2=x, y1=AXIS_HEIGHT - 4, y2=height - MARGIN / 2, class_="tick")
    for position, (interval, label) in enumerate(zip(intervals, labels, strict=True)):
        group = add(svg, "g", class_=" ".join(_list_classes(interval, position in conflict)))
        bottom = AXIS_HEIGHT + (position + 1) * ROW_HEIGHT - 4
        start, stop = x_of[interval.first], end if interval.last is None else x_of[interval.last]
        add(group, "text", interval.client, x=MARGIN, y=bottom)
        add(group, "text", label, x=start - 3, y=bottom - BAR_HEIGHT - 5)
        add(group, "rect", x=start - 3, y=bottom - BAR_HEIGHT, width=stop - start + 6, height=BAR_HEIGHT, rx=3)
    return svg


def _label(interval: Interval, is_conflict: bool) -> str:
    text = f"{interval.call} {interval.outcome or 'is pending'}"
    return f"conflict: {text}" if is_conflict else text


def _list_classes(interval: Interval, is_conflict: bool) -> list[str]:
    classes = ["operation"]
    if is_conflict:
        classes.append("conflict")
    if not interval.outcome.startswith(("returns", "succeeds")):
        classes.append("unanswered")
    if interval.last is None:
        classes.append("pending")
    return classes
