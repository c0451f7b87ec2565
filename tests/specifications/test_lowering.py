"""Generated functions do what the user's methods do in CPython, and a refinement has a naive search's verdict."""

from itertools import product

import pytest

from quorate.checker import check
from quorate.checker.semantics import System
from quorate.models.language.decorators import Disabled
from quorate.models.language.refinement import refinements_of

from ..support.reachability import reachable, successors
from ..tiers import thin
from .generated import load_source, write_source

FIELDS = ("count", "holder", "items", "groups", "marks")


def fields_of(protocol):
    return tuple(getattr(protocol, name) for name in FIELDS)


def run_method(system, state, action, arguments):
    protocol = system.new_view().load(state)
    try:
        getattr(protocol, action)(*arguments)
    except Disabled:
        return None
    return fields_of(protocol)


def compare_functions(module):
    system, steps = System(module.Spec()), refinements_of(module.Same)["is_spec"].links.steps
    for state, action, arguments in product(reachable(system, 25), ("first", "second"), product("ab", range(3))):
        model = system.new_view().load(state)
        before = fields_of(model)
        assert steps[action].function(model, before, *arguments) == run_method(system, state, action, arguments)
        assert before == fields_of(system.new_view().load(state))


@thin(sample=16)
@pytest.mark.parametrize("seed", range(40))
def test_a_generated_function_does_what_the_method_does(seed, tmp_path):
    compare_functions(load_source(write_source(seed), tmp_path / "generated.py"))


def refines_naively(module):
    """Take the steps of `Other` without its mapping, and look each up among those of the specification."""
    spec = System(module.Spec())
    model = System(type("Unmapped", (module.Spec,), {"second": module.Other.second, "__module__": module.__name__})())
    return all(set(successors(model, state)) <= {state, *successors(spec, state)} for state in reachable(model))


@thin(sample=1)
@pytest.mark.parametrize("seed", range(6))
def test_machine_code_has_the_verdict_of_a_naive_search(seed, tmp_path):
    module = load_source(write_source(seed), tmp_path / "generated.py")
    same = check(module.Same(), engine="native", exactly=True)
    assert (same.violations, same.distinct_states) == ((), len(reachable(System(module.Spec()))))
    assert (not check(module.Other(), engine="native", exactly=True).violations) == refines_naively(module)
