"""Chained HotStuff. The replicas are numbers, and a proposal is removed from its set when its receiver votes.

Faulty replicas count as having voted for every block, so their only step is a proposal.
"""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import Map, Protocol, Range, action, every, initial, invariant, record, require, shared

Replica = Annotated[int, Range(0, "replicas - 1")]
View = Annotated[int, Range(0, "views")]
Block = frozenset[Annotated[int, Range(1, "views")]]  # its view and those of its ancestors


def view_of(block: Block) -> int:
    return max(block, default=0)


def parent_of(block: Block) -> Block:
    return frozenset(view for view in block if view < view_of(block))


def extends(block: Block, ancestor: Block) -> bool:
    return frozenset(view for view in block if view <= view_of(ancestor)) == ancestor


@record
class Proposal:
    source: Replica
    dest: Replica
    block: Block


@record
class Vote:
    source: Replica
    block: Block


class Correct(Protocol):
    replicas: int = 4
    views: int = 5

    proposals: frozenset[Proposal] = shared(frozenset())
    votes: frozenset[Vote] = shared(frozenset())
    blocks: frozenset[Block] = shared(frozenset({frozenset()}))
    faulty: frozenset[Replica] = shared(frozenset())
    proposed: Map[Replica, View] = shared(every(0))
    voted: Map[Replica, View] = shared(every(0))
    highest_certified: Map[Replica, View] = shared(every(0))
    locked: Map[Replica, Block] = shared(every(frozenset()))
    committed: frozenset[Block] = shared(frozenset())

    @initial
    def init(self, faulty: frozenset[Replica]) -> None:
        require(3 * len(faulty) < self.replicas)
        self.faulty = faulty

    def is_certified(self, block: Block) -> bool:
        voters = frozenset(vote.source for vote in self.votes if vote.block == block) | self.faulty
        return not block or len(voters) >= self.replicas - (self.replicas - 1) // 3

    def is_direct_chain(self, first: Block, third: Block) -> bool:
        return view_of(third) == view_of(first) + 2

    @action
    def propose(self, r: Replica, view: View, parent: Block) -> None:
        require(parent in self.blocks)
        require(r == view % self.replicas and view_of(parent) < view and self.is_certified(parent))
        if r not in self.faulty:
            require(view > max(self.proposed[r], self.voted[r]) and self.highest_certified[r] <= view_of(parent))
            self.proposed[r] = view
            self.highest_certified[r] = view_of(parent)
        block = parent | {view}
        self.blocks |= {block}
        self.proposals |= frozenset(Proposal(r, j, block) for j in self.domain(Replica) if j not in self.faulty)

    @action
    def on_proposal(self, m: Proposal) -> None:
        require(m in self.proposals)
        r, parent = m.dest, parent_of(m.block)
        require(view_of(m.block) > self.voted[r])
        require(view_of(parent) > view_of(self.locked[r]) or extends(m.block, self.locked[r]))
        self.proposals -= {m}
        self.votes |= {Vote(r, m.block)}
        self.voted[r] = view_of(m.block)
        self.highest_certified[r] = max(self.highest_certified[r], view_of(parent))
        grandparent = parent_of(parent)
        if view_of(grandparent) > view_of(self.locked[r]):
            self.locked[r] = grandparent
        if self.is_direct_chain(parent_of(grandparent), parent):
            self.committed |= {parent_of(grandparent)}

    @invariant
    def agreement(self) -> bool:
        return all(extends(a, b) or extends(b, a) for a in self.committed for b in self.committed)


class Bug(Correct):
    """A chain of three parents commits even if it skips views."""

    def is_direct_chain(self, first: Block, third: Block) -> bool:
        return True
