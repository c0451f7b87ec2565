"""Lockstep search of a protocol and its mutants."""

from __future__ import annotations

import pytest

from quorate.checker.core import Limits, Statistics
from quorate.checker.semantics import System
from quorate.checker.workflows.compare.lockstep import Lockstep
from quorate.models.mutants import MUTANTS


def divergences(mutant: str, *asymmetric: str) -> tuple[dict[str, int], Lockstep]:
    """Return the length of each divergence between a mutant and its original."""
    known = MUTANTS[mutant]
    base, candidate = (System(model(**known.parameters)) for model in (known.original, known.protocol))
    lockstep = Lockstep(base, candidate, asymmetric, Limits(), lambda statistics: None)
    assert lockstep.run() == ""
    return {
        title: len(lockstep.path_to(divergence.state)) for title, divergence in lockstep.divergences.items()
    }, lockstep


@pytest.mark.parametrize(
    ("mutant", "found"),
    [
        ("two-phase-commit-by-majority", {"commit": 5}),
        ("two-phase-commit-changes-its-mind", {"abort": 2}),
        ("raft-forgets-own-vote", {"crash": 2}),
    ],
)
def test_symmetry_preserves_divergence_lengths(mutant: str, found: dict[str, int]) -> None:
    merging, fewer = divergences(mutant)
    plain, all_of_them = divergences(mutant, "servers", "Manager", "Value")
    assert merging == plain == found
    assert fewer.merged
    assert not all_of_them.merged
    assert fewer.statistics.distinct < all_of_them.statistics.distinct


def test_reported_length_covers_only_fully_compared_levels() -> None:
    known = MUTANTS["two-phase-commit-by-majority"]
    observed = set()

    def on_progress(statistics: Statistics) -> None:
        observed.add((lockstep.length, "commit" in lockstep.divergences))

    lockstep = Lockstep(System(known.original()), System(known.protocol()), (), Limits(), on_progress)
    lockstep.run()
    assert {length for length, found in observed if found} == set(range(4, 11))
    assert {length for length, found in observed if not found} == set(range(5))
