"""Raft with client sessions (Ongaro, "Consensus: Bridging Theory and Practice", 2014, section 6.3).

A client that gets no response retries, possibly at another leader, so a request can appear in the log twice. The state
machine deduplicates requests with a session table.

A `Value` represents a (client, serial number) pair, so equal values are retries of one request. Clients have one
outstanding request at a time. The model's set of executed requests is then equivalent to the dissertation's last serial
number per client.
"""

from __future__ import annotations

from typing import Annotated

from ...invariants.sessions import at_most_once, effects_agree
from ..language import AtMost, Cluster, Figures, Invariants, Size, Sizes, action, cluster, require, volatile
from ._messages import Index, Value
from .raft import Raft, Server

Requests = Annotated[tuple[Value, ...], AtMost("entries")]


class SessionServer(Server):
    """A server with a volatile state machine that deduplicates requests."""

    applied: Index = volatile(0)
    executed: Requests = volatile(())
    table: frozenset[Value] = volatile(frozenset())

    @action
    def apply(self) -> None:
        """Apply the next committed entry, skipping duplicates."""
        require(self.applied < self.commit)
        request = self.log[self.applied].value
        self.applied += 1
        if self.is_new(request):
            self.executed += (request,)
            self.table |= {request}

    def is_new(self, request: Value) -> bool:
        """Return whether this request was not executed before."""
        return request not in self.table

    def requested(self) -> Requests:
        """Return the applied requests, including duplicates."""
        return tuple(entry.value for entry in self.log[: self.applied])


class SessionRaft(Raft):
    """Raft with client retries and a session table."""

    servers: Cluster[SessionServer] = cluster(2)
    terms: int = 1
    entries: int = 2
    requests: int = 2
    sizes: Sizes = (
        Size(
            "small",
            {"servers": 3},
            Figures(257_281, 1_163_515, 32),
            symmetric=Figures(42_929, 194_140, 32),
        ),
        Size(
            "medium",
            {"servers": 3, "terms": 2, "crashes": 1},
            Figures(6_434_306, 32_552_401, 48),
            symmetric=Figures(1_072_769, 5_427_182, 48),
        ),
        Size(
            "large",
            {"servers": 3, "terms": 2, "entries": 3, "requests": 3, "values": 2},
            symmetric=Figures(9_116_787, 44_636_450, 60),
        ),
    )
    invariants: Invariants = (*Raft.invariants, at_most_once, effects_agree)

    def has_valid_indices(self) -> bool:
        """Include the first committed entry. Later ones would need Leader Completeness."""
        return super().has_valid_indices() and all(s.last_index() > 0 for s in self.all_servers if s.commit > 0)
