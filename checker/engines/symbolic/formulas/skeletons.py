"""Skeletons: the bounded parts of a value, with a hole for each unbounded scalar."""

from __future__ import annotations

import itertools
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any

import z3

from .....models.language import ModelError
from ....ir import types as t
from ....ir.fits import parts
from ..context import MAX_DOMAIN_SIZE, EncodingContext, too_many_values_error
from ..deadline import check_deadline
from . import values as v
from .algebra import as_array, coerce_like, equal, int_less
from .lifting import lift
from .logic import Formula, all_of, any_of, conj, neg
from .terms import make_fresh
from .unions import inject_variant
from .values import Value


def sort_of(context: EncodingContext, type_: t.Type) -> z3.SortRef:
    """Return the sort of an unbounded scalar type."""
    return context.sort(type_) if isinstance(type_, t.SymbolT | t.RefT) else context.numbers


def in_range(context: EncodingContext, type_: t.Type, term: Any) -> Formula:
    """Encode that a term satisfies the remaining bounds of its type."""
    if not isinstance(type_, t.Int):
        return True
    lo, hi = context.bound(type_.lo), context.bound(type_.hi)
    low = True if lo is None else neg(int_less(term, v.constant(lo)))
    return conj(low, True if hi is None else neg(int_less(v.constant(hi), term)))


def in_exact_range(context: EncodingContext, type_: t.Type, term: Any) -> Formula:
    """Encode that a term satisfies the remaining and the symbolic bounds of its type."""
    if not isinstance(type_, t.Int):
        return True
    lo, hi = context.symbolic_bound(type_.lo), context.symbolic_bound(type_.hi)
    low, high = lo is None or neg(int_less(term, lo)), hi is None or neg(int_less(hi, term))
    return conj(in_range(context, type_, term), low, high)


@dataclass(frozen=True)
class Hole:
    """Placeholder for an unbounded scalar in an otherwise concrete value."""

    type: t.Type


def skeletons(context: EncodingContext, type_: t.Type) -> Iterator[Any]:
    """Enumerate the bounded parts of a type, with a hole for each unbounded scalar.

    Raises: `ModelError` if there are too many, as for a message with several sets; `LimitReached`.
    """
    for number, skeleton in enumerate(_enumerate(context, type_)):
        if number == MAX_DOMAIN_SIZE:
            raise too_many_values_error(type_)
        check_deadline()
        yield skeleton


def _enumerate(context: EncodingContext, type_: t.Type) -> Iterator[Any]:
    match type_:
        case t.Int() | t.SymbolT() | t.RefT() if context.is_unbounded(type_):
            yield Hole(type_)
        case t.OptionalT(item=item):
            yield v.SymOptional(False, None)
            yield from (v.SymOptional(True, inner) for inner in skeletons(context, item))
        case t.TupleT(items=items) | t.RecordT(items=items):
            yield from map(v.SymTuple, itertools.product(*(tuple(skeletons(context, item)) for item in items)))
        case t.UnionT(items=records):
            yield from (
                inject_variant(type_, record, inner) for record in records for inner in skeletons(context, record)
            )
        case t.SeqT(item=item, most=most) if (longest := context.bound(most)) is not None:
            inner = tuple(skeletons(context, item))
            for length in range(longest + 1):
                for items in itertools.product(inner, repeat=length):
                    yield v.SymSequence(v.constant(length), items)
        case t.SetT() | t.MapT() | t.SeqT() if context.is_unbounded(type_):
            raise ModelError(
                "no-symbolic-meaning",
                f"cannot enumerate the unbounded type {t.describe(type_)}",
                place=context.program.place,
                because="a quantifier can range over integers and symbols, but not over collections",
                instead="keep the bound of the parameters that it depends on",
            )
        case _:
            yield from (lift(context, type_, concrete) for concrete in context.values(type_))


def has_skeletons(context: EncodingContext, type_: t.Type) -> bool:
    """Return whether a type has no unbounded collection and no sequence of unbounded items."""
    if isinstance(type_, t.SetT | t.MapT | t.SeqT):
        return not context.is_unbounded(type_)
    return all(has_skeletons(context, part) for part in parts(type_))


def holes(skeleton: Any) -> Iterator[Hole]:
    """Yield the holes from left to right."""
    match skeleton:
        case Hole():
            yield skeleton
        case v.SymOptional(item=item):
            yield from holes(item)
        case v.SymTuple(items=items) | v.SymSequence(items=items):
            for item in items:
                yield from holes(item)


def fill_holes(skeleton: Any, terms: Iterator[z3.ExprRef]) -> Value:
    """Substitute terms for the holes."""
    match skeleton:
        case Hole():
            return next(terms)
        case v.SymOptional(present, item):
            return v.SymOptional(present, fill_holes(item, terms))
        case v.SymTuple(items):
            return v.SymTuple(tuple(fill_holes(item, terms) for item in items))
        case v.SymSequence(length, items):
            return v.SymSequence(length, tuple(fill_holes(item, terms) for item in items))
    return skeleton


def match_skeleton(skeleton: Any, value: Value, terms: list[z3.ExprRef], context: EncodingContext) -> Formula:
    """Encode that `value` matches `skeleton`, and append the contents of the holes to `terms`."""
    if value is None:  # an absent slot
        return False
    value = coerce_like(value, skeleton)
    if isinstance(value, v.SymOptional) and not isinstance(skeleton, v.SymOptional):
        return value.present is not False and conj(value.present, match_skeleton(skeleton, value.item, terms, context))
    match skeleton:
        case Hole(type_):
            sort = sort_of(context, type_)
            if isinstance(type_, t.RefT) and (isinstance(value, v.Cases) or not value.sort().eq(sort)):
                return False  # a process of another cluster
            terms.append(v.to_term(value, sort))
            return True
        case v.SymOptional(present, item):
            agrees = value.present if present else neg(value.present)
            if not present or agrees is False:
                return agrees
            return conj(agrees, match_skeleton(item, value.item, terms, context))
        case v.SymTuple(items):
            return all_of([match_skeleton(a, b, terms, context) for a, b in zip(items, value.items, strict=True)])
        case v.SymSequence(length, items):
            if not isinstance(value, v.SymSequence):
                whole = as_array(value)
                value = v.SymSequence(whole.length, tuple(whole.at(v.constant(i)) for i in range(len(items))))
            fits = len(items) <= len(value.items) and equal(value.length, length)
            if fits is False:
                return False
            return conj(fits, *[match_skeleton(a, b, terms, context) for a, b in zip(items, value.items, strict=False)])
    return equal(skeleton, value)


def key_set(context: EncodingContext, type_: t.Type) -> v.Set:
    """Return the keys of a stored map over an unbounded type. Equal types give the same object."""

    def within(skeleton: Any, terms: Sequence[Any]) -> Formula:
        return all_of(in_exact_range(context, h.type, term) for h, term in zip(holes(skeleton), terms, strict=True))

    def matches(skeleton: Any, key: Value) -> Formula:
        terms: list[Any] = []
        fits = match_skeleton(skeleton, key, terms, context)
        return fits is not False and conj(fits, within(skeleton, terms))

    def contains(key: Value) -> Formula:
        if isinstance(type_, t.Int) and isinstance(key, v.Cases):  # this folds the comparisons with constants
            return in_exact_range(context, type_, key)
        return any_of(matches(skeleton, key) for skeleton in shapes)

    def elements() -> Iterator[v.GuardedItem]:
        for skeleton, element in zip(shapes, enumerate_domain(context, type_), strict=True):
            yield replace(element, guard=within(skeleton, element.variables))

    if type_ not in context.key_sets:
        shapes = list(skeletons(context, type_))
        context.key_sets[type_] = v.SymPredicateSet(contains, elements)
    return context.key_sets[type_]


def enumerate_domain(context: EncodingContext, type_: t.Type) -> Iterator[v.GuardedItem]:
    """Yield guarded items that cover a type, with bound variables for its unbounded parts."""
    for skeleton in skeletons(context, type_):
        constants = tuple(holes(skeleton))
        terms = tuple(make_fresh(sort_of(context, hole.type), "any") for hole in constants)
        ranges = all_of(in_range(context, h.type, term) for h, term in zip(constants, terms, strict=True))
        yield v.GuardedItem(ranges, fill_holes(skeleton, iter(terms)), terms)
