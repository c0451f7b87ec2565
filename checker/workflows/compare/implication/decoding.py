"""The values in a counterexample of the solver, as a report shows them."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import z3

from .....models.language import Map
from .... import ir
from ....engines.symbolic.context import EncodingContext
from ....engines.symbolic.formulas.lifting import is_enumerable
from ....engines.symbolic.formulas.values import SymListSet, SymOptional, SymTuple, Value
from ....engines.symbolic.system.decoding import decode_value, evaluator
from ....semantics.domains.sparse_map import present_entries


def make_decoder(context: EncodingContext, model: z3.ModelRef) -> Callable[[ir.Type, Value], Any]:
    """Return a function that gives the value of a symbolic one."""

    def decode(type_: ir.Type, value: Value) -> Any:
        if isinstance(value, z3.ArithRef):  # an argument of the type `int`
            return model.eval(value, model_completion=True).as_long()
        if isinstance(type_, ir.TupleT) and isinstance(value, SymTuple):
            return tuple(map(decode, type_.items, value.items, strict=False))
        if isinstance(type_, ir.OptionalT) and isinstance(value, SymOptional):
            return decode(type_.item, value.item) if evaluator(model)(value.present) else None
        if not is_enumerable(value) and not isinstance(value, SymListSet):
            return "..."
        return _without_absent_keys(type_, decode_value(context, type_, value, evaluator(model)))

    return decode


def _without_absent_keys(type_: ir.Type, value: Any) -> Any:
    """Return a value as the model sees it. To the solver, a dict has every key, with None for those that it lacks."""
    match type_:
        case _ if value is None:
            return None
        case ir.DictT(key=key, item=item, boxed=boxed):
            entries = {own: stored[0] if boxed else stored for own, stored in present_entries(value).items()}
            return _without_absent_keys(ir.MapT(key, item), entries)
        case ir.MapT(key=key, value=item):
            return Map({_without_absent_keys(key, own): _without_absent_keys(item, value[own]) for own in value})
        case ir.OptionalT(item=item):
            return _without_absent_keys(item, value)
        case ir.SeqT(item=item) | ir.SetT(item=item):
            return type(value)(_without_absent_keys(item, member) for member in value)
        case ir.TupleT(items=items):
            return tuple(map(_without_absent_keys, items, value, strict=False))
        case ir.RecordT() | ir.UnionT():
            (record,) = (record for record in ir.variants(type_) if record.cls is type(value))
            return record.cls(
                *map(_without_absent_keys, record.items, (getattr(value, name) for name in record.names), strict=False)
            )
    return value
