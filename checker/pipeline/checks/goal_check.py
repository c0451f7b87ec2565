"""The phase of a check that searches for a state from which a recovery goal is unreachable."""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import cache, cached_property, partial

from ....models.language import Protocol
from ....models.language.recovery import RecoveryGoal, recovery_goals
from ...core import Ceiling, Options, Progress, SearchResult, Statistics, Stop, StopReason, TracePrefix
from ...core.counterexamples.keeping import keep
from ...core.results.coverage import Coverage
from ...core.runs import Log, Outcome, Run
from ...core.stages import EXPLAINING, SHRINKING, stage
from ...frontend import compile_model
from ...runtime.deadline import NEVER, Deadline
from ...runtime.resources import memory_used
from ...semantics.recovery import RecoveryScope
from ...strategies.bounds.facts import Bounds
from ...strategies.problem import CompiledProblem, build_problem
from ...strategies.query import SearchQuery
from ...strategies.recovery.bounds import recovery_bounds
from ...strategies.recovery.runs import GoalRunner
from ...strategies.recovery.schedule import RecoverySchedule
from ...strategies.recovery.search import StuckSearch, describe_stuck, is_answer, with_stage
from ...strategies.recovery.undecided import is_undecided
from ...strategies.scheduler import Scheduler
from ...strategies.schedules import Schedule, Work, is_violation
from ...strategies.traces.shrinking import shrink_result
from ...strategies.vacuity.confirmation import confirm_precondition
from ..diagnosis.literals import list_literals
from ..planning.budget import explicit_seconds, given_time, share_seconds
from ..planning.commands import Commands, follow_up_arguments
from ..planning.phases import Phase, PhaseResult
from ..planning.plan import Plan, choose_bounds
from ..planning.recovery import plan_enumeration
from ..requests.request import BoundsMode, CheckRequest
from ..reviews import Evidence, Occasion, review
from ..single_search import explore_fixed_bounds, search_options

REUSABLE_BYTES = 2**29
"""The memory that a worker of the recovery check may still hold to do another run."""

UNFINISHED = Stop("an earlier phase was undecided", StopReason.STATES)


def start_goal_checks(
    protocol: Protocol, phases: Sequence[Phase], progress: Progress, scheduler: Scheduler
) -> dict[str, GoalCheck]:
    """Return the check of each goal by its name. Those without a time budget are scheduled at once."""
    ceiling = cache(lambda: Ceiling(compile_model(protocol), ()))  # the goals share their machine code
    checks = {
        phase.goal.name: GoalCheck(protocol, phase, phase.goal, progress, scheduler, ceiling)
        for phase in phases
        if phase.goal
    }
    for check in checks.values():
        if check.work.budget is None:
            scheduler.add(check.work)
    return checks


class GoalCheck:
    """The search for a state from which a goal is unreachable. In a default check, it starts on idle workers."""

    def __init__(
        self,
        protocol: Protocol,
        phase: Phase,
        goal: RecoveryGoal,
        progress: Progress,
        scheduler: Scheduler,
        ceiling: Callable[[], Ceiling],
    ) -> None:
        self._ceiling = ceiling
        self._protocol = protocol
        self._phase = phase
        self._goal = goal
        self._progress = progress
        request = phase.request
        # With fixed bounds there is one search, which has the user's limits and reports its own progress.
        self._is_sampled = choose_bounds(request) is BoundsMode.AUTOMATIC and not request.begin
        self._scheduler = scheduler if self._is_sampled else Scheduler(0)
        self._statistics = Statistics(within="recovery")
        self.work = self._plan_work(self._schedule())

    def _plan_work(self, schedule: Schedule) -> Work:
        """Return the work of a stage. Its runs end by themselves, so only a time limit cuts it short."""
        request = self._phase.request
        work = Work(schedule, lambda run, end: self._search.perform(run, end), self._note)
        work.is_reusable = lambda: memory_used() < REUSABLE_BYTES
        if not self._is_sampled:
            work.budget = NEVER
        elif explicit_seconds(request) is not None:
            work.budget = NEVER if request.time_limit is None else given_time(request)
            work.overtime = work.budget
        return work

    @cached_property
    def untimed(self) -> GoalCheck:
        """The same check with the effort of a default check."""
        if self.work.budget is None:
            return self
        request = replace(self._phase.request, bounds=BoundsMode.AUTOMATIC, seconds=None, time_limit=None)
        phase = replace(self._phase, request=request)
        return GoalCheck(self._protocol, phase, self._goal, self._progress, self._scheduler, self._ceiling)

    @property
    def has_findings(self) -> bool:
        """Whether the runs that have ended so far have a violation, or a state that may be stuck."""
        return any(is_violation(outcome) or is_undecided(outcome) for outcome in self.untimed.work.logged())

    def _note(self, outcome: Outcome) -> bool:
        """Keep the stuck state of a run, and return whether the other runs are needless."""
        if is_violation(outcome) and outcome.detail.found is not None:
            keep(self._search.result(Log([outcome])))
        if is_undecided(outcome):
            self._statistics.within = "recovery: a state seems stuck; searching further"
        return is_answer(outcome)

    def _schedule(self) -> Schedule:
        yield from self._search.schedule()

    @cached_property
    def _planned(self) -> Plan:
        return plan_enumeration(self._protocol, self._phase.request, self._goal)

    @cached_property
    def _compiled(self) -> CompiledProblem:
        request = self._planned.request
        protocol = self._protocol
        program = compile_model(protocol)
        begin = TracePrefix.of(request.begin)
        # like a temporal property, a goal is checked by the caller, so the problem needs no property of its own
        return build_problem(
            program, protocol, (), symmetry=request.symmetry, without=request.without, begin=begin, temporal=True
        )

    @cached_property
    def _search(self) -> StuckSearch:
        planned = self._planned
        program, problem, _ = self._compiled
        scope = RecoveryScope(problem.system.without, recovery_bounds(program, self._protocol))
        request = planned.request
        options = search_options(planned, planned.main, self._progress)
        if self._is_sampled:  # its time counts from the start of each run
            options = replace(options, limits=planned.main.limits, progress=lambda _: None)
        query = SearchQuery(program, self._protocol, (), request.without, request.symmetry, options)
        query = replace(query, begin=TracePrefix.of(request.begin), needs_no_property=True, pinned=request.pinned)
        query = replace(query, ignored=self._phase.request.expected or "")
        schedule = plan_schedule(planned, self._ceiling(), self._phase.request, self._phase.share)
        explore = partial(explore_fixed_bounds, planned.main)
        return StuckSearch(GoalRunner(query, self._goal, scope, planned.main.engine, explore, schedule))

    def finish(self, *, follows_violation: bool, waits: bool = True, safety: Coverage | None = None) -> PhaseResult:
        """Review the result of all runs if it `waits`, and otherwise of those that have ended.

        `follows_violation` is as in `StuckSearch.result`. `safety` is the coverage of the safety check, if one ran.
        """
        planned = self._planned
        started = time.monotonic()
        if waits:
            log = self._run_all(safety)
        else:
            log = Log(self.work.logged(), UNFINISHED, is_partial=True)
        options = search_options(planned, planned.main, self._progress)
        result = self._search.result(log, follows_violation=follows_violation)
        result = replace(result, elapsed_seconds=time.monotonic() - started)
        keep(result)
        result = confirm_precondition(result, self._compiled, self._goal, options)
        if result.violations and result.recovery:
            if log.stop.reason is StopReason.INTERRUPTED:
                raise KeyboardInterrupt
            result = self._improve(result, options)
        result = review(Occasion.GOAL, Evidence(result, planned, self._compiled, result))
        commands = Commands(follow_up_arguments(planned, result))
        literals = list_literals(self._compiled.program, result)
        return PhaseResult(self._phase, result, planned, commands=commands, literals=literals)

    def _run_all(self, safety: Coverage | None) -> Log:
        log = self._scheduler.finish(self.work, self._report_progress)
        log = self._run_stage(log, self._search.plan_after_safety(log, safety))
        return self._run_stage(log, self._search.plan_until_deadline(log))

    def _run_stage(self, log: Log, schedule: Schedule | None) -> Log:
        if schedule is None:
            return log
        return with_stage(log, self._scheduler.finish(self._plan_work(schedule), self._report_progress))

    def _report_progress(self, running: Sequence[Run]) -> None:
        if self._is_sampled:
            self._progress(self._statistics)

    def _improve(self, result: SearchResult, options: Options) -> SearchResult:
        """Shorten the trace to a stuck state, and explain it."""
        begin = TracePrefix.of(self._planned.request.begin)
        result = shrink_result(result, self._protocol.parameters, options, begin)
        with stage(SHRINKING):
            shorter = self._search.find_shorter(result)
        if shorter is not None:
            result = shrink_result(shorter, self._protocol.parameters, options, begin)
        with stage(EXPLAINING):
            result = describe_stuck(result)
        keep(result)
        return result


def plan_schedule(plan: Plan, ceiling: Ceiling, request: CheckRequest, share: float) -> RecoverySchedule | None:
    """Return the runs of one goal with automatic bounds, or None if it has only one search."""
    if choose_bounds(request) is BoundsMode.FIXED or request.begin:
        return None
    seconds = share_seconds(request, share)
    bounds = Bounds.of(ceiling.program, plan.protocol, pinned=request.pinned)
    goals = len(recovery_goals(type(plan.protocol)))  # so that a goal is checked alike with and without the others
    deadline = None if seconds is None else Deadline.after(seconds)
    return RecoverySchedule(bounds, ceiling, goals, request.seed, deadline, renews_time=request.time_limit is None)
