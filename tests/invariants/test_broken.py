"""Each bundled property can be violated, and reports when it is vacuous."""

from __future__ import annotations

import pytest

import quorate.invariants
from quorate.checker import Verdict, check
from quorate.invariants import sequentially_consistent, serializable, strictly_linearizable
from quorate.models.language import Protocol
from quorate.models.mutants import MUTANTS

from ..support.recorded_clients import Anything
from ..tiers import thin
from .toys import DecreasingTerms, Disagreement, FutureTerms, NoDecision, UnproposedChoice, UnstableDecision


def mutant(name: str, **parameters: int) -> Protocol:
    return MUTANTS[name].protocol(**parameters)


class Unordered(Anything):
    invariants = (strictly_linearizable, sequentially_consistent, serializable)


HALF = mutant("raft-takes-half", servers=2, terms=1, requests=2, values=2)

BROKEN: list[tuple[str, Protocol, int]] = [
    ("single_leader_per_epoch", HALF, 2),
    ("single_leader_per_epoch_ever", HALF, 2),
    ("epoch_monotonic", mutant("raft-forgets-term", crashes=1), 2),
    ("epoch_monotonic", mutant("paxos-forgets-promise", acceptor_crashes=1), 3),
    ("vote_once", mutant("raft-forgets-vote", crashes=1), 2),
    ("log_matching", HALF, 4),
    ("log_terms", DecreasingTerms(), 3),
    ("log_terms", FutureTerms(), 1),
    ("leader_completeness", mutant("raft-votes-for-any-log", messages=3), 10),
    ("state_machine_safety", HALF, 4),
    ("committed_prefix_agreement", HALF, 4),
    ("committed_log_append_only", mutant("raft-always-truncates", terms=1, entries=2, requests=2, messages=3), 11),
    ("commit_monotonic", mutant("raft-lowers-commit", terms=1, messages=3), 11),
    ("leader_append_only", mutant("raft-leader-obeys", requests=2, messages=3), 10),
    ("match_monotonic", mutant("raft-lowers-match", terms=1, messages=3), 10),
    ("match_sound", mutant("raft-assumes-whole-log", messages=3), 7),
    ("agreement", mutant("paxos-forgets-ballot", ballots=1, proposer_crashes=1), 13),
    ("one_value_per_ballot", mutant("paxos-forgets-ballot", ballots=1, proposer_crashes=1), 11),
    ("learned_is_chosen", mutant("paxos-counts-each-accepted", ballots=1), 8),
    ("decisions_agree", Disagreement(), 2),
    ("decision_stable", UnstableDecision(), 2),
    ("validity", UnproposedChoice(), 2),
    ("linearizable", Anything(operations=1), 1),
    ("strictly_linearizable", Unordered(operations=1), 1),
    ("sequentially_consistent", Unordered(operations=1), 1),
    ("serializable", Unordered(operations=1), 1),
    ("monotonic_reads", Anything(operations=1), 1),
    ("read_your_writes", Anything(callers=1, operations=2), 3),
]


@thin(sample=5)
@pytest.mark.parametrize(
    ("name", "protocol", "steps"), BROKEN, ids=[f"{name}-{type(protocol).__name__}" for name, protocol, _ in BROKEN]
)
def test_property_is_violated_at_the_expected_depth(name: str, protocol: Protocol, steps: int) -> None:
    result = check(protocol, properties=[name], symmetry=True, exactly=True)
    assert result.verdict is Verdict.VIOLATED
    assert result.violation
    assert (result.violation.name, result.violation.length) == (name, steps)


def properties() -> set[str]:
    return {name for name in quorate.invariants.__all__ if name.islower()}


def test_every_property_has_a_violating_model() -> None:
    assert properties() <= {name for name, _, _ in BROKEN} | {mutant.breaks for mutant in MUTANTS.values()}


def test_every_property_has_a_witness_a_summary_and_a_source() -> None:
    for name in properties():
        function = getattr(quorate.invariants, name)
        summary, _, source = function.__doc__.partition("\n\n")
        assert hasattr(function, "__quorate_witness__")
        assert summary.endswith(".")
        assert "\n" not in summary
        assert source.strip()


def test_property_is_vacuous_if_nothing_is_decided() -> None:
    result = check(NoDecision(), exactly=True)
    inconclusive = dict.fromkeys(["decisions_agree", "decision_stable"], Verdict.INCONCLUSIVE)
    assert (result.verdict, result.properties) == (Verdict.INCONCLUSIVE, inconclusive)


def test_a_property_that_fails_is_not_vacuous() -> None:
    assert not check(UnstableDecision(), exactly=True).warnings
