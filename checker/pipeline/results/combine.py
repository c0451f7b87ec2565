"""The result of a check, from the results of its phases. No other code ranks their verdicts.

An unexpected violation outranks a phase that was skipped or undecided, which outranks the expected violation, which
outranks *holds*. Since a check passes only with one of the last two, an undecided phase never leads to a pass.

Suppose that `quorate.toml` expects a violation of `log_matching`. The safety phase finds it, and the remainder checks
the other properties. If the remainder runs out of memory, the check is inconclusive and not a pass, because a second
bug could hide there. If it finds that second bug, the result leads with that one.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property

from ....models.language.diagnostics import Code, Diagnostic, distinct_causes
from ...core import INTERRUPTED, Doubt, SearchResult, Stop, StopReason, Verdict, Violation
from ...core.results.search_result import collect_pruned
from ...core.results.verdict import restate
from ..planning.phases import CheckLog, Phase, PhaseKind, PhaseResult
from ..planning.plan import choose_bounds
from ..requests.request import BoundsMode

_SAFETY = (PhaseKind.SAFETY, PhaseKind.DEADLOCK, PhaseKind.REMAINDER)


@dataclass(frozen=True)
class Ranking:
    """The phases that ran, of which there is at least one, and those that were skipped with work left to do."""

    ran: Sequence[PhaseResult]
    skipped: Sequence[Phase]
    expected: str

    def of_kind(self, *kinds: PhaseKind) -> list[PhaseResult]:
        """Return the phases of these kinds that ran."""
        return [finished for finished in self.ran if finished.phase.kind in kinds]

    @property
    def guarantees(self) -> PhaseResult | None:
        """The search for a broken guarantee, if it ran."""
        return next(iter(self.of_kind(PhaseKind.GUARANTEES)), None)

    def has_failed(self, finished: PhaseResult) -> bool:
        """Return whether a phase found an unexpected violation."""
        return any(violation.name != self.expected for violation in finished.result.violations)

    @cached_property
    def _current(self) -> Sequence[PhaseResult]:
        """The phases from the remainder on, which repeats whatever the searches before it left open."""
        kinds = [finished.phase.kind for finished in self.ran]
        return self.ran[kinds.index(PhaseKind.REMAINDER) :] if PhaseKind.REMAINDER in kinds else self.ran

    def is_open(self, finished: PhaseResult) -> bool:
        """Return whether a phase left something undecided that no later one repeats."""
        # Callers treat an interrupted *holds* as no pass, but would accept an interrupted expected violation.
        is_cut_short = finished.result.interrupted and any(other.result.violations for other in self.ran)
        return any(finished is other for other in self._current) and (is_cut_short or not _is_decided(finished))

    def _worst_search(self, phases: Sequence[PhaseResult]) -> PhaseResult:
        """Return the search for safety violations that speaks for these phases, or the first phase if none is one."""
        searches = [finished for finished in phases if finished.phase.kind in _SAFETY]
        if not searches:
            return phases[0]
        if failed := [finished for finished in searches if self.has_failed(finished)]:
            return failed[0]
        undecided = [finished for finished in searches if self.is_open(finished)]
        if aborted := [finished for finished in undecided if _was_aborted(finished.result)]:
            return aborted[-1]  # it explains why the check ended
        if undecided:
            return undecided[0]
        if expected := [finished for finished in searches if finished.result.violations]:
            return expected[0]
        return searches[-1]

    @cached_property
    def main(self) -> PhaseResult:
        """The phase that gives the result its coverage and design rules."""
        return self._worst_search(self.ran)

    @cached_property
    def _contenders(self) -> list[PhaseResult]:
        later = self.of_kind(PhaseKind.RECOVERY, PhaseKind.REVIEW, PhaseKind.TEMPORAL)
        return [self.main, *(finished for finished in later if finished is not self.main)]

    @cached_property
    def deciding(self) -> PhaseResult:
        """The phase that gives the result its parameters, its statistics and its first violation."""
        # A broken guarantee and a stuck cluster are both worse than the broken design rule that preceded them.
        for finished in self.of_kind(PhaseKind.GUARANTEES):
            if self.has_failed(finished):
                return finished
        failed = [finished for finished in self._contenders if self.has_failed(finished)]
        for finished in failed:
            if finished.phase.kind is PhaseKind.RECOVERY:
                return finished
        if failed:
            return failed[0]
        if self.is_open(self.main):  # the expected violation must not hide an undecided search
            return self.main
        if expected := [finished for finished in self._contenders if finished.result.violations]:
            return expected[0]
        return self.main

    @cached_property
    def reported(self) -> list[PhaseResult]:
        """The phases whose warnings and verdicts on properties are listed. Of the others, only violations are."""
        phases = []
        is_after_failure = False
        for finished in self._contenders:
            is_hidden = is_after_failure or self.has_failed(finished)
            is_deciding = finished is self.deciding or (
                finished is self.main and self.deciding.phase.kind is PhaseKind.GUARANTEES
            )
            if is_deciding or finished.phase.kind is PhaseKind.TEMPORAL or not is_hidden:
                phases.append(self._worst_search(self._current) if finished is self.main else finished)
            is_after_failure |= is_deciding and self.has_failed(finished)
        return phases


def combine(ranking: Ranking) -> CheckLog:
    """Return the log of a check, with one result for all its phases."""
    ran = ranking.ran
    deciding = ranking.deciding
    main = ranking.main.result
    guarantees = ranking.guarantees
    violations = _violations(ranking)
    warnings = [text for finished in ranking.reported for text in finished.result.warnings]
    if guarantees is not None:
        warnings += guarantees.result.warnings
    if any(map(_is_too_large_to_review, ran)):
        text = "the declared bounds have too many states to tell which steps are never taken; declare lower ones"
        warnings.append(Diagnostic(text, Code.UNFINISHED_SEARCH, "review"))
    if not ranking.has_failed(deciding):
        warnings += [warning for finished in ran for warning in finished.result.warnings if warning.run]
    result = replace(
        deciding.result,
        violations=violations,
        properties=dict(_verdicts(ranking)) | {violation.name: Verdict.VIOLATED for violation in violations},
        warnings=distinct_causes((*warnings, *ran[0].phase.warnings)),
        elapsed_seconds=sum(finished.result.elapsed_seconds for finished in ran),
        interrupted=any(finished.result.interrupted for finished in ran if finished is not guarantees),
        coverage=main.coverage,
        pruned=collect_pruned(finished.result for finished in ran),
        design_rules=main.design_rules,
        recovery=tuple(report for finished in ran for report in finished.result.recovery),
        temporal=next((finished.result.temporal for finished in ranking.of_kind(PhaseKind.TEMPORAL)), None),
    )
    if ranking.has_failed(deciding):
        result = _as_failure(result, ranking)
    else:
        result = _require_decided(result, ranking)
    return CheckLog(result, tuple(ran), deciding, guarantees, deciding.commands, deciding.literals)


def _as_failure(result: SearchResult, ranking: Ranking) -> SearchResult:
    """Add what the other phases say about the reason and the extent of an unexpected violation."""
    deciding = ranking.deciding
    guarantees = ranking.guarantees
    if guarantees is not None and (violation := guarantees.result.violation):
        reason = f"the guarantee {violation.name} is violated, and {ranking.main.result.reason}"
        result = replace(result, reason=reason)
    if deciding.phase.kind is PhaseKind.TEMPORAL:
        earlier = [ranking.main, *filter(ranking.is_open, ranking.of_kind(PhaseKind.RECOVERY))]
        is_exhaustive = all(finished.result.exhaustive or finished.result.violations for finished in earlier)
        return replace(result, exhaustive=result.exhaustive and is_exhaustive)
    for finished in ranking.of_kind(PhaseKind.DEADLOCK):
        if finished.phase.searches is deciding.phase.searches and not finished.result.exhaustive:
            return replace(result, exhaustive=False, stop_reason=finished.result.stop_reason)
    return result


def _require_decided(result: SearchResult, ranking: Ranking) -> SearchResult:
    """Make a result without an unexpected violation inconclusive, unless every phase was decided."""
    # The first undecided phase in this order gives the reason.
    phases = []
    if ranking.main.phase.kind in _SAFETY:
        phases.append(ranking.main)
    phases += reversed(ranking.of_kind(PhaseKind.RECOVERY))  # an interrupt can only have ended the last one
    phases += ranking.ran
    undecided = [finished for finished in phases if ranking.is_open(finished)]
    if not (undecided or ranking.skipped):
        return result
    if undecided:
        stop = _explain(undecided[0])
    else:  # only an interrupt skips a phase after decided ones
        stop = Stop(f"{INTERRUPTED} before the {ranking.skipped[0].kind.value} check began", INTERRUPTED.reason)
    is_exhaustive = (
        bool(undecided) and all(finished.result.exhaustive for finished in undecided) and not result.violations
    )
    # A search that stopped after the expected violation keeps it, so that `compare` does not take it for fixed.
    is_own = bool(undecided) and undecided[0] is ranking.deciding and ranking.deciding.phase.kind in _SAFETY
    result = replace(
        result,
        stop_reason=stop.reason,
        exhaustive=result.exhaustive and is_exhaustive,
        violations=ranking.deciding.result.violations if is_own else (),
    )
    trace = next((finished.result.unconfirmed for finished in undecided if finished.result.unconfirmed), None)
    doubts = [doubt for finished in undecided for doubt in finished.result.doubts]
    lacks_progress = any(raised.is_vacuity or raised.lacks_progress for raised in doubts)
    has_failure = any(raised.has_failure for raised in doubts)
    doubt = Doubt(str(stop), is_partial=True, trace=trace, lacks_progress=lacks_progress, has_failure=has_failure)
    return restate(result, [doubt], ranking.expected)


def _is_decided(finished: PhaseResult) -> bool:
    """Return whether a phase gave a verdict on all that it had to check, or found a violation that ends it."""
    phase = finished.phase
    result = finished.result
    has_verdict = result.verdict is not Verdict.INCONCLUSIVE
    if phase.goal is not None:  # a failed assertion ends the search without a verdict on the goal
        return has_verdict and phase.goal.name in result.properties
    if phase.searches is None:
        return has_verdict and not (result.temporal and result.temporal.reason)
    if _is_too_large_to_review(finished):
        return True
    is_remainder = bool(phase.searches.ignored)
    # A search that covers only part of the check cannot tell whether the whole is vacuous.
    is_part = is_remainder or phase.search is not phase.searches.main
    if is_part and result.exhaustive and all(doubt.is_vacuity for doubt in result.doubts):
        return True
    if is_remainder:
        return has_verdict and result.exhaustive
    has_failure = any(doubt.has_failure for doubt in result.doubts)
    is_cut_short = result.interrupted or result.stop_reason is StopReason.MEMORY
    return has_verdict or (phase.search.optional and not (is_cut_short or result.unconfirmed or has_failure))


def _is_too_large_to_review(finished: PhaseResult) -> bool:
    """Return whether a review has run out of work. Its goals, which may pass on a sample, then keep their verdict."""
    result = finished.result
    if finished.phase.kind is not PhaseKind.REVIEW or finished.phase.request.state_limit or result.coverage is None:
        return False
    return result.stop_reason is StopReason.STATES and result.coverage.seen is None and not result.unconfirmed


def _was_aborted(result: SearchResult) -> bool:
    return result.interrupted or result.stop_reason is StopReason.WORKER_LOST


def _explain(finished: PhaseResult) -> Stop:
    """Return the reason that a phase is undecided."""
    phase = finished.phase
    result = finished.result
    if doubts := [doubt for doubt in result.doubts if not doubt.is_vacuity]:
        return Stop(doubts[0].reason, result.stop_reason)
    if result.verdict is Verdict.INCONCLUSIVE:
        return Stop(result.reason, result.stop_reason)
    if result.temporal and result.temporal.reason:
        return Stop(result.temporal.reason, result.stop_reason)
    if result.interrupted:
        return Stop(f"{INTERRUPTED} before the {phase.kind.value} check finished", INTERRUPTED.reason)
    if phase.goal is not None:
        advice = "fix that, or skip recovery with --no-recovery"
        return Stop(f"{phase.goal.name} is undecided: an assertion fails first; {advice}", result.stop_reason)
    return Stop(result.reason, result.stop_reason)


def _violations(ranking: Ranking) -> tuple[Violation, ...]:
    """Return one violation per property. Those of other phases than the deciding one carry their own command."""
    by_name = {violation.name: violation for violation in ranking.deciding.result.violations}
    for finished in ranking.ran:
        for violation in finished.result.violations:
            known = by_name.get(violation.name)
            if known is None or (known.found is None and violation.found is not None):
                by_name[violation.name] = replace(violation, follow_up=finished.commands.follow_up)
    return tuple(by_name.values())


def _verdicts(ranking: Ranking) -> Iterator[tuple[str, Verdict]]:
    """Yield the verdicts on properties, of which a later one replaces an earlier."""
    if ranking.of_kind(PhaseKind.REMAINDER):  # keep the order of declaration
        yield from ranking.ran[0].result.properties.items()
    for finished in ranking.reported:
        request = finished.phase.request
        # A goal that holds is listed only if its verdict applies to the result's bounds, or the user named properties.
        is_listed = choose_bounds(request) is BoundsMode.FIXED or request.properties or request.expected
        is_passed_goal = finished.phase.goal is not None and finished.result.verdict is Verdict.HOLDS
        if not is_passed_goal or is_listed or finished is ranking.main:
            yield from finished.result.properties.items()
    yield from ((name, Verdict.INCONCLUSIVE) for phase in ranking.skipped for name in phase.temporal)
