"""The failures of real nodes that count only under a premise which their adapter has not claimed.

Such a failure is a warning with its run, which no command passes with. The walks go on without that premise, so that it
hides no violation.
"""

from __future__ import annotations

from collections.abc import Sequence

from ....models.language.diagnostics import Code, Diagnostic, FailingRun
from ....traces import Trace
from ...semantics import Step, System
from ...semantics.node_faults import POWER_LOSS, fault_of
from ...semantics.node_recovery import RECOVERY, Silence


def find_premise(system: System, steps: Sequence[Step], silence: Silence | None) -> str:
    """Return the unclaimed premise of a counterexample, which is `RECOVERY` or a fault, or "" if there is none."""
    assert system.nodes is not None
    if silence is not None and not silence.is_violation:
        return RECOVERY
    unclaimed = system.nodes.unclaimed_faults
    return next((fault_of(step) for step in steps if fault_of(step) in unclaimed), "")


def warn_of_failure(premise: str, trace: Trace, silence: Silence | None) -> Diagnostic:
    """Return the warning for a counterexample that needs a premise."""
    code, subject = Code.UNPROMISED_FAULT, premise
    if premise == RECOVERY:
        assert silence is not None
        code, subject = Code.UNRECOVERED_NODE, ""
        finding = f"the nodes do not recover: {silence.text}"
        remedy = (
            "set recovers_within in the adapter: a number of seconds makes this a violation, and math.inf allows it"
        )
    elif premise == POWER_LOSS:
        finding = f"{trace.violated} fails if a loss of power erases writes that were not synced"
        remedy = (
            "call os.fsync before you rely on a write, or set survives_power_loss in the adapter: True makes this a "
            "violation, and False allows it"
        )
    else:
        finding = f"{trace.violated} fails after the fault {premise}, which the nodes do not claim to survive"
        remedy = "let the adapter claim that fault, or leave it out"
    return Diagnostic(f"{finding}; {remedy}", code, subject, run=FailingRun(finding, remedy, trace.violated, trace))
