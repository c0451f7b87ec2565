"""Starting points for cost measurement: the initial state, an established leader, or a crashed leader."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any

from ....models.language import Ref
from ....models.language.decorators import CostRole
from ....models.language.faults import counted_faults
from ....traces import Moment
from ....traces.explanation.phases import get_declared_phase
from ...semantics import Kind, Outcome, Step, System
from .lockstep import MAX_ROUNDS, RoundSearch, RunPrefix
from .lower_bound import LatencyBound
from .milestones import Milestone, MilestoneTest, make_milestone_test
from .roles import ProcessStatus, RequestRoles
from .symmetry import ProcessSymmetry

MAX_STATES = 500


@dataclass(frozen=True)
class BestRun:
    """A run to a milestone, and a lower bound on the rounds of any such run."""

    point: RunPrefix
    least: int


@dataclass(frozen=True)
class Stage:
    """A starting point at which the processes in `down` have crashed. Cost is counted after step `since`."""

    system: System
    parts: RequestRoles
    symmetry: ProcessSymmetry
    start: RunPrefix
    since: int = 0
    down: frozenset[Ref[Any]] = field(default=frozenset())

    @classmethod
    def first(cls, system: System, asymmetric: frozenset[str]) -> Stage:
        """Start from the first initial state. Members of `asymmetric` clusters are not interchangeable."""
        step, outcome = next((step, tried) for step, tried in system.initial() if isinstance(tried, Outcome))
        start = RunPrefix(outcome.state, moments=(Moment(step, (), outcome.state),))
        return cls(system, RequestRoles(system), ProcessSymmetry(system, asymmetric), start)

    def find(self, milestone: Milestone) -> BestRun | None:
        """Return the fastest run found to a milestone, or None.

        The run and its lower bound exclude `@failure` actions unless the milestone requires them.
        """
        for failure_free in (True, False):
            point = self._search(milestone, MAX_ROUNDS, failure_free)
            if point is not None:
                least = self._bound_rounds(milestone, point.rounds, failure_free)
                quicker = self._search(milestone, least, failure_free) if least < point.rounds else None
                return BestRun(quicker or point, least)
        return None

    def reaches(self, milestone: Milestone, failure_free: bool) -> bool:
        """Return whether a run to a milestone is found. `failure_free` excludes `@failure` actions."""
        return (
            not self._is_unreachable(milestone, failure_free)
            and self._search(milestone, MAX_ROUNDS, failure_free) is not None
        )

    @cached_property
    def serving(self) -> Stage | None:
        """The quiescent stage in which a process can take a request, or None if there is none."""
        point = self._search(Milestone.TAKEN, MAX_ROUNDS, True) or self._search(Milestone.TAKEN, MAX_ROUNDS, False)
        lockstep = RoundSearch(self.system, self.parts, self.symmetry, self.down, True)
        if point is None:
            return None
        return self._restart_at(lockstep.settle(point))

    def advance_to_vote(self) -> Stage | None:
        """Return the stage just before a request's first step in the vote phase, or None."""
        lockstep = RoundSearch(self.system, self.parts, self.symmetry, self.down, True)
        point = lockstep.reach(self.start, self._has_vote, MAX_ROUNDS, MAX_STATES)
        return self._restart_at(point.before) if point and point.before else None

    def _has_vote(self, point: RunPrefix) -> bool:
        return point.asked is not None and any(
            get_declared_phase(self.system, moment.step) == "vote" for moment in point.moments
        )

    def _restart_at(self, point: RunPrefix) -> Stage:
        return replace(self, start=replace(point, rounds=0, acts=0, sent=0), since=len(point.run()) - 1)

    def find_leader(self) -> Ref[Any] | None:
        """Return the only member of its cluster that can take a request, provided it also learns decisions."""
        holds = self.parts.in_state(self.start.state)
        able = [ref for ref in self._askable() if holds(CostRole.REQUEST, ref)]
        others = [ref for ref in self._askable() if ref not in able]
        return able[0] if len(able) == 1 and others and able[0] in self.parts.learners else None

    def crash(self, crashed: Ref[Any]) -> Stage:
        """Return the stage after a permanent crash, taking the protocol's crash step if it has one."""
        steps = [(s, t) for s, t in self.system.attempts(self.start.state) if s.process == crashed]
        crashes = (Moment(s, t.sent, t.state) for s, t in steps if isinstance(t, Outcome) and self.is_crash(s))
        moments = [*crashes][:1]
        state = moments[0].state if moments else self.start.state
        assert state is not None
        waiting = (*self.start.waiting, *(envelope for moment in moments for envelope in moment.sent))
        waiting = tuple(envelope for envelope in waiting if envelope.target != crashed)
        start = RunPrefix(state, waiting, self.start.asked, moments=tuple(moments), before=self.start)
        return replace(self, start=start, since=len(self.start.run()) - 1, down=self.down | {crashed})

    def is_crash(self, step: Step) -> bool:
        """Return whether a step is a crash fault or, in a protocol without faults, a `@failure` action."""
        return step.kind is Kind.CRASH if self.has_faults else self.parts.is_part(CostRole.FAILURE, step)

    @property
    def has_faults(self) -> bool:
        """Whether the protocol declares a fault that takes steps. No process is Byzantine in these runs."""
        return bool(counted_faults(self.system.faults))

    def _search(self, milestone: Milestone, rounds: int, failure_free: bool) -> RunPrefix | None:
        goal = make_milestone_test(milestone, self.parts, self.down)
        if goal is None:
            return None
        lockstep = RoundSearch(self.system, self.parts, self.symmetry, self.down, failure_free)
        return lockstep.reach(self.start, lambda point: self._is_at(point, milestone, goal), rounds, MAX_STATES)

    def _is_at(self, point: RunPrefix, milestone: Milestone, goal: MilestoneTest) -> bool:
        holds = self.parts.in_state(point.state)
        if milestone is Milestone.TAKEN:
            return any(goal(holds, ref) for ref in self._askable())
        return point.asked is not None and goal(holds, point.asked)

    def _askable(self) -> list[Ref[Any]]:
        return [ref for ref in self.parts.askable if ref not in self.down]

    def _bound_rounds(self, milestone: Milestone, limit: int, failure_free: bool) -> int:
        """Return a lower bound on rounds over all request targets, given a run that takes `limit`."""
        goal = make_milestone_test(milestone, self.parts, self.down)
        assert goal is not None, "there is a run to it"
        for bound, known in self._build_bounds(goal, failure_free):
            limit = bound.count_rounds(known, limit)
        return limit

    def _is_unreachable(self, milestone: Milestone, failure_free: bool) -> bool:
        goal = make_milestone_test(milestone, self.parts, self.down)
        return goal is None or all(
            bound.is_unreachable(known) for bound, known in self._build_bounds(goal, failure_free)
        )

    def _build_bounds(
        self, goal: MilestoneTest, failure_free: bool
    ) -> Iterator[tuple[LatencyBound, Callable[[ProcessStatus], bool]]]:
        """Yield an over-approximation and its goal for each request target, up to symmetry."""
        state = self.start.state
        sent = {envelope for moment in self.start.run()[self.since + 1 :] for envelope in moment.sent}
        for asked in self.symmetry.pick_representatives(state, self._askable()):
            yield (
                LatencyBound(self.system, self.parts, state, sent, [asked], self.down, failure_free),
                _bind_target(goal, asked),
            )


def _bind_target(goal: MilestoneTest, asked: Ref[Any]) -> Callable[[ProcessStatus], bool]:
    return lambda holds: goal(holds, asked)
