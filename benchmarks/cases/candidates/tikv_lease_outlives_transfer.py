"""A leadership transfer starts an election while the old leader still holds its lease and serves reads.

tikv/tikv, issue 1593, and tikv/raft-rs, issue 234: a transfer bypasses the election timer. The lease model has no
transfer, so here any server may campaign at any time.
"""

from __future__ import annotations

from quorate.models.language import require
from quorate.models.raft.lease import LeaseServer


class LeaseOutlivesTransfer(LeaseServer):
    """A server that campaigns even while its leader is active."""

    def timeout(self) -> None:
        require(not self.leads())
        self.campaign()
