"""The default check that follows a pass at the bounds which the user gave.

`check vote.py -p nodes=5` first explores exactly those bounds, with the user's engine, storage and limits. They allow
no crash. So the default check follows, with `nodes` pinned, and finds the bug that needs one.

If both pass, the result has the counts of the first search, and the coverage and the warnings of the default check.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from dataclasses import replace

from ....models.language.diagnostics import Code, Diagnostic
from ...core import INTERRUPTED, Doubt, LimitExceeded, Limits, SearchResult, Stop, StopReason, Verdict, decide
from ...core.results.claims import lead_with
from ...core.watchdog import enforce_time_limit
from ..planning.phases import CheckLog, FirstSearches, PhaseResult
from ..planning.plan import in_memory
from ..requests.request import BoundsMode, CheckRequest

_FOR_ALL_BOUNDS = (
    Code.UNTAKEN_STEP,
    Code.UNTAKEN_LINE,
    Code.UNTAKEN_BRANCH,
    Code.VACUOUS_PROPERTY,
    Code.UNCONFIRMED_PROGRESS,
    Code.UNEXERCISED_HISTORY,
    Code.NO_BYZANTINE_PROCESS,
    Code.BOUNDED_MESSAGES,
    Code.BOUNDED_LOOP,
    Code.UNTESTED_LOOP,
)
"""The warnings that higher bounds may settle. The default check repeats those that they do not."""

Check = Callable[[CheckRequest, FirstSearches], CheckLog]


def continue_check(request: CheckRequest, first: CheckLog, check: Check) -> CheckLog:
    """Return the log of the `first` check and the default one together. Raises: as `check`."""
    if not _is_finished(first.result, request.expected):
        return first
    default = _request_default(request)
    started = time.monotonic()
    try:
        # The default check does its usual work. With the limit in its request, it would use all that time.
        with enforce_time_limit(Limits(seconds=request.time_limit, since=request.since)):
            rest = check(default, _list_passes(first))
    except LimitExceeded as reached:
        log = _cut_short(first, reached.stop, request.expected)
    except KeyboardInterrupt:
        log = _cut_short(first, INTERRUPTED, request.expected)
    else:
        log = _join(first, rest, request.expected)
    seconds = first.result.elapsed_seconds + time.monotonic() - started
    return replace(log, result=replace(log.result, elapsed_seconds=seconds))


def _is_finished(result: SearchResult, expected: str) -> bool:
    """Return whether a check has ended neither at a limit nor at an unexpected violation."""
    if result.interrupted or any(violation.name != expected for violation in result.violations):
        return False
    return not result.doubts or result.stop_reason in (StopReason.COMPLETED, StopReason.VIOLATION)


def _request_default(first: CheckRequest) -> CheckRequest:
    """Return the same question without the options that apply to the first search alone."""
    request = replace(in_memory(first), engine="auto", max_depth=None, max_states=None, time_limit=None, since=None)
    if first.disk:  # the limit then only says when to spill
        request = replace(request, memory_limit=None)
    return replace(
        request, bounds=BoundsMode.AUTOMATIC, network=None, is_first=False, preset=False, explicit=first.pinned
    )


def _list_passes(first: CheckLog) -> FirstSearches:
    safety = temporal = None
    for finished in first.ran:
        result = finished.result
        if finished.phase.temporal:
            temporal = result
        elif finished.phase.searches and result.verdict is Verdict.HOLDS and safety is None:
            safety = replace(result, warnings=(), draw=None)
    return FirstSearches(safety, temporal)


def _cut_short(first: CheckLog, stop: Stop, expected: str) -> CheckLog:
    doubt = Doubt(f"{stop} before the required searches finished", stop.reason)
    return replace(first, result=decide(first.result, [doubt], expected=expected))


def _join(first: CheckLog, rest: CheckLog, expected: str) -> CheckLog:
    known = {violation.name for violation in first.result.violations}
    if any(violation.name not in known for violation in rest.result.violations):
        is_unexpected = any(violation.name != expected for violation in rest.result.violations)
        if is_unexpected or not _has_lasting_doubt(first):
            result = rest.result.with_violations(first.result.violations)
            warnings = _join_warnings([warning for warning in first.result.warnings if warning.run], result.warnings)
            return replace(rest, result=replace(result, warnings=warnings))
    if _has_lasting_doubt(first):
        return first
    warnings = _join_warnings(first.result.warnings, rest.result.warnings)
    if first.result.doubts:
        return replace(rest, result=replace(rest.result, warnings=warnings))
    result = replace(_join_passes(first.result, rest.result, expected), warnings=warnings)
    commands = first.commands if result.violations else rest.commands
    ran = *first.ran, *rest.ran
    literals = tuple(dict.fromkeys((*first.literals, *rest.literals)))
    return replace(first, result=result, ran=ran, commands=commands, literals=literals, exceeded=rest.exceeded)


def _has_lasting_doubt(first: CheckLog) -> bool:
    """Return whether the first check is undecided for a reason that higher bounds cannot remove."""
    return bool(first.result.doubts) and (not first.ran or any(map(_stays_undecided, first.ran)))


def _stays_undecided(finished: PhaseResult) -> bool:
    if finished.phase.temporal:  # the default check takes over its result
        return False
    return not all(doubt.is_vacuity or doubt.lacks_progress for doubt in finished.result.doubts)


def _join_warnings(first: Sequence[Diagnostic], rest: Sequence[Diagnostic]) -> tuple[Diagnostic, ...]:
    kept = []
    for warning in first:
        is_repeated = any(other.name == warning.name and (other.run or not warning.run) for other in rest)
        if not is_repeated and warning.code not in _FOR_ALL_BOUNDS:
            kept.append(warning)
    return *kept, *rest


def _join_passes(first: SearchResult, rest: SearchResult, expected: str) -> SearchResult:
    """Return the `first` pass with what the default check has covered, and with its doubts."""
    violated = {violation.name: Verdict.VIOLATED for violation in first.violations}
    result = replace(
        first,
        coverage=rest.coverage and lead_with(rest.coverage, rest, first),
        properties={**first.properties, **rest.properties, **violated},
        actions={**rest.actions, **{name: times for name, times in first.actions.items() if times}},
        recovery=first.recovery or rest.recovery,
        temporal=rest.temporal or first.temporal,
        faults=rest.faults or first.faults,
        interrupted=rest.interrupted,
    )
    if rest.doubts:
        result = replace(result, exhaustive=rest.exhaustive, stop_reason=rest.stop_reason)
    return decide(result, rest.doubts, expected=expected)
