"""Lowering of set expressions and membership tests."""

from __future__ import annotations

from dataclasses import replace
from types import MappingProxyType

from .... import ir
from ...layout.bitsets import BitSet
from ...layout.reps import CELL_BITS, MapRep, OptionalRep, Rep, Unit
from ...layout.slots import SlotRep
from ..kernel.cells import Cell, bit, bit_and, bit_and_not, bit_or, bit_xor, compare, logical_and, select
from ..kernel.frame import InlineFrame, LoweringRule
from ..kernel.values import Aggregate, ConstValue, Flat, LazyEntries, LazySet, Value, join_reps, make_bool
from ..operations.bits import add_bit, test_bit
from ..operations.coerce import collect_set, existing_key, materialise, member_index, new_member
from ..operations.compare import common_rep, equal, with_slots_like
from ..operations.loops import emit_loop
from ..operations.members import new_slots, slot_rep
from ..operations.slots import Slots, to_slots
from ..operations.types import constant_rep, infer_rep, item_rep, set_rep, sparse_rep
from .sequences import as_sequence, max_length, unify_reps


def declared_set_rep(f: InlineFrame, type_: ir.Type, most: int | None) -> BitSet | SlotRep | None:
    """Return the representation that a set type implies, for a temporary with at `most` that many members."""
    rep = f.context.reps.of_type(type_) if isinstance(type_, ir.SetT) else None
    if isinstance(rep, SlotRep):
        return rep if most is None else sparse_rep(f.context, rep.key, None, most)
    return rep if isinstance(rep, BitSet) else None


def _make_set(f: InlineFrame, e: ir.MakeSet) -> Value:
    if not e.items:
        return ConstValue(frozenset(), e.type)
    return to_set(f, Aggregate(tuple(map(f.value, e.items))), e.type)


def to_set(f: InlineFrame, items: Value, type_: ir.Type) -> Value:
    """Convert a collection to a set."""
    most = max_length(items)
    rep = declared_set_rep(f, type_, most) or set_rep(f.context, _member_rep(f, items), most)
    if isinstance(items, Aggregate):
        for constant in items.items:
            # A constant outside the member type cannot be stored in a field, but may appear in a comparison.
            if isinstance(constant, ConstValue):
                rep = _with_member(f, rep, constant_rep(f, constant), len(items.items))
    if isinstance(rep, SlotRep):
        return to_slots(f, items, rep, materialise)
    return _bits_of(f, items.items, rep) if isinstance(items, Aggregate) else collect_set(f, items, rep)


def _member_rep(f: InlineFrame, items: Value) -> Rep:
    if isinstance(items, LazySet):
        return items.member
    if isinstance(items, Flat) and isinstance(items.rep, BitSet | SlotRep):
        return items.rep.parts[0]
    return item_rep(f, as_sequence(f, items))


def _with_member(f: InlineFrame, rep: BitSet | SlotRep, member: Rep, most: int) -> BitSet | SlotRep:
    joined = unify_reps(f, rep.parts[0], member)
    return sparse_rep(f.context, joined, None, most) if isinstance(rep, SlotRep) else set_rep(f.context, joined, most)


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
    rep = common_rep(f, left, right)
    if isinstance(rep, SlotRep):
        return _combine_slots(f, e.op, with_slots_like(f, left, rep), with_slots_like(f, right, rep))
    a, b = materialise(f, left, rep), materialise(f, right, rep)
    return Flat(a.rep, tuple(_SETS[e.op](x, y) for x, y in zip(a.cells, b.cells, strict=True)))


def _combine_slots(f: InlineFrame, op: ir.SetOp, left: Flat, right: Flat) -> Flat:
    """Apply an operator to two sets with the same kind of slot."""
    rep = slot_rep(left)
    if op in (ir.SetOp.UNION, ir.SetOp.SYMMETRIC):
        rep = replace(rep, slots=rep.slots + slot_rep(right).slots)
    is_from_left = op in (ir.SetOp.UNION, ir.SetOp.DIFFERENCE)
    result = Slots(f, new_slots(f, rep, left if is_from_left else None), materialise)
    if op is ir.SetOp.UNION:
        result.put_all(right)
    elif op is ir.SetOp.DIFFERENCE:
        result.drop_all(right)
    else:
        result.put_those_in(left, Slots(f, right, materialise), are_members=op is ir.SetOp.INTERSECTION)
    if op is ir.SetOp.SYMMETRIC:
        result.put_those_in(right, Slots(f, left, materialise), are_members=False)
    return result.whole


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
        case Flat(rep=SlotRep(value=Rep())):
            return 1  # As for any dict, a test of the value at the key follows.
        case Flat(rep=SlotRep(key=rep)) if _is_convertible(f, item, rep):
            return Slots(f, whole, materialise).has(item)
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


def _is_convertible(f: InlineFrame, item: Value, rep: Rep) -> bool:
    """The same for a slot, which an item may exceed, but not as an optional value."""
    if isinstance(item, Flat) and isinstance(item.rep, OptionalRep | Unit) and not isinstance(rep, OptionalRep):
        return False
    return _comparable(f, item, rep)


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
