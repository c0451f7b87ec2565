"""The faster equivalents of bundled properties return what the originals do."""

import random
from copy import copy
from types import SimpleNamespace

import pytest

from quorate.invariants import logs
from quorate.logs.equivalents import equivalent_history, equivalent_property
from quorate.models.raft import Entry, Raft, Value
from quorate.models.raft.raft import Committed

PROPERTIES = [logs.log_matching, logs.log_terms, logs.committed_prefix_agreement, logs.state_machine_safety]


def random_state(rng):
    def entry():
        return Entry(rng.randint(1, 2), Value.nth(rng.randint(0, 1)))

    def member():
        log = tuple(entry() if rng.random() < 0.2 else each for each in common[: rng.randint(0, 4)])
        term = rng.randint(1, 3)
        return SimpleNamespace(log=log, commit=rng.randint(0, 5), epoch=lambda: term)

    common = sorted((entry() for _ in range(4)), key=lambda each: each.term)
    members = [member() for _ in range(rng.randint(1, 3))]
    committed = frozenset(Committed(i, e, 1) for i, e in enumerate(common, 1) if rng.random() < 0.6)
    prefixes = tuple(each.log[: each.commit] for each in members)
    return SimpleNamespace(
        members=members, committed=committed, commitments=lambda: committed, committed_logs=lambda: prefixes
    )


STATES = [random_state(random.Random(seed)) for seed in range(500)]


@pytest.mark.parametrize("original", PROPERTIES)
def test_property_has_the_same_value(original):
    expected = list(map(original, STATES))
    assert equivalent_property(original) is not original
    assert list(map(equivalent_property(original), STATES)) == expected
    assert 20 < sum(expected) < len(STATES) - 20


def random_protocol(rng):
    def member(index):
        log = tuple(Entry(rng.randint(1, 2), Value.nth(0)) for _ in range(rng.randint(0, 4)))
        leads = rng.random() < 0.3
        return SimpleNamespace(id=index, log=log, commit=rng.randint(0, 5), term=rng.randint(1, 3), leads=lambda: leads)

    protocol = object.__new__(Raft)
    vars(protocol).update(servers=[member(index) for index in range(3)], requested=1, led=frozenset({(1, 0)}))
    return protocol


def test_remember_assigns_the_same_values():
    rng, equivalent, committed = random.Random(0), equivalent_history(Raft, "remember"), frozenset()
    for state in STATES:
        before, after = random_protocol(rng), random_protocol(rng)
        vars(after)["committed"] = committed if rng.random() < 0.5 else state.committed  # The search may go back.
        expected = copy(after)
        expected.remember(before)
        equivalent(after, before)
        assert vars(after) == vars(expected)
        committed = after.committed


@pytest.mark.parametrize("name", ["remember", "was_committed"])
def test_an_override_runs_as_written(name):
    assert equivalent_history(type("Own", (Raft,), {name: lambda self, other: False}), "remember") is None
