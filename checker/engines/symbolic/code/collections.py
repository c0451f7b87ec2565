"""Encoding of sequence and set expressions."""

from __future__ import annotations

import operator
from collections.abc import Callable, Iterable, Iterator
from functools import partial
from types import MappingProxyType
from typing import Any

from .....models.language import MessageSet
from .... import ir
from ....ir import types as t
from ....ir.fits import item_of
from ....ir.quorums import countable
from ..context import EncodingContext
from ..formulas import counting, groups
from ..formulas import values as v
from ..formulas.algebra import (
    any_member,
    as_array,
    at_least,
    choose,
    contains,
    count_true,
    distinct,
    equal,
    has_index,
    int_less,
    is_set,
    joint_lift,
    occurs_in,
    set_items,
)
from ..formulas.lifting import enumerate_concrete, is_enumerable, lift, make_bit_set, sequence_items
from ..formulas.logic import Formula, all_of, any_of, conj, disj, exists, neg
from ..formulas.quorums import as_majority
from ..formulas.skeletons import enumerate_domain
from ..formulas.terms import INTEGER, make_fresh
from ..formulas.unions import inject_variant
from ..formulas.values import Value
from ..formulas.widening import widen_value
from .frame import SymbolicFrame, unsupported_error
from .scalars import apply_arithmetic, less, placeholder, plus


def iterate_items(f: SymbolicFrame, value: Value, type_: t.Type) -> Iterator[v.GuardedItem]:
    """Yield the guarded items of a collection, including repeats. A map yields its keys."""
    match value:
        case v.SymSequence():
            yield from (v.GuardedItem(present, item) for present, item in sequence_items(value))
        case v.SymArray(length, at):
            index = make_fresh(INTEGER, "index")
            yield v.GuardedItem(conj(neg(int_less(index, v.constant(0))), int_less(index, length)), at(index), (index,))
        case v.SymGroup():
            yield from groups.processes(value, apart=f.effects.in_history)
        case v.SymRange(lo, hi):
            number = make_fresh(f.number_sort((lo, hi)), "number")
            yield v.GuardedItem(conj(neg(int_less(number, lo)), int_less(number, hi)), number, (number,))
        case v.SymTuple(items):
            yield from (v.GuardedItem(True, item) for item in items)
        case v.SymTable(of, lift_key):
            yield from (v.GuardedItem(value.has(key), lift_key(key)) for key in of)
        case v.SymTotalMap(keys=keys):
            yield from iterate_items(f, keys, type_)
        case v.SymEntryList(entries):
            yield from iterate_items(f, v.SymListSet(tuple((guard, key) for guard, key, _ in entries)), type_)
        case v.SymListSet():
            yield from (v.GuardedItem(guard, item) for guard, item in distinct(value))
        case _:
            members = list(set_items(value))
            if isinstance(value, v.SymPredicateSet) and not any(member.variables for member in members):
                yield from iterate_items(
                    f, v.SymListSet(tuple((member.guard, member.item) for member in members)), type_
                )
            else:
                yield from members


def collect_set(
    f: SymbolicFrame, item: t.Type, found: Iterable[v.GuardedItem], generate: Callable[[], Iterable[v.GuardedItem]]
) -> v.Set:
    """Build a set from guarded items. Each call of `generate` must return them again, with fresh bound variables."""
    kept = [element for element in found if element.guard is not False]
    if not any(element.variables for element in kept):
        return _to_bit_set(f.context, item, v.SymListSet(tuple((element.guard, element.item) for element in kept)))
    if f.context.is_unbounded(item) or not all(is_enumerable(element.item) for element in kept):
        return v.SymPredicateSet(lambda x: occurs_in(kept, x), lambda: iter(generate()))
    # Not the values of the type: within a step, an int may be outside its declared range.
    known = dict.fromkeys(concrete for element in kept for concrete, _ in enumerate_concrete(item, element.item))
    return make_bit_set(
        f.context, item, ((concrete, occurs_in(kept, lift(f.context, item, concrete))) for concrete in known)
    )


def _to_bit_set(context: EncodingContext, item: t.Type, value: v.SymListSet) -> v.Set:
    """Convert a finite set to a bit set if its members are enumerable."""
    if all(is_enumerable(member) for _, member in value.items):
        return make_bit_set(context, item, _concrete_members(item, value.items))
    return value


def _concrete_members(item: t.Type, members: Iterable[tuple[Formula, Value]]) -> Iterable[tuple[Any, Formula]]:
    """Return each concrete value that may be a member, with its membership condition."""
    by_value: dict[Any, list[Formula]] = {}
    for guard, member in members:
        for concrete, own in enumerate_concrete(item, member):
            by_value.setdefault(concrete, []).append(conj(guard, own))
    return [(concrete, any_of(guards)) for concrete, guards in by_value.items()]


def from_items(generate: Callable[[], Iterable[v.GuardedItem]]) -> v.SymPredicateSet:
    """Return the set of some guarded items. Each call of `generate` must use fresh bound variables."""
    return v.SymPredicateSet(lambda x: occurs_in(generate(), x), lambda: iter(generate()))


def normalize_set(context: EncodingContext, type_: t.Type, value: Value) -> Value:
    """Convert a finite set of a bounded type to a bit set if its members are enumerable."""
    if not isinstance(value, v.SymListSet) or not isinstance(type_, t.SetT) or context.is_unbounded(type_.item):
        return value
    return _to_bit_set(context, type_.item, value)


def _item_type(e: ir.Expr) -> t.Type:
    return item_of(e.type) or t.Never()


def _make_set(f: SymbolicFrame, e: ir.MakeSet) -> Value:
    item = _item_type(e)
    members = [v.GuardedItem(True, widen_value(f.value(x), x.type, item)) for x in e.items]
    return collect_set(f, item, members, lambda: members)


def _members(f: SymbolicFrame, e: ir.Members) -> Value:
    item = _item_type(e)
    if f.context.is_unbounded(item):
        return _domain(f, e)
    return make_bit_set(f.context, item, ((ref, True) for ref in f.context.values(item)))


def _domain(f: SymbolicFrame, e: ir.Domain | ir.Members) -> Value:
    item = _item_type(e)
    if f.context.is_unbounded_symbol(item):
        return from_items(lambda: enumerate_domain(f.context, item))
    if f.context.is_unbounded(item):
        raise unsupported_error(
            e.place,
            f"cannot iterate over the unbounded domain {t.describe(item)}",
            because="a claim such as 'no value is the last' can hold on an infinite domain but fail for every bound",
            instead="iterate over the values stored in the state, or keep the bound",
        )
    known = f.context.values(item)
    return v.SymSequence(v.constant(len(known)), tuple(lift(f.context, item, concrete) for concrete in known))


def _majority(f: SymbolicFrame, e: ir.Majority) -> Formula:
    actor, members = f.value(e.owner), f.value(e.members)
    allowed = sorted({groups.cluster_of(actor), *countable(f.context.program)})
    # The identities of a cluster of any size have their own sort, so only those that may occur can be looked up.
    names = [name for name in allowed if any_member(members, partial(groups.is_in, clusters=[name])) is not False]
    f.fail_unless(any_of(_is_within(members, name) for name in names or allowed))
    return any_of(_has_majority(f, members, name) for name in names)


def _is_within(members: v.Set, name: str) -> Formula:
    return neg(any_member(members, lambda ref: neg(groups.is_in(ref, [name]))))


def _has_majority(f: SymbolicFrame, members: v.Set, name: str) -> Formula:
    if name in f.context.any_clusters:
        return as_majority(name, members)
    cluster = f.context.cluster(name)
    return at_least([contains(members, v.constant(ref)) for ref in cluster], len(cluster) // 2 + 1)


def _set_operation(f: SymbolicFrame, e: ir.SetOperation) -> Value:
    left, right = f.value(e.left), f.value(e.right)
    match e.op:
        case ir.SetOp.UNION:
            return union(left, right)
        case ir.SetOp.INTERSECTION:
            return filter_set(left, lambda x: contains(right, x))
        case ir.SetOp.DIFFERENCE:
            return filter_set(left, lambda x: neg(contains(right, x)))
    return union(
        filter_set(left, lambda x: neg(contains(right, x))), filter_set(right, lambda x: neg(contains(left, x)))
    )


def union(one: v.Set, other: v.Set) -> v.Set:
    """Return the union of two sets."""
    if isinstance(one, v.SymBitSet) and isinstance(other, v.SymBitSet):
        keys = dict.fromkeys((*one.of, *other.of))
        return v.SymBitSet(
            {k: disj(one.of.get(k, False), other.of.get(k, False)) for k in keys},
            joint_lift(one, other) if one.of else other.lift,
        )
    if isinstance(one, v.SymPredicateSet) or isinstance(other, v.SymPredicateSet):
        return v.SymPredicateSet(
            lambda x: disj(contains(one, x), contains(other, x)), lambda: iter([*set_items(one), *set_items(other)])
        )
    return v.SymListSet(tuple((r.guard, r.item) for r in (*set_items(one), *set_items(other))))


def filter_set(set_: v.Set, holds: Callable[[Value], Formula]) -> v.Set:
    """Return the subset that satisfies `holds`."""
    if isinstance(set_, v.SymBitSet):
        return v.SymBitSet({k: conj(g, holds(set_.lift(k))) for k, g in set_.of.items() if g is not False}, set_.lift)
    if isinstance(set_, v.SymListSet):
        return v.SymListSet(tuple((conj(guard, holds(item)), item) for guard, item in set_.items))
    return v.SymPredicateSet(
        lambda x: conj(contains(set_, x), holds(x)),
        lambda: (v.GuardedItem(conj(r.guard, holds(r.item)), r.item, r.variables) for r in set_items(set_)),
    )


def _to_set(f: SymbolicFrame, e: ir.ToSet) -> Value:
    value = f.value(e.value)
    if isinstance(e.value.type, t.SetT):
        return value
    generate = partial(iterate_items, f, value, e.value.type)
    return collect_set(f, _item_type(e), generate(), generate)


def _contains(f: SymbolicFrame, e: ir.Contains) -> Formula:
    item, value = f.value(e.item), f.value(e.collection)
    if is_set(value):
        return contains(value, item)
    if isinstance(value, v.SymTotalMap):
        return contains(value.keys, item)
    members = iterate_items(f, value, e.collection.type)
    return any_of(exists(r.variables, conj(r.guard, equal(r.item, item))) for r in members)


def length(value: Value) -> Value:
    """Encode `len(value)`."""
    match value:
        case v.SymSequence() | v.SymArray():
            return value.length
        case v.SymBitSet() | v.SymListSet():
            return count_true([guard for guard, _ in distinct(value)])
        case v.SymTuple(items):
            return v.constant(len(items))
        case v.SymTable(of):
            return count_true([value.has(key) for key in of])
    return v.SymCardinality(value)


def _length(f: SymbolicFrame, e: ir.Length) -> Value:
    value = f.value(e.value)
    is_of_any_size = isinstance(e.value.type, t.SetT) and f.context.any_cluster_of(e.value.type.item)
    if is_of_any_size and (count := counting.count_processes(f.context, e.value, value)):
        return count
    is_many = isinstance(value, v.SymPredicateSet) and not isinstance(e.value.type, t.SetT)
    if is_many or isinstance(value, v.SymRange | v.SymTotalMap | v.SymEntryList | v.SymGroup):
        raise unsupported_error(e.place, "cannot take the length of an unbounded collection or a partial map")
    return length(value)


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
    if isinstance(value, v.SymTuple):
        return v.SymSequence(v.constant(len(value.items)), value.items)
    advice = (
        "use in, any or all, or keep the count in a field that each step updates" if isinstance(e, ir.Count) else ""
    )
    raise unsupported_error(e.place, "this operation needs a bounded sequence", instead=advice)


def _make_seq(f: SymbolicFrame, e: ir.MakeSeq) -> Value:
    item = _item_type(e)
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
    if isinstance(left, v.SymArray | v.SymRange) or isinstance(right, v.SymArray | v.SymRange):
        return _concat_arrays(as_array(left), as_array(right))
    one, two = _require_bounded(left, e), _require_bounded(right, e)
    size = apply_arithmetic(ir.ArithmeticOp.ADD, one.length, two.length)
    longest = max(size.of) if isinstance(size, v.Cases) else len(one.items) + len(two.items)
    return v.SymSequence(size, tuple(_concat_item(one, two, i) for i in range(longest)))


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
        raise unsupported_error(e.place, "a range with a step other than 1 needs bounded endpoints")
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
    value = _require_bounded(f.value(e.value), e)
    last = plus(value.length, -1)
    return v.SymSequence(
        value.length, tuple(item_at(value, plus(_minus(last, v.constant(i)), 0)) for i in range(len(value.items)))
    )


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
    if isinstance(value, v.SymSequence | v.SymArray | v.SymTuple | v.SymGroup):
        return value
    sequence: v.SymSequence = v.SymSequence(v.constant(0), ())
    for element in iterate_items(f, value, e.value.type):
        if element.variables:
            raise unsupported_error(e.place, "cannot convert an unbounded collection to a sequence")
        sequence = append_if(sequence, element.guard, element.item)
    return sequence


def _sent(f: SymbolicFrame, e: ir.Sent) -> Value:
    if not (f.context.keeps_sent or isinstance(f.context.program.network, MessageSet)):
        raise unsupported_error(
            e.place,
            "cannot encode sent(), because a message class has too many values",
            instead="lift the bounds of its fields, or record what matters in a @history method",
        )
    return _under_way(f, e)


def _under_way(f: SymbolicFrame, e: ir.Sent | ir.UnderWay) -> Value:
    state, sent = f.value(e.owner), _item_type(e)
    (message,) = ir.parts(sent)
    skip = e.skip if isinstance(e, ir.UnderWayAfter) else 0
    held = state.sent if isinstance(e, ir.Sent) and f.context.keeps_sent else state

    def of_each_class() -> Iterator[v.GuardedItem]:
        for record in ir.variants(message):
            for element in set_items(held.under_way(t.SentT(record), skip)):
                *ends, content = element.item.items
                yield v.GuardedItem(
                    element.guard, v.SymTuple((*ends, inject_variant(message, record, content))), element.variables
                )

    if isinstance(message, t.UnionT):
        return collect_set(f, sent, of_each_class(), of_each_class)
    return held.under_way(sent, skip)


COLLECTIONS: MappingProxyType[type[ir.Expr], Callable[[SymbolicFrame, Any], Value]] = MappingProxyType(
    {
        ir.Members: _members,
        ir.Majority: _majority,
        ir.Domain: _domain,
        ir.Sent: _sent,
        ir.UnderWay: _under_way,
        ir.UnderWayAfter: _under_way,
        ir.MakeSeq: _make_seq,
        ir.MakeSet: _make_set,
        ir.Length: _length,
        ir.Contains: _contains,
        ir.Count: _count,
        ir.SeqItem: _seq_item,
        ir.Slice: _slice,
        ir.Concat: _concat,
        ir.Repeat: _repeat,
        ir.SetOperation: _set_operation,
        ir.Range: _range,
        ir.Enumerate: _enumerate,
        ir.Zip: _zip,
        ir.Reversed: _reversed,
        ir.Sorted: _sorted,
        ir.ToSet: _to_set,
        ir.ToSeq: _to_seq,
    }
)
"""Encoders for sequence, set and generic collection expressions."""
