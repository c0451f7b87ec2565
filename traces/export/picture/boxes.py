"""Text content of the step boxes in a space-time diagram."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from ...canvas import LINE_HEIGHT, wrap_lines
from ...data import TraceData
from ...formatting import format_encoded_step
from ...graph import ENVIRONMENT
from ...steps import FAULT_KINDS
from ..text import annotate_steps
from .columns import Columns

MAX_NOTE_LINES = 9

_MAX_LINES_PER_ITEM = 3

_FAULTS = frozenset(kind.value for kind in FAULT_KINDS)


@dataclass(frozen=True)
class StepBox:
    """A step's box: the column (`owner`), the heading lines, and notes on its changes and sent messages."""

    number: int
    owner: str
    title: tuple[str, ...]
    notes: tuple[str, ...] = ()
    is_fault: bool = False

    @property
    def height(self) -> int:
        """The height in pixels, margins included."""
        return (len(self.title) + len(self.notes)) * LINE_HEIGHT + 9


def build_boxes(trace: TraceData, columns: Columns, briefly: bool) -> Iterator[StepBox]:
    """Yield a box for each step after the first state. With `briefly`, each has a single line."""
    for step, notes in annotate_steps(trace):
        owner = step["process"] or ENVIRONMENT
        characters = columns.characters(owner)
        heading = format_encoded_step(step).removeprefix(f"{owner} ")
        title = tuple(wrap_lines(f"{step['number']}  {heading}", characters, 1 if briefly else _MAX_LINES_PER_ITEM))
        below = () if briefly else _wrap_notes(notes, characters)
        yield StepBox(step["number"], owner, title, below, step["kind"] in _FAULTS)


def _wrap_notes(notes: list[str], characters: int) -> tuple[str, ...]:
    wrapped = [line for note in notes for line in wrap_lines(" ".join(note.split()), characters, _MAX_LINES_PER_ITEM)]
    if len(wrapped) > MAX_NOTE_LINES:
        wrapped[MAX_NOTE_LINES - 1 :] = [f"… and {len(wrapped) - MAX_NOTE_LINES + 1} more lines"]
    return tuple(wrapped)
