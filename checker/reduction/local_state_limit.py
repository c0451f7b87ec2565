"""The error for a process that the analysis in isolation cannot handle."""

from __future__ import annotations

from ...models.language.diagnostics import Code, Diagnostic
from ...models.language.errors import Place, place_of
from ...models.language.records import MESSAGES
from .. import ir
from ..core import NotReducible
from ..core.reduction.dead_messages import LocalStateLimit
from ..ir.instance import Instance
from ..semantics import System
from ..semantics.domains import Domain, IdentityDomain, MapDomain, RecordDomain

BEST_REPLY = "docs/databases.md#take-the-best-reply-of-a-quorum"


def explain_limit(program: ir.Program, system: System, error: LocalStateLimit) -> NotReducible:
    """Return the error with a remedy for the field of the process or message that can take the most values."""
    fields: list[tuple[str, Domain, Place | None]]
    if error.message is None:
        instance = Instance(program, system.protocol.parameters)
        declared = instance.class_of(error.process)
        owner, advice = system.shape.classes[error.process.cluster], "reset it once it is no longer needed"
        fields = [(field.name, instance.domain(field.type), field.place) for field in declared.fields]
    else:
        owner, advice = error.message, "send less of it at once"
        domain = system.shape.resolver.record(owner)
        fields = [(name, item, place_of(owner)) for name, item in zip(domain.field_names, domain.items, strict=True)]
    reason, place = str(error), place_of(owner)
    if fields:
        name, largest, place = max(fields, key=lambda field: field[1].cardinality)
        if error.message is None and _holds_replies(largest):
            advice = f"if it gathers replies, take the best one with heard(...): see {BEST_REPLY}"
        reason += f" (give {owner.__name__}.{name} fewer values, or {advice})"
    return NotReducible(Diagnostic(reason, Code.NETWORK_FALLBACK, reason, place))


def _holds_replies(domain: Domain) -> bool:
    """Return whether a field has a compound value for each sender, or holds messages."""
    if isinstance(domain, MapDomain) and isinstance(domain.index, IdentityDomain):
        return bool(domain.item.parts)
    return any(_has_message(part) for part in domain.parts)


def _has_message(domain: Domain) -> bool:
    return (isinstance(domain, RecordDomain) and domain.cls in MESSAGES) or any(map(_has_message, domain.parts))
