"""Raft with log compaction (Ongaro, "Consensus: Bridging Theory and Practice", 2014, chapter 5).

A server replaces a log prefix with a snapshot of its state machine, which it sends to followers that need discarded
entries. The state machine is the list of applied commands, so it shows a command that is skipped or applied twice. Here
a server applies entries when it takes a snapshot; `state_machine` makes that a step of its own.

`log` also keeps the entries that a snapshot covers, so that properties can compare servers. `term_at` asserts that the
protocol never reads one, and the state machine passes over those up to `discarded`.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Annotated

from ...invariants.snapshots import snapshot_sound
from ..language import (
    AtMost,
    Cluster,
    Figures,
    Invariants,
    Ref,
    Size,
    Sizes,
    action,
    cluster,
    durable,
    explanation,
    in_phase,
    invariant,
    message,
    operator_action,
    receive,
    require,
    restart,
    vacuous_unless,
    volatile,
)
from ..language.protocol import ProcessesOf
from ._messages import AppendEntries, AppendReply, Index, Log, Term, Value
from .raft import Raft, Server

Commands = Annotated[tuple[Value, ...], AtMost("entries + 1")]
"""The state of a state machine. With the spare place, a repeated command is a violation and not a pruned step."""


@message
class InstallSnapshot:
    """A leader's snapshot. `state` also determines the last included index and term."""

    term: Term
    state: Log


class CompactingServer(Server):
    """A server that takes snapshots."""

    snapshot: Index = durable(0)
    machine: Commands = volatile(())
    last_applied: Index = volatile(0)
    saved: Commands = durable(())  # the state machine in the snapshot
    discarded: Index = durable(0)  # the log on disk has only the entries after this index

    @action
    @operator_action
    def compact(self, index: Index) -> None:
        """Apply the entries up to `index`, and replace them with a snapshot (section 5.1)."""
        require(self.snapshot < index <= self.applied())
        self.apply_up_to(index)
        self.take_snapshot(index)

    def applied(self) -> Index:
        """Return the highest index that a snapshot may have. Any committed entry can be applied."""
        return self.commit

    def apply_up_to(self, index: Index) -> None:
        """Apply the entries up to `index`, and pass over those that the log no longer has."""
        self.machine += tuple(entry.value for entry in self.log[max(self.last_applied, self.discarded) : index])
        self.last_applied = index

    def take_snapshot(self, index: Index) -> None:
        """Save the state machine, and discard the entries up to `index`."""
        self.snapshot = index
        self.saved = self.machine
        self.discarded = max(self.discarded, index)

    @restart
    def recover(self) -> None:
        """Restore the commit index and the state machine from the snapshot (section 5.1)."""
        self.commit = self.snapshot
        self.load_snapshot()

    def load_snapshot(self) -> None:
        """Reset the state machine to the snapshot."""
        self.machine = self.saved
        self.last_applied = self.snapshot

    @action
    @in_phase("notify")
    def send_snapshot(self, to: Ref[Server]) -> None:
        """Send the snapshot to a follower that needs discarded entries."""
        require(self.leads() and to != self.id and self.needs_snapshot(to))
        self.send(to, InstallSnapshot(self.term, self.log[: self.snapshot]))

    def needs_snapshot(self, to: Ref[Server]) -> bool:
        """Return whether the follower's next entry has been discarded."""
        return self.next_index[to] <= self.snapshot

    def send_entries(self, to: Ref[Server], count: int) -> None:
        """Send entries unless the follower needs a snapshot."""
        require(not self.needs_snapshot(to))
        super().send_entries(to, count)

    @receive
    def on_install_snapshot(self, m: InstallSnapshot, sender: Ref[Server]) -> None:
        """Install the leader's snapshot if it is newer than the local one (figure 5.3)."""
        self.observe(m.term)
        if not self.obeys(m.term):
            self.send(sender, AppendReply(self.term, False, 0))
        else:
            self.recognise_leader()
            if len(m.state) > self.snapshot:
                self.install(m)
            self.send(sender, AppendReply(self.term, True, len(m.state)))

    def install(self, m: InstallSnapshot) -> None:
        """Store the snapshot, keep the entries that follow it, and load it unless the state machine is further."""
        self.log = m.state + self.following(m)
        self.snapshot = len(m.state)
        self.saved = self.machine_in(m)
        self.discarded = max(self.discarded, self.snapshot)
        self.commit = max(self.commit, self.snapshot)
        if self.last_applied < self.snapshot:
            self.load_snapshot()

    def machine_in(self, m: InstallSnapshot) -> Commands:
        """Return the state machine in a leader's snapshot."""
        return tuple(entry.value for entry in m.state)

    def following(self, m: InstallSnapshot) -> Log:
        """Return the entries after the snapshot, or none if the log lacks the snapshot's last entry."""
        last = len(m.state)
        return self.log[last:] if self.has(last, m.state[last - 1]) else ()

    def agrees(self, m: AppendEntries) -> bool:
        """Return whether the consistency check passes. Compacted entries are committed, so they always match."""
        return m.previous < self.snapshot or super().agrees(m)

    def merge(self, m: AppendEntries) -> None:
        """Merge the entries that the snapshot does not cover."""
        covered = max(0, self.snapshot - m.previous)
        super().merge(AppendEntries(m.term, m.previous + covered, m.previous_term, m.entries[covered:], m.commit))

    def term_at(self, index: Index) -> Term:
        """Return the term of an entry that is still in the log, or of the snapshot's last one."""
        assert index >= self.snapshot, "the entry is discarded"
        return super().term_at(index)


class RaftCompaction(Raft):
    """Raft whose servers take snapshots and install those of their leaders."""

    servers: Cluster[CompactingServer] = cluster(2)
    if TYPE_CHECKING:
        all_servers: ProcessesOf[CompactingServer]
    crashes: int = 1
    sizes: Sizes = (
        Size(
            "small",
            {"servers": 3, "terms": 1, "entries": 2, "requests": 2, "values": 2, "crashes": 0},
            Figures(1_106_704, 5_433_112, 29),
            symmetric=Figures(92_320, 453_231, 29),
        ),
        Size(
            "medium",
            {"servers": 3, "messages": 3},
            Figures(11_603_834, 60_405_100, 44),
            symmetric=Figures(1_934_120, 10_068_213, 44),
        ),
        Size(
            "large",
            {"servers": 3, "entries": 2, "requests": 3, "messages": 3, "crashes": 0},
            symmetric=Figures(17_288_601, 101_750_775, 50),
        ),
    )
    invariants: Invariants = (*Raft.invariants, snapshot_sound)

    def appends_in_flight(self) -> frozenset[tuple[Term, Ref[Server], Ref[Server]]]:
        """Include the snapshots in flight."""
        snapshots = frozenset((m.message.term, m.sender, m.to) for m in self.under_way(InstallSnapshot))
        return super().appends_in_flight() | snapshots

    def has_valid_indices(self) -> bool:
        """Include the indices of snapshots."""
        return (
            super().has_valid_indices()
            and all(server.snapshot <= server.commit <= server.last_index() for server in self.all_servers)
            and all(
                self.is_in_leader_log(m.sender, m.message.term, len(m.message.state))
                for m in self.under_way(InstallSnapshot)
            )
        )

    def snapshots(self) -> tuple[Log, ...]:
        """Return the entries covered by each server's snapshot."""
        return tuple(server.log[: server.snapshot] for server in self.all_servers)

    def has_applied(self) -> bool:
        """Return whether some state machine has applied a command."""
        return any(len(server.machine) > 0 for server in self.all_servers)

    @invariant
    @vacuous_unless(has_applied)
    @explanation(
        "{server} has applied {server.machine}, with last applied index {server.last_applied} and commit index "
        "{server.commit} in the log {server.log}"
    )
    def applied_once(self) -> bool:
        """Each state machine has applied the committed entries up to its last applied index, once and in order."""
        return all(
            server.machine == tuple(entry.value for entry in server.log[: server.last_applied])
            and server.last_applied <= server.commit
            for server in self.all_servers
        )
