"""Fall back to a proof that does not encode filters, counts and searches over unbounded collections.

Those encodings lift more bounds, and can thereby lose a proof. Suppose that a step takes the last item of a filtered
log. With the filter encoded, only a new lemma may show that there is one. Without that encoding, the proof omits the
step's assignment or keeps the bound of the log, and says so.
"""

from __future__ import annotations

from dataclasses import replace

from ...core.results.proof import ProofOutcome
from ...engines.symbolic.prove import Prover
from .attempts import Attempts, ScopedProof
from .scope import Scope


def without_lists(attempts: Attempts, failed: ScopedProof | None) -> Attempts:
    """Return the context of the fallback. `failed` is the first attempt, unless it could not be encoded.

    The fallback gives no news, since the user should work on the counterexample that has the fewer bounds.
    """
    return replace(
        attempts,
        options=replace(attempts.options, lists=False, on_counterexample=lambda trace: None),
        status=attempts.status.without_news(),
        warnings=list(attempts.goal.notes),
        unproved=() if failed is None else _encoded_scope(attempts, failed),
    )


def is_final(attempts: Attempts, result: ScopedProof) -> bool:
    """Return whether no other attempt can improve on a result."""
    proof = result.proof
    if proof.interrupted or proof.outcome is ProofOutcome.VIOLATED:
        return True
    return proof.outcome is ProofOutcome.PROVED and result.scope == attempts.scopes.widest


def may_differ(attempts: Attempts, result: ScopedProof) -> bool:
    """Return whether the fallback may have other formulas than an attempt, or than a later one that omits code."""
    encoded = _encoded_scope(attempts, result)
    omittable = (*encoded, *(bound.name for bound in result.kept if not bound.must_stay))
    model = result.model
    for scope in dict.fromkeys([encoded, omittable]):
        options = replace(attempts.options, unbounded=scope, omits=scope != encoded)
        prover = Prover(model.protocol, model.program, options)
        if prover.depends_on_lists(prover.find_properties((*result.proof.invariants, *model.lemmas))):
            return True
    return False


def is_better(fallback: ScopedProof, first: ScopedProof) -> bool:
    """Return whether the result of the fallback claims something that the first result does not."""
    if fallback.proof.outcome is not ProofOutcome.PROVED:
        return fallback.proof.outcome is ProofOutcome.VIOLATED
    return first.proof.outcome is not ProofOutcome.PROVED or not set(fallback.scope) <= set(first.scope)


def _encoded_scope(attempts: Attempts, result: ScopedProof) -> Scope:
    """Return the widest scope that could be encoded. The result has a narrower one if a step may fail in that."""
    kept = {bound.name for bound in result.kept}
    return tuple(name for name in attempts.scopes.widest if name not in kept)
