"""Lift concrete values to symbolic ones, and enumerate the concrete values of a symbolic one."""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterable, Iterator
from typing import Any

import z3

from .....models.language import Map, ModelError, Sent
from ....ir import types as t
from ..context import EncodingContext
from . import values as v
from .algebra import has_index
from .logic import Formula, all_of, conj, neg
from .unions import inject_variant
from .values import Value


def lift(context: EncodingContext, type_: t.Type, concrete: Any) -> Value:
    """Convert a concrete value to a symbolic constant."""
    match type_:
        case t.Bool():
            return concrete
        case t.NoneT():
            return v.SymOptional(False, None)
        case t.OptionalT(item=item):
            if concrete is None:
                return v.SymOptional(False, None)
            return v.SymOptional(True, lift(context, item, concrete))
        case t.TupleT(items=items):
            return v.SymTuple(tuple(lift(context, i, p) for i, p in zip(items, concrete, strict=True)))
        case t.RecordT(names=names, items=items):
            pairs = zip(names, items, strict=True)
            return v.SymTuple(tuple(lift(context, item, getattr(concrete, name)) for name, item in pairs))
        case t.UnionT(items=records):
            record = next(record for record in records if record.cls is type(concrete))
            return inject_variant(type_, record, lift(context, record, concrete))
        case t.SentT(message=message):
            return v.SymTuple(
                (v.constant(concrete.sender), v.constant(concrete.to), lift(context, message, concrete.message))
            )
        case t.SeqT(item=item):
            return v.SymSequence(v.constant(len(concrete)), tuple(lift(context, item, p) for p in concrete))
        case t.SetT(item=item):
            return make_bit_set(context, item, ((p, True) for p in concrete))
        case t.MapT(key=key, value=value):
            return v.SymTable({k: lift(context, value, concrete[k]) for k in concrete}, lifter(context, key))
        case t.SymbolT() | t.RefT() if context.free and _is_of_any_size(context, type_, concrete):
            raise ModelError("no-symbolic-meaning", f"cannot name {concrete!r}, because its group may have any size")
    return v.constant(concrete)


def _is_of_any_size(context: EncodingContext, type_: t.Type, member: Any) -> bool:
    if not isinstance(type_, t.RefT):
        return context.is_unbounded_symbol(type_)
    return member.cluster in context.any_clusters


def lifter(context: EncodingContext, type_: t.Type) -> Callable[[Any], Value]:
    """Return `lift` specialised to one type."""
    return lambda concrete: lift(context, type_, concrete)


def make_bit_set(context: EncodingContext, item: t.Type, pairs: Iterable[tuple[Any, Formula]]) -> v.SymBitSet:
    """Build a bit set from concrete values and their membership conditions."""
    return v.SymBitSet({concrete: guard for concrete, guard in pairs if guard is not False}, lifter(context, item))


def enumerate_concrete(type_: t.Type, value: Value) -> Iterator[tuple[Any, Formula]]:
    """Yield each concrete value of an enumerable symbolic value, with its guard. Values may repeat."""
    match type_:
        case t.Bool():
            yield from (
                (concrete, guard) for concrete, guard in ((True, value), (False, neg(value))) if guard is not False
            )
        case t.NoneT() if isinstance(value, v.SymOptional):
            yield None, True
        case t.OptionalT(item=item):
            yield from _enumerate_optional(item, value)
        case t.TupleT(items=items):
            yield from _enumerate_product(items, value.items)
        case t.RecordT(cls=cls, items=items):
            yield from ((cls(*concrete), guard) for concrete, guard in _enumerate_product(items, value.items))
        case t.UnionT(items=records):
            for record, variant in zip(records, value.items, strict=True):
                yield from (
                    (concrete, guard)
                    for concrete, guard in _enumerate_optional(record, variant)
                    if concrete is not None
                )
        case t.SentT(message=message):
            ends = t.NoneT()
            yield from ((Sent(*concrete), g) for concrete, g in _enumerate_product((ends, ends, message), value.items))
        case t.SeqT(item=item):
            yield from _enumerate_sequence(item, value)
        case t.SetT():
            yield from _enumerate_set(value)
        case t.MapT(value=item):
            yield from _enumerate_map(item, value)
        case _:
            yield from value.of.items()


def _enumerate_optional(item: t.Type, value: v.SymOptional) -> Iterator[tuple[Any, Formula]]:
    if value.present is not True:
        yield None, neg(value.present)
    if value.present is not False:
        yield from ((concrete, conj(value.present, guard)) for concrete, guard in enumerate_concrete(item, value.item))


def _enumerate_product(types: Iterable[t.Type], items: tuple[Value, ...]) -> Iterator[tuple[tuple[Any, ...], Formula]]:
    choices = [list(enumerate_concrete(type_, item)) for type_, item in zip(types, items, strict=True)]
    for combination in itertools.product(*choices):
        guard = all_of(guard for _, guard in combination)
        if guard is not False:
            yield tuple(concrete for concrete, _ in combination), guard


def _enumerate_sequence(item: t.Type, value: v.SymSequence) -> Iterator[tuple[Any, Formula]]:
    for length, guard in value.length.of.items():
        items = value.items[:length]
        if len(items) != length or any(listed is None for listed in items):
            # This length is infeasible; see `sequence_items`.
            continue
        for concrete, own in _enumerate_product((item,) * length, items):
            yield concrete, conj(guard, own)


def _enumerate_set(value: v.SymBitSet) -> Iterator[tuple[Any, Formula]]:
    sure = frozenset(key for key, guard in value.of.items() if guard is True)
    unsure = [(key, guard) for key, guard in value.of.items() if not isinstance(guard, bool)]
    for which in itertools.product((False, True), repeat=len(unsure)):
        chosen = [(key, guard if present else neg(guard)) for present, (key, guard) in zip(which, unsure, strict=True)]
        members = sure | frozenset(key for present, (key, _) in zip(which, chosen, strict=True) if present)
        yield members, all_of(guard for _, guard in chosen)


def _enumerate_map(type_: t.Type, value: v.SymTable) -> Iterator[tuple[Any, Formula]]:
    choices = [
        [(item, conj(value.has(k), g)) for item, g in enumerate_concrete(type_, entry)] for k, entry in value.of.items()
    ]
    ways = [(*present, (_MISSING, neg(value.has(key)))) for key, present in zip(value.of, choices, strict=True)]
    for combination in itertools.product(*ways):
        guard = all_of(guard for _, guard in combination)
        if guard is not False:
            pairs = zip(value.of, combination, strict=True)
            yield Map({key: item for key, (item, _) in pairs if item is not _MISSING}), guard


_MISSING = object()
"""Sentinel for a missing map key."""


def is_enumerable(value: Value) -> bool:
    """Return whether the value contains no unbounded integer or symbol."""
    match value:
        case None | bool() | z3.BoolRef() | v.Cases() | v.SymBitSet():
            return True
        case v.SymOptional(item=item):
            return is_enumerable(item)
        case v.SymTuple(items):
            return all(map(is_enumerable, items))
        case v.SymSequence(length, items):
            return is_enumerable(length) and all(map(is_enumerable, items))
        case v.SymTable(of):
            return all(map(is_enumerable, of.values()))
    return False


def sequence_items(value: v.SymSequence) -> list[tuple[Formula, Value]]:
    """Return the items of a bounded sequence with their presence conditions.

    Slots that hold None are skipped: they are never occupied, even if the length formula does not fold to show it.
    """
    guarded = ((has_index(value, i), item) for i, item in enumerate(value.items) if item is not None)
    return [(present, item) for present, item in guarded if present is not False]
