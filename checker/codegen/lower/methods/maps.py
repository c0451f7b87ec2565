"""Lowering of map expressions."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace
from types import MappingProxyType

from .... import ir
from ...layout.reps import MapRep, OptionalRep
from ...layout.slots import SlotRep
from ..kernel.cells import Cell, bit_or, compare, eq, select
from ..kernel.frame import InlineFrame, LoweringRule
from ..kernel.values import NONE_VALUE, Aggregate, Flat, LazyEntries, LazySequence, UniformMap, Value, widen
from ..operations.access import is_large, make_temporary, select_element
from ..operations.coerce import existing_key, get_item, has_every_key, materialise, new_key, put_entries, spare_bit
from ..operations.entries import make_entries, store_entries
from ..operations.loops import emit_loop, items_of, key_count
from ..operations.members import in_memory, new_slots, read_slot
from ..operations.slots import Slots
from ..operations.snapshot import snapshot
from ..operations.types import rep_of, unsized_type_error
from ..status import FAILED
from .sequences import unify_reps


def _make_map(f: InlineFrame, e: ir.MakeMap) -> Value:
    keys, values = [f.value(k) for k in e.keys], [f.value(v) for v in e.values]

    return _make_entries(f, e.type, keys, values)


def _make_entries(f: InlineFrame, type_: ir.Type, keys: Sequence[Value], values: Sequence[Value]) -> LazyEntries:
    """Build map entries from keys and values that are already lowered."""

    def put(entry: Callable[[Value, Value], None]) -> None:
        for key, item in zip(keys, values, strict=True):
            entry(key, item)

    def compute() -> Value:
        return _make_entries(f, type_, [snapshot(f, key) for key in keys], [snapshot(f, item) for item in values])

    return make_entries(f, type_, put, compute)


def _map_item(f: InlineFrame, e: ir.MapItem) -> Value:
    whole, key = f.value(e.value), f.value(e.key)
    if isinstance(whole, UniformMap):
        return whole.value
    if isinstance(whole, LazyEntries):
        stored = store_entries(f, whole)
        is_present, position = stored.find(key)
        f.writer.stop_unless(is_present, FAILED)
        return stored.value(position)
    temp = materialise_map(f, whole, e.value.type)
    rep = temp.rep
    if isinstance(rep, SlotRep):
        return Slots(f, temp, materialise).get(key)
    assert isinstance(rep, MapRep)
    position = f.writer.let(existing_key(f, temp, key))
    if not has_every_key(rep, key):
        f.writer.stop_unless(compare(0, "<=", position), FAILED)
    return select_element(
        f, temp, 0, rep.value, len(rep.keys), max(position, 0) if isinstance(position, int) else position
    )


def materialise_map(f: InlineFrame, value: Value, type_: ir.Type) -> Flat:
    """Materialise a map as cells."""
    if isinstance(value, Flat):
        return value
    rep = rep_of(f.context, type_) if isinstance(type_, ir.DictT) else f.context.reps.of_type(type_)
    if rep is None:
        raise unsized_type_error(f.context, type_, "this map", f.place)
    return materialise(f, value, widen(rep))


def _map_update(f: InlineFrame, e: ir.MapUpdate) -> Value:
    whole, entries = materialise_map(f, f.value(e.value), e.type), f.value(e.entries)
    rep = whole.rep
    if isinstance(rep, SlotRep):
        result = Slots(f, new_slots(f, rep, whole), materialise)
        update_slots(f, result, entries, e.entries.type)
        return result.whole
    assert isinstance(rep, MapRep)
    if not isinstance(entries, LazyEntries):
        key_count(f, whole)  # The result would keep a spare key.
        other = materialise_map(f, entries, e.type)
        return materialise(f, other, unify_reps(f, rep, other.rep))
    if isinstance(e.entries, ir.MakeMap) and not is_large(rep):
        # A dict literal has few entries, and they are independent.
        return _update_cells(f, whole, rep, entries)
    temp = make_temporary(f, widen(rep), whole)
    put_entries(f, entries, temp)
    return temp


def update_slots(f: InlineFrame, whole: Slots, entries: Value, type_: ir.Type) -> None:
    """Change a sparse dict in place. An entry with None removes its key."""
    if isinstance(entries, LazyEntries):
        entries.put(whole.assign)
        return
    pairs = _pairs(f, materialise_map(f, entries, type_))
    emit_loop(f, pairs, lambda pair: whole.assign(get_item(f, pair, 0), get_item(f, pair, 1)))


def _update_cells(f: InlineFrame, whole: Flat, rep: MapRep, entries: LazyEntries) -> Flat:
    """Replace a few values of a map, reusing the expressions for the other cells."""
    cells = list(whole.cells)
    kept = rep.of(widen(rep.value))
    width = rep.value.cells

    def put(key: Value, item: Value) -> None:
        position = new_key(f, rep, key)
        if rep.has_mask:
            cells[-1] = bit_or(cells[-1], spare_bit(rep, position))
        new = [f.writer.let(c) for c in materialise(f, item, kept.value).cells]
        for number_ in range(len(rep.keys)):
            for at, cell in enumerate(new, number_ * width):
                cells[at] = select(eq(position, number_), cell, cells[at])

    entries.put(put)
    return Flat(kept, tuple(cells))


def _is_empty(type_: ir.Type) -> bool:
    """Return whether a map has the type of `{}`, whose entries have no representation."""
    return isinstance(type_, ir.MapT) and isinstance(type_.key, ir.Never)


_NO_ITEMS = LazySequence(0, 0, lambda position: NONE_VALUE, True)


def _map_values(f: InlineFrame, e: ir.MapValues) -> Value:
    whole = f.value(e.value)
    if _is_empty(e.value.type):
        return _NO_ITEMS
    if isinstance(whole, LazyEntries):
        stored = store_entries(f, whole)
        return stored.each(stored.value)
    temp = materialise_map(f, whole, e.value.type)
    rep = temp.rep
    if isinstance(rep, SlotRep):
        pairs = _pairs(f, temp)
        return replace(pairs, get=lambda position: get_item(f, pairs.get(position), 1))
    assert isinstance(rep, MapRep)
    count = key_count(f, temp)
    return LazySequence(count, count, lambda i: select_element(f, temp, 0, rep.value, count, i))


def _map_pairs(f: InlineFrame, e: ir.MapPairs) -> Value:
    whole = f.value(e.value)
    if _is_empty(e.value.type):
        return _NO_ITEMS
    if isinstance(whole, LazyEntries):
        stored = store_entries(f, whole)
        return stored.each(lambda position: Aggregate((stored.key(position), stored.value(position))))
    return _pairs(f, materialise_map(f, whole, e.value.type))


def _pairs(f: InlineFrame, temp: Flat) -> LazySequence:
    """Return the keys and values of a map. A sparse dict leaves out the absent keys, which its readers skip anyway."""
    rep = temp.rep
    if isinstance(rep, SlotRep):
        stored = in_memory(f, materialise(f, snapshot(f, temp)))

        def get(position: Cell) -> Value:
            key, value = read_slot(f, stored, position)
            assert value is not None
            return Aggregate((key, Flat(OptionalRep(value.rep), (1, *value.cells))))

        return LazySequence(f.writer.let(stored.cells[0]), rep.slots, get, fixed=True, is_rolled=True)
    assert isinstance(rep, MapRep)
    keys = items_of(f, temp, rep)
    count = keys.most
    return LazySequence(
        count, count, lambda i: Aggregate((keys.get(i), select_element(f, temp, 0, rep.value, count, i)))
    )


EXPRESSIONS: MappingProxyType[type[ir.Expr], LoweringRule] = MappingProxyType(
    {
        ir.MakeMap: _make_map,
        ir.Every: lambda f, e: UniformMap(f.value(e.value)),
        ir.MapItem: _map_item,
        ir.MapUpdate: _map_update,
        ir.MapValues: _map_values,
        ir.MapPairs: _map_pairs,
    }
)
