"""Render a proof as JSON."""

from __future__ import annotations

import json
from dataclasses import asdict
from typing import Any

from ...traces import write
from ..core import Violation
from ..core.results.proof import FailedArgument, Obligation, ObligationResult, Proof, ProofOutcome
from ..loading.parameters import parameter_to_json
from .proof_text import ProofReport, reason
from .trace_files import as_saved
from .warnings import warnings_as_data

SCHEMA = "quorate.proof/1"
"""The name and version of the format."""


def as_json(proof_report: ProofReport) -> str:
    """Return the proof as a JSON document."""
    return json.dumps(as_data(proof_report), indent=2)


def as_data(proof_report: ProofReport) -> dict[str, Any]:
    """Return the proof as JSON-compatible data."""
    return _header(proof_report) | _outcomes(proof_report.proof) | _basis(proof_report.proof)


def _header(proof_report: ProofReport) -> dict[str, Any]:
    proof = proof_report.proof
    return {
        "schema": SCHEMA,
        "model": proof.model,
        "parameters": {name: parameter_to_json(value) for name, value in proof.parameters.items()},
        "unbounded": list(proof.unbounded),
        "any": list(proof.any),
        "bounds": list(proof.bounds),
        "disabled": list(proof.disabled),
        "invariants": list(proof.invariants),
        "left_out": [asdict(omitted) for omitted in proof.left_out],
        "lemmas": list(proof.lemmas),
        "dropped": list(proof.dropped),
        "inferred": proof.inferred or None,
        "established": list(proof.established),
        "proved": list(proof.invariants if proof.outcome is ProofOutcome.PROVED else proof.proved),
        "inexpressible": list(proof.inexpressible),
        "argument": proof.argument and _argument(proof.argument),
        "meanings": dict(proof_report.meanings),
    }


def _outcomes(proof: Proof) -> dict[str, Any]:
    failure = proof.failure
    return {
        "outcome": proof.outcome.value,
        "verdict": proof.answer.value,
        "reason": reason(proof),
        **warnings_as_data(proof.warnings),
        "violation": None if proof.violation is None else _violation(proof.violation),
        "unconfirmed": next((json.loads(write(run.trace)) for run in proof.open_runs if run.trace), None),
        "interrupted": proof.interrupted,
        "failure": None if failure is None else _outcome(failure),
        "obligations": [_outcome(outcome) for outcome in proof.outcomes],
        "open": [_obligation(obligation) for obligation in proof.open_obligations],
    }


def _argument(argument: FailedArgument) -> dict[str, Any]:
    run = argument.run and json.loads(write(argument.run))
    return {"roles": argument.roles, "broken": argument.broken, "doubts": list(argument.doubts), "run": run}


def _violation(violation: Violation) -> dict[str, Any]:
    trace = violation.found
    return {
        "property": violation.name,
        "kind": violation.kind,
        "length": None if trace is None else trace.length,
        "trace": None if trace is None else json.loads(as_saved(trace)),
    }


def _obligation(obligation: Obligation) -> dict[str, Any]:
    return {"part": obligation.part, "property": obligation.property, "action": obligation.action or None}


def _outcome(outcome: ObligationResult) -> dict[str, Any]:
    return {
        **_obligation(outcome.obligation),
        "answer": outcome.answer.value,
        "reason": outcome.reason,
        "seconds": round(outcome.seconds, 3),
        "trace": None if outcome.trace is None else json.loads(write(outcome.trace)),
    }


def _basis(proof: Proof) -> dict[str, Any]:
    return {
        "k": proof.k,
        "seed": proof.seed,
        "weakened": list(proof.weakened),
        "omitted": list(proof.omitted),
        "assumes": list(proof.assumes),
        "assumptions": list(proof.assumptions),
        "checked_states": proof.checked_states,
        "checked_transitions": proof.checked_transitions,
        "unbounded_check": proof.unbounded_check and asdict(proof.unbounded_check),
        "elapsed_seconds": round(proof.elapsed_seconds, 3),
    }
