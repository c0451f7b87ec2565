"""Raft extensions can be combined and extended by inheritance."""

from __future__ import annotations

import pytest

from quorate.checker import Verdict
from quorate.checker import check as check_by
from quorate.models.language import Cluster, Map, Protocol, Ref, cluster, every, search_bound, volatile
from quorate.models.raft import Server, SuccessorServer
from quorate.models.raft.lease import LeaseRaft, LeaseServer
from quorate.models.raft.reads import Confirmed, Number, Read, ReadIndexRaft, ReadIndexServer
from quorate.models.raft.steady import SteadyRaft, SteadyServer

from ..zoo.agreement import check


class SteadyLeaseServer(LeaseServer, SteadyServer):
    """Leases, CheckQuorum and pre-vote."""


class SteadyLeaseRaft(LeaseRaft, SteadyRaft):
    servers: Cluster[SteadyLeaseServer] = cluster(2)


class LeaseTransferServer(SuccessorServer, LeaseServer):
    """Leases with leadership transfer. `RequestVoteNow` bypasses leader stickiness."""


class LeaseTransferRaft(LeaseRaft):
    servers: Cluster[LeaseTransferServer] = cluster(2)


@pytest.mark.slow
@pytest.mark.parametrize("protocol", [SteadyLeaseRaft, LeaseTransferRaft])
def test_extensions_combine_by_inheritance_and_every_step_is_taken(protocol: type[Protocol]) -> None:
    result = check(protocol())
    assert result.verdict is Verdict.HOLDS
    assert not result.warnings


@pytest.mark.slow
def test_lease_kept_during_transfer_allows_a_stale_read() -> None:
    """A leader has to give up its lease before it hands over, and this one does not."""
    result = check_by(
        LeaseTransferRaft(servers=3, messages=2, entries=2, requests=2),
        properties=["read_current"],
        symmetry=True,
        exactly=True,
    )
    assert result.violation
    assert result.violation.length == 25


class QueueServer(ReadIndexServer):
    """A server that tracks acknowledgements per context, as etcd does. A quorum also confirms earlier reads."""

    acks: Map[Number, frozenset[Ref[Server]]] = volatile(every(frozenset()))

    def note_round(self, m: Confirmed, sender: Ref[Server]) -> None:
        self.acks |= {m.context: self.acks[m.context] | {sender}}
        self.answer_confirmed()

    def is_confirmed(self, read: Read) -> bool:
        return any(c >= self.context(read) and self.is_quorum(who | {self.id}) for c, who in self.acks.items())

    def follow(self) -> None:
        super().follow()
        self.acks = Map({context: frozenset() for context in self.acks})


class QueueRaft(ReadIndexRaft):
    servers: Cluster[QueueServer] = cluster(2)
    reads: int = search_bound(1)  # the keys of `acks` end there, so it could pass for a limit of the design


@pytest.mark.slow
def test_per_context_acknowledgements_match_read_index() -> None:
    """With one follower, counting per context is equivalent to counting per server."""
    of_queue, of_numbers = (check(protocol(terms=1, reads=2)) for protocol in (QueueRaft, ReadIndexRaft))
    assert of_queue.verdict is Verdict.HOLDS
    assert not of_queue.warnings
    assert (of_queue.distinct_states, of_queue.depth) == (of_numbers.distinct_states, of_numbers.depth)


class SameContextServer(ReadIndexServer):
    """A server that reuses one context, so heartbeat rounds are indistinguishable."""

    def context(self, read: Read) -> Number:
        return 1


class SameContextRaft(ReadIndexRaft):
    servers: Cluster[SameContextServer] = cluster(3)


@pytest.mark.slow
def test_reused_context_allows_a_stale_read() -> None:
    result = check_by(
        SameContextRaft(messages=3, entries=2, requests=2, reads=2),
        properties=["read_current"],
        symmetry=True,
        exactly=True,
    )
    assert result.violation
    assert result.violation.length == 23
