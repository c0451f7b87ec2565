"""Text content of the step boxes in a space-time diagram."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from typing import Any, NamedTuple

from ....checker.semantics import Envelope
from ...data import TraceData
from ...display.changes import diff_states
from ...display.encoded_values import format_encoded_message, format_interruption, format_whole_step
from ...explanation.causes import Causes
from ...explanation.message_flow import track_messages
from ...stored.states import encode_envelope
from ...stored.steps import is_fault
from ..canvas import LINE_HEIGHT, wrap_lines
from ..graph import ENVIRONMENT
from ..text import annotate_steps, format_circumstances, format_decisions
from .columns import Columns

MAX_NOTE_LINES = 12

_MAX_LINES_PER_ITEM = 6

_MAX_OUTLINE_LINES = 2

_MAX_LINES_PER_CIRCUMSTANCE = 9


class Row(NamedTuple):
    """A row of the diagram: that of a step or, if `offset` is negative, of a forged message just above it."""

    step: int
    offset: int = 0


@dataclass(frozen=True)
class StepBox:
    """The box of a step or forged message: the column (`owner`), the heading lines, and notes on its effects."""

    row: Row
    owner: str
    title: tuple[str, ...]
    notes: tuple[str, ...] = ()
    is_fault: bool = False

    @property
    def height(self) -> int:
        """The height in pixels, margins included."""
        return (len(self.title) + len(self.notes)) * LINE_HEIGHT + 9


def build_boxes(trace: TraceData, causes: Causes, columns: Columns) -> Iterator[StepBox]:
    """Yield a box for each step after the first state."""
    for step, notes in annotate_steps(trace, budgets=False):
        owner = step["process"] or ENVIRONMENT
        characters = columns.characters(owner)
        heading = _format_heading(trace, step, owner)
        title = tuple(wrap_lines(heading, characters, _MAX_LINES_PER_ITEM))
        if "crash" in step:
            title += _wrap([f"and {format_interruption(step['crash'])}"], characters, _MAX_LINES_PER_ITEM)
        first = len(format_circumstances(step))  # These explain the step, so they are never left out.
        below = _wrap(notes[:first], characters, _MAX_LINES_PER_CIRCUMSTANCE) + _wrap_notes(notes[first:], characters)
        below += _wrap(
            format_decisions(causes, step["number"], has_lines=False), characters, _MAX_LINES_PER_CIRCUMSTANCE
        )
        yield StepBox(Row(step["number"]), owner, title, below, is_fault(step))


def build_outline_boxes(trace: TraceData, columns: Columns) -> Iterator[StepBox]:
    """Yield a small box for each step, with its heading and the names of the fields that it changes."""
    for step in trace.steps[1:]:
        number, owner = step["number"], step["process"] or ENVIRONMENT
        characters = columns.characters(owner)
        title = tuple(wrap_lines(_format_heading(trace, step, owner), characters, _MAX_OUTLINE_LINES))
        if "crash" in step:
            title += ("and crashes",)
        changed = name_changed_fields(trace, number)
        notes = _wrap([changed], characters, 1) if changed else ()
        yield StepBox(Row(number), owner, title, notes, is_fault(step))


def name_changed_fields(trace: TraceData, number: int) -> str:
    """Return the names of the fields that a step changes: `term, voted_for`."""
    changes = diff_states(trace.steps[number - 1]["state"], trace.steps[number]["state"])
    paths = (change.path.removeprefix(f"{change.owner}.") for change in changes if not change.is_budget)
    return ", ".join(dict.fromkeys(path.partition("[")[0] for path in paths))


def _format_heading(trace: TraceData, step: Mapping[str, Any], owner: str) -> str:
    said = format_whole_step(step).removeprefix(f"{owner} ")
    return f"{step['number']}  {trace.format_time(step['number'])}{said}"


def place_forgeries(trace: TraceData, visible: Collection[int]) -> dict[Envelope, Row]:
    """Give each forged message a row above the first visible step that uses it."""
    forged = (flight for flight in track_messages(trace) if flight.forged)
    firsts = [(flight.envelope, next((step for step in flight.used if step in visible), 0)) for flight in forged]
    return {envelope: Row(step, at - len(firsts)) for at, (envelope, step) in enumerate(firsts) if step}


def build_forgery_boxes(trace: TraceData, columns: Columns, rows: Mapping[Envelope, Row]) -> Iterator[StepBox]:
    """Yield a box for each forged message, in the column of its sender."""
    for envelope, row in rows.items():
        message = encode_envelope(trace.system, envelope)
        characters = columns.characters(message["src"])
        title = _wrap([f"forges {format_encoded_message(message)}"], characters, _MAX_LINES_PER_CIRCUMSTANCE)
        yield StepBox(row, message["src"], title, _wrap([f"to {message['dst']}"], characters, 1))


def _wrap(notes: list[str], characters: int, limit: int) -> tuple[str, ...]:
    return tuple(line for note in notes for line in wrap_lines(" ".join(note.split()), characters, limit))


def _wrap_notes(notes: list[str], characters: int) -> tuple[str, ...]:
    wrapped = list(_wrap(notes, characters, _MAX_LINES_PER_ITEM))
    if len(wrapped) > MAX_NOTE_LINES:
        wrapped[MAX_NOTE_LINES - 1 :] = [f"… and {len(wrapped) - MAX_NOTE_LINES + 1} more lines"]
    return tuple(wrapped)
