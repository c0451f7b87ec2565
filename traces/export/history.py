"""Export of client operation histories in Jepsen's format, which Knossos and Elle read.

Each invocation and completion is one map, in chronological order. The protocol supplies the history through a
`past_operations` method (see `quorate.invariants.linearizability`).
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

from ...checker.semantics.client_history import HistoryReader, has_client_history
from ...models.language import ModelError
from ..data import TraceData

Event = dict[str, Any]


def export_history_json(trace: TraceData) -> str:
    """Export the history as a JSON array. Raises: `ModelError` if the trace has no history."""
    return "[\n" + ",\n".join(f"  {json.dumps(event)}" for event in list_events(trace)) + "\n]\n"


def export_history_edn(trace: TraceData) -> str:
    """Export the history as EDN, one map per line. Raises: `ModelError` if the trace has no history."""
    return "".join(f"{_format_event(event)}\n" for event in list_events(trace))


def list_events(trace: TraceData) -> list[Event]:
    """Return invocations and completions, with the keys `index`, `type`, `process`, `f` and `value`.

    A pending operation completes as `info` because it may or may not have taken effect. Values are numbered from 1 in
    order of first write. An unwritten register holds None. If operations have keys, each value is a pair with the
    number of its key, as Jepsen's checker of independent keys expects.
    """
    if trace.from_anywhere:
        raise ModelError(
            "no-history",
            "a counterexample to induction has no history",
            because="its first state is assumed, so earlier client operations are unknown",
            instead="export it as text, or any other format",
        )
    past, failed = _read_operations(trace)
    listed = any(hasattr(operation, "seen") for operation in past)
    keys = list(dict.fromkeys(getattr(operation, "key", None) for operation in past))
    timed = []
    numbers = _ValueNumbering(past)
    for operation in past:
        if operation in failed:
            events = _list_failed_events(operation, numbers)
        else:
            events = _list_timed_events(operation, numbers, listed)
        for time, event in events:
            if keys != [None]:
                event["value"] = [keys.index(operation.key), event["value"]]
            timed.append((time, event))
    return [{"index": index, **event} for index, (_, event) in enumerate(sorted(timed, key=lambda one: one[0]))]


def _read_operations(trace: TraceData) -> tuple[tuple[Any, ...], list[Any]]:
    """Return all operations, and those of them that have failed."""
    state = next(moment.state for moment in reversed(trace.moments) if moment.state is not None)
    protocol: Any = trace.system.new_view().load(state)
    if not hasattr(protocol, "past_operations"):
        raise ModelError(
            "no-history",
            f"{type(protocol).__name__} keeps no history of client operations",
            instead="give it a method past_operations, as quorate.invariants.linearizability describes it",
        )
    operations: tuple[Any, ...] = protocol.past_operations()
    if any(hasattr(operation, "request") and not hasattr(operation, "writes") for operation in operations):
        raise ModelError(
            "no-history",
            f"the history of {type(protocol).__name__} has operations on an object of its own",
            because="this format describes registers and lists",
            instead="export it as text or html, which show each operation",
        )
    if not has_client_history(type(protocol)):
        return operations, []
    history = HistoryReader(protocol)
    return operations, [history.past[position] for position in history.failures]


class _ValueNumbering:
    """Integer ids for values, since other checkers support neither records nor symbols."""

    def __init__(self, past: tuple[Any, ...]) -> None:
        written = [operation.value for operation in past if operation.writes]
        self._known = {value: number for number, value in enumerate(dict.fromkeys(written), 1)}

    def of(self, value: Any) -> int | None:
        """Return a value's id, allocating one if it was never written. None stays None."""
        return None if value is None else self._known.setdefault(value, len(self._known) + 1)


def _list_failed_events(operation: Any, numbers: _ValueNumbering) -> Iterator[tuple[float, Event]]:
    """Yield an invocation and its failure. The history keeps no time for that, since no check depends on it."""
    kind = "read" if operation.value is None else "write"
    about = {"process": operation.client.index, "f": kind, "value": numbers.of(operation.value)}
    yield operation.begun, {"type": "invoke", **about}
    yield operation.begun, {"type": "fail", **about}


def _list_timed_events(operation: Any, numbers: _ValueNumbering, listed: bool) -> Iterator[tuple[float, Event]]:
    kind = "read"
    if operation.writes:
        kind = "append" if listed else "write"
    written = numbers.of(operation.value) if operation.writes else None
    about = {"process": operation.client.index, "f": kind}
    yield operation.begun, {"type": "invoke", **about, "value": written}
    if operation.ended is None:
        yield float("inf"), {"type": "info", **about, "value": written}
    else:
        read = [numbers.of(value) for value in operation.seen] if listed else numbers.of(operation.value)
        yield operation.ended, {"type": "ok", **about, "value": written if operation.writes else read}


def _format_event(event: Event) -> str:
    return "{" + ", ".join(f":{key} {_format_value(value)}" for key, value in event.items()) + "}"


def _format_value(value: Any) -> str:
    if value is None:
        return "nil"
    if isinstance(value, list):
        return "[" + " ".join(map(_format_value, value)) + "]"
    return f":{value}" if isinstance(value, str) else str(value)
