"""An Elasticsearch shard with asynchronous durability, whose checkpoints count operations that are not yet on disk.

A crash can then change the history below the global checkpoint, on which recovery and follower clusters rely.
https://github.com/elastic/elasticsearch/pull/43205

Model-written simplifications: every copy stays in the in-sync set, and a primary sends its whole history.
"""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    AtMost,
    Bag,
    Cluster,
    Crash,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    ghost,
    invariant,
    message,
    receive,
    require,
    restart,
    volatile,
)

Term = Annotated[int, Range(0, "terms")]
Count = Annotated[int, Range(0, "operations")]
History = Annotated[tuple[Term, ...], AtMost("operations")]  # its term and sequence number identify an operation


@message
class Promote:
    """The master's choice of a primary."""

    term: Term


@message
class Replicate:
    """A primary's history and global checkpoint."""

    term: Term
    history: History
    global_checkpoint: Count


@message
class Replicated:
    """A replica's local checkpoint."""

    term: Term
    local_checkpoint: Count


class Master(Process):
    """The process that chooses primaries."""

    term: Term = durable(0)

    @action
    def promote(self, copy: Ref[Copy]) -> None:
        self.term += 1
        self.send(copy, Promote(self.term))


class Copy(Process):
    """A copy of the shard."""

    term: Term = durable(0)
    history: History = durable(())
    persisted: Count = durable(0)  # a crash loses the rest of the history
    global_checkpoint: Count = durable(0)
    is_primary: bool = volatile(False)
    checkpoints: dict[Ref[Copy], Count] = volatile({})
    exported: set[tuple[Count, Term]] = ghost(set())

    def local_checkpoint(self) -> int:
        return len(self.history)

    @receive
    def on_promote(self, m: Promote) -> None:
        if m.term > self.term:
            self.term = m.term
            self.is_primary = True
            self.checkpoints = {}

    @action
    def index(self) -> None:
        require(self.is_primary)
        self.history = (*self.history, self.term)

    @action
    def replicate(self, replica: Ref[Copy]) -> None:
        require(self.is_primary and replica != self.id)
        self.send(replica, Replicate(self.term, self.history, self.global_checkpoint))

    @receive
    def on_replicate(self, m: Replicate, sender: Ref[Copy]) -> None:
        if m.term < self.term:
            return
        if m.term > self.term or len(m.history) > len(self.history):
            self.resync(m.history)
        self.term = m.term
        self.is_primary = False
        self.checkpoints = {}
        self.global_checkpoint = max(self.global_checkpoint, m.global_checkpoint)
        self.send(sender, Replicated(self.term, self.local_checkpoint()))

    def resync(self, theirs: History) -> None:
        """Replace the operations above the global checkpoint with the primary's."""
        merged = self.history[: self.global_checkpoint] + theirs[self.global_checkpoint :]
        kept = min(self.persisted, len(merged))
        self.persisted = min((i for i in range(kept) if self.history[i] != merged[i]), default=kept)
        self.history = merged

    @receive
    def on_replicated(self, m: Replicated, sender: Ref[Copy]) -> None:
        if self.is_primary and m.term == self.term:
            self.checkpoints[sender] = max(self.checkpoints.get(sender, 0), m.local_checkpoint)
            lowest = min(self.local_checkpoint(), min(self.checkpoints.get(peer, 0) for peer in self.peers))
            self.global_checkpoint = max(self.global_checkpoint, lowest)

    @action
    def export(self) -> None:
        """Give a follower cluster the operations up to the global checkpoint."""
        require(self.global_checkpoint > 0)
        self.exported |= {(i, self.history[i]) for i in range(self.global_checkpoint)}

    @action
    def fsync(self) -> None:
        require(self.persisted < len(self.history))
        self.persisted = len(self.history)

    @restart
    def reopen(self) -> None:
        self.history = self.history[: self.persisted]
        self.global_checkpoint = min(self.global_checkpoint, self.persisted)


class Elasticsearch(Protocol):
    """A master and the copies of one shard."""

    masters: Cluster[Master] = cluster(1)
    copies: Cluster[Copy] = cluster(3)
    terms: int = 2
    operations: int = 2
    crashes: int = 1
    messages: int = 4
    network = Bag(copies=1, capacity="messages")
    faults = (Crash(times="crashes", of=Copy),)

    @invariant
    def copies_agree(self) -> bool:
        """Two copies have the same operations up to both global checkpoints."""
        return all(
            a.history[: min(a.global_checkpoint, b.global_checkpoint)]
            == b.history[: min(a.global_checkpoint, b.global_checkpoint)]
            for a in self.copies
            for b in self.copies
        )

    @invariant
    def followers_agree(self) -> bool:
        """Follower clusters never get two operations with one sequence number."""
        return all(
            i != j or first == second
            for a in self.copies
            for b in self.copies
            for i, first in a.exported
            for j, second in b.exported
        )
