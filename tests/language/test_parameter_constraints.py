"""Parameter constraints (`@fits`) and derived parameters."""

from __future__ import annotations

from collections.abc import Callable
from typing import Annotated

import pytest

from quorate.checker import check, prove
from quorate.models.language import (
    Cluster,
    ModelError,
    Process,
    Protocol,
    Range,
    Symbol,
    cluster,
    derived,
    durable,
    fits,
    invariant,
    lemma,
    quorum,
)

from .errors import mentions, raises_code


class Voter(Process):
    up: bool = durable(True)


class Quorums(Protocol):
    """Quorum sizes derived from the number of voters."""

    voters: Cluster[Voter] = cluster(3)
    majority: int = derived("voters // 2 + 1")
    most: int = derived("voters + spare")
    spare: int = derived("majority - 1")
    weight: int = 1

    @fits
    def majorities_meet(self) -> bool:
        """Any two majorities
        share a member.

        More than half, that is.
        """
        return self.is_more_than_half(self.majority)

    def is_more_than_half(self, count: int) -> bool:
        return 2 * count > len(self.voters)

    @invariant
    def all_up(self) -> bool:
        return all(voter.up for voter in self.voters)


def catch_error(make: Callable[[], object]) -> ModelError:
    with pytest.raises(ModelError) as caught:
        make()
    return caught.value


def test_derived_parameter_is_computed_unless_given() -> None:
    assert Quorums().parameters == {"voters": 3, "majority": 2, "most": 4, "spare": 1, "weight": 1}
    assert Quorums(voters=5).parameters == {"voters": 5, "majority": 3, "most": 7, "spare": 2, "weight": 1}
    assert Quorums(voters=5, majority=4).most == 8


def test_with_parameters_recomputes_derived_parameters() -> None:
    assert Quorums(voters=5).with_parameters(voters=7).majority == 4
    assert Quorums(voters=3, majority=3).with_parameters(voters=4, weight=2).parameters["majority"] == 3


def test_violated_constraint_reports_its_name_values_and_a_fix() -> None:
    error = catch_error(lambda: Quorums(voters=6, majority=3, weight=5))
    assert error.code == "does-not-fit"
    assert mentions(error.what, "Quorums")
    assert error.what.endswith(": voters=6, majority=3")
    assert error.because.startswith("majorities_meet")
    assert error.because.endswith(": Any two majorities share a member")
    assert mentions(error.instead, "-p majority=4", "majorities_meet")
    assert error.place is not None
    assert error.place.source().strip() == "def majorities_meet(self) -> bool:"


def test_violated_constraint_without_a_def_reports_its_line() -> None:
    class Brief(Quorums):
        is_light = fits(lambda self: self.weight < 2)

    error = catch_error(lambda: Brief(weight=2))
    assert error.code == "does-not-fit"
    assert error.place.source().strip().startswith("is_light = ")


class Careless(Quorums):
    """Removes the constraint."""

    def majorities_meet(self) -> bool:
        return True


class Careful(Quorums):
    """Strengthens the constraint."""

    def majorities_meet(self) -> bool:
        return super().majorities_meet() and self.majority < len(self.voters)


def test_constraint_can_be_overridden() -> None:
    assert Careless(majority=1).majority == 1
    assert catch_error(lambda: Careful(majority=1)).code == "does-not-fit"
    assert catch_error(lambda: Careful(majority=3)).code == "does-not-fit"
    assert Careful(majority=2).majority == 2


class Shares(Protocol):
    """A constraint that can raise, and a derived parameter with a range."""

    whole: int = 6
    parts: int = 2
    share: Annotated[int, Range(1, 3)] = derived("whole - parts * 2")

    @fits
    def even(self) -> bool:
        return self.whole % self.parts == 0


def test_constraint_that_raises_is_violated() -> None:
    error = catch_error(lambda: Shares(parts=0, share=1))
    assert error.code == "does-not-fit"
    assert mentions(error.because, "even", "ZeroDivisionError")
    assert "-p parts=1" in error.instead


def test_derived_value_must_be_in_its_domain() -> None:
    error = catch_error(lambda: Shares(whole=8))
    assert (error.code, error.because.partition(": ")[2]) == ("does-not-fit", "share = whole - parts * 2")
    assert error.what.endswith("most 3")
    assert Shares(whole=8, share=3).share == 3


class Looking(Quorums):
    """A parameter constraint that reads state."""

    @fits
    def everybody_is_up(self) -> bool:
        return all(voter.up for voter in self.voters)


def test_constraint_that_reads_state_is_rejected() -> None:
    assert catch_error(lambda: check(Looking(), exactly=True)).code == "fits-of-state"


@pytest.mark.parametrize(
    ("rules", "expected"),
    [
        ({"one": "votrs + 1"}, ("unknown-bound", "Odd.one", "'votrs + 1'")),
        ({"one": "1.5"}, ("bad-bound", "Odd.one", "'1.5'", "arithmetic")),
        ({"one": "voters +"}, ("bad-bound", "Odd.one", "'voters +'", "arithmetic")),
        ({"one": "voters // 0"}, ("bad-bound", "Odd.one", "'voters // 0'", "zero")),
        ({"one": "two", "two": "one"}, ("derived-from-itself", "Odd", "one", "two")),
    ],
)
def test_invalid_derivation_rule_is_rejected(rules: dict[str, str], expected: tuple[str, ...]) -> None:
    made = {name: derived(rule) for name, rule in rules.items()}
    odd = type("Odd", (Quorums,), {**made, "__annotations__": dict.fromkeys(rules, "int")})
    with raises_code(*expected):
        odd()


def test_derivation_rule_must_be_a_string() -> None:
    assert catch_error(lambda: derived(2)).code == "derived-rule"  # type: ignore[arg-type]


class Member(Symbol, size="members"):
    pass


class Symbolic(Protocol):
    """Quorums of symbols with a derived size."""

    members: int = 3
    majority: int = derived("members // 2 + 1")

    @quorum
    def is_quorum(self, some: frozenset[Member]) -> bool:
        return len(some) >= self.majority

    @lemma
    def by_rule(self) -> bool:
        """Follows from quorum intersection."""
        return not self.is_quorum(frozenset())

    @lemma
    def by_number(self) -> bool:
        """Reads a parameter that has no value in an unbounded proof."""
        return self.majority > 0


def test_parameter_derived_from_an_unbounded_one_has_no_value() -> None:
    assert prove(Symbolic(), ["by_rule"], (), any=("members",)).answer.value == "proved"
    with raises_code("no-symbolic-meaning", "majority"):
        prove(Symbolic(), ["by_number"], (), any=("members",))
