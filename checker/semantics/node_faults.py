"""The faults that a node with a clock can meet within an input, and the step that chooses one."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ...models.language import Ref
from ...models.language.external import canonical_json
from ...models.language.literals import string_enum
from .domains import EnumDomain, IdentityDomain, IntDomain, NamedDomain
from .shape import MethodShape
from .steps import Kind, Step

DISTURB = "disturb"
"""The step that chooses a fault for a node's next input, and the chance in that input at which it strikes."""

CRASH_IN_WRITE = "crash_in_write"
"""The fault that stops a node within its input. The crash is a step of its own, so it needs the budget of one."""

LATE_RESULT, POWER_LOSS = "late_result", "power_loss"

FAULTS = ("split_write", "joined_read", "reset", "refusal", LATE_RESULT, CRASH_IN_WRITE, POWER_LOSS)

MAX_CHANCES = 1000

_Fault = string_enum(FAULTS)


def describe_disturb_method(refs: Sequence[Ref[Any]]) -> MethodShape:
    """Return the parameters of the step."""
    domains = {"node": IdentityDomain(tuple(refs)), "fault": EnumDomain(_Fault), "at": IntDomain(1, MAX_CHANCES, None)}
    return MethodShape(DISTURB, tuple(NamedDomain(name, domain) for name, domain in domains.items()))


def disturb_step(node: Ref[Any], fault: str, at: int) -> Step:
    """Return the step with these arguments."""
    return Step(Kind.ACTION, DISTURB, None, (node, _Fault(fault), at))


def fault_of(step: Step) -> str:
    """Return the fault that a step of external nodes chooses, or "" for any other step."""
    if step.name == DISTURB and step.process is None:
        return str(step.arguments[1].value)
    return ""


def disturb_line(step: Step) -> str:
    """Return the input that the node gets in the step."""
    return canonical_json({"input": "disturb-next", "fault": fault_of(step), "at": step.arguments[2]})
