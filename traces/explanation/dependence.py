"""The fields on which the violated values of a trace depend after each step: a backward slice of its run.

A value depends on those from which it was computed, and on the tests that led to a violated value or to a message.
The slice takes in most steps of a short trace, and can still lack one whose guard is too weak, so no step is marked.
"""

from __future__ import annotations

import ast
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from itertools import islice
from typing import Any, NamedTuple

from ...checker.semantics import Envelope, Outcome, PropertyFailed, State, Step, System
from ...checker.semantics.domains import BoolDomain, Domain, EnumDomain, IntDomain
from ...checker.semantics.state import Locals
from ...checker.semantics.timers.timing import declared_only
from ...models.language import MessageSet, Ref
from ..data import TraceData
from ..replaying.violations import ExpectedViolation
from .message_flow import track_messages
from .why.decisions import StepAnalysis
from .why.statements import HEARD, RECEIVED, Executed, StepRecord

MAX_OTHER_VALUES = 6
"""The values that are tried in place of a field's own, to see whether it matters."""


class Field(NamedTuple):
    """A field of a process or, without an `owner`, of the protocol."""

    owner: Ref[Any] | None
    name: str


def list_domains(system: System, owner: Ref[Any] | None) -> dict[str, Domain]:
    """Return the domains of the fields of a process, or of the protocol, by name."""
    declared = system.shape.fields if owner is None else system.shape.shapes[owner.cluster].fields
    return {named.name: named.domain for named in declared}


def read_fields(system: System, state: State, owner: Ref[Any] | None) -> dict[str, Any]:
    """Return the values of the same fields."""
    values = state.shared if owner is None else state.processes[system.number(owner)]
    return dict(zip(list_domains(system, owner), values, strict=True))


def with_value(system: System, state: State, field: Field, value: Any) -> State:
    """Return a state in which one field has another value."""
    values: Locals = tuple({**read_fields(system, state, field.owner), field.name: value}.values())
    if field.owner is None:
        return state.with_shared(values)
    number = system.number(field.owner)
    return state._replace(processes=(*state.processes[:number], values, *state.processes[number + 1 :]))


class Slice:
    """The slice of a trace that violates a safety property, given the `analyses` of its actions and deliveries.

    Attributes:
        needed: For each step, the fields whose values after it matter.
        violating: The step, the field and the statement of each write of a violated value, latest first.
    """

    def __init__(self, trace: TraceData, analyses: Mapping[int, StepAnalysis]) -> None:
        self._trace, self._system = trace, trace.system
        self._states = [moment.state for moment in trace.moments if moment.state is not None]
        self._flights = track_messages(trace)
        self._fields: set[Field] = set()
        self._violated: set[Field] = set()
        self._messages: set[tuple[int, Envelope]] = set()
        self.needed: dict[int, frozenset[Field]] = {}
        self.violating: list[tuple[int, Field, Executed]] = []
        for number in range(trace.length, 0, -1):
            record = analyses[number].record if number in analyses else StepRecord()
            if number == len(self._states):
                asserts = [statement for statement in record.executed if isinstance(statement.node, ast.Assert)]
                self._follow(number, asserts[-1:], follows_tests=True)
                continue
            if number == trace.length:
                self._find_violated()
            self._go_back(number, record)

    def _find_violated(self) -> None:
        """Start from the fields and messages without whose values the violation would vanish."""
        trace, system = self._trace, self._system
        expected = ExpectedViolation(system, trace.kind, trace.violated)
        before, after = self._states[-2:]

        def is_cured(old: State, new: State) -> bool:
            with suppress(PropertyFailed):
                return not expected.occurs(old, trace.moments[-1].step, new)
            return False

        for owner in (None, *system.refs):
            for name in read_fields(system, after, owner):
                if any(is_cured(*pair) for pair in self._vary(before, after, Field(owner, name))):
                    self._violated.add(Field(owner, name))
        self._fields |= self._violated
        for flight in self._flights:
            if (fewer := self._without_message(after, flight.envelope)) != after and is_cured(before, fewer):
                self._messages.add((flight.sent, flight.envelope))

    def _without_message(self, state: State, envelope: Envelope) -> State:
        """Return the state in which a property cannot see that a message was sent."""
        if not isinstance(type(self._system.protocol).network, MessageSet):
            return state._replace(sent=state.sent - {envelope})
        network = self._system.network_semantics
        others = [other for other in network.contents(state.network) if other != envelope]
        return state.with_network(network.send(network.empty(), others))

    def _vary(self, before: State, after: State, field: Field) -> Iterator[tuple[State, State]]:
        """Yield the states around a step with other values of a field."""
        system = self._system
        old, new = (read_fields(system, state, field.owner)[field.name] for state in (before, after))
        others = [value for value in dict.fromkeys(self._list_values(field)) if value != new]
        for value in others[:MAX_OTHER_VALUES]:
            earlier = with_value(system, before, field, value) if old == new else before
            yield earlier, with_value(system, after, field, value)

    def _list_values(self, field: Field) -> Iterator[Any]:
        """Yield a field's last values, the final ones of other fields of its type, and the first of a simple type."""
        system, domain = self._system, list_domains(self._system, field.owner)[field.name]
        own = dict.fromkeys(read_fields(system, state, field.owner)[field.name] for state in reversed(self._states))
        yield from islice(own, MAX_OTHER_VALUES // 2)
        for owner in (*system.refs, None):
            final = read_fields(system, self._states[-1], owner)
            yield from (final[name] for name, other in list_domains(system, owner).items() if other == domain)
        if isinstance(domain, BoolDomain | EnumDomain | IntDomain):
            yield from islice(domain.values(), MAX_OTHER_VALUES)

    def _list_changed(self, number: int, owner: Ref[Any] | None) -> set[Field]:
        old, new = (read_fields(self._system, state, owner) for state in self._states[number - 1 : number + 1])
        return {Field(owner, name) for name in new if old[name] != new[name]}

    def _go_back(self, number: int, record: StepRecord) -> None:
        """Replace what a step has produced by what it has used for that."""
        step = self._trace.moments[number].step
        self._follow_history(number, step, record)
        self.needed[number] = frozenset(self._fields)
        assigned = {Field(step.process, name) for name in record.assignments}
        if step.process is not None:  # by a crash or a timer; only a history method changes other shared fields
            assigned |= self._list_changed(number, step.process)
        written = sorted(assigned & self._fields, key=lambda field: field.name)
        violated = self._violated.intersection(written)
        if number < self._trace.length or self._trace.kind == "invariant":  # else the old values are compared too
            self._fields.difference_update(written)
            self._violated.difference_update(written)
        for field in written:
            if write := record.assignments.get(field.name):
                self._follow(number, [write], follows_tests=field in violated)
                if field in violated and field.name in record.writes:
                    self.violating.append((number, field, write))
        for envelope in (envelope for sent, envelope in list(self._messages) if sent == number):
            route = envelope.target, type(envelope.message)
            senders = [statement for to, message, statement in record.sends if (to, type(message)) == route]
            self._follow(number, senders, follows_tests=True)

    def _follow_history(self, number: int, step: Step, record: StepRecord) -> None:
        """Find the fields of the step's process from which a history method has computed a value that matters."""
        ghosts = self._list_changed(number, None) & self._fields
        if not ghosts or step.process is None:
            return
        recorded = [write for name, write in record.writes.items() if not declared_only({name: write})]
        self._follow(number, recorded, follows_tests=False)  # the calls of `invoke` and `respond`
        system, (before, after) = self._system, self._states[number - 1 : number + 1]

        def differs(old: State, new: State) -> bool:
            tried = system.remembered(step, old, Outcome(new.with_shared(before.shared)))
            return isinstance(tried, Outcome) and tried.state.shared != after.shared

        for name in read_fields(system, after, step.process):
            field = Field(step.process, name)
            if any(differs(*pair) for pair in self._vary(before, after, field)):
                self._fields.add(field)
                if ghosts & self._violated:
                    self._violated.add(field)

    def _follow(self, number: int, statements: Iterable[Executed], *, follows_tests: bool) -> None:
        """Add the inputs of some statements of a step."""
        process = self._trace.moments[number].step.process
        for statement in statements:
            inputs = statement.inputs
            if follows_tests:  # a value also comes from the message or the votes that bring it about
                inputs |= {RECEIVED, HEARD, *statement.tested_inputs}
            self._fields.update(Field(process, name) for name in inputs - {RECEIVED, HEARD})
            for flight in self._flights:
                if (RECEIVED in inputs and number in flight.received) or (HEARD in inputs and number in flight.heard):
                    self._messages.add((flight.sent, flight.envelope))
