"""Houdini: the largest inductive subset of candidate lemmas (Flanagan and Leino, FME 2001)."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace

from .... import ir
from ....core.results.proof import IS_FALSE, Answer, ObligationResult, Proof
from ..prove import Prover
from .obligations import POSTPONED


def prove_with_candidates(
    prover: Prover,
    invariants: Sequence[str],
    lemmas: Sequence[str],
    candidates: Sequence[str],
    refuted: Sequence[str] = (),
) -> Proof:
    """Prove invariants using the lemmas and the largest subset of `candidates` that is inductive with them.

    Those in `refuted` are false in a reachable state and are skipped.
    """
    wanted, fixed, tried = (
        prover.find_properties(invariants),
        prover.find_lemmas(lemmas),
        prover.find_lemmas(candidates),
    )
    dropped = dict.fromkeys(refuted, IS_FALSE)
    proved: list[ObligationResult] = []
    while True:
        kept = [p for p in tried if p.name not in dropped]
        proof = prover.prove(wanted, _distinct([*fixed, *kept]), proved)
        bad = {name: why for name, why in drop_reasons(proof).items() if any(p.name == name for p in kept)}
        if not bad or proof.interrupted:
            return replace(proof, dropped=dropped)
        dropped |= bad
        proved = [outcome for outcome in proof.outcomes if _stands_without(outcome, dropped)]


def _stands_without(outcome: ObligationResult, dropped: Collection[str]) -> bool:
    """Return whether an obligation was proved from hypotheses that all remain."""
    return outcome.answer is Answer.PROVED and outcome.needs is not None and outcome.needs.isdisjoint(dropped)


def _drop_reason(proof: Proof, name: str) -> str:
    answers = {o.answer for o in proof.outcomes if o.obligation.property == name}
    return "is not inductive" if Answer.NOT_INDUCTIVE in answers else "could not be proved inductive"


def _distinct(properties: Sequence[ir.Property]) -> list[ir.Property]:
    return list({p.name: p for p in properties}.values())


def drop_reasons(proof: Proof) -> dict[str, str]:
    """Return the properties with unproved obligations, each with the reason for dropping it."""
    broken = (o.obligation.property for o in proof.outcomes if o.answer is not Answer.PROVED and o.reason != POSTPONED)
    return {name: _drop_reason(proof, name) for name in broken}
