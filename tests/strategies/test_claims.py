"""A pass claims only what ran, and no counterexample is discarded."""

from __future__ import annotations

import json
from dataclasses import replace
from typing import Annotated

import pytest

from quorate.checker import check, check_for, replay
from quorate.checker.core import ANY
from quorate.checker.core.run_kinds import SearchKind
from quorate.checker.core.runs import Search
from quorate.checker.frontend import compile_model
from quorate.checker.ir.features import constant_invariants
from quorate.checker.reporting import brief, result_json, text
from quorate.checker.strategies.bounds.frontier import build_scope
from quorate.models.language import (
    Bag,
    Cluster,
    Map,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    constraint,
    derived,
    durable,
    every,
    invariant,
    message,
    receive,
    require,
    shared,
)
from quorate.models.paxos import Paxos
from quorate.models.paxos.multi_paxos import MultiPaxos
from quorate.models.raft import Raft

from ..tiers import thin
from .plans import at_most_walks, bounds_of, keep_only, plan

Count = Annotated[int, Range(0, "jobs")]


class Queue(Protocol):
    jobs: int = 1
    room: int = 5
    done: Count = shared(0)
    seen: Count = shared(0)
    spare: Annotated[int, Range(0, "room")] = shared(0)

    @action
    def work(self) -> None:
        self.done += 1
        self.seen = self.view()

    def view(self) -> int:
        return self.done

    @invariant
    def is_current(self) -> bool:
        return self.seen == self.done + self.spare


class Wraps(Queue):
    def view(self) -> int:
        return self.done % self.room


class Saturates(Wraps):
    def view(self) -> int:
        return min(self.done, self.room)


class InProperty(Wraps):
    def view(self) -> int:
        return self.done

    def is_current(self) -> bool:
        return self.done <= self.room


class Guarded(InProperty):
    def work(self) -> None:
        require(self.done >= 0 and self.done + 1 <= self.room - 1)
        super().work()

    def is_current(self) -> bool:
        return self.seen == self.done


class GuardedBelow(Guarded):
    def work(self) -> None:
        require(self.done + 9 >= self.room)
        super().work()


class Constrained(Guarded):
    @constraint
    def is_small(self) -> bool:
        return self.done <= self.room


class Shrinks(Guarded):
    left: Annotated[int, Range(0, "20 - room")] = shared(0)


class Derived(Guarded):
    slack: int = derived("20 - room")
    left: Annotated[int, Range(0, "slack")] = shared(0)


class Keyed(Guarded):
    used: Map[Annotated[int, Range(0, "room")], bool] = shared(every(False))

    def is_current(self) -> bool:
        return not self.used[self.spare]


@pytest.mark.parametrize(
    ("model", "only_prunes"),
    [
        (Guarded, True),
        (Constrained, True),
        *((each, False) for each in (Wraps, Saturates, InProperty, GuardedBelow, Shrinks, Derived, Keyed)),
    ],
)
def test_a_higher_value_covers_a_lower_one_only_if_it_only_prunes(model, only_prunes):
    only_pruning = build_scope(bounds_of(model())).only_pruning
    assert ("jobs" in only_pruning, "room" in only_pruning) == (True, only_prunes)


def test_a_guard_covers_no_lower_value_in_a_search_for_deadlocks():
    assert set(build_scope(replace(bounds_of(Guarded()), deadlock=True)).only_pruning) == {"jobs"}


@thin(sample=1)
@pytest.mark.parametrize("model", [Wraps, Saturates, InProperty])
def test_searches_keep_a_declared_value_while_the_others_rise(model, monkeypatch):
    at_most_walks(monkeypatch, 0)
    result = check_for(model(room=12))
    assert (result.verdict, result.parameters["room"]) == ("violated", 12)


def test_walks_keep_it_too(monkeypatch):
    keep_only(monkeypatch, lambda run: False, walks_far=True)
    assert check_for(Wraps(room=40)).parameters == {"jobs": 40, "room": 40}


@pytest.mark.slow
def test_the_report_says_which_lower_values_are_covered_and_is_the_same_on_any_number_of_threads():
    one, three = (check_for(Keyed(room=2), threads=threads) for threads in (1, 3))
    assert (one.verdict, one.coverage.up_to, one.stop_reason) == ("holds", ("jobs",), "completed")
    assert (one.coverage, one.coverage.runs) == (three.coverage, three.coverage.runs)
    assert "up to       jobs:" in brief.report(one, str)
    assert all(f"{run.purpose}" in text.report(one) for run in one.coverage.runs)


@message
class Call:
    number: Annotated[int, Range(0, 3)]


class Caller(Process):
    calls: Annotated[int, Range(0, 4)] = durable(0)

    @action
    def call(self) -> None:
        require(self.calls < 4)
        self.broadcast(Call(self.calls), to=Desk)
        self.calls += 1


class Desk(Process):
    heard: Annotated[int, Range(0, 5)] = durable(0)
    first: Annotated[int, Range(0, 3)] = durable(0)

    @receive
    def on_call(self, m: Call) -> None:
        self.first = self.first if self.heard else m.number
        self.heard = min(self.heard + 1, 5)


class Office(Protocol):
    """Only a repeated message lets the desk hear more calls than were made."""

    caller: Cluster[Caller] = cluster(1)
    desk: Cluster[Desk] = cluster(1)
    network = Bag(capacity=1)

    @invariant
    def is_sound(self) -> bool:
        return all(desk.heard <= caller.calls for desk in self.desk for caller in self.caller)


class Overtaken(Office):
    """The third call can overtake the others only if three are in flight."""

    def is_sound(self) -> bool:
        return all(desk.first != 2 for desk in self.desk)


class Masked(Office):
    """A shorter, spurious counterexample hides a real one with more messages in flight."""

    def is_sound(self) -> bool:
        return super().is_sound() and all(desk.first != 2 or desk.heard < 3 for desk in self.desk)


def test_a_literal_capacity_is_raised_for_a_counterexample_and_its_replay():
    assert check(Overtaken(), exactly=True, engine="reference").verdict == "holds"
    result = check(Overtaken(), any_messages=True, engine="reference", exactly=True)
    assert (result.verdict, "--exactly" in result.follow_up) == ("violated", False)
    assert any("capacity" in each for each in result.warnings)
    assert replay(result.violation.trace.export("json"), Overtaken).outcome == "reproduced"


@pytest.mark.usefixtures("no_second_level")
@pytest.mark.parametrize(("model", "verdict"), [(Office, "holds"), (Masked, "violated")])
def test_a_spurious_counterexample_is_followed_by_a_search_with_enough_room(model, verdict, monkeypatch):
    keep_only(monkeypatch, lambda run: False)
    assert check_for(model()).verdict == verdict
    assert check(model(), any_messages=True, engine="reference", exactly=True).verdict == verdict


@pytest.mark.usefixtures("no_second_level")
def test_a_counterexample_that_stays_unconfirmed_is_shown(monkeypatch):
    keep_only(monkeypatch, lambda run: False)
    monkeypatch.setattr("quorate.checker.strategies.auto_bounds.initial.search_bounded", give_up)
    result = check_for(Office())
    assert (result.verdict, result.unconfirmed.violated) == ("inconclusive", "is_sound")
    assert all("receives Call" in each for each in (brief.report(result, str), text.report(result), str(result)))
    assert json.loads(result_json.as_json(result))["unconfirmed"]


def give_up(first):
    return (
        yield Search(first.run.parameters, "initial bounds", kind=SearchKind.INITIAL, limit=1, capacity=first.needs)
    )


Round = Annotated[int, Range(0, "rounds")]


@message
class Proof:
    votes: frozenset[tuple[Round, Ref[Voter], bool]]


class Voter(Process):
    round: Round = durable(0)

    @action
    def advance(self, to: Round) -> None:
        require(to > self.round and self.is_quorum(self.peers))
        self.round = to
        self.broadcast(Proof(frozenset({(to, self.id, True)})))

    @receive
    def on_proof(self, m: Proof) -> None:
        pass


class Certified(Protocol):
    voters: Cluster[Voter] = cluster(3)
    rounds: int = 1
    network = Bag(copies=1, capacity=4)

    @invariant
    def is_counted(self) -> bool:
        return all(each.round >= 0 for each in self.voters)


@pytest.mark.slow
def test_long_walks_take_all_their_rounds_with_a_message_that_is_wider_than_a_word(monkeypatch):
    keep_only(monkeypatch, lambda run: False, walks_far=True)
    at_most_walks(monkeypatch, 64)
    result = check_for(Certified())
    assert (result.verdict, result.coverage.widest["rounds"], result.fallbacks) == ("holds", 15, ())
    assert "cannot be compiled" not in " ".join(result.coverage.left_out)


@pytest.mark.slow
def test_long_walks_take_fewer_rounds_if_a_state_is_too_wide_and_say_so(monkeypatch):
    keep_only(monkeypatch, lambda run: False, walks_far=True)
    at_most_walks(monkeypatch, 64)
    monkeypatch.setattr("quorate.checker.codegen.layout.pack.MAX_STATE_BITS", 256)
    result = check_for(Certified())
    assert (result.verdict, result.coverage.widest["rounds"], result.fallbacks) == ("holds", 7, ())
    assert "most walks above voters=3 rounds=6" in " ".join(result.coverage.left_out)
    assert " ".join(result.coverage.left_out).count("cannot be compiled") == 1


class CertifiedEarly(Certified):
    @invariant
    def is_counted(self) -> bool:
        return all(each.round < 13 for each in self.voters)


def test_a_wide_message_does_not_hide_a_bug_in_a_high_round(monkeypatch):
    keep_only(monkeypatch, lambda run: False, walks_far=True)
    at_most_walks(monkeypatch, 64)
    result = check_for(CertifiedEarly())
    assert (result.verdict, result.violations[0].name) == ("violated", "is_counted")


def test_only_an_invariant_that_reads_no_state_counts_as_constant():
    assert constant_invariants(compile_model(Paxos)) == {"quorums_intersect"}


class SameRaft(Raft):
    pass


@pytest.mark.slow
def test_a_bundled_protocol_and_its_subclass_get_the_same_runs():
    assert plan(Raft()) == plan(SameRaft())


def test_a_bundled_protocol_takes_its_retransmissions_on_either_network():
    results = check(MultiPaxos(ballots=1), exactly=True), check(MultiPaxos(ballots=1), any_messages=True, exactly=True)
    assert [("replicas.resend_commit" in each.actions, ANY in each.parameters.values()) for each in results] == [
        (True, False),
        (True, True),
    ]
