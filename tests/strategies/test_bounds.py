"""Parameter roles, bound widening and the order in which bounds are raised."""

from __future__ import annotations

import math
from dataclasses import replace
from itertools import islice
from random import Random

import pytest

from quorate.checker.core.runs import Outcome, Search, covers
from quorate.checker.frontend import compile_model
from quorate.checker.parameters import ParameterRole, describe_parameters
from quorate.checker.runtime.meter import Cost
from quorate.checker.strategies.auto_bounds.raising import CHEAP_SECONDS, TINY_SEARCH, raise_bounds
from quorate.checker.strategies.bounds import adjust
from quorate.checker.strategies.bounds.facts import Bounds
from quorate.checker.strategies.bounds.frontier import build_scope
from quorate.models.language import Protocol
from quorate.models.paxos.flexible_paxos import FlexiblePaxos
from quorate.models.raft import Raft

from .models import Climb, Forgetful, Ladders, Quorums, Replaceable, Tuned
from .plans import ended, runs_of


def make_bounds(protocol: Protocol) -> Bounds:
    return Bounds.of(compile_model(protocol), protocol)


def test_raft_parameter_roles() -> None:
    assert describe_parameters(compile_model(Raft())).roles == {
        "servers": ParameterRole.CLUSTER,
        "terms": ParameterRole.BOUND,
        "entries": ParameterRole.BOUND,
        "requests": ParameterRole.BOUND,
        "values": ParameterRole.SYMBOLS,
        "batch": ParameterRole.BOUND,
        "messages": ParameterRole.CAPACITY,
        "crashes": ParameterRole.FAULTS,
        "duplicates": ParameterRole.FAULTS,
    }


def test_protocol_constants_are_fixed_but_not_a_cluster_that_they_do_not_count() -> None:
    assert make_bounds(Quorums()).fixed == ("quorum",)
    assert set(make_bounds(Tuned()).fixed) == {"quorum", "weight"}


def test_untolerated_faults_are_not_raised() -> None:
    bounds = make_bounds(Replaceable())
    assert bounds.roles["losses"] is ParameterRole.HARM
    assert bounds.raisable == ("crashes", "voters")
    assert adjust.widen(bounds)["losses"] == 0


def test_derived_parameters_follow_the_cluster_size() -> None:
    bounds = make_bounds(FlexiblePaxos())
    assert bounds.declared["quorum_one"] == 2
    raised = adjust.increase(bounds, bounds.declared, "acceptors")
    assert (raised["acceptors"], raised["quorum_one"], raised["quorum_two"]) == (3, 3, 1)


def test_raising_to_invalid_bounds_changes_nothing() -> None:
    bounds = make_bounds(Quorums(voters=3))
    assert adjust.increase(bounds, bounds.declared, "voters") == bounds.declared
    assert adjust.increase(bounds, bounds.declared, "crashes") == {**bounds.declared, "crashes": 1}


def test_wider_bounds_never_decrease_and_sampling_is_seeded() -> None:
    bounds = make_bounds(Raft())
    samples = [adjust.sample(bounds, Random(seed)) for seed in range(20)]
    assert adjust.widen(bounds)["crashes"] == 1
    assert all(
        parameters[name] >= bounds.declared[name]
        for parameters in (adjust.widen(bounds), *samples)
        for name in bounds.declared
    )
    assert samples == [adjust.sample(bounds, Random(seed)) for seed in range(20)]
    assert len({tuple(parameters.values()) for parameters in samples}) > 10


def test_widening_order_is_wide_then_even_then_wider() -> None:
    bounds = make_bounds(Raft(servers=3))
    wide, even, wider = islice(adjust.widenings(bounds, Random(0)), 3)
    assert [parameters["servers"] for parameters in (wide, even, wider)] == [3, 4, 3]
    assert [parameters["crashes"] for parameters in (wide, even, wider)] == [1, 1, 2]
    assert [parameters["terms"] - bounds.declared["terms"] for parameters in (wide, even, wider)] == [1, 0, 2]
    # a broadcast needs capacity for the extra server
    assert even["messages"] > 2 * bounds.declared["messages"]


def test_even_widening_is_skipped_without_clusters() -> None:
    bounds = make_bounds(Climb())
    assert [parameters["height"] for parameters in islice(adjust.widenings(bounds, Random(0)), 2)] == [3, 4]


def raised(protocol, answer, seconds=2.0):
    """Return the values of the parameters in each search that raises a bound."""
    start = ended(Search(protocol.parameters, ""), cut=protocol.parameters)
    runs = runs_of(raise_bounds(make_bounds(protocol), start, seconds), answer)
    return [tuple(run.parameters.values()) for run in runs]


def test_bounds_are_raised_until_none_prunes_a_step() -> None:
    assert raised(Climb(), lambda run: ended(run, cut=["height"] * (run.parameters["height"] < 8))) == [(4,), (8,)]


def test_bounds_of_a_larger_search_rise_in_turn_until_the_budget_is_spent() -> None:
    def answer(run):
        return ended(run, TINY_SEARCH, cut=run.parameters)

    assert raised(Ladders(), answer, seconds=0.21) == [(4, 1), (4, 2), (5, 2), (5, 3)]


def cheaply_raised(names, seconds):
    """Return the values in each search of a series by cost, if a search takes `seconds(parameters)`."""

    def answer(run):
        return replace(ended(run, TINY_SEARCH, cut=run.parameters), cost=Cost(seconds(**run.parameters)))

    series = raise_bounds(make_bounds(Ladders()), answer(Search(Ladders().parameters, "")), CHEAP_SECONDS, (), names)
    return [tuple(run.parameters.values()) for run in runs_of(series, answer)]


def test_a_bound_rises_alone_until_the_measured_growth_predicts_a_costly_search() -> None:
    assert cheaply_raised(["width"], lambda height, width: 0.01 * 3**width) == [(2, 2), (2, 3)]
    assert cheaply_raised(["width"], lambda height, width: 0.01)[-1] == (2, 13)
    assert cheaply_raised(["width"], lambda height, width: 1.0) == []
    assert cheaply_raised(["height", "width"], lambda height, width: 0.1)[:3] == [(3, 1), (3, 2), (4, 2)]


@pytest.mark.parametrize("fails", [lambda run: ended(run, exhaustive=False), lambda run: Outcome(run, invalid="no")])
def test_a_failed_doubling_is_followed_by_single_steps(fails) -> None:
    def answer(run):
        return ended(run, cut=run.parameters) if run.parameters["height"] < 4 else fails(run)

    assert raised(Climb(), answer) == [(4,), (3,), (4,)]


def test_only_the_users_time_buys_an_even_cluster_and_only_once() -> None:
    def answer(run):
        return ended(run, exhaustive=not run.parameters["crashes"])

    assert raised(Forgetful(voters=3), answer) == [(3, 1)]
    assert raised(Forgetful(voters=3), answer, seconds=math.inf) == [(3, 1), (4, 0)]


def test_a_larger_cluster_covers_no_smaller_one() -> None:
    only_pruning = build_scope(make_bounds(Forgetful(voters=2))).only_pruning
    assert covers({"crashes": 1, "voters": 2}, {"crashes": 0, "voters": 2}, only_pruning)
    assert not covers({"crashes": 1, "voters": 3}, {"crashes": 0, "voters": 2}, only_pruning)
    assert not covers({"crashes": 0, "voters": 2}, {"crashes": 1, "voters": 2}, only_pruning)
