"""The modes that check recovery goals."""

from unittest.mock import patch

from quorate.checker import check, check_for
from quorate.checker.core import Verdict
from quorate.checker.engines.native.tables import passes
from quorate.checker.strategies.recovery import machine_code

from ..differential import MismatchError
from .recovery.claims import confirm_goals
from .search_modes import check_exactly
from .work import brief_goal_checks


def recovery(case, bounds, any_messages=False):
    """Check the recovery goals at fixed bounds. `recovery/claims.py` has the rules for their verdicts."""
    result = check_exactly(case, bounds, recovery=True, any_messages=any_messages)
    return confirm_goals(case, result)


def native_recovery(case, bounds):
    """Check the recovery goals in machine code from the first state."""
    with patch.object(machine_code, "REFERENCE_WORK", 0):
        result = check_exactly(case, bounds, "native", recovery=True, symmetry=len(case.source) % 2 == 0)
    return confirm_goals(case, result)


def listed_recovery(case, bounds):
    """Check the states of a listing, if the reference engine gets through them. Half of the traces are its paths.

    The verdict and the number of start states must be those of the reference engine.
    """
    expected = check_exactly(case, bounds, recovery=True, any_messages=True)
    if expected.verdict is Verdict.INCONCLUSIVE:
        return expected.verdict.value
    with patch.object(passes, "MAX_SHORTEST_TRACE_STATES", len(case.source) % 2 * passes.MAX_SHORTEST_TRACE_STATES):
        result = check(case.model(**bounds), exactly=True, engine="native", threads=1, recovery=True, any_messages=True)
    case.confirm(result)
    if result.verdict is not expected.verdict:
        raise MismatchError("listing, another verdict", f"{result.verdict}, but {expected.verdict} without it")
    counts = [[report.states for report in each.recovery] for each in (result, expected)]
    if result.verdict is Verdict.HOLDS and counts[0] != counts[1]:
        raise MismatchError("listing, other states", f"{counts[0]}, but {counts[1]} without it")
    return confirm_goals(case, result)


def automatic_recovery(case, _):
    """Check the goals alone, with the raised bounds and the walks of a default check."""
    result = check_for(case.model(), properties=[goal.__name__ for goal in case.goals], threads=1)
    return confirm_goals(case, result, is_automatic=True)


def brief_automatic_recovery(case, bounds):
    """Run `automatic_recovery` on the reference engine, with less work."""
    with brief_goal_checks():
        return automatic_recovery(case, bounds)
