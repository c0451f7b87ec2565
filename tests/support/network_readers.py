"""Models whose properties read the network."""

from __future__ import annotations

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
