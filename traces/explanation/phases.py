"""Protocol phases of trace steps. They come from the model and are not stored in trace files."""

from __future__ import annotations

from ...checker.semantics import Step, System
from ...models.language.phases import Phase, phase_of
from ..moments import Execution
from ..stored.steps import FAULT_KINDS
from .message_flow import track_messages

PHASE_MEANINGS: dict[Phase, str] = {
    "initialise": "a process wins the right to propose (includes leader election votes)",
    "vote": "a value is proposed and accepted",
    "decide": "replies are counted to reach a decision",
    "notify": "the other processes learn the decision",
}


def get_declared_phase(system: System, step: Step) -> Phase | None:
    """Return the phase that `@in_phase` assigns to a step's method."""
    owner = type(system.protocol) if step.process is None else system.shape.classes[step.process.cluster]
    return None if step.kind in FAULT_KINDS else phase_of(owner, step.name)


def assign_phases(trace: Execution) -> tuple[Phase | None, ...]:
    """Return each step's phase. An undecorated handler inherits the phase of the step that sent its message."""
    declared = [get_declared_phase(trace.system, moment.step) for moment in trace.moments]
    for received, sent in sorted(
        (number, flight.sent) for flight in track_messages(trace) if not flight.forged for number in flight.received
    ):
        declared[received] = declared[received] or declared[sent]
    return tuple(declared)
