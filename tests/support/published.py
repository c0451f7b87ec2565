"""The published specifications among the benchmarks' models, which are no part of the installed package."""

from importlib import import_module
from pathlib import Path

import pytest

with pytest.MonkeyPatch.context() as patch:
    patch.syspath_prepend(str(Path(__file__).parents[2]))
    EtcdRaft = import_module("benchmarks.cases.published.etcd_raft").EtcdRaft
    PullRaft = import_module("benchmarks.cases.published.pull_raft").PullRaft
    WalKeepers = import_module("benchmarks.cases.published.wal_keepers").WalKeepers
    WalReconfig = import_module("benchmarks.cases.published.wal_reconfig").WalReconfig
    ZkBroadcast = import_module("benchmarks.cases.published.zk_broadcast").Broadcast
    CommitsOldTerm = import_module("benchmarks.cases.planted.wal_keepers").CommitsOldTerm
    CountsOldVotes = import_module("benchmarks.cases.planted.etcd_raft").CountsOldVotes
    CatchesUpByLength = import_module("benchmarks.cases.planted.wal_reconfig").CatchesUpByLength
