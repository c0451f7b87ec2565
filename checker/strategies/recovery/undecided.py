"""The report on start states for which a search neither found the goal nor ruled it out."""

from __future__ import annotations

from itertools import islice

from ....models.language import Protocol
from ....models.language.protocol import try_parameters
from ....models.semantics import State, System
from ....models.semantics.recovery.predicates import Down
from ....traces.recovery import list_changed_fields
from ....traces.show import format_bounds
from ...frontend import compile_model
from ...ir.roles import ParameterRole
from ..bounds.choices import Bounds

_LEAST = {ParameterRole.CLUSTER: 2, ParameterRole.BOUND: 1, ParameterRole.SYMBOLS: 1}
"""The lowest value to suggest for each role. The budgets of faults and messages do not limit a recovery."""


def describe_state(system: System, state: State, down: Down) -> str:
    """Describe an undecided state by its bounds, the processes that take no steps, and the fields of the others."""
    parts = [f"{ref} stays down" for ref in down]
    parts += [f"the faulty {ref} stays silent" for ref in system.refs if ref in system.faulty(state)]
    parts += [f"{name} has {fields}" for name, fields in list_changed_fields(system, state, down)]
    text = "recovery is undecided in this state"
    if bounds := format_bounds(system.protocol.parameters):
        text += f" ({bounds})"
    return f"{text}: {'; '.join(parts)}"


def advise(protocol: Protocol, *, is_sampled: bool) -> str:
    """Return a way to a smaller search that the model allows. `is_sampled` is true if only wider bounds had one."""
    if is_sampled:
        return "all are beyond the initial bounds, which --exactly --recovery checks alone"
    bounds, options = Bounds.of(compile_model(protocol), protocol), []
    for name in reversed(bounds.order):
        if name not in bounds.byzantine and bounds.roles[name] in _LEAST:
            lower = range(bounds.given[name] - 1, _LEAST[bounds.roles[name]] - 1, -1)
            valid = (value for value in lower if try_parameters(protocol, {name: value}) is not None)
            options += [f"-p {name}={value}" for value in islice(valid, 1)]
    if options:
        return f"try --recovery with {' or '.join(options)}"
    return (
        "the model allows no smaller instance, so look for a stall in the state shown, or narrow the goal with "
        "when= or resets_timer= in @recovery_goal"
    )
