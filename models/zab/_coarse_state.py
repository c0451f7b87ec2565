"""State and properties of the coarse Zab model."""

from __future__ import annotations

from typing import Annotated

from ...invariants import leader_completeness, promise_monotonic, single_leader_per_epoch_ever, state_machine_safety
from ...invariants.primary_order import (
    broadcast_agreement,
    epoch_begun_with_history,
    global_primary_order,
    integrity,
    local_primary_order,
    prefix_consistency,
    primary_integrity,
    total_order,
)
from ...invariants.replication import confirmed_is_held
from ..language import (
    Invariants,
    Map,
    Protocol,
    Range,
    StepInvariants,
    design_rule,
    every,
    explanation,
    ghost,
    history,
    invariant,
    search_bound,
    shared,
    vacuous_unless,
)
from ._complaints import Complaint, acks_in_order, commits_in_order, proposals_in_order
from ._messages import Epoch, Index, Log, Zxid
from ._orders import Answers, Delivered, Orders, Peer, Sent


def _something_committed(p: CoarseState) -> bool:
    return len(p.committed) > 0


class CoarseState(Protocol):
    """The global state of all servers and their connections."""

    servers: int = 3
    epochs: int = search_bound(1)
    transactions: int = search_bound(1)
    values: int = 1
    crashes: int = search_bound(0)
    timeouts: int = search_bound(0)

    # Persistent state.
    accepted_epoch: Map[Peer, Epoch] = shared(every(0))
    current_epoch: Map[Peer, Epoch] = shared(every(0))
    log: Map[Peer, Log] = shared(every(()))
    # Volatile state.
    commit: Map[Peer, Index] = shared(every(0))
    leader: Map[Peer, Peer | None] = shared(every(None))
    established: Map[Peer, bool] = shared(every(False))
    """Whether the server is past synchronisation."""
    # State of each follower's connection to its leader.
    connected: Map[Peer, bool] = shared(every(False))
    synced: Map[Peer, bool] = shared(every(False))
    """Whether the leader knows that the follower has the initial history."""
    acked: Map[Peer, Index] = shared(every(0))
    """The highest index that each follower has acknowledged."""
    orders: Map[Peer, Orders] = shared(every(()))
    answers: Map[Peer, Answers] = shared(every(()))
    # Counters for the bounds.
    requested: Annotated[int, Range(0, "transactions")] = shared(0)
    crashed: Annotated[int, Range(0, "crashes")] = shared(0)
    timed_out: Annotated[int, Range(0, "timeouts")] = shared(0)

    led: frozenset[tuple[Epoch, Peer]] = ghost(frozenset())
    broadcast: frozenset[Sent] = ghost(frozenset())
    committed: frozenset[Delivered] = ghost(frozenset())
    complaint: Complaint | None = ghost(None)

    invariants: Invariants = (
        single_leader_per_epoch_ever,
        leader_completeness,
        state_machine_safety,
        prefix_consistency,
        integrity,
        total_order,
        broadcast_agreement,
        local_primary_order,
        global_primary_order,
        proposals_in_order,
        acks_in_order,
        commits_in_order,
        confirmed_is_held,
        epoch_begun_with_history,
    )
    step_invariants: StepInvariants = (promise_monotonic, primary_integrity)

    def is_quorum(self, some: frozenset[Peer]) -> bool:
        """Return whether the servers form a majority."""
        return 2 * len(some) > self.servers

    def last_zxid(self, log: Log) -> Zxid:
        """Return the zxid of the last transaction, or (0, 0) for an empty history."""
        return log[len(log) - 1].zxid if log else Zxid(0, 0)

    def index_of(self, i: Peer, zxid: Zxid) -> Index:
        """Return the index of a transaction in the server's history, or 0 if it is absent."""
        return max((index for index, txn in enumerate(self.log[i], 1) if txn.zxid == zxid), default=0)

    @history
    def remember(self, before: CoarseState) -> None:
        """Record leaders, broadcasts and commits in the history variables."""
        self.led |= frozenset((self.current_epoch[i], i) for i in self.domain(Peer) if self.leader[i] == i)
        self.broadcast |= frozenset(
            Sent(i, txn)
            for i in self.domain(Peer)
            if self.requested > before.requested and self.leader[i] == i
            for txn in self.log[i][len(before.log[i]) :]
        )
        self.committed |= frozenset(
            Delivered(index, txn, self.current_epoch[i])
            for i in self.domain(Peer)
            for index, txn in enumerate(self.delivered_by(i), 1)
            if all(delivered.index != index for delivered in self.committed)
        )

    @design_rule
    @invariant
    @vacuous_unless(_something_committed)
    @explanation("the transaction committed at index {c.index} is not on the disks of a quorum")
    def committed_is_durable(self) -> bool:
        """Every committed transaction is on the disks of a quorum."""
        return all(
            self.is_quorum(
                frozenset(i for i in self.domain(Peer) if self.stored_by(i)[c.index - 1 : c.index] == (c.entry,))
            )
            for c in self.committed
        )

    def complaints(self) -> frozenset[Complaint]:
        """Return the ordering errors that servers have detected."""
        return frozenset() if self.complaint is None else frozenset({self.complaint})

    def leaders_ever(self) -> frozenset[tuple[Epoch, Peer]]:
        """Return every (epoch, leader) pair so far."""
        return self.led

    def broadcasts(self) -> frozenset[Sent]:
        """Return every transaction broadcast so far, with its primary."""
        return self.broadcast

    def commitments(self) -> frozenset[Delivered]:
        """Return the first transaction committed at each index, with the epoch of the commit."""
        return self.committed

    def leader_logs(self) -> tuple[tuple[Peer, Epoch, Log], ...]:
        """Return (leader, epoch, history) for each current leader."""
        return tuple((i, self.current_epoch[i], self.log[i]) for i in self.domain(Peer) if self.leader[i] == i)

    def promised_epochs(self) -> tuple[Epoch, ...]:
        """Return the last epoch that each server has promised."""
        return tuple(self.accepted_epoch[i] for i in self.domain(Peer))

    def confirmations(self) -> frozenset[tuple[Epoch, Peer, Index]]:
        """Return the acknowledgements in flight on open connections as (epoch, follower, index)."""
        return frozenset(
            (self.current_epoch[i], j, self.index_of(i, answer.zxid))
            for j in self.domain(Peer)
            for answer in self.answers[j]
            for i in self.domain(Peer)
            if self.leader[j] == i
        )

    def stored_by(self, process: Peer) -> Log:
        """Return the history that a server has on disk."""
        return self.log[process]

    def histories(self) -> tuple[tuple[Epoch, Log], ...]:
        """Return the current epoch and durable history of each server."""
        return tuple((self.current_epoch[i], self.stored_by(i)) for i in self.domain(Peer))

    def committed_logs(self) -> tuple[Log, ...]:
        """Return the transactions that each server has delivered."""
        return tuple(self.delivered_by(i) for i in self.domain(Peer))

    def delivered_by(self, process: Peer) -> Log:
        """Return the transactions that a server has delivered."""
        return self.log[process][: self.commit[process]]
