"""The failures of real nodes that count only under a premise which their adapter has not claimed.

Such a failure is a warning with its trace. The walks then go on without that premise, so that it hides no violation.
"""

from __future__ import annotations

from collections.abc import Sequence

from ....models.language.diagnostics import Code, Diagnostic
from ....models.semantics import Step, System
from ....models.semantics.node_faults import POWER_LOSS, fault_of
from ....models.semantics.node_recovery import RECOVERY, Silence
from ...core.results.omissions import describe_run


def find_premise(system: System, steps: Sequence[Step], silence: Silence | None) -> str:
    """Return the unclaimed premise of a counterexample, which is `RECOVERY` or a fault, or "" if there is none."""
    assert system.nodes is not None
    if silence is not None and not silence.is_violation:
        return RECOVERY
    unclaimed = system.nodes.unclaimed_faults
    return next((fault_of(step) for step in steps if fault_of(step) in unclaimed), "")


def warn_of_failure(system: System, name: str, steps: Sequence[Step], silence: Silence | None) -> Diagnostic | None:
    """Return the warning for a counterexample, or None if it is a violation."""
    premise = find_premise(system, steps, silence)
    if not premise:
        return None
    trace = describe_run(system, [next(system.initial())[0], *steps])
    if premise == RECOVERY:
        assert silence is not None
        advice = (
            "set recovers_within in the adapter: a number of seconds makes this a violation, and math.inf allows it"
        )
        return Diagnostic(f"the nodes do not recover: {silence.text}; {advice}. {trace}", Code.UNRECOVERED_NODE)
    what = f"{name} fails after the fault {premise}, which the nodes do not claim to survive"
    if premise == POWER_LOSS:
        what = (
            f"{name} fails if a loss of power erases writes that were not synced; call os.fsync before you rely on a "
            "write, or set survives_power_loss in the adapter: True makes this a violation, and False allows it"
        )
    return Diagnostic(f"{what}. {trace}", Code.UNPROMISED_FAULT, premise)
