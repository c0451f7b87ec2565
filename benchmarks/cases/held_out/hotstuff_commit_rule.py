"""Chained HotStuff without dummy blocks, in which a chain of three parents commits even if it skips views.

Replicas can then commit blocks on different branches.
https://github.com/relab/hotstuff/issues/249

Model-written simplifications: blocks have no commands, and there is no pacemaker, so a leader may propose at any time.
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
    parameter,
    rank,
    receive,
    require,
    step_invariant,
)

View = Annotated[int, Range(0, "views")]
Block = frozenset[Annotated[int, Range(1, "views")]]  # its view and those of its ancestors; empty for genesis


def view_of(block: Block) -> int:
    """Return the view in which a block was proposed."""
    return max(block, default=0)


def parent_of(block: Block) -> Block:
    """Return the block whose certificate a block carries. Genesis is its own parent."""
    return frozenset(view for view in block if view < view_of(block))


def extends(block: Block, ancestor: Block) -> bool:
    """Return whether a block is, or descends from, another."""
    return frozenset(view for view in block if view <= view_of(ancestor)) == ancestor


@message
class Proposal:
    """A leader's block."""

    block: Block


@message(signed=True)
class Vote:
    """A signature on a block. A quorum of them is a certificate."""

    block: Block


class Replica(Process):
    """A replica, which leads every view that equals its rank modulo the size of the cluster."""

    size: int = parameter("replicas")
    f: int = parameter("f")
    proposed: View = durable(0)
    voted: View = durable(0)
    highest_certified: View = durable(0)
    locked: Block = durable(frozenset())
    committed: Block = durable(frozenset())

    def is_certified(self, block: Block) -> bool:
        return len(block) == 0 or len(heard(self, Vote(block))) >= self.size - self.f

    @action
    def propose(self, view: View, parent: Block) -> None:
        require(view % self.size == rank(self.id) and view > max(self.proposed, self.voted))
        require(self.highest_certified <= view_of(parent) < view)
        require(self.is_certified(parent))
        self.proposed = view
        self.highest_certified = view_of(parent)
        self.broadcast(Proposal(parent | {view}), to=Replica)

    @receive
    def on_proposal(self, m: Proposal, sender: Ref[Replica]) -> None:
        view = view_of(m.block)
        parent = parent_of(m.block)
        require(view % self.size == rank(sender) and view > self.voted)
        require(view_of(parent) > view_of(self.locked) or extends(m.block, self.locked))
        require(self.is_certified(parent))
        self.voted = view
        self.highest_certified = max(self.highest_certified, view_of(parent))
        grandparent = parent_of(parent)
        if view_of(grandparent) > view_of(self.locked):
            self.locked = grandparent
        oldest = parent_of(grandparent)
        if view_of(oldest) > view_of(self.committed) and self.is_direct_chain(oldest, grandparent, parent):
            self.committed = oldest
        self.broadcast(Vote(m.block))

    def is_direct_chain(self, first: Block, second: Block, third: Block) -> bool:
        return parent_of(second) == first and parent_of(third) == second


class HotStuff(Protocol):
    """Replicas of which up to `f` are Byzantine."""

    replicas: Cluster[Replica] = cluster(4)
    f: int = derived("(replicas - 1) // 3")
    views: int = 5  # the first commit takes four
    network = MessageSet()
    faults = (Byzantine(at_most="f"),)

    @invariant
    def agreement(self) -> bool:
        """The blocks that correct replicas have committed are on one branch."""
        correct = [replica for replica in self.replicas if not is_faulty(replica)]
        return all(
            extends(a.committed, b.committed) or extends(b.committed, a.committed) for a in correct for b in correct
        )

    @step_invariant
    def finality(self, after: HotStuff) -> bool:
        """No replica abandons a block that it has committed."""
        return all(extends(after.replicas[replica.id].committed, replica.committed) for replica in self.replicas)
