"""Mechanisms that keep models written for earlier releases working. The `_deprecated` modules list the old names."""

from __future__ import annotations

import ast
from collections.abc import Callable
from dataclasses import dataclass, is_dataclass
from functools import wraps
from types import FunctionType
from typing import Any

from .hints import own_attributes
from .origins import is_bundled
from .sources import nested_code

PROPERTY_ADAPTERS: dict[Callable[..., bool], Callable[[type], Callable[..., bool] | None]] = {}
"""For a shared invariant, a function that returns the variant that suits a protocol class, or None to omit it."""

_GIVES_WAY = "__quorate_gives_way__"


@dataclass(frozen=True)
class FieldAlias:
    """The old name of a field. It gives way to any other definition of that name in a derived class."""

    owner: type
    old: str
    new: str

    def __get__(self, instance: object, cls: type) -> Any:
        if field_name(cls, self.old) == self.old:
            if self.old in getattr(instance, "__dict__", ()):
                return vars(instance)[self.old]
            return getattr(super(self.owner, cls if instance is None else instance), self.old)
        if instance is None and is_dataclass(cls):
            # A derived record with a field of the old name would take any value for that field's default.
            raise AttributeError(self.old)
        return getattr(cls if instance is None else instance, self.new)

    def __set__(self, instance: object, value: object) -> None:
        name = field_name(type(instance), self.old)
        if name == self.old:
            vars(instance)[name] = value
        else:
            setattr(instance, name, value)


def add_field_alias(cls: Any, old: str, new: str) -> None:
    """Make `old` another name for the field `new` of a process or record class."""
    setattr(cls, old, FieldAlias(cls, old, new))
    if not hasattr(cls, "__dataclass_fields__"):
        return
    original = cls.__init__

    @wraps(original)
    def initialize(self: object, /, *values: object, **named: object) -> None:
        # `dataclasses.replace` passes the current value under the new name as well, so the old name wins.
        if old in named:
            named[new] = named.pop(old)
        original(self, *values, **named)

    cls.__init__ = initialize


def field_name(cls: type, name: str) -> str:
    """Return the name of the field that an attribute refers to: `name` itself unless it is an alias."""
    definitions = [vars(base)[name] for base in cls.__mro__ if name in vars(base)]
    aliases = [definition for definition in definitions if isinstance(definition, FieldAlias)]
    return aliases[0].new if aliases and len(aliases) == len(definitions) else name


def gives_way[F: Callable[..., Any]](method: F) -> F:
    """Mark a method that a released base class has gained. Its subclasses may already use the name in another way."""
    vars(method)[_GIVES_WAY] = True
    return method


def is_giving_way(member: object) -> bool:
    """Return whether a member is marked with `gives_way`."""
    return isinstance(member, FunctionType) and _GIVES_WAY in vars(member)


def keep_inherited(cls: type, base: type) -> None:
    """Keep the methods of `base` that give way from hiding what `cls` inherits from its later base classes."""
    for name, method in own_attributes(base).items():
        if is_giving_way(method):
            first, *others = (vars(owner)[name] for owner in cls.__mro__ if name in vars(owner))
            if first is method and others:
                setattr(cls, name, others[0])


def resolve_keywords(cls: type, call: ast.Call) -> ast.Call:
    """Return a call that builds a record, with aliases among its keywords replaced by field names."""
    given = {keyword.arg for keyword in call.keywords}

    def resolve(keyword: ast.keyword) -> ast.keyword:
        alias = vars(cls).get(keyword.arg or "")
        if isinstance(alias, FieldAlias) and alias.new not in given:
            return ast.copy_location(ast.keyword(alias.new, keyword.value), keyword)
        return keyword

    keywords = [resolve(keyword) for keyword in call.keywords]
    return call if keywords == call.keywords else ast.copy_location(ast.Call(call.func, call.args, keywords), call)


def adapt_properties(cls: Any) -> None:
    """Replace the shared invariants and lemmas of a protocol class by the variants that suit its interface."""
    for kind in ("invariants", "lemmas"):
        listed = getattr(cls, kind)
        if isinstance(listed, tuple) and all(isinstance(function, FunctionType) for function in listed):
            variants = [
                PROPERTY_ADAPTERS[function](cls) if function in PROPERTY_ADAPTERS else function for function in listed
            ]
            if variants != list(listed):
                setattr(cls, kind, tuple(filter(None, variants)))


def methods_using(cls: type, name: str) -> list[FunctionType]:
    """Return the user-defined methods of a class and its bases that have this name or mention it."""
    methods = (member for base in cls.__mro__ if not is_bundled(base) for member in own_attributes(base).values())
    return [method for method in methods if mentions(method, name)]


def mentions(function: object, name: str) -> bool:
    """Return whether an object is a user-defined function that has this name or mentions it."""
    if not isinstance(function, FunctionType) or is_bundled(function):
        return False
    return function.__name__ == name or any(name in code.co_names for code in nested_code(function.__code__))
