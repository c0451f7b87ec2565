"""DiemBFT with a weakened rule: three certified blocks in a row commit the first, even if rounds lie between them.

A block names only its round and that of its parent, and each replica builds the tree from certificates. The published
rule needs consecutive rounds (Baudet et al., "State Machine Replication in the Libra Blockchain", 2019).
"""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Byzantine,
    Cluster,
    MessageSet,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    derived,
    durable,
    heard,
    invariant,
    is_faulty,
    message,
    rank,
    receive,
    require,
)

Round = Annotated[int, Range(0, "rounds")]


@message
class Proposal:
    round: Round
    parent: Round


@message(signed=True)
class Vote:
    round: Round
    parent: Round


class Replica(Process):
    proposed: Round = durable(0)
    voted: Round = durable(0)
    preferred: Round = durable(0)
    parents: dict[Round, Round] = durable({})
    committed: Round = durable(0)

    def leads(self, replica: Ref[Replica], number: Round) -> bool:
        return rank(replica) == number % len(self.members(Replica))

    def is_certified(self, number: Round) -> bool:
        return number == 0 or number in self.parents

    def parent_of(self, number: Round) -> Round:
        return self.parents.get(number, 0)

    def is_direct(self, first: Round, third: Round) -> bool:
        return True

    @action
    def certify(self, number: Round, parent: Round) -> None:
        require(parent < number and number not in self.parents and self.is_certified(parent))
        require(3 * len(heard(self, Vote(number, parent))) > 2 * len(self.members(Replica)))
        self.parents[number] = parent
        if self.parent_of(parent) > self.committed and self.is_direct(self.parent_of(parent), number):
            self.committed = self.parent_of(parent)

    @action
    def propose(self, number: Round) -> None:
        require(self.leads(self.id, number) and number > max(self.proposed, self.voted))
        self.proposed = number
        self.broadcast(Proposal(number, max(self.parents, default=0)), to=Replica)

    @receive
    def on_proposal(self, m: Proposal, sender: Ref[Replica]) -> None:
        require(self.leads(sender, m.round) and m.round > max(self.voted, m.parent))
        require(self.is_certified(m.parent) and m.parent >= self.preferred)
        self.voted = m.round
        self.preferred = max(self.preferred, self.parent_of(m.parent))
        self.broadcast(Vote(m.round, m.parent), to=Replica)

    def descends_from(self, ancestor: Round) -> bool:
        number = self.committed
        for _ in range(len(self.parents)):
            if number > ancestor:
                number = self.parent_of(number)
        return number == ancestor


class Diem(Protocol):
    replicas: Cluster[Replica] = cluster(4)
    f: int = derived("(replicas - 1) // 3")
    rounds: int = 3
    network = MessageSet()
    faults = (Byzantine(at_most="f", of=Replica),)

    @invariant
    def agreement(self) -> bool:
        """The later of two committed blocks descends from the earlier."""
        correct = [replica for replica in self.replicas if not is_faulty(replica)]
        return all(a.descends_from(b.committed) for a in correct for b in correct if a.committed >= b.committed)
