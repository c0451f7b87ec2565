"""Proofs for a cluster of any size."""

from __future__ import annotations

import pytest

from quorate.checker import Answer, check, prove
from quorate.models.language import ModelError

from ..support.expression_models import load
from ..tiers import thin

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


@pytest.mark.slow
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


STARTED = """
from __future__ import annotations

from typing import Annotated

from quorate.models.language import *


class Node(Process):
    value: {annotation} = durable({default})
    is_done: bool = durable(False)

    @action
    def finish(self) -> None:
        self.is_done = True


class Started(Protocol):
    nodes: Cluster[Node] = cluster(2)
    length: int = 2

    @initial
    def start(self) -> None:
        for node in self.nodes:
            node.value = {value}

    @invariant
    def claim(self) -> bool:
        return all(({claim}) == (one.id == other.id) for one in self.nodes for other in self.nodes)
"""
MEMBERS = "frozenset[Ref[Node]]", "frozenset()"


@thin(sample=3)
@pytest.mark.parametrize(
    ("annotation", "default", "right", "wrong", "claim"),
    [
        (*MEMBERS, "frozenset({node.id})", "frozenset()", "other.id in one.value"),
        (*MEMBERS, "node.peers", "node.members(Node)", "other.id not in one.value"),
        (
            *MEMBERS,
            "frozenset(each.id for each in self.nodes if each.id == node.id)",
            "frozenset(each.id for each in self.nodes)",
            "any(member == other.id for member in one.value)",
        ),
        ('Annotated[tuple[Ref[Node], ...], AtMost("length")]', "()", "(node.id,)", "()", "other.id in one.value"),
        (
            "Map[Ref[Node], bool]",
            "every(False)",
            "Map({each: each == node.id for each in node.members(Node)})",
            "Map({each: True for each in node.members(Node)})",
            "one.value[other.id]",
        ),
        (
            "Map[bool, Ref[Node] | None]",
            "every(None)",
            "Map({False: None, True: node.id})",
            "Map({False: node.id, True: None})",
            "one.value[True] == other.id",
        ),
    ],
    ids=["display", "peers", "comprehension", "sequence", "map-by-process", "map-by-bool"],
)
def test_each_process_starts_with_its_own_value(annotation, default, right, wrong, claim, tmp_path):
    for value in (right, wrong):
        text = STARTED.format(annotation=annotation, default=default, value=value, claim=claim)
        protocol = load(tmp_path, text).Started()
        assert bool(check(protocol, engine="reference", exactly=True).violations) == (value == wrong)
        found = prove(protocol, ["claim"], any=["nodes"], infer=False, jobs=1)
        assert (found.answer is Answer.PROVED) == (value == right)
