"""A writer that counts its own copy before that is on disk. Only a cluster of one node commits on that alone."""

from __future__ import annotations

from quorate.models.language import (
    Bag,
    Cluster,
    Crash,
    Process,
    Protocol,
    Ref,
    action,
    cluster,
    durable,
    ghost,
    invariant,
    message,
    receive,
    require,
    volatile,
)


@message
class Copy:
    pass


@message
class Saved:
    pass


class Node(Process):
    is_on_disk: bool = durable(False)
    holders: set[Ref[Node]] = volatile(set())
    has_committed: bool = ghost(False)

    @action
    def write(self) -> None:
        require(not self.holders)
        self.holders = {self.id}
        self.broadcast(Copy())

    @receive
    def on_copy(self, m: Copy, sender: Ref[Node]) -> None:
        self.is_on_disk = True
        self.send(sender, Saved())

    @receive
    def on_saved(self, m: Saved, sender: Ref[Node]) -> None:
        self.holders.add(sender)

    @action
    def commit(self) -> None:
        require(self.is_quorum(self.holders))
        self.has_committed = True


class Store(Protocol):
    nodes: Cluster[Node] = cluster(3)
    crashes: int = 1
    network = Bag(copies=1)
    faults = (Crash(times="crashes"),)

    @invariant
    def commits_survive(self) -> bool:
        has_copy = any(node.is_on_disk or node.holders for node in self.nodes)
        return has_copy or not any(node.has_committed for node in self.nodes)
