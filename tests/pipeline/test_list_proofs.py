"""Proofs of models that filter, count and search, and the fallback if those encodings give no proof."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker import ProofOutcome, prove
from quorate.checker.engines.symbolic import prove as symbolic_prove
from quorate.checker.engines.symbolic.prove import Prover
from quorate.checker.pipeline.proving import repairs
from quorate.checker.pipeline.proving.search import ViolationSearch
from quorate.models.language import (
    AtMost,
    Cluster,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    default_proof,
    durable,
    ghost,
    history,
    invariant,
    lemma,
    require,
    shared,
    step_invariant,
)
from quorate.models.language.diagnostics import Code

from ..tiers import thin

Term = Annotated[int, Range(0, "terms")]


class Journal(Protocol):
    terms: int = 2
    entries: int = 2
    term: Term = shared(0)
    log: Annotated[list[Term], AtMost("entries")] = shared([])

    @action
    def advance(self) -> None:
        self.term += 1

    @action
    def write(self) -> None:
        self.log.append(self.term)

    @action
    def undo(self, term: Term) -> None:
        self.log = self.up_to(term)
        self.term = term

    def up_to(self, term: int) -> list[Term]:
        return [entry for entry in self.log if entry <= term]

    @invariant
    def nothing_is_ahead(self) -> bool:
        return all(entry <= self.term for entry in self.log)


class CutsAtTheFirst(Journal):
    def up_to(self, term: int) -> list[Term]:
        return self.log[: next((i for i in range(len(self.log)) if self.log[i] > term), len(self.log))]


class CutsInALoop(Journal):
    def up_to(self, term: int) -> list[Term]:
        for index, entry in enumerate(self.log):
            if entry <= term:
                continue
            return self.log[:index]
        return self.log[:]


class CutsAfterTheLast(Journal):
    def up_to(self, term: int) -> list[Term]:
        for index in range(len(self.log) - 1, -1, -1):
            if self.log[index] <= term:
                return self.log[: index + 1]
        return []

    @lemma
    def terms_rise(self) -> bool:
        return all(self.log[i] <= self.log[j] for j in range(len(self.log)) for i in range(j))


class Lowers(Journal):
    def up_to(self, term: int) -> list[Term]:
        return [min(entry, term) for entry in self.log]


@thin(sample=2)
@pytest.mark.parametrize("model", [Journal, CutsAtTheFirst, CutsInALoop, CutsAfterTheLast, Lowers])
def test_each_spelling_is_proved_for_a_log_of_any_length(model):
    proof = prove(model(), jobs=1, infer=False)
    assert proof.outcome is ProofOutcome.PROVED
    assert set(proof.unbounded) == {"terms", "entries"}
    assert not proof.warnings


class SparesTheFifth(Journal):
    def up_to(self, term: int) -> list[Term]:
        return [entry for index, entry in enumerate(self.log) if entry <= term or index == 4]


def test_a_bug_above_the_bound_is_not_hidden_by_the_fallback():
    proof = prove(SparesTheFifth(), jobs=1, infer=False)
    assert proof.outcome is ProofOutcome.VIOLATED
    assert proof.violation.takes["entries"] >= 5


class Sizes(Protocol):
    """Within a bound, the invariant is inductive by cases. Without, the two filters would need an induction."""

    entries: int = 2
    log: Annotated[list[bool], AtMost("entries")] = shared([])

    @action
    def write(self, value: bool) -> None:
        self.log.append(value)

    @invariant
    def parts_add_up(self) -> bool:
        return len([x for x in self.log if x]) + len([x for x in self.log if not x]) == len(self.log)


class SizesOfSteps(Sizes):
    @invariant
    def parts_add_up(self) -> bool:
        return True

    @step_invariant
    def parts_grow(self, after: SizesOfSteps) -> bool:
        return len([x for x in after.log if x]) + len([x for x in after.log if not x]) == len(self.log) + 1


class SizesBesideSorting(Sizes):
    """No property reads the ghost field, so its method is no obstacle to the induction."""

    lowest: bool = ghost(False)

    @history
    def watch(self, before: SizesBesideSorting) -> None:
        self.lowest = bool(self.log) and sorted(self.log)[0]


@default_proof("has_a_length", unbounded=["entries"])
class SizesAsPremise(Sizes):
    @invariant
    def has_a_length(self) -> bool:
        return len(self.log) >= 0


@thin("SizesOfSteps-*")
@pytest.mark.parametrize(
    ("model", "options"),
    [
        (Sizes, {}),
        (SizesOfSteps, {}),
        (SizesBesideSorting, {}),
        (SizesAsPremise, {"lemmas": ["parts_add_up"]}),
    ],
)
def test_the_proof_within_the_bound_stands_if_the_wider_one_fails(model, options):
    proof = prove(model(), jobs=1, infer=False, time_limit=1, **options)
    assert (proof.outcome, proof.unbounded) == (ProofOutcome.PROVED, ())
    (warning,) = proof.warnings
    assert (warning.code, warning.subject) == (Code.BOUND_KEPT, "entries")
    assert "no proof was found; to lift it, write the lemmas that `--unbounded entries` asks for" in warning


class Reports(Protocol):
    """The filter is never empty, but no lemma says so. The invariant does not need its result."""

    entries: int = 2
    log: Annotated[list[bool], AtMost("entries")] = shared([])
    has_success: bool = shared(False)
    report: bool = shared(False)

    @action
    def write(self, value: bool) -> None:
        self.log.append(value)
        self.has_success = self.has_success or value

    @action
    def summarize(self) -> None:
        require(self.has_success)
        self.report = [entry for entry in self.log if entry][-1]

    @invariant
    def success_needs_an_entry(self) -> bool:
        return len(self.log) > 0 or not self.has_success


class AlsoSorts(Reports):
    view: Annotated[list[bool], AtMost("entries")] = shared([])

    @action
    def sort(self) -> None:
        self.view = sorted(self.log)


@thin("AlsoSorts-*")
@pytest.mark.parametrize(("model", "omitted"), [(Reports, 1), (AlsoSorts, 2)])
def test_code_that_may_fail_is_still_omitted(model, omitted):
    proof = prove(model(), jobs=1, infer=False)
    assert (proof.outcome, proof.unbounded) == (ProofOutcome.PROVED, ("entries",))
    assert len(proof.omitted) == omitted


class ReportsWithLemma(Reports):
    @lemma
    def success_is_in_the_log(self) -> bool:
        return any(self.log) or not self.has_success


def test_with_a_lemma_nothing_is_omitted():
    proof = prove(ReportsWithLemma(), jobs=1, infer=False)
    assert (proof.outcome, proof.unbounded, proof.omitted) == (ProofOutcome.PROVED, ("entries",), ())


class Unordered(CutsAfterTheLast):
    @lemma
    def terms_rise(self) -> bool:
        return True


def test_if_both_fail_the_counterexample_is_that_of_the_wider_attempt():
    proof = prove(Unordered(), jobs=1, infer=False)
    assert (proof.outcome, set(proof.unbounded)) == (ProofOutcome.NOT_PROVED, {"terms", "entries"})
    assert proof.failures[0].trace


class Counter(Protocol):
    terms: int = 2
    low: Term = shared(0)
    middle: Term = shared(0)
    high: Term = shared(0)

    @action
    def step(self) -> None:
        self.low = self.middle
        self.middle = self.high
        self.high += sum(1 for _ in range(1))

    @invariant
    def is_ordered(self) -> bool:
        return self.low <= self.high


def test_a_model_without_such_code_is_attempted_once(monkeypatch):
    options = []
    attempt = Prover.prove

    def record(prover, *arguments):
        options.append(prover.options)
        return attempt(prover, *arguments)

    monkeypatch.setattr(Prover, "prove", record)
    assert prove(Counter(), jobs=1, infer=False).outcome is ProofOutcome.NOT_PROVED
    assert [each.lists for each in options] == [True]


class Voter(Process):
    choice: bool | None = durable(None)

    @action
    def vote(self, choice: bool) -> None:
        require(self.choice is None)
        self.choice = choice


class Poll(Protocol):
    voters: Cluster[Voter] = cluster(3)

    def wins(self, choice: bool) -> bool:
        return sum(voter.choice == choice for voter in self.voters) > len(self.voters) // 2

    @invariant
    def one_winner(self) -> bool:
        return not (self.wins(True) and self.wins(False))


class TwoVotesWin(Poll):
    def wins(self, choice: bool) -> bool:
        return len([voter for voter in self.voters if voter.choice == choice]) >= 2


def test_a_count_of_processes_is_a_majority_at_any_size_only_if_it_says_so():
    assert prove(Poll(), any=["voters"], jobs=1, infer=False).outcome is ProofOutcome.PROVED
    assert prove(TwoVotesWin(), jobs=1, infer=False).outcome is ProofOutcome.PROVED
    assert prove(TwoVotesWin(), any=["voters"], jobs=1, infer=False).violation.takes == {"voters": 4}


def test_the_fallback_does_not_repeat_the_default_check(monkeypatch):
    inferences = set()
    long_walks = []
    monkeypatch.setattr(repairs, "infer_lemmas", lambda *arguments, lists, **options: inferences.add(lists))
    monkeypatch.setattr(ViolationSearch, "_surveys", (None, False))  # a small model gets no default check
    monkeypatch.setattr(ViolationSearch, "_explore", lambda search, walks_far: long_walks.append(walks_far))
    assert prove(Unordered(), jobs=1, infer=True).outcome is ProofOutcome.NOT_PROVED
    assert inferences == {True, False}
    assert long_walks.count(True) == 1


class Crossing(Counter):
    @lemma
    def low_stays_low(self) -> bool:
        return self.low <= 1

    @lemma
    def low_is_near_middle(self) -> bool:
        return self.middle <= self.low + 1


def test_a_large_proof_without_inference_shows_its_first_counterexample_at_once(monkeypatch):
    monkeypatch.setattr(symbolic_prove, "LARGE_PROOF", 1)
    events = []
    proof = prove(
        Crossing(),
        jobs=1,
        infer=False,
        news=events.append,
        progress=lambda done, total, obligation: events.append(done),
    )
    assert len(proof.failures) > 1
    (trace,) = [event for event in events if not isinstance(event, int)]
    assert trace is proof.failures[0].trace
    assert isinstance(events[events.index(trace) + 1], int)  # an obligation follows


class NeedsCompany(Poll):
    @invariant
    def one_winner(self) -> bool:
        return sum(voter.choice is not None for voter in self.voters) >= 2 or not self.wins(True)


def test_a_violation_in_a_smaller_cluster_refutes_a_proof_for_any_size():
    assert prove(NeedsCompany(), jobs=1, infer=False).outcome is ProofOutcome.PROVED
    violation = prove(NeedsCompany(), any=["voters"], jobs=1, infer=False).violation
    assert violation.trace.system.protocol.parameters["voters"] == 1
