"""The fix: a follower whose log is from another ballot than the adopted log keeps only its decided entries."""

from __future__ import annotations

from quorate.models.language import Cluster, cluster

from .omnipaxos_sync_index import OmniPaxos, Progress, Server


class FixedServer(Server):
    """A leader that resends everything that such a follower has not decided."""

    def sync_index(self, follower: Progress) -> int:
        return super().sync_index(follower) if follower.accepted_in == self.adopted_ballot else follower.decided


class Fixed(OmniPaxos):
    """The protocol with the fix."""

    servers: Cluster[FixedServer] = cluster(3)
