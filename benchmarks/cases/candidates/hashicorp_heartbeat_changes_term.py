"""A heartbeat raises the term of a deposed leader, which keeps leading in the new term.

hashicorp/raft, issue 695: a separate thread handles heartbeats, and the leader's thread writes and sends entries of the
new term before it notices.
"""

from __future__ import annotations

from quorate.models.language import Ref
from quorate.models.raft import AppendEntries, Server


class HeartbeatChangesTerm(Server):
    """A server that adopts a heartbeat's higher term without stepping down."""

    def on_append_entries(self, m: AppendEntries, sender: Ref[Server]) -> None:
        if self.leads() and m.term > self.term and len(m.entries) == 0:
            self.term = m.term
            self.voted_for = None
        else:
            super().on_append_entries(m, sender)
