"""DiemBFT, with a set of messages that only grows. Replicas and rounds are the parameters of each step.

A block names only its round and that of its parent. Faulty replicas have their own actions, which send anything.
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


@record
class Proposal:
    source: Replica
    round: Round
    parent: Round


@record
class Vote:
    source: Replica
    round: Round
    parent: Round


class Diem(Protocol):
    replicas: int = 4
    rounds: int = 3

    msgs: frozenset[Proposal | Vote] = shared(frozenset())
    faulty: frozenset[Replica] = shared(frozenset())
    proposed: Map[Replica, Round] = shared(every(0))
    voted: Map[Replica, Round] = shared(every(0))
    preferred: Map[Replica, Round] = shared(every(0))
    parents: Map[Replica, Map[Round, Round | None]] = shared(every(every(None)))
    committed: Map[Replica, Round] = shared(every(0))

    @initial
    def init(self, faulty: frozenset[Replica]) -> None:
        require(3 * len(faulty) < self.replicas)
        self.faulty = faulty

    def leader(self, number: int) -> Replica:
        return Replica.nth(number % self.replicas)

    def is_certified(self, r: Replica, number: int) -> bool:
        return number == 0 or self.parents[r][number] is not None

    def parent_of(self, r: Replica, number: int) -> int:
        parent = self.parents[r][number]
        return 0 if parent is None else parent

    def is_direct(self, first: int, third: int) -> bool:
        return third == first + 2

    @action
    def certify(self, r: Replica, number: Round, parent: Round) -> None:
        require(r not in self.faulty and parent < number)
        require(not self.is_certified(r, number) and self.is_certified(r, parent))
        voters = frozenset(voter for voter in self.domain(Replica) if Vote(voter, number, parent) in self.msgs)
        require(3 * len(voters) > 2 * self.replicas)
        self.parents[r][number] = parent
        first = self.parent_of(r, parent)
        if first > self.committed[r] and self.is_direct(first, number):
            self.committed[r] = first

    @action
    def propose(self, r: Replica, number: Round) -> None:
        require(r not in self.faulty and r == self.leader(number) and number > max(self.proposed[r], self.voted[r]))
        self.proposed[r] = number
        self.msgs |= {Proposal(r, number, max(n for n in self.domain(Round) if self.is_certified(r, n)))}

    @action
    def vote(self, r: Replica, number: Round, parent: Round) -> None:
        require(r not in self.faulty and Proposal(self.leader(number), number, parent) in self.msgs)
        require(number > max(self.voted[r], parent) and self.is_certified(r, parent) and parent >= self.preferred[r])
        self.voted[r] = number
        self.preferred[r] = max(self.preferred[r], self.parent_of(r, parent))
        self.msgs |= {Vote(r, number, parent)}

    @action
    def faulty_propose(self, r: Replica, number: Round, parent: Round) -> None:
        require(r in self.faulty and r == self.leader(number) and parent < number)
        self.msgs |= {Proposal(r, number, parent)}

    @action
    def faulty_vote(self, r: Replica, number: Round, parent: Round) -> None:
        require(r in self.faulty and Proposal(self.leader(number), number, parent) in self.msgs)
        self.msgs |= {Vote(r, number, parent)}

    def descends_from(self, r: Replica, ancestor: int) -> bool:
        number = self.committed[r]
        for _ in range(self.rounds):
            if number > ancestor:
                number = self.parent_of(r, number)
        return number == ancestor

    @invariant
    def agreement(self) -> bool:
        return all(
            self.descends_from(a, self.committed[b])
            for a in self.domain(Replica)
            for b in self.domain(Replica)
            if self.committed[a] >= self.committed[b]
        )


class SkippedRounds(Diem):
    """Three certified blocks in a row commit the first, even if rounds lie between them."""

    def is_direct(self, first: int, third: int) -> bool:
        return True
