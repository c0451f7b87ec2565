"""Reviews: the warnings and doubts about a result that depend on more than one search saw.

A review reads `Evidence` and yields remarks. Only `review` applies them, so no review can remove a warning or a doubt.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import replace

from ....models.language.diagnostics import Diagnostic
from ...core import Coverage, Doubt, SearchResult, decide
from .any_operations import check_any_operations
from .assumptions import find_unfair_assumptions
from .caveats import list_caveats, list_real_code_caveats, list_recovery_caveats
from .evidence import Evidence, Occasion, Remark
from .hints import find_unusual_bounds
from .idle_faults import find_idle_faults
from .progress import find_missing_progress
from .vacuity import find_vacuous_formulas, find_vacuous_properties

REVIEWS: dict[Callable[[Evidence], Iterable[Remark]], Occasion] = {
    find_missing_progress: Occasion.MAIN_SEARCH,
    find_unfair_assumptions: Occasion.MAIN_SEARCH,
    find_vacuous_formulas: Occasion.LONE_TEMPORAL,
    find_idle_faults: Occasion.MAIN_SEARCH | Occasion.LONE_TEMPORAL,
    list_caveats: Occasion.FIRST_SEARCH | Occasion.MAIN_SEARCH | Occasion.LONE_TEMPORAL,
    list_real_code_caveats: Occasion.REAL_CODE,
    list_recovery_caveats: Occasion.GOAL,
    check_any_operations: Occasion.PASS,
    find_vacuous_properties: Occasion.PASS,
    find_unusual_bounds: Occasion.VIOLATION,
}
"""Every review, in the order of its warnings. Most look only at a pass, so those that can doubt one come first."""


def review(occasion: Occasion, evidence: Evidence) -> SearchResult:
    """Return the result of some evidence with the remarks of each review for this occasion."""
    result = evidence.result
    for find_remarks, occasions in REVIEWS.items():
        if occasion in occasions:
            result = _apply(find_remarks(replace(evidence, result=result)), result, evidence.plan.ignored)
    return result


def _apply(remarks: Iterable[Remark], result: SearchResult, expected: str) -> SearchResult:
    doubts = []
    for remark in remarks:
        match remark:
            case Diagnostic():
                result = replace(result, warnings=(*result.warnings, remark))
            case Doubt():
                doubts.append(remark)
            case Coverage():
                result = replace(result, coverage=remark)
            case SearchResult():
                assert remark.violations
                return remark
            case _:
                result = replace(result, interrupted=True)
    return decide(result, doubts, expected=expected) if doubts else result
