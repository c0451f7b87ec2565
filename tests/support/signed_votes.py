"""A model with `heard`, signed messages and Byzantine processes."""

from typing import Annotated

from quorate.models.language import (
    Byzantine,
    Cluster,
    Crash,
    MessageSet,
    Partition,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    heard,
    message,
    receive,
    require,
)

Round = Annotated[int, Range(0, 1)]


@message
class Vote:
    round: Round


@message(signed=True)
class Share:
    round: Round


@message
class Order:
    round: Round


class Node(Process):
    done: bool = durable(False)

    @action
    def vote(self, to: Ref[Node], r: Round) -> None:
        self.send(to, Vote(r))
        self.send(to, Share(r))

    @action
    def count(self, r: Annotated[int, Range(-1, 1)]) -> None:
        require(len(heard(self, Vote(r))) >= 2)
        self.done = True

    @action
    def count_from(self, r: Annotated[int, Range(0, 2)]) -> None:
        require(len(heard(self, Vote, where=lambda m: m.round >= r)) >= 2)
        self.done = True

    @action
    def combine(self, r: Round) -> None:
        require(len(heard(self, Share(r))) >= 2)
        self.done = True

    @receive
    def on_order(self, m: Order, sender: Ref[Node]) -> None:
        require(len(heard(self, Vote(m.round))) >= 2)
        self.done = True


class Voting(Protocol):
    nodes: Cluster[Node] = cluster(3)
    network = MessageSet()
    faults = (Byzantine(at_most=1), Crash(), Partition())
