"""Sharded breadth-first search, with checkpoints, spilling to disk and Ray clusters.

One journal is frontier, checkpoint and path. Levels are completed, so results do not depend on the number of shards.
If a state needs more slots, the shards keep their journals, get new code and convert them.

A hash assigns each state to a shard. In each *round*, a shard expands part of its frontier, sends one batch to every
other shard and inserts the batches that it receives. `tests/shards/test_hosts.py` runs that on three hosts in network
namespaces, and cuts one host's link during a search.
"""

from .checkpoints import Checkpoints
from .explorer import ShardedExplorer
from .group import LocalShardGroup, ShardGroup, ShardGroupFactory, ShardLost
from .linking import SHARD_KERNELS
from .messages import ShardConfig, ShardStatus
from .shard import Shard
from .store import LevelStore
