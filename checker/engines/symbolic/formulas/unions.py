"""Encoding of record unions: a product with one optional per variant, exactly one of which is present."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from .... import ir
from . import values as v
from .logic import Formula, any_of, conj
from .values import Value

ByClass = Mapping[type, v.SymOptional]
"""An optional record for each variant. At most one is present."""

_ABSENT = v.SymOptional(False, None)


def split_variants(value: Value, type_: ir.Type, present: Formula = True) -> ByClass:
    """Split a record, union or optional into its variants."""
    match type_:
        case _ if value is None or present is False:
            return {}
        case ir.OptionalT(item=item):
            return split_variants(value.item, item, conj(present, value.present))
        case ir.UnionT(items=records):
            variants = (
                split_variants(optional, ir.OptionalT(r), present)
                for r, optional in zip(records, value.items, strict=True)
            )
            return {cls: record for variant in variants for cls, record in variant.items()}
    assert isinstance(type_, ir.RecordT)
    return {type_.cls: v.SymOptional(present, value)}


def is_one_of(found: ByClass, classes: Iterable[type]) -> Formula:
    """Encode that the record is an instance of one of `classes`."""
    return any_of(found.get(cls, _ABSENT).present for cls in classes)


def join_variants(found: ByClass, type_: ir.Type) -> Value:
    """Combine variants into a value of `type_`. Return None if no variant belongs to that type."""
    match type_:
        case ir.OptionalT(item=item):
            return v.SymOptional(
                is_one_of(found, (record.cls for record in ir.variants(item))), join_variants(found, item)
            )
        case ir.UnionT(items=records) if any(record.cls in found for record in records):
            return v.SymTuple(tuple(found.get(record.cls, _ABSENT) for record in records))
        case ir.RecordT(cls=cls):
            return found.get(cls, _ABSENT).item
    return None


def inject_variant(union: ir.Type, record: ir.RecordT, value: Value) -> Value:
    """Inject a record into a union type."""
    return join_variants(split_variants(value, record), union)
