"""The values of an annotation, and immutable copies of values."""

import re
from dataclasses import is_dataclass
from enum import Enum
from functools import cache
from itertools import combinations, product
from types import NoneType, UnionType
from typing import Annotated, Any, Literal, Union, get_args, get_origin

from .language import AtMost, Declared, Map, Ref, Symbol, Timer


class Pruned(Exception):
    """A value exceeds a bound that names a parameter."""


class Overflow(ValueError):
    """A value exceeds a literal bound."""


class _List(tuple):
    pass


class _Set(frozenset):
    pass


class _Dict(frozenset):
    pass


class _Map(frozenset):
    pass


def freeze(value):
    """Return a hashable copy of a field's value. Records and tuples contain only immutable values."""
    kind = type(value)
    if kind in (dict, Map):
        return (_Dict if kind is dict else _Map)((key, freeze(item)) for key, item in value.items())
    return _List(map(freeze, value)) if kind is list else _Set(value) if kind is set else value


def thaw(value):
    """Return a mutable copy of the result of `freeze`."""
    kind = type(value)
    if kind in (_Dict, _Map):
        return (dict if kind is _Dict else Map)({key: thaw(item) for key, item in value})
    return list(map(thaw, value)) if kind is _List else set(value) if kind is _Set else value


class Domains:
    """The meaning of annotations at given parameters. `classes` has the class of each process.

    If it `is_widened`, a value may exceed a literal bound. `exceeded` collects the other bounds that a value did.
    """

    def __init__(self, names, parameters, classes, is_widened=False):
        self._is_widened, self.exceeded = is_widened, set()
        self.names, self._parameters, self._classes = names, parameters, classes
        self.hints, self.bound, self._excess = cache(self._hints), cache(self._bound), cache(self._excess)

    def _hints(self, owner):
        return {name: eval(text, self.names) for name, text in owner.__annotations__.items() if name != "return"}

    def _bound(self, bound):
        return eval(bound, dict(self._parameters)) if isinstance(bound, str) else bound

    def values(self, hint):
        """Return every value of an annotation."""
        origin, parts = get_origin(hint), get_args(hint)
        if origin is Annotated and isinstance(parts[1], AtMost):
            items = self.values(get_args(parts[0])[0])
            return [each for n in range(self.bound(parts[1].length) + 1) for each in product(items, repeat=n)]
        if origin is Annotated:
            return list(range(self.bound(parts[1].lo), self.bound(parts[1].hi) + 1))
        if origin in (Union, UnionType):
            return [value for part in parts for value in self.values(part)]
        if origin is Literal:
            return list(parts)
        if origin is Ref:
            return [ref for ref, cls in self._classes.items() if parts[0] is Any or issubclass(cls, parts[0])]
        if origin is tuple:
            return list(product(*map(self.values, parts)))
        if origin is frozenset:
            items = self.values(parts[0])
            return [frozenset(some) for n in range(len(items) + 1) for some in combinations(items, n)]
        if hint in (bool, NoneType):
            return [False, True] if hint is bool else [None]
        if issubclass(hint, Enum):
            return list(dict.fromkeys(hint.__members__.values()))
        if issubclass(hint, Symbol):
            return [hint.nth(index) for index in range(self.bound(hint.size))]
        return [hint(*fields) for fields in product(*map(self.values, self.hints(hint).values()))]

    def initial(self, default, hint):
        """Return the value of a default or an assignment, which may be `every(...)`."""
        if not isinstance(default, Declared):
            return default
        key, item = get_args(hint)
        return Map({each: self.initial(default.value, item) for each in self.values(key)})

    def check(self, value, hint):
        """Raise `Pruned` if a value exceeds a parameter, and `ValueError` if it is otherwise outside an annotation."""
        origin, parts = get_origin(hint), get_args(hint)
        if origin is Annotated and isinstance(parts[1], AtMost):
            self._check_range(len(value), 0, parts[1].length)
            self.check(value, parts[0])
        elif origin is Annotated:
            self._check_range(value, *parts[1])
        elif origin in (Union, UnionType):
            # The members are None and one other type, or records.
            exact = [part for part in parts if part is type(value)]
            self.check(value, (exact or [part for part in parts if part is not NoneType])[0])
        elif origin in (dict, Map):
            for pair in value.items():
                self.check(pair, tuple[parts])
        elif origin is tuple and ... not in parts:
            for item, part in zip(value, parts, strict=True):
                self.check(item, part)
        elif origin in (list, set, frozenset, tuple):
            for item in value:
                self.check(item, parts[0])
        elif hint is Timer:
            assert value.duration > 0
        elif is_dataclass(hint) and type(value) is hint:
            for name, part in self.hints(hint).items():
                self.check(getattr(value, name), part)
        elif is_dataclass(hint) or value not in self.values(hint):
            raise ValueError(f"{value} is not a {hint}")

    def _excess(self, bound):
        """Return the room that a counterexample has beyond a bound."""
        return max(self._parameters.get(f"{name}_excess", 0) for name in re.findall(r"\w+", str(bound)))

    def _check_range(self, number, lo, hi):
        least, most = self.bound(lo) - self._excess(lo), self.bound(hi) + self._excess(hi)
        for is_outside, bound in ((number < least, lo), (number > most, hi)):
            if is_outside and isinstance(bound, str):
                self.exceeded.add(bound)
                raise Pruned
            if is_outside and not self._is_widened:
                raise Overflow(f"{number} exceeds {bound}")
