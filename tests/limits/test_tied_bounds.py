"""A bound that a `@fits` method ties to another rises with it."""

import operator
from itertools import product

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.checker import check, check_for, prove, replay
from quorate.checker.frontend import compile_model
from quorate.checker.pipeline.proving.search import ViolationSearch
from quorate.checker.strategies.bounds import adjust
from quorate.checker.strategies.bounds.facts import Bounds
from quorate.checker.strategies.external.bounds import raise_bounds
from quorate.checker.strategies.vacuity.confirmation import _raise_bounds as raise_message_bounds
from quorate.models.language import Protocol, fits
from quorate.models.language.memo import unchanging_models
from quorate.models.language.parameter_constraints import MAX_TIED_INCREASE, add_tied_bounds

from ..compare.pairs import weakenings

TICKETS = """
class Clerk(Process):
    is_busy: bool = durable(False)

class Model(Protocol):
    clerks: Cluster[Clerk] = cluster(2)
    tickets: int = 2
    stamps: int = 2
    sold: Annotated[int, Range(0, "tickets")] = shared(0)
    stamp: Annotated[int, Range(0, "stamps")] = shared(0)

    @action
    def sell(self) -> None:
        self.sold += 1
        self.stamp = 1

    @invariant
    def is_in_stock(self) -> bool:
        return self.sold < 20

    @fits
    def suits(self) -> bool:
        return self.tickets == self.stamps
"""

TIE = "self.tickets == self.stamps"
NAMES = "first", "second", "third"
HIGHEST = 9
RULES = st.tuples(
    st.permutations(NAMES), st.integers(1, 2), st.sampled_from([operator.le, operator.eq, operator.ne, operator.lt])
)


@given(st.lists(RULES, min_size=1, max_size=3), st.sets(st.sampled_from(NAMES)))
def test_the_increase_is_the_least_of_all_that_fit(rules, raisable):
    def holds(read):
        is_tied = all(compare(factor * read(left), read(right)) for (left, right, _), factor, compare in rules)
        return is_tied and all(read(name) <= HIGHEST for name in NAMES)

    class Model(Protocol):
        first: int = 1
        second: int = 1
        third: int = 1

        @fits
        def suits(self) -> bool:
            return holds(lambda name: getattr(self, name))

    current = dict.fromkeys(NAMES, 1)
    for value in (2, 3, 4):
        ranges = [range(1, HIGHEST + 1) if name in raisable else [1] for name in NAMES[1:]]
        points = [dict(zip(NAMES, point, strict=True)) for point in product([value], *ranges)]
        valid = [point for point in points if holds(point.get)]
        changes = add_tied_bounds(Model, current, {"first": value}, raisable)
        if valid:
            assert current | changes in valid
            assert sum((current | changes).values()) == min(sum(point.values()) for point in valid)
        else:
            assert changes == {"first": value}


@pytest.mark.parametrize(
    ("edits", "name", "changed"),
    [
        ([], "tickets", {"tickets": 3, "stamps": 3}),
        ([(TIE, "len(self.clerks) <= self.stamps")], "clerks", {"clerks": 3, "stamps": 3}),
        ([(TIE, "self.tickets + self.stamps <= 4")], "tickets", {}),
        ([("stamps: int = 2", "stamps: int = design_limit(2)")], "tickets", {}),
        ([("stamps: int", "stamps: Annotated[int, Range(1, 2)]")], "tickets", {}),
        (
            [(TIE, "self.tickets < self.ink"), ("    sold:", '    ink: int = derived("stamps + 1")\n    sold:')],
            "tickets",
            {"tickets": 3, "stamps": 3, "ink": 4},
        ),
    ],
)
def test_only_a_bound_of_the_search_rises_for_another(edits, name, changed, build):
    model = build(TICKETS, *edits)
    bounds = Bounds.of(compile_model(model), model())
    assert adjust.increase(bounds, bounds.declared, name) == {**bounds.declared, **changed}


def test_a_default_check_finds_a_bug_far_above_a_tied_bound(build):
    result = check_for(build(TICKETS)())
    assert (result.verdict, result.violation.length) == ("violated", 20)


@pytest.mark.parametrize(
    ("amounts", "raised"),
    [({"tickets": 3, "stamps": 3}, 5), ({"tickets": 1, "stamps": 0}, 3), ({"tickets": 1}, 2)],
)
def test_the_bounds_of_real_code_rise_together(amounts, raised, build):
    protocol = raise_bounds(build(TICKETS)(), amounts)
    assert (protocol.tickets, protocol.stamps) == (raised, raised)


def test_the_source_of_a_derived_bound_rises_with_its_tie(build):
    source = "stamps: int = 2", 'sheets: int = 2\n    stamps: int = derived("2 * sheets")'
    model = build(TICKETS, source, (TIE, "self.tickets == self.sheets"))
    bounds = Bounds.of(compile_model(model), model())
    assert adjust.increase(bounds, bounds.declared, "tickets") == {
        **bounds.declared,
        "tickets": 3,
        "sheets": 3,
        "stamps": 6,
    }


def test_a_capacity_and_several_clusters_rise_with_their_ties(build):
    members = "room: int = 2", "guards: Cluster[Clerk] = cluster(2)", 'network = Bag(capacity="room")', "sold:"
    network = "sold:", "\n    ".join(members)
    tie = "len(self.clerks) == len(self.guards) <= self.tickets and self.room <= self.stamps"
    model = build(TICKETS, network, (TIE, tie))
    bounds = Bounds.of(compile_model(model), model())
    assert adjust.add_capacity(bounds, bounds.declared) == {**bounds.declared, "room": 6, "stamps": 6}
    sizes = {"clerks": 3, "guards": 3}
    assert adjust.with_sizes(bounds, bounds.declared, sizes) == {**bounds.declared, **sizes, "tickets": 3}


def test_the_bounds_on_messages_rise_together_to_confirm_a_witness(build):
    protocol, _ = raise_message_bounds(build(TICKETS)(), ["tickets", "stamps"])
    assert protocol.tickets == protocol.stamps > 2


def test_the_search_of_a_proof_raises_a_tied_bound(build, monkeypatch):
    raised = []
    problem_at = ViolationSearch._problem_at
    monkeypatch.setattr(ViolationSearch, "_problem_at", lambda self, at: raised.append(at) or problem_at(self, at))
    model = build(TICKETS, (TIE, "2 * self.tickets == self.stamps + 2"), ("sold < 20", "sold >= 0"))
    assert prove(model())
    assert any(parameters["tickets"] > 2 for parameters in raised)


def test_a_replay_raises_both_bounds(build):
    early = "sold < 20", "sold < 2"
    trace = check(build(TICKETS, early)(), exactly=True, engine="reference").violation.trace
    replayed = replay(trace, build(TICKETS, early, ("sold += 1", "sold += 1 + self.stamp")))
    assert (replayed.outcome, replayed.raised) == ("reproduced", {"tickets": 3, "stamps": 3})


def test_a_literal_in_place_of_a_tied_bound_is_a_weakening(build):
    stamps = "sell(self)", 'sell(self, stamp: Annotated[int, Range(1, "stamps")])'
    literal = "sell(self)", "sell(self, stamp: Annotated[int, Range(1, 2)])"
    untied = TIE, "self.tickets > 0"
    expected = weakenings(build(TICKETS, stamps, untied)(), build(TICKETS, literal, untied)())
    assert len(expected) == 1
    assert weakenings(build(TICKETS, stamps)(), build(TICKETS, literal)()) == expected


def test_a_threshold_above_a_tied_bound_is_no_tautology(build):
    result = check(build(TICKETS)(), exactly=True, engine="reference")
    assert (result.verdict, result.warnings) == ("holds", ())


SELLS_AGAIN = """    @action
    def clear(self) -> None:
        self.stamp = 0

    @recovery_goal()
    def sells(self) -> bool:
        return self.stamp == 1

    @fits"""

STAMP_ARGUMENT = "sell(self)", 'sell(self, stamp: Annotated[int, Range(1, "stamps")])'
FRESH_STAMP = "self.sold += 1", "require(stamp > self.sold); self.sold += 1"
HEADROOM = "goal()", 'goal(headroom=("stamps",))'


@pytest.mark.parametrize("tie", [TIE, "2 * self.tickets <= self.stamps + 2"])
@pytest.mark.parametrize(
    ("edits", "verdict"),
    [
        ([], "holds"),
        ([("self.sold += 1", "require(self.sold != 2); self.sold += 1")], "violated"),
        ([STAMP_ARGUMENT, FRESH_STAMP], "violated"),
        ([STAMP_ARGUMENT, FRESH_STAMP, HEADROOM], "holds"),
    ],
)
def test_recovery_raises_a_tied_bound_only_if_that_can_hide_no_stall(tie, edits, verdict, build):
    no_record = 'Range(0, "stamps")', "Range(0, 1)"  # `stamps` then bounds no counter, so it may be a pool
    if STAMP_ARGUMENT in edits:
        edits = [*edits, no_record]
    model = build(TICKETS, (TIE, tie), ("    @fits", SELLS_AGAIN), *edits)
    assert check(model(), exactly=True, engine="reference", recovery=True).verdict == verdict


def test_a_hopeless_search_is_not_repeated_within_a_check():
    tried = []

    class Model(Protocol):
        first: int = 2
        second: int = 2
        unhashable: list = []  # noqa: RUF012

        @fits
        def is_small(self) -> bool:
            tried.append((self.first, self.second))
            return self.first + self.second <= 4

    with unchanging_models():
        for second in (1, 2, 2):
            assert add_tied_bounds(Model, {"first": 2, "second": second}, {"first": 4}, NAMES) == {"first": 4}
    assert tried == [(4, second) for second in range(1, 3 + MAX_TIED_INCREASE)]
