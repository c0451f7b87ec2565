"""Lowering of scalar, tuple and record expressions, and the dispatch table for all expressions."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from types import MappingProxyType

from .... import ir
from ....ir.variables import variable_key
from ...layout.reps import DEFAULT_INT_LIMIT, CellRange, OptionalRep, Scalar, Unit
from ..kernel.cells import add, compare, floor_div, logical_and, logical_not, maximum, multiply, remainder, sub
from ..kernel.frame import InlineFrame, LoweringRule
from ..kernel.values import (
    NONE_VALUE,
    Aggregate,
    ConstValue,
    EstimatedInt,
    Flat,
    RangeEstimate,
    Value,
    make_bool,
    make_int,
)
from ..operations.access import unwrap
from ..operations.branches import merge_branches
from ..operations.coerce import get_item, materialise, narrow_int
from ..operations.compare import equal, lower_order, short_circuit_and, short_circuit_or
from ..operations.types import zero_value
from ..operations.unions import is_one_of, recast, split_by_class
from ..status import FAILED
from . import comprehensions, hearing, maps, processes, sequences, sets
from .calls import lower_call


def lower_int(f: InlineFrame, expr: ir.Expr) -> Flat:
    """Lower an integer expression."""
    return materialise(f, f.value(expr))


def _logic(f: InlineFrame, e: ir.Logic) -> Value:
    tests = [partial(f.test, item) for item in e.items]
    return make_bool((short_circuit_and if e.op is ir.LogicOp.AND else short_circuit_or)(f, tests))


def _literal(f: InlineFrame, e: ir.Literal) -> Value:
    return NONE_VALUE if e.value is None else ConstValue(e.value, e.type)


def _local(f: InlineFrame, e: ir.Local) -> Value:
    if e.name in f.variables:
        return f.variables[variable_key(e.name, e.type)].read()
    return f.locals[e.name]


def _self(f: InlineFrame, e: ir.Self) -> Value:
    assert f.owner is not None
    return f.owner


MAX_CELL_VALUE = 2**63 - 1
"""Largest magnitude that a cell holds with either sign."""

_OPERAND_LIMITS = MappingProxyType({ir.ArithmeticOp.ADD: 2**62 - 1, ir.ArithmeticOp.SUBTRACT: 2**62 - 1})
"""Operand limits enforced when the result could overflow a cell."""


_OPERATORS = MappingProxyType(
    {
        ir.ArithmeticOp.ADD: add,
        ir.ArithmeticOp.SUBTRACT: sub,
        ir.ArithmeticOp.MULTIPLY: multiply,
        ir.ArithmeticOp.DIVIDE: floor_div,
        ir.ArithmeticOp.REMAINDER: remainder,
    }
)


def _arithmetic(f: InlineFrame, e: ir.Arithmetic) -> Value:
    a, b = lower_int(f, e.left), lower_int(f, e.right)
    if e.op in (ir.ArithmeticOp.DIVIDE, ir.ArithmeticOp.REMAINDER):
        b = Flat(b.rep, (f.writer.let(b.cell),))
        f.writer.stop_unless(compare(b.cell, "!=", 0), FAILED)
        if b.cell == 0:
            return make_int(0)
    if max(map(abs, _bounds(e.op, _range(a), _range(b)))) > MAX_CELL_VALUE:
        most = _OPERAND_LIMITS.get(e.op, DEFAULT_INT_LIMIT)
        a, b = narrow_int(f, a, (-most, most)), narrow_int(f, b, (-most, most))
    # The range of a remainder depends only on the divisor.
    estimate = _estimate_range(partial(_bounds, e.op), b if e.op is ir.ArithmeticOp.REMAINDER else a, b)
    return make_int(_OPERATORS[e.op](a.cell, b.cell), *_bounds(e.op, _range(a), _range(b)), estimate)


def _range(value: Flat) -> CellRange:
    return value.rep.cell_ranges()[0]


def _estimate_range(bounds: Callable[..., CellRange], *values: Flat) -> RangeEstimate | None:
    """Estimate the range of a result. Return None if all operand ranges are guaranteed."""
    ranges: list[CellRange] = []
    for value in values:
        rep = value.rep
        assert isinstance(rep, Scalar)
        if rep.lo is None or rep.hi is None:
            return None, None
        ranges.append((rep.lo, rep.hi))
    return bounds(*ranges) if any(isinstance(value.rep, EstimatedInt) for value in values) else None


def _bounds(op: ir.ArithmeticOp, a: CellRange, b: CellRange) -> CellRange:
    """Compute the range of a result by interval arithmetic."""
    match op:
        case ir.ArithmeticOp.ADD:
            return a[0] + b[0], a[1] + b[1]
        case ir.ArithmeticOp.SUBTRACT:
            return a[0] - b[1], a[1] - b[0]
        case ir.ArithmeticOp.MULTIPLY:
            products = [x * y for x in a for y in b]
            return min(products), max(products)
        case ir.ArithmeticOp.REMAINDER:
            return min(b[0] + 1, 0), max(b[1] - 1, 0)
    quotients = [x // y for x in a for y in (b if b[0] > 0 else (-1, 1))]
    return min(quotients), max(quotients)


def _absolute(f: InlineFrame, e: ir.Absolute) -> Value:
    operand = lower_int(f, e.value)
    cell = f.writer.let(operand.cell)
    magnitude = maximum(cell, sub(0, cell))
    return make_int(magnitude, *_abs_range(_range(operand)), _estimate_range(_abs_range, operand))


def _abs_range(a: CellRange) -> CellRange:
    return 0, max(map(abs, a))


def _rank(f: InlineFrame, e: ir.Rank) -> Value:
    ref = materialise(f, f.value(e.ref))
    refs = f.context.system.refs
    return make_int(f.context.lookup([r.index for r in refs], f.writer.let(ref.cell)), 0, max(r.index for r in refs))


def _nth(f: InlineFrame, e: ir.Nth) -> Value:
    index = lower_int(f, e.index)
    rep = f.context.reps.of_type(e.type)
    assert isinstance(rep, Scalar)
    cell = f.writer.let(index.cell)
    exists = logical_and(compare(0, "<=", cell), compare(cell, "<=", rep.hi or 0))
    f.fall_back_unless(exists, "a symbol is outside its class")
    return Flat(rep, (cell,))


def _conditional(f: InlineFrame, e: ir.Conditional) -> Value:
    condition = f.writer.let(f.test(e.test))
    result = merge_branches(f, [(condition, lambda: f.value(e.then)), (1, lambda: f.value(e.other))])
    assert result is not None
    return result


_IS_NONE = "a value is None although its type excludes that"


def _unwrap(f: InlineFrame, e: ir.Unwrap) -> Value:
    """Fall back to the reference engine on None, which Python may propagate despite the annotation."""
    inner = f.value(e.value)
    if isinstance(inner, ConstValue) and inner.value is not None:
        return ConstValue(inner.value, e.type)
    if isinstance(inner, ConstValue) or (isinstance(inner, Flat) and isinstance(inner.rep, Unit)):
        f.fall_back_unless(0, _IS_NONE)
        return zero_value(f, e.type)
    if not isinstance(inner, Flat) or not isinstance(inner.rep, OptionalRep):
        return inner
    if isinstance(e.value, ir.MapItem) and isinstance(e.value.value.type, ir.DictT):
        f.writer.stop_unless(inner.cells[0], FAILED)  # a KeyError, which is common for a process in isolation
    else:
        f.fall_back_unless(inner.cells[0], _IS_NONE)
    return unwrap(inner)


def _widen(f: InlineFrame, e: ir.Widen) -> Value:
    return f.value(e.value)


def _tuple(f: InlineFrame, e: ir.MakeTuple) -> Value:
    return Aggregate(tuple(f.value(item) for item in e.items))


def _record(f: InlineFrame, e: ir.MakeRecord) -> Value:
    assert isinstance(e.type, ir.RecordT)
    return Aggregate(tuple(f.value(item) for item in e.items), e.type.names)


def _tuple_item(f: InlineFrame, e: ir.TupleItem) -> Value:
    return get_item(f, f.value(e.value), e.index)


def _record_item(f: InlineFrame, e: ir.RecordItem) -> Value:
    whole = f.value(e.value)
    if isinstance(e.value.type, ir.UnionT):
        return _common_item(f, whole, e.value.type, e.name)
    names = ("sender", "to", "message") if isinstance(e.value.type, ir.SentT) else _names(e.value.type)
    if isinstance(whole, ConstValue):
        return ConstValue(getattr(whole.value, e.name), e.type)
    return get_item(f, whole, names.index(e.name))


def _common_item(f: InlineFrame, whole: Value, union: ir.UnionT, name: str) -> Value:
    result = split_by_class(f, whole, union)
    fields = [partial(get_item, f, unwrap(result[variant.cls]), variant.names.index(name)) for variant in union.items]
    tests = [is_one_of(result, [variant.cls]) for variant in union.items[:-1]]
    value = merge_branches(f, list(zip((*tests, 1), fields, strict=True)))
    assert value is not None
    return value


def _names(type_: ir.Type) -> tuple[str, ...]:
    assert isinstance(type_, ir.RecordT)
    return type_.names


def _replace(f: InlineFrame, e: ir.Replace) -> Value:
    whole, names = f.value(e.value), _names(e.type)
    changed = {name: f.value(expression) for name, expression in zip(e.names, e.items, strict=True)}
    if isinstance(whole, ConstValue):
        whole = materialise(f, whole)
    return Aggregate(tuple(changed.get(name) or get_item(f, whole, n) for n, name in enumerate(names)), names)


EXPRESSIONS: MappingProxyType[type[ir.Expr], LoweringRule] = MappingProxyType(
    {
        ir.Literal: _literal,
        ir.Local: _local,
        ir.Self: _self,
        ir.Not: lambda f, e: make_bool(logical_not(f.test(e.value))),
        ir.Logic: _logic,
        ir.Arithmetic: _arithmetic,
        ir.Absolute: _absolute,
        ir.Equal: lambda f, e: make_bool(equal(f, f.value(e.left), f.value(e.right))),
        ir.Order: lambda f, e: make_bool(lower_order(f, e.op, f.value(e.left), f.value(e.right))),
        ir.Conditional: _conditional,
        ir.Unwrap: _unwrap,
        ir.Widen: _widen,
        ir.Recast: lambda f, e: recast(f, f.value(e.value), e.value.type, e.type),
        ir.IsInstance: lambda f, e: make_bool(is_one_of(split_by_class(f, f.value(e.value), e.value.type), e.classes)),
        ir.Rank: _rank,
        ir.Nth: _nth,
        ir.MakeTuple: _tuple,
        ir.MakeRecord: _record,
        ir.TupleItem: _tuple_item,
        ir.RecordItem: _record_item,
        ir.Replace: _replace,
        ir.Call: lower_call,
        **sequences.EXPRESSIONS,
        **sets.EXPRESSIONS,
        **maps.EXPRESSIONS,
        **comprehensions.EXPRESSIONS,
        **processes.EXPRESSIONS,
        **hearing.EXPRESSIONS,
    }
)
