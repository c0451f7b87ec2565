"""Lowering of comprehensions, quantifiers and aggregates."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from types import MappingProxyType

from .... import ir
from ...layout.bitsets import BitSet
from ...layout.reps import ArrayRep, Rep, Scalar
from ...layout.room import BUFFERS
from ...layout.slots import SlotRep
from ..errors import NotNative
from ..kernel.cells import (
    UNKNOWN,
    Cell,
    add,
    can_speculate,
    compare,
    logical_and,
    logical_not,
    logical_or,
    multiply,
    select,
)
from ..kernel.frame import InlineFrame, LoweringRule, bound_names
from ..kernel.values import (
    Aggregate,
    ConstValue,
    Flat,
    LazySequence,
    LazySet,
    Value,
    bool_cell,
    join_reps,
    make_bool,
    make_int,
)
from ..kernel.writer import AssignStmt, ExitStmt
from ..operations.access import at_memory
from ..operations.bits import add_bit
from ..operations.coerce import get_item, materialise, member_index, narrow_int, new_member
from ..operations.compare import less_than, short_circuit_and
from ..operations.entries import make_entries
from ..operations.loops import emit_loop
from ..operations.members import new_slots
from ..operations.slots import Slots
from ..operations.types import infer_rep, rep_of, set_rep, sparse_rep, zero_value
from ..status import FAILED
from .maps import materialise_map
from .masks import FilteredSet, try_filter
from .sequences import as_sequence, max_length, unify_reps
from .sets import declared_set_rep


def bind_scope(f: InlineFrame, pattern: ir.Pattern, value: Value) -> InlineFrame:
    """Return a nested frame with a comprehension's target bound to `value`."""
    result = f.inner()
    result.variables = {name: v for name, v in f.variables.items() if name not in set(bound_names(pattern))}
    _bind(result, pattern, value)
    return result


def _bind(f: InlineFrame, pattern: ir.Pattern, value: Value) -> None:
    if pattern.name:
        f.locals[pattern.name] = value
    for number_, part in enumerate(pattern.items):
        _bind(f, part, get_item(f, value, number_))


def emit_loop_nest(
    f: InlineFrame, generators: Sequence[ir.Generator], leaf: Callable[[InlineFrame], None], stop: str = ""
) -> None:
    """Emit a comprehension's loop nest, calling `leaf` for the innermost body."""
    if not generators:
        leaf(f)
        return
    first, *rest = generators

    def body(value: Value) -> None:
        g = bind_scope(f, first.target, value)
        test = short_circuit_and(g, [partial(g.test, c) for c in first.conditions])
        if test == 1:
            emit_loop_nest(g, rest, leaf, stop)
        elif test != 0:
            with g.writer.nest(f"if {test}:"):
                emit_loop_nest(g, rest, leaf, stop)

    emit_loop(f, f.value(first.iterable), body, stop)


def _quantified(f: InlineFrame, e: ir.Quantified) -> Value:
    is_universal = e.quantifier is ir.Quantifier.ALL
    result = _try_mask(f, e.generators, lambda g: _is_decisive(g, e.body, is_universal))
    if result is not None:
        hit = result.any()
        return make_bool(logical_not(hit) if is_universal else hit)
    few = _try_unroll(f, e.generators, lambda g: _is_decisive(g, e.body, is_universal))
    if few is not None:
        return make_bool(logical_not(few) if is_universal else few)
    stop = f.writer.variable(0)

    def leaf(g: InlineFrame) -> None:
        hit = _is_decisive(g, e.body, is_universal)
        if hit == 1:
            g.writer.set(stop, 1)
        elif hit != 0:
            with g.writer.nest(f"if {hit}:"):
                g.writer.set(stop, 1)

    emit_loop_nest(f, e.generators, leaf, stop)
    return make_bool(logical_not(stop) if is_universal else stop)


def _is_decisive(f: InlineFrame, body: ir.Expr, is_universal: bool) -> Cell:
    """Build a test that an item decides the quantifier: a counterexample to `all` or a witness for `any`."""
    cell = f.test(body)
    return logical_not(cell) if is_universal else cell


MAX_GENERATOR_UNROLL = 16
"""Maximum iterations of one generator when unrolling a quantifier into an expression."""

MAX_QUANTIFIER_UNROLL = 32
"""Maximum total iterations when unrolling a quantifier into an expression."""


def _try_unroll(f: InlineFrame, generators: Sequence[ir.Generator], body: Callable[[InlineFrame], Cell]) -> Cell | None:
    """Unroll a small quantifier into a disjunction. Return None if it needs control flow or is too long."""
    if f.kernel.compact:
        return None
    result: list[Cell] = []
    with f.detached_block() as block:
        _unroll(f, generators, body, (), result)
    plain = all(isinstance(item, AssignStmt) and can_speculate(item.cell) for item in block.items)
    if not plain or len(result) > MAX_QUANTIFIER_UNROLL:
        return None
    f.writer.put(block)
    return logical_or(*result)


def _unroll(
    f: InlineFrame,
    generators: Sequence[ir.Generator],
    body: Callable[[InlineFrame], Cell],
    tests: tuple[Cell, ...],
    result: list[Cell],
) -> None:
    if not generators:
        result.append(logical_and(*tests, body(f)))
        return
    first, *rest = generators
    if not rest and (masked_ := _try_mask(f, [first], body)) is not None:
        result.append(logical_and(*tests, masked_.any()))
        return
    whole = f.value(first.iterable)
    if not isinstance(whole, LazySequence | Aggregate) or (
        isinstance(whole, LazySequence) and (whole.most > MAX_GENERATOR_UNROLL or whole.is_rolled)
    ):
        f.writer.emit("pass")  # Emitting a statement makes the caller fall back to a loop.
        return
    seq = as_sequence(f, whole)
    for position in range(seq.most):
        g = bind_scope(f, first.target, seq.get(position))
        present = short_circuit_and(g, [partial(g.test, c) for c in first.conditions])
        each_ = logical_and(compare(position, "<", seq.length), present)
        if each_ != 0:
            _unroll(g, rest, body, (*tests, each_), result)


def _try_mask(
    f: InlineFrame, generators: Sequence[ir.Generator], body: Callable[[InlineFrame], Cell]
) -> FilteredSet | None:
    """Filter a bit set using masks. Return None if a loop is needed."""
    if len(generators) != 1:
        return None
    only = generators[0]
    whole = f.value(only.iterable)
    if not isinstance(whole, Flat) or not isinstance(whole.rep, BitSet):
        return None

    def of(member: Flat) -> Cell:
        g = bind_scope(f, only.target, member)
        return short_circuit_and(g, [*(partial(g.test, c) for c in only.conditions), partial(body, g)])

    return try_filter(f, whole, of)


MAX_SUM_TERMS = 2**30
"""Assumed upper bound on the number of terms in a sum, beyond any feasible computation."""


def _sum(f: InlineFrame, e: ir.Sum) -> Value:
    total, ends = f.writer.variable(0), [0]

    def leaf(g: InlineFrame) -> None:
        one = narrow_int(g, materialise(g, g.value(e.body)))
        ends.extend(one.rep.cell_ranges()[0])
        g.writer.set(total, one.cell, "+")

    emit_loop_nest(f, e.generators, leaf)
    return make_int(total, min(ends) * MAX_SUM_TERMS, max(ends) * MAX_SUM_TERMS, (None, None))


def _extreme(f: InlineFrame, e: ir.ExtremeOf) -> Value:
    default = None if e.default is None else materialise(f, f.value(e.default))
    if e.key is None:
        return (
            _extreme_of_arguments(f, e)
            or _extreme_of_constants(f, e, default)
            or _select_item(f, e, default, partial(_update_extreme, e, None))
        )
    rep = _body_rep(f, e.generators, e.key)
    best = None if rep is None else Flat(rep, tuple(f.writer.variable(0) for _ in range(rep.cells)))
    return _select_item(f, e, default, partial(_update_extreme, e, best))


def _only(f: InlineFrame, e: ir.OnlyOf) -> Value:
    def take(g: InlineFrame, one: Flat, kept: Flat, seen: str) -> None:
        g.writer.stop_unless(logical_not(seen), FAILED)
        _copy_to(g, one, kept)

    return _select_item(f, e, None if e.default is None else materialise(f, f.value(e.default)), take)


Accumulate = Callable[[InlineFrame, Flat, Flat, str], None]
"""Callback that emits one iteration, given the item, the accumulator and a flag set after the first item."""


def _select_item(f: InlineFrame, e: ir.ExtremeOf | ir.OnlyOf, default: Flat | None, take: Accumulate) -> Value:
    """Emit a loop that selects one item, or the default if there are none."""
    result = _body_rep(f, e.generators, e.body)
    if result is None:
        f.writer.stop_unless(int(default is not None), FAILED)
        return default or zero_value(f, e.type)
    rep = result if default is None else unify_reps(f, result, default.rep)
    start = (0,) * rep.cells if default is None else materialise(f, default, rep).cells
    kept, seen = Flat(rep, tuple(f.writer.variable(cell) for cell in start)), f.writer.variable(0)

    def leaf(g: InlineFrame) -> None:
        take(g, _bind_cells(g, materialise(g, g.value(e.body), rep)), kept, seen)
        g.writer.set(seen, 1)

    emit_loop_nest(f, e.generators, leaf)
    f.writer.stop_unless(seen if default is None else 1, FAILED)
    return kept


def _update_extreme(e: ir.ExtremeOf, best: Flat | None, f: InlineFrame, one: Flat, kept: Flat, seen: str) -> None:
    """Update the accumulator if the item is a new extreme. `best` holds its key, if there is a key function."""
    new, old = (_bind_cells(f, materialise(f, f.value(e.key), best.rep)), best) if e.key and best else (one, kept)
    a, b = (new, old) if e.extreme is ir.Extreme.LEAST else (old, new)
    with f.writer.nest(f"if not {seen} or {less_than(f, a, b, True)}:"):
        _copy_to(f, one, kept)
        if best:
            _copy_to(f, new, best)


def _copy_to(f: InlineFrame, value: Flat, variables: Flat) -> None:
    for name, cell in zip(variables.cells, value.cells, strict=True):
        f.writer.set(str(name), cell)


def _extreme_of_constants(f: InlineFrame, e: ir.ExtremeOf, default: Flat | None) -> Value | None:
    """Lower `min` or `max` over a bit set without a loop if each member maps to a constant int."""
    if default is None or not isinstance(default.rep, Scalar):
        return None
    values: list[int] = []

    def record_constant(g: InlineFrame) -> Cell:
        value = g.value(e.body)
        if isinstance(value, Flat) and isinstance(value.rep, Scalar) and isinstance(value.cell, int):
            values.append(value.cell)
        else:
            g.writer.emit("pass")  # Not constant per member: force the fallback to a loop.
        return 1

    result = _try_mask(f, e.generators, record_constant)
    if result is None:
        return None
    known = [*values, *default.rep.cell_ranges()[0]]
    cell = result.greatest(values, e.extreme is ir.Extreme.LEAST, default.cell)
    return make_int(cell, min(known), max(known))


def _extreme_of_arguments(f: InlineFrame, e: ir.ExtremeOf) -> Value | None:
    """Lower `min(a, b, ...)` or `max(a, b, ...)` without a loop."""
    if len(e.generators) != 1 or e.generators[0].conditions or not isinstance(e.body, ir.Local):
        return None
    only = e.generators[0]
    if not isinstance(only.iterable, ir.MakeSeq) or only.target.name != e.body.name or not only.iterable.items:
        return None
    result = _bind_cells(f, materialise(f, f.value(only.iterable.items[0])))
    for other in only.iterable.items[1:]:
        result = _bind_cells(f, _greater(f, e.extreme, result, _bind_cells(f, materialise(f, f.value(other)))))
    return result


def _greater(f: InlineFrame, extreme: ir.Extreme, a: Flat, b: Flat) -> Flat:
    rep = unify_reps(f, a.rep, b.rep)
    a, b = materialise(f, a, rep), materialise(f, b, rep)
    first, second = (a, b) if extreme is ir.Extreme.GREATEST else (b, a)
    test = f.writer.let(less_than(f, first, second, True))
    return Flat(rep, tuple(select(test, y, x) for x, y in zip(a.cells, b.cells, strict=True)))


def _bind_cells(f: InlineFrame, value: Flat) -> Flat:
    return Flat(value.rep, tuple(f.writer.let(cell) for cell in value.cells))


def _body_rep(f: InlineFrame, generators: Sequence[ir.Generator], body: ir.Expr) -> Rep | None:
    """Infer the element representation by trial lowering. Return None if the comprehension is always empty."""
    result: list[Rep] = []
    with f.detached_block() as block:
        emit_loop_nest(f, generators, lambda g: result.append(infer_rep(g, g.value(body))))
    if not result:
        # The caller writes no loop, but the iterables and conditions may still fail.
        f.writer.put(block)
    rep = result[0] if result else None
    for other in result[1:]:
        rep = rep and join_reps(rep, other)
        if rep is None:
            raise NotNative("this expression produces values with incompatible representations", f.place)
    return rep


def _set_of(f: InlineFrame, e: ir.SetOf) -> Value:
    if keys := _keys_of_sparse_dict(f, e):
        return keys
    rep = declared_set_rep(f, e.type, None)
    if not isinstance(rep, BitSet):
        member = rep.key if rep else _body_rep(f, e.generators, e.body)
        if member is None:
            return ConstValue(frozenset(), e.type)
        most = _most_items(f, e.generators)
        rep = sparse_rep(f.context, member, None, most) if rep else set_rep(f.context, member, most)
    if isinstance(rep, BitSet):
        return _try_masked_set(f, e, rep.item) or _collect_set(f, e, rep)
    result = Slots(f, new_slots(f, rep), materialise)
    emit_loop_nest(f, e.generators, lambda g: result.put(g.value(e.body)))
    return result.whole


def _keys_of_sparse_dict(f: InlineFrame, e: ir.SetOf) -> LazySet | None:
    """Recognise `{key for key, item in pairs(whole) if item is not None}`, by which the front end lists a dict."""
    match e:
        case ir.SetOf(
            body=ir.Local(name=name),
            generators=(
                ir.Generator(
                    target=ir.Pattern(items=(key, item)),
                    iterable=ir.MapPairs(value=pairs),
                    conditions=(ir.Not(value=ir.Equal(left=ir.Local(name=tested), right=ir.Literal(value=None))),),
                ),
            ),
        ) if (name, tested) == (key.name, item.name) and isinstance(pairs.type, ir.DictT):
            if isinstance(rep_of(f.context, pairs.type), SlotRep):
                whole = materialise_map(f, f.value(pairs), pairs.type)
                return LazySet(whole.rep.parts[0], partial(emit_loop, f, whole), max_length(whole), fixed=False)
    return None


def _most_items(f: InlineFrame, generators: Sequence[ir.Generator]) -> int | None:
    """Find the most iterations of a loop nest by trial lowering. Return None if that is unknown."""
    if not generators:
        return 1
    inner: list[int | None] = []
    with f.detached_block():
        most = max_length(f.value(generators[0].iterable))
        if generators[1:]:
            emit_loop_nest(f, generators[:1], lambda g: inner.append(_most_items(g, generators[1:])))
    if most is None or None in inner:
        return None
    return most * max(filter(None, inner), default=1)


def _try_masked_set(f: InlineFrame, e: ir.SetOf, item: Rep) -> Value | None:
    """Lower a filter or map over a bit set without a loop, if possible."""
    order: list[int] = []

    def record_constant(g: InlineFrame) -> Cell:
        valid, index = member_index(g, g.value(e.body), item)
        if valid == 1 and isinstance(index, int):
            order.append(index)
        else:
            g.writer.emit("pass")  # Not constant per member: force the fallback to a loop.
        return 1

    result = _try_mask(f, e.generators, record_constant)
    return None if result is None else result.mapped(BitSet(item), order)


def _collect_set(f: InlineFrame, e: ir.SetOf, rep: BitSet) -> Value:
    names = tuple(f.writer.variable(0) for _ in range(rep.cells))

    def leaf(g: InlineFrame) -> None:
        add_bit(g.writer, names, new_member(g, g.value(e.body), rep.item)[1])

    emit_loop_nest(f, e.generators, leaf)
    return Flat(rep, names)


def _seq_of(f: InlineFrame, e: ir.SeqOf) -> Value:
    only = e.generators[0]
    whole = f.value(only.iterable)
    if len(e.generators) == 1 and isinstance(whole, LazySequence) and whole.is_rolled:
        return _seq_of_slots(f, e, whole)
    if len(e.generators) == 1 and not only.conditions and not _is_set(whole):
        seq = as_sequence(f, whole)
        if seq.most and not seq.is_rolled and not f.eager and not _may_fail(f, e, seq):
            return LazySequence(seq.length, seq.most, lambda i: _item(f, e, seq, i))
    return _collect_sequence(f, e)


def _seq_of_slots(f: InlineFrame, e: ir.SeqOf, slots: LazySequence) -> Value:
    """Lower a comprehension over a sparse dict. `items()` and `values()` are such ones, and need no buffer."""
    (only,) = e.generators
    with f.detached_block():
        inner = bind_scope(f, only.target, slots.get(UNKNOWN))
        keeps_all = all(bool_cell(inner.value(condition)) == 1 for condition in only.conditions)
    targets = {node.name for node in ir.walk(only.target) if isinstance(node, ir.Pattern)}
    if not (keeps_all and _only_rearranges(targets, e.body, *only.conditions)) or _may_fail(f, e, slots):
        return _collect_sequence(f, e)
    return LazySequence(slots.length, slots.most, lambda i: _item(f, e, slots, i), slots.fixed, is_rolled=True)


def _only_rearranges(targets: set[str], *parts: ir.Expr) -> bool:
    """Return whether some expressions read nothing but the targets of a clause."""
    plain = ir.MakeTuple, ir.TupleItem, ir.Unwrap, ir.Widen, ir.Literal, ir.Equal, ir.Not
    expressions = (node for node in ir.walk(*parts) if isinstance(node, ir.Expr))
    return all(node.name in targets if isinstance(node, ir.Local) else isinstance(node, plain) for node in expressions)


def _may_fail(f: InlineFrame, e: ir.SeqOf, seq: LazySequence) -> bool:
    """Return whether evaluating an item may abort the step, which rules out lazy evaluation."""
    with f.detached_block() as block:
        _item(f, e, seq, UNKNOWN)
    return any(isinstance(item, ExitStmt) for item in block.walk())


def _is_set(value: Value) -> bool:
    return isinstance(value, LazySet) or (isinstance(value, Flat) and isinstance(value.rep, BitSet | SlotRep))


def _item(f: InlineFrame, e: ir.SeqOf, seq: LazySequence, position: Cell) -> Value:
    g = bind_scope(f, e.generators[0].target, seq.get(position))
    return g.value(e.body)


SEQUENCE_BUFFER_SIZE = 64
"""Capacity of the buffer for a materialised sequence comprehension."""


def _collect_sequence(f: InlineFrame, e: ir.SeqOf) -> Value:
    kept = _body_rep(f, e.generators, e.body)
    if kept is None:
        return ConstValue((), e.type)
    rep = ArrayRep(kept, SEQUENCE_BUFFER_SIZE * (1 + f.context.reps.room.extra(BUFFERS)))
    pointer, count = f.writer.fresh("p"), f.writer.variable(0)
    f.writer.emit(f"{pointer} = cells({rep.cells})")

    def leaf(g: InlineFrame) -> None:
        one = materialise(g, g.value(e.body), kept)
        g.fall_back_unless(compare(count, "<", rep.most), "a comprehension has too many items", BUFFERS)
        at = g.writer.let(add(1, multiply(count, kept.cells)))
        for number_, cell in enumerate(one.cells):
            g.writer.emit(f"{pointer}[{add(at, number_)}] = {cell}")
        g.writer.set(count, 1, "+")

    emit_loop_nest(f, e.generators, leaf)
    return LazySequence(
        count, rep.most, lambda i: at_memory(kept, pointer, f.writer.let(add(1, multiply(i, kept.cells))))
    )


def _map_of(f: InlineFrame, e: ir.MapOf) -> Value:
    def put(entry: Callable[[Value, Value], None]) -> None:
        emit_loop_nest(f, e.generators, lambda g: entry(g.value(e.key), g.value(e.value)))

    if f.eager:
        return make_entries(f, e.type, put).compute()
    with f.detached_block() as block:
        put(lambda key, value: None)
    if any(isinstance(item, ExitStmt) for item in block.walk()):
        # Entries are lazy and may never be used, but their failures must still occur.
        f.writer.put(block)
    return make_entries(f, e.type, put)


EXPRESSIONS: MappingProxyType[type[ir.Expr], LoweringRule] = MappingProxyType(
    {
        ir.Quantified: _quantified,
        ir.Sum: _sum,
        ir.ExtremeOf: _extreme,
        ir.OnlyOf: _only,
        ir.SetOf: _set_of,
        ir.SeqOf: _seq_of,
        ir.MapOf: _map_of,
    }
)
