"""Quorum sizes and quorum intersection in Flexible Paxos."""

from __future__ import annotations

import re

import pytest

from quorate.checker import Verdict, check
from quorate.models.language import ModelError
from quorate.models.paxos import Paxos
from quorate.models.paxos.flexible_paxos import FlexiblePaxos

from ..tiers import thin


class UncheckedFlexiblePaxos(FlexiblePaxos):
    """Flexible Paxos without the parameter constraint on quorum intersection."""

    def quorums_meet(self) -> bool:
        return True


def test_phase_one_quorum_size_is_derived() -> None:
    assert [FlexiblePaxos(acceptors=n).parameters["quorum_one"] for n in (1, 2, 3, 5)] == [1, 2, 3, 5]
    assert FlexiblePaxos(acceptors=5, quorum_two=2).parameters["quorum_one"] == 4


@pytest.mark.parametrize(
    ("acceptors", "one", "two", "instead"),
    [(2, 1, 1, "quorum_one=2"), (5, 1, 2, "quorum_one=4"), (3, 4, 1, "quorum_one=3"), (2, 1, 3, "quorum_two=2")],
)
def test_invalid_quorum_sizes_are_rejected_with_a_suggestion(acceptors: int, one: int, two: int, instead: str) -> None:
    with pytest.raises(ModelError) as caught:
        FlexiblePaxos(acceptors=acceptors, quorum_one=one, quorum_two=two)
    assert caught.value.code == "does-not-fit"
    assert re.findall(r"-p (\w+=\d+)", caught.value.instead) == [instead]


@pytest.mark.slow
def test_majority_quorums_give_the_state_counts_of_paxos() -> None:
    flexible = check(FlexiblePaxos(acceptors=3, quorum_one=2, quorum_two=2), symmetry=True, exactly=True)
    paxos = check(Paxos(), symmetry=True, exactly=True)
    assert flexible.verdict is Verdict.HOLDS
    assert (flexible.distinct_states, flexible.generated_states) == (paxos.distinct_states, paxos.generated_states)


@thin(sample=1)
@pytest.mark.parametrize(("one", "two"), [(3, 1), (3, 2), (1, 3), (2, 3), (3, 3)])
def test_holds_with_intersecting_quorums(one: int, two: int) -> None:
    assert (
        check(FlexiblePaxos(acceptors=3, quorum_one=one, quorum_two=two), symmetry=True, exactly=True).verdict
        is Verdict.HOLDS
    )


@thin(sample=2)
@pytest.mark.parametrize(
    ("acceptors", "one", "two"), [(2, 1, 1), (3, 1, 2), (3, 2, 1), (4, 2, 2), (5, 4, 1), (6, 3, 3)]
)
def test_violation_names_the_disjoint_quorums(acceptors: int, one: int, two: int) -> None:
    result = check(
        UncheckedFlexiblePaxos(acceptors=acceptors, quorum_one=one, quorum_two=two), symmetry=True, exactly=True
    )
    assert result.violation is not None
    assert (result.violation.name, result.violation.length) == ("quorums_intersect", 0)
    shown = dict(result.violation.trace.why[0].bindings)
    quorums = [set(shown[name].strip("{}").split(", ")) for name in ("one", "two")]
    assert [len(quorum) for quorum in quorums] == [one, two]
    assert not quorums[0] & quorums[1]


@pytest.mark.parametrize(("acceptors", "one", "two", "steps"), [(3, 1, 2, 10), (3, 2, 1, 12), (4, 2, 2, 14)])
def test_disjoint_quorums_violate_agreement(acceptors: int, one: int, two: int, steps: int) -> None:
    protocol = UncheckedFlexiblePaxos(acceptors=acceptors, quorum_one=one, quorum_two=two)
    result = check(protocol, properties=["agreement"], symmetry=True, exactly=True)
    assert result.violation is not None
    assert result.violation.length == steps
