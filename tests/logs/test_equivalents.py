"""The faster equivalents of bundled properties return what the originals do."""

import random
from types import SimpleNamespace

import pytest

from quorate.invariants import logs
from quorate.logs import Takes
from quorate.logs.equivalents import equivalent_methods, equivalent_property
from quorate.models.language import Ref, history
from quorate.models.raft import Entry, Raft, Value
from quorate.models.raft.raft import Committed

from .helpers import outcome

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


def test_was_committed_has_the_same_value():
    prepare = equivalent_methods(Raft)["was_committed"]
    assert all(prepare(state)(i) == Raft.was_committed(state, i) for state in STATES for i in range(6))


def test_an_override_runs_as_written():
    assert equivalent_methods(type("Own", (Raft,), {"was_committed": lambda self, index: False})) == {}


class Rereads(Raft):
    @history
    def remember(self, before: Raft) -> None:
        was_known = self.was_committed(1)
        super().remember(before)
        assert was_known or self.was_committed(1) == any(server.commit for server in self.servers)


@pytest.mark.exhaustive
def test_a_history_method_sees_its_own_assignment():
    server = Ref("servers", 0)
    log = [Takes(server, "timeout"), Takes(server, "client_request", {"value": Value.nth(0)})]
    assert outcome(Rereads(servers=1), log) == "accepted"
