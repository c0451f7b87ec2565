"""A lock that moves between nodes with a growing epoch."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Cluster,
    MessageSet,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    invariant,
    message,
    receive,
    require,
)

Epoch = Annotated[int, Range(0, "epochs")]


@message
class Transfer:
    epoch: Epoch


class Node(Process):
    held: bool = durable(False)
    epoch: Epoch = durable(0)

    @action
    def release(self, to: Ref[Node]) -> None:
        require(self.held)
        self.held = False
        self.send(to, Transfer(self.epoch + 1))

    @receive
    def on_transfer(self, m: Transfer) -> None:
        if m.epoch > self.epoch:
            self.held = True
            self.epoch = m.epoch


class Issuer(Process):
    issued: bool = durable(False)

    @action
    def issue(self, to: Ref[Node]) -> None:
        require(not self.issued)
        self.issued = True
        self.send(to, Transfer(1))


class Token(Protocol):
    issuers: Cluster[Issuer] = cluster(1)
    nodes: Cluster[Node] = cluster(3)
    epochs: int = 3
    network = MessageSet()

    @invariant
    def one_holder(self) -> bool:
        return sum(n.held for n in self.nodes) <= 1
