"""Encoding of sequence expressions."""

from __future__ import annotations

import operator
from collections.abc import Callable
from dataclasses import replace
from functools import partial
from types import MappingProxyType
from typing import Any

from .... import ir
from ..formulas import values as v
from ..formulas.algebra import as_array, choose, count_true, equal, has_index, int_less
from ..formulas.lifting import sequence_items
from ..formulas.logic import Formula, all_of, conj, neg
from ..formulas.values import Value
from ..formulas.widening import widen_value
from .collections import item_type, iterate_items
from .frame import SymbolicFrame, unsupported_error
from .scalars import apply_arithmetic, less, placeholder, plus


def _count(f: SymbolicFrame, e: ir.Count) -> Value:
    value, item = f.value(e.value), f.value(e.item)
    return count_true(
        [
            conj(present, equal(present_item, item))
            for present, present_item in sequence_items(_require_bounded(value, e))
        ]
    )


def _require_bounded(value: Value, e: ir.Expr) -> v.SymSequence:
    if isinstance(value, v.SymSequence):
        return value
    if isinstance(value, v.SymBag):
        raise v.unknown_order_error()
    if isinstance(value, v.SymTuple):
        return v.SymSequence(v.constant(len(value.items)), value.items)
    advice = (
        "use in, any or all, or keep the count in a field that each step updates" if isinstance(e, ir.Count) else ""
    )
    raise unsupported_error(e.place, "this operation needs a bounded sequence", instead=advice)


def _make_seq(f: SymbolicFrame, e: ir.MakeSeq) -> Value:
    item = item_type(e)
    return v.SymSequence(v.constant(len(e.items)), tuple(widen_value(f.value(x), x.type, item) for x in e.items))


def _seq_item(f: SymbolicFrame, e: ir.SeqItem) -> Value:
    value, index = f.value(e.value), f.value(e.index)
    sequence = value if isinstance(value, v.SymArray) else _require_bounded(value, e)
    index = _resolve_index(f, index, sequence.length)
    f.fail_out_of_range(neg(int_less(index, v.constant(0))), int_less(index, sequence.length))
    item = sequence.at(index) if isinstance(sequence, v.SymArray) else item_at(sequence, index)
    return placeholder(f, e.type) if item is None else item


def _resolve_index(f: SymbolicFrame, index: Value, size: Value) -> Value:
    """Resolve a negative index relative to the end."""
    negative = f.simplify(int_less(index, v.constant(0)))
    if negative is False:
        return index
    return choose(negative, apply_arithmetic(ir.ArithmeticOp.ADD, index, size), index)


def item_at(sequence: v.SymSequence, index: Value) -> Value:
    """Return the item at `index`, or None if the index is always out of range."""
    selected: Value = None
    for i, item in enumerate(sequence.items):
        here = equal(index, v.constant(i))
        if here is not False:
            selected = item if selected is None else choose(here, item, selected)
    return selected


def _slice(f: SymbolicFrame, e: ir.Slice) -> Value:
    value = f.value(e.value)
    sequence = value if isinstance(value, v.SymArray) else _require_bounded(value, e)
    lo = v.constant(0) if e.lo is None else _clamp_index(f, f.value(e.lo), sequence.length)
    hi = sequence.length if e.hi is None else _clamp_index(f, f.value(e.hi), sequence.length)
    size = apply_arithmetic(ir.ArithmeticOp.SUBTRACT, hi, lo)
    if isinstance(size, v.Cases):  # `choose` would keep the negative cases, under unsatisfiable guards
        size = size.map(partial(max, 0))
    else:
        size = choose(f.simplify(int_less(size, v.constant(0))), v.constant(0), size)
    if isinstance(sequence, v.SymArray):
        return v.SymArray(size, lambda i: sequence.at(apply_arithmetic(ir.ArithmeticOp.ADD, lo, i)))
    longest = max(size.of) if isinstance(size, v.Cases) else len(sequence.items)
    items = tuple(item_at(sequence, plus(lo, i)) for i in range(longest))
    return v.SymSequence(size, items)


def _clamp_index(f: SymbolicFrame, index: Value, size: Value) -> Value:
    """Resolve and clamp a slice index as Python does."""
    index = _resolve_index(f, index, size)
    index = choose(f.simplify(int_less(index, v.constant(0))), v.constant(0), index)
    return choose(f.simplify(int_less(size, index)), size, index)


def _concat(f: SymbolicFrame, e: ir.Concat) -> Value:
    left, right = f.value(e.left), f.value(e.right)
    if isinstance(left, v.SymBag) or isinstance(right, v.SymBag):
        return _concat_bags(f, e, left, right)
    if isinstance(left, v.SymArray | v.SymRange) or isinstance(right, v.SymArray | v.SymRange):
        return _concat_arrays(as_array(left), as_array(right))
    one, two = _require_bounded(left, e), _require_bounded(right, e)
    size = apply_arithmetic(ir.ArithmeticOp.ADD, one.length, two.length)
    longest = max(size.of) if isinstance(size, v.Cases) else len(one.items) + len(two.items)
    return v.SymSequence(size, tuple(_concat_item(one, two, i) for i in range(longest)))


def _concat_bags(f: SymbolicFrame, e: ir.Concat, left: Value, right: Value) -> v.SymBag:
    def elements() -> list[v.GuardedItem]:
        both = [*iterate_items(f, left, e.left.type), *iterate_items(f, right, e.right.type)]
        # A key can occur on both sides, and then stands for two items.
        return [replace(element, key=None) for element in both]

    return v.SymBag(elements)


def _concat_arrays(one: v.SymArray, two: v.SymArray) -> v.SymArray:
    size = apply_arithmetic(ir.ArithmeticOp.ADD, one.length, two.length)
    return v.SymArray(size, lambda i: choose(int_less(i, one.length), one.at(i), two.at(_minus(i, one.length))))


def _minus(one: Value, other: Value) -> Value:
    return apply_arithmetic(ir.ArithmeticOp.SUBTRACT, one, other)


def _concat_item(one: v.SymSequence, other: v.SymSequence, index: int) -> Value:
    mine = one.items[index] if index < len(one.items) else None
    theirs = item_at(other, _minus(v.constant(index), one.length))
    return choose(has_index(one, index), mine, theirs)


def _repeat(f: SymbolicFrame, e: ir.Repeat) -> Value:
    value, times = _require_bounded(f.value(e.value), e), f.value(e.times)
    if not isinstance(times, v.Cases):
        raise unsupported_error(e.place, "cannot repeat a sequence an unbounded number of times")
    sequence: v.SymSequence = v.SymSequence(v.constant(0), ())
    for i in range(max(times.of)):
        repeats = times.where(partial(operator.lt, i))
        for present, item in sequence_items(value):
            sequence = append_if(sequence, conj(repeats, present), item)
    return sequence


def _range(f: SymbolicFrame, e: ir.Range) -> Value:
    lo, hi, step = f.value(e.lo), f.value(e.hi), f.value(e.step)
    if not isinstance(step, v.Cases) or step.constant is None:
        raise unsupported_error(e.place, "the step of a range must be a constant")
    f.fail_unless(step.constant != 0)
    by = step.constant or 1
    if by == 1 and not (isinstance(lo, v.Cases) and isinstance(hi, v.Cases)):
        return v.SymRange(lo, hi)
    if not isinstance(lo, v.Cases) or not isinstance(hi, v.Cases):
        if by == -1 and f.context.allows_lists(e.place):
            return _reverse_array(f, v.SymRange(plus(hi, 1), plus(lo, 1)), e.type)
        raise unsupported_error(e.place, "a range with a step other than 1 or -1 needs bounded endpoints")
    pairs = [(len(range(a, b, by)), conj(g, h)) for a, g in lo.of.items() for b, h in hi.of.items()]
    size = v.cases(pairs)
    return v.SymSequence(size, tuple(plus(lo, by * i) for i in range(max(size.of))))


def _enumerate(f: SymbolicFrame, e: ir.Enumerate) -> Value:
    value, start = f.value(e.value), f.value(e.start)
    if isinstance(value, v.SymArray):
        return v.SymArray(
            value.length, lambda i: v.SymTuple((apply_arithmetic(ir.ArithmeticOp.ADD, start, i), value.at(i)))
        )
    sequence = _require_bounded(value, e)
    return v.SymSequence(
        sequence.length, tuple(_make_tuple(plus(start, i), item) for i, item in enumerate(sequence.items))
    )


def _make_tuple(*items: Value) -> v.SymTuple | None:
    """Build a tuple, or return None if a component is absent."""
    return None if any(item is None for item in items) else v.SymTuple(items)


def _zip(f: SymbolicFrame, e: ir.Zip) -> Value:
    values = f.all(e.items)
    if all(
        isinstance(value, v.SymGroup) and not value.zipped and value.clusters == values[0].clusters for value in values
    ):
        return v.SymGroup(tuple(value.states[0] for value in values), values[0].clusters, zipped=True)
    is_unbounded = any(isinstance(value, v.SymArray | v.SymRange) for value in values)
    items: list[Value] = [
        value if isinstance(value, v.SymArray | v.SymRange) else _require_bounded(value, e) for value in values
    ]
    first, *others = [as_array(sequence) for sequence in items] if is_unbounded else items
    if e.strict:
        f.fail_unless(all_of(equal(first.length, other.length) for other in others))
    size = first.length
    for other in others:
        size = choose(int_less(other.length, size), other.length, size)
    if is_unbounded:
        return v.SymArray(size, lambda i: _make_tuple(*(array.at(i) for array in (first, *others))))
    return v.SymSequence(size, tuple(_make_tuple(*row) for row in zip(*(i.items for i in items), strict=False)))


def _reversed(f: SymbolicFrame, e: ir.Reversed) -> Value:
    value = f.value(e.value)
    if isinstance(value, v.SymArray | v.SymRange) and f.context.allows_lists(e.place):
        return _reverse_array(f, value, e.value.type)
    value = _require_bounded(value, e)
    last = plus(value.length, -1)
    return v.SymSequence(
        value.length, tuple(item_at(value, plus(_minus(last, v.constant(i)), 0)) for i in range(len(value.items)))
    )


def _reverse_array(f: SymbolicFrame, value: v.SymArray | v.SymRange, type_: ir.Type) -> v.SymArray:
    array = as_array(value)
    last = plus(array.length, -1)
    return v.SymArray(array.length, lambda i: array.at(_minus(last, i)), partial(iterate_items, f, value, type_))


def _sorted(f: SymbolicFrame, e: ir.Sorted) -> Value:
    sequence = v.SymSequence(v.constant(0), ())
    for element in iterate_items(f, f.value(e.value), e.value.type):
        if element.variables:
            raise unsupported_error(e.place, "cannot sort an unbounded collection", instead="use min or max")
        sequence = choose(element.guard, _insert(sequence, element.item), sequence)
    return sequence


def _insert(sequence: v.SymSequence, item: Value) -> v.SymSequence:
    """Insert an item into a sorted sequence."""
    items, carried = [], item
    for i, old in enumerate(sequence.items):
        stays = conj(has_index(sequence, i), neg(less(item, old)))
        items.append(choose(stays, old, carried))
        carried = choose(stays, item, old)
    return v.SymSequence(plus(sequence.length, 1), (*items, carried))


def append_if(sequence: v.SymSequence, guard: Formula, item: Value) -> v.SymSequence:
    """Return the sequence with `item` appended if `guard` holds."""
    if guard is False:
        return sequence
    padded = (*sequence.items, None)
    items = tuple(choose(conj(guard, equal(sequence.length, v.constant(i))), item, old) for i, old in enumerate(padded))
    return v.SymSequence(choose(guard, plus(sequence.length, 1), sequence.length), items)


def _to_seq(f: SymbolicFrame, e: ir.ToSeq) -> Value:
    value = f.value(e.value)
    if isinstance(value, v.SymSequence | v.SymArray | v.SymTuple | v.SymGroup | v.SymBag):
        return value
    if isinstance(value, v.SymRange) and f.context.allows_lists(e.place):
        return as_array(value)
    sequence: v.SymSequence = v.SymSequence(v.constant(0), ())
    for element in iterate_items(f, value, e.value.type):
        if element.variables:
            if f.context.allows_lists(e.place):
                return v.SymBag(partial(iterate_items, f, value, e.value.type))
            raise unsupported_error(e.place, "cannot convert an unbounded collection to a sequence")
        sequence = append_if(sequence, element.guard, element.item)
    return sequence


SEQUENCES: MappingProxyType[type[ir.Expr], Callable[[SymbolicFrame, Any], Value]] = MappingProxyType(
    {
        ir.MakeSeq: _make_seq,
        ir.Count: _count,
        ir.SeqItem: _seq_item,
        ir.Slice: _slice,
        ir.Concat: _concat,
        ir.Repeat: _repeat,
        ir.Range: _range,
        ir.Enumerate: _enumerate,
        ir.Zip: _zip,
        ir.Reversed: _reversed,
        ir.Sorted: _sorted,
        ir.ToSeq: _to_seq,
    }
)
"""Encoders for sequence expressions."""
