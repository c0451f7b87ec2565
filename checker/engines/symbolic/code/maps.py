"""Encoding of map expressions."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from types import MappingProxyType
from typing import Any

from .... import ir
from ....ir import types as t
from ..context import EncodingContext
from ..formulas import values as v
from ..formulas.algebra import (
    as_total,
    choose,
    contains,
    distinct,
    drop_certain,
    equal,
    joint_lift,
    map_entries,
    merge_values,
    set_items,
)
from ..formulas.lifting import enumerate_concrete, is_enumerable, lifter
from ..formulas.logic import Formula, any_of, conj, disj, implies, neg
from ..formulas.skeletons import key_set
from ..formulas.values import Value
from .collections import from_items, union
from .frame import SymbolicFrame, unsupported_error
from .scalars import placeholder
from .sequences import append_if

Entry = tuple[Formula, Value, Value]
"""A (guard, key, value) triple."""


def _make_map(f: SymbolicFrame, e: ir.MakeMap) -> Value:
    return build_map(f, e.type, [(True, *pair) for pair in zip(f.all(e.keys), f.all(e.values), strict=True)])


def build_map(f: SymbolicFrame, type_: t.Type, entries: Iterable[Entry]) -> v.SymTable | v.SymEntryList:
    """Build a map from guarded entries. Later entries override earlier ones."""
    assert isinstance(type_, t.MapT)
    items = tuple(entries)
    if not all(is_enumerable(key) for _, key, _ in items):
        return v.SymEntryList(items)
    of, present = dict[Any, Value](), dict[Any, Formula]()
    for guard, key, value in items:
        for concrete, own in enumerate_concrete(type_.key, key):
            here = conj(guard, own)
            of[concrete] = choose(here, value, of.get(concrete))
            present[concrete] = disj(present.get(concrete, False), here)
    return v.SymTable(of, lifter(f.context, type_.key), drop_certain(present))


def normalize_map(context: EncodingContext, type_: t.Type, value: Value) -> Value:
    """Convert an entry list to a table over the key domain."""
    if not isinstance(value, v.SymEntryList):
        return value
    assert isinstance(type_, t.MapT)
    if context.is_unbounded(type_.key):
        raise unsupported_error(context.program.place, "cannot store a partial map with an unbounded key type")
    known = context.values(type_.key)
    return update_map(v.SymTable(dict.fromkeys(known), lifter(context, type_.key), dict.fromkeys(known, False)), value)


def check_keys(f: SymbolicFrame, base: Value, entries: Value) -> None:
    """Fail if an entry has a key that the table cannot hold, rather than lose the entry."""
    if isinstance(base, v.SymTable) and isinstance(entries, v.SymEntryList):
        for guard, key, _ in entries.items:
            f.fail_unless(implies(guard, any_of(_is_key(base, concrete, key) for concrete in base.of)))


def _map_update(f: SymbolicFrame, e: ir.MapUpdate) -> Value:
    assert isinstance(e.type, t.MapT)
    base, more = f.value(e.value), f.value(e.entries)
    if isinstance(base, v.SymTotalMap) or isinstance(more, v.SymTotalMap):
        return _update_total(f, as_total(base), more)
    if (
        isinstance(base, v.SymTable)
        and isinstance(more, v.SymEntryList)
        and not isinstance(e.type, t.DictT)
        and (base.present or f.context.is_unbounded(e.type.key))
    ):
        base = v.SymEntryList(map_entries(base))
    check_keys(f, base, more)
    result = update_map(base, more)
    if isinstance(e.type, t.DictT) and isinstance(result, v.SymTable) and not f.context.is_unbounded(e.type.key):
        # A key beyond the bounds exists only while it has a value, so that equal dicts have equal tables.
        known = set(f.context.values(e.type.key))
        present = {key: conj(result.has(key), item.present) for key, item in result.of.items() if key not in known}
        return v.SymTable(result.of, result.lift, drop_certain(present))
    return result


def update_map(base: Value, more: Value) -> Value:
    """Encode `base | more` for finite maps."""
    if isinstance(base, v.SymTable) and isinstance(more, v.SymTable):
        return _overlay(base, more)
    if isinstance(base, v.SymEntryList):
        return v.SymEntryList((*base.items, *map_entries(more)))
    return _update_table(base, map_entries(more))


def _overlay(base: v.SymTable, more: v.SymTable) -> v.SymTable:
    keys = dict.fromkeys((*base.of, *more.of))
    of = {key: choose(more.has(key), more.of.get(key), base.of.get(key)) for key in keys}
    return v.SymTable(
        of, joint_lift(base, more), drop_certain({key: disj(base.has(key), more.has(key)) for key in keys})
    )


def _update_table(base: v.SymTable, entries: tuple[Entry, ...]) -> v.SymTable:
    of, present = dict(base.of), {key: base.has(key) for key in base.of}
    for guard, key, value in entries:
        for concrete in of:
            here = conj(guard, _is_key(base, concrete, key))
            if here is not False:
                of[concrete], present[concrete] = choose(here, value, of[concrete]), disj(present[concrete], here)
    return v.SymTable(of, base.lift, drop_certain(present))


def _is_key(table: v.SymTable, concrete: Any, key: Value) -> Formula:
    return key.of.get(concrete, False) if isinstance(key, v.Cases) else equal(table.lift(concrete), key)


def _update_total(f: SymbolicFrame, base: v.SymTotalMap, more: Value) -> v.SymTotalMap:
    """Encode `base | more`. A key outside the range extends the map, until it is stored."""
    if isinstance(more, v.SymTotalMap):
        if more.keys is base.keys:
            return more
        return v.SymTotalMap(
            lambda key: choose(contains(more.keys, key), more.at(key), base.at(key)), union(base.keys, more.keys)
        )
    entries, new = map_entries(more), list[tuple[Formula, Value]]()
    for guard, key, _ in entries:
        with f.under(guard):
            if _has_key(f, base, key) is not True:
                new.append((guard, key))

    def at(key: Value) -> Value:
        previous = base.at(key)
        for guard, own, value in entries:
            previous = choose(conj(guard, equal(own, key)), value, previous)
        return previous

    return v.SymTotalMap(at, union(base.keys, v.SymListSet(tuple(new))) if new else base.keys)


def _has_key(f: SymbolicFrame, value: v.SymTotalMap, key: Value) -> Formula:
    """Encode `key in value` on the current path."""
    return neg(f.simplify(neg(contains(value.keys, key))))


def _map_item(f: SymbolicFrame, e: ir.MapItem) -> Value:
    value, key = f.value(e.value), f.value(e.key)
    if isinstance(value, v.SymTotalMap):
        has, stored = _has_key(f, value, key), value.at(key)
        if stored is None:
            stored = placeholder(f, e.type)
        if isinstance(e.value.type, t.DictT):
            return v.SymOptional(conj(has, stored.present), stored.item)
        f.fail_unless(has)
        return stored
    here = [(item, guard) for guard, item in _lookup(value, key) if guard is not False]
    f.fail_unless(any_of(guard for _, guard in here))
    return merge_values(here) if here else placeholder(f, e.type)


def _lookup(value: v.SymTable | v.SymEntryList, key: Value) -> Iterator[tuple[Formula, Value]]:
    """Yield the guarded values for a key. Later ones take precedence."""
    if isinstance(value, v.SymEntryList):
        yield from ((conj(guard, equal(own, key)), item) for guard, own, item in value.items)
        return
    for concrete, item in value.of.items():
        yield conj(value.has(concrete), _is_key(value, concrete, key)), item


def _each_entry(e: ir.Expr, value: Value, function: Callable[[Value, Value], Value]) -> Value:
    """Apply `function` to each key and value of the map `e`, which has this `value`."""
    if isinstance(value, v.SymEntryList):
        raise unsupported_error(e.place, "cannot iterate over a partial map", instead="look up its keys individually")
    if not isinstance(value, v.SymTotalMap):
        entries = map_entries(value)
    elif isinstance(value.keys, v.SymPredicateSet):
        return _image(value.keys, lambda key: function(key, value.at(key)))
    else:
        entries = tuple((guard, key, value.at(key)) for guard, key in distinct(value.keys))
    sequence = v.SymSequence(v.constant(0), ())
    for guard, key, item in entries:
        sequence = append_if(sequence, guard, function(key, item))
    return sequence


def _map_values(f: SymbolicFrame, e: ir.MapValues) -> Value:
    return _each_entry(e.value, f.value(e.value), lambda key, item: item)


def _map_pairs(f: SymbolicFrame, e: ir.MapPairs) -> Value:
    return pairs_of(e.value, f.value(e.value))


def pairs_of(e: ir.Expr, value: Value) -> Value:
    """Encode `e.items()` for a map that has this `value`."""
    return _each_entry(e, value, lambda key, item: v.SymTuple((key, item)))


def _image(keys: v.Set, function: Callable[[Value], Value]) -> v.Set:
    """Apply `function` to each key of an unbounded map. The result is a multiset, with one item per key."""
    return from_items(lambda: (replace(r, item=function(r.item), key=r.item) for r in set_items(keys)))


def _every(f: SymbolicFrame, e: ir.Every) -> Value:
    assert isinstance(e.type, t.MapT)
    every = f.value(e.value)
    if f.context.is_unbounded(e.type.key):
        keys = v.SymListSet(()) if isinstance(e.type, t.DictT) else key_set(f.context, e.type.key)
        return v.SymTotalMap(lambda key: every, keys)
    return v.SymTable(dict.fromkeys(f.context.values(e.type.key), every), lifter(f.context, e.type.key))


MAPS: MappingProxyType[type[ir.Expr], Callable[[SymbolicFrame, Any], Value]] = MappingProxyType(
    {
        ir.MakeMap: _make_map,
        ir.Every: _every,
        ir.MapItem: _map_item,
        ir.MapUpdate: _map_update,
        ir.MapValues: _map_values,
        ir.MapPairs: _map_pairs,
    }
)
"""Encoders for map expressions."""
