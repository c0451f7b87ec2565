"""Find the entries of a collection that an expression reads or an assignment changes.

    self.inbox[owner].add(Ping(node))    # changes only the entry `inbox`, `owner`, `Ping(node)`

An entry is a value of a map, the membership of one item in a set, or a field of a record, at any depth. Where the form
of an update is not known, the whole collection counts as changed.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from ... import ir
from .keys import Contents, KeyAnalysis, Tag
from .updates import HasEffects, is_same, strip

Path = tuple[ir.Expr | str, ...]
"""The keys, members and field names that lead to an entry."""


class Change(NamedTuple):
    """A changed entry, with the expressions that decide whether and how it changes."""

    path: Path
    inputs: tuple[ir.Node, ...]


def split_access(node: ir.Node) -> tuple[ir.Node, Path]:
    """Return the collection from which a node reads an entry, and the path to that."""
    match node:
        case ir.Widen(value=whole) | ir.Unwrap(value=whole):
            return split_access(whole)
        case ir.MapItem(value=whole, key=key):
            root, path = split_access(whole)
            return root, (*path, key)
        case ir.Contains(collection=ir.Expr(type=ir.SetT() | ir.MapT()) as whole, item=key):
            root, path = split_access(whole)
            return root, (*path, key)
        case ir.RecordItem(value=whole, name=name):
            root, path = split_access(whole)
            return root, (*path, name)
    return node, ()


def list_changes(cell: ir.Expr, value: ir.Expr, has_effects: HasEffects, path: Path = ()) -> Iterator[Change]:
    """Yield the entries in which a value may differ from the `cell` that it replaces, which is at `path`."""
    value = strip(value)
    if is_same(value, cell) and not has_effects(cell):  # a key with effects may be another one the second time
        return
    if isinstance(value, ir.MapUpdate) and isinstance(value.entries, ir.MakeMap):
        yield from list_changes(cell, value.value, has_effects, path)
        for key, item in zip(value.entries.keys, value.entries.values, strict=True):
            entry = ir.MapItem(item.place, item.type, cell, key)
            yield from _list_inner_changes(entry, item, has_effects, (*path, key))
    elif isinstance(value, ir.MapUpdate) and isinstance(entries := value.entries, ir.MapOf):
        yield from list_changes(cell, value.value, has_effects, path)
        yield Change((*path, entries.key), (entries,))
    elif isinstance(value, ir.Replace):
        yield from list_changes(cell, value.value, has_effects, path)
        for name, item in zip(value.names, value.items, strict=True):
            field = ir.RecordItem(item.place, item.type, cell, name)
            yield from _list_inner_changes(field, item, has_effects, (*path, name))
    elif isinstance(value, ir.SetOperation) and value.op is not ir.SetOp.INTERSECTION and _list_members(value.right):
        yield from list_changes(cell, value.left, has_effects, path)
        yield from (Change((*path, member), (value.right,)) for member in _list_members(value.right))
    else:
        yield Change(path, (value,))


def _list_inner_changes(cell: ir.Expr, value: ir.Expr, has_effects: HasEffects, path: Path) -> list[Change]:
    return list(list_changes(cell, value, has_effects, path)) or [Change(path, (value,))]


def _list_members(members: ir.Expr) -> tuple[ir.Expr, ...]:
    match strip(members):
        case ir.MakeSet(items=items):
            return items
        case ir.SetOf(body=body):
            return (body,)
    return ()


def describe_path(path: Path, keys: KeyAnalysis) -> Contents:
    """Return what is known about a path, as about a tuple of its steps."""
    fields = (Tag((depth,), step) for depth, step in enumerate(path) if isinstance(step, str))
    return *fields, *keys.combine((depth, step) for depth, step in enumerate(path) if isinstance(step, ir.Expr))
