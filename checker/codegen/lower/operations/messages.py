"""Generated code for iterating over sent and in-flight messages, and for their indices in bit sets."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import nullcontext
from functools import partial
from itertools import accumulate

from .....models.language import Bag, Fifo
from .... import ir
from ...layout.bitsets import make_bit_set
from ...layout.envelopes import EnvelopeBlock, EnvelopeCodec
from ...layout.network import BitStore, FifoLayout, PooledFifoLayout, SlotStore
from ...layout.reps import CELL_BITS, enumerate_values
from ..kernel.cells import (
    Cell,
    add,
    bit_and,
    bit_or,
    call,
    eq,
    load,
    multiply,
    shift_left,
    shift_right,
    sub,
    udiv,
    urem,
)
from ..kernel.context import Context
from ..kernel.frame import InlineFrame
from ..kernel.values import Aggregate, Flat, LazySet, Value
from .bits import index_of
from .codes import (
    Code,
    decode_endpoints,
    decode_kind,
    decode_message,
    encode_envelope,
    is_same_code,
    load_code,
    read_code,
)
from .coerce import materialise
from .loops import Body, emit_break_if
from .types import zero_value
from .unions import recast


def capacity(context: Context) -> tuple[Cell, str] | None:
    """Return the network's capacity (per channel for FIFO) and the name of that bound, or None."""
    network = context.program.network
    if not isinstance(network, Bag | Fifo) or network.capacity is None:
        return None
    most, name = context.system.shape.resolver.count(network.capacity)
    return context.limit(network.capacity, most), name or "capacity"


Store = BitStore | SlotStore | FifoLayout | PooledFifoLayout


def sent_messages(f: InlineFrame, state: Cell, sent: ir.SentT) -> Value:
    """Lower `sent(M)`: all envelopes of a class that were ever sent."""
    layout = f.context.layout
    store = layout.sent if layout.sent is not None else getattr(layout.network, "posted", None)
    return _messages(f, state, store, sent)


def in_flight_messages(f: InlineFrame, state: Cell, sent: ir.SentT, skip: int) -> Value:
    """Lower `under_way(M, skip)`: the in-flight envelopes of a class, behind the first `skip` of each FIFO queue."""
    network = f.context.layout.network
    return _messages(f, state, getattr(network, "posted", network), sent, skip)


def _messages(f: InlineFrame, state: Cell, store: object, sent: ir.SentT, skip: int = 0) -> Value:
    kinds = {payload.cls: kind for kind, payload in enumerate(f.context.layout.envelopes.messages)}
    rep = zero_value(f, sent).rep
    if not isinstance(store, Store):
        return LazySet(rep, lambda body, stop: None)

    def visit(body: Body, stop: str) -> None:
        for number, record in enumerate(variant for variant in ir.variants(sent.message) if variant.cls in kinds):
            own = body if record == sent.message else partial(_visit_as_union, f, record, sent, body)
            with f.writer.nest(f"if not {stop}:") if stop and number else nullcontext():
                _visit(f, state, store, kinds[record.cls], own, stop, skip)

    return LazySet(rep, visit)


def _visit_as_union(f: InlineFrame, record: ir.RecordT, sent: ir.SentT, body: Body, envelope: Value) -> None:
    """Cast a message to the requested union type and pass its envelope to `body`."""
    assert isinstance(envelope, Aggregate)
    *ends, message = envelope.items
    body(Aggregate((*ends, recast(f, message, record, sent.message)), envelope.names))


def _visit(f: InlineFrame, state: Cell, store: Store, kind: int, body: Body, stop: str, skip: int) -> None:
    match store:
        case SlotStore():
            _visit_slots(f, state, store, kind, body, stop)
        case BitStore() if store.envelopes.shares_bits:
            blocks = [block for block in store.envelopes.blocks if block.kind == kind]
            visit_blocks(f, state, store, blocks, lambda code, _: body(_decode_envelope(f, [code], kind)), stop)
        case BitStore():
            _visit_bits(f, state, store, kind, body, stop)
        case FifoLayout():
            _visit_queues(f, state, store, kind, body, stop, skip)
        case PooledFifoLayout():
            _visit_pool(f, state, store, kind, body, stop, skip)


def visit_messages(f: InlineFrame, state: Cell, store: Store, kind: int, body: Body) -> None:
    """Emit a loop over the stored envelopes of one class."""
    _visit(f, state, store, kind, body, "", 0)


def _visit_slots(
    f: InlineFrame, state: Cell, store: SlotStore, kind: int, body: Callable[[Value], None], stop: str
) -> None:
    position, last = f.writer.fresh("i"), [f.writer.variable(-1) for _ in range(store.envelopes.words)]
    with f.writer.nest(f"for {position} in range(m[{add(state, store.count)}]):"):
        code = read_code(f, add(state, store.first), position)
        # Duplicates are adjacent.
        with f.writer.nest(f"if not {is_same_code(code, last)} and {eq(decode_kind(f.context, code), kind)}:"):
            for name, word in zip(last, code, strict=True):
                f.writer.set(name, word)
            body(_decode_envelope(f, code, kind))
        emit_break_if(f, stop)


def _visit_queues(f: InlineFrame, state: Cell, store: FifoLayout, kind: int, body: Body, stop: str, skip: int) -> None:
    number, position = f.writer.fresh("q"), f.writer.fresh("i")
    with f.writer.nest(f"for {number} in range({len(store.channels)}):"):
        queue = f.writer.variable(add(multiply(number, store.queue_cells), add(state, store.base)))
        with f.writer.nest(f"for {position} in range({min(skip, store.slots)}, m[{queue}]):"):
            code = read_code(f, add(queue, 1), position)
            known = _occurs_earlier(f, queue, min(skip, store.slots), position, code)
            with f.writer.nest(f"if {known} == 0 and {eq(decode_kind(f.context, code), kind)}:"):
                body(_decode_envelope(f, code, kind))
            emit_break_if(f, stop)
        emit_break_if(f, stop)


def _visit_pool(
    f: InlineFrame, state: Cell, store: PooledFifoLayout, kind: int, body: Body, stop: str, skip: int
) -> None:
    pool, position = f.writer.variable(add(state, store.base)), f.writer.fresh("i")
    first, last = f.writer.variable(0), f.writer.variable(-1)
    with f.writer.nest(f"for {position} in range(m[{pool}]):"):
        code = read_code(f, add(pool, 1), position)
        with f.writer.nest(f"if {code[0]} > {last}:"):
            f.writer.set(first, add(position, skip))
            f.writer.set(last, last_of_channel(store, code[0]))
        with f.writer.nest(f"if {position} >= {first} and {eq(decode_kind(f.context, code), kind)}:"):
            known = _occurs_earlier(f, pool, first, position, code)
            with f.writer.nest(f"if {known} == 0:"):
                body(_decode_envelope(f, code, kind))
        emit_break_if(f, stop)


def last_of_channel(network: PooledFifoLayout, code: Cell) -> Cell:
    """Build the highest first word of a code with the same sender and receiver as this one."""
    return add(multiply(udiv(code, network.span), network.span), network.span - 1)


def _occurs_earlier(f: InlineFrame, queue: str, first: Cell, position: str, code: Code) -> str:
    """Emit a test that the same message occurs earlier in the queue, from index `first`."""
    known, earlier = f.writer.variable(0), f.writer.fresh("j")
    with (
        f.writer.nest(f"for {earlier} in range({first}, {position}):"),
        f.writer.nest(f"if {is_same_code(load_code(f.context, add(queue, 1), earlier), code)}:"),
    ):
        f.writer.set(known, 1)
    return known


def each_cell(f: InlineFrame, store: BitStore, numbers: Sequence[int] | None = None) -> Iterator[Cell]:
    """Yield these numbers of cells of a store, or all. Compact code gets one variable instead, within a loop."""
    if numbers is None:
        numbers = range(store.cells)
    if not f.context.compact or len(numbers) <= 2:
        yield from numbers
        return
    with f.writer.nest(f"for {(index := f.writer.fresh('w'))} in range({len(numbers)}):"):
        yield f.writer.let(f.context.lookup(numbers, index))


def _visit_bits(
    f: InlineFrame, state: Cell, store: BitStore, kind: int, body: Callable[[Value], None], stop: str
) -> None:
    wanted = make_bit_set(list(_indices_of(f.context.layout.envelopes, kind)), store.cells)
    for number in each_cell(f, store, [n for n, mask in enumerate(wanted) if mask]):
        if mask := f.context.lookup(wanted, number):
            left = f.writer.variable(bit_and(load("m", add(state, add(number, store.base))), mask))
            with f.writer.nest(f"while {left} != 0 and not {stop}:" if stop else f"while {left} != 0:"):
                position = f.writer.variable(add(call("ctz", left), multiply(number, CELL_BITS)))
                f.writer.set(left, bit_and(left, sub(left, 1)))
                body(_decode_envelope(f, read_code(f, 0, position, code_table(f.context)), kind))


def visit_blocks(
    f: InlineFrame,
    state: Cell,
    store: BitStore,
    blocks: Sequence[EnvelopeBlock],
    body: Callable[[Cell, Cell], None],
    stop: str = "",
) -> None:
    """Emit a loop over the stored envelopes of some blocks. `body` gets a code and its position in `block_codes`."""
    windows = [(b.offset + at, min(CELL_BITS, b.size - at)) for b in blocks for at in range(0, b.size, CELL_BITS)]
    if not windows:
        return
    offsets, widths = zip(*windows, strict=True)
    number, lookup = f.writer.fresh("w"), f.context.lookup
    with f.writer.nest(f"for {number} in range({len(windows)}):"):
        bits = bits_from(f, state, store, lookup(offsets, number), max(widths))
        left = f.writer.variable(bit_and(bits, lookup([(1 << width) - 1 for width in widths], number)))
        with f.writer.nest(f"while {left} != 0 and not {stop}:" if stop else f"while {left} != 0:"):
            position = f.writer.variable(add(call("ctz", left), lookup([0, *accumulate(widths[:-1])], number)))
            f.writer.set(left, bit_and(left, sub(left, 1)))
            body(f.writer.let(load(block_codes(f.context, blocks), position)), position)


def block_codes(context: Context, blocks: Sequence[EnvelopeBlock]) -> str:
    """Return the name of the table of the codes of all envelopes in some blocks."""
    envelopes = context.layout.envelopes
    kinds = {block.kind: envelopes.messages[block.kind] for block in blocks}
    payloads = {kind: list(map(payload.pack, enumerate_values(payload.rep))) for kind, payload in kinds.items()}
    heads = ((envelopes.head(b.source, b.target, b.kind) << envelopes.payload_bits, b.kind) for b in blocks)
    return context.table([head | payload for head, kind in heads for payload in payloads[kind]])


def bits_from(f: InlineFrame, state: Cell, store: BitStore, position: Cell, width: int) -> Cell:
    """Build a word that starts with `width` bits of a store, from a position on. Its higher bits are arbitrary."""
    position = f.writer.let(position)
    cell, shift = (0, position) if store.cells == 1 else (udiv(position, CELL_BITS), urem(position, CELL_BITS))
    at, shift = f.writer.let(add(add(state, store.base), cell)), f.writer.let(shift)
    low = shift_right(load("m", at), shift)
    if store.cells == 1 or width == 1 or (isinstance(shift, int) and shift + width <= CELL_BITS):
        return low
    return bit_or(low, shift_left(load("m", add(at, 1)), sub(CELL_BITS, shift)))


def _indices_of(envelopes: EnvelopeCodec, kind: int) -> Iterator[int]:
    """Yield the envelope indices of a message class."""
    if envelopes.listed is not None:
        cls = envelopes.messages[kind].cls
        yield from (position for position, one in enumerate(envelopes.listed) if type(one.message) is cls)
    else:
        for block in envelopes.blocks:
            if block.kind == kind:
                yield from range(block.offset, block.offset + block.size)


def _decode_envelope(f: InlineFrame, code: Code, kind: int) -> Value:
    source, target = decode_endpoints(f, code)
    return Aggregate((source, target, decode_message(f, code, kind)), ("sender", "to", "message"))


def code_table(context: Context) -> str:
    """Return the name of the table with the words of each envelope's code, in index order."""
    envelopes = context.layout.envelopes
    codes = (envelopes.pack(envelopes.at(position)) for position in range(envelopes.universe or 0))
    return context.table([word for code in codes for word in code])


def envelope_index(f: InlineFrame, sender: Cell, to: Cell, kind: int, message: Flat) -> Cell:
    """Build the index of an envelope, or -1 if it is unlisted. The message must be within its domain."""
    envelopes = f.context.layout.envelopes
    if envelopes.listed is not None:
        return call("listed", *encode_envelope(f, sender, to, kind, message))
    kept = materialise(f, message, envelopes.messages[kind].rep)
    count = envelopes.processes
    offsets = [0] * (count * count)
    for block in envelopes.blocks:
        if block.kind == kind:
            offsets[block.source * count + block.target] = block.offset
    _, index = index_of(kept.rep, kept.cells)
    return add(f.context.lookup(offsets, f.writer.let(add(multiply(sender, count), to))), index)
