"""Design rules: waiving them, and looking for a broken guarantee after one is broken."""

from __future__ import annotations

import time
from dataclasses import replace

from ...models.language import ModelError, Protocol
from ...models.language.errors import suggest_names
from ...models.semantics import System
from ...models.semantics.properties import properties
from ..core import Result
from .budget import guarantee_seconds
from .request import CheckRequest


def select_unwaived(protocol: Protocol, request: CheckRequest) -> tuple[str, ...] | None:
    """Return the properties to check, or None for the default. Raises: `ModelError` unless only rules are waived."""
    if not request.waive:
        return request.properties
    known = properties(System(protocol).shape)
    rules = [each.name for each in known if each.is_rule]
    for name in request.waive:
        if name in (*(request.properties or ()), request.expected):
            raise ModelError("conflicting-options", f"{name} is both waived and selected", instead="remove one of them")
        if name not in rules and any(each.name == name for each in known):
            because = "only a property marked @design_rule can be waived"
            advice = "fix the violation, or select other properties with --property"
            raise ModelError("not-a-design-rule", f"{name} is a guarantee", because=because, instead=advice)
        if name not in rules:
            what = f"{type(protocol).__name__} has no design rule {name}"
            raise ModelError("unknown-design-rule", what, instead=suggest_names(name, rules))
    if request.properties is not None or request.never:
        return request.properties
    return tuple(each.name for each in known if not each.lemma and each.name not in request.waive)


def request_guarantees(request: CheckRequest, result: Result) -> CheckRequest | None:
    """Return the request for the guarantees alone, if automatic bounds stopped at a broken rule with time left."""
    broken = {violation.name for violation in result.violations}
    guarantees = tuple(name for name in result.properties if name not in result.design_rules)
    is_only_rules = broken and broken <= set(result.design_rules) and broken != {request.expected}
    if not (is_only_rules and guarantees and result.coverage) or result.interrupted or request.walks or request.never:
        return None
    seconds = guarantee_seconds(request)
    rest = replace(request, properties=guarantees, waive=(), expected="", deadlock=False)
    return replace(rest, seconds=round(seconds, 1), time_limit=None, since=time.monotonic()) if seconds >= 1 else None
