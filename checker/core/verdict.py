"""The verdict of a result, and its coverage. No other code sets either.

Other code supplies evidence: the violations that an engine found, the log of the runs, and doubts. A doubt stays with
its result, so deciding again can never restore a pass.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace

from ...traces.show import format_bounds, pluralise
from ..runtime.stop import COMPLETED, StopReason
from .claims import build_coverage, merge_usage
from .result import Doubt, Result, Verdict
from .runs import Log, Outcome, Scope, Search, covers
from .warning import TaggedWarning, WarningKind, select_warnings

UNDECIDED = Verdict.INCONCLUSIVE
"""The verdict with which a result is created."""


def decide(
    result: Result, doubts: Iterable[Doubt] = (), log: Log | None = None, scope: Scope | None = None, expected: str = ""
) -> Result:
    """Return a result with the verdict that the evidence allows.

    With a `log`, the result is that of its main run, and gains the coverage of all runs within their `scope`. A
    violation outranks every doubt, unless it is the `expected` one.
    """
    has_failed = any(each.name != expected for each in result.violations)
    if log is not None and scope is not None:
        result = _with_log(result, log, scope, has_failed=has_failed)
        doubts = *_doubts_about(log), *doubts
    if has_failed:
        return replace(result, verdict=Verdict.VIOLATED)
    if every := (*result.doubts, *doubts):
        return _withdraw(result, every)
    return replace(result, verdict=Verdict.VIOLATED if result.violations else Verdict.HOLDS)


def _withdraw(result: Result, doubts: tuple[Doubt, ...]) -> Result:
    """Return the inconclusive result, with the first doubt as its reason."""
    result = replace(result, verdict=Verdict.INCONCLUSIVE, reason=str(doubts[0].reason), doubts=doubts)
    if not all(each.is_partial for each in doubts):
        held = [name for name, each in result.properties.items() if each is Verdict.HOLDS]
        result = replace(result, properties={**result.properties, **dict.fromkeys(held, Verdict.INCONCLUSIVE)})
    if stops := [each.stop for each in doubts if each.stop is not StopReason.COMPLETED]:
        is_interrupted = result.interrupted or StopReason.INTERRUPTED in stops
        stop_reason = StopReason.INTERRUPTED if is_interrupted else stops[0]
        result = replace(result, exhaustive=False, stop_reason=stop_reason, interrupted=is_interrupted)
    return replace(result, unconfirmed=next((each.trace for each in doubts if each.trace), None))


def _with_log(result: Result, log: Log, scope: Scope, *, has_failed: bool) -> Result:
    coverage = build_coverage(log, scope)
    warnings = list(_fallbacks(log))
    if not has_failed:
        result = merge_usage(result, log)
        warnings += _gaps(log)
        if log.is_timed and (stop := log.shortfall) and not result.doubts:
            warnings.append(f"{stop} before the required searches finished, so this covers less than a default check")
    if log.stop.reason is StopReason.INTERRUPTED:
        result = replace(result, interrupted=True, stop_reason=StopReason.INTERRUPTED)
    elif log.stop and result.exhaustive and not result.violations and not (coverage.is_final and coverage.minimum_met):
        result = replace(result, stop_reason=log.stop.reason)
    return replace(result, coverage=coverage, warnings=tuple(dict.fromkeys((*result.warnings, *warnings))))


def _doubts_about(log: Log) -> Iterator[Doubt]:
    """Yield the reasons that these runs are no pass."""
    for number, outcome in enumerate(log.outcomes):
        if outcome.unconfirmed and not any(_refutes(later, outcome) for later in log.outcomes[number:]):
            yield doubt_unconfirmed(outcome)
        if outcome.is_untraced and outcome.result is not None:
            yield from outcome.result.doubts
    lost = (each.stop for each in log.outcomes if each.stop.reason is StopReason.WORKER_LOST)
    if stop := next(lost, COMPLETED):
        yield Doubt(stop, stop.reason)
    elif capped := [each for each in log.outcomes if each.capped and each.run.is_required]:
        bounds = format_bounds(capped[0].run.parameters)
        yield Doubt(f"{capped[0].capped} in a required search{f', with {bounds}' * bool(bounds)}", StopReason.STATES)
    elif log.stop.reason is StopReason.VIOLATION:  # that of another phase, which has yet to confirm it
        yield Doubt(log.stop, log.stop.reason)
    elif (stop := log.shortfall) and not log.is_timed:
        yield Doubt(f"{stop} before the required searches finished", stop.reason)


def _refutes(later: Outcome, suspect: Outcome) -> bool:
    """Return whether an outcome shows that the protocol's own network has no violation at the suspect's bounds."""
    run = later.run
    is_roomy = isinstance(run, Search) and not run.any_messages and run.capacity >= suspect.needs
    return is_roomy and later.is_exhaustive and covers(run.parameters, suspect.run.parameters, ())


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


def _fallbacks(log: Log) -> Iterator[str]:
    """Yield a warning for each run that covered less because it was slower or lost a reduction."""
    for outcome in log.outcomes:
        if outcome.result is not None:
            yield from select_warnings(outcome.result.warnings, WarningKind.ENGINE_FALLBACK)
        if (reason := outcome.bounded) and isinstance(outcome.run, Search) and not outcome.run.is_initial:
            place = reason.place if isinstance(reason, TaggedWarning) else None
            yield TaggedWarning(reason, WarningKind.NETWORK_FALLBACK, str(reason), place)


def _gaps(log: Log) -> Iterator[str]:
    """Yield a warning for each part of the required work that did not run."""
    skipped: dict[object, str] = {}
    for number, outcome in enumerate(log.outcomes):
        raised = outcome.run.raises if isinstance(outcome.run, Search) else ""
        if outcome.invalid:  # of the values that were tried for one bound, the last is the lowest
            skipped[raised or number] = outcome.invalid
    yield from skipped.values()
    if capped := [each.capped for each in log.outcomes if each.capped and not each.run.is_required]:
        yield f"{capped[0]} in {len(capped)} of the optional searches at higher bounds; they cover nothing"
    yield from (each.run.shortfall for each in log.outcomes if each.run.shortfall and not each.lacks_native)
