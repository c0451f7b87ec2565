"""A replica counts a promise for an earlier ballot, and misses the values accepted since.

luohaha/MyPaxos, issue 18.
"""

from __future__ import annotations

from quorate.models.language import Ref, require
from quorate.models.paxos.multi_paxos import Promise, Replica, Role


class CountsStalePromises(Replica):
    """A replica that counts promises without checking their ballot."""

    def on_promise(self, m: Promise, sender: Ref[Replica]) -> None:
        require(self.role is Role.PREPARING)
        self.note_promise(sender, m.votes)
        self.try_to_lead()
