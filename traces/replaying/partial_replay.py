"""Replay of a trace with steps removed, processes renamed or parameters changed, for shrinking.

Deleting a round changes the numbers in all later messages. So a delivery stands for the message that the same step now
sends to the same receiver, and an action that no longer fits takes the closest arguments with the same kind of effect.
"""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from ...checker.semantics import Envelope, Kind, Outcome, PropertyFailed, State, Step, StepFailed, System
from ...checker.semantics.domains import Renaming
from ...checker.semantics.recovery import Undecided
from ...checker.semantics.state import Locals
from ...models.language import Ref
from ..data import TraceData
from ..moments import Moment
from ..stored.steps import MESSAGE_KINDS, get_step_parameters, list_step_methods, make_message_step
from .verify import retake
from .violations import ExpectedViolation

MAX_OTHER_MESSAGES, MAX_OTHER_ARGUMENTS = 3, 8
"""The most deliveries and actions that are tried in place of one that is no longer possible."""

KNOWN_STEPS_PER_STEP, STEPS_PER_RECOVERY = 10, 20
"""The prices of a step whose result is known, and of a search for a recovery, in relation to that of a new step."""

Route = tuple[Ref[Any], Ref[Any], type]
"""The sender, receiver and class of a message."""


class Origin(NamedTuple):
    """The `position` of the step that sends a message, and the number of `earlier` ones on its route in that step."""

    position: int
    earlier: int


class PlannedStep(NamedTuple):
    """A step at a `position` of a trace, with the `origins` of its message and the routes on which it `sends`."""

    position: int
    step: Step
    origins: tuple[Origin, ...] = ()
    sends: frozenset[Route] | None = None


def plan_steps(trace: TraceData) -> list[PlannedStep]:
    """Return the steps of a trace in a form that can be replayed after changes."""
    origins: dict[Envelope | None, tuple[Origin, ...]] = {}
    plan = []
    for number, moment in enumerate(trace.moments):
        routes = [_route_of(envelope) for envelope in moment.sent]
        plan.append(PlannedStep(number, moment.step, origins.get(moment.step.envelope, ()), frozenset(routes)))
        for index, envelope in enumerate(moment.sent):
            origin = Origin(number, routes[:index].count(routes[index]))
            origins[envelope] = (*origins.get(envelope, ()), origin)
    return plan


def rename_steps(system: System, plan: Iterable[PlannedStep], renaming: Renaming) -> list[PlannedStep]:
    """Return the steps of a system with other names for some processes and symbols."""

    def rename(name: Any) -> Any:
        return renaming.get(name, name)

    renamed = []
    for planned in plan:
        step = planned.step
        if step.envelope is not None:
            source, target, message = step.envelope
            message = system.shape.resolver.record(type(message)).rename(message, renaming)
            step = step._replace(envelope=Envelope(rename(source), rename(target), message))
        else:
            pairs = zip(get_step_parameters(system, step), step.arguments, strict=True)
            step = step._replace(arguments=tuple(named.domain.rename(value, renaming) for named, value in pairs))
        step = step._replace(process=rename(step.process), faulty=frozenset(map(rename, step.faulty)))
        sends = frozenset((rename(source), rename(target), kind) for source, target, kind in planned.sends or ())
        renamed.append(planned._replace(step=step, sends=sends))
    return renamed


def _route_of(envelope: Envelope) -> Route:
    return envelope.source, envelope.target, type(envelope.message)


class PartialReplayer:
    """Replayer that stops at the first step that reproduces the violation of `trace`.

    `work` counts the steps that it has tried. Variants of a trace share most of their states, so it keeps all results.
    `expected` replaces the test for the violation.

    Raises: `ModelError` if the system lacks the property.
    """

    def __init__(self, system: System, trace: TraceData, expected: ExpectedViolation | None = None) -> None:
        self.system = system
        self._refs = frozenset(system.refs)
        self._expected = expected or ExpectedViolation(system, trace.kind, trace.violated, trace.recovery)
        self._results: dict[tuple[int, Step], Moment | None] = {}
        self._states: dict[State, State] = {}
        self._violates: dict[int, bool] = {}
        self._closest: dict[tuple[Step, Locals], list[Step]] = {}
        self.work = 0

    def follow[T: TraceData](self, trace: T, without: Container[int] = ()) -> T | None:
        """Replay a trace except for the step numbers in `without`. Return None if the violation disappears.

        Steps that are disabled or break a state constraint are skipped.
        """
        return self.run(trace, [planned for planned in plan_steps(trace) if planned.position not in without])

    def take[T: TraceData](self, trace: T, steps: Iterable[Step]) -> T | None:
        """Take exactly these `steps`, or skip them, in the same way as `follow`."""
        return self.run(trace, [PlannedStep(number, step) for number, step in enumerate(steps)])

    def run[T: TraceData](self, trace: T, plan: Sequence[PlannedStep], *, is_loose: bool = False) -> T | None:
        """Take the steps of a plan. If it `is_loose`, a message whose step is gone gives way to a similar one."""
        moments: list[Moment] = []
        if not self.extend(moments, plan, is_loose=is_loose):
            return None
        return replace(trace, system=self.system, moments=tuple(moments), why=())

    def extend(self, moments: list[Moment], plan: Sequence[PlannedStep], *, is_loose: bool = False) -> bool:
        """Add the steps of a plan to the first `moments` of a trace, and return whether they end in the violation."""
        self.work += 1 + len(plan) // KNOWN_STEPS_PER_STEP
        if moments and moments[-1].state:
            moments[-1] = replace(moments[-1], state=self._states.setdefault(moments[-1].state, moments[-1].state))
        try:
            return self._run_to_violation(moments, plan, is_loose)
        except PropertyFailed, Undecided:
            return False

    def _run_to_violation(self, moments: list[Moment], plan: Sequence[PlannedStep], is_loose: bool) -> bool:
        sent = {position: moment.sent for position, moment in enumerate(moments)}
        is_stuck = self._expected.kind == "stuck"
        for planned in plan:
            before = moments[-1].state if moments else None
            moment = self._find_moment(before, planned, sent, is_loose)
            if moment and not is_stuck and self.is_violation(before, moment):
                moments.append(moment)
                return True
            if moment and moment.state and self.system.within(moment.state):
                moments.append(moment)
                sent[planned.position] = moment.sent
            elif not moments:
                return False
        # Each test for a stuck state is a search, so only a stuck end leads to more of them.
        if not (is_stuck and self.is_violation(None, moments[-1])):
            return False
        first = next(number for number, moment in enumerate(moments) if self.is_violation(None, moment))
        del moments[first + 1 :]
        return True

    def _find_moment(
        self, before: State | None, planned: PlannedStep, sent: dict[int, tuple[Envelope, ...]], is_loose: bool
    ) -> Moment | None:
        step = planned.step
        if before is None:
            return self._find_first(step)
        if step.process is not None and step.process not in self._refs:
            return None
        if step.kind in MESSAGE_KINDS:
            for envelope in self._list_messages(before, planned, sent, is_loose):
                delivery = make_message_step(self.system, step.kind, envelope)._replace(crash=step.crash)
                if delivery.name and (moment := self._try_step(before, delivery)):
                    return moment
            return None
        if step.kind is Kind.PARTITION:
            step = step._replace(arguments=(self._name_partition(step.arguments[0]),))
        moment = self._try_step(before, step)
        if moment is None and step.kind is Kind.ACTION and step.arguments and planned.sends is not None:
            return self._find_similar_action(before, planned)
        return moment

    def _find_first(self, step: Step) -> Moment | None:
        """Take the initial step, or the only one with the same faulty processes."""
        if moment := self._try_step(None, step):
            return moment
        steps = [other for other, tried in self.system.initial() if isinstance(tried, Outcome)]
        steps = [other for other in steps if other.faulty == step.faulty]
        return self._try_step(None, steps[0]) if len(steps) == 1 else None

    def _name_partition(self, side: frozenset[Ref[Any]]) -> frozenset[Ref[Any]]:
        """Return the side with the first process, by which a partition is known."""
        return side & self._refs if self.system.refs[0] in side else self._refs - side

    def _list_messages(
        self, state: State, planned: PlannedStep, sent: dict[int, tuple[Envelope, ...]], is_loose: bool
    ) -> Iterator[Envelope]:
        """Yield the messages that a step may stand for, starting with the best."""
        recorded = planned.step.envelope
        assert recorded is not None
        if recorded.source not in self._refs or recorded.target not in self._refs:
            return
        route = _route_of(recorded)
        for origin in planned.origins:
            alike = [envelope for envelope in sent.get(origin.position, ()) if _route_of(envelope) == route]
            if alike:
                yield alike[min(origin.earlier, len(alike) - 1)]
        yield recorded
        if is_loose:
            held = set(self.system.network_semantics.contents(state.network))
            newest_first = (envelope for envelopes in reversed(sent.values()) for envelope in envelopes)
            similar = [envelope for envelope in newest_first if _route_of(envelope) == route and envelope in held]
            yield from similar[:MAX_OTHER_MESSAGES]

    def _find_similar_action(self, before: State, planned: PlannedStep) -> Moment | None:
        """Take an action with the closest other arguments at which it sends on the same routes."""
        if self.system.nodes:  # each attempt would run real code
            return None
        routes = {route for route in planned.sends or () if route[1] in self._refs}
        for choice in self._list_closest(before, planned.step):
            moment = self._try_step(before, choice)
            if moment and set(map(_route_of, moment.sent)) == routes:
                return moment
        return None

    def _list_closest(self, before: State, step: Step) -> list[Step]:
        system = self.system
        if step.process is None:
            methods, fields = system.shape.actions, before.shared
        else:
            methods = system.shape.shapes[step.process.cluster].actions
            fields = before.processes[system.number(step.process)]
        is_drawn = any(method.draws for method in methods if method.name == step.name)
        key = step, fields if is_drawn else ()
        if key not in self._closest:
            if step.process is None:
                choices: Iterable[Step] = system.protocol_steps_in(fields)
            else:
                choices = system.moves.actions_of(system.number(step.process), fields)
            alike = [choice._replace(crash=step.crash) for choice in choices if choice.name == step.name]
            alike.sort(key=lambda choice: _measure_distance(choice.arguments, step.arguments))
            self._closest[key] = alike[:MAX_OTHER_ARGUMENTS]
        return self._closest[key]

    def _try_step(self, before: State | None, step: Step) -> Moment | None:
        """Take a step, or return None. A failing step counts only if its failure is the expected violation."""
        key = id(before), step  # `_states` has one object for all equal states
        if key not in self._results:
            self._results[key] = self._take(before, step)
        return self._results[key]

    def _take(self, before: State | None, step: Step) -> Moment | None:
        self.work += 1
        if before is not None and not self._is_well_formed(step):
            return None
        try:
            tried = retake(self.system, before, step, lambda state: True)
        except StepFailed as failed:
            return Moment(failed.step, (), None) if self._expected.matches_failure(failed) else None
        if not isinstance(tried, Outcome):
            return None
        return Moment(step, tried.sent, self._states.setdefault(tried.state, tried.state))

    def _is_well_formed(self, step: Step) -> bool:
        """Return whether the system has an action and its arguments. It checks those of other steps by itself."""
        if step.kind is not Kind.ACTION:
            return True
        for method in list_step_methods(self.system, step.kind, step.process):
            if method.name == step.name and len(method.parameters) == len(step.arguments):
                pairs = zip(method.parameters, step.arguments, strict=True)
                return all(parameter.domain.contains(value) for parameter, value in pairs)
        return False

    def is_violation(self, before: State | None, moment: Moment) -> bool:
        """Return whether a step shows the violation. Raises: `PropertyFailed`, `Undecided`."""
        if moment.state is None:
            return True
        kind = self._expected.kind
        key = id(moment.state if kind in ("invariant", "stuck") else moment)
        if key not in self._violates:
            if kind == "stuck":
                self.work += STEPS_PER_RECOVERY
            self._violates[key] = self._expected.occurs(before, moment.step, moment.state)
        return self._violates[key]


def _measure_distance(value: Any, other: Any) -> int:
    """Return how much two values differ: by the difference of numbers, and by 1 for each other part."""
    if value == other:
        return 0
    if type(value) is int and type(other) is int:
        return abs(value - other)
    if type(value) is tuple and type(other) is tuple:
        return sum(map(_measure_distance, value, other, strict=False)) + abs(len(value) - len(other))
    if type(value) is type(other) and hasattr(value, "__dataclass_fields__"):
        return sum(_measure_distance(getattr(value, name), getattr(other, name)) for name in value.__dataclass_fields__)
    return 1
