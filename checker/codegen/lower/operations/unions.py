"""Class tests and casts on unions of records."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from .... import ir
from ...layout.reps import OptionalRep, UnionRep
from ..kernel.cells import Cell, logical_not, logical_or
from ..kernel.frame import InlineFrame
from ..kernel.values import Flat, Value, join_reps
from ..status import FAILED
from .access import split, unwrap, unwrap_present
from .coerce import materialise
from .types import infer_rep, unsized_error, zero_value

ByClass = Mapping[type, Flat]
"""One optional record per class, of which at most one is present."""


def split_by_class(f: InlineFrame, value: Value, type_: ir.Type) -> ByClass:
    """Split a record or None into one optional per class of its type."""
    records = ir.variants(type_)
    # A field may be outside its range during a step.
    rep = join_reps(_absent(f, ir.union_of(records)).rep, infer_rep(f, value))
    if rep is None:
        raise unsized_error(f)
    whole = materialise(f, value, rep)
    items = [whole] if len(records) == 1 else split(unwrap(whole))[::-1]
    return {record.cls: item for record, item in zip(records, items, strict=True)}


def _absent(f: InlineFrame, type_: ir.Type) -> Flat:
    return zero_value(f, ir.OptionalT(type_))


def is_one_of(result: ByClass, classes: Iterable[type]) -> Cell:
    """Build a test that a record is an instance of one of `classes`."""
    return logical_or(*(result[cls].cells[0] for cls in classes))


def recast(f: InlineFrame, value: Value, from_: ir.Type, to: ir.Type) -> Flat:
    """Cast a record or None to another type. The step fails if that type excludes the record's class."""
    result, wanted = split_by_class(f, value, from_), {record.cls: record for record in ir.variants(to)}
    if isinstance(from_, ir.UnionT) and isinstance(to, ir.RecordT) and to.cls in result:
        f.writer.stop_unless(is_one_of(result, [to.cls]), FAILED)
        return unwrap_present(result[to.cls])
    f.writer.stop_unless(logical_not(is_one_of(result, (cls for cls in result if cls not in wanted))), FAILED)
    whole = _optional([result.get(cls) or _absent(f, record) for cls, record in reversed(wanted.items())])
    return whole if isinstance(to, ir.OptionalT) else unwrap(whole)


def _optional(items: list[Flat]) -> Flat:
    """Combine mutually exclusive optional records into one optional union."""
    if len(items) == 1:
        return items[0]
    rep = UnionRep(tuple(item.rep for item in items))
    present = logical_or(*(item.cells[0] for item in items))
    return Flat(OptionalRep(rep), (present, *(cell for item in items for cell in item.cells)))
