"""The parameters that bound a range only through another, as `rows` does with `seats = derived("2 * rows")`."""

from __future__ import annotations

from collections.abc import Collection

from ....models.language import Protocol
from ....models.language.parameters import dependent_parameters
from ....models.language.protocol import try_parameters
from ... import ir
from ...parameters import ParameterRole, describe_parameters
from ...parameters.roles import indirect_bounds
from ...parameters.uses import ParameterUses


def list_indirect_bounds(program: ir.Program, protocol: Protocol, uses: ParameterUses) -> list[str]:
    """Return those that can rise, alone or with what a `@fits` method ties to them. The others are constants."""
    candidates = indirect_bounds(program, uses)
    if not candidates:
        return []
    roles = describe_parameters(program, candidates).roles
    pruning = uses.only_pruning(deadlock=False)
    raisable = set(describe_parameters(program).byzantine)
    for name, role in roles.items():
        if role is ParameterRole.CLUSTER or (role is not ParameterRole.RULE and name in pruning):
            raisable.add(name)
    return [name for name in candidates if _widens(protocol, name, raisable)]


def _widens(protocol: Protocol, name: str, raisable: Collection[str]) -> bool:
    """Return whether a higher value lowers none of the parameters that are derived from it."""
    for by in (2, 1):
        if (larger := try_parameters(protocol, {name: protocol.parameters[name] + by}, raisable)) is not None:
            raised = larger.parameters
            return all(
                raised[dependent] >= protocol.parameters[dependent]
                for dependent in dependent_parameters(type(protocol), [name])
            )
    return False
