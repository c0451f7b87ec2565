"""The state graphs of the zoo's models, on both engines and against the safety search."""

import pytest

from quorate.checker import ModelFailed, check
from quorate.models.language import Protocol, WeakFairness, eventually
from quorate.models.semantics import System

from ..zoo import ZOO


class Endless(Protocol):
    @eventually
    def never_ends(self) -> bool:
        return False


def summarise(protocol, engine, properties):
    try:
        result = check(protocol, engine=engine, properties=properties, go_on=True, deadlock=not properties)
    except ModelFailed as failed:
        return failed.code, None
    counts = result.distinct_states, result.generated_states, result.depth, result.cut, result.actions
    return counts, (result.properties, [each.trace.moments for each in result.violations])


@pytest.mark.parametrize("name", ZOO)
def test_both_engines_build_the_same_graph(name):
    base = ZOO[name].model
    fairness = tuple(map(WeakFairness, System(base()).step_names()))
    protocol = type(name, (base, Endless), {"fairness": fairness, "__module__": base.__module__})()
    native, reference = (summarise(protocol, engine, ["never_ends"]) for engine in ("auto", "reference"))
    assert native == reference
    assert native[0] == summarise(protocol, "reference", [])[0]
