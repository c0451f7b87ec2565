"""The invariants, scope and outcome of a proof."""

from __future__ import annotations

from dataclasses import replace
from types import SimpleNamespace
from typing import Annotated, Any

import pytest

from quorate.checker import Answer, ModelFailed, Proof, ProofOutcome, check, prove
from quorate.checker.loading.model import ModelSpec
from quorate.checker.pipeline.proving import repairs
from quorate.checker.pipeline.proving import search as proof_search
from quorate.checker.pipeline.proving.goal import ProofModel, choose_goal
from quorate.checker.pipeline.proving.inference import Inferred
from quorate.checker.pipeline.proving.request import ProofRequest
from quorate.checker.pipeline.proving.scope import Scopes, disabled_faults, fixed_limits, without_presets
from quorate.models.language import (
    Bag,
    Crash,
    Faults,
    Invariants,
    LostDisk,
    Network,
    Protocol,
    Range,
    action,
    constraint,
    default_proof,
    derived,
    durable,
    ghost,
    history,
    invariant,
    lemma,
    proof_of,
    require,
    shared,
    with_lemmas,
)
from quorate.models.language.protocol import explicit_parameters
from quorate.traces import verify

from ..language.errors import mentions, raises_code
from ..tiers import thin
from .proof_models import Careless, Counted, Crowded, Declared, Fencing, Forgetful, Late, Store, Token

__all__ = ["Asserting", "Checked", "Raising"]

SAFE = ("had_a_lease",)


def proof(protocol: Protocol, invariants: tuple[str, ...] | None = None, **options: Any) -> Proof:
    """Return a proof without the warnings about the changes that `proof_models` keeps for other tests."""
    found = prove(protocol, invariants, **{"jobs": 1, "infer": False, "time_limit": 600, **options})
    return replace(found, warnings=tuple(each for each in found.warnings if "is in no cluster" not in each))


def test_a_proof_warns_of_a_change_that_is_in_no_cluster() -> None:
    assert "Late is in no cluster, so its code never runs" in prove(Declared(), jobs=1, infer=False).warnings


class Tolerant(Fencing):
    """Budgets that must not be lifted: one states what the protocol tolerates, and one is not promised."""

    minority: int = derived("stores")
    disks: int = 0
    duplicates: int = 0
    faults: Faults = (Crash(times="minority", stays_down=True), LostDisk(times="disks"), Crash(times=2))
    network: Network = Bag(duplicates="duplicates", copies=1, capacity=4)

    @constraint
    def early(self) -> bool:
        return all(s.granted < 9 for s in self.stores)


@pytest.mark.parametrize(
    ("protocol", "options", "lifted"),
    [
        (Fencing(), {}, {"leases", "crashes"}),
        (Fencing(), {"invariants": SAFE}, {"crashes"}),
        (Fencing(leases=1), {}, {"crashes"}),
        (Declared(), {"invariants": ("natural",)}, {"leases", "crashes"}),
        (Declared(leases=1, crashes=0), {}, set()),
        (Declared(leases=1, crashes=0), {"unbounded": ("leases",)}, {"leases"}),
        (Tolerant(), {}, {"leases", "duplicates"}),
    ],
)
def test_only_bounds_that_the_user_did_not_set_are_lifted(protocol, options, lifted) -> None:
    assert set(Scopes(ProofModel.compile(protocol), ProofRequest(**options)).widest) == lifted


def test_literal_bounds_and_disabled_faults_are_described() -> None:
    model = ProofModel.compile(Tolerant())
    literal = ["Crash(times=2)", "Bag(capacity=4)", "Bag(copies=1)", "@constraint early"]
    assert list(fixed_limits(model.program, ())) == literal
    assert "Bag(copies=1)" not in fixed_limits(model.program, ["duplicates"])
    assert list(disabled_faults(model, ())) == ["no lost disk (disks=0)", "no duplicate (duplicates=0)"]
    assert list(disabled_faults(model, ["disks", "duplicates"])) == []


def test_the_presets_of_a_mutant_are_not_the_users_bounds() -> None:
    spec = ModelSpec("mutant:any", (), None, {"crashes": "1"})
    assert explicit_parameters(without_presets(Fencing(stores=2, leases=2, crashes=1), spec)) == {"stores", "crashes"}


def test_the_default_proof_uses_its_proof_class_and_lifts_its_bounds() -> None:
    found = proof(Declared())
    assert (found.outcome, found.invariants, found.lemmas) == (ProofOutcome.PROVED, SAFE, ("sees_granted_tokens",))
    assert (found.unbounded, found.bounds, found.disabled, found.warnings) == (
        ("leases", "crashes"),
        ("stores=1",),
        (),
        (),
    )


def test_invariants_default_to_all_and_bring_only_their_own_proof_classes() -> None:
    assert choose_goal(Fencing(), ProofRequest()).invariants == ("had_a_lease", "natural")
    assert choose_goal(Declared(), ProofRequest(invariants=("natural",))).extended.lemmas == []
    assert choose_goal(Declared(), ProofRequest(lemmas=())).extended.lemmas == []
    named = ProofRequest(invariants=("natural",), houdini=("sees_granted_tokens",))
    assert choose_goal(Declared(), named).extended.lemmas == ["sees_granted_tokens"]


def is_low(p: Fencing) -> bool:
    return all(s.seen < 9 for s in p.stores)


@default_proof("is_low", "natural")
class Listed(Fencing):
    invariants: Invariants = (is_low,)


class Reduced(Listed):
    invariants: Invariants = ()


@default_proof("is_low")
class OnlyListed(Listed):
    pass


class Emptied(OnlyListed):
    invariants: Invariants = ()


def test_a_dropped_invariant_of_the_default_proof_is_reported() -> None:
    goal = choose_goal(Reduced(), ProofRequest())
    assert (goal.invariants, mentions(*goal.notes, "is_low")) == (("natural",), True)
    with raises_code("no-property", "is_low"):
        proof(Emptied())


class Clashing(Declared):
    def highest(self) -> bool:
        return all(s.seen <= s.granted for s in self.stores)

    @lemma
    def own(self) -> bool:
        return self.highest()


def test_a_proof_class_that_does_not_fit_a_subclass_is_left_out() -> None:
    goal = choose_goal(Clashing(), ProofRequest())
    assert (goal.extended.lemmas, mentions(*goal.notes, "Leases", "highest")) == (["own"], True)


class Typo(Fencing):
    pass


@proof_of("natural")
class TypoProof(Typo):
    @lemma
    def wrong(self) -> bool:
        return self.missing


def test_a_proof_class_with_its_own_error_is_rejected() -> None:
    with raises_code("unknown-attribute", "missing"):
        proof(Typo())


@pytest.mark.parametrize("invariants", [None, SAFE], ids=["None", "named"])
@pytest.mark.parametrize(
    ("process", "needed"), [(Forgetful, {"crashes": 1}), (Late, {"leases": 3})], ids=["Forgetful", "Late"]
)
def test_a_bug_beyond_the_default_bounds_is_violated(process, needed, invariants) -> None:
    model = Declared.with_process(process)
    found = proof(model(), invariants)
    assert (found.outcome, found.answer, found.violation.name) == (ProofOutcome.VIOLATED, Answer.NOT_INDUCTIVE, *SAFE)
    trace = found.violation.trace
    verify(trace)
    assert type(trace.system.protocol) is model
    assert not trace.from_anywhere
    assert found.violation.takes == needed


def test_the_users_bounds_hold_for_the_proof_and_the_search() -> None:
    found = proof(Declared.with_process(Forgetful)(crashes=0))
    assert (found.outcome, found.disabled) == (ProofOutcome.PROVED, ("no crash (crashes=0)",))
    assert found.bounds == ("stores=1", "crashes=0")
    assert proof(Declared.with_process(Forgetful)(crashes=0), lemmas=()).outcome is ProofOutcome.NOT_PROVED


@pytest.mark.slow
def test_the_native_search_raises_only_the_lifted_bounds(monkeypatch: pytest.MonkeyPatch) -> None:
    def survey(problem, *budget, real=proof_search.survey, **options):
        return real(problem, *budget, **options) if budget else SimpleNamespace(finding=None, exhaustive=False)

    monkeypatch.setattr(proof_search, "survey", survey)
    model = Declared.with_process(Forgetful)
    assert proof(model()).violation.takes == {"crashes": 1}
    assert proof(model(leases=1, crashes=1)).violation.length == 4
    assert proof(model(crashes=0), lemmas=()).outcome is ProofOutcome.NOT_PROVED


def test_weak_lemmas_are_not_a_violation() -> None:
    found = proof(Fencing())
    assert (found.outcome, found.answer, found.violation) == (ProofOutcome.NOT_PROVED, Answer.NOT_INDUCTIVE, None)
    assert found.failure.trace.from_anywhere
    assert set(found.unbounded) == {"leases", "crashes"}


class OwnLemma(Declared.with_process(Careless)):
    @lemma
    def own(self) -> bool:
        return all(s.written <= s.granted for s in self.stores)


def test_inherited_lemmas_do_not_break_the_proof_of_a_subclass() -> None:
    found = proof(OwnLemma())
    assert (found.outcome, found.lemmas, len(found.warnings)) == (ProofOutcome.PROVED, ("own",), 1)


def test_a_bound_that_cannot_be_encoded_is_kept_and_still_searched() -> None:
    found = proof(Counted())
    assert (found.outcome, found.unbounded, found.bounds) == (ProofOutcome.PROVED, ("rounds",), ("slots=1",))
    assert mentions(*found.warnings, "slots", "proof_models.py")
    assert proof(Crowded()).violation.takes["slots"] == 2
    assert proof(Crowded(slots=1))
    with raises_code("no-symbolic-meaning"):
        proof(Counted(), unbounded=["slots"])


@default_proof("natural")
class OnlyNatural(Fencing):
    pass


class OnlyFails(OnlyNatural):
    @invariant
    def had_a_lease(self) -> bool:
        return all(s.written <= self.leases for s in self.stores)


class Checked(Store):
    broken: bool = durable(False)

    @action
    def audit(self) -> None:
        assert not self.broken


class Asserting(Forgetful):
    @action
    def audit(self) -> None:
        assert self.seen <= self.granted


class Raising(Forgetful):
    @action
    def audit(self) -> None:
        require((True, True)[2 if self.seen > self.granted else 0])


def test_open_execution_obligations_narrow_the_scope_unless_a_failure_is_real() -> None:
    found = proof(Fencing.with_process(Checked)(), ("natural",))
    assert (found.outcome, found.unbounded, found.disabled) == (ProofOutcome.PROVED, (), ("no crash (crashes=0)",))
    assert mentions(*found.warnings, "crashes", "audit")
    assert proof(Fencing.with_process(Asserting)(), ("natural",)).violation.kind == "assertion"
    assert proof(Fencing.with_process(Raising)(), ("natural",)).outcome is ProofOutcome.NOT_PROVED
    assert proof(OnlyNatural.with_process(Raising)(leases=1)).violation.name == "had_a_lease"  # it fails first
    with pytest.raises(ModelFailed):
        proof(OnlyFails.with_process(Raising)(leases=1))


class Climbs(Protocol):
    leases: int = 3
    marks: int = 1
    count: Token = shared(0)

    @action
    def up(self) -> None:
        self.count += 1

    @invariant
    def low(self) -> bool:
        return self.count < 3


@proof_of("low")
class Truncates(Climbs):
    """The bound of the ghost field prunes every step that leads to the violation."""

    copy: Annotated[int, Range(0, "marks")] = ghost(0)

    @history
    def remember(self, before: Climbs) -> None:
        self.copy = self.count

    @lemma
    def copied(self) -> bool:
        return self.copy == self.count


def test_the_bound_of_a_ghost_field_does_not_hide_a_violation() -> None:
    assert check(Truncates(leases=3), engine="reference", exactly=True).violation is None
    assert proof(Climbs(leases=3, marks=1)).outcome is ProofOutcome.VIOLATED


@thin("Fencing-options0-*", "Fencing-options1-*")
@pytest.mark.parametrize(
    ("model", "options", "expected"),
    [
        (Fencing, {}, [()]),
        (Fencing, {"invariants": SAFE}, []),
        (Fencing, {"invariants": SAFE, "lemmas": (), "infer": True}, [()]),
        (Declared.with_process(Careless), {"invariants": SAFE}, [("sees_granted_tokens",)]),
        (Declared.with_process(Forgetful), {"infer": True}, []),
        (Fencing, {"lemmas": ()}, []),
    ],
)
def test_inference_runs_unless_the_user_chose_the_lemmas(model, options, expected, monkeypatch) -> None:
    seeds = []
    monkeypatch.setattr(repairs, "infer_lemmas", lambda protocol, invariants, given, **_: seeds.append(given))
    assert not prove(model(), jobs=1, time_limit=600, **options)
    assert seeds == expected


def test_wrong_inferred_lemmas_prove_nothing(monkeypatch: pytest.MonkeyPatch) -> None:
    source = "@lemma\ndef wishful(self) -> bool:\n    return all(s.seen == 0 for s in self.stores)"
    wrong = Inferred(with_lemmas(Fencing, source, {})(), ("wishful",), source, ())
    monkeypatch.setattr(repairs, "infer_lemmas", lambda *arguments, **options: wrong)
    found = proof(Fencing(), infer=True)
    assert (found.outcome, found.lemmas, found.inferred) == (ProofOutcome.NOT_PROVED, (), "")
    assert found.failure.obligation.property == "had_a_lease"


class Counterfeit(Protocol):
    leases: int = 2
    granted: Annotated[int, Range(0, "leases")] = shared(0)
    seen: Annotated[int, Range(0, "leases")] = shared(0)

    @action
    def grant(self) -> None:
        self.granted += 1

    @action
    def show(self, token: Annotated[int, Range(0, "leases")]) -> None:
        require(token <= self.granted or token == 70)
        self.seen = token

    @invariant
    def seen_is_granted(self) -> bool:
        return self.seen <= self.granted


@proof_of("seen_is_granted")
class CounterfeitProof(Counterfeit):
    last: Annotated[int, Range(0, 5)] = ghost(0)

    @history
    def record_last(self, before: Protocol) -> None:
        self.last = self.seen

    @lemma
    def last_is_seen(self) -> bool:
        return self.last == self.seen


def test_a_ghost_field_that_overflows_does_not_narrow_the_scope() -> None:
    found = prove(Counterfeit(), jobs=1, time_limit=600)
    assert (found.outcome, found.unbounded) == (ProofOutcome.NOT_PROVED, ("leases",))
    assert found.warnings[0] == "the update of the proof's ghost field last may fail; widen its type"
