"""Shards move between servers. Each move raises the shard's generation, so that a repeated transfer is ignored."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Cluster,
    Map,
    MessageSet,
    Process,
    Protocol,
    Range,
    Ref,
    Symbol,
    action,
    cluster,
    durable,
    every,
    invariant,
    message,
    receive,
    require,
)

Generation = Annotated[int, Range(0, "moves")]


class Shard(Symbol, size="shards"):
    pass


@message
class Transfer:
    shard: Shard
    generation: Generation


class Directory(Process):
    placed: set[Shard] = durable(set())

    @action
    def place(self, shard: Shard, on: Ref[Server]) -> None:
        require(shard not in self.placed)
        self.placed.add(shard)
        self.send(on, Transfer(shard, 1))


class Server(Process):
    owned: set[Shard] = durable(set())
    seen: Map[Shard, Generation] = durable(every(0))

    @action
    def hand_off(self, shard: Shard, to: Ref[Server]) -> None:
        require(shard in self.owned and to != self.id)
        self.owned.remove(shard)
        self.send(to, Transfer(shard, self.seen[shard] + 1))

    @receive
    def on_transfer(self, m: Transfer) -> None:
        if m.generation > self.seen[m.shard]:
            self.seen[m.shard] = m.generation
            self.owned.add(m.shard)


class Handoff(Protocol):
    directories: Cluster[Directory] = cluster(1)
    servers: Cluster[Server] = cluster(2)
    shards: int = 2
    moves: int = 3
    network = MessageSet()

    @invariant
    def one_owner(self) -> bool:
        """No shard has two owners."""
        return all(
            a.id == b.id or shard not in b.owned for a in self.servers for b in self.servers for shard in a.owned
        )
