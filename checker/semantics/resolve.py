"""Resolve type annotations to finite domains."""

from __future__ import annotations

import types
import typing
from collections.abc import Callable, Mapping
from enum import Enum
from typing import Any

from ...models.language import AtMost, Map, ModelError, Process, Protocol, Range, Ref, Symbol
from ...models.language.arithmetic import evaluate_bound, names_in
from ...models.language.domains import Bound
from ...models.language.excess import excess_of
from ...models.language.hints import expand_aliases, is_admitted, type_hints
from ...models.language.limits import declared_limits, depends_only_on
from ...models.language.records import is_frozen_dataclass, is_record_like, record_fields, union_order
from ...models.language.refinement import replaced_types
from ...models.language.timers import RunningTimer, Timer
from .domains import (
    BoolDomain,
    DictDomain,
    Domain,
    EnumDomain,
    IdentityDomain,
    IntDomain,
    ListDomain,
    MapDomain,
    MutableSetDomain,
    NoneDomain,
    OptionalDomain,
    RecordDomain,
    SequenceDomain,
    SetDomain,
    SymbolDomain,
    TupleDomain,
    UnionDomain,
    require_enumerable,
)
from .opaque import EXTERNAL_DOMAINS


class Resolver:
    """A converter from annotations to domains, for fixed parameters and process identities of a `model`."""

    def __init__(
        self,
        parameters: Mapping[str, Any],
        members: Callable[[type[Process]], tuple[Ref[Any], ...]],
        model: type[Protocol] = Protocol,
    ) -> None:
        self._replaced, self._excess = replaced_types(model), excess_of(model)
        self._limits = declared_limits(model)
        self._clusters = tuple(model._clusters) if self._limits else ()
        self._parameters = parameters
        self._members = members
        self._records: dict[type, RecordDomain] = {}

    @property
    def records(self) -> tuple[RecordDomain, ...]:
        """The record and message domains resolved so far."""
        return tuple(self._records.values())

    def bound(self, bound: Bound) -> tuple[int, str | None]:
        """Return the value of a bound and the first parameter that it mentions."""
        if isinstance(bound, int):
            return bound, None
        return evaluate_bound(bound, self._parameters), next(iter(names_in(bound)), None)

    def count(self, bound: Bound, least: int = 0) -> tuple[int, str | None]:
        """Evaluate a bound that is a count. Raise `ModelError` if it is below `least`."""
        value, name = self.bound(bound)
        if value < least:
            raise ModelError(
                "bad-bound",
                f"the bound {bound!r} is {value}, but must be at least {least}",
                because="a count cannot be negative, and a network needs at least one copy to deliver a message",
                instead="change it, or the parameters that it depends on",
            )
        return value, name

    def _end(self, bound: Bound) -> tuple[int, str | None]:
        """Return the value of a type's bound, and the parameter that prunes at it. A declared limit does not prune."""
        value, name = self.bound(bound)
        if depends_only_on(bound, self._limits, self._clusters):
            return value, None
        return value, name

    def field(self, hint: Any, owner: type) -> Domain:
        """Return the domain of a field of a process, protocol or record."""
        return self.domain(self._excess.widen(hint, owner))

    def domain(self, hint: Any) -> Domain:
        """Return the domain of an annotation. Raise `ModelError` if it is not finite."""
        hint = expand_aliases(hint)
        origin, arguments = typing.get_origin(hint), typing.get_args(hint)
        if origin is typing.Annotated:
            return self._annotated(arguments[0], arguments[1:])
        if origin in (typing.Union, types.UnionType):
            return self._union(hint, arguments)
        if origin is Ref and is_admitted(Process, arguments[0]) is not None:
            return IdentityDomain(self._members(arguments[0]))
        if origin in (frozenset, set):
            return (MutableSetDomain if origin is set else SetDomain)(self.domain(arguments[0]))
        if origin in (Map, dict):
            keys = self.domain(arguments[0])
            if origin is dict:
                return DictDomain.of(keys, self.domain(arguments[1]))
            return MapDomain(require_enumerable(keys, f"the keys of a Map (each {keys})"), self.domain(arguments[1]))
        if origin is tuple and Ellipsis not in arguments:
            return TupleDomain(tuple(self.domain(a) for a in arguments))
        if isinstance(hint, type):
            return self._class(hint)
        raise _no_domain(hint)

    def _annotated(self, base: Any, extra: tuple[Any, ...]) -> Domain:
        for bound in extra:
            if isinstance(bound, Range) and base is int:
                (lo, low), (hi, high) = self._end(bound.lo), self._end(bound.hi)
                return IntDomain(lo, hi, high, low, bound.hi, bound.lo)
            if isinstance(bound, AtMost) and typing.get_origin(base) in (tuple, list):
                most, name = self._end(bound.length)
                kind = ListDomain if typing.get_origin(base) is list else SequenceDomain
                return kind(self.domain(typing.get_args(base)[0]), most, name, bound.length)
            if isinstance(bound, Range | AtMost):
                raise _misplaced(bound, base)
        return self.domain(base)

    def _union(self, hint: Any, arguments: tuple[Any, ...]) -> Domain:
        some = [a for a in arguments if a is not types.NoneType]
        if len(some) == 1:
            return OptionalDomain(self.domain(some[0]))
        if not all(map(is_frozen_dataclass, some)):
            raise _no_domain(hint)
        union = UnionDomain(tuple(map(self.record, sorted(some, key=union_order))))
        return union if len(some) == len(arguments) else OptionalDomain(union)

    def _class(self, hint: type) -> Domain:
        if hint in self._replaced:
            return self.domain(self._replaced[hint])
        if hint is bool:
            return BoolDomain()
        if hint is types.NoneType:
            return NoneDomain()
        if issubclass(hint, Enum):
            return EnumDomain(hint)
        if issubclass(hint, Symbol):
            return SymbolDomain(hint, self.bound(hint.size)[0])
        if hint is Timer:
            return self.record(RunningTimer)
        if is_record_like(hint):
            return self.record(hint)
        if hint in EXTERNAL_DOMAINS:
            return EXTERNAL_DOMAINS[hint]
        raise _no_domain(hint)

    def record(self, cls: type) -> RecordDomain:
        """Return the domain of a record or message class."""
        if cls not in self._records:
            hints = type_hints(cls, include_extras=True)
            items = tuple(self.field(hints[name], cls) for name in record_fields(cls))
            self._records[cls] = RecordDomain(cls, items)
        return self._records[cls]


def _no_domain(hint: Any) -> ModelError:
    name = getattr(hint, "__name__", str(hint))
    return ModelError(
        "no-domain",
        f"{name} is not a finite domain",
        because="the checker tries every value, so each field, parameter and message needs finitely many",
        instead='bound it: Annotated[int, Range(0, "terms")], Annotated[tuple[Entry, ...], AtMost("entries")]',
    )


def _misplaced(bound: Range | AtMost, base: Any) -> ModelError:
    word, meant = ("Range", "an int") if isinstance(bound, Range) else ("AtMost", "a list[T] or tuple[T, ...]")
    return ModelError(
        "misplaced-bound",
        f"{word} bounds {meant}, not {getattr(base, '__name__', base)}",
        because="the bound would have no effect",
        instead="bound the components of the value, or write a @constraint",
    )
