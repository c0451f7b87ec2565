"""The counterexamples of searches on several threads, with a second pass and without one."""

from itertools import product

from quorate.checker import Limits, check

from ...native.packed.forcing import spread
from ..differential import MismatchError
from .oracle.search import MAX_STATES
from .oracle.system import attempt, marked


def compare_paths(case, bounds):
    """Require the reference engine's traces and counts, and for an invariant the oracle's least number of steps."""
    limits = Limits() if case.truth(bounds).exhaustive else Limits(states=2 * MAX_STATES)
    for is_symmetric, go_on in product((True, False), repeat=2):
        options = {"limits": limits, "symmetry": is_symmetric, "go_on": go_on}
        expected = check(case.model(**bounds), engine="reference", exactly=True, **options)
        for keeps_order in (True, False):
            with spread(keeps_order=keeps_order):
                result = check(case.model(**bounds), engine="native", threads=3, exactly=True, **options)
            case.confirm(result)
            if _outline(result) != _outline(expected):
                raise MismatchError("another path or count", f"{_outline(result)} instead of {_outline(expected)}")
            _confirm_lengths(case, bounds, result)
    return result.verdict.value


def _outline(result):
    paths = {found.name: [moment.step for moment in found.trace.moments] for found in result.violations}
    return result.distinct_states, result.generated_states, paths


def _confirm_lengths(case, bounds, result):
    if result.parameters != case.model(**bounds).parameters:
        return
    lengths = _find_least_lengths(case, bounds)
    for violation in result.violations:
        if violation.kind == "invariant" and lengths.get(violation.name, violation.length) != violation.length:
            raise MismatchError("not a shortest trace", f"{violation.length} steps, not {lengths[violation.name]}")


def _find_least_lengths(case, bounds):
    """Return the steps to the first state of the oracle's search that violates each invariant."""
    system = case.system_class(case.plain, bounds)
    invariants = [*system.model.invariants, *marked(system.model, "invariant")]
    depths, lengths = {None: -1}, {}
    for state, (parent, _) in case.truth(bounds).parents.items():
        depths[state] = depths[parent] + 1
        for invariant in invariants:
            if not attempt(invariant, system.view(state)):
                lengths.setdefault(invariant.__name__, depths[state])
    return lengths
