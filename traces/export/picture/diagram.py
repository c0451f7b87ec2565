"""Assembly of the space-time diagram: columns, one row per step, arrows, and the violation."""

from __future__ import annotations

from collections.abc import Iterable
from importlib import resources
from itertools import groupby

from ...canvas import LINE_HEIGHT, Element, add, create_svg, to_markup, wrap_lines
from ...data import TraceData
from ...formatting import format_assumed
from ...graph import ENVIRONMENT
from ..assumed_state import group_non_default_entries
from ..fold import describe_gap, select_visible_steps
from ..text import LOOP_STARTS, format_trace_title, format_violation_lines
from .arrows import ArrowRouter, list_arrows
from .boxes import StepBox, build_boxes
from .columns import MARGIN, Columns
from .lanes import LABEL_WIDTH, LEGEND_WIDTH, draw_lane, draw_legend

_MAX_DETAILED_STEPS = 200
"""Longer traces get one-line boxes, which are easier to scan and faster to render."""

ROW_GAP = 15


def export_svg(trace: TraceData) -> str:
    """Export a standalone SVG, omitting the middle of a long trace."""
    return to_markup(draw_trace(trace, select_visible_steps(trace.length)))


def draw_trace(trace: TraceData, numbers: Iterable[int]) -> Element:
    """Draw the steps with the given numbers.

    Each step is a group with a `data-step` attribute. Each message is a group with `data-sent` and `data-ended`, the
    steps that sent it and that received or lost it.
    """
    return _SpaceTimeDiagram(trace, set(numbers)).render()


class _SpaceTimeDiagram:
    def __init__(self, trace: TraceData, numbers: set[int]) -> None:
        self._trace = trace
        self._has_phases = any(trace.phases)
        names = [repr(ref) for ref in trace.system.refs] or [type(trace.system.protocol).__name__]
        arrows = list(list_arrows(trace, numbers))
        if arrows and any(trace.steps[number]["process"] is None for number in numbers):
            names.append(ENVIRONMENT)  # A full-width box would block the gutters.
        self._router = ArrowRouter(arrows, names)
        self._columns = Columns(names, LABEL_WIDTH * self._has_phases, self._router.tracks)
        self._width = max(self._columns.width, LEGEND_WIDTH * self._has_phases)
        entries = build_boxes(trace, self._columns, briefly=len(numbers) > _MAX_DETAILED_STEPS)
        self._boxes = {box.number: box for box in entries if box.number in numbers}
        self._tops: dict[int, float] = {}
        self._y: float = MARGIN

    def render(self) -> Element:
        """Render the diagram, with phase lanes and lifelines in the background."""
        behind, messages, front, heads = Element("g"), Element("g"), Element("g"), Element("g")
        self._draw_legend(behind)
        self._draw_headers(front, heads)
        self._tops[0] = first = self._y
        self._y += (ROW_GAP + 6) * self._trace.from_anywhere
        self._draw_rows(front)
        self._draw_lanes(behind)
        for name in self._columns.names:
            middle = self._columns.middle(name)
            add(behind, "line", class_="life", x1=middle, x2=middle, y1=first - 4, y2=self._y)
        self._router.draw(messages, self._columns, self._boxes, self._tops)
        self._draw_note(front, "wrong", list(format_violation_lines(self._trace)))
        drawing = create_svg(self._width, self._y + MARGIN - ROW_GAP, format_trace_title(self._trace), _read_css())
        _define_markers(drawing)
        drawing.extend((behind, front, messages, heads))
        return drawing

    def _draw_legend(self, parent: Element) -> None:
        if self._has_phases:
            self._y = draw_legend(parent, self._y) + ROW_GAP

    def _draw_lanes(self, parent: Element) -> None:
        """Draw one lane per run of consecutive visible steps in the same phase."""
        places = {number: (self._trace.phases[number], number - row) for row, number in enumerate(self._boxes)}
        for (phase, _), steps in groupby(places, places.__getitem__):
            numbers = list(steps)
            top, bottom = self._tops[numbers[0]], self._tops[numbers[-1]] + self._boxes[numbers[-1]].height
            if phase:
                draw_lane(parent, phase, (0, self._width), (top - 6, bottom + 6))

    def _draw_headers(self, parent: Element, names: Element) -> None:
        """Draw the process names and the non-default values of an assumed first state.

        The names form a separate opaque group, so that a page can pin them while scrolling.
        """
        entries = group_non_default_entries(self._trace)
        if self._trace.from_anywhere:
            self._draw_note(parent, "note", [f"0  {format_assumed(self._trace.assumes)}", *entries.get("", [])])
        names.set("class", "heads")
        add(names, "rect", x=0, y=self._y - 4, width=self._width, height=LINE_HEIGHT + 7)
        for name in self._columns.names:
            self._draw_centred(names, "head", name, name, 0)
            for i, field in enumerate(self._wrap_fields(entries.get(name, []))):
                self._draw_centred(parent, "change", name, field, i + 1)
        self._y += (
            LINE_HEIGHT
            + max(len(self._wrap_fields(fields)) for fields in ([], *entries.values())) * LINE_HEIGHT
            + ROW_GAP
            - 4
        )

    def _draw_centred(self, parent: Element, kind: str, name: str, text: str, line: int) -> None:
        x, y = self._columns.middle(name), self._y + 12 + line * LINE_HEIGHT
        add(parent, "text", text, class_=kind, x=x, y=y, text_anchor="middle")

    def _wrap_fields(self, entries: list[str]) -> list[str]:
        return [
            line for field in entries for line in wrap_lines(field, self._columns.characters(self._columns.names[0]), 3)
        ]

    def _draw_rows(self, parent: Element) -> None:
        previous = 0
        for number, box in self._boxes.items():
            if number != previous + 1:
                self._draw_note(parent, "note", [describe_gap(self._trace.length)], self._columns.names[0])
            if number - 1 == self._trace.loop:
                self._draw_note(parent, "note", [LOOP_STARTS], self._columns.names[0])
            self._tops[number] = self._y
            self._draw_step(parent, box)
            previous = number

    def _draw_step(self, parent: Element, box: StepBox) -> None:
        last = box.number == self._trace.length and self._trace.kind != "run"
        last = last or (self._trace.loop is not None and box.number > self._trace.loop)
        group = add(parent, "g", class_="step" + " fault" * box.is_fault + " wrong" * last, data_step=box.number)
        left, right = self._columns.left(box.owner), self._columns.right(box.owner)
        add(group, "rect", x=left, y=self._y, width=right - left, height=box.height, rx=4)
        for i, line in enumerate((*box.title, *box.notes)):
            kind = "title" if i < len(box.title) else "change"
            add(group, "text", line, class_=kind, x=left + 6, y=self._y + 14 + i * LINE_HEIGHT)
        self._y += box.height + ROW_GAP

    def _draw_note(self, parent: Element, kind: str, texts: list[str], column: str = "") -> None:
        """Draw a text box in `column`, or across the full width by default."""
        left, right, characters = (
            self._columns.left(column),
            self._columns.right(column),
            self._columns.characters(column),
        )
        wrapped = [part for line in texts for part in wrap_lines(line, characters, 3)]
        if not wrapped:
            return
        group = add(parent, "g", class_=kind)
        add(group, "rect", x=left, y=self._y, width=right - left, height=len(wrapped) * LINE_HEIGHT + 9, rx=4)
        for i, line in enumerate(wrapped):
            add(group, "text", line, class_="change" if i else "title", x=left + 6, y=self._y + 14 + i * LINE_HEIGHT)
        self._y += len(wrapped) * LINE_HEIGHT + 9 + ROW_GAP


def _read_css() -> str:
    return resources.files(__package__).joinpath("picture.css").read_text(encoding="utf-8")


def _define_markers(drawing: Element) -> None:
    marks = add(drawing, "defs")
    for name, path in (("received", "M0,1 L9,5 L0,9 z"), ("lost", "M1,1 L9,9 M9,1 L1,9")):
        marker = add(marks, "marker", id=f"quorate-{name}", orient="auto", refX=9 if name == "received" else 5, refY=5)
        for attribute, value in {"viewBox": "0 0 10 10", "markerWidth": "9", "markerHeight": "9"}.items():
            marker.set(attribute, value)
        add(marker, "path", class_=name, d=path)
