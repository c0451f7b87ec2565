"""Convert between a value with lists, sets and dicts and its hashable form, which can be a member of a set."""

from __future__ import annotations

import typing
from types import FunctionType, GenericAlias
from typing import Annotated, Any, NamedTuple

from ..values import Map, only
from .scope import GeneratedScope
from .state import without_bounds


class Conversion(NamedTuple):
    """The hashable type for some type, and the expressions that convert a value to it and back."""

    frozen_type: Any
    freeze: str
    thaw: str


def define_conversions(hint: Any, module: str) -> tuple[Any, FunctionType, FunctionType]:
    """Return the hashable type for a type, and the methods `_recorded_freeze` and `_recorded_thaw`.

    Records and unions stay as they are, so one that contains a list is still not hashable.
    """
    scope = GeneratedScope(module)
    frozen_type, freeze, thaw = convert(hint, "value", scope)
    return (
        frozen_type,
        scope.define(f"def _recorded_freeze(self, value): return {freeze}", value=hint, returns=frozen_type),
        scope.define(f"def _recorded_thaw(self, value): return {thaw}", value=frozen_type, returns=hint),
    )


def convert(hint: Any, value: str, scope: GeneratedScope, depth: int = 0) -> Conversion:
    """Return the conversion of the expression `value`. `depth` keeps the variables of nested loops apart."""
    origin, arguments = typing.get_origin(hint), typing.get_args(hint)
    if origin is Annotated:
        plain = convert(without_bounds(hint), value, scope, depth)
        return plain._replace(frozen_type=Annotated[plain.frozen_type, *arguments[1:]])
    if origin is set:
        return Conversion(GenericAlias(frozenset, arguments), f"frozenset({value})", f"set({value})")
    if origin is tuple and Ellipsis not in arguments:
        parts = [convert(part, f"{value}[{index}]", scope, depth) for index, part in enumerate(arguments)]
        types, freezes, thaws = zip(*parts, strict=True)
        return Conversion(GenericAlias(tuple, types), f"({', '.join(freezes)},)", f"({', '.join(thaws)},)")
    if origin not in (list, dict, Map):
        return Conversion(hint, value, value)
    key, name = f"key{depth}", f"item{depth}"
    item = convert(arguments[-1], name, scope, depth + 1)
    if origin is list:
        loop = f"for {name} in {value}"
        sequence = GenericAlias(tuple, (item.frozen_type, ...))
        return Conversion(sequence, f"tuple({item.freeze} {loop})", f"[{item.thaw} {loop}]")
    loop = f"for {key}, {name} in {value}"
    if origin is dict:
        pairs = GenericAlias(frozenset, GenericAlias(tuple, (arguments[0], item.frozen_type)))
        # The front end cannot know that the keys of the pairs are distinct.
        found = f"{scope.name_of(only)}({name} for other{depth}, {name} in {value} if other{depth} == {key})"
        restored = convert(arguments[-1], found, scope, depth + 1).thaw
        thaw = f"{{{key}: {restored} for {key} in frozenset(pair{depth}[0] for pair{depth} in {value})}}"
        return Conversion(pairs, f"frozenset(({key}, {item.freeze}) {loop}.items())", thaw)
    freeze, thaw = (f"{scope.name_of(Map)}({{{key}: {part} {loop}.items()}})" for part in (item.freeze, item.thaw))
    return Conversion(GenericAlias(Map, (arguments[0], item.frozen_type)), freeze, thaw)
