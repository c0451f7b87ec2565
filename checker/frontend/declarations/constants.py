"""Infer the types of constants and translate field defaults."""

from __future__ import annotations

import dataclasses
import enum
from collections.abc import Iterable, Mapping
from typing import Any

from ....models.language import Map, ModelError, Place, Process, Ref, Symbol
from ....models.language.fields import FieldDeclaration, ParameterDescriptor
from ....models.language.hints import own_attributes
from ....models.language.literals import expand_literal
from ....models.language.records import is_named_tuple
from ....models.language.values import MapDefault
from ... import ir
from ..aliasing.objects import ITEMS, PLAIN, Value, part
from ..errors import make_error
from ..expressions.convert import convert, dict_entry, literal
from .symbols import SymbolTable, user_classes
from .types import Annotations

Clusters = Mapping[str, type[Process]]


def constant_type(value: object, annotations: Annotations, clusters: Clusters) -> ir.Type | None:
    """Return the type of a constant, or None if the language does not support the value."""
    if _overrides_builtin(value):
        return None
    if isinstance(value, enum.IntEnum):
        return annotations.find(type(value))
    if type(value) is str:
        return annotations.find(expand_literal((value,), True) or ...)
    if value is None or isinstance(value, bool | int):
        if value is None:
            return ir.NoneT()
        return ir.Bool() if isinstance(value, bool) else ir.Int()
    if isinstance(value, enum.Enum | Symbol):
        return annotations.find(type(value))  # also registers the class, whose methods are checked later
    if isinstance(value, Ref) and value.cluster in clusters:
        return ir.RefT(clusters[value.cluster])
    if is_named_tuple(type(value)):
        return annotations.record(type(value))
    if isinstance(value, tuple | frozenset | Map):
        return _collection_type(value, annotations, clusters)
    if dataclasses.is_dataclass(value) and not isinstance(value, type | FieldDeclaration | ParameterDescriptor):
        return annotations.record(type(value))
    return None


def _overrides_builtin(value: object) -> bool:
    """Return whether a value belongs to a subclass of a built-in type that changes its operations."""
    base = next((base for base in (int, tuple, frozenset, Map) if isinstance(value, base)), None)
    if base is None or type(value) is base:
        return False
    methods = {
        name for cls in user_classes(type(value)) for name, member in own_attributes(cls).items() if callable(member)
    }
    return any(name.startswith("__") or hasattr(base, name) for name in methods - _HARMLESS)


_HARMLESS = frozenset(
    f"__{name}__"
    for name in ("new", "init", "repr", "str", "format", "getnewargs", "reduce_ex", "replace", "annotate_func")
)


def _collection_type(
    value: tuple[Any, ...] | frozenset[Any] | Map[Any, Any], annotations: Annotations, clusters: Clusters
) -> ir.Type | None:
    items = [constant_type(item, annotations, clusters) for item in value]
    known = [item for item in items if item is not None]
    if len(known) < len(items):
        return None
    if isinstance(value, tuple):
        return ir.TupleT(tuple(known))
    joined = ir.unite(*known)
    if not isinstance(value, Map):
        return joined and ir.SetT(joined)
    inside = [constant_type(item, annotations, clusters) for item in value.values()]
    of = ir.unite(*(item for item in inside if item is not None))
    return ir.MapT(joined, of) if joined and of and None not in inside else None


class DefaultTranslator:
    """The translator of the default of one field."""

    def __init__(self, place: Place, name: str, symbols: SymbolTable, annotations: Annotations) -> None:
        self._place = place
        self._name = name
        self._clusters = symbols.clusters
        self._annotations = annotations

    def lower(self, value: object, wanted: ir.Type, form: Value) -> ir.Expr:
        """Translate a default to its declared type. `form` tells where that has lists, sets and dicts.

        Raises:
            ModelError: `type-mismatch` or `mutable-default`.
        """
        inner = wanted.item if isinstance(wanted, ir.OptionalT) else wanted
        if isinstance(value, list | dict | set) and type(value).__name__ not in form.kinds:
            kind = type(value)
            advice = f"declare it as a {kind.__name__}, or write {_IMMUTABLE_ALTERNATIVES[kind]}"
            raise make_error("mutable-default", self._place, field=self._name, type=kind.__name__, advice=advice)
        translated = self._collection(value, inner, form) if _is_built_from_parts(value) else None
        type_ = translated.type if translated else constant_type(value, self._annotations, self._clusters)
        lowered = None if type_ is None else convert(translated or literal(self._place, type_, value), wanted)
        if lowered is None or isinstance(lowered, ir.Unwrap):
            raise _mismatch(value, type_, wanted, self._place, self._name)
        return lowered

    def _collection(self, value: Any, wanted: ir.Type, form: Value) -> ir.Expr | None:
        place, items = self._place, part(form, ITEMS)
        match value, wanted:
            case MapDefault(), ir.MapT():
                return ir.Every(place, wanted, dict_entry(wanted, self.lower(value.value, ir.map_item(wanted), items)))
            case (list() | tuple(), ir.SeqT(item=item)) | (set(), ir.SetT(item=item)):
                make = ir.MakeSet if isinstance(wanted, ir.SetT) else ir.MakeSeq
                members = sorted(value, key=repr) if isinstance(value, set) else value
                return make(place, wanted, tuple(self.lower(member, item, items) for member in members))
            case dict() | Map(), ir.MapT():
                keys = tuple(self.lower(key, wanted.key, PLAIN) for key in value)
                values = tuple(self.lower(entry, ir.map_item(wanted), items) for entry in value.values())
                return ir.MakeMap(place, ir.MapT(wanted.key, ir.map_item(wanted)), keys, values)
            case tuple(), ir.TupleT(items=types) if len(types) == len(value):
                return ir.MakeTuple(
                    place,
                    wanted,
                    tuple(self.lower(value[i], item_type, part(form, i)) for i, item_type in enumerate(types)),
                )
        for record in ir.variants(wanted):
            if record.cls is not type(value):
                continue
            fields = zip(record.names, record.items, strict=True)
            parts = (
                self.lower(getattr(value, name), field_type, part(form, (record.cls, name)))
                for name, field_type in fields
            )
            return ir.MakeRecord(place, record, tuple(parts))
        return None


def _is_built_from_parts(value: object) -> bool:
    """Return whether a default has a mutable part or an `every(...)`, and so is no constant of its own type."""
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return any(_is_built_from_parts(getattr(value, field.name)) for field in dataclasses.fields(value))
    parts: Iterable[object] = ()
    if isinstance(value, Map):
        parts = value.values()
    elif isinstance(value, tuple):
        parts = value
    return isinstance(value, list | set | dict | MapDefault) or any(map(_is_built_from_parts, parts))


_IMMUTABLE_ALTERNATIVES: dict[type, str] = {
    list: "a tuple such as () or (x,)",
    set: "frozenset() or frozenset({x})",
    dict: "every(x) for the same value everywhere, or Map({...}) with every key",
}


def _mismatch(value: object, type_: ir.Type | None, wanted: ir.Type, place: Place, name: str) -> ModelError:
    actual = ir.describe(type_) if type_ else type(value).__name__
    return make_error("type-mismatch", place, name=name, wanted=ir.describe(wanted), actual=actual)


def names_in(value: object) -> frozenset[str]:
    """Return the clusters and symbol classes whose members occur in a constant."""
    if isinstance(value, Ref):
        return frozenset((value.cluster,))
    if isinstance(value, Symbol):
        return frozenset((type(value).__name__,))
    if isinstance(value, MapDefault):
        return names_in(value.value)
    if isinstance(value, tuple | frozenset):
        return frozenset(name for item in value for name in names_in(item))
    if isinstance(value, Map):
        return names_in(tuple(value.items()))
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return names_in(tuple(getattr(value, field.name) for field in dataclasses.fields(value)))
    return frozenset()
