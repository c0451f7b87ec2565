"""Membership and permutation of domain values."""

from __future__ import annotations

from typing import Annotated, Any

import pytest

from quorate.checker.semantics import OutOfDomainError, System
from quorate.checker.semantics.domains import IdentityDomain, IntDomain, MapDomain
from quorate.checker.semantics.faults import build_fault_semantics
from quorate.checker.semantics.resolve import Resolver
from quorate.models.language import Crash, Map, Partition, Protocol, Range, Ref, shared

A, B, C = (Ref[Any]("nodes", i) for i in range(3))
SWAP = {A: B, B: A}
ONE = frozenset({A})


def test_permutation_applies_to_map_keys_and_values() -> None:
    maps = MapDomain(IdentityDomain((A, B)), IdentityDomain((A, B, C)))
    assert maps.rename(Map({A: A, B: C}), SWAP) == Map({B: B, A: C})


def test_a_map_has_every_key_and_its_values_are_in_their_domain() -> None:
    maps = MapDomain(IdentityDomain((A, B)), IntDomain(0, 1, None))
    assert maps.check(Map({A: 0, B: 1})) is None
    for bad in (Map({A: 0, B: 2}), Map({A: 0}), Map({A: 0, B: 1, C: 1})):
        with pytest.raises(OutOfDomainError):
            maps.check(bad)
    assert MapDomain(IdentityDomain((A,)), IntDomain(0, 1, "terms")).check(Map({A: 2})) == "terms"


class Low(Protocol):
    """Only the lower bound names a parameter."""

    least: int = 1
    n: Annotated[int, Range("least", 3)] = shared(2)


def test_lower_parameter_bound_prunes_under_its_name() -> None:
    assert System(Low()).shape.fields[0].domain.check(0) == "least"


@pytest.mark.parametrize(
    ("fault", "kept", "renamed"),
    [
        (Crash(), (0, frozenset((A,))), (0, frozenset((B,)))),
        (Partition(), (0, frozenset({ONE, frozenset({B, C})})), (0, frozenset({frozenset({B}), frozenset({A, C})}))),
    ],
)
def test_permutation_applies_to_fault_state(fault: Crash | Partition, kept: object, renamed: object) -> None:
    running = build_fault_semantics(fault, lambda of: (A, B, C), lambda bound: (1, None))
    assert running.renamed(kept, lambda ref: SWAP.get(ref, ref)) == renamed


def test_a_bound_is_arithmetic_over_parameters() -> None:
    resolver = Resolver({"entries": 4}, lambda cls: ())
    assert resolver.bound("2 * (entries + 1) // 3 - 1 % 2") == (2, "entries")
    assert resolver.bound(7) == (7, None)
