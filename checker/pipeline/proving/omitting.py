"""Lift the bounds that only code which the invariants do not need has kept.

A list of past events that some step filters is the usual case. The proof leaves that step's assignment out, and so
cannot show that it never fails. The proof within the bound comes first, and stands if the wider one fails.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ....models.language import ModelError
from ....models.language.diagnostics import Code, Diagnostic
from ...core import ModelFailed
from ...core.results.proof import Proof, ProofOutcome
from ...engines.symbolic.deadline import LimitReached
from .attempts import Attempts, ScopedProof, describe_kept_bounds
from .goal import ProofModel
from .induction import ProofAttempt
from .inference import infer_lemmas
from .obstacles import ENCODING_ERRORS, list_omissions
from .repairs import SHORT_WORK
from .scope import Scope


def widen_by_omitting(attempts: Attempts, bounded: ScopedProof, *, infers: bool) -> ScopedProof:
    """Return a proof without those bounds, a violation that the attempt has found, or else the given result."""
    lifted = [bound for bound in bounded.kept if not bound.must_stay]
    if bounded.proof.outcome is not ProofOutcome.PROVED or not lifted:
        return bounded
    names = {*bounded.scope, *(bound.name for bound in lifted)}
    scope = tuple(name for name in attempts.scopes.widest if name in names)
    old = bounded.proof
    proof = _attempt(attempts, bounded.model, scope, old.lemmas)
    if proof is not None:
        proof = replace(proof, inferred=old.inferred, dropped=old.dropped)
    elif infers:
        proof = _infer_again(attempts, bounded, scope)
    if proof is None:
        return bounded
    if proof.violation:
        return bounded._replace(proof=replace(old, violation=proof.violation, warnings=proof.warnings))
    values = " ".join(f"{bound.name}={bound.value}" for bound in lifted)
    texts = describe_kept_bounds([bound for bound in bounded.kept if bound.must_stay])
    texts.append(f"that the omitted code cannot fail is shown only for {values}")
    notes = list(bounded.notes)
    # The warning keeps its name, so a configuration that has accepted it still passes.
    first = next(number for number, note in enumerate(notes) if note.code is Code.BOUND_KEPT)
    if {bound.name for bound in bounded.kept} != set(notes[first].subject.split(",")):
        texts[:-1] = [str(notes[first])]
    notes[first] = notes[first].with_text("; ".join(texts))
    warnings = tuple(dict.fromkeys((*old.warnings, *proof.warnings)))
    return bounded._replace(proof=replace(proof, warnings=warnings), scope=scope, notes=tuple(notes))


def prove_only_by_omitting(attempts: Attempts) -> ScopedProof | None:
    """Return a proof or a violation for a model that cannot be encoded whole with any bounds, if its lemmas suffice."""
    model = attempts.goal.extended
    scope = attempts.scopes.widest
    request = attempts.request
    lemmas = model.lemmas if request.lemmas is None else request.lemmas
    proof = _attempt(attempts, model, scope, [*lemmas, *request.houdini])
    if proof is None:
        return None
    note = Diagnostic("it is not shown that the omitted code cannot fail", Code.FAILING_STEP, "omitted")
    return ScopedProof(proof, model, scope, (note,))


def _attempt(attempts: Attempts, model: ProofModel, scope: Scope, lemmas: Sequence[str]) -> Proof | None:
    """Return a proof or a violation. Lemmas about the omitted fields are dropped."""
    options = replace(attempts.options, unbounded=scope, omits=True)
    try:
        list_omissions(model, attempts.goal.invariants, options)
        proof = ProofAttempt(attempts.goal, model, options, attempts.search, is_tentative=True).run((), lemmas)
    except LimitReached:
        return None
    except ModelFailed as failed:
        if failed.is_overflow:  # the model does not support the raised bounds
            return None
        raise
    except ModelError as error:
        if error.code in ENCODING_ERRORS:
            return None
        raise
    if proof.interrupted:
        raise KeyboardInterrupt
    return None if proof.outcome is ProofOutcome.NOT_PROVED else proof


def _infer_again(attempts: Attempts, bounded: ScopedProof, scope: Scope) -> Proof | None:
    """Search briefly for lemmas that rely neither on the bounds nor on the omitted fields."""
    model = attempts.goal.extended
    invariants = attempts.goal.invariants
    attempts.status.show_stage("inferring lemmas without the omitted code")
    try:
        omissions = list_omissions(model, invariants, replace(attempts.options, unbounded=scope))
        inferred = infer_lemmas(
            model.protocol,
            invariants,
            [name for name in model.lemmas if name in bounded.proof.lemmas],
            unbounded=scope,
            limit=attempts.limit(SHORT_WORK),
            seed=attempts.request.seed,
            history=model.sends,
            lists=attempts.options.lists,
            hidden={name for omission in omissions for name in omission.fields},
        )
    except ModelError, LimitReached:  # the proof within the bounds stands, with its warning
        return None
    if inferred is None:
        return None
    proof = _attempt(attempts, ProofModel.compile(inferred.protocol), scope, inferred.lemmas)
    return None if proof is None else replace(proof, inferred=inferred.source)
