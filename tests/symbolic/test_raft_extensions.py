"""Election Safety stays provable for Raft's extensions, including the obligations that no step fails."""

from __future__ import annotations

import pytest

from quorate.checker import prove
from quorate.models.raft import Raft
from quorate.models.raft.pre_vote import PreVoteRaft
from quorate.models.raft.reads import ReadIndexRaft
from quorate.models.raft.sessions import SessionRaft

SAFETY = ["single_leader_per_epoch"]
INDICES = "indices_stay_in_the_log"


@pytest.mark.slow
@pytest.mark.parametrize(
    "protocol",
    [Raft(servers=2, entries=2, crashes=1), PreVoteRaft(), ReadIndexRaft(), SessionRaft(entries=1)],
    ids=["longer-log", "pre-vote", "reads", "sessions"],
)
def test_election_safety_is_proved_for_any_number_of_terms(protocol):
    found = prove(protocol, SAFETY, unbounded=["terms"], jobs=1, time_limit=3600)
    assert found
    assert not found.dropped


class OtherIndices(Raft):
    def has_valid_indices(self) -> bool:
        return all(server.last_index() == 0 for server in self.servers)


@pytest.mark.slow
def test_optional_lemma_is_dropped_unless_it_is_named():
    protocol = OtherIndices(servers=1, terms=1)
    found = prove(protocol, SAFETY, jobs=1)
    assert found
    assert list(found.dropped) == [INDICES]
    assert not prove(protocol, SAFETY, [*found.lemmas, INDICES], jobs=1)
    assert not prove(protocol, [INDICES], jobs=1)
