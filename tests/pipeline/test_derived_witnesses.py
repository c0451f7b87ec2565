"""A pass warns about a property whose fields never change, or whose cases never occur."""

from __future__ import annotations

from dataclasses import replace
from enum import Enum
from random import Random
from typing import Annotated, Literal

import pytest

from quorate.checker import ModelFailed, check, ir
from quorate.checker.frontend import compile_model
from quorate.checker.pipeline import execute
from quorate.checker.semantics import PropertyEvaluator, System
from quorate.checker.semantics.random_values import draw_value
from quorate.checker.strategies.vacuity import search
from quorate.checker.strategies.vacuity.derivation import DerivedWitness, cases_of, derive_witnesses
from quorate.checker.strategies.vacuity.expressions import never_any
from quorate.checker.strategies.vacuity.relevance import Relevance
from quorate.models.language import (
    AtMost,
    Cluster,
    Map,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    every,
    initial,
    invariant,
    record,
    require,
    shared,
    step_invariant,
    vacuous_unless,
)
from quorate.models.language.diagnostics import Code, select_warnings
from quorate.models.language.protocol import with_never
from quorate.models.two_phase_commit import TwoPhaseCommit

Count = Annotated[int, Range(0, "top")]


class Lock(Protocol):
    top: int = 2
    count: Count = shared(0)
    left: Literal["out", "trying", "in", "broken"] = shared("out")
    right: Literal["out", "trying", "in", "broken"] = shared("out")
    has_failed: bool = shared(False)

    @action
    def tick(self) -> None:
        self.count += 1

    @action
    def move_left(self) -> None:
        if self.left == "out":
            self.left = "trying"
        elif self.right != "in" and self.may_enter():
            self.left = "in"  # enters

    @action
    def move_right(self) -> None:
        require(self.left != "in")
        self.right = "in"

    def may_enter(self) -> bool:
        return True

    @invariant
    def exclusive(self) -> bool:
        return not (self.left == "in" and self.right == "in")


class Shut(Lock):
    def may_enter(self) -> bool:
        return self.count < 0


class Forgotten(Lock):
    @action
    def move_left(self) -> None:
        self.left = "trying"


class ForbidsTheImpossible(Lock):
    @invariant
    def sound(self) -> bool:
        return self.left != "broken" and not self.has_failed


class Forbids(ForbidsTheImpossible):
    @action
    def audit(self) -> None:
        if self.left == "in" and self.right == "in":
            self.left = "broken"
            self.has_failed = True


class OnlyAtHigherBounds(Lock):
    def may_enter(self) -> bool:
        return self.count > 2


class Constant(Lock):
    is_checked: bool = shared(False)

    @initial
    def start(self) -> None:
        self.is_checked = self.top > 9

    @invariant
    def exclusive(self) -> bool:
        return not self.is_checked or self.count < 2


class Declared(Shut):
    def has_ticked(self) -> bool:
        return self.count > 0

    @invariant
    @vacuous_unless(has_ticked)
    def exclusive(self) -> bool:
        return not (self.left == "in" and self.right == "in")


class Unchanged(Lock):
    epoch: Count = shared(0)

    @step_invariant
    def grows(self, after: Unchanged) -> bool:
        return self.epoch <= after.epoch


class Deep(Lock):
    top: int = 60

    def may_enter(self) -> bool:
        return self.count == 60


def warnings_of(protocol, engine="reference"):
    result = check(protocol, exactly=True, engine=engine)
    assert result
    return select_warnings(result.warnings, Code.VACUOUS_PROPERTY)


@pytest.mark.parametrize("model", [Lock, Forbids, OnlyAtHigherBounds, Constant, Declared])
def test_a_live_model_has_no_warning(model):
    assert warnings_of(model()) == []


def test_an_error_flag_needs_a_statement_that_can_set_it():
    (warning,) = warnings_of(ForbidsTheImpossible())
    assert '"broken" or has_failed changes, but no step makes that assignment' in warning


def test_an_error_flag_may_be_read_by_a_step():
    class Halting(Protocol):
        is_open: bool = shared(False)
        is_shut: bool = shared(True)
        has_failed: bool = shared(False)

        @action
        def turn(self) -> None:
            require(not self.has_failed)
            self.is_open, self.is_shut = self.is_shut, self.is_open
            if self.is_open and self.is_shut:
                self.has_failed = self.is_open

        @invariant
        def never_fails(self) -> bool:
            return not self.has_failed

    assert warnings_of(Halting()) == []
    program, system = compile_model(Halting), System(Halting())
    [declared] = program.invariants
    relevance = Relevance(program, system, declared, derive_witnesses(program, system, declared))
    reached = [(step, outcome.state) for step, outcome in system.initial()]
    assignments = [node for node in ir.walk(*program.functions.values()) if isinstance(node, ir.Assign)]
    forbidden = [node.place.source().strip() for node in assignments if relevance.forbids_statement(node, reached)]
    assert forbidden == ["self.has_failed = self.is_open"]


def test_an_unreached_case_names_the_line_that_sets_it():
    (warning,) = warnings_of(Shut())
    line = int(warning.rpartition(":")[2])
    assert warning.startswith('exclusive is vacuous: it can fail only after left takes the value "in", but no run')
    assert replace(compile_model(Shut).place, line=line).source().endswith("# enters")


@pytest.mark.parametrize(
    ("model", "subject", "event"),
    [(Forgotten, "exclusive", 'left takes the value "in"'), (Unchanged, "grows", "epoch changes")],
)
def test_a_missing_assignment_needs_no_search(model, subject, event, monkeypatch):
    monkeypatch.setattr(execute, "search_again", lambda *_: pytest.fail("searched again"))
    (warning,) = warnings_of(model())
    assert warning.subject == subject
    assert f"after {event}, but no step makes that assignment" in warning


class Sleeper(Process):
    is_awake: bool = durable(False)
    is_rested: bool = durable(False)

    @action
    def rest(self) -> None:
        self.is_rested = True

    @action
    def wake(self) -> None:
        require(self.is_awake)
        self.is_awake = True


class Sleepers(Protocol):
    sleepers: Cluster[Sleeper] = cluster(2)

    @invariant
    def one_is_asleep(self) -> bool:
        return not all(each.is_awake for each in self.sleepers)


def test_an_assignment_in_a_step_that_is_never_taken_needs_no_search(monkeypatch):
    monkeypatch.setattr(execute, "search_again", lambda *_: pytest.fail("searched again"))
    (warning,) = warnings_of(Sleepers())
    assert warning.startswith("one_is_asleep is vacuous: it can fail only after is_awake changes, but no run got there")


def test_a_witness_beyond_the_walks_is_found_by_the_search(monkeypatch):
    monkeypatch.setattr(search, "MORE_WALKS", 0)
    monkeypatch.setattr(search.WitnessSearch, "_retake", lambda *_: None)
    assert warnings_of(Deep(), engine="native") == []


def test_a_witness_in_a_sampled_step_needs_no_search(monkeypatch):
    monkeypatch.setattr(execute, "search_again", lambda *_: pytest.fail("searched again"))
    result = check(TwoPhaseCommit(managers=8), symmetry=True, engine="native", exactly=True)
    assert (result.verdict, result.warnings) == ("holds", ())


class Asserts(Lock):
    def may_enter(self) -> bool:
        assert self.count < 1
        return False


class Raises(Lock):
    def may_enter(self) -> bool:
        return 1 // (1 - self.count) > 9


def test_a_failure_that_only_the_repeated_search_finds_is_not_discarded(monkeypatch):
    monkeypatch.setattr(execute, "search_again", lambda *_: check(Asserts(), exactly=True, engine="reference"))
    result = check(Shut(), exactly=True, engine="reference")
    assert (result.verdict, result.violation.name) == ("violated", "assertion")
    monkeypatch.setattr(execute, "search_again", lambda *_: check(Raises(), exactly=True, engine="reference"))
    with pytest.raises(ModelFailed):
        check(Shut(), exactly=True, engine="reference")


class Colour(Enum):
    RED = 1
    BLUE = 2


@record
class Painted:
    colour: Colour
    coats: Count


@record
class Plain:
    coats: Count


class Painter(Process):
    colour: Colour = durable(Colour.RED)
    maybe: Literal["a", "b"] | None = durable(None)
    pair: tuple[Colour, bool] = durable((Colour.RED, False))
    item: Painted = durable(Painted(Colour.RED, 0))
    lock: Painted | None = durable(None)
    either: Painted | Plain = durable(Plain(0))
    log: Annotated[list[Painted], AtMost(2)] = durable([])
    seeded: Annotated[list[Count], AtMost(2)] = durable([0])
    used: set[Colour] = durable(set())
    filled: frozenset[Colour] = durable(frozenset({Colour.RED}))
    status: Map[Ref[Painter], Literal["a", "b"]] = durable(every("a"))
    partial: dict[Count, Colour] = durable({})
    boxed: dict[Count, Colour | None] = durable({})

    @action
    def paint(self) -> None:
        self.colour = Colour.BLUE


class Painters(Protocol):
    painters: Cluster[Painter] = cluster(2)
    top: int = 1


@pytest.mark.parametrize("field", [name for name in vars(Painter) if name in Painter.__annotations__])
def test_the_expression_of_a_witness_compiles_and_means_the_same(field):
    plain, random = System(Painters()), Random(0)
    slot = DerivedWitness(("painters",), field).slots(plain)[1]
    ((_, start),) = plain.attempts(None)
    for case in (None, *cases_of(slot.domain)[-1:]):
        witness = DerivedWitness(("painters",), field, case)
        never = never_any(plain, [witness])
        model = with_never(Painters, never)
        compile_model(model)
        evaluator = PropertyEvaluator(System(model()), [str(never)])
        for value in (slot.initial, *(draw_value(slot.domain, random) for _ in range(20))):
            assert slot.domain.contains(value)
            assert any(evaluator.broken(slot.write(start.state, value))) == witness.is_shown_by(slot, value)
