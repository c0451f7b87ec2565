"""One small check on each engine, which passes a correct model and finds a bug in a broken one."""

import pytest

from quorate.checker import Answer, Scale, bmc, check, prove, simulate
from quorate.models.mutants import MUTANTS
from quorate.models.paxos import Paxos
from quorate.models.raft import Raft
from quorate.models.two_phase_commit import TwoPhaseCommit

from ..external.nodes import ALWAYS_YES, election
from ..native.interned.forcing import tuned
from ..zoo import agreement

BUG = MUTANTS["two-phase-commit-by-majority"]
SEARCHES = {
    "reference": {"engine": "reference"},
    "packed": {"engine": "native"},
    "sharded": {"scale": Scale(shards=2)},
}


@pytest.mark.parametrize("options", SEARCHES.values(), ids=SEARCHES)
def test_search(options):
    result = check(TwoPhaseCommit(managers=3), exactly=True, **options)
    assert (result.verdict, result.distinct_states, result.generated_states) == ("holds", 288, 1146)
    assert check(BUG.instance(), properties=[BUG.breaks], exactly=True, **options).violation.length == BUG.length


def test_search_on_interned_states():
    with tuned() as searches:
        assert agreement.check(Raft(servers=2, terms=1)).verdict == "holds"
        bug = MUTANTS["raft-forgets-vote"]
        assert check(bug.instance(), properties=[bug.breaks], exactly=True).violation.length == bug.length
    assert set(searches) == {"interned"}


def test_search_of_an_unbounded_network():
    result = check(Paxos(ballots=1), any_messages=True, engine="native", exactly=True)
    assert (result.verdict, result.any_messages) == ("holds", True)
    bug = MUTANTS["paxos-promises-anything"]
    assert check(bug.instance(), properties=[bug.breaks], any_messages=True, exactly=True).violation.name == bug.breaks


def test_random_walks():
    assert not simulate(TwoPhaseCommit(managers=3), walks=1000, steps=20).violations
    assert simulate(BUG.instance(), properties=[BUG.breaks], walks=1000, steps=20).violation.name == BUG.breaks


def test_bounded_model_checking():
    assert not bmc(BUG.instance(), BUG.length - 1, properties=[BUG.breaks]).violations
    assert bmc(BUG.instance(), BUG.length, properties=[BUG.breaks]).violation.length == BUG.length


def test_proof():
    assert prove(TwoPhaseCommit(), ["consistent"], jobs=1).answer is Answer.PROVED
    assert prove(BUG.instance(), ["consistent"], jobs=1).answer is Answer.NOT_INDUCTIVE


def test_real_code():
    assert check(election(), threads=1, exactly=True).verdict == "holds"
    assert check(election(ALWAYS_YES), threads=1, exactly=True).violation.name == "one_winner"
