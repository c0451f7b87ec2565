"""Raft with both log compaction and membership changes (Ongaro, "Consensus: Bridging Theory and Practice", 2014).

Combines chapters 4 and 5. Each server applies committed entries to a state machine, some time after it commits them.
A snapshot has that state, the index of the last applied entry and the configuration as of that index.

The state machine is the list of applied commands, so it shows a command that is skipped or applied twice. Like `log`,
`configurations` also keeps what a snapshot covers, so that properties can compare servers.
"""

from __future__ import annotations

from typing import Annotated

from ..language import (
    AtMost,
    Cluster,
    Figures,
    Ref,
    Size,
    Sizes,
    action,
    cluster,
    durable,
    explanation,
    invariant,
    message,
    require,
    vacuous_unless,
    volatile,
)
from ._configurations import Configurations, ConfiguredServer
from ._messages import Entry, Index, Value
from .compaction import CompactingServer, InstallSnapshot, RaftCompaction
from .membership import MembershipRaft, MembershipServer
from .raft import Server

Commands = Annotated[tuple[Value, ...], AtMost("entries + 1")]
"""The state of a state machine. With the spare place, a repeated command is a violation and not a pruned step."""


@message
class InstallState(InstallSnapshot):
    """A leader's snapshot, with its state machine and configurations."""

    machine: Commands
    configurations: Configurations


class StateMachineServer(CompactingServer, ConfiguredServer):
    """A server whose snapshots have a state machine and configurations. A subclass adds the membership changes."""

    machine: Commands = volatile(())
    last_applied: Index = volatile(0)
    saved: Commands = durable(())  # the state machine in the snapshot

    @action
    def apply(self) -> None:
        """Apply the next committed entry to the state machine."""
        require(self.last_applied < self.commit)
        self.machine += (self.log[self.last_applied].value,)
        self.last_applied += 1

    def applied(self) -> Index:
        """Return the index with which a snapshot of the state machine is labelled."""
        return self.last_applied

    def compact(self, index: Index) -> None:
        """Save the state machine and discard the entries that it has applied (section 5.1)."""
        require(index == self.applied())
        super().compact(index)
        self.saved = self.machine

    def recover(self) -> None:
        """Restore the commit index and the state machine from the snapshot."""
        super().recover()
        self.load_snapshot()

    def load_snapshot(self) -> None:
        """Reset the state machine to the snapshot."""
        self.machine = self.saved
        self.last_applied = self.snapshot

    def send_snapshot(self, to: Ref[Server]) -> None:
        """Send the snapshot to a member that needs discarded entries."""
        require(self.leads() and to != self.id and to in self.audience() and self.needs_snapshot(to))
        self.send(to, InstallState(self.term, self.log[: self.snapshot], self.saved, self.snapshot_configurations()))

    def snapshot_configurations(self) -> Configurations:
        """Return the configurations up to the snapshot's last index. Later ones may still be overwritten."""
        return tuple(each for each in self.configurations if each.index <= self.snapshot)

    def on_install_snapshot(self, m: InstallSnapshot | InstallState, sender: Ref[Server]) -> None:
        """Extend the handler to snapshots with a state machine."""
        super().on_install_snapshot(m, sender)

    def install(self, m: InstallSnapshot) -> None:
        """Adopt the snapshot's configurations, and its state machine unless the local one is further."""
        assert isinstance(m, InstallState), "the snapshot has no state machine"
        self.configurations = m.configurations + self.following_configurations(m)
        super().install(m)
        self.saved = m.machine
        if self.last_applied < self.snapshot:
            self.load_snapshot()

    def following_configurations(self, m: InstallState) -> Configurations:
        """Return the configurations of the entries that are kept after the snapshot."""
        last = len(m.state)
        return tuple(each for each in self.configurations if last < each.index <= last + len(self.following(m)))

    def has(self, index: Index, entry: Entry) -> bool:
        """Return whether the log still has the entry. A delayed configuration entry may be compacted already."""
        return index >= self.snapshot and super().has(index, entry)


class SnapshotServer(StateMachineServer, MembershipServer):
    """A server that takes snapshots and, as leader, adds and removes one server at a time."""


class SnapshotRaft(MembershipRaft, RaftCompaction):
    """Raft with a state machine, snapshots and single-server membership changes."""

    servers: Cluster[SnapshotServer] = cluster(2)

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

    def has_applied(self) -> bool:
        """Return whether some state machine has applied a command."""
        return any(len(server.machine) > 0 for server in self.servers)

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
            for server in self.servers
        )
