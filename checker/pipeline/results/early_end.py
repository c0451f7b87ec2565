"""The result of a check that a limit, an interrupt or an internal error has ended after a confirmed violation.

The violation stands, with the best trace so far. A limit, Ctrl-C or SIGTERM gives the warning `unfinished-report` and
status 1, although `watch` ends with 130. An error of the model that only an edited trace has gives `failing-step` and
status 1, and an internal error gives `internal-error` and status 4. An exception of the caller's own `progress`
callback is still raised.
"""

from __future__ import annotations

from dataclasses import replace

from ....models.language import ModelError, Protocol
from ....models.language.diagnostics import Code, Diagnostic
from ....models.language.excuses import describe_internal_error
from ....models.language.external import is_external
from ...core import INTERRUPTED, Doubt, LimitExceeded, SearchResult, Stop, StopReason, decide
from ...core.stages import EXPLAINING, SHRINKING, StageReporter
from ..planning.commands import suggest_commands
from ..planning.phases import CheckLog
from ..planning.plan import plan_searches
from ..planning.rules import describe_later_error
from ..requests.request import CheckRequest

ENDINGS = (Exception, LimitExceeded, KeyboardInterrupt)
"""Everything that can end a check early."""


def keeps_violations(cause: BaseException, stages: StageReporter) -> bool:
    """Return whether a check reports its violations after an exception, instead of raising that.

    A caller's callback may cancel the check. An error of the model counts as such, unless only an edited trace has it.
    """
    if cause is stages.failure:
        return False
    return not isinstance(cause, ModelError) or stages.find_stage_of(cause) in (SHRINKING, EXPLAINING)


def describe_ending(cause: BaseException, stages: StageReporter) -> tuple[Stop, Diagnostic]:
    """Return the reason that an exception gives for the end of a check, and the warning for it."""
    stage = stages.find_stage_of(cause)
    where = f" while {stage}" if stage else ""
    match cause:
        case KeyboardInterrupt():
            stop = Stop(f"{INTERRUPTED}{where}", StopReason.INTERRUPTED)
        case LimitExceeded():
            stop = Stop(f"{cause.stop}{where}", cause.stop.reason)
        case MemoryError():
            stop = Stop(f"memory ran out{where}", StopReason.MEMORY)
        case ModelError():
            return Stop(f"the model raised an error{where}", StopReason.VIOLATION), describe_later_error(cause)
        case _:
            warning = Diagnostic(describe_internal_error(cause, where), Code.INTERNAL_ERROR)
            return Stop(f"an internal error occurred{where}", StopReason.VIOLATION), warning
    return stop, Diagnostic(f"{stop}; the counterexample is the best one so far", Code.UNFINISHED_REPORT)


def end_early(log: CheckLog, request: CheckRequest, cause: BaseException, stages: StageReporter) -> CheckLog:
    """Return a log that has violations, as ended by an exception. An expected violation alone is then no pass."""
    result = log.result
    stop, warning = describe_ending(cause, stages)
    result = replace(
        result,
        reason=f"{result.violations[0].name} is violated; {stop}",
        stop_reason=stop.reason,
        interrupted=result.interrupted or stop.reason is StopReason.INTERRUPTED,
        exhaustive=False,
        warnings=(*result.warnings, warning),
    )
    return replace(log, result=decide(result, [Doubt(stop, stop.reason)], expected=request.expected))


def log_kept_result(protocol: Protocol, request: CheckRequest, result: SearchResult) -> CheckLog:
    """Return the log of a result whose phase did not finish."""
    plan = plan_searches(protocol, request)
    if is_external(protocol):
        from ..checks.external import suggest_node_commands  # other models start sooner without it

        return CheckLog(result, commands=suggest_node_commands(plan, result))
    return CheckLog(result, commands=suggest_commands(plan, request, result))
