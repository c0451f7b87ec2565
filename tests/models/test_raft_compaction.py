"""Snapshots, restarts and access to discarded entries in Raft log compaction."""

from __future__ import annotations

import pytest

from quorate.checker import Verdict, check
from quorate.models.language import Cluster, Invariants, Ref, StepInvariants, cluster, invariant
from quorate.models.raft import Server
from quorate.models.raft.compaction import CompactingServer, RaftCompaction
from quorate.models.raft.snapshots import SnapshotRaft, SnapshotServer
from quorate.models.raft.state_machine import MachineRaft, MachineServer

from .goals import steps_to


def test_holds_and_covers_every_action() -> None:
    result = check(RaftCompaction(), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert not result.warnings


class ForgetsSnapshot(RaftCompaction):
    """Goal: a server's commit index is below its snapshot index."""

    invariants: Invariants = ()
    step_invariants: StepInvariants = ()

    @invariant
    def not_yet(self) -> bool:
        """Every snapshot covers only committed entries."""
        return all(server.snapshot <= server.commit for server in self.servers)


def test_restart_restores_the_commit_index_from_the_snapshot() -> None:
    assert steps_to(ForgetsSnapshot(servers=3, terms=1)) is None


class ReadsDiscardedServer(CompactingServer):
    """A server that tries to send discarded entries."""

    def needs_snapshot(self, to: Ref[Server]) -> bool:
        return False


class ReadsDiscardedRaft(RaftCompaction):
    """A leader looks at entries that it has discarded."""

    servers: Cluster[ReadsDiscardedServer] = cluster(3)


@pytest.mark.slow
def test_reading_a_discarded_entry_fails_an_assertion() -> None:
    result = check(ReadsDiscardedRaft(terms=1, crashes=0), symmetry=True, exactly=True)
    assert result.violation
    assert (result.violation.name, result.violation.length) == ("assertion", 9)


class LosesMachineServer(CompactingServer):
    """A server that restarts with an empty state machine, although its log begins after the snapshot."""

    def load_snapshot(self) -> None:
        pass


class LosesAppliedServer(LosesMachineServer, MachineServer):
    pass


class LosesConfiguredServer(LosesMachineServer, SnapshotServer):
    pass


@pytest.mark.parametrize(
    ("model", "server"),
    [(RaftCompaction, LosesMachineServer), (MachineRaft, LosesAppliedServer), (SnapshotRaft, LosesConfiguredServer)],
)
def test_a_gap_between_the_state_machine_and_the_log_is_found(model, server) -> None:
    protocol = model.with_process(server)(servers=1, terms=2, entries=2, requests=2, crashes=1)
    assert check(protocol, properties=["applied_once"], engine="reference", exactly=True).violation
