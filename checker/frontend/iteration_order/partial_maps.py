"""Find the maps that may lack a key of their type. A stored `Map` has them all, but a comprehension need not.

    fresh = {f: True for f in self.members(Follower) if f in self.acked}    # `fresh[f]` can fail

A doubt counts as a missing key, which only makes the search evaluate more.
"""

from __future__ import annotations

from collections.abc import Iterator

from ....models.language import Map
from ....models.language.memo import once_per_check
from ... import ir
from ...ir.value_flow import Value, ValueFlow
from ...semantics.traversal import BreadthFirst
from .updates import strip


def may_lack_keys(program: ir.Program, function: str, table: ir.Expr) -> bool:
    """Return whether a map in a function may lack a key, although its type does not say so as that of a dict does."""
    if isinstance(table.type, ir.DictT) or _is_stored(table) or not _has_partial_maps(program):
        return False
    flow = _flow_of(program)
    sources = BreadthFirst([Value(function, table)], lambda value: _list_sources(flow, value))
    return any(_is_partial(program, source.expr) for source in sources)


def _is_stored(table: ir.Expr) -> bool:
    while isinstance(table, ir.MapItem | ir.RecordItem | ir.TupleItem | ir.SeqItem | ir.Unwrap):
        table = table.value
    return isinstance(table, ir.ReadField)


def _list_sources(flow: ValueFlow, value: Value) -> Iterator[Value]:
    """Yield the expressions that a value may come from, whole or as a part. The state holds no partial map."""
    yield from flow.copied_from(value)
    yield from flow.iterated_over(value)
    match value.expr:
        case ir.MapUpdate(value=old, entries=entries) if not _holds_map(ir.parts(entries.type)[1]):
            yield Value(value.function, old)
        case ir.ReadField() | ir.Call():
            pass
        case _:
            for child in ir.children(value.expr):
                if isinstance(child, ir.Expr) and _holds_map(child.type):
                    yield Value(value.function, child)


def _holds_map(type_: ir.Type) -> bool:
    return isinstance(type_, ir.MapT) or any(map(_holds_map, ir.parts(type_)))


def _is_partial(program: ir.Program, node: ir.Node) -> bool:
    if not isinstance(node, ir.MakeMap | ir.MapOf | ir.Literal) or type(node.type) is not ir.MapT:
        return False
    match node:
        case ir.Literal(value=Map() as table, type=ir.MapT(key=ir.EnumT(cls=members))):
            return any(member not in table for member in members)
        case ir.MapOf(key=ir.Local(name=key), generators=[ir.Generator(conditions=[]) as clause]):
            return key != clause.target.name or not _lists_all(strip(clause.iterable), node.type.key)
        case ir.MapOf(
            key=ir.Identity(owner=ir.Local(name=process)),
            generators=[ir.Generator(conditions=[], iterable=ir.Processes(clusters=listed)) as clause],
            type=ir.MapT(key=ir.RefT(cls=cls)),
        ):
            needed = [cluster.name for cluster in program.clusters if issubclass(cluster.process.classes[0], cls)]
            return process != clause.target.name or not set(needed) <= set(listed)
    return True


def _lists_all(collection: ir.Expr, type_: ir.Type) -> bool:
    return isinstance(collection, ir.Members | ir.Domain) and ir.item_of(collection.type) == type_


@once_per_check
def _has_partial_maps(program: ir.Program) -> bool:
    """Return whether a program uses such a map for anything but an update."""
    nodes = list(ir.walk(*program.functions.values()))
    updates = {id(node.entries) for node in nodes if isinstance(node, ir.MapUpdate)}
    return any(_is_partial(program, node) and id(node) not in updates for node in nodes)


@once_per_check
def _flow_of(program: ir.Program) -> ValueFlow:
    return ValueFlow(program, ())
