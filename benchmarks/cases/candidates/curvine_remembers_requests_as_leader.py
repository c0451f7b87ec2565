"""Only the leader that served a request detects its duplicate, so the next leader executes it again.

CurvineIO/curvine, issue 676: request IDs were cached but not replicated.
"""

from __future__ import annotations

from quorate.models.raft import Value
from quorate.models.raft.sessions import SessionServer


class RemembersRequestsAsLeader(SessionServer):
    """A server that consults its session table only as leader."""

    def is_new(self, request: Value) -> bool:
        return not self.leads() or super().is_new(request)
