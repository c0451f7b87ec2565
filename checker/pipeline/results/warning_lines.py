"""The source lines of the steps, properties and goals that warnings are about."""

from __future__ import annotations

from ....models.language import Place, Protocol
from ....models.language.diagnostics import Code, Diagnostic
from ....models.language.errors import place_of
from ....models.language.protocol import cluster_classes

_ABOUT_METHODS = (
    Code.UNTAKEN_STEP,
    Code.VACUOUS_PROPERTY,
    Code.PARTIAL_RECOVERY,
    Code.RECOVERY_NEEDS_HEADROOM,
    Code.PARTIAL_TEMPORAL,
    Code.BOUNDED_LASSO,
    Code.BOUNDED_LOOP,
    Code.UNTESTED_LOOP,
)


def add_line(warning: Diagnostic, model: type[Protocol]) -> Diagnostic:
    """Give a warning about a method the line of that method, unless it has a better one."""
    if warning.place is not None or warning.code not in _ABOUT_METHODS:
        return warning
    return warning.changed(place=_locate_method(model, warning.subject))


def _locate_method(model: type[Protocol], title: str) -> Place | None:
    cluster, _, name = title.rpartition(".")
    owner = cluster_classes(model).get(cluster) if cluster else model
    listed = {function.__name__: function for function in (*model.invariants, *model.step_invariants)}
    method = getattr(owner, name, None) or listed.get(title)
    return place_of(method) if callable(method) else None
