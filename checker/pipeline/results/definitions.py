"""Give the counterexamples that Python returns the definitions of their properties.

`trace.export("json")` must store what `--trace` stores, or a replay could take a weaker property for a fix. That cannot
wait for the export: in a notebook, the model's file may have changed by then.
"""

from __future__ import annotations

from dataclasses import replace

from ....traces import Trace
from ...core import Result, Violation
from ...core.results.proof import Proof


def define_result(result: Result) -> Result:
    """Return a result whose counterexamples have their definitions."""
    try:
        violations = tuple(map(_define_violation, result.violations))
        guarantees = None if result.guarantees is None else define_result(result.guarantees)
    except KeyboardInterrupt:
        return replace(result, interrupted=True)
    return replace(result, violations=violations, guarantees=guarantees)


def define_proof(proof: Proof) -> Proof:
    """Return a proof whose counterexamples from an initial state have their definitions."""
    try:
        violation = None if proof.violation is None else _define_violation(proof.violation)
        outcomes = tuple(replace(outcome, trace=_define(outcome.trace)) for outcome in proof.outcomes)
    except KeyboardInterrupt:
        return replace(proof, interrupted=True)
    return replace(proof, violation=violation, outcomes=outcomes)


def _define_violation(violation: Violation) -> Violation:
    return replace(violation, found=_define(violation.found))


def _define(trace: Trace | None) -> Trace | None:
    if trace is None:
        return None
    from ...definitions.stored import with_definition  # a pass starts sooner without it

    return with_definition(trace)
