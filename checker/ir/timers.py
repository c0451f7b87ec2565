"""Recognition of timers and their ghost fields."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ...models.language import Process
from ...models.language.decorators import REFINEMENT_PREFIX
from ...models.language.timers import RunningTimer
from .. import ir
from ..semantics.timers.timing import PREFIX
from ..semantics.traversal import BreadthFirst
from .value_flow import Value, ValueFlow

_MAP_PARTS = (ir.MapUpdate, ir.MakeMap, ir.MapOf, ir.Every, ir.Recast)


def is_timer(type_: ir.Type) -> bool:
    """Return whether a type is `Timer` or `Timer | None`."""
    item = type_.item if isinstance(type_, ir.OptionalT) else type_
    return isinstance(item, ir.RecordT) and item.cls is RunningTimer


def peers_of(type_: ir.Type) -> type[Process] | None:
    """Return the class `Peer` of a `Map[Ref[Peer], Timer | None]`, or None for any other type."""
    if isinstance(type_, ir.MapT) and isinstance(type_.key, ir.RefT) and is_timer(type_.value):
        return type_.key.cls
    return None


def is_timer_field(type_: ir.Type) -> bool:
    """Return whether a type is that of a timer, or of a map of them."""
    return is_timer(type_) or peers_of(type_) is not None


def list_timers(flow: ValueFlow, name: str, stored: Iterable[Value]) -> Iterator[Value]:
    """Yield the origins of the timers in some values that the field `name` is given. A map keeps its other entries."""

    def list_parts(value: Value) -> list[Value]:
        match value.expr:
            case ir.MapUpdate(value=updated, entries=entries):
                parts: Iterable[ir.Expr] = updated, entries
            case ir.MakeMap(values=values):
                parts = values
            case ir.MapOf(value=entry) | ir.Every(value=entry) | ir.Recast(value=entry):
                parts = [entry]
            case _:
                return []
        return list(flow.origins(Value(value.function, part) for part in parts))

    for origin in BreadthFirst(dict.fromkeys(flow.origins(stored)), list_parts):
        expr = origin.expr
        is_same_map = isinstance(expr, ir.ReadField) and expr.name == name and peers_of(expr.type)
        if not (is_same_map or isinstance(expr, _MAP_PARTS)):
            yield origin


def declared(fields: Iterable[ir.Field]) -> list[ir.Field]:
    """Return the fields that a model can name, which are those not generated for timers or refinements."""
    return [field for field in fields if not field.name.startswith((PREFIX, REFINEMENT_PREFIX))]
