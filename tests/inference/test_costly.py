"""The proof of a model with very large formulas ends at its first counterexample, unless the user asks for more."""

import pytest

from quorate.checker import prove
from quorate.checker.core.results.proof import Answer, ProofOutcome
from quorate.checker.engines.symbolic import prove as prover
from quorate.checker.engines.symbolic.deadline import Work
from quorate.checker.pipeline.proving.search import RaisedSearch, ViolationSearch
from quorate.models.language import Protocol, action, invariant, require, shared
from quorate.models.language.diagnostics import Code


class Relay(Protocol):
    is_armed: bool = shared(False)
    is_primed: bool = shared(False)
    has_fired: bool = shared(False)

    @action
    def fire(self) -> None:
        require(self.is_primed)
        self.has_fired = True

    @action
    def arm(self) -> None:
        self.is_armed = True

    @action
    def prime(self) -> None:
        require(self.is_armed)
        self.is_primed = True

    @invariant
    def fires_only_if_armed(self) -> bool:
        return self.is_armed or not self.has_fired


class Inductive(Relay):
    def fire(self) -> None:
        require(self.is_armed)
        super().fire()


class PrimesUnarmed(Relay):
    def prime(self) -> None:
        self.is_primed = True


@pytest.fixture(autouse=True)
def costly(monkeypatch):
    monkeypatch.setattr(prover, "COSTLY_ENCODING", Work(0.0))


def has_given_up(proof):
    return any(warning.code is Code.INFERENCE_FAILED and "--infer" in warning for warning in proof.warnings)


def test_it_ends_at_the_first_counterexample_and_names_what_it_left_out():
    proof = prove(Relay(), jobs=1)
    answers = {outcome.obligation.action: outcome.answer for outcome in proof.outcomes}
    assert proof.outcome is ProofOutcome.NOT_PROVED
    assert answers == {"": Answer.PROVED, "fire": Answer.NOT_INDUCTIVE, "arm": Answer.UNKNOWN, "prime": Answer.UNKNOWN}
    assert has_given_up(proof)


@pytest.mark.parametrize("more", [{"infer": True}, {"time_limit": 600}], ids=str)
def test_inference_runs_on_request(more):
    proof = prove(Relay(), **more)
    assert (proof.outcome, has_given_up(proof)) == (ProofOutcome.PROVED, False)


def test_an_inductive_invariant_is_proved():
    assert prove(Inductive()).outcome is ProofOutcome.PROVED


def test_a_bug_is_found():
    proof = prove(PrimesUnarmed())
    assert (proof.outcome, has_given_up(proof)) == (ProofOutcome.VIOLATED, False)


def test_a_bug_that_only_the_default_check_reaches_is_found(monkeypatch):
    violation = prove(PrimesUnarmed()).violation
    monkeypatch.setattr(ViolationSearch, "_surveys", (None, True))
    monkeypatch.setattr(ViolationSearch, "above", lambda *_, **__: RaisedSearch(None, (), ()))
    assert prove(PrimesUnarmed()).outcome is ProofOutcome.NOT_PROVED
    monkeypatch.setattr(ViolationSearch, "as_default_check", lambda _: violation)
    assert prove(PrimesUnarmed()).outcome is ProofOutcome.VIOLATED
