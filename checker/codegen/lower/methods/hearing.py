"""Lowering of `heard`: the senders of the matching messages in the message set, and the faulty processes.

Sets of senders are bit masks over process numbers. In a bit store, the messages of one sender and class are adjacent
bits, so a query shifts them out and tests them against a mask of the matching messages.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from functools import partial
from types import MappingProxyType

from .....models.language.records import is_signed
from .... import ir
from ....ir.features import heard_class
from ....semantics.domains import RecordDomain
from ...layout.bitsets import BitSet, bit_ranges, make_bit_set
from ...layout.faults import blocking_faults, stopping_faults
from ...layout.network import BitStore, SetLayout
from ...layout.reps import CELL_BITS, Rep, Scalar
from ..errors import NotNative
from ..kernel.cells import (
    Cell,
    add,
    bit,
    bit_and,
    bit_and_not,
    bit_or,
    bit_or_all,
    compare,
    eq,
    has_bit,
    load,
    logical_not,
    logical_or,
    multiply,
    select,
    shift_left,
    shift_right,
)
from ..kernel.frame import InlineFrame, LoweringRule
from ..kernel.values import Aggregate, Flat, Value, bool_cell, widen
from ..operations.bits import index_of
from ..operations.coerce import materialise
from ..operations.compare import equal, short_circuit_and
from ..operations.domains import is_member
from ..operations.loops import decode_member, emit_break_if
from ..operations.messages import bits_from, visit_messages
from ..payload_filter import may_be_stored
from .comprehensions import bind_scope
from .masks import MAX_MASK_BITS, try_filter

Query = ir.Heard | ir.HeardWhere

MAX_SEARCHED = 2**16
"""Maximum number of messages among which `where` looks for one that a faulty process could have sent."""

MAX_UNROLLED_SENDERS = 8

_ME = "me"
"""The parameter of a step's kernel with the number of its process."""


def _heard(f: InlineFrame, e: Query) -> Value:
    if len(f.context.system.refs) > CELL_BITS:
        raise NotNative(f"heard(...) is used with more than {CELL_BITS} processes", e.place)
    senders = f.context.hearing(f, e) if f.context.hearing else _senders(f, e)
    rep = f.context.reps.of_type(e.type)
    assert isinstance(rep, BitSet)
    assert isinstance(rep.item, Scalar)
    members = bit_and(shift_right(senders, rep.item.lo or 0), (1 << (rep.item.size or 0)) - 1)
    return Flat(rep, (f.writer.let(members),)[: rep.cells])


def _senders(f: InlineFrame, e: Query) -> Cell:
    if isinstance(e, ir.HeardWhere):
        return bit_or(_stored_where(f, e), forged(f, e))
    valid, message = exact_message(f, e)
    if isinstance(valid, int):
        return bit_or(_stored_exactly(f, e, message), f.context.liars()) if valid else 0
    senders = f.writer.variable(0)
    with f.writer.nest(f"if {valid}:"):
        f.writer.set(senders, bit_or(_stored_exactly(f, e, message), f.context.liars()))
    return senders


def dependable(f: InlineFrame, e: Query) -> Cell:
    """Build the answer without the messages that may never arrive.

    Those are the forged ones, those from beyond a partition, and signed ones that only a silent process could forward.
    """
    faults = f.context.layout.faults
    down = (load("m", fault.down) for fault in stopping_faults(faults))
    silent = f.writer.let(bit_or(bit_or_all(down), f.context.faulty()))
    if isinstance(e, ir.HeardWhere):
        senders = _scan(f, e, partial(condition, f, e), silent)
    else:
        valid, message = exact_message(f, e)
        senders = select(valid, _scan(f, e, partial(equal, f, message), silent), 0)
    for fault in blocking_faults(faults):
        side = load("m", fault.side)
        senders = select(has_bit(side, _ME), bit_and(senders, side), bit_and_not(senders, side))
    return senders


def everyone(f: InlineFrame, e: Query) -> Cell:
    """Build the answer to a query if every message that can be sent or forged has been."""
    envelopes = f.context.layout.envelopes
    possible = _mask([*(block.source for block in envelopes.blocks if block.kind == _kind(f, e)), *envelopes.forgers])
    return possible if isinstance(e, ir.HeardWhere) else select(exact_message(f, e)[0], possible, 0)


def forged(f: InlineFrame, e: Query) -> Cell:
    """Build the faulty processes that answer a query: all of them if some well-typed message matches."""
    liars = f.context.liars()
    if liars == 0:
        return 0
    if isinstance(e, ir.Heard):
        return select(exact_message(f, e)[0], liars, 0)

    def matches(message: Flat) -> Cell:
        tests = partial(is_member, f, _domain(f, e), message), partial(condition, f, e, message)
        return short_circuit_and(f, tests)

    rep = _rep(f, e)
    if (tests := _for_each_message(f, rep, matches)) is not None:
        return select(logical_or(*tests), liars, 0)
    if rep.size is None or rep.size > MAX_SEARCHED:
        raise NotNative(f"heard(...) must search more than {MAX_SEARCHED:,} messages that can be forged", e.place)
    found, index = f.writer.variable(0), f.writer.fresh("i")
    with f.writer.nest(f"for {index} in range({select(compare(liars, '!=', 0), rep.size, 0)}):"):
        f.writer.set(found, matches(decode_member(f, rep, index)))
        emit_break_if(f, found)
    return select(found, liars, 0)


def exact_message(f: InlineFrame, e: ir.Heard) -> tuple[Cell, Flat]:
    """Build a test that the message of a query is well-typed, and its cells, which have a meaning only if it is."""
    wide = materialise(f, f.value(e.message), widen(f.context.message_rep(heard_class(e).cls)))
    wide = Flat(wide.rep, tuple(map(f.writer.let, wide.cells)))
    valid = f.writer.let(is_member(f, _domain(f, e), wide))
    with f.detached_block() as block:
        message = materialise(f, wide, _rep(f, e))
    if not block.items or valid == 1:
        f.writer.put(block)
        return valid, message
    names = tuple(f.writer.variable(0) for _ in message.cells)
    with f.writer.nest(f"if {valid}:"):  # Shortening a sequence that is too long would abort the step.
        f.writer.put(block)
        for name, cell in zip(names, message.cells, strict=True):
            f.writer.set(name, cell)
    return valid, Flat(message.rep, names)


def condition(f: InlineFrame, e: ir.HeardWhere, message: Value) -> Cell:
    """Build the condition of a query for one message."""
    probed, f.kernel.probed = f.kernel.probed, ""  # a probe would keep the condition from being folded into a mask
    result = bool_cell(bind_scope(f, e.target, message).value(e.condition))
    f.kernel.probed = probed
    return result


def _stored_exactly(f: InlineFrame, e: ir.Heard, message: Flat) -> Cell:
    store = _dense_store(f)
    if store is None or not message.rep.size:
        senders = f.writer.variable(0)
        with f.writer.nest(f"if {may_be_stored(f, _kind(f, e), message)}:"):
            f.writer.set(senders, _scan(f, e, partial(equal, f, message)))
        return senders
    index = f.writer.let(index_of(message.rep, message.cells)[1])
    if message.rep.size <= CELL_BITS:
        return _gather(f, e, store, [(0, message.rep.size, f.writer.let(bit(index)))])
    return _gather(f, e, store, [(index, 1, 1)])


def _stored_where(f: InlineFrame, e: ir.HeardWhere) -> Cell:
    store, matches = _dense_store(f), partial(condition, f, e)
    tests = _for_each_message(f, _rep(f, e), matches) if store else None
    if store is None or tests is None:
        return _scan(f, e, matches)
    windows: list[tuple[Cell, int, Cell]] = []
    for first in range(0, len(tests), CELL_BITS):
        own = tests[first : first + CELL_BITS]
        masks = (
            select(test, _mask(n for n, own_test in enumerate(own) if own_test == test), 0)
            for test in dict.fromkeys(own)
        )
        windows.append((first, len(own), f.writer.let(bit_or_all(masks))))
    return _gather(f, e, store, windows)


def _for_each_message(f: InlineFrame, rep: Rep, test: Callable[[Flat], Cell]) -> Sequence[Cell] | None:
    """Build a test for each message of a class in index order, or return None if a loop is preferable."""
    if rep.size is None or rep.size > MAX_MASK_BITS:
        return None
    found = try_filter(f, Flat(BitSet(rep), tuple(full for _, full in bit_ranges(rep.size))), test)
    return None if found is None else found.tests


def _gather(f: InlineFrame, e: Query, store: BitStore, windows: Sequence[tuple[Cell, int, Cell]]) -> Cell:
    """Build the senders of any message in some windows: a first index, a width and a mask of the indices."""
    sources, offsets, audible = _rows(f, e)

    def has_sent(offset: Cell) -> Cell:
        bits = (bit_and(bits_from(f, 0, store, add(offset, first), width), mask) for first, width, mask in windows)
        return compare(bit_or_all(bits), "!=", 0)

    if all(len(set(row)) == 1 for row in offsets) and len(sources) <= MAX_UNROLLED_SENDERS:
        rows = zip(sources, offsets, strict=True)
        return bit_and(bit_or_all(shift_left(has_sent(row[0]), source) for source, row in rows), audible)
    senders, row, count = f.writer.variable(0), f.writer.fresh("i"), len(offsets[0])
    with f.writer.nest(f"for {row} in range({len(sources)}):"):
        position = add(multiply(row, count), _ME if count > 1 else 0)
        offset = f.writer.let(
            f.context.lookup([position_offset for own in offsets for position_offset in own], position)
        )
        f.writer.set(senders, shift_left(has_sent(offset), f.context.lookup(sources, row)), "|")
    return bit_and(senders, audible)


def _rows(f: InlineFrame, e: Query) -> tuple[list[int], list[list[int]], Cell]:
    """Return the blocks to read: their senders, their offsets by listener or for all, and the senders that count."""
    envelopes, kind = f.context.layout.envelopes, _kind(f, e)
    stored = [block for block in envelopes.stored if block.kind == kind]
    if is_signed(heard_class(e).cls):
        return [block.source for block in stored], [[block.offset] for block in stored], -1
    spare = {block.source: block for block in stored}  # It stands in for a missing route, and is masked out.
    listeners = range(envelopes.processes)
    offsets = [[(envelopes.block(source, me, kind) or spare[source]).offset for me in listeners] for source in spare]
    audible = [_mask(source for source in spare if envelopes.block(source, me, kind)) for me in listeners]
    return list(spare), offsets, f.context.lookup(audible, _ME)


def _scan(f: InlineFrame, e: Query, matches: Callable[[Value], Cell], silent: Cell = 0) -> Cell:
    """Build the senders of the matching messages by a loop, without those addressed to a `silent` process."""
    network, senders = f.context.layout.network, f.writer.variable(0)
    assert isinstance(network, SetLayout)

    def visit(envelope: Value) -> None:
        assert isinstance(envelope, Aggregate)
        source, target, message = envelope.items
        to = materialise(f, target).cell
        is_audible = logical_not(has_bit(silent, to)) if is_signed(heard_class(e).cls) else eq(to, _ME)
        test = short_circuit_and(f, (lambda: is_audible, partial(matches, message)))
        f.writer.set(senders, shift_left(test, materialise(f, source).cell), "|")

    if any(block.kind == _kind(f, e) for block in f.context.layout.envelopes.blocks):
        visit_messages(f, 0, network.posted, _kind(f, e), visit)
    return senders


def _dense_store(f: InlineFrame) -> BitStore | None:
    """Return the message set if it has a bit for every envelope."""
    network = f.context.layout.network
    assert isinstance(network, SetLayout)
    if isinstance(network.posted, BitStore) and network.envelopes.listed is None:
        return network.posted
    return None


def _kind(f: InlineFrame, e: Query) -> int:
    return f.context.message_number(heard_class(e).cls)


def _rep(f: InlineFrame, e: Query) -> Rep:
    return f.context.layout.envelopes.messages[_kind(f, e)].rep


def _domain(f: InlineFrame, e: Query) -> RecordDomain:
    return f.context.system.shape.messages[_kind(f, e)]


def _mask(numbers: Iterable[int]) -> int:
    return make_bit_set(list(numbers), 1)[0]


EXPRESSIONS: MappingProxyType[type[ir.Expr], LoweringRule] = MappingProxyType({ir.Heard: _heard, ir.HeardWhere: _heard})
