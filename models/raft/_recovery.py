"""Helpers for Raft's recovery goal."""

from __future__ import annotations

from typing import Any

from ..language import Process, Ref


def hears_from_leader(raft: Any, server: Any, senders: frozenset[Ref[Any]]) -> bool:
    """Return whether a leader of the server's term or a later one sends to it, which resets its election timer."""
    return any(raft.all_servers[sender].leads() and raft.all_servers[sender].term >= server.term for sender in senders)


def can_vote(leader: Process, server: Ref[Any]) -> bool:
    """Return whether the server completes some quorum of the leader, or is the leader.

    Asking `is_quorum` makes this right for any extension that changes the membership.
    """
    if server == leader.id:
        return True
    others = (leader.peers | {leader.id}) - {server}
    # The subsets grow by one member in each turn. `combinations` with a size that varies cannot be compiled.
    subsets: frozenset[frozenset[Ref[Any]]] = frozenset({frozenset()})
    for _ in range(len(others) + 1):
        if any(leader.is_quorum(some | {server}) and not leader.is_quorum(some) for some in subsets):
            return True
        subsets = frozenset(some | {other} for some in subsets for other in others - some)
    return False
