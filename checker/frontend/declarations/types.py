"""Translate annotations to IR types."""

from __future__ import annotations

import types
import typing
from collections.abc import Callable, Iterator
from enum import Enum
from typing import Any

from ....models.language import AtMost, Map, Place, Process, Protocol, Ref, Sent, Symbol
from ....models.language import Range as Bounds
from ....models.language.excess import excess_of
from ....models.language.hints import expand_aliases, is_admitted, type_hints
from ....models.language.records import MESSAGES, is_frozen_dataclass, is_record_like, record_fields
from ....models.language.refinement import replaced_types
from ....models.language.timers import RunningTimer, Timer
from ... import ir
from ..aliasing.objects import PLAIN, declared
from ..errors import make_error

Hint = Any
"""An annotation as returned by `typing.get_type_hints`."""


def origin_of(hint: Hint) -> object:
    """Return the generic class of an annotation, or None."""
    return typing.get_origin(hint)


class Annotations:
    """A translator from the annotations of a `model` to IR types that caches record types."""

    def __init__(self, model: type[Protocol] = Protocol) -> None:
        self._replaced = replaced_types(model)
        self.excess = excess_of(model)
        self._records: dict[type, ir.RecordT] = {}
        self._constants: dict[type, None] = {}
        self.processes: tuple[type[Process], ...] = ()
        """The process classes of the clusters, once they are known."""
        self.widened_ref: Place | None = None
        """The first domain such as `Ref[A | B]`, which has fewer processes than its type."""

    def find(self, hint: Hint) -> ir.Type | None:
        """Return the type of an annotation, or None if it is not supported."""
        type_ = self._find(hint)
        # A process by itself stays as written: a helper is specialised for it, and `domain` needs the class.
        return type_ if type_ is None or isinstance(type_, ir.ProcessT) else self.concrete(type_)

    def concrete(self, type_: ir.Type) -> ir.Type:
        """Replace each process class that is in no cluster by its subclasses that are, as in a candidate change."""
        match type_:
            case ir.ProcessT(classes=classes) if set(classes).isdisjoint(self.processes):
                return ir.ProcessT(
                    tuple(process for process in self.processes if issubclass(process, classes)) or classes
                )
            case ir.SeqT(item=item) | ir.OptionalT(item=item):
                return type_.replaced(item=self.concrete(item))
            case ir.TupleT(items=items):
                return ir.TupleT(tuple(map(self.concrete, items)))
            case ir.MapT(value=value):
                return type_.replaced(value=self.concrete(value))
        return type_

    def _find(self, hint: Hint) -> ir.Type | None:
        hint = expand_aliases(hint)
        origin, arguments = origin_of(hint), typing.get_args(hint)
        if origin is typing.Annotated:
            return self._annotated(arguments[0], arguments[1:])
        if origin in (typing.Union, types.UnionType):
            return self._union(arguments)
        if origin is tuple:
            return self._tuple(arguments)
        if origin in _GENERIC:
            return _GENERIC[origin](self, arguments)
        return self._class(hint) if isinstance(hint, type) and origin is None else self._none(hint)

    def of(self, hint: Hint, place: Place) -> ir.Type:
        """Return the type of an annotation, or raise `no-such-type`."""
        type_ = self.find(hint)
        if type_ is not None:
            return type_
        error = make_error("no-such-type", place, type=format_annotation(hint))
        if classes := _united_refs(expand_aliases(hint)):
            error.instead = f"write the identities of several classes as Ref[{' | '.join(classes)}]"
        raise error

    def finite(self, hint: Hint, place: Place) -> ir.Type:
        """Return the finite type of a field or action parameter.

        Raises:
            ModelError: `no-such-type` or `no-domain`.
        """
        type_ = self.of(hint, place)
        if not is_finite(type_):
            raise make_error("no-domain", place, type=format_annotation(hint))
        if (member := _mutable_member(expand_aliases(hint))) is not None:
            raise make_error("unhashable-member", place, type=format_annotation(member))
        for argument in ref_arguments(expand_aliases(hint)):
            if is_admitted(Process, argument) is None:
                raise make_error("no-such-type", place, type=f"Ref[{format_annotation(argument)}]")
            if not all(is_admitted(cls, argument) for cls in self.processes) and _ref(self, (argument,)) == _ANY_REF:
                self.widened_ref = self.widened_ref or place
        return type_

    @property
    def records(self) -> tuple[type, ...]:
        """The record and message classes translated so far."""
        return tuple(self._records)

    @property
    def constants(self) -> tuple[type, ...]:
        """The enum and symbol classes translated so far."""
        return tuple(self._constants)

    def record(self, cls: type) -> ir.RecordT:
        """Return the type of a record or message class."""
        if cls not in self._records:
            hints = type_hints(cls, include_extras=True)
            names = record_fields(cls)
            items = tuple(self.find(self.excess.widen(hints.get(name, ...), cls)) or ir.Never() for name in names)
            self._records[cls] = ir.RecordT(cls, names, items, cls in MESSAGES)
        return self._records[cls]

    def _none(self, hint: Hint) -> ir.Type | None:
        return ir.NoneT() if hint is None else None

    def _annotated(self, base: Hint, extra: tuple[Any, ...]) -> ir.Type | None:
        inner = self.find(base)
        for bound in extra:
            if isinstance(bound, Bounds) and isinstance(inner, ir.Int):
                return ir.Int(bound.lo, bound.hi)
            if isinstance(bound, AtMost) and isinstance(inner, ir.SeqT):
                return ir.SeqT(inner.item, bound.length)
        return inner

    def _union(self, arguments: tuple[Hint, ...]) -> ir.Type | None:
        some = [a for a in arguments if a is not types.NoneType]
        item = self.find(some[0]) if len(some) == 1 else self._records_of(some)
        return item and (item if len(some) == len(arguments) else ir.OptionalT(item))

    def _records_of(self, classes: list[Hint]) -> ir.Type | None:
        """Return a union of records. Class names must be distinct, because traces identify records by name."""
        names = {cls.__name__ for cls in classes if is_frozen_dataclass(cls)}
        return ir.union_of(map(self.record, classes)) if len(names) == len(classes) else None

    def _tuple(self, arguments: tuple[Hint, ...]) -> ir.Type | None:
        items = [self.find(a) for a in arguments if a is not Ellipsis]
        known = tuple(item for item in items if item is not None)
        if len(known) < len(items):
            return None
        return ir.SeqT(known[0]) if Ellipsis in arguments else ir.TupleT(known)

    def _class(self, hint: type) -> ir.Type | None:
        if hint in self._replaced:
            return self._find(self._replaced[hint])
        if hint in (bool, int, types.NoneType):
            return {bool: ir.Bool(), int: ir.Int(), types.NoneType: ir.NoneT()}[hint]
        if issubclass(hint, Enum | Symbol) and hint is not Symbol:
            self._constants[hint] = None
            return ir.EnumT(hint) if issubclass(hint, Enum) else ir.SymbolT(hint)
        if hint is Timer:
            return self.record(RunningTimer)
        if issubclass(hint, Protocol):
            return ir.ProtocolT(hint)
        if issubclass(hint, Process):
            return ir.ProcessT((hint,))
        return self.record(hint) if is_record_like(hint) and hint is not Sent else None


def _ref(_: Annotations, arguments: tuple[Hint, ...]) -> ir.Type | None:
    cls = arguments[0]
    return ir.RefT(cls if isinstance(cls, type) and issubclass(cls, Process) else Process)


_ANY_REF = ir.RefT(Process)


def _united_refs(hint: Hint) -> list[str]:
    """Return the classes in a union such as `Ref[A] | Ref[B]`, wherever an annotation has one."""
    arguments = typing.get_args(hint)
    if origin_of(hint) in (typing.Union, types.UnionType):
        classes = [
            format_annotation(typing.get_args(argument)[0]) for argument in arguments if origin_of(argument) is Ref
        ]
        if len(classes) > 1:
            return classes
    return next(filter(None, map(_united_refs, arguments)), [])


def ref_arguments(hint: Hint) -> Iterator[Hint]:
    """Yield the argument of each `Ref[...]` in an annotation."""
    if origin_of(hint) is Ref:
        yield from typing.get_args(hint)
    else:
        for argument in typing.get_args(hint):
            yield from ref_arguments(argument)


def _set(annotations: Annotations, arguments: tuple[Hint, ...]) -> ir.Type | None:
    item = annotations.find(arguments[0]) if len(arguments) == 1 else None
    return item and ir.SetT(item)


def _map(annotations: Annotations, arguments: tuple[Hint, ...]) -> ir.Type | None:
    key, value = map(annotations.find, arguments)
    return ir.MapT(key, value) if key and value else None


def _list(annotations: Annotations, arguments: tuple[Hint, ...]) -> ir.Type | None:
    item = annotations.find(arguments[0]) if len(arguments) == 1 else None
    return item and ir.SeqT(item)


def _dict(annotations: Annotations, arguments: tuple[Hint, ...]) -> ir.Type | None:
    map_type = _map(annotations, arguments) if len(arguments) == 2 else None
    return map_type and dict_type(*ir.parts(map_type))


class _Estimate(int):
    """A bound that the model does not declare. It selects a representation; beyond it the engines are only slower."""


def dict_type(key: ir.Type, item: ir.Type) -> ir.DictT:
    """Return the type of a dict, with estimates for the bounds that its representation needs."""
    return ir.DictT.of(_bounded(key, 15), _bounded(item, None))


def _bounded(type_: ir.Type, highest: int | None) -> ir.Type:
    """Bound the lengths in a type, the members of its sets, and its other integers if `highest` is given."""
    match type_:
        case ir.Int(lo=None) | ir.Int(hi=None) if highest:
            return ir.Int(0, _Estimate(highest))
        case ir.OptionalT(item=item):
            return ir.OptionalT(_bounded(item, highest))
        case ir.TupleT(items=items):
            return ir.TupleT(tuple(_bounded(item_type, highest and 7) for item_type in items))
        case ir.SetT(item=item):
            return ir.SetT(_bounded(item, 15))
        case ir.SeqT(item=item, most=most):
            return ir.SeqT(_bounded(item, highest), _Estimate(4) if most is None else most)
    return type_


def _sent(annotations: Annotations, arguments: tuple[Hint, ...]) -> ir.Type | None:
    message = annotations.find(arguments[0])
    return ir.SentT(message) if isinstance(message, ir.RecordT | ir.UnionT) else None


_GENERIC: types.MappingProxyType[object, Callable[[Annotations, tuple[Hint, ...]], ir.Type | None]]
_GENERIC = types.MappingProxyType(
    {Ref: _ref, frozenset: _set, set: _set, list: _list, dict: _dict, Map: _map, Sent: _sent}
)


def _mutable_member(hint: Hint) -> Hint:
    """Return the type of set members or map keys in an annotation that Python cannot hash, or None."""
    arguments = typing.get_args(hint)
    if origin_of(hint) in (set, frozenset, dict, Map) and declared(arguments[0], False) != PLAIN:
        return arguments[0]
    return next(filter(None, map(_mutable_member, arguments)), None)


def is_finite(type_: ir.Type) -> bool:
    """Return whether a type has finitely many values for fixed parameters."""
    match type_:
        case ir.Int(lo=lo, hi=hi):
            return lo is not None and hi is not None and not isinstance(hi, _Estimate)
        case ir.SeqT(item=item, most=most):
            return most is not None and not isinstance(most, _Estimate) and is_finite(item)
        case ir.RecordT():
            return True  # its fields are checked where it is declared
        case ir.BagT() | ir.ProcessT() | ir.ProtocolT() | ir.SentT() | ir.NoneT() | ir.Never():
            return False
    return all(map(is_finite, ir.parts(type_)))


def format_annotation(hint: Hint) -> str:
    """Format an annotation in source syntax."""
    origin, arguments = origin_of(hint), typing.get_args(hint)
    if origin is typing.Annotated:
        return format_annotation(arguments[0])
    if hint is Ellipsis:
        return "..."
    if origin in (typing.Union, types.UnionType):
        return " | ".join(map(format_annotation, arguments))
    if isinstance(origin, type):
        return f"{origin.__name__}[{', '.join(map(format_annotation, arguments))}]"
    name = hint.__name__ if isinstance(hint, type) else str(hint).replace("typing.", "")
    return "None" if name == "NoneType" else name
