"""The client operations of a trace, each with the steps at which it begins and ends."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from ...checker.semantics import System
from ...checker.semantics.client_history import HistoryReader, has_client_history
from ..display.model_values import show
from ..moments import Moment


class Interval(NamedTuple):
    """An operation. While it is pending, it has no `last` step, and no `outcome` such as `returns 1` or `fails`."""

    client: str
    call: str
    first: int
    last: int | None = None
    outcome: str = ""


def records_operations(system: System) -> bool:
    """Return whether a protocol derives from `ClientHistory`."""
    return has_client_history(type(system.protocol))


def list_intervals(system: System, moments: Sequence[Moment]) -> list[Interval]:
    """Return the operations of a run, in the order of `past`."""
    intervals: list[Interval] = []
    if not records_operations(system):
        return intervals
    view = system.new_view()
    for number, moment in enumerate(moments):
        if moment.state is None:
            break
        history = HistoryReader(view.load(moment.state))
        for position, operation in enumerate(history.past):
            if position == len(intervals):
                intervals.append(Interval(repr(operation.client), format_request(operation), number))
            if intervals[position].last is None and (outcome := _format_outcome(history, position)):
                intervals[position] = intervals[position]._replace(last=number, outcome=outcome)
    return intervals


def format_request(operation: Any) -> str:
    """Format the request of an operation on an object, or a read or write: `write(x, Value[0])`."""
    if hasattr(operation, "request"):
        return show(operation.request)
    key = [] if operation.key is None else [show(operation.key)]
    if operation.writes or (operation.ended is None and operation.value is not None):
        return f"write({', '.join([*key, show(operation.value)])})"
    return f"read({', '.join(key)})"


def _format_outcome(history: HistoryReader, position: int) -> str:
    operation = history.past[position]
    if position in history.failures:
        return "fails"
    if position in history.timeouts:
        return "times out"
    if operation.ended is None:
        return ""
    if getattr(operation, "writes", False):
        return "succeeds"
    return f"returns {show(history.answer_of(operation))}"


def describe_preloads(system: System, first: Moment) -> list[str]:
    """Return a line for each operation that `@initial` has completed."""
    if first.state is None or not records_operations(system):
        return []
    history = HistoryReader(system.new_view().load(first.state))
    return [f"{operation.client} has completed {format_request(operation)}" for operation in history.list_preloads()]


def describe_calls(intervals: Sequence[Interval], number: int) -> Iterator[str]:
    """Yield a line for each operation that a step begins or ends."""
    for interval in intervals:
        if interval.first == number:
            yield f"invokes {interval.call}"
        if interval.last == number:
            yield f"{interval.call} {interval.outcome}"
