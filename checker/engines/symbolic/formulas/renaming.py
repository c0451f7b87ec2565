"""Fresh copies of the bound variables of a guarded item, so that quantifiers over the same set can be nested."""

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


def _map_terms(value: Value, change: Callable[[z3.ExprRef], z3.ExprRef]) -> Value:
    def inner(part: Value) -> Value:
        return _map_terms(part, change)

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
    raise ModelError("no-symbolic-meaning", "cannot send a map or an unbounded set an unbounded number of times")
