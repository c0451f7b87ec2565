"""Fall back to a proof that does not encode filters, counts and searches over unbounded collections.

Those encodings lift more bounds, and can thereby lose a proof. Suppose that a step takes the last item of a filtered
log. With the filter encoded, only a new lemma may show that there is one. Without that encoding, the proof omits the
step's assignment or keeps the bound of the log, and says so.

The attempt with those encodings ends at the first obligation that uses up its limit. If the fallback fails too, the
report has the counterexample of the first attempt.
"""

from __future__ import annotations

from dataclasses import replace

from ...core.results.proof import ProofOutcome
from ...engines.symbolic.prove import ProofOptions, Prover
from .attempts import Attempts, ScopedProof
from .omitting import widen_by_omitting
from .scope import Scope


def without_lists(attempts: Attempts, failed: ScopedProof | None) -> Attempts:
    """Return the context of the fallback. `failed` is the attempt whose bounds it may have to keep, if any.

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
    """Return whether the fallback may have other formulas than an attempt."""
    return _depends_on_lists(attempts, replace(attempts.options, unbounded=_encoded_scope(attempts, result)), result)


def widen_either_way(attempts: Attempts, bounded: ScopedProof, *, infers: bool) -> ScopedProof:
    """Lift bounds by omitting code, and if that fails, by omitting the filters, counts and searches too."""
    wider = widen_by_omitting(attempts, bounded, infers=infers)
    lifted = [bound.name for bound in bounded.kept if not bound.must_stay]
    if wider is not bounded or bounded.proof.outcome is not ProofOutcome.PROVED or not lifted:
        return wider
    options = replace(attempts.options, unbounded=(*bounded.scope, *lifted), omits=True)
    if not options.lists or not _depends_on_lists(attempts, options, bounded):
        return bounded
    return widen_by_omitting(without_lists(attempts, None), bounded, infers=infers)


def is_better(fallback: ScopedProof, first: ScopedProof) -> bool:
    """Return whether the result of the fallback claims something that the first result does not."""
    if fallback.proof.outcome is not ProofOutcome.PROVED:
        return fallback.proof.outcome is ProofOutcome.VIOLATED
    return first.proof.outcome is not ProofOutcome.PROVED or not set(fallback.scope) <= set(first.scope)


def _depends_on_lists(attempts: Attempts, options: ProofOptions, result: ScopedProof) -> bool:
    model = result.model
    prover = Prover(model.protocol, model.program, options)
    requested = (*(attempts.request.lemmas or ()), *attempts.request.houdini)
    return prover.depends_on_lists(prover.find_properties((*result.proof.invariants, *model.lemmas, *requested)))


def _encoded_scope(attempts: Attempts, result: ScopedProof) -> Scope:
    """Return the widest scope that could be encoded. The result has a narrower one if a step may fail in that."""
    kept = {bound.name for bound in result.kept}
    return tuple(name for name in attempts.scopes.widest if name not in kept)
