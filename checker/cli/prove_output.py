"""Renderer and exit status of `quorate prove`."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace

from ...models.language import ModelError, Protocol
from ...models.language.proofs import with_proofs_defining
from ...models.language.protocol import as_instance_of
from ...models.semantics import System
from ..core.proof import Proof
from ..reporting.proof_json import as_json
from ..reporting.proof_text import ProofReport, counterexamples, report, summary
from ..reporting.text import property_summaries
from ..runtime.exit_status import ExitStatus
from .driver import ResultRenderer, relativise_paths


def make_proof_report(proof: Proof, protocol: Protocol, is_default: bool) -> ProofReport:
    """Attach the summary of each property to a proof."""
    names = (*proof.invariants, *proof.lemmas)
    named = property_summaries(System(protocol))
    with suppress(ModelError):  # an inferred lemma may have the name of one in a proof class that does not fit
        named = property_summaries(System(as_instance_of(with_proofs_defining(type(protocol), names), protocol)))
    return ProofReport(proof, {name: named.get(name, "") for name in names}, is_default)


def status(account: ProofReport) -> ExitStatus:
    """Return the exit status. A failure takes precedence over a later interrupt.

    A counterexample to induction is a failure if the user named the invariants, and inconclusive otherwise.
    """
    proof = account.proof
    if proof.violation or (proof.failures and not account.is_default):
        return ExitStatus.VIOLATED
    if proof.interrupted:
        return ExitStatus.INTERRUPTED
    return ExitStatus.HOLDS if proof else ExitStatus.INCONCLUSIVE


def _with_model_name(account: ProofReport, model: str) -> ProofReport:
    """Use the model's command-line name, and paths relative to the current folder."""
    proof = account.proof
    return replace(
        account,
        proof=replace(
            proof.named(model),
            weakened=tuple(map(relativise_paths, proof.weakened)),
            assumes=tuple(map(relativise_paths, proof.assumes)),
            warnings=tuple(map(relativise_paths, proof.warnings)),
        ),
    )


def _has_begun(account: ProofReport) -> bool:
    """Return whether a state was searched or an obligation reached the solver."""
    proof = account.proof
    return proof.checked_states > 0 or any(outcome.seconds > 0 for outcome in proof.outcomes)


PROOF_RENDERER = ResultRenderer[ProofReport](
    _with_model_name,
    report,
    summary,
    as_json,
    lambda account: counterexamples(account.proof),
    status,
    "unknown",
    warnings=lambda account: account.proof.warnings,
    unfinished=lambda account: not account.proof.failures,
    has_begun=_has_begun,
)
