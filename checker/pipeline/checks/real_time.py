"""The treatment of counterexamples for which no real times exist.

Margins allow some orders of expiry that cannot happen. After one, the last phase searches with exact time, which has
many more states, and decides the check if it finishes.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from functools import partial

from ....models.language import Protocol
from ....models.language.diagnostics import Code, Diagnostic
from ....models.language.protocol import as_instance_of, with_extension
from ....traces import Moment, Trace
from ....traces.replaying.verify import retake
from ....traces.timing.missing_expiries import add_missing_expiries
from ....traces.timing.times import NO_TIMES
from ...core import (
    Doubt,
    LimitExceeded,
    ModelFailed,
    SearchResult,
    Stop,
    StopReason,
    Verdict,
    Violation,
    verify_and_explain,
)
from ...core.results.verdict import restate
from ...semantics import Outcome, State, System
from ...semantics.timers.timing import ExactTime
from ...strategies.exhaustive import aborted_run
from ...strategies.problem import compile_problem
from ..planning.budget import explicit_seconds
from ..planning.commands import NO_COMMANDS
from ..planning.phases import CheckLog, Phase
from ..planning.plan import choose_bounds, in_memory
from ..requests.request import BoundsMode, CheckRequest

EXACT_STATES = 200_000
"""The default limit of a search with exact time and fixed bounds."""

Check = Callable[[Protocol, CheckRequest], CheckLog]


def describe_impossible(trace: Trace) -> str:
    """Say that a counterexample is none, and how to avoid it."""
    text = f"{trace.violated or 'a step'} fails in a run in which {trace.objection}"
    if trace.objection == NO_TIMES:
        text += "; if a process waits several times in a row, start one timer for the sum"
    return text


def _is_impossible(violation: Violation) -> bool:
    return violation.found is not None and violation.found.is_impossible


def repair(violation: Violation) -> Violation:
    """Return the violation with the expiries that real clocks need, if its counterexample only lacks those."""
    trace = violation.found and add_missing_expiries(violation.found)
    if trace is None:
        return violation
    return replace(violation, found=verify_and_explain(trace), shortest=False)


def without_impossible(result: SearchResult, expected: str = "") -> SearchResult:
    """Return a result in which each counterexample without times is a doubt."""
    result = replace(result, violations=tuple(map(repair, result.violations)))
    dropped = list(filter(_is_impossible, result.violations))
    if not dropped:
        return result
    doubts = [
        Doubt(describe_impossible(violation.trace), is_partial=True, trace=violation.trace) for violation in dropped
    ]
    kept = tuple(violation for violation in result.violations if not _is_impossible(violation))
    properties = {**result.properties, **{violation.name: Verdict.INCONCLUSIVE for violation in dropped}}
    result = replace(result, violations=kept, properties=properties)
    if kept:
        warnings = (*result.warnings, *(Diagnostic(doubt.reason, Code.IMPOSSIBLE_TRACE) for doubt in doubts))
        result = replace(result, reason=f"{kept[0].name} is violated", warnings=warnings)
    return restate(result, doubts, expected)


def without_impossible_traces(log: CheckLog, expected: str) -> CheckLog:
    """Apply `without_impossible` to a log, and drop what followed from the counterexamples that it discards."""
    result = without_impossible(log.result, expected)
    if len(result.violations) == len(log.result.violations):
        return replace(log, result=result)
    return replace(log, result=result, guarantees=None, commands=log.commands if result.violations else NO_COMMANDS)


def doubt_impossible_error(protocol: Protocol, request: CheckRequest, error: ModelFailed) -> CheckLog:
    """Return the log of a check that an error without times has ended. Raises: the error, if it has times."""
    error.found = error.found and (add_missing_expiries(error.found) or error.found)
    if error.found is None or not error.found.is_impossible:
        raise error
    reason = describe_impossible(error.found)
    cause = LimitExceeded(Stop(reason, StopReason.VIOLATION))
    run = aborted_run(request.engine, compile_problem(protocol, None), cause)
    return CheckLog(restate(run.result(), [Doubt(reason, trace=error.found)]))


def check_exact_time(protocol: Protocol, phase: Phase, earlier: CheckLog, check: Check) -> CheckLog:
    """Run the phase with exact time. Return its log if it decides the check, and otherwise the `earlier` one."""
    model = type(protocol)
    try:
        log = check(as_instance_of(with_extension(model, ExactTime()), protocol), _limited(phase.request))
    except ModelFailed as error:
        error.found = error.found and _without_zones(error.found, model)
        raise
    exact = log.result
    seconds = earlier.result.elapsed_seconds + log.result.elapsed_seconds
    if exact.verdict is Verdict.INCONCLUSIVE:
        reason = f"{earlier.result.reason}; with exact time, {exact.reason}"
        undecided = replace(earlier.result, reason=reason, interrupted=exact.interrupted, elapsed_seconds=seconds)
        return replace(earlier, result=undecided)
    found = tuple(
        replace(violation, found=violation.found and _without_zones(violation.found, model))
        for violation in exact.violations
    )
    log = replace(log, result=replace(exact, violations=found, elapsed_seconds=seconds))
    return without_impossible_traces(log, phase.request.expected)


def _limited(request: CheckRequest) -> CheckRequest:
    """Return the request for exact time. It runs in memory, and has limits unless the user gave some."""
    request = in_memory(request)
    has_limit = request.walks or request.max_states or request.state_limit or explicit_seconds(request)
    if has_limit or choose_bounds(request) is BoundsMode.AUTOMATIC:
        return request
    return replace(request, state_limit=EXACT_STATES)


def _without_zones(trace: Trace, model: type[Protocol]) -> Trace:
    """Take the steps of a run with exact time on the model itself."""
    system = System(as_instance_of(model, trace.system.protocol))
    moments = []
    state = None
    for moment in trace.moments:
        if moment.state is not None:  # Otherwise it is the last step, and fails.
            tried = retake(system, state, moment.step, partial(_is_like, moment.state))
            assert isinstance(tried, Outcome)
            moment = Moment.of(moment.step, tried)
            state = tried.state
        moments.append(moment)
    return verify_and_explain(replace(trace, system=system, moments=tuple(moments)))


def _is_like(exact: State, state: State) -> bool:
    return (state.network, state.faults) == (exact.network, exact.faults)
