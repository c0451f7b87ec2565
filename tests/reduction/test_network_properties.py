"""Properties that read an unbounded network."""

from __future__ import annotations

import pytest

from quorate.checker import Verdict, check
from quorate.checker.strategies.exhaustive import Engine
from quorate.models.language import (
    Bag,
    Cluster,
    MessageSet,
    Process,
    Protocol,
    action,
    cluster,
    constraint,
    durable,
    invariant,
    message,
    rank,
    receive,
    require,
)
from quorate.models.mutants import MUTANTS


@message
class Ping:
    pass


@message
class Pong:
    pass


class Player(Process):
    """Sends either Ping or Pong, once."""

    done: bool = durable(False)

    @action
    def ping(self) -> None:
        require(not self.done)
        self.done = True
        self.broadcast(Ping())

    @action
    def pong(self) -> None:
        require(not self.done)
        self.done = True
        self.broadcast(Pong())

    @receive
    def on_ping(self, m: Ping) -> None:
        pass

    @receive
    def on_pong(self, m: Pong) -> None:
        pass


class Rally(Protocol):
    """The constraint prunes every state in which a player is done."""

    players: Cluster[Player] = cluster(2)
    network = MessageSet()

    @constraint
    def begins(self) -> bool:
        return not any(player.done for player in self.players)

    @invariant
    def no_ping(self) -> bool:
        """False in half of the pruned states."""
        return len(self.under_way(Ping)) == 0

    @invariant
    def no_pong(self) -> bool:
        """False in the other half."""
        return len(self.under_way(Pong)) == 0


@pytest.mark.parametrize("engine", ["reference", "native"])
def test_pruned_states_are_checked_with_every_message_set(engine: Engine) -> None:
    result = check(Rally(), any_messages=True, go_on=True, engine=engine)
    assert {violation.name for violation in result.violations} == {"no_ping", "no_pong"}


class Holder(Process):
    """Holds a token once it has received it."""

    holds: bool = durable(False)
    gave: bool = durable(False)

    @action
    def give(self) -> None:
        require(rank(self.id) == 0 and not self.gave)
        self.gave = True
        self.broadcast(Ping())

    @receive
    def on_token(self, m: Ping) -> None:
        self.holds = True


class Ring(Protocol):
    """The token is either in flight or held, provided that delivery removes it."""

    holders: Cluster[Holder] = cluster(2)
    room: int = 3
    network = Bag(capacity="room")

    @invariant
    def one_token(self) -> bool:
        """False on a `MessageSet`."""
        return not (len(self.under_way(Ping)) > 0 and any(holder.holds for holder in self.holders))


def test_a_message_that_is_counted_in_flight_is_consumed() -> None:
    result = check(Ring(), any_messages=True)
    assert (result.verdict, result.network_level, result.must_not_repeat) == (Verdict.HOLDS, "at-most-once", ("Ping",))


@pytest.mark.usefixtures("no_second_level")
def test_spurious_violation_falls_back_to_the_bounded_network() -> None:
    result = check(Ring(), any_messages=True)
    assert (result.verdict, result.any_messages, result.parameters["room"]) == (Verdict.HOLDS, False, 3)
    assert result.bounded


@pytest.mark.parametrize("name", ["raft-forgets-vote", "paxos-votes-unpromised", "raft-forgets-own-vote"])
def test_trace_reported_as_shortest_is_shortest(name: str) -> None:
    mutant = MUTANTS[name]
    wanted = [mutant.breaks or ""]
    found = check(mutant.instance(), any_messages=True, properties=wanted).violation
    assert found is not None
    assert found.shortest
    other = check(found.trace.system.protocol, properties=wanted, symmetry=True).violation
    assert other is not None
    assert other.length == found.length
