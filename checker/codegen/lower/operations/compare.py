"""Equality, ordering and short-circuit boolean operators."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from .... import ir
from ...layout.bitsets import BitSet
from ...layout.reps import ArrayRep, MapRep, OptionalRep, ProductRep, Rep
from ...layout.slots import SlotRep
from ..errors import NotNative
from ..kernel.cells import Cell, bit_and_not, compare, eq, logical_and, logical_or, select
from ..kernel.frame import InlineFrame
from ..kernel.values import Aggregate, ConstValue, Flat, LazyEntries, LazySequence, UniformMap, Value, join_reps, widen
from .access import array_item, split, unwrap
from .coerce import materialise
from .entries import store_entries
from .slots import Slots, equal_slots
from .types import constant_items, constant_rep, infer_rep, item_rep


def equal(f: InlineFrame, a: Value, b: Value) -> Cell:
    """Build an equality test."""
    a, b = _destructure(a, b), _destructure(b, a)
    match a, b:
        case Aggregate(items=xs), Aggregate(items=ys):
            # These may be sequence literals of different lengths.
            if len(xs) != len(ys):
                return 0
            return logical_and(*(equal(f, x, y) for x, y in zip(xs, ys, strict=True)))
        case ConstValue(value=None), Flat(rep=rep) if rep.cells == 0:
            return 1
        case (LazySequence(most=0), LazySequence(length=length)) | (LazySequence(length=length), LazySequence(most=0)):
            return eq(length, 0)
        case LazyEntries(), LazyEntries() if a.type == b.type:
            return store_entries(f, a).equals(store_entries(f, b))
    for seq, other in ((a, b), (b, a)):
        if isinstance(seq, LazySequence) and seq.most > MAX_COMPARED_LENGTH:
            return _equal_long_sequence(f, seq, other)
    rep = common_rep(f, a, b)
    if isinstance(rep, SlotRep):
        return equal_slots(f, with_slots_like(f, a, rep), with_slots_like(f, b, rep))
    return _same_cells(materialise(f, a, rep), materialise(f, b, rep))


def with_slots_like(f: InlineFrame, value: Value, rep: SlotRep) -> Flat:
    """Convert a collection to a sparse one, unless it differs from that only in the number of its slots."""
    if isinstance(value, Flat) and isinstance(value.rep, SlotRep) and value.rep.has_slots_like(rep):
        return value
    return materialise(f, value, rep)


def _same_cells(x: Flat, y: Flat) -> Cell:
    return logical_and(*(eq(i, j) for i, j in zip(x.cells, y.cells, strict=True)))


MAX_COMPARED_LENGTH = 64
"""Maximum length at which a lazy sequence is materialised in full for a comparison."""


def _equal_long_sequence(f: InlineFrame, seq: LazySequence, other: Value) -> Cell:
    """Compare a potentially long lazy sequence with a bounded one, testing the lengths first."""
    kept = infer_rep(f, other)
    most = 0
    if isinstance(kept, ArrayRep):
        most = kept.most
    elif isinstance(kept, ProductRep):
        most = len(kept.items)
    rep = join_reps(kept, ArrayRep(item_rep(f, seq), most))
    if rep is None:
        raise NotNative("the compared values have incompatible representations", f.place)
    y = materialise(f, other, rep)
    return short_circuit_and(
        f,
        [
            lambda: eq(seq.length, y.cells[0]),
            lambda: _same_cells(materialise(f, LazySequence(seq.length, most, seq.get), rep), y),
        ],
    )


def _destructure(value: Value, other: Value) -> Value:
    """Destructure a constant tuple if it is compared with another tuple."""
    beside = isinstance(other, Aggregate) or (isinstance(other, Flat) and isinstance(other.rep, ProductRep))
    if not beside or not isinstance(value, ConstValue) or not isinstance(value.value, tuple):
        return value
    if ir.variants(value.type):  # a named tuple is a record
        return value
    return Aggregate(constant_items(value))


def coerce_to_common(f: InlineFrame, a: Value, b: Value) -> tuple[Flat, Flat]:
    """Coerce two values to a common representation."""
    rep = common_rep(f, a, b)
    return materialise(f, a, rep), materialise(f, b, rep)


def common_rep(f: InlineFrame, a: Value, b: Value) -> Rep:
    """Return a representation to which both values can be converted."""
    if isinstance(a, LazyEntries | UniformMap) or isinstance(b, LazyEntries | UniformMap):
        return _map(f, b if isinstance(a, LazyEntries | UniformMap) else a)
    if isinstance(a, ConstValue) and isinstance(b, ConstValue):
        return join_reps(constant_rep(f, a), constant_rep(f, b)) or constant_rep(f, a)
    if isinstance(a, ConstValue) or isinstance(b, ConstValue):
        other, known = (b, a) if isinstance(a, ConstValue) else (a, b)
        return _with_constant(f, infer_rep(f, other), known)
    rep = join_reps(infer_rep(f, a), infer_rep(f, b))
    if rep is None:
        raise NotNative("the compared values have incompatible representations", f.place)
    return rep


def _map(f: InlineFrame, other: Value) -> Rep:
    """Choose a representation for map entries, taking the keys from the other operand."""
    rep = infer_rep(f, other)
    return rep.of(widen(rep.value)) if isinstance(rep, MapRep) else rep


def _with_constant(f: InlineFrame, rep: Rep, known: Value) -> Rep:
    """Join `rep` with a constant's representation. An empty collection fits any representation."""
    assert isinstance(known, ConstValue)
    if known.value in ((), frozenset()) and not isinstance(known.value, bool | int):
        return rep
    result = join_reps(rep, constant_rep(f, known))
    if result is None:
        raise NotNative("the compared values have incompatible representations", f.place)
    return result


_STRICT = (ir.OrderOp.LESS, ir.OrderOp.GREATER)


def lower_order(f: InlineFrame, op: ir.OrderOp, a: Value, b: Value) -> Cell:
    """Build `a op b`."""
    if op in (ir.OrderOp.GREATER, ir.OrderOp.GREATER_EQUAL):
        a, b = b, a
    x, y = coerce_to_common(f, a, b)
    if isinstance(x.rep, SlotRep):
        is_smaller = compare(x.cells[0], "<", y.cells[0]) if op in _STRICT else 1
        return logical_and(is_smaller, Slots(f, y, materialise).includes(x))
    if isinstance(x.rep, BitSet):
        return _is_subset(x, y, op in _STRICT)
    return less_than(f, x, y, op in _STRICT)


def _is_subset(a: Flat, b: Flat, strict: bool) -> Cell:
    inside = logical_and(*(eq(bit_and_not(x, y), 0) for x, y in zip(a.cells, b.cells, strict=True)))
    differs = logical_or(*(compare(x, "!=", y) for x, y in zip(a.cells, b.cells, strict=True)))
    return logical_and(inside, differs) if strict else inside


def less_than(f: InlineFrame, a: Flat, b: Flat, strict: bool) -> Cell:
    """Build the lexicographic test `a < b`, or `a <= b` unless `strict`."""
    if isinstance(a.rep, OptionalRep):
        # Only max and min order optionals: their items are widened to the type of the default, and are never None.
        return less_than(f, unwrap(a), unwrap(b), strict)
    if isinstance(a.rep, ArrayRep):
        return _sequence_less_than(f, a, b, strict)
    if not isinstance(a.rep, ProductRep):
        return compare(a.cell, "<" if strict else "<=", b.cell)
    pairs = list(zip(split(a), split(b), strict=True))
    result: Cell = int(not strict)
    for x, y in reversed(pairs):
        x, y = _bind_cells(f, x), _bind_cells(f, y)
        equals = logical_and(*(eq(i, j) for i, j in zip(x.cells, y.cells, strict=True)))
        result = logical_or(less_than(f, x, y, True), logical_and(equals, result))
    return result


def _sequence_less_than(f: InlineFrame, a: Flat, b: Flat, strict: bool) -> Cell:
    """Compare sequences by the first differing item, then by length."""
    rep = a.rep
    assert isinstance(rep, ArrayRep)
    a, b = _bind_cells(f, a), _bind_cells(f, b)
    shorter = result = f.writer.let(compare(a.cells[0], "<" if strict else "<=", b.cells[0]))
    for position in reversed(range(rep.most)):
        x, y = array_item(f, a, position), array_item(f, b, position)
        decided = logical_or(less_than(f, x, y, True), logical_and(_same_cells(x, y), result))
        present = logical_and(compare(position, "<", a.cells[0]), compare(position, "<", b.cells[0]))
        result = f.writer.let(select(present, decided, shorter))
    return result


def _bind_cells(f: InlineFrame, value: Flat) -> Flat:
    return Flat(value.rep, tuple(f.writer.let(cell) for cell in value.cells), value.at)


Test = Callable[[], Cell]


def short_circuit_and(f: InlineFrame, tests: Sequence[Test]) -> Cell:
    """Lower a short-circuit `and`."""
    return _short_circuit(f, tests, True)


def short_circuit_or(f: InlineFrame, tests: Sequence[Test]) -> Cell:
    """Lower a short-circuit `or`."""
    return _short_circuit(f, tests, False)


def _short_circuit(f: InlineFrame, tests: Sequence[Test], going: bool) -> Cell:
    result: Cell = int(going)
    combine = logical_and if going else logical_or
    for test in tests:
        if result == int(not going):
            break
        with f.detached_block() as block:
            cell = test()
        if not block.items:
            result = combine(result, cell)
        elif result == int(going):
            f.writer.put(block)
            result = cell
        else:
            name = f.writer.variable(result)
            with f.writer.nest(f"if {name}:" if going else f"if not {name}:"):
                f.writer.put(block)
                f.writer.set(name, cell)
            result = name
    return result
