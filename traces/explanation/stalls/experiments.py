"""Runs of recovery in which some tests always go one way, to learn whether the goal is then reached."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator
from dataclasses import replace
from functools import partial
from itertools import islice
from types import FrameType
from typing import Any, NamedTuple

from ....checker.semantics import PropertyFailed, Step, StepFailed
from ....checker.semantics.inbox import Inbox
from ....checker.semantics.recovery.checker import HEADROOM, raise_bounds
from ....checker.semantics.recovery.search import RecoverySearch
from ....checker.semantics.recovery.stall import find_stall
from ....checker.semantics.recovery.system import Move, Node, Point, RecoverySystem
from ....models.language import ModelError
from ....models.language.limits import declared_limits
from ....models.language.parameters import parameter_type
from ....models.language.recovery import RecoveryGoal
from .probing import Evaluation, Probe, Site

EXPERIMENT_WORK = 1_000
"""The `work` of one experiment. A search that is going to reach the goal seldom needs half of it."""

SETUP_WORK = 100
"""The `work` that takes as long as building the system for an experiment."""

TOTAL_WORK = 20_000
"""The `work` after which no further experiment starts."""

SURVEYED_STATES = 25
"""The states after a given one in which the tests of all steps are listed."""

MAX_LISTED = 256
"""The choices of an action up to which all are tried, so that a guard on an empty collection is found too."""


class Removal(NamedTuple):
    """A test that is replaced by a constant `outcome`."""

    site: Site
    outcome: bool


class Situation(NamedTuple):
    """A step in a state of a system."""

    system: RecoverySystem
    node: Node
    step: Step

    @property
    def actor(self) -> tuple[object, ...]:
        """The process and its method, with the sender of a message or the arguments of an action."""
        step = self.step
        return step.process, step.name, step.envelope.source if step.envelope else step.arguments


class Run(NamedTuple):
    """The tests of one step in order, and the number of `senders` that it has heard on the way."""

    situation: Situation
    evaluations: list[Evaluation]
    is_enabled: bool
    senders: int

    def has(self, site: Site, outcome: bool) -> bool:
        """Return whether a test had an outcome by itself."""
        return any(test.site is site and test.outcome is outcome for test in self.evaluations)


class Result(NamedTuple):
    """The outcome of an experiment: its best run, how many fields the goal `reads` after that, and all tests `seen`."""

    path: list[Run]
    is_recovered: bool
    reads: int
    seen: list[Evaluation]


class _Bench:
    """A copy of a recovery system that runs the model under a probe, with headroom in some more bounds."""

    def __init__(
        self, recovery: RecoverySystem, goal: RecoveryGoal, raised: Collection[str], removals: Iterable[Removal]
    ) -> None:
        add_headroom = partial(raise_bounds, names=sorted(raised), headroom=HEADROOM, yielding=())
        protocol, wider = recovery.system.protocol, recovery.wider
        if raised:
            protocol = add_headroom(protocol)
            wider = wider and add_headroom(wider)
        self.probe = Probe(dict(removals))
        self.recovery = RecoverySystem(
            protocol, goal, recovery.scope, recovery.origin, wider, recovery.system.moves.slack
        )
        self.recovery.steps.listed_up_to = MAX_LISTED
        # `RecoverySystem` builds its own `System`, so replacing this hook affects no other search.
        self.recovery.system.moves.substitute = self.probe.substitute  # type: ignore[method-assign]

    def run(self, situation: Situation) -> Run:
        """Run one step, past the caches."""
        recovery, node, step = situation
        system, state = self.recovery.system, recovery.decode(node)
        if step.process is None:
            is_enabled = system.run_protocol_step(state, step) is not None
            return Run(situation, self.probe.evaluations, is_enabled, 0)
        number, counts = system.number(step.process), []
        hear = (recovery.hearings(node)[number].inbox or Inbox()).hear(system.shape)

        def count_senders(*question: Any) -> Any:
            senders = hear(*question)
            counts.append(len(senders))
            return senders

        try:
            is_enabled = system.moves.call(step, number, state.processes[number], count_senders)
        except StepFailed:  # the safety search reports it
            is_enabled = True
        return Run(situation, self.probe.evaluations, is_enabled, sum(counts))


class Laboratory:
    """The experiments on one recovery system, which share a budget of work."""

    def __init__(self, recovery: RecoverySystem) -> None:
        self.recovery = recovery
        self._work = 0
        self._raised: set[str] = set()
        self._results: dict[tuple[frozenset[Removal], Point], Result] = {}
        self._unchanged = _Bench(recovery, recovery.goal, (), ())

    @property
    def is_exhausted(self) -> bool:
        """Whether the budget is used up."""
        return self._work >= TOTAL_WORK

    def try_without(self, removals: Collection[Removal], start: Point) -> Result:
        """Search for the goal without some tests."""
        key = frozenset(removals), start
        if key not in self._results:
            self._results[key] = self._search(removals, self.recovery.goal, start)
        return self._results[key]

    def try_without_timer_rule(self, start: Point) -> Result:
        """Search for the goal with timers that fire even if their process hears from others."""
        return self._search((), replace(self.recovery.goal, resets_timer=None), start)

    def _search(self, removals: Collection[Removal], goal: RecoveryGoal, start: Point) -> Result:
        self._work += SETUP_WORK
        try:
            bench = _Bench(self.recovery, goal, self._raised, removals)
            system = bench.recovery
            search, first = RecoverySearch(system), system.translate(start, self.recovery)
            stall = find_stall(search, first, EXPERIMENT_WORK)
        except ModelError, PropertyFailed:  # the model was not written for the states without that test
            return Result([], False, -1, [])
        self._work += search.work
        is_recovered = system.is_goal(stall.ends[0])
        # The stalled protocol never got to these bounds, so its search had no need to raise them.
        if not is_recovered and (bounds := self._list_raisable(system.pruned) - self._raised):
            self._raised |= bounds
            return self._search(removals, goal, start)
        path = [bench.run(situation) for situation in follow_moves(system, first[0], stall.moves)]
        return Result(path, is_recovered, stall.reads, list(bench.probe.seen))

    def _list_raisable(self, bounds: Collection[str]) -> set[str]:
        """Return the bounds that only prune. With more of any other, recovery might succeed whatever is removed."""
        protocol, known = self.recovery.system.protocol, self.recovery.scope.bounds
        kept = declared_limits(type(protocol)).union((*known.limits, *known.silent) if known else ())
        return {name for name in bounds if parameter_type(protocol._defaults.get(name)) is int} - kept

    def run(self, situation: Situation, watch: Callable[[Evaluation, FrameType], None] | None = None) -> Run:
        """Run one step of the model as it is. `watch` is as in `Probe`."""
        self._unchanged.probe.watch = watch
        return self._unchanged.run(situation)

    def survey(self, start: Point, earlier: Iterable[Situation] = ()) -> list[Run]:
        """Run some `earlier` steps, and then every step, enabled or not, of the states from `start` on."""
        search = RecoverySearch(self.recovery)
        situations = [*earlier, *_list_deliveries(search, start)]
        for point in islice(search.later_points(start), SURVEYED_STATES):
            situations += self.list_actions(point[0])
            for move in self.recovery.actions(point[0]):
                situations += _list_deliveries(search, self.recovery.apply(*point, move))
        distinct: dict[object, Situation] = {}
        for situation in situations:
            distinct.setdefault(_identify(situation), situation)
        return [self.run(situation) for situation in distinct.values()]

    def list_actions(self, node: Node) -> Iterator[Situation]:
        """Yield the actions of the processes that take part, whether or not they are enabled."""
        recovery = self.recovery
        absent = {*recovery.down(node), *recovery.system.faulty(recovery.decode(node))}
        for number, local in enumerate(node):
            for action in self._unchanged.recovery.steps.possible(number, recovery.locals.value[local].fields):
                if action.step.process not in absent:
                    yield Situation(recovery, node, action.step)


def follow_moves(recovery: RecoverySystem, node: Node, moves: Iterable[Move]) -> Iterator[Situation]:
    """Yield each step of a run with the state before it."""
    for move in moves:
        yield Situation(recovery, node, move.step)
        node, _ = recovery.apply(node, (), move)


def _list_deliveries(search: RecoverySearch, start: Point) -> Iterator[Situation]:
    """Yield the deliveries from a state on, and then those that stay disabled."""
    recovery = search.system
    moves, end = search.deliver_all(start)
    yield from follow_moves(recovery, start[0], moves)
    point = start
    for move in moves:
        point = recovery.apply(*point, move)
    delivered = {move.step.envelope for move in moves}
    for message in point[1]:
        envelope = recovery.messages.value[message].envelope
        if envelope not in delivered:
            step = recovery.system.moves.delivery_step(recovery.system.number(envelope.target), envelope)
            yield Situation(recovery, end[0], step)


def _identify(situation: Situation) -> object:
    """Return the parts of a situation on which its step depends."""
    recovery, node, step = situation
    if step.process is None:
        return step, node
    number = recovery.system.number(step.process)
    return step, node[number], recovery.hearings(node)[number]
