"""The report on start states for which a search neither found the goal nor ruled it out."""

from __future__ import annotations

from ....models.semantics import State, System
from ....models.semantics.recovery.predicates import Down
from ....traces.recovery import list_changed_fields
from ....traces.show import format_bounds

ADVICE = (
    "the state shown is probably stuck, so look for what blocks it; "
    "if it need not recover, say so with when= in @recovery_goal"
)
"""Lower bounds are no advice: they would make the search smaller by removing the state."""


def describe_state(system: System, state: State, down: Down) -> str:
    """Describe an undecided state by its bounds, the processes that take no steps, and the fields of the others."""
    parts = [f"{ref} stays down" for ref in down]
    parts += [f"the faulty {ref} stays silent" for ref in system.refs if ref in system.faulty(state)]
    parts += [f"{name} has {fields}" for name, fields in list_changed_fields(system, state, down)]
    text = "recovery is undecided in this state"
    if bounds := format_bounds(system.protocol.parameters):
        text += f" ({bounds})"
    return f"{text}: {'; '.join(parts)}"
