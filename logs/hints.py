"""Heuristics that recognise common logging errors behind a rejected line."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import suppress
from itertools import islice

from ..models.language import Byzantine, ModelError
from ..models.language.excuses import ExcusingModel
from .events import Begins, Crashes, Looks, Observation, Receives, Sent, Takes
from .formatting import format_call
from .limits import SearchLimitError
from .process import ProcessValidator, empty_prefixes
from .unlogged import unlogged_moves
from .validator import LogValidator

LOOKAHEAD = 1000
"""Number of events that are read after the rejected one."""

MAX_HINTS = 2


def suggest_fixes(validator: LogValidator, remaining: Iterable[Observation | None]) -> list[str]:
    """Return possible fixes to the log or its reader. Consumes some of the `remaining` events."""
    hints: list[str] = []
    if validator.mismatch is None:
        # Speculative steps can fail in any way, which must not hide the rejection.
        with ExcusingModel("looking for hints", SearchLimitError):
            hints.extend(islice(_hints(validator, list(_read_ahead(remaining))), MAX_HINTS))
    elif isinstance(validator.event, Begins):
        hints.append("Begins events must describe one instant; a process without one starts in its initial state")
    return hints


def _hints(validator: LogValidator, later: list[Observation]) -> Iterator[str]:
    event = validator.event
    process = validator.processes[event.who]
    may_lie = any(isinstance(fault, Byzantine) for fault in type(validator.shape.protocol).faults)
    if may_lie and not validator.faulty:
        yield "no process counts as Byzantine: if one is, name it with --faulty"
    if isinstance(event, Receives) and not validator.messages.find(event):
        if any(isinstance(other, Sent) and _is_send_of(other, event) for other in later):
            yield "a later line sends this message: if the lines are sorted by wall clock, use one log per process"
        return
    if isinstance(event, Looks):
        yield from _misplaced_state(process, event, later)
    yield from _missing_step(process, event, validator.search.step_count)


def _read_ahead(remaining: Iterable[Observation | None]) -> Iterator[Observation]:
    with suppress(ModelError):
        yield from (event for event in islice(remaining, LOOKAHEAD) if event is not None)


def _is_send_of(send: Sent, delivery: Receives) -> bool:
    same_channel = (send.who, send.target, send.message) == (delivery.source, delivery.who, delivery.message)
    return same_channel and all(send.fields.get(name, value) == value for name, value in delivery.fields.items())


def _misplaced_state(process: ProcessValidator, event: Looks, later: list[Observation]) -> Iterator[str]:
    """Detect a state that is logged one step late or early."""
    who = process.who
    last = next((step for step in process.history() if isinstance(step.event, Takes | Receives | Crashes)), None)
    if last is None:
        yield f"{who!r} has taken no step yet: if its log starts in mid-run, emit Begins({who!r}, ...) first"
        return
    if any(process.satisfies(transition.before, event) for transition in last.transitions):
        yield f"{who!r} had this state before its latest step: emit Looks before Takes or Receives"
    upcoming = next(
        (
            later_event
            for later_event in later
            if later_event.who is who and isinstance(later_event, Takes | Receives | Crashes)
        ),
        None,
    )
    transitions = process.explain(empty_prefixes(process.candidates), upcoming) if upcoming else []
    if any(process.satisfies(transition.after, event) for transition in transitions):
        yield f"{who!r} has this state after its next step: emit Looks after Takes or Receives"


def _missing_step(process: ProcessValidator, event: Observation, number: int) -> Iterator[str]:
    """Detect a single unlogged step that would explain the event."""
    for prefix in empty_prefixes(process.candidates):
        for transition in unlogged_moves(process, prefix, number):
            if process.explain([transition], event):
                call = transition.moves[0].call
                yield (
                    f"the line would match after {process.who!r} {format_call(call.method, call.arguments)}: "
                    f"if the log omits such steps, add --unlogged {call.method}"
                )
                return
