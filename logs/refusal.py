"""Diagnostics for a rejected line: the model's behaviour, and the source code that determines it."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace
from itertools import islice

from ..checker.semantics import OutOfDomainError
from ..checker.semantics.locate import trace_assignments
from ..models.language import Place, RestoredDisk
from ..models.language.decorators import Disabled
from ..models.language.excuses import ExcusingModel
from ..traces.display.model_values import format_source_path
from ..traces.explanation.why import StopSite, explain_assertion, explain_guard
from .events import BacksUp, Crashes, Looks, Observation, Receives, Sent, Size
from .execution import ProcessExecutor
from .formatting import format_call, format_changes, format_event, format_message, format_sends, format_value
from .limits import SearchLimitError
from .messages import Packet, matches
from .process import ProcessValidator
from .steps import LocalState, LocalTransition, LogStep, StepCall
from .validator import LogValidator

MAX_STEPS = 5
MAX_OBJECTIONS = 3


@dataclass(frozen=True)
class StepSummary:
    """A validated step: its line, its event (`says`), and its effects in the model."""

    log: str
    line: int
    says: str
    changes: tuple[str, ...]
    sends: tuple[str, ...]


@dataclass(frozen=True)
class Objection:
    """A difference between the model and the log, with the responsible statement if it is known."""

    says: str
    stop: StopSite | None = None


@dataclass(frozen=True)
class Refusal:
    """A line of a log that the model does not explain.

    Attributes:
        text: The line as written.
        says: The rejected event.
        objections: Differences between the model and the event.
        latest: The last steps of the process.
        hints: Possible errors in the log or its reader.
        code: One of `state`, `send`, `step`, `delivery`, `fault`, `lost-write`, `property` and `assumption`.
        violated: Name of the violated property or assumption, if any.
    """

    log: str
    line: int
    text: str
    process: str
    says: str
    objections: tuple[Objection, ...]
    latest: tuple[StepSummary, ...]
    hints: tuple[str, ...]
    code: str = ""
    violated: str = ""


def explain_rejection(validator: LogValidator, hints: tuple[str, ...]) -> Refusal:
    """Describe the line that a validator has rejected."""
    event, mismatch = validator.event, validator.mismatch
    log, line, text = validator.position
    process = validator.processes[event.who]
    if mismatch:
        code, objections = mismatch.code, [Objection(mismatch.message)]
    else:
        reasons = [reason for state in process.candidates for reason in _local_reasons(process, state, event)]
        code = reasons[0][0] if reasons else "step"
        objections = list(dict.fromkeys(objection for _, objection in reasons))[:MAX_OBJECTIONS]
    steps = (_summarise(process, step, t) for step, t in _recent_moves(process) if step.position.line <= line)
    latest = tuple(islice(steps, MAX_STEPS))[::-1]
    violated = mismatch.violated if mismatch else ""
    return Refusal(
        log, line, text.rstrip(), repr(event.who), format_event(event), tuple(objections), latest, hints, code, violated
    )


def _recent_moves(
    process: ProcessValidator, state: LocalState | None = None
) -> Iterator[tuple[LogStep, LocalTransition]]:
    """Yield the transitions with moves on one path to a candidate state (default: any), latest first."""
    for step in process.history():
        transition = next((t for t in step.transitions if state in (None, t.after)), None)
        if transition is not None:
            state = transition.before
            if transition.moves:
                yield step, transition


def _summarise(process: ProcessValidator, step: LogStep, transition: LocalTransition) -> StepSummary:
    changes = format_changes(list(process.signature.field_index), transition.before.fields, transition.after.fields)
    sends = format_sends(transition.after.sent)
    return StepSummary(step.position.log, step.position.line, format_event(step.event), tuple(changes), tuple(sends))


def _local_reasons(process: ProcessValidator, state: LocalState, event: Observation) -> Iterator[tuple[str, Objection]]:
    """Yield a code and an objection for each way in which a candidate state fails to explain the event."""
    if isinstance(event, Looks):
        yield from (("state", objection) for objection in _field_differences(process, state, event))
    elif isinstance(event, Sent):
        yield "send", _send_difference(process, state, event)
    elif state.down:
        yield "fault", Objection(f"{process.who!r} has crashed and stays down")
    elif isinstance(event, Crashes | BacksUp) and not any(True for _ in process.calls(state, event)):
        yield "fault", Objection(_describe_missing_fault(process, event))
    elif isinstance(event, Receives) and not process.messages.find(event):
        yield "delivery", _missing_message(process, event)
    else:
        for call in islice(process.calls(state, event), MAX_OBJECTIONS):
            yield from (("step", objection) for objection in _call_failure(process, call))


def _describe_missing_fault(process: ProcessValidator, event: Crashes | BacksUp) -> str:
    who = repr(process.who)
    if isinstance(event, BacksUp):
        can_restore = any(isinstance(fault, RestoredDisk) for fault in process.signature.faults)
        return f"{who} has a backup already" if can_restore else f"the model's faults allow no backup of {who}"
    if process.faults_of(event):
        return f"{who} has no backup to restore"
    return f"the model's faults allow no {'such ' if process.signature.faults else ''}crash of {who}"


def _field_differences(process: ProcessValidator, state: LocalState, event: Looks) -> Iterator[Objection]:
    for name, logged in event.fields.items():
        value = state.fields[process.signature.field_index[name]]
        if not matches(logged, value):
            shown = Size(len(value)) if type(logged) is Size and value is not None else value
            yield Objection(f"{name} is {format_value(shown)}{_last_assignment(process, state, name)}")


def _last_assignment(process: ProcessValidator, state: LocalState, name: str) -> str:
    index = process.signature.field_index[name]
    for step, transition in _recent_moves(process, state):
        if transition.before.fields[index] != transition.after.fields[index]:
            place = _find_assignment(process.executor, transition.moves[-1].call, name)
            source = f" by {format_source_path(place.file)}:{place.line}" if place else ""
            return f", set{source} in the step of line {step.position.line:,}"
    return ""


def _send_difference(process: ProcessValidator, state: LocalState, event: Sent) -> Objection:
    similar = tuple(p for p in state.sent if p.target is event.target and type(p.message) is event.message)
    text = f"its latest step {'; '.join(format_sends(similar or state.sent)) or 'sends nothing'}"
    call = next((transition.moves[-1].call for _, transition in _recent_moves(process, state)), None)
    position = _find_closest_message(similar, event)
    if position is None or call is None:
        return Objection(text)
    message = similar[position].message
    field = next(name for name, logged in event.fields.items() if not matches(logged, getattr(message, name)))
    reason = None
    with ExcusingModel("locating the source of a field", SearchLimitError):
        reason = process.executor.analyse(call).explain_sent_field(event.target, event.message, field, position)
    if reason is None:
        return Objection(text)
    stop = StopSite(reason.expression, reason.file, reason.line, (reason,))
    which = f" of {format_message(message)}" if any(packet.message != message for packet in similar) else ""
    return Objection(f"{text}, where {field}{which} comes from {stop}", stop)


def _find_closest_message(similar: tuple[Packet, ...], event: Sent) -> int | None:
    """Return the position of the message that is most like a logged one, or None if no single one is.

    Boolean fields only break a tie, since they agree by chance too often to say which message is meant.
    """

    def count_differences(message: object) -> tuple[int, int]:
        values = [logged for name, logged in event.fields.items() if not matches(logged, getattr(message, name))]
        return sum(not isinstance(logged, bool) for logged in values), len(values)

    messages = [packet.message for packet in similar]
    fewest = min(map(count_differences, messages), default=None)
    closest = {message for message in messages if count_differences(message) == fewest}
    return messages.index(closest.pop()) if len(closest) == 1 else None


def _call_failure(process: ProcessValidator, call: StepCall) -> Iterator[Objection]:
    text = format_call(call.method, call.arguments)
    try:
        process.executor.execute(call)
    except Disabled as error:
        stop = explain_guard(error)
        yield Objection(f"{text} is not enabled: {stop or 'its guard is false'}", stop)
    except AssertionError as error:
        stop = explain_assertion(error)
        yield Objection(f"{text} fails: {stop or error}", stop)
    except OutOfDomainError as error:
        yield Objection(f"{text} fails: {error.where} becomes {format_value(error.value)}, which is not {error.domain}")
    except Exception as error:
        yield Objection(f"{text} fails: {error!r}")


def _missing_message(process: ProcessValidator, event: Receives) -> Objection:
    if event.source in process.messages.faulty:
        return Objection(f"the handler of {event.who!r} takes no such message from {event.source!r}")
    sent = [packet.message for packet in reversed(process.messages.find(replace(event, fields={}), archived=False))]
    if not sent:
        return Objection(f"{event.source!r} has not sent any {event.message.__name__} to {event.who!r}")
    closest = max(sent, key=lambda m: sum(matches(logged, getattr(m, name)) for name, logged in event.fields.items()))
    return Objection(f"{event.source!r} has not sent this message; the closest is {format_message(closest)}")


def _find_assignment(executor: ProcessExecutor, call: StepCall, field: str) -> Place | None:
    """Return the location of the call's last assignment to a field."""
    places: list[Place] = []
    _execute_as(executor, call, trace_assignments(type(executor.process), field, places.append))
    return places[-1] if places else None


def _execute_as(executor: ProcessExecutor, call: StepCall, instrumented: type) -> None:
    original = type(executor.process)
    executor.process.__class__ = instrumented
    try:
        with ExcusingModel("locating an assignment", SearchLimitError):
            executor.execute(call)
    finally:
        executor.process.__class__ = original
