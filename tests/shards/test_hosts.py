"""A cluster of three hosts, which talk only over a network, gives the counts of one machine and survives a cut link."""

import json
import shutil
import sys

import pytest

from quorate.checker import check
from quorate.models.raft import Raft

from ..tools import give_up, require_package
from .hosts import ADDRESSES, HEAD, SECONDS, hosts, is_available, wait_until

CHECK = (sys.executable, "-P", "-m", "quorate.checker", "check", "--cluster", HEAD, "--format", "json")


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return tmp_path_factory.mktemp("hosts")


@pytest.fixture(scope="module")
def cluster(folder):
    require_package("ray")
    if not all(map(shutil.which, ("ip", "nsenter", "unshare"))):
        give_up("ip, nsenter or unshare is not installed: run .ci/tools")
    if not is_available():
        pytest.skip("the kernel does not let this user create network namespaces")
    with hosts(folder) as started:
        yield started


def two_phase_commit(managers):
    """Return the arguments of a check, and its number of states."""
    return ("two-phase-commit", "-p", f"managers={managers}"), 6**managers + 4**managers + 2**managers


@pytest.mark.slow
def test_counts_and_recovery(cluster, folder):
    arguments, states = two_phase_commit(6)
    bounded = json.loads(cluster.output("head", *CHECK, *arguments, "--exactly"))
    assert (bounded["verdict"], bounded["distinct_states"]) == ("holds", states)
    assert len({shard["host"] for shard in bounded["shards"]}) == len(ADDRESSES)

    unbounded = json.loads(cluster.output("head", *CHECK, "raft", "--checkpoint", "unbounded"))
    expected = check(Raft(), any_messages=True, exactly=True).distinct_states
    assert (unbounded["verdict"], unbounded["parameters"]["messages"]) == ("holds", "any")
    assert (unbounded["distinct_states"], len(unbounded["shards"])) == (expected, len(ADDRESSES))

    arguments, states = two_phase_commit(8)
    search = cluster.start("head", *CHECK, *arguments, "--checkpoint", "cut")
    wait_until(lambda: sum(file.stat().st_size > 2**16 for file in folder.glob("cut/*.states")) == 3, search)
    cluster.cut("third")
    cut = json.loads(search.communicate(timeout=SECONDS)[0])
    assert (cut["verdict"], cut["distinct_states"]) == ("holds", states)
    assert (cut["shards_lost"], len(cut["shards"])) == (1, 2)
