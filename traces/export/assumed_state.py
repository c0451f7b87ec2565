"""Description of a trace's first state, if it is assumed or has processes that start differently."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, NamedTuple

from ...checker.semantics import State, System
from ...checker.semantics.timers.timing import declared_only
from ..data import TraceData
from ..display.encoded_values import format_encoded, format_envelope, list_fault_entries
from ..errors import Json
from ..stored.states import encode_state


class StateEntry(NamedTuple):
    """A formatted value in a state. `owner` is its process, or empty if it has none."""

    owner: str
    name: str
    value: str


def list_assumed_entries(trace: TraceData) -> list[StateEntry]:
    """List the fields, fault budgets and messages of the first state, or nothing if it is an initial state."""
    first = trace.moments[0].state
    return list(_list_entries(trace.system, first)) if trace.from_anywhere and first is not None else []


def list_initialised_entries(trace: TraceData) -> list[StateEntry]:
    """List the fields of processes that an `@initial` method has changed."""
    first = trace.moments[0].state
    if first is None or not trace.system.shape.initials:
        return []
    defaults = set(_list_entries(trace.system, _build_default_state(trace.system)))
    return [entry for entry in _list_entries(trace.system, first) if entry.owner and entry not in defaults]


def group_non_default_entries(trace: TraceData) -> dict[str, list[str]]:
    """Group the assumed state's non-default values by owner, formatted as `term: 1`."""
    fresh = set(_list_entries(trace.system, _build_default_state(trace.system)))
    groups: dict[str, list[str]] = {}
    for part in list_assumed_entries(trace):
        if part not in fresh:
            groups.setdefault(part.owner, []).append(f"{part.name}: {part.value}")
    return groups


def _build_default_state(system: System) -> State:
    """Build the state with the declared defaults, before any `@initial` method runs."""
    processes = tuple(system.shape.shapes[ref.cluster].initial for ref in system.refs)
    faults = tuple(b.fresh() for b in system.fault_semantics)
    return State(system.shape.initial, processes, system.network_semantics.empty(), faults, frozenset())


def _list_entries(system: System, state: State) -> Iterator[StateEntry]:
    encoded: dict[str, Any] = encode_state(system, state)
    yield from _format_fields("", encoded["shared"])
    for process, fields in encoded["processes"].items():
        yield from _format_fields(process, fields)
    yield from _format_fields("", _extract_budgets(encoded["network"]) if system.refs else {})
    for fault in encoded["faults"]:
        yield from _format_fields("", list_fault_entries([fault]))
    yield from (StateEntry("", "in flight", format_envelope(message)) for message in encoded["network"]["messages"])
    yield from (StateEntry("", "ever sent", format_envelope(message)) for message in encoded["ever_sent"])


def _extract_budgets(network: dict[str, Json]) -> dict[str, Json]:
    left = {name: value for name, value in network.items() if name not in ("kind", "messages")}
    return {name.replace("_", " "): value for name, value in left.items()}


def _format_fields(owner: str, fields: dict[str, Json]) -> Iterator[StateEntry]:
    yield from (StateEntry(owner, name, format_encoded(value)) for name, value in declared_only(fields).items())
