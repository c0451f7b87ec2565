"""Each voter votes for one candidate, and a candidate with a majority wins."""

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
    invariant,
    message,
    receive,
    require,
    volatile,
)


@message
class Ask:
    pass


@message
class Vote:
    pass


class Node(Process):
    voted: bool = durable(False)
    votes: set[Ref[Node]] = volatile(set())
    won: bool = durable(False)

    @action
    def stand(self) -> None:
        require(not self.voted)
        self.voted = True
        self.votes = {self.id}
        self.broadcast(Ask())

    @receive
    def on_ask(self, m: Ask, sender: Ref[Node]) -> None:
        if not self.voted:
            self.voted = True
            self.send(sender, Vote())

    @receive
    def on_vote(self, m: Vote, sender: Ref[Node]) -> None:
        self.votes.add(sender)
        if self.is_quorum(self.votes):
            self.won = True


class VoteOnce(Protocol):
    nodes: Cluster[Node] = cluster(3)
    crashes: int = 1
    network = Bag(copies=1)
    faults = (Crash(times="crashes"),)

    @invariant
    def one_winner(self) -> bool:
        return sum(n.won for n in self.nodes) <= 1
