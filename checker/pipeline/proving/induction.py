"""One attempt at a proof in one scope: the induction, the cross-check, and the obligations that no step fails.

The obligations that no step fails come after the induction has succeeded. If the hypothesis is too weak for them, the
proof first adds the model's other lemmas and proof classes. Unless a search finds a real failure, it then narrows its
scope. If no bound is lifted, an exhaustive search can decide the obligation.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property

from ....models.language import ModelError, Protocol
from ....models.language.proofs import proof_ghosts
from ....traces import Trace
from ...core import Limits, ModelFailed, Result, SelfCheckFailed, Violation, reconstruct_trace
from ...core.results.proof import Answer, Obligation, ObligationResult, Proof, ProofOutcome
from ...engines.reference.sampling import survey
from ...engines.symbolic.deadline import STUCK_SECONDS
from ...engines.symbolic.prove import ProofOptions, Prover
from ...engines.symbolic.solving.houdini import drop_reasons, prove_with_candidates
from ...semantics.client_history import RECORDER_LEMMA
from ...strategies.changes import Change
from ...strategies.problem import build_problem
from ..execute import run_check
from ..requests.request import BoundsMode, CheckRequest, NetworkMode
from .checks import check_above_bounds
from .goal import ProofGoal, ProofModel, add_proof_classes
from .limits import check_limits
from .search import ViolationSearch

REFUTATION_LIMITS = Limits(states=100_000, seconds=STUCK_SECONDS)
"""Limits of the explicit search that refutes candidate lemmas."""

FAILURE_LIMITS = Limits(states=30_000_000, seconds=STUCK_SECONDS)
"""Limits of the search for a failing step, unless the user sets a time."""

OPTIONAL_LEMMAS = frozenset({"appends_come_from_the_leader", "indices_stay_in_the_log", RECORDER_LEMMA})
"""Bundled lemmas that a proof may not need. A correct extension of the protocol need not preserve them."""


@dataclass(frozen=True)
class ProofAttempt:
    """An attempt to prove a goal on a model, which is the goal's own or extends it by lemmas."""

    goal: ProofGoal
    model: ProofModel
    options: ProofOptions
    search: ViolationSearch
    is_tentative: bool = False
    """Whether the lemmas were inferred from samples. The attempt then ends at the first that is needed and fails."""

    @cached_property
    def _prover(self) -> Prover:
        return Prover(self.model.protocol, self.model.program, self.options)

    def run(self, lemmas: Sequence[str] | None, houdini: Sequence[str]) -> Proof:
        """Prove the goal with these lemmas, by default all, and conjectures. Raises: as `quorate.checker.prove`."""
        fixed = lemmas
        dispensable = set(houdini)
        if fixed is None:
            fixed = [name for name in self.model.lemmas if name not in houdini]
            dispensable.update(OPTIONAL_LEMMAS)
        refuted = [] if self.is_tentative else _refute_by_search(self.goal, self.model.protocol, houdini)

        def is_refuted(name: str) -> bool:
            return name not in dispensable and (self.is_tentative or isinstance(self.search.thorough, Violation))

        changed = Change(self.goal.plain.program, self.goal.plain.protocol).focus().titles
        suspects = frozenset() if self.is_tentative else changed
        prover = replace(self._prover, options=replace(self.options, gives_up=is_refuted, suspects=suspects))
        proof = prove_with_candidates(prover, self.goal.invariants, fixed, houdini, refuted)
        try:
            if lemmas is None:
                proof = self._drop_optional_lemmas(proof)
            return self._validate(proof) if proof.outcome is ProofOutcome.PROVED else proof
        except KeyboardInterrupt:
            return replace(proof, interrupted=True)

    def failing_ghosts(self, proof: Proof) -> list[str]:
        """Return the ghost fields of the proof whose update may be the reason why a step can fail."""
        return self._prover.failing_ghosts(proof)

    def _drop_optional_lemmas(self, proof: Proof) -> Proof:
        """Repeat the induction without the optional lemmas if nothing else failed."""
        optional = (self.model.bundled_lemmas & OPTIONAL_LEMMAS) - set(proof.invariants)
        failed = drop_reasons(proof)
        if proof.interrupted or not failed or not failed.keys() <= optional:
            return proof
        fixed = [name for name in proof.lemmas if name not in optional]
        weaker = prove_with_candidates(self._prover, proof.invariants, fixed, ())
        return replace(weaker, dropped={**proof.dropped, **failed})

    def _validate(self, proof: Proof) -> Proof:
        """Check a successful induction against the reference engine, and add the obligations that no step fails."""
        prover = self._prover
        names = dict.fromkeys((*proof.invariants, *proof.lemmas))
        problem = build_problem(prover.program, prover.protocol, names).problem
        sample = survey(problem)
        if finding := sample.finding:
            trace = reconstruct_trace(finding, problem)
            if finding.kind == "error":
                raise ModelFailed(trace, finding.cause, finding.name)
            return _extend(proof, [_failed_assertion(trace)])
        compared, supplied = prover.cross_check(proof, sample.transitions)
        result = _extend(proof, prover.exclude_failures(proof))
        bounded = not (proof.unbounded or proof.any)
        # A search prunes the steps that exceed the bound of a proof's ghost field, although the model has them.
        if bounded and sample.exhaustive and not proof_ghosts(type(prover.protocol)):
            result = _discharge(result)
        if result.outcome is not ProofOutcome.PROVED and (stronger := self._retry_with_lemmas(proof)):
            result, prover = stronger
        if bounded and result.outcome is not ProofOutcome.PROVED:
            result = self._search_for_failures(proof, result)
        result = replace(result, checked_states=len(sample.parents), checked_transitions=compared)
        if prover.protocol is not self.model.protocol:
            supplied = []  # Further proof classes have ghost fields that the solver's states lack.
        if result.outcome is ProofOutcome.PROVED and not bounded:
            result = check_above_bounds(result, prover, self.search, (problem.system, sample), supplied)
        if result.outcome is ProofOutcome.PROVED:
            result = check_limits(result, prover, self.search)
        return result

    def _retry_with_lemmas(self, proof: Proof) -> tuple[Proof, Prover] | None:
        """Try the other lemmas and proof classes: excluding failures may need some that the invariants did not."""
        with suppress(ModelError):  # the user did not ask for these lemmas
            if stronger := self._with_other_lemmas(self.model, proof):
                return stronger
            model, _ = add_proof_classes(self.model, None)
            return None if model is self.model else self._with_other_lemmas(model, proof)
        return None

    def _with_other_lemmas(self, model: ProofModel, proof: Proof) -> tuple[Proof, Prover] | None:
        others = [name for name in model.lemmas if name not in (*proof.invariants, *proof.lemmas, *proof.dropped)]
        if not others:
            return None
        prover = Prover(model.protocol, model.program, self.options)
        stronger = prove_with_candidates(prover, proof.invariants, proof.lemmas, others)
        if stronger.interrupted:
            raise KeyboardInterrupt
        if stronger.outcome is not ProofOutcome.PROVED:
            return None
        whole = _extend(replace(stronger, dropped=proof.dropped), prover.exclude_failures(stronger))
        return (whole, prover) if whole.outcome is ProofOutcome.PROVED else None

    def _search_for_failures(self, proof: Proof, undecided: Proof) -> Proof:
        """Decide by exhaustive search whether a failure that the hypothesis allows is reachable."""
        limit = self.options.limit
        limits = Limits(seconds=limit) if isinstance(limit, int | float) else FAILURE_LIMITS
        result = _search(self.goal.plain.protocol, proof.invariants, limits)
        if result.interrupted:
            raise KeyboardInterrupt
        if result.violation and result.violation.found:
            if result.violation.kind != "assertion" and proof_ghosts(type(self.model.protocol)):
                return replace(undecided, violation=result.violation)  # the bound of a ghost field hid it
            return _extend(proof, [_failed_assertion(result.violation.trace)])
        return _discharge(undecided) if result.exhaustive and not result.violations else undecided


def _search(protocol: Protocol, names: Sequence[str], limits: Limits, *, keep_going: bool = False) -> Result:
    """Search the states within the types, which are those that a bounded induction speaks of."""
    request = CheckRequest(
        properties=tuple(names),
        keep_going=keep_going,
        bounds=BoundsMode.FIXED,
        network=NetworkMode.BOUNDED,
        is_auxiliary=True,
    )
    return run_check(protocol, request.with_limits(limits))


def _failed_assertion(trace: Trace) -> ObligationResult:
    """Return the outcome for a reachable violation. Only assertions can still be violated after the induction."""
    if trace.kind != "assertion":
        raise SelfCheckFailed(f"the solver proved {trace.violated}, but a run of {trace.length} steps violates it")
    obligation = Obligation("execution", "", trace.moments[-1].step.title if trace.length else "")
    return ObligationResult(obligation, Answer.NOT_INDUCTIVE, 0.0, trace=trace)


def _discharge(proof: Proof) -> Proof:
    """Mark the open obligations as proved, after an exhaustive search found no failing step."""
    outcomes = []
    for outcome in proof.outcomes:
        if outcome.answer is not Answer.PROVED:
            outcome = ObligationResult(outcome.obligation, Answer.PROVED, outcome.seconds, "by exhaustive search")
        outcomes.append(outcome)
    return replace(proof, outcomes=tuple(outcomes))


def _extend(proof: Proof, outcomes: Iterable[ObligationResult]) -> Proof:
    return replace(proof, outcomes=(*proof.outcomes, *outcomes))


def find_false_lemma(model: ProofModel, names: Sequence[str]) -> Trace | None:
    """Return a run that violates one of these lemmas, if a short search finds one."""
    try:
        result = _search(model.protocol, names, REFUTATION_LIMITS)
    except ModelError:  # the search for a violation reports a step that fails
        return None
    if result.interrupted:
        raise KeyboardInterrupt
    return next((found.found for found in result.violations if found.name in names), None)


def _refute_by_search(goal: ProofGoal, protocol: Protocol, names: Sequence[str]) -> list[str]:
    """Return the properties that a short explicit search violates, which saves solver time."""
    if not names:
        return []
    try:
        result = _search(protocol, names, REFUTATION_LIMITS, keep_going=True)
    except ModelFailed as error:
        if not goal.is_stale(error):
            raise
        others = [name for name in names if name != error.trace.violated]
        return [error.trace.violated, *_refute_by_search(goal, protocol, others)]
    return [violation.name for violation in result.violations]
