"""The bundled refinements add no states, and find the bugs of the mutants by themselves."""

import pytest

from quorate.checker import check
from quorate.checker.core import Verdict
from quorate.models.language.protocol import substituted_processes
from quorate.models.language.refinement import refinements_of
from quorate.models.mutants import MUTANTS
from quorate.models.refinements.paxos import RefinedPaxos
from quorate.models.refinements.paxos_sets import RefinedPaxosSets
from quorate.models.refinements.raft import RefinedRaft
from quorate.models.refinements.two_phase_commit import RefinedTwoPhaseCommit
from quorate.models.refinements.voting import RefinedVoting
from quorate.models.refinements.zab import RefinedZab

from ..tiers import thin


@thin(sample=1)
@pytest.mark.parametrize(
    ("model", "counts"),
    [(RefinedTwoPhaseCommit(managers=3), (288, 1_146, 11)), (RefinedVoting(ballots=3), (6_752, 41_017, 16))],
)
def test_the_counts_are_those_that_tlc_publishes(model, counts):
    result = check(model, exactly=True)
    assert (result.verdict, result.warnings) == (Verdict.HOLDS, ())
    assert (result.distinct_states, result.generated_states, result.depth) == counts


@thin(sample=1)
@pytest.mark.parametrize(
    ("refined", "parameters"),
    [(RefinedPaxos, {}), (RefinedPaxosSets, {}), (RefinedRaft, {"crashes": 1}), (RefinedZab, {"crashes": 1})],
)
def test_a_refinement_holds_with_the_states_and_the_symmetry_of_the_original(refined, parameters):
    (original,), (name,) = refined.__bases__, refinements_of(refined)
    plain, result = (
        check(original(**parameters), symmetry=True, exactly=True),
        check(refined(**parameters), symmetry=True, exactly=True),
    )
    assert (result.properties[name], result.warnings) == (Verdict.HOLDS, plain.warnings)
    assert (result.distinct_states, result.symmetry) == (plain.distinct_states, plain.symmetry)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("refined", "name", "guard"),
    [
        (RefinedTwoPhaseCommit, "two-phase-commit-by-majority", "require(self.local[rm] is Local.PREPARED)"),
        (RefinedPaxosSets, "paxos-sets-proposes-anything", "require(self.shows_safe_at("),
        (RefinedRaft, "raft-commits-whole-log", "but after learn(node="),
        (RefinedZab, "zab-keeps-history", "no action is named for this step"),
    ],
)
def test_a_refinement_alone_finds_a_known_bug(refined, name, guard):
    mutant = MUTANTS[name]
    if processes := substituted_processes(mutant.protocol):
        model = refined.with_process(*processes)
    else:
        model = type(refined.__name__, (refined, mutant.protocol), {"__module__": refined.__module__})
    result = check(model(**mutant.parameters), properties=list(refinements_of(refined)), symmetry=True, exactly=True)
    assert guard in result.violation.trace.why[0].sentence
