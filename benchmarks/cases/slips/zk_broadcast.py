"""A slip in ZooKeeper's atomic broadcast."""

from __future__ import annotations

from ..published.zk_broadcast import Broadcast, Server


class RebootLosesCurrentEpoch(Broadcast):
    """A server does not store its current epoch, so after a reboot its history seems older than any other."""

    def reboot(self, i: Server) -> None:
        super().reboot(i)
        self.current[i] = 0
