"""Zab with ZooKeeper's synchronisation phase (`LearnerHandler` at the leader, `Learner` at the follower).

In the paper, a leader sends its whole history. ZooKeeper uses the follower's last zxid to send the missing transactions
(DIFF), truncate the follower first (TRUNC), or send a snapshot (SNAP) if the follower is behind the leader's in-memory
cache. The leader never fetches a history: it abandons the election if it sees a more recent one before reaching a
quorum.

Each server has a history on disk and one in memory. A follower queues the synchronisation data. On NEWLEADER it writes
the queue, then the epoch, and then acknowledges. It also queues proposals until UPTODATE (the paper's COMMIT-LD).
"""

from __future__ import annotations

from enum import Enum
from typing import Annotated

from ...invariants import primary_order
from ..language import (
    AtMost,
    Figures,
    Invariants,
    Map,
    Size,
    Sizes,
    action,
    design_rule,
    every,
    explanation,
    invariant,
    record,
    require,
    shared,
    vacuous_unless,
)
from ._messages import Index, Log, Value, Zxid
from ._orders import Answer, Kind, Order, Peer
from .coarse import ZabCoarse


class Mode(Enum):
    """A synchronisation mode."""

    DIFF, TRUNC, SNAP = range(3)


@record
class Sync:
    """The synchronisation message that precedes NEWLEADER.

    `log` has the missing transactions, or the whole history for SNAP. For TRUNC, `last` is the last zxid to keep.
    """

    mode: Mode
    last: Zxid
    log: Log


Syncs = Annotated[tuple[Sync, ...], AtMost(1)]
"""The in-flight synchronisation message, or none if the follower is up to date."""


def _something_delivered(p: ZabSync) -> bool:
    return any(commit > 0 for commit in p.commit.values())


def _somebody_synchronised(p: ZabSync) -> bool:
    return any(p.is_synchronised(j) and len(p.log[j]) > 0 for j in p.domain(Peer))


def _something_committed(p: ZabSync) -> bool:
    return len(p.committed) > 0


def _leader_has_history(p: ZabSync) -> bool:
    return any(txn.zxid.epoch < epoch for leader, epoch, log in p.leader_logs() for txn in log)


@design_rule
@vacuous_unless(_leader_has_history)
@explanation("a process joined epoch {epoch} without {txn}, which is in the history of its leader {leader}")
def epoch_begun_with_history(p: ZabSync) -> bool:
    """A server that has joined an epoch has the leader's whole initial history, unless a later epoch may replace it.

    TRUNC and SNAP change the disk before the new epoch is written. So, unlike in the paper, a server that has promised
    a later epoch may lose the initial history of an epoch that is not established.
    """
    return all(
        history[index : index + 1] == (txn,)
        for leader, leading, log in p.leader_logs()
        for (epoch, history), promised in zip(p.histories(), p.promised_epochs(), strict=True)
        if epoch == leading and (promised <= epoch or p.established[leader])
        for index, txn in enumerate(log)
        if txn.zxid.epoch < leading
    )


class ZabSync(ZabCoarse):
    """Zab with the synchronisation of ZooKeeper; a leader keeps the last `remembered` transactions in memory."""

    remembered: int = 2

    disk: Map[Peer, Log] = shared(every(()))
    """The history on disk. `log` is the history in memory."""
    sync: Map[Peer, Syncs] = shared(every(()))
    queued: Map[Peer, Log] = shared(every(()))
    """Transactions received but not yet written to disk."""
    snapshot: Map[Peer, bool] = shared(every(False))
    """Whether `queued` is a snapshot that replaces the history on disk."""

    invariants: Invariants = tuple(
        epoch_begun_with_history if invariant is primary_order.epoch_begun_with_history else invariant
        for invariant in ZabCoarse.invariants
    )

    sizes: Sizes = (
        Size(
            "small",
            {"epochs": 2, "transactions": 2, "crashes": 1, "timeouts": 1},
            Figures(454_601, 1_212_898, 31),
            symmetric=Figures(76_185, 203_628, 31),
        ),
        Size(
            "medium",
            {"epochs": 3, "transactions": 2, "crashes": 1, "timeouts": 1},
            symmetric=Figures(170_823, 422_707, 32),
        ),
        Size(
            "large",
            {"epochs": 3, "transactions": 2, "crashes": 2, "timeouts": 2},
            symmetric=Figures(2_473_258, 8_898_861, 37),
        ),
    )

    def follow(self, followers: frozenset[Peer], i: Peer) -> None:
        """Make the followers promise the leader's epoch, and send them synchronisation data and NEWLEADER."""
        self.leader |= {j: i for j in followers}
        self.connected |= {j: True for j in followers}
        self.accepted_epoch |= {j: self.accepted_epoch[i] for j in followers}
        self.sync |= {j: self.difference(i, self.last_zxid(self.log[j])) for j in followers}
        self.order(followers, Order(Kind.NEW_LEADER, Zxid(self.current_epoch[i], 0), ()))

    def difference(self, i: Peer, last: Zxid) -> Syncs:
        """Return the synchronisation message, if any, for a follower whose last zxid is `last`."""
        log = self.log[i]
        known = sum(1 for txn in log if not self.is_older(last, txn.zxid))
        if last == self.last_zxid(log):
            return ()
        if log and known <= self.forgotten(i):
            return (Sync(Mode.SNAP, Zxid(0, 0), log),)
        common = self.last_zxid(log[:known])
        return (Sync(Mode.DIFF if common == last else Mode.TRUNC, common, log[known:]),)

    def forgotten(self, i: Peer) -> Index:
        """Return the number of transactions evicted from the leader's in-memory cache."""
        return max(len(self.log[i]) - self.remembered, 0)

    def is_older(self, one: Zxid, other: Zxid) -> bool:
        """Return whether a transaction comes before another."""
        return one.epoch < other.epoch or (one.epoch == other.epoch and one.counter < other.counter)

    def request(self, i: Peer, value: Value) -> None:
        """Write a transaction to the leader's disk and broadcast it."""
        super().request(i, value)
        self.disk |= {i: self.disk[i] + self.log[i][len(self.log[i]) - 1 :]}

    @action
    def on_sync(self, j: Peer) -> None:
        """Apply DIFF, TRUNC or SNAP in memory and queue the transactions. TRUNC also truncates the disk."""
        require(len(self.sync[j]) > 0)
        m = self.sync[j][0]
        self.sync |= {j: ()}
        if m.mode is Mode.TRUNC:
            self.cut_back(j, m.last)
        self.log |= {j: m.log if m.mode is Mode.SNAP else self.log[j] + m.log}
        self.queued |= {j: m.log}
        self.snapshot |= {j: m.mode is Mode.SNAP}

    def cut_back(self, j: Peer, last: Zxid) -> None:
        """Truncate the history after `last`, in memory and on disk."""
        self.log |= {j: self.log[j][: self.index_of(j, last)]}
        self.disk |= {j: self.log[j]}

    @action
    def write(self, j: Peer) -> None:
        """Flush the queue when NEWLEADER arrives."""
        require(len(self.sync[j]) == 0 and self.is_ordered(j, Kind.NEW_LEADER) and not self.is_written(j))
        self.flush(j)

    def flush(self, j: Peer) -> None:
        """Write the queued transactions to disk."""
        self.disk |= {j: self.queued[j] if self.snapshot[j] else self.disk[j] + self.queued[j]}
        self.queued |= {j: ()}
        self.snapshot |= {j: False}

    def is_written(self, j: Peer) -> bool:
        """Return whether the write queue is empty."""
        return len(self.queued[j]) == 0

    def on_new_leader(self, j: Peer) -> None:
        """Write the epoch and acknowledge NEWLEADER once the history is on disk."""
        require(len(self.sync[j]) == 0 and self.may_acknowledge(j))
        super().on_new_leader(j)

    def may_acknowledge(self, j: Peer) -> bool:
        """Return whether the follower's synchronisation data is on disk."""
        return self.is_written(j)

    def accept_history(self, j: Peer, m: Order) -> None:
        """Write only the epoch, because the history is already on disk."""
        self.current_epoch |= {j: m.zxid.epoch}

    def on_propose(self, j: Peer) -> None:
        """Write and acknowledge a transaction, or only queue it before UPTODATE."""
        before = len(self.log[j])
        super().on_propose(j)
        self.queued |= {j: self.queued[j] + self.log[j][before:]}
        if self.established[j]:
            self.flush(j)

    def answer(self, j: Peer, m: Answer) -> None:
        """Send an acknowledgement, unless it is for a queued transaction."""
        if m.kind is Kind.ACK_LEADER or self.established[j]:
            super().answer(j, m)

    def on_commit_leader(self, j: Peer) -> None:
        """Handle UPTODATE: write and acknowledge the queue, and deliver the committed transactions."""
        super().on_commit_leader(j)
        for txn in self.queued[j]:
            self.answer(j, Answer(Kind.ACK, txn.zxid))
        self.flush(j)

    def leave(self, i: Peer) -> None:
        """Close all connections and reload the history from disk."""
        self.sync |= {j: () for j in self.followers(i) | {i}}
        super().leave(i)
        self.queued |= {i: ()}
        self.snapshot |= {i: False}
        self.log |= {i: self.disk[i]}

    def stored_by(self, process: Peer) -> Log:
        """Return the history that a server has on disk."""
        return self.disk[process]

    @design_rule
    @invariant
    @vacuous_unless(_something_delivered)
    @explanation("{i} has delivered {self.log[i][: self.commit[i]]}, but its disk has {self.disk[i]}")
    def memory_matches_disk(self) -> bool:
        """Every transaction that a server has delivered is on its disk."""
        return all(self.log[i][: self.commit[i]] == self.disk[i][: self.commit[i]] for i in self.domain(Peer))

    @design_rule
    @invariant
    @vacuous_unless(_somebody_synchronised)
    @explanation("{j} has acknowledged NEWLEADER with the history {self.log[j]}, but its leader {i} has {self.log[i]}")
    def synchronised_with_leader(self) -> bool:
        """A follower that has acknowledged NEWLEADER has a prefix of its leader's history."""
        return all(
            self.log[j] == self.log[i][: len(self.log[j])]
            for j in self.domain(Peer)
            if self.is_synchronised(j)
            for i in self.domain(Peer)
            if self.leader[j] == i
        )

    def is_synchronised(self, j: Peer) -> bool:
        """Return whether a server is connected with a leader, and past NEWLEADER."""
        return (
            self.connected[j] and len(self.sync[j]) == 0 and all(m.kind is not Kind.NEW_LEADER for m in self.orders[j])
        )

    @design_rule
    @invariant
    @vacuous_unless(_something_committed)
    @explanation("the transaction committed at index {c.index} is not on the disks of a quorum")
    def committed_is_durable(self) -> bool:
        """Every committed transaction is on the disks of a quorum."""
        return all(
            self.is_quorum(frozenset(i for i in self.domain(Peer) if self.disk[i][c.index - 1 : c.index] == (c.entry,)))
            for c in self.committed
        )
