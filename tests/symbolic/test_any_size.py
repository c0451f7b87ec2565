"""Proofs for a cluster of any size."""

from __future__ import annotations

import pytest

from quorate.checker import Answer, prove
from quorate.models.language import ModelError

from ..ir.test_expressions import load

SOURCE = """
from __future__ import annotations

from quorate.models.language import *


@message
class Vote:
    pass


class Node(Process):
    choice: Ref[Node] | None = durable(None)
    votes: frozenset[Ref[Node]] = volatile(frozenset())

    @action
    def vote(self, candidate: Ref[Node]) -> None:
        require(self.choice is None)
        self.choice = candidate
        self.send(candidate, Vote())

    @receive
    def on_vote(self, m: Vote, sender: Ref[Node]) -> None:
        self.votes |= {sender}

    def leads(self) -> bool:
        return LEADS


class Election(Protocol):
    nodes: Cluster[Node] = cluster(3)
    network = NETWORK
    faults = (FAULTS)

    @lemma
    def votes_are_choices(self) -> bool:
        return all(self.nodes[m.sender].choice == m.to for m in self.under_way(Vote)) and all(
            self.nodes[voter].choice == node.id for node in self.nodes for voter in node.votes
        )

    @invariant
    def one_leader(self) -> bool:
        return all(one.id == other.id for one in self.nodes for other in self.nodes if one.leads() and other.leads())
"""


def proof(folder, leads="self.is_quorum(self.votes)", network="MessageSet()", faults="Crash(),", **options):
    text = SOURCE.replace("LEADS", leads).replace("NETWORK", network).replace("FAULTS", faults)
    options = {"any": ["nodes"], "jobs": 1, "infer": False, **options}
    return prove(load(folder, text).Election(), ["one_leader"], **options)


@pytest.mark.parametrize(
    "leads",
    [
        pytest.param("self.is_quorum(self.votes)", id="built-in"),
        pytest.param("2 * len(self.votes) > len(self.members(Node))", id="doubled"),
        pytest.param("len(self.votes) >= (len(self.peers) + 1) // 2 + 1", id="halved"),
        pytest.param("not len(self.votes) <= len(self.members(Node)) // 2", id="negated"),
    ],
)
def test_every_way_to_write_a_majority_is_proved(leads, tmp_path):
    found = proof(tmp_path, leads)
    assert (found.answer, found.any) == (Answer.PROVED, ("nodes",))


def test_quorum_that_is_a_majority_only_of_three_is_not_proved(tmp_path):
    assert proof(tmp_path, "len(self.votes) >= 2", any=[]).answer is Answer.PROVED
    assert proof(tmp_path, "len(self.votes) >= 2").answer is not Answer.PROVED


@pytest.mark.parametrize(
    "change",
    [
        {"leads": "2 * len(self.votes) >= len(self.members(Node))"},
        {"leads": "rank(self.id) == 0"},
        {"leads": "any(i == 2 for i in range(len(self.peers)))"},
        {"network": "Fifo()"},
        {"faults": "Crash(stays_down=True),"},
        {"faults": "Partition(),"},
        {"k": 2},
    ],
    ids=["half", "rank", "range", "fifo", "stays-down", "partition", "k"],
)
def test_construct_that_needs_a_fixed_size_is_refused(change, tmp_path):
    with pytest.raises(ModelError) as raised:
        proof(tmp_path, **change)
    assert raised.value.code == "no-symbolic-meaning"
