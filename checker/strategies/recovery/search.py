"""The check of one recovery goal: its schedule, and the verdict that follows from its runs.

One stuck state, in any run, violates the goal. One state that stays undecided makes the check inconclusive, and so does
a precondition that no state meets, or an open run of `headroom.py`. Otherwise the goal holds, with a warning if the
budget ended before all states at the declared bounds were tested. A smaller cluster then takes the place of the higher
bounds, and a stall there is an open run. A required run that the time or the memory ends makes the check inconclusive.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from ....models.language.diagnostics import (
    ENGINE_FALLBACKS,
    Code,
    Diagnostic,
    FailingRun,
    distinct_causes,
    select_warnings,
)
from ....models.language.parameters import without_derived
from ....traces import Trace
from ....traces.display.model_values import pluralise
from ....traces.replaying.recovery import recovery_checker
from ...core import (
    COMPLETED,
    Doubt,
    FinishedRun,
    SearchResult,
    Statistics,
    Stop,
    StopReason,
    Verdict,
    Violation,
    decide,
    verify_and_explain,
)
from ...core.counterexamples.reconstruction import is_explained, without_explanation
from ...core.results.claims import highest
from ...core.results.coverage import Coverage
from ...core.results.recovery import RecoveryResult
from ...core.results.search_result import collect_pruned
from ...core.results.verdict import as_sample
from ...core.run_kinds import SearchKind
from ...core.runs import Log, Outcome, Run, Search, Walks
from ...core.symmetry.canonical import Symmetry
from ...semantics import System
from ...semantics.recovery.checker import HEADROOM
from ..bounds.failures import FITS_HINT
from ..schedules import Schedule, is_violation, perform_run
from .headroom import warn_of_headroom
from .runs import Checked, GoalRunner
from .undecided import advise, is_undecided, merge_repetitions, repeat_if_undecided

SHORTENING_SECONDS = 2.0
"""The allowance of the search for a shorter trace than a walk has found."""


class StuckSearch:
    """The schedule of a goal, and its result."""

    def __init__(self, runner: GoalRunner) -> None:
        self._runner = runner
        self._name = runner.goal.name

    def schedule(self) -> Schedule:
        """Yield the runs that do not wait for the safety check."""
        if self._runner.schedule is None:
            first = yield from perform_run(
                Search(self._runner.query.protocol.parameters, self._name, kind=SearchKind.INITIAL)
            )
            yield from repeat_if_undecided(first)
        else:
            yield from self._runner.schedule.begin(self._name)

    def plan_after_safety(self, log: Log, safety: Coverage | None) -> Schedule | None:
        """Return the runs that follow the `safety` check, unless those in the log have settled the verdict."""
        schedule = self._runner.schedule
        if schedule is None or _is_settled(log):
            return None
        return schedule.follow_safety(self._name, merge_repetitions(log.outcomes), safety)

    def plan_until_deadline(self, log: Log) -> Schedule | None:
        """Return the runs for the rest of the user's time, unless those in the log have settled the verdict."""
        schedule = self._runner.schedule
        if schedule is None or schedule.deadline is None or _is_settled(log):
            return None
        return schedule.use_up_time(self._name, merge_repetitions(log.outcomes))

    def perform(self, run: Run, end: float) -> Iterator[Outcome]:
        """Do one of the runs. Raises: `ModelError`."""
        assert isinstance(run, Search | Walks)
        yield self._runner.perform(run)

    def result(self, log: Log, *, follows_violation: bool = False) -> SearchResult:
        """Return the result of the initial search, with the verdict on the goal.

        Raises: `ModelFailed`. If the check `follows_violation`, a step that fails at raised bounds is no news.
        """
        query = self._runner.query
        outcomes = merge_repetitions(log.outcomes) or [Outcome(Search({}, ""), stop=log.stop)]
        initial = outcomes[0].result
        if initial is None:
            problem = query.problem_at(query.protocol.parameters).problem
            initial = FinishedRun("native", problem, Statistics(), (), outcomes[0].stop).result()
        for outcome in filter(is_violation, outcomes):
            assert outcome.result is not None
            if outcome.result.violations[0].kind != "run":
                return outcome.result  # an assertion fails
            if outcome.detail.error is not None:
                raise outcome.detail.error
            if outcome.detail.found is not None:
                return self._report_stuck(initial, outcomes, outcome)
        errors = [error for outcome in outcomes if (error := _checked(outcome).error)]
        if errors and not follows_violation:
            raise errors[0]
        return self._conclude(initial, outcomes, log)

    def _summarise(self, initial: SearchResult, outcomes: Sequence[Outcome]) -> SearchResult:
        """Return the initial result with the coverage of all runs, and no verdict."""
        whole = [outcome for outcome in outcomes if outcome.is_exhaustive and not _checked(outcome).unknown]
        best = whole[-1] if whole else outcomes[0]
        others = [
            outcome
            for outcome in outcomes
            if outcome.result is not None and outcome is not best and all(outcome is not other for other in whole)
        ]
        undecided = sum(_checked(outcome).undecided for outcome in outcomes)
        is_exhaustive = bool(whole) and not _checked(best).undecided
        sampled = [outcome.run.parameters for outcome in others if _checked(outcome).states]
        parameters = initial.parameters
        if best.result is not None and best.result.verdict is Verdict.HOLDS:
            parameters = best.result.parameters
        report = RecoveryResult(
            self._name,
            parameters,
            states=_checked(best).states,
            exhaustive=is_exhaustive,
            sampled=sum(_checked(outcome).states for outcome in others),
            undecided=undecided,
            sampled_parameters=highest(sampled) if sampled else {},
            fallback=next(filter(None, (_checked(outcome).obstacle for outcome in outcomes)), ""),
            capacity=_checked(best).capacity,
        )
        fallbacks = tuple(select_warnings(initial.warnings, *ENGINE_FALLBACKS))
        pruned = collect_pruned(outcome.result for outcome in outcomes)
        return replace(as_sample(initial), warnings=fallbacks, recovery=(report,), pruned=pruned)

    def _report_stuck(self, initial: SearchResult, outcomes: Sequence[Outcome], found: Outcome) -> SearchResult:
        violation = self._to_violation(found)
        name = self._name
        trace = violation.trace
        # A violation ends the other runs wherever they happen to be, so their counts would vary with the load.
        result = self._summarise(initial, outcomes[:1])
        result = replace(result, parameters=dict(trace.system.protocol.parameters), reason=f"{name} is violated")
        result = replace(result, properties={}, stop_reason=StopReason.VIOLATION, interrupted=False)
        report = replace(result.recovery[0], parameters=result.parameters, exhaustive=False)
        result = replace(result, recovery=(replace(report, certain=False, headroom=2 * HEADROOM),))
        return decide(result.with_violations([violation]))

    def _to_violation(self, outcome: Outcome) -> Violation:
        """Return the stuck state of a run. Its explanation repeats the searches, so only the last trace gets one."""
        assert outcome.result is not None
        found: Trace = outcome.detail.found
        trace = without_explanation(replace(found, system=System(found.system.protocol)))
        is_shortest = outcome.result.violations[0].shortest and not outcome.detail.undecided
        return Violation(self._name, "stuck", trace, is_shortest)

    def find_shorter(self, result: SearchResult) -> SearchResult | None:
        """Return the result with a shorter trace, if a brief search at the bounds of its stuck state finds one."""
        violation = result.violations[0]
        if self._runner.schedule is None or violation.shortest:
            return None
        run = Search(violation.trace.system.protocol.parameters, self._name, allowance=SHORTENING_SECONDS)
        outcome = self._runner.perform(run)
        found = _checked(outcome).found
        if outcome.result is None or found is None or found.length > violation.trace.length:
            return None
        shorter = self._to_violation(outcome)
        return replace(result, violations=(shorter,), parameters=dict(found.system.protocol.parameters))

    def _conclude(self, initial: SearchResult, outcomes: Sequence[Outcome], log: Log) -> SearchResult:
        name = self._name
        stop = _find_stop(outcomes, log)
        # Only the warning names a smaller cluster, so that an exhaustive report always includes the declared bounds.
        reported = [outcome for outcome in outcomes if not _is_smaller(outcome.run)]
        result = replace(self._summarise(initial, reported), properties={name: Verdict.HOLDS})
        result = replace(result, stop_reason=stop.reason, interrupted=stop.reason is StopReason.INTERRUPTED)
        doubted = [warning for outcome in outcomes for warning in (_checked(outcome).warning, *outcome.also_invalid)]
        dismissed = distinct_causes(filter(None, doubted))
        headroom = warn_of_headroom(self._runner, [_checked(outcome) for outcome in outcomes])
        result = replace(result, warnings=(*result.warnings, *dismissed, *headroom))
        (report,) = result.recovery
        if report.undecided:
            first = next(checked for checked in map(_checked, outcomes) if checked.undecided)
            states = pluralise(report.undecided, "state")
            advice = advise(first.example_trace, first.raised)
            reason = f"no recovery to {name} was found in {states}, nor could it be ruled out; {advice}"
            doubt = Doubt(reason, trace=first.example_trace)
            return decide(replace(result, warnings=(*result.warnings, Diagnostic(first.example, Code.DOUBT))), [doubt])
        if stop:
            return decide(result, [Doubt(f"{stop} before the recovery check finished")])
        if not (report.states or report.sampled or initial.exhaustive):
            reason = f"the budget ended before any state met the precondition of {name}; give a longer --time"
            return decide(result, [Doubt(reason, StopReason.STATES)])
        if not (report.states or report.sampled):
            return decide(result, [Doubt(f"no reachable state meets the precondition of {name}", lacks_progress=True)])
        warnings = (*result.warnings, *self._list_caveats(outcomes))
        if self._runner.schedule is not None:
            report = replace(report, left_out=self._runner.schedule.list_left_out(reported))
        result = replace(result, reason=str(report), exhaustive=initial.exhaustive, warnings=warnings)
        result = replace(result, recovery=(report,))
        return decide(result, passes_on_sample=self._runner.schedule is not None)

    def _has_symmetry(self) -> bool:
        """Return whether `--symmetry` would merge any states."""
        query = self._runner.query
        return bool(Symmetry(System(query.protocol), query.program.asymmetric).orbits)

    def _describe_partial(self, outcomes: Sequence[Outcome]) -> str:
        """Say what a check covers that did not finish the declared bounds. Its only command is one that has ended."""
        states = _checked(outcomes[0]).states
        text = f"{self._name} was checked in only the first {states:,} states within the initial bounds"
        for outcome in outcomes:
            if _is_smaller(outcome.run) and outcome.is_exhaustive:
                text += f", and in all {pluralise(_checked(outcome).states, 'state')} of a smaller cluster"
                text += f"; to repeat that, check the model with {self._format_options(outcome.run)}"
        return f"{text}; a longer --time checks more of the initial bounds"

    def _format_options(self, run: Run) -> str:
        """Return the options that repeat the search of a smaller cluster."""
        protocol = self._runner.query.protocol
        own = without_derived(type(protocol), run.parameters)
        options = [f"-p {name}={value}" for name, value in own.items() if value != protocol.parameters[name]]
        if self._has_symmetry():
            options.append("--symmetry")
        return " ".join([*options, "--property", self._name])

    def _list_caveats(self, outcomes: Sequence[Outcome]) -> Iterator[Diagnostic]:
        """Yield the warnings for a pass."""
        name = self._name
        initial = _checked(outcomes[0])
        if initial.has_run_out:
            yield Diagnostic(self._describe_partial(outcomes), Code.PARTIAL_RECOVERY, name, detail="budget")
        for outcome in outcomes:
            if trace := _checked(outcome).stuck_below:
                finding = f"a smaller cluster cannot recover to {name}, and the declared one has too many states"
                finding += f" to rule that out: see {self._format_options(outcome.run)}"
                run = FailingRun(finding, FITS_HINT, name, trace)
                yield Diagnostic(f"{finding}; {FITS_HINT}", Code.SKIPPED_BOUNDS, name, detail="smaller", run=run)
        if initial.unknown:
            text = (
                f"{name} was not checked in {pluralise(initial.unknown, 'state')} that need higher bounds to recover: "
                "the model stores values that depend on those bounds, and has too many states to replay each run; "
                "check it with lower bounds too"
            )
            yield Diagnostic(text, Code.PARTIAL_RECOVERY, name, detail="stored-bounds")


def _checked(outcome: Outcome) -> Checked:
    """Return the detail of an outcome. A run whose worker was stopped has none."""
    checked: Checked = outcome.detail or Checked(stop=outcome.stop)
    return checked


def _has_finding(outcome: Outcome) -> bool:
    return is_violation(outcome) or is_undecided(outcome) or _checked(outcome).error is not None


def _is_settled(log: Log) -> bool:
    outcomes = merge_repetitions(log.outcomes)
    return not outcomes or bool(_find_stop(outcomes, log)) or any(map(_has_finding, outcomes))


def with_stage(log: Log, stage: Log) -> Log:
    """Return the log with a later stage. Its search at the declared bounds replaces the first, if it says more."""
    first, *others = merge_repetitions(log.outcomes)
    for later in merge_repetitions(stage.outcomes):
        checked = _checked(later)
        if not _is_initial(later.run):
            others.append(later)
        elif later.is_exhaustive or _has_finding(later):
            first = later
            others = [outcome for outcome in others if not _is_smaller(outcome.run)]
        elif checked.has_run_out and checked.states > _checked(first).states:
            first = later
        elif checked.stop:
            others.append(Outcome(later.run, stop=checked.stop))
    return replace(stage, outcomes=[first, *others])


def _is_initial(run: Run) -> bool:
    return isinstance(run, Search) and run.is_initial


def _is_smaller(run: Run) -> bool:
    return isinstance(run, Search) and run.stands_for is not None


def _find_stop(outcomes: Sequence[Outcome], log: Log) -> Stop:
    """Return the reason that the check is unfinished, if it is."""
    for outcome in outcomes:
        stop = _checked(outcome).stop
        if stop and (outcome.run.is_required or stop.reason not in (StopReason.MEMORY, StopReason.TIME)):
            return stop
    return log.stop if log.is_partial or log.stop.reason is StopReason.INTERRUPTED else COMPLETED


def is_answer(outcome: Outcome) -> bool:
    """Return whether an outcome of the schedule makes the other runs needless."""
    return is_violation(outcome) or (_is_initial(outcome.run) and bool(_checked(outcome).stop))


def describe_stuck(result: SearchResult) -> SearchResult:
    """Explain a result's stuck state, which shrinking may have changed, and add its certainty to the report."""
    violation = result.violations[0]
    trace = violation.trace
    if not is_explained(trace):
        trace = verify_and_explain(trace)
        result = replace(result, violations=(replace(violation, found=trace),))
    if not is_explained(trace):  # a limit or an interrupt has come
        return result
    state = trace.moments[-1].state
    stuck = state and recovery_checker(trace.system, trace.violated, trace.recovery).find_stuck(state)
    assert stuck
    report = replace(result.recovery[0], parameters=result.parameters, exhaustive=False)
    report = replace(report, certain=stuck.certainty.is_certain, headroom=stuck.certainty.headroom)
    report = replace(report, down=tuple(map(str, stuck.down)))
    return replace(result, recovery=(report,), pruned=stuck.pruned)
