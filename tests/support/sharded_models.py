"""The larger models for a sharded search."""

from __future__ import annotations

from typing import Any

from quorate.models.language import Protocol
from quorate.models.paxos import Paxos
from quorate.models.raft import Raft
from quorate.models.two_phase_commit import TwoPhaseCommit

LARGER: dict[str, tuple[Protocol, dict[str, Any]]] = {
    "bounded": (TwoPhaseCommit(managers=5), {}),
    "any": (Raft(), {"any_messages": True}),
    "paxos": (Paxos(ballots=2), {"any_messages": True}),
    "violated": (
        Raft(),
        {"any_messages": True, "never": "all(s.term == 2 and s.commit > 0 for s in self.servers)"},
    ),
}
