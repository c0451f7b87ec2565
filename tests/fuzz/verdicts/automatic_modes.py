"""The modes that run the default check."""

from unittest.mock import patch

from quorate.checker import check_for
from quorate.checker.core import Verdict
from quorate.checker.runtime.meter import STEP_SECONDS
from quorate.checker.strategies.auto_bounds import extended_budget, initial, lean

from ...budgets import nothing
from ..differential import MismatchError
from .claims import modes as claims


def automatic(case, _):
    """Run the default check, with lower limits for each run.

    It must miss no violation within the printed bounds or in a dropped search. If it says *complete*, no higher bound
    may add states.
    """
    result = check_for(case.model(), recovery=False, threads=1)
    case.confirm(result)
    claims.confirm_claim(case, result)
    if result.verdict is Verdict.HOLDS and result.coverage.complete:
        _confirm_complete(case, result)
        return "holds, complete"
    return result.verdict.value


def with_lean_bounds(case, bounds):
    """Check as if the model were large enough for lean bounds. Their rows are claims like any others."""
    with patch.object(lean.LeanRuns, "is_needed", lambda *_: True):
        return automatic(case, bounds)


def starved(case, _):
    """Check with so little work that the declared bounds need overtime, or are too large even for that.

    There must be no violation at the lower bounds that are said to pass.
    """
    seconds = STEP_SECONDS * len(case.truth({}).states) / 4
    with (
        patch.object(initial, "INITIAL_SECONDS", seconds),
        patch.object(initial, "SHORT_TURN_SECONDS", seconds),
        patch.object(initial, "FIRST_ATTEMPT_SECONDS", seconds),
        patch.object(initial, "SECOND_ATTEMPT_SECONDS", 2 * seconds),
        patch.object(extended_budget, "INITIAL_SECONDS", seconds),
        patch.object(extended_budget, "EXTENDED_SECONDS", seconds * (1000 if len(case.source) % 2 else 2)),
        # With their usual work, these runs would leave no bug of so small a model for the overtime.
        patch.object(lean.LeanRuns, "_go_deep", nothing),
    ):
        result = check_for(case.model(), recovery=False, threads=1)
    case.confirm(result)
    claims.confirm_claim(case, result)
    coverage = result.coverage
    if coverage.passes_with is not None and not result.violations:
        case.confirm_pass(coverage.passes_with, "untrue lower bounds")
        return "too large, passes below"
    if coverage.has_extended_budget:
        return f"{result.verdict.value} after overtime"
    return result.verdict.value


def _confirm_complete(case, result):
    """Confirm that higher bounds add no states, apart from the constants that the result lists."""
    names = [name for name in case.numbers if name not in result.coverage.fixed]
    for bounds in case.higher(result.parameters, names):
        case.confirm_pass(bounds, "untrue complete")
    names = [name for name in names if type(result.parameters[name]) is int]
    truth = case.truth(result.parameters)
    for bounds in case.higher(result.parameters, names) if truth.exhaustive else ():
        if len(case.truth(bounds).states) > len(truth.states):
            raise MismatchError("untrue complete, misses states", f"{result.parameters} has fewer than {bounds}")
