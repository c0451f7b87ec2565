"""An outdated announcement is answered with the rumour that overrides it."""

from __future__ import annotations

from quorate.models.language import Cluster, Ref, cluster

from .dead_after_restart import Announce, Health, Member, Rumour, Swim


class EchoingMember(Member):
    def on_announce(self, m: Announce, sender: Ref[Member]) -> None:
        super().on_announce(m, sender)
        if self.view[sender].health != Health.ALIVE:
            self.send(sender, Rumour(sender, self.view[sender]))


class Fixed(Swim):
    members: Cluster[EchoingMember] = cluster(3)
