"""Lowering of set expressions and membership tests."""

from __future__ import annotations

from types import MappingProxyType

from .... import ir
from ...layout.bitsets import BitSet
from ...layout.reps import CELL_BITS, MapRep, Rep
from ..kernel.cells import Cell, bit, bit_and, bit_and_not, bit_or, bit_xor, compare, logical_and, select
from ..kernel.frame import InlineFrame, LoweringRule
from ..kernel.values import Aggregate, ConstValue, Flat, LazyEntries, LazySet, Value, join_reps, make_bool
from ..operations.bits import add_bit, test_bit
from ..operations.coerce import collect_set, existing_key, materialise, member_index, new_member
from ..operations.compare import coerce_to_common, equal
from ..operations.loops import emit_loop
from ..operations.types import constant_rep, enumerable_rep, infer_rep, item_rep
from .sequences import as_sequence, unify_reps


def member_rep(f: InlineFrame, type_: ir.Type) -> Rep | None:
    """Return the member representation implied by a set type, if it is enumerable."""
    item = type_.item if isinstance(type_, ir.SetT) else None
    rep = f.context.reps.of_type(item) if item is not None else None
    if rep is not None and rep.size is not None:
        return f.context.reps.room.enlarge("members", rep)
    return None


def _make_set(f: InlineFrame, e: ir.MakeSet) -> Value:
    if not e.items:
        return ConstValue(frozenset(), e.type)
    return to_set(f, Aggregate(tuple(map(f.value, e.items))), e.type)


def to_set(f: InlineFrame, items: Value, type_: ir.Type) -> Value:
    """Convert a collection to a set."""
    rep = enumerable_rep(f, member_rep(f, type_) or item_rep(f, as_sequence(f, items)))
    if isinstance(items, Aggregate):
        for constant in items.items:
            # A constant outside the member type cannot be stored in a field, but may appear in a comparison.
            if isinstance(constant, ConstValue):
                rep = enumerable_rep(f, unify_reps(f, rep, constant_rep(f, constant)))
        return _bits_of(f, items.items, BitSet(rep))
    return collect_set(f, items, BitSet(rep))


def _bits_of(f: InlineFrame, items: tuple[Value, ...], rep: BitSet) -> Flat:
    """Build a set literal, folding constant members."""
    cells: list[Cell] = [0] * rep.cells
    for one in items:
        valid, index = new_member(f, one, rep.item)
        if valid == 0:
            continue
        if isinstance(index, int):
            cells[index // CELL_BITS] = bit_or(cells[index // CELL_BITS], 1 << index % CELL_BITS)
        elif rep.cells == 1:
            cells[0] = bit_or(cells[0], bit(index))
        else:
            names = [f.writer.variable(cell) for cell in cells]
            add_bit(f.writer, names, index)
            cells = list(names)
    return Flat(rep, tuple(cells))


_SETS = MappingProxyType(
    {
        ir.SetOp.UNION: bit_or,
        ir.SetOp.INTERSECTION: bit_and,
        ir.SetOp.DIFFERENCE: bit_and_not,
        ir.SetOp.SYMMETRIC: bit_xor,
    }
)


def _set_operation(f: InlineFrame, e: ir.SetOperation) -> Value:
    left, right = _as_set(f, f.value(e.left)), _as_set(f, f.value(e.right))
    if isinstance(left, ConstValue) and isinstance(right, ConstValue):
        left = materialise(f, left)
    a, b = coerce_to_common(f, left, right)
    return Flat(a.rep, tuple(_SETS[e.op](x, y) for x, y in zip(a.cells, b.cells, strict=True)))


def _as_set(f: InlineFrame, value: Value) -> Value:
    return materialise(f, value) if isinstance(value, LazySet) else value


def _contains(f: InlineFrame, e: ir.Contains) -> Value:
    return make_bool(contains(f, f.value(e.item), f.value(e.collection), e))


def contains(f: InlineFrame, item: Value, whole: Value, e: ir.Contains) -> Cell:
    """Build a membership test."""
    match whole:
        case Flat(rep=BitSet(item=rep)) if _comparable(f, item, rep):
            valid, index = member_index(f, item, rep)
            if valid == 1 or isinstance(valid, int):
                return logical_and(valid, test_bit(f.writer, whole.cells, index)) if valid else 0
            return _test_bit_if_valid(f, valid, whole, index)
        case Flat(rep=MapRep() as rep) if _comparable(f, item, rep.key):
            return compare(0, "<=", existing_key(f, whole, item))
        case LazyEntries():
            whole = as_sequence(f, whole)
    result = f.writer.variable(0)

    def visit(one: Value) -> None:
        f.writer.set(result, select(equal(f, one, item), 1, result))

    emit_loop(f, whole, visit)
    return result


def _comparable(f: InlineFrame, item: Value, rep: Rep) -> bool:
    """Return whether an item can be coerced to the member representation without extra cells."""
    if isinstance(item, ConstValue):
        return True
    result = join_reps(infer_rep(f, item), rep)
    return result is not None and result.cells == rep.cells


def _test_bit_if_valid(f: InlineFrame, valid: Cell, whole: Flat, index: Cell) -> Cell:
    result = f.writer.variable(0)
    with f.writer.nest(f"if {valid}:"):
        f.writer.set(result, test_bit(f.writer, whole.cells, index))
    return result


EXPRESSIONS: MappingProxyType[type[ir.Expr], LoweringRule] = MappingProxyType(
    {
        ir.ToSet: lambda f, e: to_set(f, f.value(e.value), e.type),
        ir.MakeSet: _make_set,
        ir.SetOperation: _set_operation,
        ir.Contains: _contains,
    }
)
