"""One run of the recovery check: a search or a batch of walks, each of whose states is tested."""

from __future__ import annotations

import math
from collections.abc import Callable
from dataclasses import dataclass, replace
from functools import partial
from itertools import count
from typing import NamedTuple

from ....models.language import ModelError
from ....models.language.recovery import RecoveryGoal
from ....models.semantics import System
from ....models.semantics.recovery import RecoveryChecker, RecoveryScope
from ....models.semantics.recovery.search import RecoverySearch
from ....traces import Trace
from ...core import COMPLETED, LimitExceeded, ModelFailed, Options, Result, Stop, StopReason, WalkOptions
from ...core.runs import Outcome, Search, Walks
from ...core.stored_state import StoredState
from ...engines.native.engine import NativeWalker
from ...engines.reference import Walker
from ...runtime.meter import charge, measuring, work_done
from ..bounds.unsupported import find_unsupported
from ..exhaustive import Engine, run_on_engine
from ..problem import CompiledProblem
from ..query import SearchQuery
from .detector import StuckDetector
from .machine_code import MachineSearches
from .schedule import RecoverySchedule

SETUP_SECONDS = 0.1
"""The nominal price of building the systems of a run."""

LEAST_SECONDS = 0.2
"""The work that a run does however short the user's time budget is."""

Explore = Callable[[CompiledProblem, Options], Result]
"""Explore a state space, on the network that the goal allows."""


class Checked(NamedTuple):
    """The `detail` of a run: the numbers of its start states, and the trace to a stuck one if it `found` any."""

    states: int = 0
    undecided: int = 0
    found: Trace | None = None
    stop: Stop = COMPLETED
    """The reason that the run ended early, unless that is its own budget."""
    has_run_out: bool = False
    needed: frozenset[str] = frozenset()
    """The silent bounds without whose increase some state did not recover."""
    example: str = ""
    example_trace: Trace | None = None
    """An undecided state as text, and the trace to it."""
    obstacle: str = ""
    """The reason that it could not use machine code."""
    has_overflow: bool = False
    """Whether it ended because a state is stuck at the end of a literal range."""
    error: ModelFailed | None = None
    """The error that the goal raised."""


@dataclass(frozen=True)
class GoalRunner:
    """The runs of a goal. Without a `schedule` there is one, which checks every state however long that takes."""

    query: SearchQuery
    goal: RecoveryGoal
    scope: RecoveryScope
    engine: Engine
    explore: Explore
    schedule: RecoverySchedule | None

    def perform(self, run: Search | Walks) -> Outcome:
        """Do a run. Raises: `ModelError` at the initial bounds."""
        with measuring() as cost:
            charge(SETUP_SECONDS)
            try:
                outcome = self._check(run)
            except ModelError as error:
                if isinstance(run, Search) and run.is_initial:
                    raise
                # Whether the model has to support these bounds is a question for the safety check.
                outcome = Outcome(run, invalid=error.what, detail=Checked())
        return replace(outcome, cost=cost)

    def _check(self, run: Search | Walks) -> Outcome:
        is_initial = isinstance(run, Search) and run.is_initial
        problem, options = self.query.problem_at(run.parameters), self._options(run)
        searches = MachineSearches(self.query.protocol, options, is_running=not is_initial)
        make_search = RecoverySearch if self.engine == "reference" else searches.make
        checker = RecoveryChecker(System(problem.problem.system.protocol), self.goal, self.scope, make_search)
        is_spent, are_raised = partial(self._is_spent, run), run.parameters != self.query.protocol.parameters
        detector = StuckDetector(checker, is_spent, is_sample=isinstance(run, Walks), are_raised=are_raised)
        result = self._explore(run, problem, replace(options, is_target=detector.is_stuck))
        has_run_out = not result.exhaustive and self._is_spent(run)
        checked = Checked(detector.states, len(detector.undecided), has_run_out=has_run_out)
        checked = checked._replace(
            needed=frozenset(checker.needed), obstacle=searches.obstacle, has_overflow=detector.has_overflow
        )
        if not result.violations:
            has_own_limit = self.schedule is not None and result.stop_reason in (StopReason.STATES, StopReason.WALKS)
            is_users_limit = options.limits.states is not None and not has_run_out
            if not (result.exhaustive or detector.has_given_up or (has_own_limit and not is_users_limit)):
                checked = checked._replace(stop=Stop(result.reason, result.stop_reason))
            if detector.undecided:
                trace = self._find_trace(run, detector.example_number, options)
                checked = checked._replace(example=detector.example, example_trace=trace)
        elif result.violations[0].kind == "run":
            checked = self._with_target(checked, result, detector)
        elif not is_initial and self._is_left_to_safety(result):
            return Outcome(run, invalid=result.reason, detail=checked)
        return Outcome(run, result, detail=checked)

    def _options(self, run: Search | Walks) -> Options:
        options = replace(self.query.options, limits=self.query.options.limits.begun(), brief=True)
        if self.schedule is None:
            return options
        reads_network = self.goal.reliable or self.goal.forwarded is not None
        ceiling = self.schedule.ceiling_of(run, reads_network=reads_network)
        # The engine has a limit too, because it may work for long between two start states.
        limits = replace(options.limits, work=run.allowance if math.isfinite(run.allowance) else None)
        if not (isinstance(run, Search) and run.is_initial):
            limits = replace(limits, states=None)
        focus = run.focus if isinstance(run, Walks) and run.focus else options.focus
        return replace(options, ceiling=ceiling, is_metered=True, threads=1, limits=limits, focus=focus)

    def _is_spent(self, run: Search | Walks) -> bool:
        deadline = self.schedule.deadline if self.schedule else None
        if deadline is not None and deadline.is_over and work_done() > LEAST_SECONDS:
            return True
        return work_done() > run.allowance

    def _explore(self, run: Search | Walks, problem: CompiledProblem, options: Options) -> Result:
        if isinstance(run, Walks):
            walks = WalkOptions(run.count, run.steps, run.seed)
            runners = partial(Walker, walks=walks), partial(NativeWalker, walks=walks)
            return run_on_engine(self.engine, problem, options, *runners, walks=True).result()
        # A state limit makes the native engine record paths in its first pass.
        return self.explore(
            problem, replace(options, limits=replace(options.limits, states=options.limits.states or 2**62))
        )

    def _with_target(self, checked: Checked, result: Result, detector: StuckDetector) -> Checked:
        trace = result.violations[0].found
        if detector.failure is not None:
            return checked._replace(error=ModelFailed(trace, detector.failure.cause, detector.failure.name))
        if trace is None:
            return checked._replace(
                stop=Stop("the search stopped before it had the trace to a stuck state", result.stop_reason)
            )
        return checked._replace(found=trace)

    def _is_left_to_safety(self, result: Result) -> bool:
        """Return whether a failed assertion at raised bounds is expected, or says only that they are unsupported."""
        return bool(self.query.ignored) or find_unsupported(self.query, result.parameters, result) is not None

    def _find_trace(self, run: Search | Walks, number: int, options: Options) -> Trace | None:
        """Repeat a run up to the state that it offered with this number, and return the trace to it."""
        numbers = count(1)

        def is_target(_: StoredState) -> bool:
            offered = next(numbers)
            if offered > number:
                raise LimitExceeded(Stop.at_states(number))
            return offered == number

        options = replace(options, is_target=is_target, limits=options.limits.uncounted)
        result = self._explore(run, self.query.problem_at(run.parameters), options)
        return result.violations[0].found if result.violations else None
