"""The error for a process whose local states cannot be enumerated."""

from __future__ import annotations

from typing import Any

from ...models.language import Ref
from ...models.semantics import System
from ...models.semantics.cardinality import cardinality
from .. import ir
from ..core import NotReducible
from ..core.warning import TaggedWarning, WarningKind
from ..ir.instance import Instance


def too_many_local_states(program: ir.Program, system: System, process: Ref[Any]) -> NotReducible:
    """Return the error, located at the field of the process that can take the most values."""
    instance = Instance(program, system.protocol.parameters)
    declared = instance.class_of(process)
    widest = max(declared.fields, key=lambda field: cardinality(instance.domain(field.type)), default=declared)
    reason = f"{process} has too many local states"
    return NotReducible(TaggedWarning(reason, WarningKind.NETWORK_FALLBACK, reason, widest.place))
