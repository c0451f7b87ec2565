"""The verdict of a result, and its coverage. No other code sets either.

Other code supplies evidence: the violations that an engine found, whether its search finished, the log of the runs, and
doubts. A pass needs a finished search. Only the functions here remove a doubt, and none of them can restore a pass
without other evidence.

A failing run that may rest on something undeclared travels as a warning with a `run`, since the search goes on and a
later violation outranks it. `settle` has the last word on every result: no such run leaves a pass, unless the user has
accepted its warning.

For example, a search may finish without a violation while a required one beside it loses its worker. The log then
yields a doubt, and the result is inconclusive. Had either found a violation, that would stand whatever the doubts.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from ....models.language.diagnostics import distinct_causes, list_open_runs
from ....traces.display.model_values import format_bounds, pluralise
from ...runtime.stop import COMPLETED, StopReason
from ..runs import Log, Outcome, Scope, Search
from ..statistics import Statistics
from .claims import build_coverage, merge_usage
from .omissions import is_unrefuted, list_fallbacks, list_gaps, list_simulated, list_unraised
from .search_result import Doubt, SearchResult, Standing, Verdict, collect_pruned

UNDECIDED = Verdict.INCONCLUSIVE
"""The verdict with which a result is created."""

NO_EVIDENCE = "no search explored all states"


def decide(
    result: SearchResult,
    doubts: Iterable[Doubt] = (),
    log: Log | None = None,
    scope: Scope | None = None,
    expected: str = "",
    *,
    passes_on_sample: bool = False,
) -> SearchResult:
    """Return a result with the verdict that the evidence allows.

    With a `log`, the result is that of its main run, and gains the coverage of all runs within their `scope`. A
    violation outranks every doubt, unless it is the `expected` one. Only a check that `passes_on_sample`, as that of
    recovery does, can hold without an exhaustive search.
    """
    has_failed = any(violation.name != expected for violation in result.violations)
    if log is not None and scope is not None:
        result = _with_log(result, log, scope, has_failed=has_failed)
        result = replace(result, pruned=collect_pruned([result, *log.results]))
        doubts = *_doubts_about(log, expected), *doubts
    if has_failed:
        return replace(result, verdict=Verdict.VIOLATED)
    if all_doubts := (*result.doubts, *doubts):
        return _withdraw(result, all_doubts)
    if result.violations:
        return replace(result, verdict=Verdict.VIOLATED)
    if not (result.exhaustive or passes_on_sample):
        return _withdraw(result, (Doubt(NO_EVIDENCE),))
    return replace(result, verdict=Verdict.HOLDS)


def settle[R: SearchResult](result: R, expected: str = "") -> R:
    """Return the final result, which is inconclusive if it has an open run and no unexpected violation.

    Call it again after warnings have been accepted.
    """
    if result.standing is not None:
        result = replace(result, **result.standing._asdict(), standing=None)
    elif any(violation.name != expected for violation in result.violations):
        return result
    runs = list_open_runs(result.warnings)
    if not runs:
        return result
    names = {run.name for run in runs}
    is_general = not names <= result.properties.keys()  # a step fails, so no property is known to hold after it
    properties = dict(result.properties)
    for name, verdict in result.properties.items():
        if verdict is Verdict.HOLDS and (is_general or name in names):
            properties[name] = Verdict.INCONCLUSIVE
    is_idle = any(doubt.is_vacuity or doubt.lacks_progress for doubt in result.doubts)
    return replace(
        result,
        verdict=Verdict.INCONCLUSIVE,
        reason=result.reason if is_idle else runs[0].finding,  # that reason would outlast a declaration
        properties=properties,
        unconfirmed=result.unconfirmed or next((run.trace for run in runs if run.trace), None),
        standing=Standing(result.verdict, result.reason, result.properties, result.unconfirmed),
    )


def restate(result: SearchResult, doubts: Sequence[Doubt], expected: str = "") -> SearchResult:
    """Decide again with other doubts in place of the result's own. There must be one, so it cannot lead to a pass."""
    assert doubts
    return decide(replace(result, doubts=()), doubts, expected=expected)


def as_sample(result: SearchResult) -> SearchResult:
    """Return the result of a search that only supplied states to another check, which has a verdict of its own.

    The search's limit and its vacuity say nothing about that check, and neither does its end.
    """
    return replace(result, verdict=UNDECIDED, violations=(), doubts=(), exhaustive=False)


def as_finished(result: SearchResult, searches: Sequence[Statistics]) -> SearchResult:
    """Return the merged result of several runs as exhaustive, if there are `searches` among them and all finished."""
    if not searches or not all(search.complete for search in searches):
        return result
    return replace(result, exhaustive=True, stop_reason=StopReason.COMPLETED, doubts=())


def _withdraw(result: SearchResult, doubts: tuple[Doubt, ...]) -> SearchResult:
    """Return the inconclusive result, with the first doubt as its reason."""
    result = replace(result, verdict=Verdict.INCONCLUSIVE, reason=str(doubts[0].reason), doubts=doubts)
    if not all(doubt.is_partial for doubt in doubts):
        held = [name for name, verdict in result.properties.items() if verdict is Verdict.HOLDS]
        result = replace(result, properties={**result.properties, **dict.fromkeys(held, Verdict.INCONCLUSIVE)})
    if stops := [doubt.stop for doubt in doubts if doubt.stop is not StopReason.COMPLETED]:
        is_interrupted = result.interrupted or StopReason.INTERRUPTED in stops
        stop_reason = StopReason.INTERRUPTED if is_interrupted else stops[0]
        result = replace(result, exhaustive=False, stop_reason=stop_reason, interrupted=is_interrupted)
    return replace(result, unconfirmed=next((doubt.trace for doubt in doubts if doubt.trace), None))


def _with_log(result: SearchResult, log: Log, scope: Scope, *, has_failed: bool) -> SearchResult:
    coverage = build_coverage(log, scope)
    warnings = list(list_fallbacks(log))
    if not has_failed:
        result = merge_usage(result, log, scope)
        warnings += list_gaps(log, scope)
    if not result.violations:
        warnings += list_simulated(coverage)
        warnings += list_unraised(scope)
    if log.stop.reason is StopReason.INTERRUPTED:
        result = replace(result, interrupted=True, stop_reason=StopReason.INTERRUPTED)
    elif log.stop and result.exhaustive and not result.violations and not (coverage.is_final and coverage.minimum_met):
        result = replace(result, stop_reason=log.stop.reason)
    return replace(result, coverage=coverage, warnings=distinct_causes((*result.warnings, *warnings)))


def _doubts_about(log: Log, expected: str) -> Iterator[Doubt]:
    """Yield the reasons that these runs are no pass."""
    for number, outcome in enumerate(log.outcomes):
        # At raised bounds, a trace that the protocol's own network forbids is a warning.
        is_declared = isinstance(outcome.run, Search) and outcome.run.is_initial
        if is_declared and is_unrefuted(outcome, log.outcomes[number:]):
            yield doubt_unconfirmed(outcome)
        if outcome.is_untraced and outcome.result is not None:
            yield from outcome.result.doubts
    # One reason for an early end is enough. A lost worker comes first, because it can cause the others.
    lost = (logged.stop for logged in log.outcomes if logged.stop.reason is StopReason.WORKER_LOST)
    if stop := next(lost, COMPLETED):
        yield Doubt(stop, stop.reason)
    elif capped := [logged for logged in log.outcomes if logged.capped and logged.run.is_required]:
        reason = f"{capped[0].capped} in a required search"
        if bounds := format_bounds(capped[0].run.parameters):
            reason += f", with {bounds}"
        yield Doubt(reason, StopReason.STATES)
    elif log.stop.reason is StopReason.VIOLATION:  # that of another phase, which has yet to confirm it
        yield Doubt(log.stop, log.stop.reason)
    elif stop := log.shortfall:
        yield Doubt(f"{stop} before the required searches finished", stop.reason)
    # The caller normally reports such a run itself. If it does not, the violation must still prevent a pass.
    for result in log.results:
        for violation in result.violations:
            if violation.name != expected:
                yield Doubt(f"{violation.name} is violated with {format_bounds(result.parameters)}", has_failure=True)


def doubt_unconfirmed(outcome: Outcome) -> Doubt:
    """Return the doubt that a counterexample on the unbounded network leaves until a search refutes it."""
    trace = outcome.unconfirmed
    assert trace is not None
    room = f" with {pluralise(outcome.needs, 'message')} in flight" if outcome.needs else ""
    reason = (
        f"{trace.violated or 'a step'} fails with {format_bounds(outcome.run.parameters)} if the network can repeat "
        f"messages, and no search of the protocol's own network{room} finished; "
        "check those bounds with -p, or add --time and a message bound to check that network alone"
    )
    return Doubt(reason, StopReason.STATES, trace=trace)
