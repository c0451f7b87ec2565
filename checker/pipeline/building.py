"""The public `Result`, from the log of a check. No other code creates one."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import fields
from typing import Any

from ...models.language import Protocol
from ...models.language.diagnostics import Code, Diagnostic, with_distinct_names
from ...models.language.external import is_external
from ...models.language.limits import declared_limits
from ...models.language.recovery import recovery_goals
from ..core import Result, SearchResult, Violation
from ..core.counterexamples.reconstruction import FailedExplanation
from ..ir.parameter_kinds import find_parameter_kinds
from .diagnosis.explosion import diagnose
from .fallbacks import explain_bounded_network, list_fallbacks, merge_fallback_warnings
from .phases import CheckLog, PhaseKind
from .warning_lines import add_line


def build_result(model: type[Protocol], log: CheckLog) -> Result:
    """Return the result of a check of a model."""
    found = log.result
    deciding = log.deciding
    guarantees = log.guarantees
    parts: dict[str, Any] = {field.name: getattr(found, field.name) for field in fields(SearchResult)}
    if log.ran:
        first = log.ran[0].phase
        checked = {report.goal for report in found.recovery}
        parts["waived"] = first.request.waive if first.kind is PhaseKind.SAFETY else ()
        parts["unchecked_goals"] = tuple(goal.name for goal in recovery_goals(model) if goal.name not in checked)
        parts["fallbacks"] = list_fallbacks(found, log.ran)
        parts["warnings"] = merge_fallback_warnings(found, log.ran)
        parts["bounded"] = explain_bounded_network(found, log.ran)
    parts["warnings"] = (*parts["warnings"], *list_failed_explanations(found.violations))
    parts["warnings"] = with_distinct_names(add_line(warning, model) for warning in parts["warnings"])
    parts["design_limits"] = tuple(sorted(_list_limits(model, log)))
    parts["exceeded"] = log.exceeded
    if guarantees is not None:
        own_log = CheckLog(guarantees.result, commands=guarantees.commands, literals=guarantees.literals)
        parts["guarantees"] = build_result(model, own_log)
    if deciding is not None and deciding.compiled is not None and not found.interrupted:
        try:
            parts["diagnosis"] = diagnose(deciding.plan, deciding.compiled, deciding.result)
        except KeyboardInterrupt:
            parts["interrupted"] = True
    return Result(**parts, follow_up=log.commands.follow_up, passing=log.commands.passing, literals=log.literals)


def list_failed_explanations(violations: Iterable[Violation]) -> Iterator[Diagnostic]:
    """Yield a warning for each internal error that has kept a trace from being explained."""
    for violation in violations:
        for reason in violation.found.why if violation.found else ():
            if isinstance(reason, FailedExplanation):
                yield Diagnostic(reason.expression, Code.INTERNAL_ERROR)


def _list_limits(model: type[Protocol], log: CheckLog) -> frozenset[str]:
    if is_external(model):
        return declared_limits(model)
    return find_parameter_kinds(log.find_program(model)).limits
