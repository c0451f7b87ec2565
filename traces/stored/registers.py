"""The migration of the histories that the bundled registers kept by hand before 0.9.0.

Such a history has a time of its own for each invocation and response, and its clients have no ghost fields.
"""

from __future__ import annotations

from typing import Any

from ...checker.semantics.client_history import FAILURES, PAST, TIMEOUTS, list_client_notes

_REGISTER = "quorate.models.registers._clients"
_EARLIER_FIELDS = {"client", "writes", "value", "begun", "ended"}


def with_recorded_history(model: type, state: Any) -> Any:
    """Return an encoded state with its history as `ClientHistory` records it. Any other state is left as it is."""
    if not any(base.__module__ == _REGISTER for base in model.__mro__) or not _has_earlier_history(state):
        return state
    shared = state["shared"]
    past = [_renumber(shared[PAST], position) for position in range(len(shared[PAST]))]
    processes = dict(state["processes"])
    for name, fields in processes.items():
        if name.startswith("clients[") and isinstance(fields, dict):
            processes[name] = fields | list_client_notes([old for old in past if old["client"] == name])
    return state | {"shared": {FAILURES: [], TIMEOUTS: {}, **shared, PAST: past}, "processes": processes}


def _has_earlier_history(state: Any) -> bool:
    match state:
        case {"shared": {"past": []} as shared, "processes": dict()}:
            return FAILURES not in shared
        case {"shared": {"past": list(past)}, "processes": dict()}:
            return all(map(_is_earlier_operation, past))
    return False


def _is_earlier_operation(operation: Any) -> bool:
    match operation:
        case {"begun": int(), "ended": int() | None}:
            return bool(operation.keys() == _EARLIER_FIELDS)
    return False


def _renumber(past: list[Any], position: int) -> Any:
    ended = past[position]["ended"]
    if ended is not None:
        ended = 2 * sum(other["begun"] < ended for other in past) - 1
    return past[position] | {"key": None, "begun": 2 * position, "ended": ended}
