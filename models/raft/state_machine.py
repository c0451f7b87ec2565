"""Raft with log compaction, whose servers apply each entry in a step of its own.

Follows Ongaro, "Consensus: Bridging Theory and Practice", 2014, chapter 5. A state machine can therefore lag behind the
commit index, and a snapshot carries it apart from its index.
"""

from __future__ import annotations

from ..language import Cluster, Figures, Ref, Size, Sizes, action, cluster, message, require
from ._messages import Index
from .compaction import Commands, CompactingServer, InstallSnapshot, RaftCompaction
from .raft import Server


@message
class InstallMachine(InstallSnapshot):
    """A leader's snapshot, with its state machine."""

    machine: Commands


class MachineServer(CompactingServer):
    """A server that applies committed entries one at a time, and sends its state machine with a snapshot."""

    @action
    def apply(self) -> None:
        """Apply the next committed entry."""
        require(self.last_applied < self.commit)
        self.apply_up_to(self.last_applied + 1)

    def applied(self) -> Index:
        """Return the index with which a snapshot of the state machine is labelled."""
        return self.last_applied

    def compact(self, index: Index) -> None:
        """Save the state machine and discard the entries that it has applied (section 5.1)."""
        require(self.snapshot < index == self.applied())
        self.take_snapshot(index)

    def send_snapshot(self, to: Ref[Server]) -> None:
        """Send the snapshot to a follower that needs discarded entries."""
        require(self.leads() and to != self.id and self.needs_snapshot(to))
        self.send(to, InstallMachine(self.term, self.log[: self.snapshot], self.saved))

    def on_install_snapshot(self, m: InstallSnapshot | InstallMachine, sender: Ref[Server]) -> None:
        """Extend the handler to snapshots with a state machine."""
        super().on_install_snapshot(m, sender)

    def machine_in(self, m: InstallSnapshot) -> Commands:
        """Return the state machine that the leader has saved."""
        assert isinstance(m, InstallMachine), "the snapshot has no state machine"
        return m.machine


class MachineRaft(RaftCompaction):
    """Raft whose servers apply entries to a state machine, and save it in snapshots."""

    servers: Cluster[MachineServer] = cluster(2)
    sizes: Sizes = (
        Size("small", {"servers": 3}, symmetric=Figures(138_305, 673_714, 37)),
        Size(
            "medium", {"servers": 3, "terms": 1, "entries": 2, "requests": 2}, symmetric=Figures(647_453, 3_829_100, 36)
        ),
    )
