"""Find the saved traces that a change deletes, or that now stop sooner than they did."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import NamedTuple

from ....models.language import ModelError
from ....traces import Recording, name_of
from ..compare.weakening import Weakening
from ..saved_traces import read_saved_trace
from .entry import ConfiguredCheck
from .stops import read_stops


class SavedTrace(NamedTuple):
    """A trace in the folder of a check, with the steps that it takes according to the record, if that has a line."""

    file: str
    recording: Recording
    steps: int | None


def list_saved_traces(entry: ConfiguredCheck) -> list[SavedTrace]:
    """Return the readable traces of a check. Its replay reports the others."""
    traces = []
    for path in sorted(entry.traces.glob("*.json")):
        counts: dict[str, int] = {}
        with suppress(ModelError):
            counts = read_stops(path)
        with suppress(ModelError):
            steps = counts.get(entry.name, min(counts.values(), default=None))
            traces.append(SavedTrace(path.name, read_saved_trace(path), steps))
    return traces


def list_lost_traces(old: list[SavedTrace], new: list[SavedTrace], renamed: Mapping[str, str]) -> Iterator[Weakening]:
    """Yield the losses. A trace may have another file name, or have been migrated to the `renamed` properties."""
    by_content = {name_of(trace.recording): trace for trace in new}
    kept = {name_of(trace.recording) for trace in old}
    added = [trace for name, trace in by_content.items() if name not in kept]
    for trace in old:
        successor = by_content.get(name_of(trace.recording))
        if successor is None:
            outline = _outline(trace.recording, renamed)
            successor = next((other for other in added if _outline(other.recording, {}) == outline), None)
            added = [other for other in added if other is not successor]
        if successor is None:
            yield Weakening(f"deleted the trace {trace.file}")
        elif _stops_sooner(trace, successor):
            yield Weakening(f"the trace {successor.file} takes {successor.steps} of its steps instead of {trace.steps}")


def _stops_sooner(old: SavedTrace, new: SavedTrace) -> bool:
    """Return whether a trace takes fewer steps, other than because a fix has removed one."""
    if old.steps is None or new.steps is None or new.recording.header.removed != old.recording.header.removed:
        return False
    return new.steps < old.steps


def _outline(recording: Recording, renamed: Mapping[str, str]) -> object:
    """Return what the migration of a trace keeps: its property, and the kind and the process number of each step."""
    header = recording.header
    violated = "" if header.kind in ("assertion", "error") else renamed.get(header.violated, header.violated)
    steps = [(step["kind"], (step["process"] or "").partition("[")[2]) for step in recording.steps]
    return header.kind, violated, steps
