"""`heard` and `Byzantine` against explicit inboxes and lies, on generated protocols."""

from collections import Counter

import pytest

from quorate.checker.semantics import Outcome, System, inbox
from quorate.checker.semantics.traversal import BreadthFirst

from ..comparison import compare
from ..oracle.system import State
from .generator import generate
from .system import InboxCase, StoredInboxSystem

MAX_STORED_STATES = 600

REPORTS = """\
from __future__ import annotations
from typing import Any
from quorate.models.language import *

@message(signed=True)
class Report:
    value: bool

class Replica(Process):
    is_reflected: bool = durable(False)

    @action
    def report(self) -> None:
        self.broadcast(Report(True){to})

    @receive
    def on_report(self, m: Report, sender: Ref[Replica]) -> None:
        self.is_reflected |= sender == self.id

class Store(Process):
    is_fooled: bool = durable(False)

    @receive
    def on_report(self, m: Report, sender: Ref[{sender}]) -> None:
        self.is_fooled |= not m.value

class Model(Protocol):
    replicas: Cluster[Replica] = cluster(2)
    stores: Cluster[Store] = cluster(1)
    network = MessageSet()
    faults = (Byzantine(at_most=1, of=Replica),)

    @invariant
    def fooled(self) -> bool:
        return not any(each.is_fooled for each in self.stores)

    @invariant
    def reflected(self) -> bool:
        return not any(each.is_reflected for each in self.replicas)
"""


@pytest.mark.parametrize(
    ("to", "sender", "findings"),
    [
        (", to=Store", "Store", {"fooled"}),
        ("", "Store", {"reflected"}),
        ("", "Any", {"fooled", "reflected"}),
        ("", "Process", {"fooled", "reflected"}),
    ],
)
def test_oracle_forges_by_route_or_annotation_and_forwards(to, sender, findings, tmp_path):
    assert InboxCase(REPORTS.format(to=to, sender=sender), tmp_path).truth({}).findings == findings


def run(seeds, modes, folder):
    counts = Counter()
    for seed in seeds:
        comparison = compare(generate(seed), seed, modes, folder, InboxCase)
        assert not comparison.failures, f"seed {seed}"
        counts += comparison.counts
    return counts


def test_modes_match_explicit_inboxes(tmp_path):
    modes = ["exactly", "symmetry", "unbounded", "recovery", "shrink"]
    counts = run(range(8), modes, tmp_path)
    assert all(counts[f"{mode}: violated"] for mode in modes), counts
    assert all(counts[f"{mode}: holds"] for mode in modes if mode != "recovery"), counts


def test_missing_lies_are_noticed(monkeypatch, tmp_path):
    create = inbox.Inbox.__init__
    monkeypatch.setattr(inbox.Inbox, "__init__", lambda self, envelopes=(), faulty=None: create(self, envelopes))
    with pytest.raises(AssertionError, match="seed"):
        run(range(8), ["exactly"], tmp_path)


def count_local_views(starts, successors, view):
    """Return the number of distinct views of the reachable states, or None if there are too many states."""
    search, views = BreadthFirst(starts, successors), set()
    for state in search:
        if search.discovered > MAX_STORED_STATES:
            return None
        views.add(view(state))
    return len(views)


def compare_with_stored_inboxes(source, folder):
    """Return whether the comparison was possible, after asserting that the processes reach the same fields."""
    case = InboxCase(source, folder)
    stored = StoredInboxSystem(case.plain, {})
    expected = count_local_views(
        stored.initials,
        lambda state: (step.result for step in stored.steps(state) if isinstance(step.result, State)),
        lambda state: (state.fields, state.faulty),
    )
    if expected is not None:
        system = System(case.model())
        assert expected == count_local_views(
            [tried.state for _, tried in system.initial()],
            lambda state: (tried.state for _, tried in system.successors(state) if isinstance(tried, Outcome)),
            lambda state: (state.processes, system.faulty(state)),
        )
    return expected is not None


def test_processes_reach_the_same_fields_with_stored_inboxes(tmp_path):
    assert sum(compare_with_stored_inboxes(generate(seed), tmp_path) for seed in range(5)) >= 2
