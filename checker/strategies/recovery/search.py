"""The search for a stuck state: in all states within the given bounds and, on another worker, at wider ones."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from ....models.language import Protocol
from ....models.language.recovery import RecoveryGoal
from ....models.semantics import State, System
from ....models.semantics.recovery import RecoveryChecker, RecoveryScope
from ....traces.recovery import recovery_checker
from ....traces.show import pluralise
from ...core import (
    COMPLETED,
    Doubt,
    FinishedRun,
    LimitExceeded,
    ModelFailed,
    Options,
    Parameters,
    Problem,
    Result,
    Statistics,
    Stop,
    StopReason,
    Verdict,
    Violation,
    decide,
    verify_and_explain,
)
from ...core.results.claims import highest
from ...core.results.recovery import RecoveryResult
from ...core.results.verdict import as_sample
from ...core.results.warning import ENGINE_FALLBACKS, select_warnings
from ...core.runs import Log, Outcome, Run, Search, Walks
from ...runtime.deadline import Deadline
from ..scheduler import Schedule, alone
from .detector import Effort, StuckDetector
from .sampling import Sample, Sampler
from .undecided import advise

EXHAUSTIVE_WORK = 30_000
"""Recovery steps after which automatic bounds stop enumerating start states. A count makes the result reproducible."""

SAMPLING_WORK = 10_000
"""Recovery and walk steps that a pass requires at wider bounds. An idle goal, whose searches are short, gets half."""

GUARDED_SAMPLING_WORK = 80_000
"""The same for a model whose guards count as steps, so that it still samples hundreds of states."""

_SHORT_WARNING = "the time budget cut the recovery check short, so it covers less than in a default check"

Explore = Callable[[Options], Result]
"""Explore the state space within the given bounds."""


@dataclass(frozen=True)
class RecoveryBudget:
    """The effort for one goal. Without `wider`, every reachable state is checked, however long that takes.

    The enumeration and the sampling each do a fixed amount of work, or continue to the `deadline` if there is one.
    """

    wider: Sequence[Protocol] | None
    deadline: Deadline | None
    seed: int


class _Enumerated(NamedTuple):
    """The statistics of the enumeration. `answer` is its stuck state or stop reason, which cancels the sampling."""

    answer: Sample | None
    checked: Sample = Sample()
    is_spent: bool = False


class StuckSearch:
    """The check of one goal: a schedule of two runs, and its result."""

    def __init__(
        self,
        problem: Problem,
        goal: RecoveryGoal,
        scope: RecoveryScope,
        budget: RecoveryBudget,
        options: Options,
        explore: Explore,
    ) -> None:
        self._problem, self._goal, self._budget, self._options, self._explore = problem, goal, budget, options, explore
        self._given = RecoveryChecker(System(problem.system.protocol), goal, scope)
        self._detector = StuckDetector()
        self._is_spent = False

    def schedule(self) -> Schedule:
        """Yield the enumeration and, beside it, the sampling."""
        runs: list[Run] = [Search(self._problem.system.protocol.parameters, self._goal.name, is_initial=True)]
        if self._budget.wider:
            runs.append(Walks(highest([each.parameters for each in self._budget.wider]), self._goal.name))
        yield list(map(alone, runs))

    def perform(self, run: Run, end: float) -> Iterator[Outcome]:
        """Do one of the runs. Raises: `ModelError`."""
        options = replace(self._options, limits=self._options.limits.begun())
        if isinstance(run, Search):
            # a state limit makes the native engine record paths in its first pass
            limits = replace(options.limits, states=options.limits.states or 2**62)
            result = self._explore(replace(options, limits=limits, is_target=self._is_target, brief=True))
            yield Outcome(run, result, detail=self._summarise(result))
            return
        work = (GUARDED_SAMPLING_WORK if self._given.counts_guards else SAMPLING_WORK) // (1 + self._goal.idle)
        effort, wider = Effort(work, self._budget.deadline), self._budget.wider or ()
        declared, scope = self._problem.system.protocol, self._given.scope
        try:
            sample = Sampler(declared, wider, self._goal, scope, effort, options.limits, self._budget.seed).run()
        except ModelFailed as error:  # the enumeration takes precedence, whichever of the two is faster
            yield Outcome(run, detail=error)
        else:
            yield Outcome(
                run, stop=sample.stop if sample.stop.reason is StopReason.INTERRUPTED else COMPLETED, detail=sample
            )

    def _is_target(self, state: State) -> bool:
        if self._budget.wider is not None and Effort(EXHAUSTIVE_WORK, self._budget.deadline).is_spent(self._given.work):
            self._is_spent = True
            raise LimitExceeded(Stop("the enumeration used up its budget", StopReason.STATES))
        return self._detector.is_stuck(self._given, state)

    def _summarise(self, enumeration: Result) -> _Enumerated:
        given, is_short = self._given, self._is_spent and self._given.work < EXHAUSTIVE_WORK
        checked = Sample(None, given.applied, len(self._detector.undecided), is_short, needed=frozenset(given.needed))
        checked = checked._replace(example=self._detector.example)
        return _Enumerated(self._outcome_of(enumeration), checked, self._is_spent)

    def _outcome_of(self, enumeration: Result) -> Sample | None:
        """Return the stuck state or the limit that ended the enumeration, if one did. Raises: `ModelFailed`."""
        trace = enumeration.violations[0].found if enumeration.violations else None
        if self._detector.failure is not None:
            raise ModelFailed(trace, self._detector.failure.cause, self._goal.name)
        if enumeration.violations:
            untraced = Stop("the search stopped before it had the trace to a stuck state", enumeration.stop_reason)
            return Sample(trace, stop=COMPLETED if trace else untraced)
        # If the states are undecided, a smaller cluster may still give an answer.
        goes_on = enumeration.exhaustive or self._is_spent or self._detector.has_given_up
        return None if goes_on else Sample(stop=Stop(enumeration.reason, enumeration.stop_reason))

    def result(self, log: Log) -> Result:
        """Return the result of the enumeration, with the verdict on the goal. Raises: `ModelFailed`."""
        first, *others = log.outcomes or [Outcome(Search({}, ""), stop=log.stop)]
        result, enumerated = first.result, first.detail
        if result is None:
            result = FinishedRun("native", self._problem, Statistics(), (), first.stop).result()
            enumerated = _Enumerated(Sample(stop=first.stop))
        if result.violations and result.violations[0].kind != "run":
            return result  # an assertion fails
        sample = enumerated.answer or next((each.detail or Sample(stop=each.stop) for each in others), Sample())
        if isinstance(sample, ModelFailed):
            raise sample
        return self._conclude(result, enumerated, sample)

    def _conclude(self, result: Result, enumerated: _Enumerated, sample: Sample) -> Result:
        name, stop, states = self._goal.name, sample.stop, enumerated.checked.states
        undecided = enumerated.checked.undecided + sample.undecided
        is_exhaustive = result.exhaustive and not undecided
        report = RecoveryResult(name, result.parameters, states, is_exhaustive, sample.states, undecided)
        is_shortest = bool(result.violations) and result.violations[0].shortest
        fallbacks = tuple(select_warnings(result.warnings, *ENGINE_FALLBACKS))
        result = replace(as_sample(result), warnings=fallbacks, recovery=(report,))
        result = replace(result, stop_reason=stop.reason, interrupted=stop.reason is StopReason.INTERRUPTED)
        if sample.found is not None:
            trace = verify_and_explain(replace(sample.found, kind="stuck", violated=name, recovery=self._given.scope))
            result = replace(result, parameters=dict(trace.system.protocol.parameters), reason=f"{name} is violated")
            result = replace(result, properties={}, stop_reason=StopReason.VIOLATION, interrupted=False)
            result = replace(result, warnings=(*fallbacks, *self._describe_shrunk(result.parameters)))
            return decide(result.with_violations([Violation(name, "stuck", trace, is_shortest)]))
        result = replace(result, properties={name: Verdict.HOLDS})
        if undecided:
            reason = f"no recovery to {name} was found in {pluralise(undecided, 'state')}, nor could it be ruled out"
            advice = advise(self._problem.system.protocol, is_sampled=not enumerated.checked.undecided)
            example = enumerated.checked.example or sample.example
            return decide(replace(result, warnings=(*fallbacks, example)), [Doubt(f"{reason}; {advice}")])
        if stop:
            return decide(result, [Doubt(f"{stop} before the recovery check finished")])
        if not (states or sample.states):
            return decide(result, [Doubt(f"no reachable state meets the precondition of {name}", lacks_progress=True)])
        warnings = (*fallbacks, *self._list_caveats(enumerated, sample))
        result = replace(result, reason=str(report), exhaustive=is_exhaustive, warnings=warnings)
        return decide(result, passes_on_sample=self._budget.wider is not None)

    def _describe_shrunk(self, found: Parameters) -> Iterator[str]:
        """Yield a warning if a stuck state could be neither confirmed nor refuted on the declared clusters."""
        declared = self._problem.system.protocol
        for name in declared._clusters:
            if found[name] < declared.parameters[name]:
                yield f"the stuck state has {name}={found[name]}; with the declared size, the same steps are undecided"

    def _list_caveats(self, enumerated: _Enumerated, sample: Sample) -> Iterator[str]:
        """Yield the warnings for a pass."""
        name, checked = self._goal.name, enumerated.checked
        if sample.is_short or checked.is_short:
            yield _SHORT_WARNING
        elif enumerated.is_spent:
            yield (
                f"{name} was checked in only the first {checked.states:,} states within the initial bounds; "
                "to check all, add --exactly --symmetry --recovery, give a longer --time, or lower the bounds"
            )
        if needed := tuple(sorted(checked.needed | sample.needed)):
            yield (
                f"some states reached {name} only with a higher {' or '.join(needed)}; if the protocol itself has that "
                f"limit they are stuck, and if only the search does, declare headroom={needed!r} in @recovery_goal"
            )


def is_answer(outcome: Outcome) -> bool:
    """Return whether an outcome of the schedule makes the other run needless."""
    return isinstance(outcome.detail, _Enumerated) and outcome.detail.answer is not None


def describe_stuck(result: Result) -> Result:
    """Add the certainty of a result's stuck state, which shrinking may have changed, to its recovery report."""
    trace = result.violations[0].trace
    state = trace.moments[-1].state
    stuck = state and recovery_checker(trace.system, trace.violated, trace.recovery).find_stuck(state)
    assert stuck
    report = replace(result.recovery[0], parameters=result.parameters, exhaustive=False)
    report = replace(report, certain=stuck.certain, headroom=stuck.headroom, down=tuple(map(str, stuck.down)))
    return replace(result, recovery=(report,))
