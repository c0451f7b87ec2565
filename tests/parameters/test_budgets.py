"""A parameter that fills a budget is a search bound, unless a step refills that budget."""

from textwrap import indent

import pytest

from quorate.checker.strategies.bounds.frontier import build_scope

from ..codegen.lower.harness import load
from ..strategies.plans import bounds_of

SOURCE = """\
from __future__ import annotations
from dataclasses import replace
from typing import Annotated
from quorate.models.language import *

Count = Annotated[int, Range(0, "limit")]

@record
class Quota:
    left: Count
    is_used: bool

@message
class Note:
    left: Count

def lower(number: int) -> int:
    return number - 1 if number > 0 else 0

class Node(Process):
    limit: int = parameter("limit")
    left: Count = durable(0)
    copy: Count = durable(0)
    spare: Annotated[int, Range(0, 3)] = durable(3)
    each: Map[Ref[Node], Count] = durable(every(0))
    some: dict[Ref[Node], Count] = durable({{}})
    jobs: Annotated[list[bool], AtMost("limit")] = durable([])
    shares: Annotated[list[Count], AtMost(1)] = durable([])
    tickets: set[Count] = durable(set())
    quota: Quota = durable(Quota(0, False))

    def set_left(self, left: int) -> None:
        self.left = left

    @action
    def act(self, peer: Ref[Node]) -> None:
{act}

    @action
    def forget(self) -> None:
        require(self.copy < self.limit)
        self.copy = 0

    @receive
    def on_note(self, m: Note) -> None:
{receive}

class Model(Protocol):
    nodes: Cluster[Node] = cluster(2)
    limit: int = 2
    total: Count = shared(0)
    network = MessageSet()

    @initial
    def start(self) -> None:
        for node in self.nodes:
            {fill}

    @action
    def spend(self) -> None:
        self.total -= 1
"""

EACH = "node.each = every(self.limit)"
SOME = "node.some = {peer: self.limit for peer in node.peers}"
JOBS = "node.jobs = [True] * self.limit"
TICKETS = "node.tickets = set(range(self.limit))"
QUOTA = "node.quota = Quota(self.limit, False)"


def bounds(folder, act="pass", fill="node.left = self.limit", receive="pass"):
    source = SOURCE.format(act=indent(act, 8 * " "), fill=fill, receive=indent(receive, 8 * " "))
    return bounds_of(load(folder, source).Model())


@pytest.mark.parametrize(
    "parts",
    [
        {"act": "self.left -= 1"},
        {"act": "self.left = max(0, self.left - 1)"},
        {"act": "self.left = min(self.limit, self.left - 1)"},
        {"act": "rest = self.left\nrest -= 1\nself.set_left(rest)"},
        {"act": "self.left = lower(self.left)\nself.spare = lower(self.spare + 2)"},
        {"act": "self.left -= 1", "receive": "self.left = 0"},
        {"act": "self.copy = self.limit - self.left + 1\nself.left -= 1"},
        {"act": "self.copy = self.left\nself.left = self.copy - 1"},
        {"act": "self.left -= 1\nself.send(peer, Note(self.left))", "receive": "self.left = m.left"},
        {"fill": "node.set_left(self.limit)", "act": "self.left -= 1"},
        {"fill": "self.total = self.limit"},
        {"fill": EACH, "act": "self.each[peer] -= 1"},
        {"fill": EACH, "act": "self.each = Map({other: max(n - 1, 0) for other, n in self.each.items()})"},
        {"fill": SOME, "act": "self.some[peer] = self.some.get(peer, 0) - 1", "receive": "self.some.clear()"},
        {"fill": SOME, "act": "del self.some[peer]"},
        {"fill": JOBS, "act": "self.jobs.pop(0)"},
        {"fill": "node.shares = [self.limit]", "act": "self.shares[0] += -1"},
        {"fill": JOBS, "act": "self.jobs.remove(True)"},
        {"fill": JOBS, "act": "self.jobs = [job for job in self.jobs[1:] if job]"},
        {"fill": TICKETS, "act": "self.tickets.remove(min(self.tickets))"},
        {"fill": QUOTA, "act": "self.quota = replace(self.quota, left=self.quota.left - 1, is_used=True)"},
    ],
    ids=str,
)
def test_a_budget_that_steps_use_up_is_raised(parts, tmp_path):
    assert "limit" in bounds(tmp_path, **parts).raisable


@pytest.mark.parametrize(
    "parts",
    [
        {"act": "self.left -= 1", "receive": "self.left = self.limit"},
        {"act": "self.left -= 1", "receive": "self.set_left(2)"},
        {"act": "self.left -= 1", "receive": "self.left = min(self.limit, self.left + 1)"},
        {"act": "self.left = self.left - 1 if self.left > 0 else self.limit"},
        {"act": "self.left = (self.left - 1) % self.limit"},
        {"act": "self.left -= 1\nself.send(peer, Note(self.limit))", "receive": "self.left = m.left"},
        {"fill": "node.left = node.copy = self.limit", "act": "self.left -= 1", "receive": "self.left = self.copy"},
        {"fill": EACH, "act": "self.each[peer] -= 1", "receive": "self.each = every(self.limit)"},
        {
            "fill": JOBS,
            "act": "self.jobs.pop(0)",
            "receive": "require(len(self.jobs) < self.limit)\nself.jobs += [False]",
        },
        {"fill": TICKETS, "act": "self.tickets.remove(min(self.tickets))", "receive": "self.tickets.add(m.left)"},
        {"fill": "node.left = 0", "act": "self.left -= 1"},
    ],
    ids=str,
)
def test_a_limit_that_steps_refill_is_a_constant(parts, tmp_path):
    assert build_scope(bounds(tmp_path, **parts)).reasons["limit"] == "a limit that the steps enforce"
