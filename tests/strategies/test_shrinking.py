"""Shrinking removes steps and lowers parameters while preserving the violation."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker import Limits, Violation, shrink, simulate
from quorate.checker.frontend import compile_model
from quorate.checker.parameters import ParameterRole, describe_parameters
from quorate.checker.semantics import Kind, Outcome, Step, System
from quorate.checker.strategies.traces import local_search, shortest_trace
from quorate.models.language import Protocol, Range, action, constraint, invariant, require, shared
from quorate.models.mutants import MUTANTS
from quorate.models.paxos.flexible_paxos import FlexiblePaxos
from quorate.traces import Moment, Trace, verify
from quorate.traces.moments import Kind as TraceKind


class Stroll(Protocol):
    """A model that violates `low` after three `climb` steps. The other actions are irrelevant."""

    height: int = 1
    width: int = 0
    up: Annotated[int, Range(0, "height")] = shared(0)
    aside: Annotated[int, Range(0, "width")] = shared(0)

    @action
    def climb(self) -> None:
        self.up += 1

    @action
    def wander(self) -> None:
        self.aside += 1

    @action
    def come_back(self) -> None:
        require(self.aside > 0)
        self.aside -= 1

    @invariant
    def low(self) -> bool:
        return self.up < 3


class Lift(Stroll):
    """A model with a shortcut that deleting steps cannot find."""

    @action
    def lift(self) -> None:
        self.up += 2


class Fenced(Stroll):
    """A model whose state constraint excludes the shortest path."""

    @constraint
    def fence(self) -> bool:
        return self.up != 2 or self.aside > 0


class Fitted(Stroll):
    """A model whose initial state violates `low` if `width` is 0."""

    @invariant
    def low(self) -> bool:
        return self.up < 3 and self.width > 0


class Asserting(Stroll):
    """A model with a failing assertion."""

    @action
    def climb(self) -> None:
        assert self.up < 2
        self.up += 1


WALK = ("wander", "climb", "wander", "come_back", "climb", "come_back", "wander", "climb")


def build_trace(protocol: Protocol, *names: str, kind: TraceKind = "invariant", violated: str = "low") -> Trace:
    system, state = System(protocol), None
    moments = []
    for name in ("initial", *names):
        step = Step(Kind.INITIAL if state is None else Kind.ACTION, name)
        tried = system.take(state, step)
        assert isinstance(tried, Outcome)
        moments.append(Moment(step, tried.sent, state := tried.state))
    return Trace(system, tuple(moments), kind, violated)


def steps(shrunk: Violation) -> list[str]:
    """Verify the counterexample and return its step names."""
    trace = shrunk.trace
    verify(trace)
    return [moment.step.name for moment in trace.moments[1:]]


def test_removes_irrelevant_steps_and_lowers_their_parameters() -> None:
    shrunk = shrink(build_trace(Stroll(height=5, width=4), *WALK))
    assert steps(shrunk) == ["climb"] * 3
    assert (shrunk.takes, shrunk.shortest) == ({"height": 3}, True)


def test_parameters_stay_at_or_above_lowest() -> None:
    shrunk = shrink(build_trace(Stroll(height=5, width=4), *WALK), lowest={"height": 4, "width": 2})
    assert shrunk.takes == {"height": 4, "width": 2}


@pytest.mark.parametrize("reference_states", [0, 2_000], ids=["machine code", "python"])
def test_search_finds_a_shortcut_outside_the_original_trace(
    monkeypatch: pytest.MonkeyPatch, reference_states: int
) -> None:
    monkeypatch.setattr(local_search, "MAX_PATIENCE", -1)  # a random edit would find it too
    monkeypatch.setattr(shortest_trace, "MAX_REFERENCE_STATES", reference_states)
    shrunk = shrink(build_trace(Lift(height=5, width=4), *WALK))
    assert (sorted(steps(shrunk)), shrunk.shortest) == (["climb", "lift"], True)


def test_trace_is_not_marked_shortest_at_the_state_limit(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(local_search, "MAX_PATIENCE", -1)  # a random edit would find the shortcut
    monkeypatch.setattr(shortest_trace, "MAX_REFERENCE_STATES", 1)
    monkeypatch.setattr(shortest_trace, "MAX_NATIVE_STATES", 1)
    shrunk = shrink(build_trace(Lift(height=5, width=4), *WALK))
    assert (steps(shrunk), shrunk.shortest) == (["climb"] * 3, False)


def test_random_edits_find_the_shortcut_without_a_search(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(shortest_trace, "MAX_REFERENCE_STATES", 1)
    monkeypatch.setattr(shortest_trace, "MAX_NATIVE_STATES", 1)
    assert sorted(steps(shrink(build_trace(Lift(height=5, width=4), *WALK)))) == ["climb", "lift"]


def test_respects_state_constraints() -> None:
    shrunk = shrink(build_trace(Fenced(height=5, width=4), *WALK))
    assert (sorted(steps(shrunk)), shrunk.takes) == (["climb"] * 3 + ["wander"], {"height": 3, "width": 1})


def test_rejects_parameters_that_violate_the_initial_state() -> None:
    assert shrink(build_trace(Fitted(height=5, width=4), *WALK)).takes == {"height": 3, "width": 1}


def test_shrinks_an_assertion_failure() -> None:
    found = simulate(Asserting(height=5, width=4), engine="reference").violation
    assert found is not None
    shrunk = shrink(found)
    assert (steps(shrunk), shrunk.kind) == (["climb"] * 3, "assertion")
    assert (shrunk.takes, shrunk.shortest) == ({"height": 2}, True)


def test_zero_time_limit_still_returns_a_counterexample() -> None:
    found = build_trace(Stroll(height=5, width=4), *WALK)
    shrunk = shrink(found, limits=Limits(seconds=0))
    assert len(steps(shrunk)) <= found.length
    assert not shrunk.shortest


def test_deadlock_is_unchanged_and_plain_run_is_rejected() -> None:
    stuck = build_trace(Stroll(height=5, width=4), *WALK, kind="deadlock", violated="deadlock")
    assert shrink(stuck).trace == stuck
    with pytest.raises(ValueError, match="violates nothing"):
        shrink(build_trace(Stroll(height=5, width=4), *WALK, kind="run", violated=""))


def test_quorum_sizes_are_protocol_constants() -> None:
    found = describe_parameters(compile_model(FlexiblePaxos())).roles
    assert {name for name, role in found.items() if role is ParameterRole.RULE} == {"quorum_one", "quorum_two"}


def test_shrinks_the_cluster_and_rematches_messages() -> None:
    protocol = MUTANTS["raft-forgets-vote"].protocol
    wide = protocol(servers=4, terms=3, crashes=2, messages=4)
    found = simulate(wide, properties=["vote_once"], engine="reference").violation
    assert found is not None
    assert shrink(found).takes == {"crashes": 1}
