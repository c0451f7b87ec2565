"""Domain checks on the values that a step stores; the symbolic counterpart of `semantics.domains`."""

from __future__ import annotations

from dataclasses import replace
from typing import Any, NamedTuple

import z3

from .....models.language import ModelError
from .....models.language.arithmetic import names_in
from .....models.language.limits import is_limit
from ....ir import types as t
from ..context import EncodingContext
from ..formulas import order
from ..formulas import values as v
from ..formulas.algebra import as_array, as_total, contains, int_less, set_items, subset
from ..formulas.lifting import lift, lifter, make_bit_set
from ..formulas.logic import Formula, any_of, conj, disj, exists, neg
from ..formulas.skeletons import key_set
from ..formulas.terms import INTEGER, make_fresh
from ..formulas.values import Value


class DomainCheck(NamedTuple):
    """A value restricted to its domain, with the conditions under which it was outside.

    Exceeding a parameter bound prunes the step (`cut`). Exceeding a literal or a declared limit is `failed`.
    """

    value: Value
    cut: Formula = False
    failed: Formula = False


def check_domain(context: EncodingContext, type_: t.Type, value: Value) -> DomainCheck:
    """Check a value against the domain of `type_`."""
    match type_, value:
        case _, None:
            return DomainCheck(None)
        case _, v.SymBag():
            raise v.unknown_order_error()
        case t.Int(), _:
            return _number(context, type_, value)
        case t.RefT() | t.SymbolT(), v.Cases() if not context.is_unbounded_symbol(type_):
            return _identity(context, type_, value)
        case t.RefT(), _ if not _has_sort_of(context, type_, value):
            raise v.mixed_clusters_error()
        case t.OptionalT(item=item), v.SymOptional(present, inner):
            checks = check_domain(context, item, inner)
            return DomainCheck(
                v.SymOptional(present, checks.value), conj(present, checks.cut), conj(present, checks.failed)
            )
        case ((t.TupleT(items=types) | t.RecordT(items=types)), v.SymTuple(items)):
            parts = [check_domain(context, x, item) for x, item in zip(types, items, strict=True)]
            return _combine_in_order(v.SymTuple(tuple(part.value for part in parts)), parts)
        case t.UnionT(items=records), _:
            return check_domain(context, t.TupleT(tuple(map(t.OptionalT, records))), value)
        case t.SeqT(), v.SymSequence():
            return _sequence(context, type_, value)
        case t.SetT(item=item), v.SymBitSet():
            return _bits(context, item, value)
        case t.SetT(item=item), v.SymListSet(items):
            return _listing(context, item, items)
        case t.MapT(key=key), v.SymTable() if not context.is_unbounded(key):
            return _table(context, type_, value)
        case t.MapT(), _:
            return _total(context, type_, as_total(value))
        case t.SeqT(item=item), v.SymArray() | v.SymRange():
            whole, index = as_array(value), make_fresh(INTEGER, "index")
            any_element = v.GuardedItem(conj(index >= 0, int_less(index, whole.length)), whole.at(index), (index,))
            size = _number(context, t.Int(None, type_.most), whole.length)
            return _combine_in_order(value, [size, _any_item(context, item, any_element)])
        case t.SetT(item=item), v.SymPredicateSet():
            return _combine(value, [_any_item(context, item, element) for element in value.elements()])
    return DomainCheck(value)


def _has_sort_of(context: EncodingContext, type_: t.RefT, ref: Value) -> bool:
    return context.is_unbounded(type_) and not isinstance(ref, v.Cases) and bool(ref.sort().eq(context.sort(type_)))


def _any_item(context: EncodingContext, type_: t.Type, element: v.GuardedItem) -> DomainCheck:
    """Return whether some item of an unbounded collection leaves its domain."""
    _, *ways = check_domain(context, type_, element.item)
    return DomainCheck(None, *(exists(element.variables, conj(element.guard, way)) for way in ways))


def _combine(value: Value, parts: list[DomainCheck]) -> DomainCheck:
    return DomainCheck(value, any_of(part.cut for part in parts), any_of(part.failed for part in parts))


def _combine_in_order(value: Value, parts: list[DomainCheck]) -> DomainCheck:
    """Combine checks in the reference engine's order: it stops at the first part that prunes the step."""
    cut: Formula = False
    failed: Formula = False
    for part in parts:
        if part.failed is not False:
            failed = disj(failed, conj(neg(cut), part.failed))
        cut = disj(cut, part.cut)
    return DomainCheck(value, cut, failed)


def _number(context: EncodingContext, type_: t.Int, value: Value) -> DomainCheck:
    lo, hi = context.bound(type_.lo), context.bound(type_.hi)
    low = False if lo is None else int_less(value, v.constant(lo))
    if not isinstance(value, v.Cases) and context.ranges.entails((), neg(low)):
        low = False
    high = False if hi is None else int_less(v.constant(hi), value)
    if (least := _symbolic_bound(context, type_.lo, value)) is not None:
        low = int_less(value, least)
    if (most := _symbolic_bound(context, type_.hi, value)) is not None:
        high = int_less(most, value)
    for bound, number, term in ((type_.lo, lo, least), (type_.hi, hi, most)):
        if bound is not None and number is None and term is None and is_limit(bound, context.program.cls):
            raise ModelError(
                "no-symbolic-meaning",
                f"a proof cannot cover all values of the design limit {bound}",
                because="without a value, it could not show that no step exceeds the limit",
                instead="prove each value that you need, with -p",
            )
    sides = ((low, type_.lo), (high, type_.hi))
    cut = any_of(side for side, bound in sides if _prunes(context, bound))
    failed = any_of(side for side, bound in sides if not _prunes(context, bound))
    return DomainCheck(_prune_cases(value, lo, hi), cut, failed)


def _symbolic_bound(context: EncodingContext, bound: t.Bound, value: Value) -> z3.ExprRef | None:
    """Return a symbolic bound if the value is comparable with it. A length is not with an abstracted integer."""
    term = context.symbolic_bound(bound)
    return None if order.is_ordered(term) and isinstance(value, z3.ArithRef) else term


def _prunes(context: EncodingContext, bound: t.Bound) -> bool:
    return bound is not None and bool(names_in(bound)) and not is_limit(bound, context.program.cls)


def _prune_cases(value: Value, lo: int | None, hi: int | None) -> Value:
    if not isinstance(value, v.Cases):
        return value
    kept = {n: g for n, g in value.of.items() if (lo is None or n >= lo) and (hi is None or n <= hi)}
    # If no case remains, the step is never taken and the value is arbitrary.
    return v.Cases(kept or {lo if lo is not None else hi: True})


def _identity(context: EncodingContext, type_: t.Type, value: v.Cases) -> DomainCheck:
    """Check a symbol or a process: `nth` takes any number, and a `Ref` of a base class may be of another class."""
    known = context.values(type_)
    kept = {ref: guard for ref, guard in value.of.items() if ref in known}
    failed = any_of(guard for ref, guard in value.of.items() if ref not in known)
    return DomainCheck(v.Cases(kept or value.of), failed=failed)


def _sequence(context: EncodingContext, type_: t.SeqT, value: v.SymSequence) -> DomainCheck:
    size = check_domain(context, t.Int(0, type_.most), value.length)
    most = context.bound(type_.most)
    kept = value.items if most is None else value.items[:most]
    parts = [check_domain(context, type_.item, item) for item in kept]
    under = [
        part._replace(cut=conj(_has(value, i), part.cut), failed=conj(_has(value, i), part.failed))
        for i, part in enumerate(parts)
    ]
    return _combine_in_order(v.SymSequence(size.value, tuple(p.value for p in parts)), [size, *under])


def _has(value: v.SymSequence, index: int) -> Formula:
    return int_less(v.constant(index), value.length)


def _table(context: EncodingContext, type_: t.MapT, value: v.SymTable) -> DomainCheck:
    """Check a map, whose keys must be exactly those of its domain."""
    keys = dict.fromkeys(context.values(type_.key))
    lacks = DomainCheck(None, failed=any_of(neg(value.has(key)) for key in keys))
    extra_keys = DomainCheck(None, failed=any_of(value.has(key) for key in value.of if key not in keys))
    if isinstance(type_, t.DictT):
        beyond = {key: value.has(key) for key in value.of if key not in keys}
        extra_keys = _bits(context, type_.key, v.SymBitSet(beyond, value.lift))
    parts = {key: check_domain(context, type_.value, value.of.get(key)) for key in keys}
    whole = v.SymTable({key: part.value for key, part in parts.items()}, value.lift)
    return _combine_in_order(whole, [lacks, extra_keys, *parts.values()])


def _total(context: EncodingContext, type_: t.MapT, value: v.SymTotalMap) -> DomainCheck:
    """Check a map in the unbounded representation, and give it the keys of its domain."""
    is_dict, is_bounded = isinstance(type_, t.DictT), not context.is_unbounded(type_.key)
    known = context.values(type_.key) if is_bounded else ()
    keys = make_bit_set(context, type_.key, ((k, True) for k in known)) if is_bounded else key_set(context, type_.key)

    def at(key: Value) -> Value:
        item = value.at(key)
        if not is_dict or value.keys is keys:
            return item
        if item is None:
            return v.SymOptional(False, None)
        return replace(item, present=conj(contains(value.keys, key), item.present))

    parts: list[DomainCheck] = []
    if value.keys is not keys and is_dict:
        used = (replace(r, guard=conj(r.guard, value.at(r.item).present)) for r in set_items(value.keys))
        parts += [_any_item(context, type_.key, element) for element in used]
    elif value.keys is not keys:
        parts.append(DomainCheck(None, failed=neg(conj(subset(keys, value.keys), subset(value.keys, keys)))))
    if is_bounded:
        table = _table(
            context, type_, v.SymTable({k: at(lift(context, type_.key, k)) for k in known}, lifter(context, type_.key))
        )
        return _combine_in_order(table.value, [*parts, table])
    items = [_any_item(context, type_.value, replace(r, item=at(r.item))) for r in set_items(keys)]
    return _combine_in_order(value if value.keys is keys else v.SymTotalMap(at, keys), [*parts, _combine(None, items)])


def _bits(context: EncodingContext, item: t.Type, value: v.SymBitSet) -> DomainCheck:
    inside: dict[Any, Formula] = {}
    parts: list[DomainCheck] = []
    for concrete, guard in value.of.items():
        checks = check_domain(context, item, lift(context, item, concrete))
        if checks.cut is False and checks.failed is False:
            inside[concrete] = guard
        else:
            parts.append(DomainCheck(None, conj(guard, checks.cut), conj(guard, checks.failed)))
    return _combine(v.SymBitSet(inside, value.lift), parts)


def _listing(context: EncodingContext, item: t.Type, items: tuple[tuple[Formula, Value], ...]) -> DomainCheck:
    parts = [(guard, check_domain(context, item, member)) for guard, member in items]
    value = v.SymListSet(tuple((guard, part.value) for guard, part in parts))
    return DomainCheck(
        value,
        any_of(conj(guard, part.cut) for guard, part in parts),
        any_of(conj(guard, part.failed) for guard, part in parts),
    )
