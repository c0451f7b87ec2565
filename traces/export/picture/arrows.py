"""Routing of message arrows around the boxes of a space-time diagram.

An arrow leaves its sender sideways, runs down the adjacent gutter and crosses to its target in the target's row. A row
holds only one box, so the arrow touches no other. Arrows share a track only if they have the same sender and step.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Literal, NamedTuple

from ...data import TraceData
from ...display.encoded_values import format_envelope
from ...explanation.message_flow import track_messages
from ...stored.states import encode_envelope
from ..canvas import Element, add
from ..graph import ENVIRONMENT
from .boxes import Row, StepBox, place_forgeries
from .columns import Columns

_RADIUS = 6


class MessageArrow(NamedTuple):
    """An arrow from row `sent` in column `source` to step `ended` (0 if pending) in column `target`."""

    status: Literal["received", "forged", "lost", "pending"]
    sent: Row
    ended: int
    source: str
    target: str
    tooltip: str


def list_arrows(trace: TraceData, visible: Collection[int]) -> Iterator[MessageArrow]:
    """Yield an arrow for each delivery, heard message, loss and pending message among the `visible` steps."""
    forged = place_forgeries(trace, visible)
    for flight in track_messages(trace):
        sent = forged.get(flight.envelope) if flight.forged else Row(flight.sent)
        if sent is None or (sent.step and sent.step not in visible) or (flight.merged and not flight.used):
            continue
        text = format_envelope(encode_envelope(trace.system, flight.envelope))
        source, target = repr(flight.envelope.source), repr(flight.envelope.target)
        received = set(flight.received)
        for number in flight.used:
            if number in visible:
                user, verb = trace.steps[number]["process"], "received" if number in received else "heard"
                tooltip = f"{text}, {'forged and ' if flight.forged else ''}{verb} in step {number}"
                yield MessageArrow("forged" if flight.forged else "received", sent, number, source, user, tooltip)
        if flight.lost is not None and flight.lost in visible:
            owner = trace.steps[flight.lost]["process"] or ENVIRONMENT
            yield MessageArrow("lost", sent, flight.lost, source, owner, f"{text}, lost in step {flight.lost}")
        elif not flight.used and flight.lost is None:
            yield MessageArrow("pending", sent, 0, source, target, f"{text}, not received")


class ArrowRouter:
    """Track assignment for arrows, given in order of sending. `tracks` is the number of tracks in each gutter."""

    def __init__(self, arrows: Sequence[MessageArrow], names: Sequence[str]) -> None:
        self._arrows, self._names = arrows, names
        ends: dict[tuple[int, Row, str], int] = {}
        for arrow in arrows:
            if arrow.ended:
                key = self._find_gutter(arrow), arrow.sent, arrow.source
                ends[key] = max(arrow.ended, ends.get(key, 0))
        self._assigned: dict[tuple[int, Row, str], int] = {}
        busy_until: dict[int, dict[int, int]] = {}
        for (gutter, sent, source), end in ends.items():
            busy = busy_until.setdefault(gutter, {})
            track = next((track for track, until in busy.items() if Row(until) < sent), len(busy))
            self._assigned[gutter, sent, source] = track
            busy[track] = end
        self.tracks = {gutter: len(busy) for gutter, busy in busy_until.items()}

    def draw(self, parent: Element, columns: Columns, boxes: Mapping[Row, StepBox], tops: Mapping[Row, float]) -> None:
        """Draw the arrows, each with a dot at its sender. `tops` holds the top edge of each row."""
        for arrow in self._arrows:
            x, y = self._locate_start(arrow, columns, boxes.get(arrow.sent), tops[arrow.sent])
            side = self._find_side(arrow)
            steps = {"data_sent": arrow.sent.step, "data_ended": arrow.ended}
            group = add(parent, "g", "", class_=f"message {arrow.status}", **steps)
            add(group, "title", arrow.tooltip)
            add(group, "circle", cx=x, cy=y, r=3)
            if not arrow.ended:
                add(group, "path", d=f"M{x:.1f},{y:.1f} L{x + side * (columns.clearance - 5):.1f},{y + 10:.1f}")
                continue
            gutter = self._find_gutter(arrow)
            track = columns.locate_track(gutter, self._assigned[gutter, arrow.sent, arrow.source])
            lost, turn = arrow.status == "lost", 1 if track < columns.left(arrow.target) else -1
            end = (columns.left if turn > 0 else columns.right)(arrow.target) - 8 * turn * lost
            low = tops[Row(arrow.ended)] + (boxes[Row(arrow.ended)].height / 2 if lost else 8)
            path = (
                f"M{x:.1f},{y:.1f} L{track - side * _RADIUS:.1f},{y:.1f} "
                f"Q{track:.1f},{y:.1f} {track:.1f},{y + _RADIUS:.1f} L{track:.1f},{low - _RADIUS:.1f} "
                f"Q{track:.1f},{low:.1f} {track + turn * _RADIUS:.1f},{low:.1f} L{end:.1f},{low:.1f}"
            )
            add(group, "path", d=path, marker_end=f"url(#quorate-{arrow.status})")

    def _find_side(self, arrow: MessageArrow) -> int:
        return -1 if self._names.index(arrow.target) < self._names.index(arrow.source) else 1

    def _find_gutter(self, arrow: MessageArrow) -> int:
        return self._names.index(arrow.source) - (self._find_side(arrow) < 0)

    def _locate_start(
        self, arrow: MessageArrow, columns: Columns, box: StepBox | None, top: float
    ) -> tuple[float, float]:
        side = self._find_side(arrow)
        if box is None or box.owner != arrow.source:
            # The sender has no box in this row. The offset separates neighbours that use the same gutter.
            return columns.middle(arrow.source), top + 4 + 3 * side
        return (columns.right if side > 0 else columns.left)(arrow.source), top + box.height - 6
