"""Every property has a mutant that breaks it, and each negative control holds."""

from __future__ import annotations

import pytest

from quorate.checker import Verdict, check
from quorate.checker.loading.bundled import BundledModel, everything
from quorate.checker.semantics import PropertyEvaluator, System
from quorate.models.language import Protocol
from quorate.models.mutants import MUTANTS, Mutant

from ..tiers import thin

BREAKING = [m for m in MUTANTS.values() if m.breaks]
CONTROLS = [m for m in MUTANTS.values() if not m.breaks]


def parameters(mutants: list[Mutant]) -> list[object]:
    return [pytest.param(m, id=m.name) for m in mutants]


def test_mutants_have_a_length_source_and_summary() -> None:
    assert len(BREAKING) >= 10
    assert all(m.length is not None for m in BREAKING)
    assert all(m.source and m.summary.endswith(".") for m in MUTANTS.values())


EXCLUDED_MODELS = ("quorate.models.classic", "quorate.models.toys")
SOUND = [found for found in everything() if not found.model.__module__.startswith(EXCLUDED_MODELS)]


def family(protocol: type[Protocol]) -> str:
    """Return the subpackage or top-level module of `models` that defines the protocol."""
    return ".".join(protocol.__module__.split(".")[:3])


@pytest.mark.parametrize("bundled", SOUND, ids=lambda bundled: bundled.name)
def test_every_property_of_a_protocol_has_a_mutant_that_breaks_it(bundled: BundledModel) -> None:
    """The mutant may belong to any protocol of the same family."""
    related = [mutant for mutant in BREAKING if family(mutant.original) == family(bundled.model)]
    assert {p.name for p in PropertyEvaluator(System(bundled.model())).properties} <= {m.breaks for m in related}


# Controls with the same state count as the original. In order: one peer's vote already decides; a single read has no
# earlier round; a connection carries only the promised epoch; one follower completes a quorum.
SAME_STATE_COUNT = {
    "raft-counts-each-vote-of-three",
    "raft-counts-earlier-round-of-one-read",
    "zab-trusts-new-leader",
    "zab-proposes-epoch-at-once",
}


@thin(sample=1)
@pytest.mark.parametrize("mutant", parameters(CONTROLS))
def test_negative_control_holds_and_changes_the_state_space(mutant: Mutant) -> None:
    unchanged = check(mutant.original(**mutant.parameters), symmetry=True, exactly=True)
    changed = check(mutant.instance(), symmetry=True, exactly=True)
    assert changed.verdict is unchanged.verdict is Verdict.HOLDS
    assert (changed.distinct_states == unchanged.distinct_states) == (mutant.name in SAME_STATE_COUNT)


SMALL = [
    "paxos-counts-each-accepted",
    "paxos-rounds-down",
    "raft-clears-vote",
    "raft-forgets-term",
    "raft-forgets-vote",
    "raft-leads-on",
    "raft-takes-half-of-two",
    "raft-votes-for-any-log",
]


@thin(sample=1)
@pytest.mark.parametrize("name", SMALL)
def test_symmetry_changes_neither_verdict_nor_length(name: str) -> None:
    mutant = MUTANTS[name]
    result = check(mutant.instance(), properties=[mutant.breaks or ""], exactly=True)
    assert result.violation
    assert (result.violation.name, result.violation.length) == (mutant.breaks, mutant.length)


def test_a_step_invariant_over_pairs_is_explained_by_a_pair() -> None:
    result = check(MUTANTS["raft-forgets-vote"].instance(), properties=["vote_once"], exactly=True)
    assert result.violation
    (reason,) = result.violation.trace.why
    assert reason.expression == "new.vote() == old.vote()"
    assert [name for name, _ in reason.bindings] == ["old", "new"]
