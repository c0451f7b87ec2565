"""A Byzantine cluster grows with the bounds that a `@fits` method ties to it."""

import pytest

from quorate.checker import check_for
from quorate.checker.core.runs import Search, Walks
from quorate.checker.strategies.bounds import adjust
from quorate.models.language.memo import unchanging_models

from ..strategies.plans import bounds_of, plan
from ..tiers import thin

COUNCIL = """
@message
class Yes:
    pass

class Voter(Process):
    f: int = parameter("f")
    is_sure: bool = durable(False)

    @action
    def vote(self) -> None:
        self.broadcast(Yes(), to=Voter)

    @action
    def conclude(self) -> None:
        require(len(heard(self, Yes())) >= 2 * self.f + 1)
        self.is_sure = True

class Model(Protocol):
    voters: Cluster[Voter] = cluster(4)
    f: int = 1
    seats: int = 4
    taken: Annotated[int, Range(0, "seats")] = shared(0)
    network = MessageSet()
    faults = (Byzantine(at_most="f", of=Voter),)

    @action
    def sit(self) -> None:
        self.taken += 1

    @invariant
    def is_small(self) -> bool:
        return sum(voter.is_sure for voter in self.voters) <= 9

    @fits
    def suits(self) -> bool:
        return len(self.voters) <= self.seats
"""

TIE = "len(self.voters) <= self.seats"
DERIVED_F = "f: int = 1", 'f: int = derived("(voters - 1) // 3")'
RESILIENT = "return len(self.voters)", "return len(self.voters) > 3 * self.f and len(self.voters)"
FIVE_ARE_TOO_MANY = "<= 9", "<= 4"
THROUGH_DERIVED = (
    (TIE, "len(self.voters) < self.chairs"),
    ("    taken:", '    chairs: int = derived("seats + 1")\n    taken:'),
)
FROM_SOURCE = (
    ("seats: int = 4", 'rows: int = 2\n    seats: int = derived("2 * rows")'),
    (TIE, "self.f + 1 == self.rows"),
)


@pytest.fixture(autouse=True)
def _remember_as_a_check_does():
    with unchanging_models():
        yield


@thin("edits0-*", sample=4)
@pytest.mark.parametrize("faulty", [[], [DERIVED_F]], ids=["own", "derived"])
@pytest.mark.parametrize(
    ("edits", "seats"),
    [
        ([], 7),
        ([RESILIENT], 7),
        ([(TIE, "len(self.voters) == self.seats")], 7),
        ([(TIE, "len(self.voters) == 3 * self.f + 1 == self.seats")], 7),
        ([(TIE, "4 * self.f <= self.seats")], 8),
        ([(TIE, "len(self.voters) >= self.seats")], 4),
        (THROUGH_DERIVED, 7),
        (FROM_SOURCE, 6),
    ],
)
def test_the_cluster_grows_with_the_least_increase_of_its_tied_bound(faulty, edits, seats, build):
    protocol = build(COUNCIL, *faulty, *edits)()
    bounds = bounds_of(protocol)
    grown = adjust.increase(bounds, bounds.declared, "voters")
    assert (grown["voters"], grown["f"], grown["seats"]) == (7, 2, seats)
    assert any(isinstance(run, Walks) and run.parameters["f"] == 2 for run in plan(protocol).runs)


@pytest.mark.parametrize("tie", [TIE, "len(self.voters) == self.seats"])
def test_the_sizes_in_between_are_searched_and_walked(tie, build):
    runs = plan(build(COUNCIL, (TIE, tie))()).runs
    assert any(isinstance(run, Search) and run.parameters["voters"] == 5 for run in runs)
    assert {run.parameters["voters"] for run in runs if isinstance(run, Walks)} == {4, 5, 6, 7}


@pytest.mark.parametrize("tie", ["self.seats <= len(self.voters)", "self.seats <= 4 * self.f"])
def test_a_bound_that_the_cluster_holds_back_rises_once_it_has_grown(tie, build):
    runs = plan(build(COUNCIL, (TIE, tie))()).runs
    assert any(run.parameters["seats"] > 4 for run in runs if run.parameters["f"] == 2)


@pytest.mark.parametrize("faulty", [[], [DERIVED_F]], ids=["own", "derived"])
@pytest.mark.parametrize(
    ("edits", "is_unclaimed"),
    [([], True), ([(TIE, "len(self.voters) + self.f <= self.seats + 1")], True), ([RESILIENT], False)],
)
def test_a_tie_alone_does_not_claim_a_size_in_between(faulty, edits, is_unclaimed, build):
    bounds = bounds_of(build(COUNCIL, *faulty, *edits)())
    padded = adjust.pad(bounds, bounds.declared, "voters", 5)
    assert (padded["voters"], bounds.byzantine["voters"].is_unclaimed(bounds.declared, padded)) == (5, is_unclaimed)


@pytest.mark.slow
@pytest.mark.parametrize(("edits", "voters"), [([], 7), ([DERIVED_F], 7), ([RESILIENT], 5)])
def test_a_default_check_finds_a_bug_of_a_larger_cluster(edits, voters, build):
    result = check_for(build(COUNCIL, FIVE_ARE_TOO_MANY, *edits)())
    assert result.verdict == "violated"
    assert voters <= result.parameters["voters"] <= result.parameters["seats"]


@pytest.mark.slow
@pytest.mark.parametrize("faulty", [[], [DERIVED_F], [RESILIENT]], ids=["own", "derived", "resilient"])
@pytest.mark.parametrize("seats", ["seats: int = design_limit(4)", "seats: Annotated[int, Range(1, 4)] = 4"])
def test_a_pass_says_that_the_cluster_could_not_grow(faulty, seats, build):
    guarded = "self.taken += 1", "require(self.taken < 4); self.taken += 1"
    result = check_for(build(COUNCIL, FIVE_ARE_TOO_MANY, guarded, ("seats: int = 4", seats), *faulty)())
    assert (result.verdict, result.coverage.complete) == ("holds", False)
    assert "voters" in result.coverage.reasons
