"""The targets of in-place changes, such as `self.acks[peer]`, and how a change becomes an assignment of their root."""

from __future__ import annotations

import ast
from collections.abc import Callable
from dataclasses import dataclass, replace

from ... import ir
from .. import build
from ..aliasing.objects import ITEMS, Path
from ..aliasing.origins import Change
from ..declarations.static import bound_to_dict, unsupported_error
from ..declarations.types import dict_type
from ..expressions import dicts
from ..expressions.convert import convert
from ..scope import LocalScope, WideningNeeded
from .assignments import lower_target, resolve_field

Block = tuple[ir.Stmt, ...]


@dataclass(frozen=True)
class Location:
    """A field, a local variable, or a part of one.

    Attributes:
        root: The field or variable.
        path: The way from the root to the location.
        indices: The keys and indices on the way.
        value: The current value.
        rebuild: Returns the value of the root, given a new value for the location.
        retype: Returns the type of the root, given a new type for the location.
    """

    root: ast.expr
    path: Path
    indices: tuple[ir.Expr, ...]
    value: ir.Expr
    rebuild: Callable[[ir.Expr], ir.Expr]
    retype: Callable[[ir.Type], ir.Type]

    def inside(
        self, value: ir.Expr, rebuild: Callable[[ir.Expr], ir.Expr], retype: Callable[[ir.Type], ir.Type]
    ) -> Location:
        """Return a location within this one."""
        return replace(
            self,
            value=value,
            rebuild=lambda new: self.rebuild(rebuild(new)),
            retype=lambda new: self.retype(retype(new)),
        )


def locate(scope: LocalScope, node: ast.expr) -> Location:
    """Resolve the collection that a statement changes. It is never None."""
    location = _locate(scope, node)
    type_ = location.value.type
    if not isinstance(type_, ir.OptionalT):
        return location
    present = ir.Unwrap(build.fresh(location.value.place), type_.item, location.value)
    return location.inside(present, lambda new: convert(new, type_) or new, ir.OptionalT)


def _locate(scope: LocalScope, node: ast.expr) -> Location:
    match node:
        case ast.Name(id=name) if name in scope.locals:
            return _root(node, scope.lower(scope, node, None))
        case ast.Attribute(value=owner) if ir.owner_classes(scope.non_optional(owner).type):
            resolve_field(scope, node)
            return _root(node, scope.lower(scope, node, None))
        case ast.Attribute(value=owner, attr=name) if isinstance(record := scope.non_optional(owner).type, ir.RecordT):
            outer, place, field = locate(scope, owner), scope.place(node), scope.lower(scope, node, None)
            if isinstance(outer.value.type, ir.RecordT) and isinstance(field, ir.RecordItem):
                inner = outer.inside(
                    field.replaced(value=outer.value),
                    lambda new: ir.Replace(place, record, outer.value, (field.name,), (new,)),
                    lambda _: record,
                )
                return replace(inner, path=(*outer.path, (record.cls, name)))
        case ast.Subscript(value=owner, slice=index) if not isinstance(index, ast.Slice):
            return locate_item(scope, locate(scope, owner), index, scope.place(node))
    scope.expr(node)
    raise unsupported_error(scope, node, "changing this value in place")


def _root(node: ast.expr, value: ir.Expr) -> Location:
    return Location(node, (), (), value, lambda new: new, lambda new: new)


def locate_item(scope: LocalScope, outer: Location, node: ast.expr, place: ir.Place) -> Location:
    """Resolve an item of a list, tuple or map."""
    whole, type_ = outer.value, outer.value.type
    if isinstance(type_, ir.MapT):
        index = map_key(scope, outer, node)
        make: Callable[[ir.Type, ir.Type], ir.Type] = ir.DictT.of if isinstance(type_, ir.DictT) else ir.MapT
        inner = outer.inside(
            dicts.lookup(scope, place, whole, index),
            lambda new: dicts.with_entry(place, whole, index, new),
            lambda new: make(type_.key, new),
        )
        return replace(inner, path=(*outer.path, ITEMS), indices=(*outer.indices, index))
    index = scope.of(node, ir.Int(), "an index")
    if isinstance(type_, ir.SeqT):
        inner = outer.inside(
            ir.SeqItem(place, type_.item, whole, index), lambda new: splice(place, whole, index, 1, [new]), ir.SeqT
        )
        return replace(inner, path=(*outer.path, ITEMS), indices=(*outer.indices, index))
    if not (isinstance(type_, ir.TupleT) and isinstance(index, ir.Literal) and index.value in range(len(type_.items))):
        raise scope.error("no-index", node, actual=ir.describe(type_), advice="")
    items = [ir.TupleItem(build.fresh(place), item_type, whole, number) for number, item_type in enumerate(type_.items)]
    chosen = next(item for item in items if item.index == index.value)
    inner = outer.inside(
        chosen,
        lambda new: ir.MakeTuple(place, type_, tuple(new if item is chosen else item for item in items)),
        lambda new: ir.TupleT(tuple(new if item is chosen else item.type for item in items)),
    )
    return replace(inner, path=(*outer.path, chosen.index))


def map_key(scope: LocalScope, location: Location, node: ast.expr) -> ir.Expr:
    """Translate a key of a map that is about to change."""
    type_ = dicts.map_type(location.value)
    key = scope.expr(node, type_.key)
    require_dict(scope, location, key.type, ir.Never())
    return scope.as_type(key, type_.key, "the key of the map")


def require_dict(scope: LocalScope, location: Location, key: ir.Type, item: ir.Type) -> None:
    """Give a local dict a type that can lack keys and can hold these entries. Leave a field or `Map` as it is."""
    type_, root = dicts.map_type(location.value), location.root
    if isinstance(root, ast.Name) and (isinstance(type_, ir.DictT) or bound_to_dict(scope, root.id)):
        keys = type_.key if ir.admits(type_.key, key) else ir.unite(type_.key, key)
        items = ir.map_item(type_) if ir.admits(ir.map_item(type_), item) else ir.unite(ir.map_item(type_), item)
        if keys and items and keys != ir.Never() and (wider := dict_type(keys, items)) != type_:
            raise WideningNeeded(root.id, location.retype(wider))


def admit(scope: LocalScope, location: Location, type_: ir.Type) -> None:
    """Widen a local variable, if a part of it is to hold a value of another type. This is how `[]` gets its type."""
    own = location.value.type
    if isinstance(location.root, ast.Name) and not ir.admits(own, type_):
        wider = ir.unite(own, type_)
        if wider is not None and location.retype(wider) != location.retype(own):
            raise WideningNeeded(location.root.id, location.retype(wider))


def unbounded_type(sequence: ir.Expr) -> ir.SeqT:
    """Return the type of a sequence without its bound on the length."""
    return ir.SeqT(ir.parts(sequence.type)[0])


def splice(
    place: ir.Place, whole: ir.Expr, index: ir.Expr, removed: int | ir.Expr, added: list[ir.Expr] | ir.Expr
) -> ir.Expr:
    """Return a sequence in which some items from an index on are replaced. The index is clamped, as in a slice."""
    type_ = unbounded_type(whole)
    result: ir.Expr = ir.Slice(build.fresh(place), type_, whole, None, index)
    if added:
        middle = ir.MakeSeq(build.fresh(place), type_, tuple(added)) if isinstance(added, list) else added
        result = ir.Concat(build.fresh(place), type_, result, middle)
    tail = ir.Slice(build.fresh(place), type_, whole, index, None)
    if removed:
        tail = ir.Slice(
            tail.place, type_, tail, build.integer(place, removed) if isinstance(removed, int) else removed, None
        )
    return ir.Concat(build.fresh(place), type_, result, tail)


def commit(
    scope: LocalScope, node: ast.stmt, location: Location, new: ir.Expr, change: Change, taken: ir.Expr | None = None
) -> Block:
    """Return the assignment that gives a location its new value. The local `change.taken` receives `taken`."""
    facts, place = scope.narrowed, scope.place(node)
    pairs = [lower_target(scope, location.root, location.rebuild(new))]
    if isinstance(location.root, ast.Name):
        scope.narrowed |= facts & {location.root.id}  # it is still not None
    if taken is not None:
        pairs.insert(0, lower_target(scope, build.name(change.taken, node), taken))
    statement = ir.Assign(place, tuple(target for target, _ in pairs), tuple(value for _, value in pairs))
    return (
        scope.explain(statement, change._replace(path=location.path, operands=(*location.indices, *change.operands))),
    )
