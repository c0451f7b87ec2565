"""The public `Result`, from the log of a check. No other code creates one."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import fields, replace

from ....models.language import Protocol
from ....models.language.diagnostics import Code, Diagnostic, with_distinct_names
from ....models.language.external import is_external
from ....models.language.limits import declared_limits
from ....models.language.recovery import recovery_goals
from ...core import Result, SearchResult, Violation
from ...core.counterexamples.reconstruction import FailedExplanation
from ...core.results.verdict import settle
from ...parameters import describe_parameters
from ..diagnosis.explosion import diagnose
from ..planning.phases import CheckLog, PhaseKind
from .fallbacks import explain_bounded_network, list_fallbacks, merge_fallback_warnings
from .warning_lines import add_line


def build_result(model: type[Protocol], log: CheckLog, expected: str = "", *, is_stopped: bool = False) -> Result:
    """Return the result of a check of a model, which may have `expected` the violation of a property."""
    found = log.result
    result = _extend(found)
    warnings: Sequence[Diagnostic] = found.warnings
    if log.ran:
        first = log.ran[0].phase
        checked = {report.goal for report in found.recovery}
        warnings = merge_fallback_warnings(found, log.ran)
        result = replace(
            result,
            waived=first.request.waive if first.kind is PhaseKind.SAFETY else (),
            unchecked_goals=tuple(goal.name for goal in recovery_goals(model) if goal.name not in checked),
            fallbacks=list_fallbacks(found, log.ran),
            bounded=explain_bounded_network(found, log.ran),
        )
    warnings = (*warnings, *list_failed_explanations(found.violations))
    result = replace(
        result,
        warnings=with_distinct_names(add_line(warning, model) for warning in warnings),
        # If a limit has stopped the check, the translation may be what took too long, and must not start again.
        design_limits=tuple(sorted(declared_limits(model) if is_stopped else _list_limits(model, log))),
        exceeded=log.exceeded,
        follow_up=log.commands.follow_up,
        passing=log.commands.passing,
        literals=log.literals,
    )
    result = settle(result, expected)
    if (guarantees := log.guarantees) is not None:
        own_log = CheckLog(guarantees.result, commands=guarantees.commands, literals=guarantees.literals)
        result = replace(result, guarantees=build_result(model, own_log))
    deciding = log.deciding
    if deciding is None or deciding.compiled is None or found.interrupted:
        return result
    try:
        return replace(result, diagnosis=diagnose(deciding.plan, deciding.compiled, deciding.result))
    except KeyboardInterrupt:
        return replace(result, interrupted=True)


def _extend(found: SearchResult) -> Result:
    """Return a result with the fields of its base class as they are. mypy checks every change to it."""
    return Result(**{field.name: getattr(found, field.name) for field in fields(SearchResult)})


def list_failed_explanations(violations: Iterable[Violation]) -> Iterator[Diagnostic]:
    """Yield a warning for each internal error that has kept a trace from being explained."""
    for violation in violations:
        if violation.found is None:
            continue
        for reason in violation.found.why:
            if isinstance(reason, FailedExplanation):
                yield Diagnostic(reason.expression, Code.INTERNAL_ERROR)


def _list_limits(model: type[Protocol], log: CheckLog) -> frozenset[str]:
    if is_external(model):
        return declared_limits(model)
    return describe_parameters(log.find_program(model)).limits
