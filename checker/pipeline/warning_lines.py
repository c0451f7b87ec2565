"""The source lines of the steps, properties and goals that warnings are about."""

from __future__ import annotations

from dataclasses import replace

from ...models.language import Place, Protocol
from ...models.language.diagnostics import Code, Diagnostic
from ...models.language.errors import place_of
from ...models.language.protocol import cluster_classes
from ..core import Result

_ABOUT_METHODS = (
    Code.UNTAKEN_STEP,
    Code.VACUOUS_PROPERTY,
    Code.PARTIAL_RECOVERY,
    Code.RECOVERY_NEEDS_HEADROOM,
    Code.PARTIAL_TEMPORAL,
    Code.BOUNDED_LASSO,
)


def with_warning_lines(result: Result, model: type[Protocol]) -> Result:
    """Give each warning about a method the line of that method, unless it has a better one."""
    warnings = []
    for warning in result.warnings:
        place = warning.place
        if place is None and warning.code in _ABOUT_METHODS:
            place = _locate_method(model, warning.subject)
        warnings.append(Diagnostic(warning, warning.code, warning.subject, place))
    return replace(result, warnings=tuple(warnings))


def _locate_method(model: type[Protocol], title: str) -> Place | None:
    cluster, _, name = title.rpartition(".")
    owner = cluster_classes(model).get(cluster) if cluster else model
    listed = {function.__name__: function for function in (*model.invariants, *model.step_invariants)}
    method = getattr(owner, name, None) or listed.get(title)
    return place_of(method) if callable(method) else None
