"""Find the saved traces that a change deletes, or that now stop sooner than they did."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress
from itertools import pairwise
from typing import Any, NamedTuple

from ....models.language import ModelError
from ....traces import Recording, name_of
from ....traces.replaying.updating.alignment import align
from ....traces.stored.steps import title_of
from ....traces.stored.values import encode
from ...definitions.declarations import walk_domain
from ...definitions.model import Definitions
from ...loading.model_errors import convert_model_errors
from ...runtime.cache import caching_on_disk
from ...semantics.domains import EnumDomain
from ...semantics.instance import Instance
from ..compare.limits import list_domains
from ..compare.weakening import Weakening
from ..saved_traces import read_saved_trace
from .entry import ConfiguredCheck
from .stops import read_stops


class ModelNames(NamedTuple):
    """The properties and goals of a model, the titles of its steps, and the members of its enums as in a trace."""

    properties: Collection[str]
    steps: Collection[str]
    members: Collection[object]


class SavedTrace(NamedTuple):
    """A trace in the folder of a check, with the steps that it takes according to the record, if that has a line."""

    file: str
    recording: Recording
    steps: int | None
    names: ModelNames | None = None
    """Those of the check's model, if it loads."""


def list_saved_traces(entry: ConfiguredCheck) -> list[SavedTrace]:
    """Return the readable traces of a check. Its replay reports the others."""
    traces = []
    paths = sorted(entry.traces.glob("*.json"))
    names = _list_names(entry) if paths else None
    for path in paths:
        counts: dict[str, int] = {}
        with suppress(ModelError):
            counts = read_stops(path)
        with suppress(ModelError):
            steps = counts.get(entry.name, min(counts.values(), default=None))
            traces.append(SavedTrace(path.name, read_saved_trace(path), steps, names))
    return traces


def _list_names(entry: ConfiguredCheck) -> ModelNames | None:
    try:
        protocol = entry.protocol()
        with entry.imported.activate(), convert_model_errors(), caching_on_disk(not entry.request.no_cache):
            definitions = Definitions(protocol)
            parts = (part for _, _, domain, _ in list_domains(definitions.shape) for part in walk_domain(domain))
            enums = {part for part in parts if isinstance(part, EnumDomain)}
            return ModelNames(
                {name for _, name in definitions.keys},
                set(Instance(protocol).titles()),
                {encode(domain, member) for domain in enums for member in domain.values()},
            )
    except ModelError:
        return None


def list_lost_traces(old: list[SavedTrace], new: list[SavedTrace], renamed: Mapping[str, str]) -> Iterator[Weakening]:
    """Yield the losses. A trace may have another file name, or have been updated, with the `renamed` properties."""
    by_content = {name_of(trace.recording): trace for trace in new}
    kept = {name_of(trace.recording) for trace in old}
    added = [trace for name, trace in by_content.items() if name not in kept]
    for trace in old:
        successor, ends = by_content.get(name_of(trace.recording)), list(range(len(trace.recording.steps)))
        if successor is None:
            successor, ends = next(_list_updates(trace, added, renamed), (None, ends))
            added = [other for other in added if other is not successor]
        if successor is None:
            yield describe_deletion(trace.file)
        elif (expected := _find_missed_stop(trace, successor, ends)) is not None:
            yield Weakening(f"the trace {successor.file} takes {successor.steps} of its steps instead of {expected}")


def describe_deletion(file: str) -> Weakening:
    """Return the weakening for a trace that is gone."""
    return Weakening(f"deleted the trace {file}")


def _list_updates(
    old: SavedTrace, added: list[SavedTrace], renamed: Mapping[str, str]
) -> Iterator[tuple[SavedTrace, list[int]]]:
    """Yield the traces that are the old one in a new form, each with its number for each old step."""
    header = old.recording.header
    # The name of an assertion is its line. A property that the base lacks was renamed before, and this is the repair.
    is_repair = old.names is not None and header.violated not in old.names.properties
    is_any_name = header.kind in ("assertion", "error") or is_repair
    for new in added:
        if not is_any_name and new.recording.header.violated != renamed.get(header.violated, header.violated):
            continue
        ends = align(old.recording, new.recording)
        if not ends and _outline(old.recording) == _outline(new.recording):
            ends = list(range(len(new.recording.steps)))
        if ends and (new.names is None or not _drops_a_name(old.recording, new.recording, ends, new.names, renamed)):
            yield new, ends


def _drops_a_name(
    old: Recording, new: Recording, ends: list[int], names: ModelNames, renamed: Mapping[str, str]
) -> bool:
    """Return whether a step has lost an action or an enum member that the model still has. That is no rename."""
    for step, (start, end) in zip(old.steps[1:], pairwise(ends), strict=True):
        group = new.steps[start + 1 : end + 1]
        is_kept = step["kind"] == "action" and title_of(step) in names.steps and title_of(step) not in renamed
        if is_kept and title_of(step) not in map(title_of, group):
            return True
        members = {word for word in _list_words(step) if word in names.members}
        if not members <= {word for other in group for word in _list_words(other)}:
            return True
    return False


def _list_words(step: Mapping[str, Any]) -> Iterator[str]:
    """Yield the strings in the arguments of a step, and in the fields of its messages."""
    messages = filter(None, [step["message"], *step["sent"]])
    pending = [step["arguments"], *(message["fields"] for message in messages)]
    while pending:
        value = pending.pop()
        if isinstance(value, str):
            yield value
        elif isinstance(value, dict | list):
            pending += value.values() if isinstance(value, dict) else value


def _find_missed_stop(old: SavedTrace, new: SavedTrace, ends: list[int]) -> int | None:
    """Return the steps that a trace should take if it takes fewer. One whose bug is present has no record."""
    if old.steps is None or new.steps is None:
        return None
    expected = ends[old.steps] if 0 <= old.steps < len(ends) else old.steps
    return expected if new.steps < expected else None


def _outline(recording: Recording) -> object:
    """Return what a trace keeps if it is saved again after its values have shifted: who takes which step."""
    return recording.header.kind, [(step["kind"], step["process"], step["action"]) for step in recording.steps]
