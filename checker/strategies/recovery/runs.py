"""One run of the recovery check: a search or a batch of walks, each of whose states is tested.

On the unbounded network, the native engine lists the control states, and those with short paths are tested first. The
listing may do half as much work as the tests are allowed. If it needs more, the states are tested in breadth-first
order, as they are with a limit on states or depth, and on the reference engine. For a stuck state, a limited
breadth-first search looks for a shortest trace. Failing that, the listed path is replayed and shrunk.
"""

from __future__ import annotations

import math
from dataclasses import dataclass, replace
from functools import partial
from itertools import count
from typing import NamedTuple

from ....models.language import ModelError
from ....models.language.diagnostics import Diagnostic
from ....models.language.recovery import RecoveryGoal
from ....traces import Trace
from ...core import (
    COMPLETED,
    LimitExceeded,
    Limits,
    ModelFailed,
    Options,
    SearchResult,
    Stop,
    StopReason,
    Violation,
    WalkOptions,
)
from ...core.results.omissions import describe_unrefuted
from ...core.runs import Outcome, Search, Walks
from ...core.stored_state import StoredState
from ...engines.native.walks.linking import WALK_KERNELS
from ...engines.native.walks.simulation import NativeWalker
from ...engines.reference import Walker
from ...parameters import describe_parameters
from ...runtime.meter import charge, measuring
from ...semantics import PropertyFailed, State, System
from ...semantics.recovery import RecoveryChecker, RecoveryScope, Undecided
from ..bounds.facts import Bounds
from ..bounds.failures import Dismissal, FailureJudge, replay_on_declared_clusters
from ..exhaustive import Engine, run_on_engine
from ..problem import CompiledProblem
from ..query import SearchQuery
from ..schedules import is_violation
from ..unbounded_network import Explore, SpuriousTrace
from .detector import StuckDetector
from .machine_code import MachineSearches, MeteredSearch
from .schedule import RecoverySchedule
from .start_states import explore_start_states
from .undecided import FIXED_BOUNDS_SECONDS, QUICK_SECONDS, THOROUGH_SECONDS, Patience

SETUP_SECONDS = 0.1
"""The nominal price of building the systems of a run."""

LEAST_SECONDS = 0.2
"""The work that an optional run does however little of the user's time is left."""

LEAST_STEPS = 1_000
LEAST_STEPS_FACTOR = 4
"""The steps that walks take even beyond their allowance, and the multiple of it at which they end anyway.

The first states of a large cluster are costly, and would otherwise end its walks before any has got far.
"""

SHORTER_TRACE_STATES = 10_000
"""The further states in which a breadth-first search may look for an undecided state of a listing."""


class Reliance(NamedTuple):
    """The bounds on which the recovery of some states rests, and the trace to the first such state."""

    names: frozenset[str] = frozenset()
    trace: Trace | None = None


class Checked(NamedTuple):
    """The `detail` of a run: the numbers of its start states, and the trace to a stuck one if it `found` any."""

    states: int = 0
    undecided: int = 0
    found: Trace | None = None
    stop: Stop = COMPLETED
    """The reason that the run ended early, unless that is its own budget."""
    has_run_out: bool = False
    needed: Reliance = Reliance()
    """The silent bounds without whose increase some state did not recover."""
    example: str = ""
    example_trace: Trace | None = None
    """An undecided state as text, and the trace to it."""
    obstacle: str = ""
    """The reason that it could not use machine code."""
    used_up: Reliance = Reliance()
    """The silent bounds without which no timer would have fired in some state."""
    unknown: int = 0
    """The states that were not checked, because their fields at higher bounds are not known."""
    capacity: int | None = None
    """As in `Explored`."""
    warning: Diagnostic | None = None
    """The warning for a failure that does not count, or that is undecided."""
    error: ModelFailed | None = None
    """The error that the goal raised or, at raised bounds, a step."""
    raised: frozenset[str] = frozenset()
    """The bounds that the searches for a recovery have raised."""
    stuck_below: Trace | None = None
    """The run to a stuck state of a smaller cluster, if the same steps do not lead to one in the declared cluster."""
    is_listing: bool = False
    """Whether the states came from a listing, whose order is not that of a breadth-first search."""
    seconds_per_state: float = math.inf
    """The mean work of a test, if a listing can supply the states."""


@dataclass(frozen=True)
class GoalRunner:
    """The runs of a goal. Without a `schedule`, a search checks every state however long that takes."""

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
                outcome = self._after_error(run, error)
            if isinstance(run, Search) and run.stands_for is not None:
                outcome = _judge_smaller_cluster(run, outcome)
        return replace(outcome, cost=cost)

    @property
    def _judge(self) -> FailureJudge:
        return FailureJudge(
            Bounds.of(self.query.program, self.query.protocol, pinned=self.query.pinned),
            (),
            self.query.ignored,
            self.goal,
        )

    def _after_error(self, run: Search | Walks, error: ModelError) -> Outcome:
        if not isinstance(error, ModelFailed):  # no run has failed, and the bounds are just not claimed
            return Outcome(run, invalid=error.what, detail=Checked())
        ruling = self._judge.rule_on(error, run)
        if isinstance(ruling, Dismissal):
            return _skip_bounds(run, ruling, Checked())
        return Outcome(run, invalid=ruling.what, detail=Checked(error=ruling))

    def _check(self, run: Search | Walks) -> Outcome:
        is_initial = isinstance(run, Search) and run.is_initial
        problem = self.query.problem_at(run.parameters)
        options = self._options(run)
        searches = MachineSearches(self.query.protocol, options, is_running=not is_initial)
        make_search = MeteredSearch if self.engine == "reference" else searches.make
        checker = RecoveryChecker(System(problem.problem.system.protocol), self.goal, self.scope, make_search)
        if isinstance(run, Search) and not checker.reads_network:
            options = replace(options, listing=self._limit_listing(run, options.limits))
        detector = StuckDetector(
            checker,
            partial(self._is_spent, run),
            Patience(self._seconds_for_undecided(run)),
            is_sample=isinstance(run, Walks),
            search_bounds=describe_parameters(self.query.program).search_bounds,
            is_repetition=run.earlier_work > 0,
        )
        outcome = self._find_stuck(run, problem, options, detector)
        if outcome.invalid and outcome.detail.found is not None:  # another state may be stuck for a real reason
            detector.passes_over = partial(_may_be_excused, checker)
            other = self._find_stuck(run, problem, options, detector)
            also_invalid = (other.invalid,) if isinstance(other.invalid, Diagnostic) else ()
            outcome = replace(outcome, also_invalid=also_invalid, detail=outcome.detail._replace(found=None))
            if is_violation(other):
                outcome = other
        checked = outcome.detail._replace(obstacle=searches.obstacle)
        # With fixed bounds, a slower search tests the same states. An undecided state already prevents a pass.
        if searches.shortage and self.schedule is not None and not (checked.stop or checked.undecided):
            checked = checked._replace(stop=searches.shortage)
        return replace(outcome, detail=checked)

    def _find_stuck(
        self, run: Search | Walks, problem: CompiledProblem, options: Options, detector: StuckDetector
    ) -> Outcome:
        search = partial(self._explore, run)
        targeted = replace(options, is_target=detector.is_stuck)
        explored = explore_start_states(search, self.engine, problem, _with_paths(run, targeted), detector)
        result = explored.result
        checker = detector.checker
        checked = Checked(
            explored.states,
            len(detector.undecided),
            has_run_out=not result.exhaustive and (detector.is_spent or options.limits.is_out_of_work),
            needed=Reliance(frozenset(checker.needed)),
            used_up=Reliance(checker.used_up),
            unknown=detector.unknown,
            capacity=explored.capacity,
            raised=checker.raised,
            is_listing=detector.is_listing,
            seconds_per_state=math.inf if options.listing is None else detector.seconds_per_state,
        )
        if explored.unrefuted is not None:
            trace = replace(explored.unrefuted, violated=explored.unrefuted.violated or self.goal.name)
            checked = checked._replace(warning=describe_unrefuted(trace, self.query.describe_changes(run.parameters)))
        if not result.violations:
            return Outcome(run, result, detail=self._with_ending(run, checked, result, detector, options))
        return self._judge_ending(run, result, checked, detector)

    def _judge_ending(
        self, run: Search | Walks, result: SearchResult, checked: Checked, detector: StuckDetector
    ) -> Outcome:
        """Return the outcome of a run that ended at an assertion, at a stuck state, or at an error of the goal."""
        violation = result.violations[0]
        raised = detector.failure
        if violation.kind != "run":
            if self.query.ignored and not (isinstance(run, Search) and run.is_initial):
                return Outcome(run, invalid=result.reason, detail=checked)  # the safety check has to tell which it is
        elif raised is not None:
            ruling = self._judge.rule_on(ModelFailed(violation.found, raised.cause, raised.name), run)
            if isinstance(ruling, Dismissal):
                return _skip_bounds(run, ruling, checked)
            return Outcome(run, result, detail=checked._replace(error=ruling))
        elif violation.found is None:
            stop = Stop("the search stopped before it had the trace to a stuck state", result.stop_reason)
            return Outcome(run, result, detail=checked._replace(stop=stop))
        else:
            stuck = replace(violation.found, kind="stuck", violated=self.goal.name, recovery=self.scope)
            checked = checked._replace(found=stuck)
            violation = Violation(self.goal.name, "stuck", stuck, shortest=False)
            if not detector.meets_failure:  # the judge would have to repeat the searches to learn that
                return Outcome(run, result, detail=checked)
        if dismissal := self._judge.dismiss(violation, run):
            return _skip_bounds(run, dismissal, checked)
        return Outcome(run, result, detail=checked)

    def _with_ending(
        self, run: Search | Walks, checked: Checked, result: SearchResult, detector: StuckDetector, options: Options
    ) -> Checked:
        """Add the reason that a run without a violation ended early, and the traces to its doubtful states."""
        has_own_limit = self.schedule is not None and result.stop_reason in (StopReason.STATES, StopReason.WALKS)
        is_users_limit = options.limits.states is not None and not checked.has_run_out
        if not (result.exhaustive or detector.has_given_up or (has_own_limit and not is_users_limit)):
            checked = checked._replace(stop=Stop(result.reason, result.stop_reason))
        trace_to = partial(self._find_trace, run, detector, options)
        return checked._replace(
            example=detector.example,
            example_trace=trace_to(detector.example_state),
            needed=checked.needed._replace(trace=trace_to(detector.needs_headroom)),
            used_up=checked.used_up._replace(trace=trace_to(detector.needs_silence)),
        )

    def _options(self, run: Search | Walks) -> Options:
        options = replace(self.query.options, limits=self.query.options.limits.begun(), brief=True)
        if self.schedule is None:
            return options
        reads_network = self.goal.reliable or self.goal.forwarded is not None
        ceiling = self.schedule.ceiling_of(run, reads_network=reads_network)
        # The engine has a limit too, because it may work for long between two start states.
        work = _extend_allowance(run, offered=0)
        if isinstance(run, Walks) or run.earlier_work:
            work += self._seconds_for_undecided(run)
        limits = replace(options.limits, work=work if math.isfinite(work) else None)
        if not (isinstance(run, Search) and run.is_initial):
            limits = replace(limits, states=None)
        focus = run.focus if isinstance(run, Walks) and run.focus else options.focus
        return replace(options, ceiling=ceiling, is_metered=True, threads=1, limits=limits, focus=focus)

    def _limit_listing(self, run: Search, limits: Limits) -> Limits | None:
        """Return the work and time of a search that may list its states. The user's limits on them ask for an order."""
        if limits.states is not None or limits.depth is not None:
            return None
        if self.schedule is None or self.schedule.deadline is None or run.is_required:
            return replace(limits.time, work=run.allowance if math.isfinite(run.allowance) else None)
        work = self.schedule.timed_listing_seconds
        if run.earlier_work:  # it goes on after the deadline
            return Limits(work=work)
        return Limits(seconds=self.schedule.deadline.seconds, since=self.schedule.deadline.since, work=work)

    def _seconds_for_undecided(self, run: Search | Walks) -> float:
        if not run.earlier_work:
            return QUICK_SECONDS
        if self.schedule is None:
            return FIXED_BOUNDS_SECONDS
        return max(THOROUGH_SECONDS, self.schedule.deadline.seconds if self.schedule.deadline else 0.0)

    def _is_spent(self, run: Search | Walks, work: float, offered: int) -> bool:
        deadline = self.schedule.deadline if self.schedule and not run.is_required else None
        # A repetition has to get as far as the undecided states.
        if deadline is not None and deadline.is_over and work > max(LEAST_SECONDS, run.earlier_work):
            return True
        return work > _extend_allowance(run, offered)

    def _explore(self, run: Search | Walks, problem: CompiledProblem, options: Options) -> SearchResult:
        if isinstance(run, Walks):
            walks = WalkOptions(run.count, run.steps, run.seed)
            runners = partial(Walker, walks=walks), partial(NativeWalker, walks=walks)
            return run_on_engine(self.engine, problem, options, *runners, kernels=WALK_KERNELS).result()
        return self.explore(problem, options)

    def _find_trace(
        self, run: Search | Walks, detector: StuckDetector, options: Options, target: State | None
    ) -> Trace | None:
        """Repeat a run up to one of its states, if there is a `target`, and return the trace to that."""
        if target is None:
            return None
        numbers = count(1)
        identify = detector.checker.identify
        wanted = identify(target)
        # A listing is followed by a breadth-first search for a shorter trace, which offers the states again.
        most = detector.offered + (SHORTER_TRACE_STATES if detector.is_listing else 0)

        def is_target(state: StoredState) -> bool:
            if next(numbers) > most:
                raise LimitExceeded(Stop.at_states(most))
            return identify(state.decode()) == wanted

        if options.listing is not None:  # what is left of the work or the time must not decide the order
            options = replace(options, listing=Limits() if detector.is_listing else None)
        options = _with_paths(run, replace(options, is_target=is_target, limits=options.limits.uncounted))
        try:
            result = self._explore(run, self.query.problem_at(run.parameters), options)
        except SpuriousTrace as spurious:
            return spurious.trace
        return result.violations[0].found if result.violations else None


def _extend_allowance(run: Search | Walks, offered: int) -> float:
    """Return the work at which a run ends that has `offered` so many states."""
    if isinstance(run, Walks) and offered < LEAST_STEPS:
        return LEAST_STEPS_FACTOR * run.allowance
    return run.allowance


def _with_paths(run: Search | Walks, options: Options) -> Options:
    """Give a search a state limit, which makes the native engine record paths in its first pass."""
    if isinstance(run, Walks):
        return options
    return replace(options, limits=replace(options.limits, states=options.limits.states or 2**62))


def _judge_smaller_cluster(run: Search, outcome: Outcome) -> Outcome:
    """Keep only what counts for the declared cluster. A correct protocol may well be stuck with too few processes."""
    checked: Checked = outcome.detail
    if checked.found is not None and not outcome.invalid:
        if found := replay_on_declared_clusters(run, checked.found):
            assert outcome.result is not None
            violations = tuple(replace(violation, shortest=False) for violation in outcome.result.violations)
            return Outcome(run, replace(outcome.result, violations=violations), detail=checked._replace(found=found))
        return Outcome(run, detail=Checked(stop=checked.stop, stuck_below=checked.found))
    if outcome.is_exhaustive and checked.states and not (checked.undecided or checked.unknown or checked.warning):
        return outcome
    return Outcome(run, detail=Checked(stop=checked.stop, has_run_out=checked.has_run_out))


def _skip_bounds(run: Search | Walks, dismissal: Dismissal, checked: Checked) -> Outcome:
    return Outcome(run, invalid=dismissal.warning, detail=checked._replace(warning=dismissal.warning))


def _may_be_excused(checker: RecoveryChecker, state: State) -> bool:
    """Return whether a stuck state is not known to stay stuck with wider ranges, and without a step that fails."""
    stuck = checker.find_stuck(state)
    if stuck is None or not stuck.meets_failure:
        return False
    try:
        stuck = checker.with_wider_ranges.find_stuck(state)
    except Undecided, PropertyFailed:
        return True
    return stuck is None or stuck.search.system.failure is not None
