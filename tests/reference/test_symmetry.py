"""Symmetry reduction, and its run-time check for asymmetry that the front end missed."""

from __future__ import annotations

import pytest

from quorate.checker import check as check_by
from quorate.checker.core import Options, Problem, SelfCheckFailed, WalkOptions, reconstruct_trace, symmetry_of
from quorate.checker.engines.reference import ReferenceExplorer, Walker
from quorate.checker.semantics import PropertyEvaluator, System
from quorate.checker.strategies.exhaustive import Engine
from quorate.models.language import (
    Bag,
    Cluster,
    Has,
    Member,
    Process,
    Protocol,
    Ref,
    action,
    cluster,
    durable,
    invariant,
    message,
    rank,
    receive,
    require,
    step_invariant,
)

from ..language.errors import mentions
from ..zoo import symmetry
from ..zoo.agreement import check
from ..zoo.symmetry import Lamp


class Ranked(Process):
    """Only the first process of the cluster acts."""

    on: bool = durable(False)
    seen: frozenset[Ref[Ranked]] = durable(frozenset())

    @action
    def switch(self) -> None:
        require(rank(self.id) == 0 and not self.on)
        self.on = True

    @action
    def notice(self, other: Ref[Ranked]) -> None:
        self.seen |= {other}


class Ranks(Protocol):
    """Processes that are not interchangeable."""

    nodes: Cluster[Ranked] = cluster(2)


def test_missed_asymmetry_fails_the_self_check() -> None:
    system = System(Ranks())
    with pytest.raises(SelfCheckFailed, match="nodes"):
        ReferenceExplorer(Problem(system, PropertyEvaluator(system), symmetry_of(system)), Options()).run()


def test_known_asymmetry_disables_the_reduction() -> None:
    system = System(Ranks())
    symmetry = symmetry_of(system, ["nodes"])
    explorer = ReferenceExplorer(Problem(system, PropertyEvaluator(system), symmetry), Options())
    assert explorer.run() == ""
    assert symmetry.names == ()
    assert explorer.statistics.distinct == 2 * 4 * 4


class Lamps(Protocol):
    """No canonical state has only the first lamp on."""

    lamps: Cluster[Lamp] = cluster(2)

    def on(self) -> tuple[bool, ...]:
        return tuple(lamp.on for lamp in self.lamps)


class FirstState(Lamps):
    """Has an asymmetric invariant."""

    @invariant
    def second_first(self) -> bool:
        """False only in a non-canonical state."""
        return self.on() != (True, False)


class FirstStep(Lamps):
    """Has an asymmetric step invariant."""

    @step_invariant
    def second_first(self, after: FirstStep) -> bool:
        """False only for a step from a non-canonical state."""
        return self.on() != (True, False) or after.on() != (True, True)


@pytest.mark.parametrize("engine", ["reference", "native"])
@pytest.mark.parametrize("model", [FirstState, FirstStep])
def test_asymmetric_property_fails_the_self_check(
    model: type[Lamps], engine: Engine, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("quorate.checker.frontend.checks.symmetry.find_dependences", lambda program: ())
    with pytest.raises(SelfCheckFailed, match=r"(?=.*lamps).*second_first"):
        check_by(model(), engine=engine, symmetry=True, exactly=True)


def staffed(p: Has[Member]) -> bool:
    return len(p.members) > 0


class Many(Protocol):
    """No field holds an identity, so sorting the processes gives the canonical form."""

    nodes: Cluster[Lamp] = cluster(9)
    invariants = (staffed,)


class Pointing(Lamp):
    """Has a field for an identity, but never sets it."""

    other: Ref[Pointing] | None = durable(None)


class Pointed(Protocol):
    """Too many processes to try every permutation."""

    nodes: Cluster[Pointing] = cluster(9)
    invariants = (staffed,)


def test_symmetry_is_disabled_for_too_many_permutations() -> None:
    result = check(Pointed(), symmetry=True)
    assert (result.distinct_states, result.symmetry) == (2**9, ())
    assert any(mentions(warning, "symmetry", "nodes") for warning in result.warnings)
    assert check(Pointed(nodes=4), symmetry=True).distinct_states == 5


def test_unreferenced_processes_are_canonicalised_by_sorting() -> None:
    result = check(Many(), symmetry=True)
    assert (result.distinct_states, result.symmetry) == (10, ("nodes",))


@message
class Ping:
    pass


class Pinger(Process):
    """Pings, and remembers nothing."""

    quiet: bool = durable(False)

    @action
    def ping(self) -> None:
        require(not self.quiet)
        self.broadcast(Ping())

    @receive
    def on_ping(self, m: Ping) -> None:
        self.quiet = False


class Pinged(Protocol):
    """Only the message history distinguishes the senders."""

    nodes: Cluster[Pinger] = cluster(2)
    network = Bag(copies=1)

    @invariant
    def few(self) -> bool:
        return len(self.sent(Ping)) <= 2


def test_symmetry_applies_to_the_message_history() -> None:
    assert check(Pinged()).distinct_states == 9
    assert check(Pinged(), symmetry=True).distinct_states == 6


@pytest.mark.parametrize("seed", range(5))
def test_random_walk_under_symmetry_gives_a_valid_trace(seed: int) -> None:
    system = System(symmetry.Lamps())
    problem = Problem(system, PropertyEvaluator(system), symmetry_of(system))
    walker = Walker(problem, Options(), WalkOptions(seed=seed))
    walker.run()
    (finding,) = walker.findings
    assert reconstruct_trace(finding, problem).violated == "some_are_off"
