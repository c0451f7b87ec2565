"""Zab (Junqueira, Reed and Serafini, "Zab: High-performance broadcast for primary-backup systems", DSN 2011).

Models discovery, synchronisation and broadcast message by message, with crashes and timeouts. Election is an arbitrary
oracle: any looking server can become a prospective leader, and others can follow it. `Server` defines the behaviour;
this module defines the network, faults and properties.
"""

from __future__ import annotations

from typing import Annotated, cast

from ...invariants import (
    commit_monotonic,
    committed_log_append_only,
    epoch_monotonic,
    leader_append_only,
    leader_completeness,
    promise_monotonic,
    single_leader_per_epoch,
    single_leader_per_epoch_ever,
    state_machine_safety,
)
from ...invariants.members import entries_of, has_entry_on_disk, has_prefix_on_disk, length_of, stores_commands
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
    Cluster,
    Crash,
    Faults,
    Fifo,
    Figures,
    Invariants,
    Network,
    Protocol,
    Range,
    Ref,
    Size,
    Sizes,
    StepInvariants,
    cluster,
    default_proof,
    design_rule,
    explanation,
    ghost,
    has_lost_writes,
    history,
    invariant,
    is_down,
    record,
    recovery_goal,
    search_bound,
    vacuous_unless,
)
from ..language.protocol import ProcessesOf
from ._complaints import Complaint, acks_in_order, commits_in_order, proposals_in_order
from ._messages import Ack, AckLeader, Epoch, Index, Log, Txn
from ._server import Phase, Server


@record
class Committed:
    """The transaction that was first committed at an index, and the epoch of the leader that committed it."""

    index: Index
    entry: Txn
    term: Epoch


@record
class Broadcast:
    """A transaction, and the server that broadcast it as leader of the transaction's epoch."""

    primary: Ref[Server]
    txn: Txn


def _something_committed(p: Zab) -> bool:
    return len(p.committed) > 0


@default_proof(
    "single_leader_per_epoch",
    "single_leader_per_epoch_ever",
    "leader_completeness",
    "state_machine_safety",
    "prefix_consistency",
    unbounded=("epochs", "transactions", "values", "timeouts"),
)
class Zab(Protocol):
    """Zab: primary-order atomic broadcast.

    `epochs` is the highest epoch and `values` the number of distinct commands. `transactions`, `crashes` and `timeouts`
    bound the total numbers of client requests, crashes and timeouts.
    """

    servers: Cluster[Server] = cluster(3)
    all_servers = ProcessesOf(Server)  # with those of the clusters that a subclass adds
    epochs: int = search_bound(1)
    transactions: int = search_bound(1)
    values: int = 1
    crashes: int = 0
    timeouts: int = search_bound(0)

    sizes: Sizes = (
        Size(
            "small",
            {"epochs": 2, "crashes": 1, "timeouts": 1},
            Figures(1_314_141, 3_442_174, 39),
            symmetric=Figures(219_474, 575_228, 39),
        ),
        Size(
            "medium",
            {"epochs": 2, "transactions": 2, "crashes": 1, "timeouts": 1},
            Figures(6_062_469, 15_699_841, 44),
            symmetric=Figures(1_011_617, 2_620_667, 44),
        ),
        Size(
            "large",
            {"epochs": 2, "transactions": 2, "crashes": 1, "timeouts": 2},
            symmetric=Figures(5_696_724, 19_435_648, 49),
        ),
    )

    network: Network = Fifo()
    faults: Faults = (Crash(times="crashes"),)
    invariants: Invariants = (
        single_leader_per_epoch,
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
    step_invariants: StepInvariants = (
        leader_append_only,
        committed_log_append_only,
        commit_monotonic,
        epoch_monotonic,
        promise_monotonic,
        primary_integrity,
    )

    requested: Annotated[int, Range(0, "transactions")] = ghost(0)
    lost_patience: Annotated[int, Range(0, "timeouts")] = ghost(0)
    led: frozenset[tuple[Epoch, Ref[Server]]] = ghost(frozenset())
    committed: frozenset[Committed] = ghost(frozenset())
    broadcast: frozenset[Broadcast] = ghost(frozenset())

    @history
    def remember(self, before: Zab) -> None:
        """Count requests and timeouts, and record leaders, broadcasts and commits."""
        pairs = tuple(zip(before.all_servers, self.all_servers, strict=True))
        self.lost_patience += sum(1 for old, new in pairs if new.timed_out and not old.timed_out)
        self.led |= frozenset((server.current_epoch, server.id) for server in self.all_servers if server.leads())
        self.broadcast |= frozenset(
            Broadcast(new.id, txn)
            for old, new in pairs
            if old.leads() and old.phase is Phase.BROADCAST
            for txn in entries_of(new)[length_of(old) :]
        )
        self.requested = len(self.broadcast)
        self.committed |= frozenset(
            Committed(index, txn, server.current_epoch)
            for server in self.all_servers
            for index, txn in enumerate(entries_of(server)[: server.commit], 1)
            if not self.was_committed(index)
        )

    @design_rule
    @invariant
    @vacuous_unless(_something_committed)
    @explanation("the transaction committed at index {committed.index} is not on the disks of a quorum")
    def committed_is_durable(self) -> bool:
        """Every committed transaction is on the disks of a quorum."""
        return all(self.is_on_a_quorum(committed) for committed in self.committed) and self.commits_are_recorded()

    @explanation("{server} has committed index {server.commit}, which no server with that transaction has committed")
    def commits_are_recorded(self) -> bool:
        """Return whether `committed` covers the servers that keep only epochs, which cannot add to it themselves."""
        return all(
            not len(entries_of(server)) < server.commit <= length_of(server) or self.was_committed(server.commit)
            for server in self.all_servers
        )

    def has_live_quorum(self) -> bool:
        """Return whether the servers that are up form a quorum that needs a follower.

        A leader acts only when a follower replies, so the model does not cover a server that is a quorum by itself.
        """
        up = frozenset(server.id for server in self.all_servers if not is_down(server))
        return all(server.is_quorum(up) and not server.is_enough(frozenset()) for server in self.all_servers)

    def has_established_leader(self, server: Server, senders: frozenset[Ref[Server]]) -> bool:
        """Return whether the server is, or follows, an established leader of the latest epoch that was promised.

        Pings are not modelled. If some server promised a later epoch, it can rejoin only after a new election.
        """
        leader = None if server.leader is None else self.all_servers[server.leader]
        latest = max(member.accepted_epoch for member in self.all_servers)
        return leader is not None and leader.leads() and leader.phase is Phase.BROADCAST and leader.epoch() == latest

    @recovery_goal(
        when=has_live_quorum,
        down=2,
        probe=True,
        resets_timer=has_established_leader,
        headroom=("epochs", "transactions"),
    )
    def delivers_again(self) -> bool:
        """Once faults stop, a leader broadcasts a new transaction, and every server that is up delivers it."""
        leader = max(
            (server for server in self.all_servers if server.leads()), key=lambda server: server.epoch(), default=None
        )
        return (
            leader is not None
            and leader.last_zxid(entries_of(leader)).epoch == leader.epoch()
            and all(server.commit >= length_of(leader) or is_down(server) for server in self.all_servers)
        )

    def holders(self, committed: Committed) -> frozenset[Ref[Server]]:
        """Return the servers that store the transaction at its committed index, or have lost writes."""
        return frozenset(
            server.id
            for server in self.all_servers
            if has_entry_on_disk(server, self.stored_by(server.id), committed.index, committed.entry)
            or has_lost_writes(server)
        )

    def is_on_a_quorum(self, committed: Committed) -> bool:
        """Return whether the servers that store the transaction form a quorum, by any server's rule."""
        storing = self.holders(committed)
        return any(server.is_quorum(storing) for server in self.all_servers)

    @recovery_goal(
        when=has_live_quorum, idle=True, resets_timer=has_established_leader, headroom=("epochs", "transactions")
    )
    def catches_up_when_idle(self) -> bool:
        """Once faults stop, every server that is up delivers the leader's history, without a new transaction."""
        leader = max(
            (server for server in self.all_servers if server.leads()), key=lambda server: server.epoch(), default=None
        )
        return (
            leader is not None
            and leader.phase is Phase.BROADCAST
            and all(server.commit >= length_of(leader) or is_down(server) for server in self.all_servers)
        )

    def was_committed(self, index: Index) -> bool:
        """Return whether anything was ever committed at an index."""
        return any(committed.index == index for committed in self.committed)

    def complaints(self) -> frozenset[Complaint]:
        """Return the ordering errors that servers have detected."""
        return frozenset(server.complaint for server in self.all_servers if server.complaint is not None)

    def leaders_ever(self) -> frozenset[tuple[Epoch, Ref[Server]]]:
        """Return every (epoch, leader) pair so far."""
        return self.led

    def broadcasts(self) -> frozenset[Broadcast]:
        """Return every transaction broadcast so far, with its primary."""
        return self.broadcast

    def delivered_by(self, process: Ref[Server]) -> Log:
        """Return the transactions that a server has delivered."""
        server = self.all_servers[process]
        return cast("Log", entries_of(server)[: server.commit])

    def commitments(self) -> frozenset[Committed]:
        """Return the first transaction committed at each index, with the epoch of the commit."""
        return self.committed

    def leader_logs(self) -> tuple[tuple[Ref[Server], Epoch, Log], ...]:
        """Return (leader, epoch, history) for each current leader."""
        return tuple(
            (server.id, server.current_epoch, entries_of(server)) for server in self.all_servers if server.leads()
        )

    def promised_epochs(self) -> tuple[Epoch, ...]:
        """Return the last epoch that each server has promised."""
        return tuple(server.accepted_epoch for server in self.all_servers)

    def confirmations(self) -> frozenset[tuple[Epoch, Ref[Server], Index]]:
        """Return the acknowledgements in flight on open connections as (epoch, follower, index)."""
        acks = frozenset((m.sender, m.to, m.message.zxid) for m in self.under_way(Ack))
        initial = frozenset((m.sender, m.to, m.message.zxid) for m in self.under_way(AckLeader))
        return frozenset(
            (self.all_servers[leader].current_epoch, follower, self.all_servers[leader].index_of(zxid))
            for follower, leader, zxid in acks | initial
            if not has_lost_writes(self.all_servers[follower])
        )

    def stored_by(self, process: Ref[Server]) -> Log:
        """Return the history that a server has on disk."""
        return self.all_servers[process].stored()

    def stores_prefix(self, process: Ref[Server], log: Log, length: int) -> bool:
        """Return whether a server has a history on disk up to `length`, as far as it keeps transactions."""
        return has_prefix_on_disk(self.all_servers[process], self.stored_by(process), log, length)

    def histories(self) -> tuple[tuple[Epoch, Log], ...]:
        """Return the current epoch and durable history of each server, except those that store only epochs."""
        return tuple(
            (server.current_epoch, self.stored_by(server.id))
            for server in self.all_servers
            if stores_commands(server, self.stored_by(server.id))
        )

    def committed_logs(self) -> tuple[Log, ...]:
        """Return the transactions that each server has delivered."""
        return tuple(entries_of(server)[: server.commit] for server in self.all_servers)
