"""Excluding steps from a search with `without`."""

from __future__ import annotations

import re

import networkx as nx
import pytest

from quorate.checker import Verdict, simulate
from quorate.checker.semantics import Outcome, State, System
from quorate.models.classic.die_hard import DieHard
from quorate.models.language import Protocol
from quorate.traces import Replay, replay, write

from ..language.errors import raises_code
from ..tiers import thin
from .agreement import check
from .faults import Reboots, Replaced
from .networks import Breaking, HeardAgain

MODELS = (Breaking(), DieHard(), HeardAgain(), Reboots(), Replaced())
LEFT_OUT = [(model, name) for model in MODELS for name in System(model).titles()]


def reached(model: Protocol, but: str) -> set[State]:
    """Compute the states reachable without the step `but`, independently of the engines."""
    system = System(model)
    found = {tried.state for _, tried in system.initial() if isinstance(tried, Outcome)}
    waiting = list(found)
    for state in waiting:
        for step, tried in system.successors(state):
            if isinstance(tried, Outcome) and step.title.removesuffix(" (duplicate)") != but != step.title:
                waiting += {tried.state} - found
                found.add(tried.state)
    return found


@thin(sample=10)
@pytest.mark.parametrize(("model", "name"), LEFT_OUT, ids=[f"{type(m).__name__}-{name}" for m, name in LEFT_OUT])
def test_both_engines_exclude_a_step(model: Protocol, name: str) -> None:
    result = check(model, without=[name], go_on=True)
    assert result.distinct_states == len(reached(model, name))
    assert name not in result.actions
    assert result.without == (name,)
    assert result.covered.endswith(f" {name}") or result.verdict is Verdict.INCONCLUSIVE


def test_exclusion_works_with_symmetry() -> None:
    whole, merged = (check(Reboots(), without=["crash", "heal"], symmetry=on, go_on=True) for on in (False, True))
    assert merged.distinct_states < whole.distinct_states
    assert {v.name: v.length for v in merged.violations} == {v.name: v.length for v in whole.violations}


def test_trace_replays_on_the_unrestricted_model() -> None:
    found = check(Reboots(), without=["phones.hang_up", "crash"]).violation
    assert found
    assert replay(write(found.trace), System(Reboots())).outcome is Replay.REPRODUCED


@pytest.mark.parametrize("engine", ["native", "reference"])
def test_simulation_excludes_steps(engine: str) -> None:
    without = ["fill_big", "small_to_big"]
    result = simulate(DieHard(), walks=20, steps=20, without=without, engine=engine)  # type: ignore[arg-type]
    assert result.verdict is Verdict.INCONCLUSIVE
    assert set(result.actions) == {"fill_small", "empty_small", "empty_big", "big_to_small"}


def test_state_graph_excludes_steps() -> None:
    result = check(DieHard(), without=["fill_big"], go_on=True)
    graph = result.state_graph()
    assert len(graph) == result.distinct_states
    assert "fill_big" not in nx.get_edge_attributes(graph, "action").values()


def test_unknown_step_is_rejected() -> None:
    with raises_code("unknown-step", "DieHard", "fill_bigg") as raised:
        check(DieHard(), without=["fill_bigg"])
    assert re.findall(r"\w+_\w+", raised.value.instead)[0] == "fill_big"


def test_exclusion_cannot_be_combined_with_deadlock_checking() -> None:
    with raises_code("deadlock-without", "fill_big"):
        check(DieHard(), without=["fill_big"], deadlock=True)
