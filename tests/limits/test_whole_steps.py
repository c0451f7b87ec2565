"""A pass says `beyond` only if a finished search had room for every step that the types prune."""

from dataclasses import replace

import pytest

from quorate.checker import Limits, check, check_for, prove
from quorate.checker.frontend import compile_model
from quorate.checker.loading.excess import with_excess
from quorate.checker.pipeline import execute
from quorate.checker.pipeline.checks import beyond_limits
from quorate.checker.strategies.bounds.within_types import within_types

from ..support.limits import BACKLOG, CAR_PARK, CHUNKS, CORRECT, add, names_of

WIDE = "Range(0, 200)", "Range(0, 2000)"


def exactly(protocol, engine="reference"):
    return check(protocol, exactly=True, engine=engine)


@pytest.fixture
def no_far_search(monkeypatch):
    """End the search with much room at once, as in a model with many states."""
    monkeypatch.setattr(beyond_limits, "FAR_STATES", 1)
    monkeypatch.setattr(beyond_limits, "FAR_GROWTH", 0)


@pytest.mark.parametrize(("cars", "excess"), [(4, 4), (6, 4), (7, 16), (200, 256)])
def test_a_step_gets_as_much_room_as_it_needs(cars, excess, build, no_far_search):
    assert exactly(build(CAR_PARK, ("+= 1", f"+= {cars}"))()).violation.takes == {"spaces_excess": excess}


def test_a_default_check_finds_that_room_too(build, given_bounds, no_far_search):
    assert check_for(build(CAR_PARK, ("+= 1", "+= 100"))()).violation.name == "is_not_overfull"


def test_a_harmless_long_step_is_taken(build, no_far_search):
    result = exactly(build(CAR_PARK, CORRECT, BACKLOG, ("queued += 1", "queued += 9"))())
    assert (result.verdict, result.exceeded) == ("holds", ("spaces",))
    assert "undeclared-limit:spaces" not in names_of(result)


@pytest.mark.slow
@pytest.mark.parametrize(("step", "verdict"), [(2, "holds"), (1000, "inconclusive")])
def test_a_default_check_is_open_only_for_a_step_beyond_any_room(step, verdict, build):
    model = build(CAR_PARK, CORRECT, BACKLOG, ("queued += 1", f"queued += {step}"))
    assert check_for(model(), threads=1).verdict == verdict


@pytest.mark.slow
def test_a_step_beyond_any_room_is_open_even_if_only_higher_bounds_reach_it(build):
    on_third_day = add(
        "days: int = search_bound(2)",
        'day: Annotated[int, Range(0, "days")] = shared(0)',
        "@action",
        "def wait(self) -> None:",
        "    self.day += 1",
        "@action",
        "def hold_fair(self) -> None:",
        "    require(self.day == 3)",
        "    self.parked += 1_000_000",
    )
    result = check(build(CAR_PARK, CORRECT, on_third_day)(spaces=2), threads=1)
    assert (result.verdict, result.exceeded) == ("inconclusive", ())
    assert "more than 256" in result.reason


def test_a_step_beyond_any_room_is_no_pass(build):
    result = exactly(build(CAR_PARK, WIDE, ("+= 1", "+= 1000"))())
    assert (result.verdict, result.exceeded) == ("inconclusive", ())
    assert [warning.name for warning in result.warnings if warning.run] == ["undeclared-limit:spaces"]


def test_a_model_without_an_invariant_can_be_confined(build):
    asserts = "self.shown = self.parked", "assert self.parked <= self.spaces"
    result = exactly(build(CAR_PARK, CORRECT, BACKLOG, asserts, ("    @invariant\n", ""))())
    assert (result.verdict, result.exceeded) == ("holds", ("spaces",))


def test_the_search_with_much_room_grows_with_the_model(build, monkeypatch):
    monkeypatch.setattr(beyond_limits, "FAR_STATES", 1)
    model = build(CAR_PARK, ("<= self.spaces", "<= self.spaces + 1"))
    assert exactly(model()).violation.takes == {"spaces_excess": 4}


def test_a_network_that_fills_up_again_is_reported(build):
    window = "network = Fifo(capacity=2)", 'window: int = 2\n    network = Fifo(capacity="window")'
    reads = "has_sent: bool", 'window: int = parameter("window")\n    has_sent: bool'
    floods = "not self.has_sent", "size == 1 and self.window > 0"
    result = exactly(build(CHUNKS, window, reads, floods, ("+ 1, 2)", "+ 1, 1)"))())
    assert (result.verdict, result.exceeded, names_of(result)) == ("holds", (), ["undeclared-limit:window"])


NESTED = """
Count = Annotated[int, Range(0, "most")]

@record
class Full:
    count: Count

@record
class Empty:
    pass

class Holder(Process):
    counter: Annotated[int, Range(0, 9)] = durable(0)
    value: {annotation} = durable({default})

    @action
    def count(self) -> None:
        n = self.counter = self.counter + 1
        self.value = {value}

class Model(Protocol):
    holders: Cluster[Holder] = cluster(1)
    most: int = 2

    @invariant
    def is_small(self) -> bool:
        return all(holder.counter < 9 for holder in self.holders)
"""

VALUES = [
    ("Count", "0", "n"),
    ('Annotated[int, Range("0 - most", 0)]', "0", "-n"),
    ('Annotated[int, Range(0, "most * holders")]', "0", "n"),
    ("Count | None", "None", "n"),
    ("tuple[bool, Count]", "(False, 0)", "(True, n)"),
    ("Full", "Full(0)", "Full(n)"),
    ("Full | Empty", "Empty()", "Full(n)"),
    ("Full | Empty | None", "None", "Full(n)"),
    ('Annotated[list[bool], AtMost("most")]', "[]", "[True] * n"),
    ("Annotated[list[Count], AtMost(1)]", "[]", "[n]"),
    ("set[Count]", "set()", "{n}"),
    ("dict[Count, bool]", "{}", "{n: True}"),
    ("dict[bool, Count | None]", "{}", "{True: n, False: None}"),
    ("Map[bool, Full]", "every(Full(0))", "Map({True: Full(n), False: Full(0)})"),
]


@pytest.mark.parametrize("engine", ["reference", pytest.param("native", marks=pytest.mark.slow)])
@pytest.mark.parametrize(("annotation", "default", "value"), VALUES)
def test_a_confined_model_has_just_the_states_of_the_declared_types(annotation, default, value, engine, build):
    protocol = build(NESTED.format(annotation=annotation, default=default, value=value))()
    confined = within_types(with_excess(protocol, {"most": 3}), compile_model(protocol), ["most"])
    own, roomy = exactly(protocol, engine), exactly(confined, engine)
    assert (own.distinct_states, own.cut) == (3, {"most": 1})
    assert (roomy.distinct_states, roomy.cut) == (3, {"within the types": 1})


@pytest.mark.parametrize("edits", [[], [CORRECT]], ids=["with a pruned step", "without"])
def test_a_check_that_is_interrupted_in_its_review_is_not_true(edits, build, monkeypatch):
    review = execute.review

    def interrupt(occasion, evidence):
        return replace(review(occasion, evidence), interrupted=True)

    monkeypatch.setattr(execute, "review", interrupt)
    result = exactly(build(CAR_PARK, *edits)())
    assert not result
    assert result.verdict == ("holds" if edits else "inconclusive")


def test_a_proof_takes_a_long_step_too(build):
    assert prove(build(CAR_PARK, ("+= 1", "+= 100"))(), jobs=1).violation.name == "is_not_overfull"


def test_a_proof_takes_a_long_step_far_from_the_start(build):
    clock = "    shown:", "    clock: Annotated[int, Range(0, 600)] = shared(0)\n    shown:"
    tick = add("@action", "def tick(self) -> None:", "    require(self.clock < 600)", "    self.clock += 1")
    late = "self.parked += 1", "require(self.clock == 600)\n        self.parked += 100"
    assert prove(build(CAR_PARK, clock, tick, late)(), jobs=1).violation.name == "is_not_overfull"


def test_a_limit_that_ends_the_check_of_the_pruned_steps_is_no_pass(build):
    model = build(CAR_PARK)
    within = check(build(CAR_PARK, CORRECT)(), exactly=True, engine="reference")
    result = check(model(), exactly=True, engine="reference", limits=Limits(depth=within.depth))
    assert (result.verdict, result.stop_reason) == ("inconclusive", "depth")
    assert "pruned steps" in result.reason
