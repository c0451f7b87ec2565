"""Local validation: the states that one process may be in, given its own events.

This over-approximates, because a process may receive any message that may have been sent. A mismatch here rejects the
log, but only the global search in `witness` can accept it.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Any

from ..checker.semantics import OutOfDomainError
from ..checker.semantics.state import Locals, freeze_value
from ..models.language import Crash, LostDisk, ModelError, RestoredDisk
from ..models.language.decorators import Disabled
from .events import DISK_FATES, BacksUp, Begins, Crashes, Looks, Observation, Receives, Saves, Sent, Takes
from .execution import ProcessExecutor
from .limits import SearchLimitError
from .messages import MessageIndex, Packet, matches
from .signature import ProcessSignature
from .steps import LocalMove, LocalState, LocalTransition, LogStep, StepCall, SyncPoint, Timestamp

MAX_UNSAVED = 256
"""Maximum number of state changes between a `Saves` and a crash."""


class ProcessValidator:
    """Computes the transitions of one process that explain its events.

    Attributes:
        initial: Its first state, for each way in which the model starts it.
        candidates: The states that the process may be in now.
        uncertain: Messages that only some candidates have sent.
        step_counts: Number of logged calls of each method.
    """

    def __init__(
        self, signature: ProcessSignature, executor: ProcessExecutor, messages: MessageIndex, starts: Iterable[Locals]
    ) -> None:
        self.who = signature.who
        self.signature = signature
        self.executor = executor
        self.messages = messages
        self.initial = {fields: LocalState(fields) for fields in starts}
        self.candidates = list(self.initial.values())
        self.last_step: LogStep | None = None
        self.first_step: LogStep | None = None
        """The earliest step, if it may have told initial states apart."""
        self.uncertain: set[Packet] = set()
        self.step_counts: Counter[str] = Counter()

    def history(self) -> Iterator[LogStep]:
        """Yield the retained steps, latest first."""
        step = self.last_step
        while step is not None:
            yield step
            step = step.previous

    def begin(self, event: Begins) -> None:
        """Replace fields of the initial states. Raises `ModelError` if the process has already moved."""
        transitions = [transition for step in self.history() for transition in step.transitions][::-1]
        if self.step_counts or any(transition.moves for transition in transitions):
            raise ModelError(
                "late-beginning",
                f"{self.who!r} begins after it has taken steps",
                instead="put Begins before the other events of the process",
            )
        for given, state in self.initial.items():
            named = zip(self.signature.field_index, given, strict=True)
            state.fields = freeze_value(tuple(event.fields.get(name, value) for name, value in named))
        for transition in transitions:
            transition.after.fields = transition.before.fields

    def may_start(self, state: LocalState) -> bool:
        """Return whether the events so far allow an initial state."""
        if self.first_step is None:
            return True
        return any(transition.before is state for transition in self.first_step.viable)

    def satisfies(self, state: LocalState, event: Looks | Sent) -> bool:
        """Return whether a state has the logged fields, or has just sent the logged message."""
        if isinstance(event, Sent):
            return _has_sent(state.sent, event)
        index, fields = self.signature.field_index, state.fields
        for name, logged in event.fields.items():
            value = fields[index[name]]
            if value is not logged and not matches(logged, value):
                return False
        return True

    def explain(
        self, prefixes: Iterable[LocalTransition], event: Observation, number: int = 0
    ) -> list[LocalTransition]:
        """Extend each prefix by the event in every possible way. Equal target states become one object.

        An exception in the model's code only rules out one explanation. It propagates if there is no other.
        """
        transitions = []
        errors = []
        for prefix in prefixes:
            state = prefix.after
            if isinstance(event, (Looks, Sent)):
                if self.satisfies(state, event):
                    transitions.append(_narrow_points(prefix, event))
            elif isinstance(event, Saves):
                saved = LocalState(state.fields, state.sent, (), state.down)
                transitions.append(LocalTransition(prefix.before, prefix.moves, saved))
            else:
                for call in self.calls(state, event):
                    try:
                        transitions.append(self.extend(prefix, call, number, record_coverage=True))
                    except Disabled, AssertionError, OutOfDomainError:
                        continue
                    except SearchLimitError:
                        raise
                    except Exception as error:
                        errors.append(error)
        if errors and not transitions:
            raise errors[0]
        if len(transitions) > 1:
            distinct: dict[object, LocalState] = {}
            for transition in transitions:
                transition.after = distinct.setdefault(transition.after.key(), transition.after)
        return transitions

    def extend(
        self, prefix: LocalTransition, call: StepCall, number: int, record_coverage: bool = False
    ) -> LocalTransition:
        """Append a call to a transition of step `number`. Raises the same errors as `ProcessExecutor.execute`."""
        move = self.executor.execute(call, (number, len(prefix.moves)), record_coverage)
        return LocalTransition(prefix.before, (*prefix.moves, move), _state_after(prefix.after, move))

    def calls(self, state: LocalState, event: Observation) -> Iterable[StepCall]:
        """Return the calls that an event may stand for, enabled or not."""
        if state.down:
            return ()
        if isinstance(event, Receives):
            return [delivery_call(state, packet) for packet in self.messages.find(event)]
        if isinstance(event, Takes):
            return self.action_calls(state, event.action, event.arguments)
        if isinstance(event, BacksUp):
            faults = [fault for fault in self.signature.faults if isinstance(fault, RestoredDisk)]
            fields = self.signature.shape.backed_up(state.fields) if faults else None
            return [StepCall(fields, "", fault=fault, backs_up=True) for fault in faults if fields is not None]
        return self._crash_calls(state, event) if isinstance(event, Crashes) else ()

    def faults_of(self, event: Crashes) -> list[Crash]:
        """Return the faults that a crash may be."""
        named = (fault for fault in self.signature.faults if not event.disk or fault.title == DISK_FATES[event.disk])
        return [fault for fault in named if not (fault.stays_down and event.restart)]

    def action_calls(self, state: LocalState, action: str, logged: Mapping[str, Any]) -> Iterator[StepCall]:
        """Yield the calls of an action that agree with the logged arguments."""
        for arguments in self.signature.complete_arguments(action, logged):
            yield StepCall(state.fields, action, arguments)

    def _crash_calls(self, state: LocalState, event: Crashes) -> Iterator[StepCall]:
        unsaved = state.unsaved or ()
        if len(unsaved) > MAX_UNSAVED:
            raise SearchLimitError(
                f"{self.who!r} crashed with more than {MAX_UNSAVED} unsaved steps",
                "log Saves(server) after every write to disk",
            )
        shape = self.signature.shape
        for fault in self.faults_of(event):
            points = state.points[::-1] if fault.title == Crash.title else ()
            losses: list[tuple[Locals, Timestamp | None, SyncPoint | None]] = [(state.fields, None, None)]
            losses += [
                (point.saved, time, variant) for time, point in points for variant in self.executor.with_unsent(point)
            ]
            losses += [(fields, time, None) for time, fields in reversed(unsaved)]
            # Among losses with the same result, the smallest one retracts the fewest messages.
            results: dict[object, tuple[Locals, Timestamp | None, SyncPoint | None]] = {}
            for fields, time, point in losses:
                is_restore = isinstance(fault, RestoredDisk)
                left = shape.restored(fields) if is_restore else shape.crashed(fields, isinstance(fault, LostDisk))
                if left is not None:
                    # A cut is kept apart: it also leaves out disconnections, and the sends that would block a queue.
                    results.setdefault((left, point), (left, time, point))
            method = "" if fault.stays_down else shape.restart or ""
            restarts = self.signature.complete_restart(event.restart) if method else [()]
            for arguments in restarts:
                for left, time, point in results.values():
                    yield StepCall(left, method, arguments, fault=fault, lost_from=time, interrupts=point)


def empty_prefixes(states: Iterable[LocalState]) -> list[LocalTransition]:
    """Return a transition without moves for each state."""
    return [LocalTransition(state, (), state) for state in states]


def delivery_call(state: LocalState, packet: Packet) -> StepCall:
    """Return the handler call that delivers a packet."""
    arguments = (packet.message, packet.source) if packet.handler.wants_sender else (packet.message,)
    return StepCall(state.fields, packet.handler.name, arguments, packet)


def _has_sent(sent: Iterable[Packet], event: Sent) -> bool:
    for p in sent:
        if p.target is event.target and type(p.message) is event.message and p.has_fields(event.fields):
            return True
    return False


def _narrow_points(prefix: LocalTransition, event: Looks | Sent) -> LocalTransition:
    """Rule out the cuts that an event contradicts. A cut step has no state of its own that a log could show."""
    state = prefix.after
    if not state.points:
        return prefix
    points: tuple[tuple[Timestamp, SyncPoint], ...] = ()
    for time, point in state.points:
        matching = [i for i, sent in enumerate(point.sent) if isinstance(event, Sent) and _has_sent([sent], event)]
        if matching:
            points += ((time, point._replace(logged=point.logged | {matching[0]})),)
    has_synced = state.unsaved is not None and all(point.sync > 1 for _, point in points)
    after = replace(state, points=points, unsaved=() if has_synced else state.unsaved)
    return LocalTransition(prefix.before, prefix.moves, after)


def _state_after(state: LocalState, move: LocalMove) -> LocalState:
    unsaved, fault = state.unsaved, move.call.fault
    if unsaved is not None:
        unsaved = () if state.points else unsaved  # The previous move is over, so its sync points have saved all.
        if fault is not None:
            # The surviving fields are on disk, but a second crash can undo the writes of the restart method.
            is_plain = fault.title == Crash.title and move.call.interrupts is None
            unsaved = ((move.time, move.call.fields),) if is_plain else ()
        elif move.fields is not state.fields and len(unsaved) <= MAX_UNSAVED:
            unsaved = (*unsaved, (move.time, state.fields))
    after = LocalState(move.fields, move.sent, unsaved, fault is not None and fault.stays_down)
    if move.points:
        after.points = tuple((move.time, point) for point in move.points)
    return after
