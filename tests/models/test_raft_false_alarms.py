"""Correct Raft designs that were once reported as violated."""

import pytest

from quorate.checker import Verdict, check
from quorate.models.raft import AppendEntries, Entry, Value
from quorate.models.raft.disk import DiskServer
from quorate.models.raft.lease import LeaseRaft


def log(*terms):
    return tuple(Entry(term, Value.nth(0)) for term in terms)


@pytest.mark.parametrize(
    ("previous", "sent", "merged", "flushed"),
    [
        (0, log(1, 1, 2), log(1, 1, 2), 2),
        (1, log(1, 2), log(1, 1, 2), 2),
        (0, log(1, 2), log(1, 2), 1),
        (0, log(2), log(2), 0),
        (0, log(1), log(1, 1), 2),
        (0, log(), log(1, 1), 2),
    ],
)
def test_merge_keeps_matching_entries_on_disk(previous, sent, merged, flushed):
    server = DiskServer()
    server.log, server.flushed = log(1, 1), 2
    server.merge(AppendEntries(2, previous, previous, sent, 0))
    assert (server.log, server.flushed) == (merged, flushed)


def test_a_late_acknowledgement_does_not_violate_the_lease():
    result = check(
        LeaseRaft(servers=3, requests=0), properties=["lease_excludes_others"], any_messages=True, exactly=True
    )
    assert (result.verdict, result.assumptions) == (Verdict.HOLDS, ("leases_end_first",))
