"""Execution of a process's methods, with literal ranges enforced and parameter bounds ignored."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial
from itertools import compress, count
from operator import is_not
from typing import Any

from ..checker.semantics import Kind, OutOfDomainError, State, Step, System
from ..checker.semantics.interruptions import unsent_choices
from ..checker.semantics.shape import Shape
from ..checker.semantics.state import Locals, freeze_value
from ..models.language import Crash, Fifo, Map, Process, Ref
from ..models.language.decorators import Disabled
from ..models.language.tracing import Tracing
from ..traces.explanation.why.decisions import StepAnalysis
from ..traces.explanation.why.statements import BoundStep
from .domain_checks import UpdateCheck, update_check
from .hearing import Hearing, IsSent, may_be_sent
from .line_tracer import LineTracer
from .messages import MessageIndex, Packet
from .steps import LocalMove, StepCall, SyncPoint, Timestamp

MAX_CACHED = 64
"""Number of calls in one state whose effects are remembered."""

_Effects = tuple[Locals, tuple[Packet, ...], tuple[Ref[Any], ...], bool, tuple[SyncPoint, ...]]
"""The members of a `LocalMove` that follow its call."""


class ProcessExecutor:
    """Runs calls on one reusable process object."""

    def __init__(
        self, process: Process, shape: Shape, messages: MessageIndex, tracer: LineTracer, hearing: Hearing
    ) -> None:
        self._hearing = hearing
        self._reached: list[tuple[Locals, int, tuple[Ref[Any], ...]]] = []
        faults = (fault for fault in type(shape.protocol).faults if isinstance(fault, Crash))
        if any(fault.title == Crash.title and isinstance(process, fault.of) for fault in faults):
            process._seat.on_sync = self._note_sync
        self.process = process
        self._who = process.id
        self._cached_fields: Locals | None = None
        self._cached: dict[object, _Effects] = {}
        self._tracing = Tracing(tracer.trace)
        self._messages = messages
        self._attributes = vars(process)
        self._shape = shape
        self._converter = shape.converters[process.id.cluster]
        self._field_checks = {f.name: update_check(f.domain) for f in shape.shapes[process.id.cluster].fields}
        self._numbered_checks = list(self._field_checks.items())
        self._message_checks = {domain.cls: update_check(domain) for domain in shape.messages}

    def execute(self, call: StepCall, time: Timestamp = (0, 0), record_coverage: bool = False) -> LocalMove:
        """Run a call and return its effects. It hears every message that may have been sent.

        Raises:
            Disabled: The guard is false.
            OutOfDomainError: A value is outside its domain.
            Exception: Any error in the model's code.
        """
        if call.interrupts is not None:
            return self._restart_interrupted(call, time, record_coverage)
        if not call.method:
            return LocalMove(self._who, time, call, call.fields, (), ())
        if not record_coverage or call.fault:
            return LocalMove(self._who, time, call, *self._run(call, record_coverage))
        # Heartbeats and retransmissions repeat a call while the state stays the same.
        if call.fields is not self._cached_fields or len(self._cached) >= MAX_CACHED:
            self._cached_fields, self._cached = call.fields, {}
        key = call.packet or (call.method, call.arguments)
        try:
            effects = self._cached.get(key)
        except TypeError:  # An argument is a mutable set.
            return LocalMove(self._who, time, call, *self._run(call, record_coverage))
        if effects is None:
            effects = self._cached[key] = self._run(call, record_coverage)
        return LocalMove(self._who, time, call, *effects)

    def _restart_interrupted(self, call: StepCall, time: Timestamp, record_coverage: bool) -> LocalMove:
        """Run the restart after an interrupted move. Its fields are checked only now, as the end of one step."""
        move = self.execute(call._replace(interrupts=None), time, record_coverage)
        fields = self._check_fields(self._shape.shapes[self._who.cluster].initial, move.fields)
        return move._replace(call=call, fields=fields)

    def is_enabled(self, call: StepCall, is_sent: IsSent) -> bool:
        """Return whether a call passes its guards if it hears only the packets for which `is_sent` is true."""
        try:
            self._run(call, False, is_sent)
        except Disabled:
            return False
        return True

    def analyse(self, call: StepCall) -> StepAnalysis:
        """Return the means to explain a call. It runs on copies of the process, and hears as in `execute`."""
        shape = self._shape
        processes = tuple(call.fields if ref is self._who else shape.shapes[ref.cluster].initial for ref in shape.refs)
        state = State(shape.initial, processes, None, (), frozenset())
        step = Step(Kind.ACTION, call.method, self._who, call.arguments)
        hear = partial(self._hearing.ask, self._who, call, may_be_sent)
        return StepAnalysis(partial(BoundStep, System(shape.protocol), state, step, hear))

    def _note_sync(self) -> None:
        fields = self._converter.freeze(tuple(map(self._attributes.__getitem__, self._field_checks)))
        self._reached.append((freeze_value(fields), len(self.process._seat.outbox), tuple(self.process._seat.cut)))

    def _list_sync_points(self, before: Locals, sent: tuple[Packet, ...]) -> tuple[SyncPoint, ...]:
        """Return the sync points of the call that has just ended, the last of which is its end."""
        self._note_sync()
        points, shape = list[SyncPoint](), self._shape.shapes[self._who.cluster]
        for number, (written, sends, disconnected) in enumerate(self._reached, 1):
            recent = list(range(len(points[-1].sent) if points else 0, sends))
            recent.sort(key=lambda index: self._shape.refs.index(sent[index].target))
            saved = shape.rolled_back(written, before)
            points.append(SyncPoint(number, saved, sent[:sends], disconnected, tuple(recent)))
            before = written
        return tuple(points)

    def with_unsent(self, point: SyncPoint) -> Iterator[SyncPoint]:
        """Yield a sync point, and then its variants in which some messages have not left."""
        yield point
        # In a log, only a queue shows the difference between a message that is unsent and one that never arrives.
        if not isinstance(type(self._shape.protocol).network, Fifo):
            return
        for unsent in unsent_choices(self._shape, [point.sent[index].target for index in point.recent])[1:]:
            missing = {point.recent[number - 1] for number in unsent}
            if missing.isdisjoint(point.logged):
                sent = tuple(packet for index, packet in enumerate(point.sent) if index not in missing)
                yield point._replace(sent=sent, unsent=unsent)

    def _run(self, call: StepCall, record_coverage: bool, is_sent: IsSent = may_be_sent) -> _Effects:
        context, attributes, questions = self.process._seat, self._attributes, self._hearing.questions
        if self._shape.hears:
            context.hear = partial(self._hearing.ask, self._who, call, is_sent)
        self._reached.clear()
        attributes.update(zip(self._field_checks, self._converter.thaw(call.fields), strict=True))
        context.outbox.clear()
        context.cut.clear()
        method = getattr(self.process, call.method)
        arguments = self._shape.thaw_arguments(self._who, call.method, call.arguments)
        if record_coverage:
            with self._tracing:
                method(*arguments)
        else:
            method(*arguments)
        fields = self._converter.freeze(tuple(map(attributes.__getitem__, self._field_checks)))
        fields = self._check_fields(call.fields, fields)
        checks, freeze = self._message_checks, self._shape.message_converter.freeze
        posted = [(to, checks[type(m)](None, freeze(m))) for to, m in context.outbox]
        sent = tuple([self._messages.intern(self._who, to, m) for to, m in posted])
        points = self._list_sync_points(call.fields, sent) if self._reached else ()
        return fields, sent, tuple(context.cut), self._hearing.questions > questions, points

    def _check_fields(self, before: Locals, after: Locals) -> Locals:
        """Return the checked new fields, with the old object for whatever is unchanged."""
        changed = list(compress(count(), map(is_not, before, after, strict=False)))
        # Comparing tuples of different lengths would go through their items.
        if all(not _has_new_length(before[i], after[i]) and before[i] == after[i] for i in changed):
            return before
        fields = list(before)
        for i in changed:
            if type(after[i]) is not Map or after[i] != before[i]:  # Every step gets its own copy of a map.
                fields[i] = self._check_field(*self._numbered_checks[i], before[i], after[i])
        return tuple(fields)

    def _check_field(self, name: str, check: UpdateCheck, old: Any, new: Any) -> Any:
        try:
            return check(old, new)
        except OutOfDomainError as error:
            error.where, error.field = f"{self.process.id!r}.{name}", name
            raise


def _has_new_length(old: Any, new: Any) -> bool:
    return type(old) is tuple is type(new) and len(old) != len(new)
