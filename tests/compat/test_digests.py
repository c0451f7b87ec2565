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
    "registers.abd:ABD": "988139919b14328bc86f84d8d304a048",
    "classic.alternating_bit:AlternatingBit": "f1fff2dba616f36374d1b84038dc9e45",
    "registers.chain:Chain": "1807cf0d17f00f9ecc5dbed5cc756c53",
    "classic.chang_roberts:ChangRoberts": "9d078f35ce347ada27011029e0a007d2",
    "raft.check_quorum:CheckQuorumRaft": "6817ddfe6366b932832938dc00b1d0f4",
    "raft.clients:ClientsRaft": "8d5a3c9a45a12de653ab27c34bc6c534",
    "classic.consensus:Consensus": "2f4bbd6ea43cd4dc351a6ad297782bb5",
    "classic.die_hard:DieHard": "22947df69608f5942cc3744c6447f647",
    "raft.disk:DiskRaft": "a6145599f8e84db0411a93a187044415",
    "classic.ewd840:EWD840": "0cb6bf7cd1eaaf208a0a85fad4069dd4",
    "zab.election:Election": "c46fc49b9a2c93e858a502cb83718e97",
    "raft.etcd:EtcdRaft": "6a7e077cd42d894315f5cd4bcc721c1c",
    "paxos.fast_paxos:FastPaxos": "936f708171a864ada83a974231c7cd5b",
    "paxos.flexible_paxos:FlexiblePaxos": "be42be3bce20d4af54785cdbf42d0fc2",
    "raft.joint:JointRaft": "24b97c83c67e744ac7572963e8c62426",
    "raft.learners:LearnersRaft": "70f9511405e3c77d4406a4964b0df02f",
    "raft.lease:LeaseRaft": "05539216efc902db613ac8c5ceb45154",
    "raft.membership:MembershipRaft": "18c180d37bd27c45e4c1388fc8fe5a58",
    "paxos.multi_paxos:MultiPaxos": "2ef6c0df0d988bedb8cb8a97fb920109",
    "paxos.multi_paxos_trimming:MultiPaxosTrimming": "771929e38ef72c900d49e2118880faf1",
    "paxos.paxos:Paxos": "ae5e844b950d65cc133b9bab5d8ee120",
    "paxos.paxos_sets:PaxosSets": "d745b89cd6feb9f895cf9ca3148f1270",
    "classic.peterson:Peterson": "941c8321a918fa16a1a7e1c45fb86cee",
    "raft.pre_vote:PreVoteRaft": "19476488c5307d902b3643f9ee271167",
    "raft.raft:Raft": "3ce1474d5ea72c87bae1b7a33b935280",
    "raft.compaction:RaftCompaction": "8dd34c885ee6006bd6d1fd5dc1e581d4",
    "raft.reads:ReadIndexRaft": "dcf45c5c6225769aae2b07f6ba2f2cdc",
    "raft.sessions:SessionRaft": "61aee0bed9885569355c04739e85562f",
    "classic.simple:Simple": "4d5fad91c2468b7adebd29edfd3fd67b",
    "raft.steady:SteadyRaft": "2932caef5e6737ae21ef83c2684665cb",
    "raft.steady_transfer:SteadyTransferRaft": "cf9077e5214100c0632f27ecc00696bc",
    "toys:ToyPaxos": "1cfa16a1675fc4031a6a1b0d7351764a",
    "toys:ToyRaft": "549ed767a7efe8909a88e4c1e78ebffc",
    "classic.transaction_commit:TransactionCommit": "65bd71b2d9b0da710ab0ebd1fba91169",
    "raft.transfer:TransferRaft": "b5bdbd1a5f7152f5248e1bc0dedb491e",
    "two_phase_commit:TwoPhaseCommit": "79a6613c64d15c69bad5e061e8cc2380",
    "two_phase_sites:TwoPhaseSites": "ca76fba91dcedb54d9869f6f113996bf",
    "viewstamped.viewstamped:ViewstampedReplication": "9521a8fcbbd583f09bb7765af0d6f5cb",
    "viewstamped.viewstamped_stable_view:ViewstampedStableView": "10f2c6c04944fe3307e46a8aa2246408",
    "viewstamped.viewstamped_transfer:ViewstampedTransfer": "73fb7ac5e470ecaa9662f2d3a9cb88a5",
    "classic.voting:Voting": "5e0918c6ef16f42b337cfed7d45dca0c",
    "zab.zab:Zab": "3b492c6c239bb29428072ecd0ca0f138",
    "zab.coarse:ZabCoarse": "8ab7cc2b1e3c6ad86270b900b527096a",
    "zab.sync:ZabSync": "001d5e0280e844925cdbc178924e1557",
}


@pytest.mark.parametrize("model", BUNDLED)
def test_a_bundled_protocol_keeps_its_digest(model):
    """See "Compatibility" in CONTRIBUTING.md if this fails."""
    module, name = model.split(":")
    assert default_digest(compile_model(getattr(import_module(f"quorate.models.{module}"), name))) == BUNDLED[model]
