"""Assembly of the space-time diagram: columns, one row per step, arrows, and the violation."""

from __future__ import annotations

from collections.abc import Iterable
from importlib import resources
from itertools import groupby

from ...data import TraceData
from ...display.encoded_values import format_assumed
from ...explanation.causes import find_causes
from ..assumed_state import group_non_default_entries
from ..canvas import LINE_HEIGHT, Element, add, create_svg, to_markup, wrap_lines
from ..fold import describe_gap, select_visible_steps
from ..graph import ENVIRONMENT
from ..text import LOOP_STARTS, format_trace_title, format_violation_lines
from .arrows import ArrowRouter, list_arrows
from .boxes import Row, StepBox, build_boxes, build_forgery_boxes, build_outline_boxes, place_forgeries
from .columns import MARGIN, TARGET_WIDTH, Columns
from .lanes import LABEL_WIDTH, LEGEND_WIDTH, draw_lane, draw_legend

ROW_GAP = 15


def export_svg(trace: TraceData) -> str:
    """Export a standalone SVG, omitting the middle of a long trace."""
    return to_markup(draw_trace(trace, select_visible_steps(trace.length)))


def draw_trace(
    trace: TraceData, numbers: Iterable[int], width: float = TARGET_WIDTH, *, is_outline: bool = False
) -> Element:
    """Draw the steps with the given numbers, within `width` pixels if the processes fit.

    Each step is a group with a `data-step` attribute. Each message is a group with `data-sent` and `data-ended`, the
    steps that sent it and that received, heard or lost it. A forged message has a box of the class `forgery`.

    An outline leaves out the values and the violation, for a page that shows them beside it.
    """
    return _SpaceTimeDiagram(trace, set(numbers), width, is_outline=is_outline).render()


class _SpaceTimeDiagram:
    def __init__(self, trace: TraceData, numbers: set[int], width: float, *, is_outline: bool) -> None:
        self._trace = trace
        self._is_outline = is_outline
        self._has_phases = any(trace.phases)
        names = [repr(ref) for ref in trace.system.refs] or [type(trace.system.protocol).__name__]
        arrows = list(list_arrows(trace, numbers))
        if arrows and any(trace.steps[number]["process"] is None for number in numbers):
            names.append(ENVIRONMENT)  # A full-width box would block the gutters.
        self._router = ArrowRouter(arrows, names)
        self._columns = Columns(names, LABEL_WIDTH * self._has_phases, self._router.tracks, width)
        self._width = max(self._columns.width, LEGEND_WIDTH * self._has_phases)
        if is_outline:
            steps = build_outline_boxes(trace, self._columns)
        else:
            steps = build_boxes(trace, find_causes(trace), self._columns)
        entries = [*steps, *build_forgery_boxes(trace, self._columns, place_forgeries(trace, numbers))]
        self._boxes = {box.row: box for box in sorted(entries, key=lambda box: box.row) if box.row.step in numbers}
        self._tops: dict[Row, float] = {}
        self._y: float = MARGIN

    def render(self) -> Element:
        """Render the diagram, with phase lanes and lifelines in the background."""
        behind, messages, front, heads = Element("g"), Element("g"), Element("g"), Element("g")
        self._draw_legend(behind)
        self._draw_headers(front, heads)
        self._tops[Row(0)] = first = self._y
        self._y += (ROW_GAP + 6) * self._trace.from_anywhere
        self._draw_rows(front)
        self._draw_lanes(behind)
        for name in self._columns.names:
            middle = self._columns.middle(name)
            add(behind, "line", class_="life", x1=middle, x2=middle, y1=first - 4, y2=self._y)
        self._router.draw(messages, self._columns, self._boxes, self._tops)
        if not self._is_outline:
            self._draw_note(front, "wrong", list(format_violation_lines(self._trace)))
        has_faulty, height = bool(self._trace.faulty), self._y + MARGIN - ROW_GAP
        drawing = create_svg(self._width, height, format_trace_title(self._trace), read_diagram_css(has_faulty))
        _define_markers(drawing, has_faulty)
        drawing.extend((behind, front, messages, heads))
        return drawing

    def _draw_legend(self, parent: Element) -> None:
        if self._has_phases:
            self._y = draw_legend(parent, self._y) + ROW_GAP

    def _draw_lanes(self, parent: Element) -> None:
        """Draw one lane per run of consecutive visible steps in the same phase."""
        numbers = dict.fromkeys(row.step for row in self._boxes)
        places = {number: (self._trace.phases[number], number - at) for at, number in enumerate(numbers)}
        for (phase, _), run in groupby(self._boxes, lambda row: places[row.step]):
            rows = list(run)
            top, bottom = self._tops[rows[0]], self._tops[rows[-1]] + self._boxes[rows[-1]].height
            if phase:
                draw_lane(parent, phase, (0, self._width), (top - 6, bottom + 6))

    def _draw_headers(self, parent: Element, names: Element) -> None:
        """Draw the process names and the non-default values of an assumed first state.

        The names form a separate opaque group, so that a page can pin them while scrolling.
        """
        entries = group_non_default_entries(self._trace)
        is_attempt = self._is_outline and self._trace.kind == "run"  # it starts in the stuck state, and not in any
        if self._trace.from_anywhere and not is_attempt:
            self._draw_note(parent, "note", [f"0  {format_assumed(self._trace.assumes)}", *entries.get("", [])])
        names.set("class", "heads")
        add(names, "rect", x=0, y=self._y - 4, width=self._width, height=LINE_HEIGHT + 7)
        for name in self._columns.names:
            is_faulty = name in self._trace.faulty
            if is_faulty:
                self._draw_centred(names, "head faulty", name, f"{name} (faulty)", 0)
            else:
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
        for row, box in self._boxes.items():
            if row.step > previous + 1:
                self._draw_note(parent, "note", [describe_gap(self._trace.length)], self._columns.names[0])
            if row.step - 1 == self._trace.loop and row.step != previous:
                self._draw_note(parent, "note", [LOOP_STARTS], self._columns.names[0])
            self._tops[row] = self._y
            self._draw_box(self._add_group(parent, box), box)
            previous = row.step

    def _add_group(self, parent: Element, box: StepBox) -> Element:
        number = box.row.step
        if box.row.offset:
            return add(parent, "g", class_="forgery", data_sent=number, data_ended=number)
        last = number == self._trace.length and self._trace.kind != "run"
        last = last or (self._trace.loop is not None and number > self._trace.loop)
        classes = "step"
        if box.is_fault:
            classes += " fault"
        if last:
            classes += " wrong"
        return add(parent, "g", class_=classes, data_step=number)

    def _draw_box(self, group: Element, box: StepBox) -> None:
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


def read_diagram_css(has_faulty: bool = True) -> str:
    """Return the stylesheet of a diagram, with the styles for forged messages if it `has_faulty` processes."""
    names = ["picture.css", "forged.css"] if has_faulty else ["picture.css"]
    return "".join(resources.files(__package__).joinpath(name).read_text(encoding="utf-8") for name in names)


def _define_markers(drawing: Element, has_faulty: bool) -> None:
    marks, head = add(drawing, "defs"), "M0,1 L9,5 L0,9 z"
    paths = {"received": head, "lost": "M1,1 L9,9 M9,1 L1,9"}
    if has_faulty:
        paths["forged"] = head
    for name, path in paths.items():
        marker = add(marks, "marker", id=f"quorate-{name}", orient="auto", refX=9 if path == head else 5, refY=5)
        for attribute, value in {"viewBox": "0 0 10 10", "markerWidth": "9", "markerHeight": "9"}.items():
            marker.set(attribute, value)
        add(marker, "path", class_=name, d=path)
