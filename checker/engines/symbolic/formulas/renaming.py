"""Fresh copies of the bound variables of a guarded item, so that quantifiers can be nested, and substitution."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

import z3

from .....models.language import ModelError
from . import values as v
from .terms import make_fresh, sort_of_term, substitute
from .values import Value


def with_fresh_variables(element: v.GuardedItem) -> v.GuardedItem:
    """Return the same items, described with new bound variables."""
    if not element.variables:
        return element
    fresh = tuple(make_fresh(sort_of_term(variable), "any") for variable in element.variables)

    def rename(value: Value) -> Value:
        return _map_terms(value, lambda term: substitute(term, element.variables, fresh))

    return v.GuardedItem(rename(element.guard), rename(element.item), fresh)


def with_term_for(value: Value, variable: z3.ExprRef, term: z3.ExprRef) -> Value:
    """Return a value with a term in place of a variable. The variable must not be used as a key of it later."""
    if term.eq(variable):
        return value
    return _map_terms(value, lambda old: substitute(old, (variable,), (term,)), has_any_size=True)


def _map_terms(value: Value, change: Callable[[z3.ExprRef], z3.ExprRef], has_any_size: bool = False) -> Value:
    def inner(part: Value) -> Value:
        return _map_terms(part, change, has_any_size)

    def inner_item(element: v.GuardedItem) -> v.GuardedItem:
        return v.GuardedItem(inner(element.guard), inner(element.item), element.variables)

    match value:
        case None | bool():
            return value
        case z3.ExprRef():
            return change(value)
        case v.Cases():
            return v.Cases({key: inner(guard) for key, guard in value.of.items()})
        case v.SymOptional(present, item):
            return v.SymOptional(inner(present), inner(item))
        case v.SymTuple(items):
            return v.SymTuple(tuple(map(inner, items)))
        case v.SymSequence(length, items):
            return v.SymSequence(inner(length), tuple(map(inner, items)))
        case v.SymArray(length, at):
            return v.SymArray(inner(length), lambda index: inner(at(index)))
        case v.SymBitSet(of):
            return replace(value, of={key: inner(guard) for key, guard in of.items()})
        case v.SymTable(of, _, present) if has_any_size:
            table = {key: inner(stored) for key, stored in of.items()}
            return replace(value, of=table, present={key: inner(guard) for key, guard in present.items()})
        case v.SymRange(lo, hi) if has_any_size:
            return v.SymRange(inner(lo), inner(hi))
        case v.SymListSet(members) if has_any_size:
            return v.SymListSet(tuple((inner(guard), inner(member)) for guard, member in members))
        case v.SymPredicateSet(contains, elements) if has_any_size:
            return v.SymPredicateSet(lambda member: inner(contains(member)), lambda: map(inner_item, elements()))
        case v.SymTotalMap(at, keys) if has_any_size:
            return v.SymTotalMap(lambda key: inner(at(key)), inner(keys))
    if has_any_size:
        raise ModelError(
            "no-symbolic-meaning", "cannot keep such a value for each of unboundedly many processes or items"
        )
    raise ModelError("no-symbolic-meaning", "cannot send a map or an unbounded set an unbounded number of times")
