"""Lowering of `self.wire[i][j] = item` as one store to a computed address.

The IR builds a new map at each level, which would copy every entry of the field.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple, TypeGuard

from .... import ir
from ...layout.reps import CELL_BITS, MapRep, Rep
from ..kernel.cells import Cell, add, multiply
from ..kernel.frame import InlineFrame
from ..kernel.values import widen
from ..operations.access import at_memory, is_large, store_value
from ..operations.coerce import has_every_key, materialise, new_key
from ..operations.snapshot import snapshot


class EntryStore(NamedTuple):
    """The assignment of an `item` within nested `tables`, which have all of the `keys`."""

    tables: list[MapRep]
    keys: list[ir.Expr]
    item: ir.Expr

    def emit(self, f: InlineFrame, address: Cell) -> Cell:
        """Emit the store to the field at an address, and return the position of the first key."""
        pairs = zip(self.tables, self.keys, strict=True)
        positions = [new_key(f, table, snapshot(f, f.value(key))) for table, key in pairs]
        row = materialise(f, f.value(self.item), widen(self.tables[-1].value))
        if row.at is None or row.at[0] == "m":  # It may read the entry that it replaces.
            row = materialise(f, snapshot(f, row))
        for table, position in zip(self.tables, positions, strict=True):
            address = add(address, multiply(position, table.value.cells))
        store_value(f, row, at_memory(row.rep, "m", address))
        return positions[0]


def find_entry_store(f: InlineFrame, name: str, rep: Rep, update: ir.Expr) -> EntryStore | None:
    """Recognise such an update of a field. One with constant keys in a small map keeps its exact write set instead."""
    if not _is_total(rep) or (entry := _single_entry(update)) is None:
        return None
    tables, keys, item = [rep], [entry[0]], entry[1]
    while _is_total(inner := tables[-1].value) and (entry := _single_entry(item)):
        assert isinstance(item, ir.MapUpdate)
        if not _reads_entry(item.value, name, keys):
            break
        tables.append(inner)
        keys.append(entry[0])
        item = entry[1]
    with f.detached_block():
        lowered = [f.value(key) for key in keys]
    if not all(map(has_every_key, tables, lowered, strict=False)):
        return None
    if not is_large(rep) and all(isinstance(cell, int) for key in lowered for cell in materialise(f, key).cells):
        return None
    return EntryStore(tables, keys, item)


def _is_total(rep: Rep) -> TypeGuard[MapRep]:
    return isinstance(rep, MapRep) and not rep.spare and rep.index_domain is None and rep.count <= CELL_BITS


def _single_entry(update: ir.Expr) -> tuple[ir.Expr, ir.Expr] | None:
    match update:
        case ir.MapUpdate(entries=ir.MakeMap(keys=(key,), values=(item,))):
            return key, item
    return None


def _reads_entry(expr: ir.Expr, name: str, keys: Sequence[ir.Expr]) -> bool:
    """Return whether an expression is `self.name[key]...` with these keys."""
    if not keys:
        return isinstance(expr, ir.ReadField) and isinstance(expr.owner, ir.Self) and expr.name == name
    return (
        isinstance(expr, ir.MapItem) and _is_same_key(expr.key, keys[-1]) and _reads_entry(expr.value, name, keys[:-1])
    )


def _is_same_key(one: ir.Expr, other: ir.Expr) -> bool:
    return one is other or (isinstance(one, ir.Local) and isinstance(other, ir.Local) and one.name == other.name)
