"""A takeover that a majority must approve, and a renewal that one peer confirms. On five nodes they need not meet."""

from __future__ import annotations

from quorate.models.language import (
    Bag,
    Cluster,
    Process,
    Protocol,
    Ref,
    action,
    cluster,
    durable,
    invariant,
    message,
    receive,
    require,
)


@message
class Ask:
    is_renewal: bool


@message
class Agree:
    pass


class Node(Process):
    is_bound: bool = durable(False)
    is_renewing: bool = durable(False)
    backers: set[Ref[Node]] = durable(set())
    has_won: bool = durable(False)

    @action
    def ask(self, is_renewal: bool) -> None:
        require(not self.is_bound)
        self.is_bound, self.is_renewing, self.backers = True, is_renewal, {self.id}
        self.broadcast(Ask(is_renewal))

    @receive
    def on_ask(self, m: Ask, sender: Ref[Node]) -> None:
        require(not self.is_bound)
        self.is_bound = True
        self.send(sender, Agree())

    @receive
    def on_agree(self, m: Agree, sender: Ref[Node]) -> None:
        self.backers.add(sender)
        self.has_won = self.is_renewing or self.is_quorum(self.backers)


class Lease(Protocol):
    nodes: Cluster[Node] = cluster(3)
    network = Bag(copies=1)

    @invariant
    def no_takeover_after_renewal(self) -> bool:
        return all(a.is_renewing == b.is_renewing for a in self.nodes for b in self.nodes if a.has_won and b.has_won)
