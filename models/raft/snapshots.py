"""Raft with both log compaction and membership changes (Ongaro, "Consensus: Bridging Theory and Practice", 2014).

Combines chapters 4 and 5. Each server applies committed entries to a state machine, some time after it commits them.
A snapshot has that state, the index of the last applied entry and the configuration as of that index.

Like `log`, `configurations` also keeps what a snapshot covers, so that properties can compare servers.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..language import Cluster, Figures, Ref, Size, Sizes, cluster, message, require
from ..language.protocol import ProcessesOf
from ._configurations import Configurations, ConfiguredServer
from ._messages import Entry, Index
from .compaction import InstallSnapshot, RaftCompaction
from .membership import MembershipRaft, MembershipServer
from .raft import Server
from .state_machine import InstallMachine, MachineServer


@message
class InstallState(InstallMachine):
    """A leader's snapshot, with its state machine and configurations."""

    configurations: Configurations


class StateMachineServer(MachineServer, ConfiguredServer):
    """A server whose snapshots have a state machine and configurations. A subclass adds the membership changes."""

    def send_snapshot(self, to: Ref[Server]) -> None:
        """Send the snapshot to a member that needs discarded entries."""
        require(self.leads() and to != self.id and to in self.audience() and self.needs_snapshot(to))
        self.send(to, InstallState(self.term, self.log[: self.snapshot], self.saved, self.snapshot_configurations()))

    def snapshot_configurations(self) -> Configurations:
        """Return the configurations up to the snapshot's last index. Later ones may still be overwritten."""
        return tuple(configuration for configuration in self.configurations if configuration.index <= self.snapshot)

    def on_install_snapshot(self, m: InstallSnapshot | InstallState, sender: Ref[Server]) -> None:
        """Extend the handler to snapshots with a state machine."""
        super().on_install_snapshot(m, sender)

    def install(self, m: InstallSnapshot) -> None:
        """Adopt the snapshot's configurations too."""
        assert isinstance(m, InstallState), "the snapshot has no configurations"
        self.configurations = m.configurations + self.following_configurations(m)
        super().install(m)

    def following_configurations(self, m: InstallState) -> Configurations:
        """Return the configurations of the entries that are kept after the snapshot."""
        last = len(m.state)
        return tuple(
            configuration
            for configuration in self.configurations
            if last < configuration.index <= last + len(self.following(m))
        )

    def has(self, index: Index, entry: Entry) -> bool:
        """Return whether the log still has the entry. A delayed configuration entry may be compacted already."""
        return index >= self.snapshot and super().has(index, entry)


class SnapshotServer(StateMachineServer, MembershipServer):
    """A server that takes snapshots and, as leader, adds and removes one server at a time."""


class SnapshotRaft(MembershipRaft, RaftCompaction):
    """Raft with a state machine, snapshots and single-server membership changes."""

    servers: Cluster[SnapshotServer] = cluster(2)
    if TYPE_CHECKING:
        all_servers: ProcessesOf[SnapshotServer]

    crashes: int = 0
    sizes: Sizes = (
        Size(
            "small",
            {"servers": 3, "entries": 2, "requests": 2, "changes": 1},
            symmetric=Figures(328_175, 1_675_757, 35),
        ),
        Size("medium", {"terms": 2, "crashes": 1}, symmetric=Figures(800_892, 3_692_588, 40)),
        Size(
            "large",
            {"servers": 3, "terms": 2, "entries": 2, "changes": 1},
            symmetric=Figures(3_066_533, 15_678_935, 49),
        ),
    )
