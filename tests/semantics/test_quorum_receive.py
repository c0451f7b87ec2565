"""The reference semantics of `heard`, signed messages and Byzantine processes."""

import pickle

import pytest

from quorate.checker.semantics import Envelope, Kind, Step, System
from quorate.models.language import Bag, Byzantine, ModelError, Ref, is_faulty

from ..support.signed_votes import Node, Order, Vote, Voting

A, B, C = (Ref("nodes", index) for index in range(3))


def after(system, faulty, *votes):
    (state,) = [tried.state for step, tried in system.initial() if step.faulty == set(faulty)]
    for source, target, r in votes:
        state = system.take(state, Step(Kind.ACTION, "vote", source, (target, r))).state
    return state


def enabled(system, state, name):
    return [(step.process, *step.arguments) for step, _ in system.successors(state) if step.name == name]


@pytest.fixture(scope="module")
def system():
    return System(Voting())


def test_every_placement_is_an_initial_state(system):
    assert [step.faulty for step, _ in system.initial()] == [set(), {A}, {B}, {C}]
    assert [is_faulty(each) for each in system.filled_view(after(system, [B])).processes] == [False, True, False]


def test_a_guard_counts_distinct_senders_to_this_process(system):
    assert enabled(system, after(system, [], (A, A, 0), (B, A, 0), (C, B, 0)), "count") == [(A, 0)]
    mixed = after(system, [], (A, A, 0), (A, A, 1), (B, A, 1))
    assert enabled(system, mixed, "count") == [(A, 1)]
    assert enabled(system, mixed, "count_from") == [(A, 0), (A, 1)]
    assert enabled(system, after(system, [], (A, A, 0), (A, A, 1)), "count_from") == []


def test_a_signed_message_counts_for_everyone(system):
    assert enabled(system, after(system, [], (A, A, 0), (B, C, 0)), "combine") == [(A, 0), (B, 0), (C, 0)]


def test_a_faulty_process_has_sent_every_well_typed_message():
    class TwoFaulty(Voting):
        faults = (Byzantine(at_most=2),)

    system = System(TwoFaulty())
    state = after(system, [B, C])
    assert enabled(system, state, "count") == enabled(system, state, "count_from") == [(A, 0), (A, 1)]


def test_a_faulty_process_takes_no_steps_and_cannot_crash(system):
    assert {step.process for step, _ in system.successors(after(system, [C], (A, C, 0)))} == {A, B, None}


def test_a_forged_delivery_leaves_the_network_unchanged(system):
    state = after(system, [C], (A, B, 1))
    ((step, outcome),) = [each for each in system.successors(state) if each[0].kind is Kind.RECEIVE]
    assert step.envelope == Envelope(C, B, Order(1))
    assert outcome.state.network == state.network
    assert system.take(state, step) == outcome
    assert system.take(after(system, [], (A, B, 1), (C, B, 1)), step) is None


def test_a_witness_is_forged_only_where_necessary(system):
    step = Step(Kind.ACTION, "count_from", A, (1,))
    real = Envelope(A, A, Vote(1)), Envelope(B, A, Vote(1))
    assert system.heard_by(after(system, [C], (A, A, 0), (A, A, 1), (B, A, 1)), step) == real
    assert system.heard_by(after(system, [C], (A, A, 1), (B, A, 0)), step) == (real[0], Envelope(C, A, Vote(1)))


def test_a_step_is_dependable_without_forged_or_partitioned_messages(system):
    step, state = Step(Kind.ACTION, "count", A, (0,)), after(system, [C], (A, A, 0), (B, A, 0))
    assert system.is_dependable(state, step)
    assert not system.is_dependable(after(system, [C], (A, A, 0)), step)
    split = system.take(state, Step(Kind.PARTITION, "partition", None, (frozenset({A}),))).state
    assert system.take(split, step)
    assert not system.is_dependable(split, step)


def test_a_system_with_cached_guards_can_be_pickled(system):
    state = after(system, [C], (A, A, 0))
    assert list(system.successors(state)) == list(pickle.loads(pickle.dumps(system)).successors(state))


def test_heard_needs_a_message_set():
    system = System(Voting.with_network(Bag())())
    failures = [tried.cause for _, tried in system.attempts(after(system, [])) if isinstance(tried, Exception)]
    assert {each.code for each in failures} == {"heard-network"}


def test_byzantine_faults_cannot_overlap():
    class Twice(Voting):
        faults = (Byzantine(), Byzantine(of=Node))

    with pytest.raises(ModelError, match="overlapping-faults"):
        System(Twice())
