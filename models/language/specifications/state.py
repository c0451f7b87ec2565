"""The state of a specification, which generated code holds in a tuple, and the expressions over its fields."""

from __future__ import annotations

import copy
import re
import typing
from collections.abc import Callable, Container, Iterator, Mapping
from dataclasses import dataclass
from enum import Enum
from types import GenericAlias, NoneType, UnionType
from typing import Annotated, Any, NamedTuple

from ..arithmetic import names_in
from ..domains import AtMost, Bound, Range
from ..hints import type_hints
from ..process import Process
from ..records import is_record_like, record_fields
from ..values import Map, MapDefault, Ref, has_every
from .scope import GeneratedScope, evaluate_hints

_MUTABLE = (list, set, dict, Map)


class Field(NamedTuple):
    """The annotation and the default of a field."""

    hint: Any
    default: object


@dataclass(frozen=True)
class Specification:
    """A class whose methods a property runs.

    Attributes:
        parameters: The attributes that stand for a parameter, each with the name of that parameter.
        read_parameter: Returns the expression for a parameter, given its name and the variable that has the model.
        replaced: The types of the class that stand for types of the model.
        has_literal_ends: Whether a value must be within the literal upper end of its range or length.
        exceeded: The parameters beyond which a value may be.
    """

    cls: type
    fields: Mapping[str, Field]
    parameters: Mapping[str, str]
    read_parameter: Callable[[str, str], str]
    replaced: Mapping[type, Any]
    scope: GeneratedScope
    has_literal_ends: bool = True
    exceeded: frozenset[str] = frozenset()

    @property
    def state_type(self) -> Any:
        """The annotation of a state."""
        return GenericAlias(tuple, tuple(field.hint for field in self.fields.values()))

    def position(self, field: str) -> int:
        """Return the index of a field in a state."""
        return list(self.fields).index(field)

    def list_values(self, hint: Any, model: str) -> str:
        """Return the expression for all values of a type."""
        return f"{model}.domain({self.scope.name_of(domain_argument(hint))})"

    def write_defaults(self, model: str) -> str:
        """Return the expression for the state in which every field has its default."""
        values = [self.write_value(field.default, field.hint, model) for field in self.fields.values()]
        return f"({', '.join(values)},)"

    def write_value(self, value: Any, hint: Any, model: str) -> str:
        """Return the expression for a new copy of a constant, in the model's types."""
        item_hint = next(reversed(typing.get_args(without_bounds(hint))), None)
        if isinstance(value, MapDefault):
            return self.write_uniform(hint, self.write_value(value.value, item_hint, model), model)
        if isinstance(value, dict | Map):
            entries = [
                f"{self.write_value(key, None, model)}: {self.write_value(item, item_hint, model)}"
                for key, item in value.items()
            ]
            display = "{" + ", ".join(entries) + "}"
            return f"{self.scope.name_of(Map)}({display})" if isinstance(value, Map) else display
        if is_record_like(type(value)):
            # Only `every` needs the annotations, which may name a class that is defined later.
            hints = type_hints(type(value), include_extras=True) if has_every(value) else {}
            parts = [
                self.write_value(getattr(value, name), hints.get(name), model) for name in record_fields(type(value))
            ]
            return f"{self.scope.name_of(self.replaced.get(type(value), type(value)))}({', '.join(parts)})"
        if isinstance(value, tuple | list | set | frozenset):
            return self._write_collection(value, item_hint, model)
        if isinstance(value, Enum) and type(value) in self.replaced:
            return self.scope.name_of(self.replaced[type(value)][value.name])
        if value is None or type(value) in (bool, int, str):
            return repr(value)
        return self.scope.name_of(value)

    def _write_collection(self, value: Any, item_hint: Any, model: str) -> str:
        members = sorted(value, key=repr) if isinstance(value, set | frozenset) else value
        items = "".join(f"{self.write_value(member, item_hint, model)}, " for member in members)
        if isinstance(value, tuple):
            return f"({items})"
        if isinstance(value, list):
            return f"[{items}]"
        display = "{" + items + "}" if items else ""
        return f"{self.scope.name_of(type(value))}({display})"

    def write_uniform(self, hint: Any, item: str, model: str) -> str:
        """Return the expression for `every(item)` as a value of a map or dict."""
        table = without_bounds(hint)
        entries = f"{{_key: {item} for _key in {self.list_values(typing.get_args(table)[0], model)}}}"
        return entries if typing.get_origin(table) is dict else f"{self.scope.name_of(Map)}({entries})"

    def write_copy(self, field: str, value: str) -> str:
        """Return the expression for a copy of a field's value that may be changed in place."""
        return self._write_copy_of(self.fields[field].hint, value, 0)

    def _write_copy_of(self, hint: Any, value: str, level: int) -> str:
        """Copy each item separately where possible. With `deepcopy`, the front end has to assume that two are one."""
        depth, plain = mutable_depth(hint), without_bounds(hint)
        if depth is None:
            return value
        origin, key, item = typing.get_origin(plain), f"_key{level}", f"_item{level}"
        if origin not in _MUTABLE:
            return f"{self.scope.name_of(copy.deepcopy)}({value})"
        if depth == 0:
            return f"{value}.copy()" if level == 0 or origin is Map else f"{origin.__name__}({value})"
        copied = self._write_copy_of(typing.get_args(plain)[-1], item, level + 1)
        if origin is list:
            return f"[{copied} for {item} in {value}]"
        entries = f"{{{key}: {copied} for {key}, {item} in {value}.items()}}"
        return entries if origin is dict else f"{self.scope.name_of(Map)}({entries})"

    def write_fits(self, hint: Any, value: str, model: str, depth: int = 0) -> str:
        """Return the test whether a value is within the bounds of its type, or an empty string if it has none."""
        return " and ".join(filter(None, self._list_tests(hint, value, model, depth)))

    def _list_tests(self, hint: Any, value: str, model: str, depth: int) -> Iterator[str]:
        origin, arguments = typing.get_origin(hint), typing.get_args(hint)
        if origin is Annotated:
            yield from (self._write_bound_test(bound, value, model) for bound in arguments[1:])
            yield self.write_fits(arguments[0], value, model, depth)
        elif origin in (UnionType, typing.Union):
            for member in arguments:
                if test := self.write_fits(member, value, model, depth):
                    yield f"({self._write_is_other(member, arguments, value)} or {test})"
        elif origin in (Map, dict):
            yield self._write_all_fit(arguments[0], value, model, depth)
            yield self._write_all_fit(arguments[1], f"{value}.values()", model, depth)
        elif origin is tuple and Ellipsis not in arguments:
            for index, member in enumerate(arguments):
                yield self.write_fits(member, f"{value}[{index}]", model, depth)
        elif origin in (tuple, list, set, frozenset):
            yield self._write_all_fit(arguments[0], value, model, depth)
        elif is_record_like(hint) and hint not in self.replaced:
            hints = evaluate_hints(hint)
            for name in record_fields(hint):
                yield self.write_fits(hints[name], f"{value}.{name}", model, depth)

    def _write_is_other(self, member: Any, members: tuple[Any, ...], value: str) -> str:
        if len(members) == 2 and NoneType in members:
            return f"{value} is None"
        return f"not isinstance({value}, {self.scope.name_of(member)})"

    def _write_all_fit(self, hint: Any, collection: str, model: str, depth: int) -> str:
        item = f"_item{depth}"
        test = self.write_fits(hint, item, model, depth + 1)
        return f"all({test} for {item} in {collection})" if test else ""

    def _write_bound_test(self, bound: object, value: str, model: str) -> str:
        if isinstance(bound, Range):
            terms = [value]
            if self.exceeded.isdisjoint(names_in(bound.lo)):
                terms.insert(0, self.write_bound(bound.lo, model))
            if self._has_upper_end(bound.hi):
                terms.append(self.write_bound(bound.hi, model))
            return " <= ".join(terms) if len(terms) > 1 else ""
        if isinstance(bound, AtMost) and self._has_upper_end(bound.length):
            return f"len({value}) <= {self.write_bound(bound.length, model)}"
        return ""

    def _has_upper_end(self, end: Bound) -> bool:
        if names := names_in(end):
            return self.exceeded.isdisjoint(names)
        return self.has_literal_ends

    def write_bound(self, bound: Bound, model: str) -> str:
        """Return the expression for a bound such as `"entries + 1"`."""

        def read(word: re.Match[str]) -> str:
            return self.read_parameter(word[0], model) if word[0] in names_in(bound) else word[0]

        return "(" + re.sub(r"\w+", read, str(bound)) + ")"


def domain_argument(hint: Any) -> Any:
    """Return the argument of `Protocol.domain` for a type."""
    if typing.get_origin(hint) is Ref:
        (cls,) = typing.get_args(hint)
        if isinstance(cls, type) and issubclass(cls, Process):
            return cls
    return hint


def without_bounds(hint: Any) -> Any:
    """Return the type inside `Annotated[...]`, or else the annotation itself."""
    return typing.get_args(hint)[0] if typing.get_origin(hint) is Annotated else hint


def is_collection(hint: Any) -> bool:
    """Return whether a type is a sequence, set or map, and so has no union for a guard to narrow."""
    return typing.get_origin(without_bounds(hint)) in (*_MUTABLE, tuple, frozenset)


def list_parts(hint: Any) -> list[Any]:
    """Return the types of the values that a value of this type directly contains."""
    if is_record_like(hint):
        hints = evaluate_hints(hint)
        return [hints[name] for name in record_fields(hint)]
    if typing.get_origin(hint) is Ref:
        return []
    return list(typing.get_args(hint))


def walk_types(*hints: Any, opaque: Container[type] = ()) -> Iterator[Any]:
    """Yield some types and all their parts, including bounds, but not the parts of an `opaque` class."""
    for hint in hints:
        yield hint
        if not (isinstance(hint, type) and hint in opaque):
            yield from walk_types(*list_parts(hint), opaque=opaque)


def mutable_depth(hint: Any) -> int | None:
    """Return how deep the innermost list, set, dict or `Map` of a type is nested: 0 for a list of numbers."""
    hint = without_bounds(hint)
    depths = [depth + 1 for depth in map(mutable_depth, list_parts(hint)) if depth is not None]
    if typing.get_origin(hint) in _MUTABLE:
        depths.append(0)
    return max(depths, default=None)
