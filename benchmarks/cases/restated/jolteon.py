"""Jolteon, with a set of messages that only grows. A quorum is a parameter of the step that needs it.

Faulty replicas count as having signed every vote and timeout, so their only step is a proposal.
"""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Map,
    Protocol,
    Range,
    Symbol,
    action,
    every,
    initial,
    invariant,
    record,
    require,
    shared,
)


class Replica(Symbol, size="replicas"):
    pass


Round = Annotated[int, Range(0, "rounds")]
Block = frozenset[Annotated[int, Range(1, "rounds")]]  # its round and those of its ancestors
Replicas = frozenset[Replica]


def round_of(block: Block) -> int:
    return max(block, default=0)


def parent_of(block: Block) -> Block:
    return frozenset(number for number in block if number < round_of(block))


def extends(block: Block, ancestor: Block) -> bool:
    return frozenset(number for number in block if number <= round_of(ancestor)) == ancestor


@record
class Proposal:
    source: Replica
    block: Block


@record
class Vote:
    source: Replica
    block: Block


@record
class Timeout:
    source: Replica
    round: Round
    certified: Round


class Jolteon(Protocol):
    replicas: int = 4
    rounds: int = 3

    msgs: frozenset[Proposal | Vote | Timeout] = shared(frozenset())
    faulty: Replicas = shared(frozenset())
    round: Map[Replica, Round] = shared(every(1))
    proposed: Map[Replica, Round] = shared(every(0))
    voted: Map[Replica, Round] = shared(every(0))
    certified: Map[Replica, Block] = shared(every(frozenset()))
    committed: Map[Replica, Block] = shared(every(frozenset()))

    @initial
    def init(self, faulty: Replicas) -> None:
        require(3 * len(faulty) < self.replicas)
        self.faulty = faulty

    def leader(self, number: int) -> Replica:
        return Replica.nth(number % self.replicas)

    def is_quorum(self, q: Replicas) -> bool:
        return 3 * len(q) > 2 * self.replicas

    def have_voted(self, q: Replicas, block: Block) -> bool:
        return self.is_quorum(q) and all(Vote(r, block) in self.msgs for r in q - self.faulty)

    def have_timed_out(self, q: Replicas, number: int, highest: int) -> bool:
        return self.is_quorum(q) and all(
            any(Timeout(r, number, certified) in self.msgs for certified in range(highest + 1)) for r in q - self.faulty
        )

    def is_certified(self, block: Block) -> bool:
        return not block or any(self.have_voted(q, block) for q in self.domain(frozenset[Replica]))

    def commits_parent(self, block: Block) -> bool:
        return round_of(block) - 1 in block

    def adopt(self, r: Replica, block: Block) -> None:
        if round_of(block) > round_of(self.certified[r]):
            self.certified[r] = block
        if round_of(parent_of(block)) > round_of(self.committed[r]) and self.commits_parent(block):
            self.committed[r] = parent_of(block)

    @action
    def see_certificate(self, r: Replica, m: Proposal, q: Replicas) -> None:
        require(m in self.msgs)
        require(r not in self.faulty and round_of(m.block) >= self.round[r] and self.have_voted(q, m.block))
        self.adopt(r, m.block)
        self.round[r] = round_of(m.block) + 1

    @action
    def time_out(self, r: Replica) -> None:
        require(r not in self.faulty)
        self.voted[r] = self.round[r]
        self.msgs |= {Timeout(r, self.round[r], round_of(self.certified[r]))}

    @action
    def see_timeouts(self, r: Replica, number: Round, q: Replicas) -> None:
        require(r not in self.faulty and number >= self.round[r] and self.have_timed_out(q, number, number))
        self.round[r] = number + 1

    @action
    def propose(self, r: Replica) -> None:
        require(r not in self.faulty and r == self.leader(self.round[r]) and self.proposed[r] < self.round[r])
        self.proposed[r] = self.round[r]
        self.msgs |= {Proposal(r, self.certified[r] | {self.round[r]})}

    @action
    def vote(self, r: Replica, m: Proposal) -> None:
        require(m in self.msgs)
        number, parent = self.round[r], parent_of(m.block)
        require(r not in self.faulty and round_of(m.block) == number and self.voted[r] < number)
        require(self.is_certified(parent))
        require(
            round_of(parent) == number - 1
            or any(self.have_timed_out(q, number - 1, round_of(parent)) for q in self.domain(frozenset[Replica]))
        )
        self.adopt(r, parent)
        self.voted[r] = number
        self.msgs |= {Vote(r, m.block)}

    @action
    def faulty_propose(self, r: Replica, m: Proposal, number: Round) -> None:
        require(m in self.msgs)
        require(r in self.faulty and r == self.leader(number) and round_of(m.block) < number)
        self.msgs |= {Proposal(r, m.block | {number})}

    @action
    def faulty_propose_on_genesis(self, r: Replica, number: Round) -> None:
        require(r in self.faulty and r == self.leader(number) and number > 0)
        self.msgs |= {Proposal(r, frozenset({number}))}

    @invariant
    def agreement(self) -> bool:
        return all(extends(a, b) or extends(b, a) for a in self.committed.values() for b in self.committed.values())


class AnyTwoChain(Jolteon):
    """A block commits once its child is certified, even if rounds lie between them."""

    def commits_parent(self, block: Block) -> bool:
        return True
