"""Mutants of Raft with snapshots and membership changes."""

from __future__ import annotations

from ..raft import Configurations, Index
from ..raft.snapshots import InstallState, SnapshotRaft, SnapshotServer
from .mutant import mutant, source

DISSERTATION = 'Ongaro, "Consensus: Bridging Theory and Practice", 2014'


@source("databendlabs/openraft, issue 1808")
@mutant(
    "raft-snapshot-keeps-stale-membership",
    SnapshotRaft,
    "configuration_matching",
    25,
    servers=3,
    terms=2,
    entries=2,
    changes=1,
)
class KeepsStaleMembership(SnapshotServer):
    """A snapshot overwrites a configuration entry, which stays in effect because the snapshot's own is older."""

    def following_configurations(self, m: InstallState) -> Configurations:
        latest = max((configuration.index for configuration in m.configurations), default=0)
        return tuple(configuration for configuration in self.configurations if configuration.index > latest)


@source("deventlab/d-engine, issue 418")
@mutant("raft-snapshot-index-behind", SnapshotRaft, "applied_once", 16, servers=3, entries=2, requests=2)
class IndexBehind(SnapshotServer):
    """A snapshot is labelled with an index before its last entry, so a follower applies that entry twice."""

    def applied(self) -> Index:
        return max(0, self.last_applied - 1)


@source(f"{DISSERTATION}, section 5.1: a snapshot's index is that of the last applied entry")
@mutant("raft-snapshot-index-ahead", SnapshotRaft, "applied_once", 9, servers=3, entries=1, requests=1, crashes=1)
class IndexAhead(SnapshotServer):
    """A snapshot is labelled with the commit index, so a restart skips the entries that were not yet applied."""

    def applied(self) -> Index:
        return self.commit


@source(f"{DISSERTATION}, chapter 5: a snapshot includes the latest configuration as of its last index")
@mutant("raft-snapshot-omits-membership", SnapshotRaft, "configuration_matching", 14, servers=2)
class OmitsMembership(SnapshotServer):
    """A snapshot has no configuration, so a follower that installs it misses a membership change."""

    def snapshot_configurations(self) -> Configurations:
        return ()
