"""Bundled protocols and everyday expressions keep the digests that checkpoints store."""

from importlib import import_module

import pytest

from quorate.checker.frontend import compile_model
from quorate.checker.ir.digest import semantic_digest

from ..codegen.lower.harness import load
from ..support.digests import default_digest
from ..support.everyday import source_of

RELEASED = {
    "ballot = (ballot if flag else None) or Ballot(0, 0)": "5b04e0b0ed67b248d06f541f7dbdeff8",
    "flag = (flag if small > 0 else None) or flag": "42aa9dd6c7566c68e41d8e60db23e86e",
    "out = int((Phase(small) if flag else None) or Phase(0))": "5b4dbc9ba3a803b1b7c07867ecd838f4",
    "flag = any([None, flag])": "21bca3fdc6d8e19ea2288b64f2b93a1a",
}


@pytest.mark.parametrize(("step", "digest"), RELEASED.items())
def test_digest_is_that_of_the_third_release(step, digest, tmp_path):
    assert semantic_digest(compile_model(load(tmp_path, source_of(f"{step}\n")).Model()), ()) == digest


def test_a_lookup_that_some_order_skips_has_a_new_meaning_and_so_a_new_digest(tmp_path):
    """The third release evaluated only some items, so its checkpoint may lack a failure."""
    step = "flag = any(log[len(self.peers - {peer})] > 0 for peer in self.peers)\n"
    program = compile_model(load(tmp_path, source_of(step)).Model())
    assert program.reorderings
    assert semantic_digest(program, ()) != "7f00f31f27c4ab39e1e5cc5e6d20a17d"


BUNDLED = {
    "registers.abd:ABD": "0b3c351da8ebd679339063a3099c44d3",
    "classic.alternating_bit:AlternatingBit": "f1fff2dba616f36374d1b84038dc9e45",
    "registers.chain:Chain": "73b778d05d4efef6a0863b1d330f81be",
    "classic.chang_roberts:ChangRoberts": "9d078f35ce347ada27011029e0a007d2",
    "raft.check_quorum:CheckQuorumRaft": "309795e793a9f8cec1f36185c8d15ffd",
    "raft.clients:ClientsRaft": "da2d8d11162d39267d791bd5c8a1d689",
    "classic.consensus:Consensus": "2f4bbd6ea43cd4dc351a6ad297782bb5",
    "classic.die_hard:DieHard": "22947df69608f5942cc3744c6447f647",
    "raft.disk:DiskRaft": "bf4f5d55581c9f7d893224e08ef78a3e",
    "classic.ewd840:EWD840": "0cb6bf7cd1eaaf208a0a85fad4069dd4",
    "zab.election:Election": "c46fc49b9a2c93e858a502cb83718e97",
    "raft.etcd:EtcdRaft": "6fb727785a9a36341662782ef86c043b",
    "paxos.fast_paxos:FastPaxos": "936f708171a864ada83a974231c7cd5b",
    "paxos.flexible_paxos:FlexiblePaxos": "be42be3bce20d4af54785cdbf42d0fc2",
    "raft.joint:JointRaft": "aa25cf14586f7567c7003517f57dea4b",
    "raft.learners:LearnersRaft": "6a3a29355919a90b2c341743ebecd102",
    "raft.lease:LeaseRaft": "fcfb66abc55bc638e81fb2852fe4dccc",
    "raft.membership:MembershipRaft": "0b86a927f46ec8fbb88eecf6f722369c",
    "paxos.multi_paxos:MultiPaxos": "6d7117519eb44e5328620c58205ef9e4",
    "paxos.multi_paxos_trimming:MultiPaxosTrimming": "966b85134cf7cf924c7a6d28cb9f2b01",
    "paxos.paxos:Paxos": "ae5e844b950d65cc133b9bab5d8ee120",
    "paxos.paxos_sets:PaxosSets": "d745b89cd6feb9f895cf9ca3148f1270",
    "classic.peterson:Peterson": "941c8321a918fa16a1a7e1c45fb86cee",
    "raft.pre_vote:PreVoteRaft": "68f8f55faec25f6c5f046297356b1c99",
    "raft.raft:Raft": "b1be5242c34fe5dd19442d0f2cde6f41",
    "raft.compaction:RaftCompaction": "e6af14b0bf80e34a7870ce6a9048a635",
    "raft.reads:ReadIndexRaft": "a053e8fdf039b4818bae47f3771a7ac3",
    "raft.sessions:SessionRaft": "415318af076032aefa78a94fad689875",
    "classic.simple:Simple": "4d5fad91c2468b7adebd29edfd3fd67b",
    "raft.steady:SteadyRaft": "630de06f3ae2e48e6b2160a83ab69691",
    "raft.steady_transfer:SteadyTransferRaft": "5cbb63a8d3e791eed3da098188c03734",
    "toys:ToyPaxos": "1cfa16a1675fc4031a6a1b0d7351764a",
    "toys:ToyRaft": "549ed767a7efe8909a88e4c1e78ebffc",
    "classic.transaction_commit:TransactionCommit": "65bd71b2d9b0da710ab0ebd1fba91169",
    "raft.transfer:TransferRaft": "5f91a9e63d10146cec47ae5f8747420f",
    "two_phase_commit:TwoPhaseCommit": "79a6613c64d15c69bad5e061e8cc2380",
    "two_phase_sites:TwoPhaseSites": "ca76fba91dcedb54d9869f6f113996bf",
    "viewstamped.viewstamped:ViewstampedReplication": "86b23a94f40fe730e48913b2917b32b5",
    "viewstamped.viewstamped_stable_view:ViewstampedStableView": "5f4a00199ebee99b6b934f29c7f23add",
    "viewstamped.viewstamped_transfer:ViewstampedTransfer": "a2747689729a74e4ec47385abf10ad05",
    "classic.voting:Voting": "5e0918c6ef16f42b337cfed7d45dca0c",
    "zab.zab:Zab": "2f42a59c5fedf706b1f967c014757189",
    "zab.coarse:ZabCoarse": "31d592806cce118d787607d66c6d6937",
    "zab.sync:ZabSync": "62d377c18cecb30f4a19a6b047e0bbf7",
}


@pytest.mark.parametrize("model", BUNDLED)
def test_a_bundled_protocol_keeps_its_digest(model):
    """See "Compatibility" in CONTRIBUTING.md if this fails."""
    module, name = model.split(":")
    assert default_digest(compile_model(getattr(import_module(f"quorate.models.{module}"), name))) == BUNDLED[model]
