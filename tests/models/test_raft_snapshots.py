"""Snapshots, state machines and configurations in Raft with compaction and membership changes."""

from __future__ import annotations

import pytest

from quorate.checker import Verdict, check
from quorate.models.language import Cluster, cluster
from quorate.models.raft.compaction import RaftCompaction
from quorate.models.raft.joint import JointServer
from quorate.models.raft.membership import MembershipRaft
from quorate.models.raft.snapshots import SnapshotRaft, StateMachineServer


def test_has_the_properties_of_both_extensions() -> None:
    own = set(RaftCompaction.invariants) - set(RaftCompaction.__base__.invariants)
    assert set(SnapshotRaft.invariants) == {*MembershipRaft.invariants, *own}
    assert set(SnapshotRaft.step_invariants) == set(MembershipRaft.step_invariants)


class JointSnapshotServer(StateMachineServer, JointServer):
    """Snapshots with joint consensus."""


class JointSnapshotRaft(SnapshotRaft):
    servers: Cluster[JointSnapshotServer] = cluster(3)


@pytest.mark.slow
def test_snapshots_combine_with_joint_consensus() -> None:
    result = check(JointSnapshotRaft(entries=2, requests=2), symmetry=True, exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert result.actions["servers.complete"]
    assert result.actions["servers.send_snapshot"]
