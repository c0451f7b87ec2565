"""A constant fixes a cluster only if it is compared with a count of that cluster, or meets a position in it."""

from textwrap import indent

import pytest

from quorate.checker.strategies.bounds.frontier import build_scope

from ..codegen.lower.harness import load
from ..strategies.plans import bounds_of

SOURCE = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

Small = Annotated[int, Range(0, 3)]

@message
class Ack:
    number: Small

class Client(Process):
    @action
    def ask(self) -> None:
        self.broadcast(Ack(1), to=Node)

def is_enough(have: int, want: int) -> bool:
    return have >= want

class Node(Process):
    limit: int = parameter("limit")
    twice: int = parameter("twice")
    voters: set[Ref[Node]] = durable(set())
    match: Map[Ref[Node], Small] = durable(every(0))
    replies: Annotated[list[Small], AtMost(3)] = durable([])
    number: Small = durable(0)
    term: Annotated[int, Range(0, "terms")] = durable(0)
    is_done: bool = durable(False)

    @action
    def act(self) -> None:
{act}

    @receive
    def on_ack(self, m: Ack) -> None:
{receive}

class Model(Protocol):
    nodes: Cluster[Node] = cluster(3)
    clients: Cluster[Client] = cluster(2)
    limit: int = 2
    twice: int = derived("2 * limit")
    terms: int = 1
    network = MessageSet()

    @initial
    def start(self) -> None:
{start}

    @invariant
    def is_safe(self) -> bool:
        return {claim}
"""

DONE = "sum(node.is_done for node in self.nodes)"


def bounds(folder, act="pass", receive="pass", claim="True", start="pass"):
    blocks = {"act": act, "receive": receive, "start": start}
    source = SOURCE.format(claim=claim, **{name: indent(block, 8 * " ") for name, block in blocks.items()})
    return bounds_of(load(folder, source).Model())


@pytest.mark.parametrize(
    ("parts", "fixed"),
    [
        ({"act": "require(len(self.voters) >= self.limit)"}, {"nodes"}),
        ({"act": "require(len(self.voters) + 1 == self.twice)"}, {"nodes"}),
        ({"act": "require(is_enough(len(self.voters), self.limit))"}, {"nodes"}),
        ({"act": "require(sum(1 for peer in self.peers if self.match[peer] > 0) >= self.limit)"}, {"nodes"}),
        ({"act": "require(len([n for n in self.match.values() if n > 0]) >= self.limit)"}, {"nodes"}),
        ({"act": "self.number = sorted(self.match.values())[-self.limit]"}, {"nodes"}),
        ({"act": "n = 0\nfor peer in self.voters:\n    n += 1\nrequire(n >= self.limit)"}, {"nodes"}),
        ({"act": "self.number = self.limit", "receive": "require(len(self.voters) >= self.number)"}, {"nodes"}),
        ({"receive": "self.number += 1\nself.is_done = self.number >= self.limit"}, {"clients"}),
        ({"act": "self.number = self.limit", "receive": "self.number -= 1\nrequire(self.number == 0)"}, {"clients"}),
        ({"receive": "self.replies.append(m.number)\nself.is_done = len(self.replies) >= self.limit"}, {"clients"}),
        ({"claim": f"{DONE} < self.limit or all(node.term == 0 for node in self.nodes)"}, {"nodes"}),
        ({"claim": f"{DONE} >= self.limit"}, {"nodes"}),
        ({}, set()),
        ({"act": "self.number += 1\nrequire(self.number < self.limit and self.is_quorum(self.voters))"}, set()),
        ({"act": "require(2 * sum(self.match[peer] < self.limit for peer in self.peers) > len(self.peers))"}, set()),
        ({"receive": "self.term += 1\nself.is_done = self.term % self.limit == 0"}, set()),
        ({"claim": f"{DONE} <= self.limit"}, set()),
    ],
)
def test_only_a_count_of_a_cluster_ties_it_to_a_constant(parts, fixed, tmp_path):
    assert set(bounds(tmp_path, **parts).fixed) - {"limit", "twice"} == fixed


NUMBERING = "for index, node in enumerate(self.nodes):\n    node.number = index"


@pytest.mark.parametrize(
    "parts",
    [
        {"act": "require(rank(self.id) == self.limit)"},
        {"act": "require(rank(self.id) == self.term % self.limit)"},
        {"act": "require(self.twice - rank(self.id) > 1)"},
        {"act": "self.number = rank(self.id) // self.limit"},
        {"act": "self.number = min(rank(self.id) + 1, self.limit)"},
        {"act": "require(rank(self.id) in (0, self.limit))"},
        {"act": "require({rank(voter) for voter in self.voters} >= {0, self.twice})"},
        {"act": "require(rank(self.id) in range(self.limit))"},
        {"act": "require((self.term, rank(self.id)) == (0, self.limit))"},
        {"act": "require(is_enough(rank(self.id), self.limit))"},
        {"act": "self.broadcast(Ack(rank(self.id)))", "receive": "require(m.number < self.limit)"},
        {"start": NUMBERING, "act": "require(self.number == self.limit)"},
        {"start": NUMBERING, "claim": "all(node.number <= self.limit for node in self.nodes)"},
        {"start": "for node in self.nodes:\n    node.is_done = rank(node.id) == self.limit"},
        {"start": "for index, node in enumerate(self.nodes, 1):\n    node.is_done = index == self.limit"},
        {"start": "for index, node in zip(range(self.limit), self.nodes):\n    node.is_done = True"},
        {"claim": "all(node.is_done for index, node in enumerate(self.nodes) if index >= self.limit)"},
    ],
    ids=str,
)
def test_a_constant_that_meets_a_position_fixes_that_cluster(parts, tmp_path):
    reasons = build_scope(bounds(tmp_path, **parts)).reasons
    assert "compares the position of one of them with the constant limit" in reasons["nodes"]
    assert "clients" not in reasons


@pytest.mark.parametrize(
    "parts",
    [
        {"act": "require(rank(self.id) == 0 and self.number < self.limit)"},
        {"act": "self.number = self.limit if rank(self.id) == 0 else 0\nrequire(self.number > 0)"},
        {"act": "self.replies[rank(self.id)] = 1\nrequire(self.replies[rank(self.id)] < self.limit)"},
        {"act": "ballot = (self.term, rank(self.id))\nrequire(ballot[0] < self.limit and ballot > (self.limit, 0))"},
        {"act": "require(any(index < self.limit for index, reply in enumerate(self.replies)))"},
        {"start": NUMBERING, "act": "require(self.number == 0 and self.term < self.limit)"},
        {"claim": "all(n < self.limit for index, n in enumerate([node.number for node in self.nodes]) if index > 0)"},
        {
            "act": "self.number = rank(self.id) if self.is_done else self.limit",
            "claim": "all(one.number == other.number for one in self.nodes for other in self.nodes)",
        },
    ],
    ids=str,
)
def test_a_constant_beside_a_position_fixes_no_cluster(parts, tmp_path):
    assert bounds(tmp_path, **parts).clusters == ["nodes", "clients"]


def test_the_reason_names_the_line_and_the_constant(tmp_path):
    reasons = build_scope(bounds(tmp_path, "require(len(self.voters) >= self.twice)")).reasons
    assert reasons["nodes"].endswith(".py:31 compares a count of them with the constant limit")
    assert reasons["limit"] == "a constant"
