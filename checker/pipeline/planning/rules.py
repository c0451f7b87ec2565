"""Design rules: waiving them, and what follows a broken one: a broken guarantee, or an error.

A change to Raft may break the rule "a server votes once in a term" on purpose. The first search stops at that rule,
which leaves open whether two leaders can result. So a second search checks the guarantees alone, and the user learns
whether to fix the change or to waive the rule.
"""

from __future__ import annotations

import time
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

from ....models.language import ModelError, Protocol
from ....models.language.diagnostics import Code, Diagnostic
from ....models.language.errors import suggest_names
from ....traces import Trace
from ....traces.display.model_values import format_source_path
from ....traces.moments import Kind
from ...core import Doubt, ModelFailed, SearchResult, Verdict, decide
from ...core.failures import amend
from ...semantics import PropertyEvaluator, PropertyFailed, System
from ...semantics.evaluator import violated_properties
from ...semantics.properties import properties
from ..requests.request import CheckRequest
from .budget import guarantee_seconds


def waived_rules(protocol: Protocol, request: CheckRequest) -> tuple[str, ...]:
    """Return the names that a request waives, whether it gives them or waives every rule."""
    if not request.waive_rules:
        return request.waive
    rules = [declared.name for declared in properties(System(protocol).shape) if declared.is_rule]
    return tuple(dict.fromkeys((*request.waive, *rules)))


def select_unwaived(protocol: Protocol, request: CheckRequest) -> tuple[str, ...] | None:
    """Return the properties to check, or None for the default. Raises: `ModelError` unless only rules are waived."""
    if not request.waive:
        return request.properties
    known = properties(System(protocol).shape)
    rules = [declared.name for declared in known if declared.is_rule]
    for name in request.waive:
        if name in (*(request.properties or ()), request.expected):
            raise ModelError("conflicting-options", f"{name} is both waived and selected", instead="remove one of them")
        if name not in rules and any(declared.name == name for declared in known):
            because = "only a property marked @design_rule can be waived"
            advice = "fix the violation, or select other properties with --property"
            raise ModelError("not-a-design-rule", f"{name} is a guarantee", because=because, instead=advice)
        if name not in rules:
            what = f"{type(protocol).__name__} has no design rule {name}"
            raise ModelError("unknown-design-rule", what, instead=suggest_names(name, rules))
    if request.properties is not None or request.never:
        return request.properties
    return tuple(declared.name for declared in known if not declared.lemma and declared.name not in request.waive)


def request_guarantees(request: CheckRequest, result: SearchResult) -> CheckRequest | None:
    """Return the request for the guarantees alone, if automatic bounds stopped at a broken rule with time left."""
    broken = {violation.name for violation in result.violations}
    guarantees = tuple(name for name in result.properties if name not in result.design_rules)
    is_only_rules = broken and broken <= set(result.design_rules) and broken != {request.expected}
    if not (is_only_rules and guarantees and result.coverage) or result.interrupted or request.walks or request.never:
        return None
    seconds = guarantee_seconds(request)
    rest = replace(request, properties=guarantees, waive=(), expected="", deadlock=False)
    if seconds is None:
        return rest
    if seconds < 1:
        return None
    return replace(rest, seconds=round(seconds, 1), time_limit=None, since=time.monotonic())


def find_earlier_violation(error: ModelFailed) -> Trace | None:
    """Return the part of the trace to an error that violates a property, whether or not that one was checked."""
    trace = error.found
    if trace is None or trace.from_anywhere:
        return None
    evaluator = PropertyEvaluator(trace.system)
    before = None
    for number, moment in enumerate(trace.moments):
        if moment.state is None:
            break
        with suppress(PropertyFailed):
            for broken in violated_properties(trace.system, evaluator, before, moment.step, moment.state):
                kind: Kind = "step invariant" if broken.on_step else "invariant"
                return replace(trace, moments=trace.moments[: number + 1], kind=kind, violated=broken.name, why=())
        before = moment.state
    return None


def with_earlier_violation(error: ModelFailed) -> ModelFailed:
    """Return an error that names a property which was violated on the way to it, since that is the likelier cause."""
    earlier = find_earlier_violation(error)
    if earlier is None:
        return error
    return amend(error, suffix=f", after {earlier.violated} was violated at step {earlier.length}")


def describe_later_error(error: ModelError) -> Diagnostic:
    """Return the warning for an error that does not end the check, because it has found a violation."""
    where = f", at {format_source_path(error.place.file)}:{error.place.line}" if error.place else ""
    return Diagnostic(f"the model also raises an error: {error.what}{where}", Code.FAILING_STEP, place=error.place)


def as_undecided(guarantees: Sequence[str], broken: SearchResult, error: ModelFailed) -> SearchResult:
    """Return the result of a search for a broken guarantee that an error ended, given that of the broken rule."""
    result = replace(
        broken,
        properties=dict.fromkeys(guarantees, Verdict.INCONCLUSIVE),
        violations=(),
        warnings=(describe_later_error(error),),
        elapsed_seconds=0.0,
    )
    return decide(result, [Doubt(f"an error ended the search: {error.what}")])
