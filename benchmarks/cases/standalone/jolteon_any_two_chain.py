"""Jolteon with a weakened rule: a block commits once its child is certified, even if rounds lie between them.

The published rule needs two blocks of consecutive rounds (Gelashvili et al., "Jolteon and Ditto", 2022).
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
Block = frozenset[Annotated[int, Range(1, "rounds")]]  # its round and those of its ancestors


def round_of(block: Block) -> int:
    return max(block, default=0)


def parent_of(block: Block) -> Block:
    return frozenset(number for number in block if number < round_of(block))


def extends(block: Block, ancestor: Block) -> bool:
    return frozenset(number for number in block if number <= round_of(ancestor)) == ancestor


@message
class Proposal:
    block: Block


@message(signed=True)
class Vote:
    block: Block


@message(signed=True)
class Timeout:
    round: Round
    certified: Round


class Replica(Process):
    round: Round = durable(1)
    proposed: Round = durable(0)
    voted: Round = durable(0)
    certified: Block = durable(frozenset())
    committed: Block = durable(frozenset())

    def is_quorum(self, members: frozenset[Ref[Replica]]) -> bool:
        return 3 * len(members) > 2 * len(self.members(Replica))

    def is_leader(self, replica: Ref[Replica]) -> bool:
        return rank(replica) == self.round % len(self.members(Replica))

    def has_timed_out(self, number: int, highest: int) -> bool:
        return self.is_quorum(heard(self, Timeout, where=lambda m: m.round == number and m.certified <= highest))

    def commits_parent(self, block: Block) -> bool:
        return True

    def adopt(self, block: Block) -> None:
        require(not block or self.is_quorum(heard(self, Vote(block))))
        if round_of(block) > round_of(self.certified):
            self.certified = block
        if round_of(parent_of(block)) > round_of(self.committed) and self.commits_parent(block):
            self.committed = parent_of(block)

    @action
    def see_certificate(self, block: Block) -> None:
        require(round_of(block) >= self.round)
        self.adopt(block)
        self.round = round_of(block) + 1

    @action
    def time_out(self) -> None:
        self.voted = self.round
        self.broadcast(Timeout(self.round, round_of(self.certified)), to=Replica)

    @action
    def see_timeouts(self, number: Round) -> None:
        require(number >= self.round and self.has_timed_out(number, number))
        self.round = number + 1

    @action
    def propose(self) -> None:
        require(self.is_leader(self.id) and self.proposed < self.round)
        self.proposed = self.round
        self.broadcast(Proposal(self.certified | {self.round}), to=Replica)

    @receive
    def on_proposal(self, m: Proposal, sender: Ref[Replica]) -> None:
        parent = parent_of(m.block)
        require(round_of(m.block) == self.round and self.is_leader(sender) and self.voted < self.round)
        require(round_of(parent) == self.round - 1 or self.has_timed_out(self.round - 1, round_of(parent)))
        self.adopt(parent)
        self.voted = self.round
        self.broadcast(Vote(m.block), to=Replica)


class Jolteon(Protocol):
    replicas: Cluster[Replica] = cluster(4)
    f: int = derived("(replicas - 1) // 3")
    rounds: int = 3
    network = MessageSet()
    faults = (Byzantine(at_most="f", of=Replica),)

    @invariant
    def agreement(self) -> bool:
        """The blocks that correct replicas have committed are on one branch."""
        blocks = [replica.committed for replica in self.replicas if not is_faulty(replica)]
        return all(extends(block, other) or extends(other, block) for block in blocks for other in blocks)
