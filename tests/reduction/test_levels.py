"""Each level of the unbounded network has the executions of the next, on generated protocols."""

from __future__ import annotations

import re

import pytest
from hypothesis import assume, given
from hypothesis import strategies as st

from quorate.checker import Limits, check, replay
from quorate.checker.core import Options, Problem, symmetry_of
from quorate.checker.core.reduction.dead_messages import SecondCopy
from quorate.checker.frontend import compile_model
from quorate.checker.reduction.abstraction import abstract_network
from quorate.checker.reduction.builder import build_reduction
from quorate.checker.semantics import PropertyEvaluator, System
from quorate.checker.strategies.exhaustive import explore
from quorate.checker.strategies.problem import CompiledProblem
from quorate.checker.strategies.unbounded_network import on_network

from ..examples import examples
from ..support.expression_models import load
from .searching import control_states, run_search
from .tables import tables

CLASSES = frozenset({"M0", "M1", "M2"})

HANDLER = """
    @receive
    def on_m{0}(self, m: M{0}, sender: Ref[Node]) -> None:
        self.on_m({0}, sender)
"""

RESET = """
    @restart
    def reconnect(self) -> None:
        for peer in self.peers:
            self.disconnect(peer)
"""


def generate(folder, seed, network):
    """Return a protocol of `tables` on another network, with a message class for each kind."""
    source = tables(seed).source().replace("MessageSet()", network).replace("cluster(3)", "cluster(2)")
    source = source.replace("Cluster, Crash,", "Bag, Cluster, Crash, Fifo, restart, sync,")
    classes = "".join(f"@message\nclass {name}:\n    pass\n\n\n" for name in sorted(CLASSES))
    source = re.sub(r"@message\nclass M:\n.*\n\n\n", classes, source)
    source = re.sub(r"\bM\((\d)\)", r"M\1()", source).replace("m.kind", "kind")
    handlers = "".join(map(HANDLER.format, range(3))) + RESET * ("Fifo" in network and seed % 2)
    source = source.replace("\n    @receive\n    def on_m(self, m: M,", handlers + "\n    def on_m(self, kind: int,")
    counter = "class Node(Process):\n    acts: Annotated[int, Range(0, 2)] = durable(0)"
    source = source.replace("class Node(Process):", counter)
    source = source.replace(
        "to != self.id)\n", f"to != self.id and self.acts < {1 + (seed % 4 < 2)})\n        self.acts += 1\n"
    )
    if seed % 3 == 0:
        source = re.sub(r"( +)self\.send", r"\1sync(self)\n\1self.send", source)
    return load(folder, source).Drawn()


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return tmp_path_factory.mktemp("levels")


def plain_states(protocol):
    """Return the control states of a search without any reduction, or None if there are too many."""
    system = System(protocol)
    explorer = run_search(Problem(system, PropertyEvaluator(system, ()), symmetry_of(system, (), False)), states=1500)
    return control_states(explorer) if explorer.statistics.complete else None


def abstract_problem(protocol, consumed):
    abstract = abstract_network(protocol, consumed)
    program, system = on_network(compile_model(protocol), type(abstract)), System(abstract)
    evaluator = PropertyEvaluator(system, ())
    reduction = build_reduction(program, system, evaluator)
    return CompiledProblem(program, Problem(system, evaluator, symmetry_of(system, (), False), reduction), ())


def consuming(search, protocol, consumed=CLASSES):
    """Return the classes that can stay consumed, and what the search then returns."""
    try:
        return consumed, search(abstract_problem(protocol, consumed))
    except SecondCopy as copy:
        return consuming(search, protocol, consumed - {copy.message})


def reduced_states(compiled):
    explorer = run_search(compiled.problem, states=1500)
    assume(explorer.statistics.complete)
    return control_states(explorer)


@examples(50)
@given(st.integers(0, 10**6))
def test_both_levels_contain_the_states_of_a_fifo(folder, seed):
    protocol = generate(folder, seed, "Fifo(capacity=2)")
    own = plain_states(protocol)
    assume(own is not None)
    _, second = consuming(reduced_states, protocol)
    assert own <= second <= reduced_states(abstract_problem(protocol, frozenset()))


@examples(50)
@given(st.integers(0, 10**6))
def test_the_second_level_equals_a_bag_that_merges_copies(folder, seed):
    protocol = generate(folder, seed, "Bag(copies=1)")
    own = plain_states(protocol)
    assume(own is not None)
    assert consuming(reduced_states, protocol) == (CLASSES, own)


@examples(50)
@given(st.integers(0, 10**6))
def test_the_second_level_contains_a_bag_that_counts_copies(folder, seed):
    protocol = generate(folder, seed, "Bag()")
    own = plain_states(protocol)
    assume(own is not None)
    consumed, second = consuming(reduced_states, protocol)
    assert own == second if consumed == CLASSES else own <= second


@examples(10)
@given(st.integers(0, 10**6), st.sampled_from(["Bag(copies=1)", "Bag()", "Fifo()"]))
def test_the_engines_agree_on_the_second_level(folder, seed, network):
    protocol = generate(folder, seed, network)
    consumed, states = consuming(reduced_states, protocol)
    for limits in (Limits(), Limits(states=10**6)):  # the sweep, and the breadth-first search
        result = explore("native", abstract_problem(protocol, consumed), Options(limits, threads=1, brief=True))
        assert (result.exhaustive, result.distinct_states) == (True, len(states))
    if consumed != CLASSES:
        with pytest.raises(SecondCopy):
            explore("native", abstract_problem(protocol, CLASSES), Options(threads=1, brief=True))


@examples(40)
@given(st.integers(0, 10**6), st.sampled_from(["Fifo(capacity=2)", "Bag(capacity=3)"]))
def test_no_level_loses_or_invents_a_violation(folder, seed, network):
    protocol, limits = generate(folder, seed, network), Limits(states=1500)
    own = check(protocol, go_on=True, exactly=True, engine="reference", limits=limits)
    result = check(protocol, go_on=True, any_messages=True, engine="reference", limits=limits, exactly=True)
    assume(own.exhaustive and result.exhaustive)
    assert {each.name for each in own.violations} <= {each.name for each in result.violations}
    for violation in result.violations:
        assert type(type(violation.trace.system.protocol).network) is type(type(protocol).network)
        assert replay(violation.trace, type(violation.trace.system.protocol)).outcome == "reproduced"
