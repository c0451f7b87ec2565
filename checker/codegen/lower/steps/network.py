"""Kernels that update the network."""

from __future__ import annotations

from collections.abc import Iterator

from .....models.language import Bag, Fifo
from ...interfaces.packed_steps import FULL_NETWORK
from ...layout.bitsets import bit_cells, make_bit_set
from ...layout.network import BagLayout, BitStore, FifoLayout, PooledFifoLayout, SetLayout, SlotStore
from ...layout.reps import CELL_BITS
from ...layout.room import MESSAGES
from ..effects import disconnects
from ..kernel.cells import Cell, add, compare, load, logical_or, multiply, sub, udiv
from ..kernel.context import Context
from ..kernel.frame import InlineFrame
from ..kernel.values import Flat
from ..methods.kernels import new_frame, new_kernel, render_kernel
from ..operations.access import at_memory
from ..operations.bits import test_bit
from ..operations.codes import Code, encode_envelope, is_same_code, load_code
from ..operations.domains import check
from ..operations.messages import capacity, envelope_index
from ..operations.words import is_less
from ..status import DONE, FAILED, FALLBACK


def network_kernels(context: Context) -> Iterator[str]:
    """Generate the network kernels.

    - `check_outbox(m)` validates the outbox.
    - `post(m, sender)` sends the outbox in receiver order.
    - `take(m, at)` removes a delivered message from slot or channel `at`.
    - `keep(m, at)` leaves it in flight and decrements the duplication budget.
    - `disconnect(m, me, peer)` empties the queues between two processes.
    - `drop_unsent(m, first, unsent)` removes from the outbox what a crash keeps from leaving.
    """
    if context.cuts:
        yield from _drop_unsent(context)
    if not context.layout.envelopes.blocks:
        yield from _stub_kernels(context)
        return
    yield from check_outbox_kernel(context)
    yield from _post(context)
    yield from _take(context)
    yield from _keep(context)
    if disconnects(context.program):
        yield from _disconnect(context)


def outbox_kernels(context: Context, sent: int) -> Iterator[str]:
    """Generate the kernels for a process without a network: `post` appends codes to the list at `sent`."""
    if context.cuts:
        yield from _drop_unsent(context)
    yield from check_outbox_kernel(context)
    kernel = new_kernel(context, writes=True)
    f = new_frame(kernel, "post")
    for to, kind, message in each_outbox_message(f):
        _store(f, load_code(context, sent + 1, load("m", sent)), encode_envelope(f, "sender", to, kind, message))
        f.writer.emit(f"m[{sent}] += 1")
    yield from render_kernel(kernel, "post", ("sender",))
    yield from receipt_stubs()


def receipt_stubs() -> Iterator[str]:
    """Generate `take` and `keep` for code that leaves the network to its caller."""
    for name in ("take", "keep"):
        yield from (f"def {name}(m: Words, at: Word) -> Word:", f"    return {DONE}", "", "")


def _stub_kernels(context: Context) -> Iterator[str]:
    """Generate stubs for a model with no deliverable messages. The reference engine diagnoses any send."""
    yield "def check_outbox(m: Words) -> Word:"
    yield f"    return {FALLBACK} if m[{context.outbox}] != 0 else {DONE}"
    yield from ("", "", "def post(m: Words, sender: Word) -> Word:", f"    return {DONE}", "", "")
    if context.layout.envelopes.forged_routes:
        yield from receipt_stubs()


def each_outbox_message(f: InlineFrame) -> Iterator[tuple[str, int, Flat]]:
    """Open a loop over the outbox in receiver order, and yield the receiver, class and message in each branch."""
    to, at = _open_outbox_loop(f)
    for kind in _each_kind(f, at):
        yield to, kind, _outbox_message(f, at, kind)


def _open_outbox_loop(f: InlineFrame) -> tuple[str, str]:
    """Open a loop over the outbox in receiver order. Return the variables for the receiver and entry address."""
    to, number = f.writer.fresh("to"), f.writer.fresh("i")
    f.writer.here = f.writer.open(f"for {to} in range({len(f.context.system.refs)}):")
    f.writer.here = f.writer.open(f"for {number} in range(m[{f.context.outbox}]):")
    at = f.writer.fresh("at")
    f.writer.set(at, add(multiply(number, f.context.envelope_cells), f.context.outbox + 1))
    f.writer.here = f.writer.open(f"if m[{at}] == {to}:")
    return to, at


def _outbox_message(f: InlineFrame, at: str, kind: int) -> Flat:
    cls = f.context.layout.envelopes.messages[kind].cls
    return at_memory(f.context.message_rep(cls), "m", add(at, 2))


def _each_kind(f: InlineFrame, at: str) -> Iterator[int]:
    """Open a branch for each message class in turn."""
    for kind in range(f.context.layout.envelopes.kinds):
        with f.writer.nest(f"if m[{at} + 1] == {kind}:"):
            yield kind


def check_outbox_kernel(context: Context) -> list[str]:
    """Generate `check_outbox`."""
    kernel = new_kernel(context, writes=True)
    f = new_frame(kernel, "check_outbox")
    to, at = _open_outbox_loop(f)
    f.writer.stop_unless(compare(load("m", add(at, 1)), "<", context.layout.envelopes.kinds), FAILED)
    for kind in _each_kind(f, at):
        count = len(context.system.refs)
        handled = [n for n in range(count) if _handles(context, n, kind)]
        if len(handled) < count:
            f.writer.stop_unless(test_bit(f.writer, make_bit_set(handled, bit_cells(count)), to), FAILED)
        cls = context.layout.envelopes.messages[kind].cls
        check(f, context.system.shape.resolver.record(cls), _outbox_message(f, at, kind))
    return render_kernel(kernel, "check_outbox", ())


def _drop_unsent(context: Context) -> Iterator[str]:
    """Generate a kernel that readdresses some messages from `first` on to nobody, and returns whether that is possible.

    The bits of `unsent` follow the order of `SyncPoint.recent`.
    """
    is_fifo = isinstance(context.program.network, Fifo)
    kernel = new_kernel(context, writes=True)
    f = new_frame(kernel, "outbox_key")
    # A key is a word of the code, made negative. For a message outside its domain it is a status instead.
    if context.layout.envelopes.blocks and not is_fifo:
        for kind in _each_kind(f, "entry"):
            message = _outbox_message(f, "entry", kind)
            check(f, context.system.shape.messages[kind], message)
            for number, word in enumerate(encode_envelope(f, 0, 0, kind, message)):
                with f.writer.nest(f"if word == {number}:"):
                    f.writer.emit(f"return {word} | -1 << 63")
    yield from render_kernel(kernel, "outbox_key", ("entry", "word"))
    yield from f"""def drop_unsent(m: Words, first: Word, unsent: Word) -> Word:
    count = m[{context.outbox}] - first
    if unsent == 0 or unsent >> count:
        return unsent == 0
    start = {context.outbox + 1} + first * {context.envelope_cells}
    dropped = 0
    for i in range(count):
        own = start + i * {context.envelope_cells}
        place = 0
        is_after_gap = 0
        for j in range(count):
            other = start + j * {context.envelope_cells}
            key = 0
            other_key = 0
            for word in range({context.layout.envelopes.words}):
                if key == other_key:
                    key = outbox_key(m, own, word)
                    other_key = outbox_key(m, other, word)
            if m[other] != m[own]:
                place += m[other] < m[own]
            elif key == other_key or (key >= 0 and other_key >= 0):
                place += j < i
                is_after_gap |= dropped >> j & {int(is_fifo)}
            else:
                place += other_key < key
        if unsent >> place & 1:
            dropped |= 1 << i
        elif is_after_gap:
            return 0
    for i in range(count):
        if dropped >> i & 1:
            m[start + i * {context.envelope_cells}] = -1
    return 1

""".split("\n")


def _handles(context: Context, number: int, kind: int) -> bool:
    shape = context.system.shape
    return context.layout.envelopes.messages[kind].cls in shape.shapes[context.system.refs[number].cluster].accepts


def _post(context: Context) -> list[str]:
    kernel = new_kernel(context, writes=True)
    f = new_frame(kernel, "post")
    for to, kind, message in each_outbox_message(f):
        if context.layout.sent is not None:
            _add_to_set(f, context.layout.sent, "sender", to, kind, message)
        _send(f, "sender", to, kind, message)
    return render_kernel(kernel, "post", ("sender",))


def _send(f: InlineFrame, sender: str, to: str, kind: int, message: Flat) -> None:
    network = f.context.layout.network
    if isinstance(network, BagLayout):
        _add_to_bag(f, network, sender, to, kind, message)
    elif isinstance(network, FifoLayout):
        _enqueue(f, network, sender, to, kind, message)
    elif isinstance(network, PooledFifoLayout):
        code = _encode(f, sender, to, kind, message)
        following = f.writer.let(multiply(add(_channel(f, sender, to), 1), network.span))
        _insert(f, network.pool, code, _slot_for(f, network.pool, [following]))
    elif isinstance(network, SetLayout):
        _add_to_set(f, network.posted, sender, to, kind, message)


def _add_to_set(f: InlineFrame, store: BitStore | SlotStore, sender: str, to: str, kind: int, message: Flat) -> None:
    """Emit an insertion into a message set."""
    if isinstance(store, BitStore):
        position = f.writer.let(envelope_index(f, sender, to, kind, message))
        if f.context.layout.envelopes.listed is not None:
            f.writer.stop_unless(compare(0, "<=", position), FALLBACK)
        base = store.base + f.context.after
        if store.cells == 1:
            f.writer.emit(f"m[{base}] |= 1 << {position}")
        elif not isinstance(position, int):
            f.writer.emit(f"m[{base} + udiv({position}, {CELL_BITS})] |= 1 << urem({position}, {CELL_BITS})")
        return
    code = _encode(f, sender, to, kind, message)
    where = _slot_for(f, store, code)
    with f.writer.nest(f"if not ({_holds(f, store, where, code)}):"):
        _insert(f, store, code, where)


def _encode(f: InlineFrame, sender: str, to: str, kind: int, message: Flat) -> Code:
    return [f.writer.let(word) for word in encode_envelope(f, sender, to, kind, message)]


def _slot(f: InlineFrame, store: SlotStore, where: Cell) -> Code:
    return load_code(f.context, store.first + f.context.after, where)


def _store(f: InlineFrame, slot: Code, code: Code) -> None:
    for cell, word in zip(slot, code, strict=True):
        f.writer.emit(f"{cell} = {word}")


def _holds(f: InlineFrame, store: SlotStore, where: Cell, code: Code) -> str:
    """Return a test that a slot is in use, and has this code."""
    return f"{where} < m[{store.count + f.context.after}] and {is_same_code(_slot(f, store, where), code)}"


def _slot_for(f: InlineFrame, store: SlotStore, code: Code) -> str:
    """Emit a search for the first slot whose code is at least `code`, which may have only a first word."""
    where = f.writer.variable(0)
    count = f"m[{store.count + f.context.after}]"
    with f.writer.nest(f"while {where} < {count} and {is_less(_slot(f, store, where)[: len(code)], code)}:"):
        f.writer.set(where, 1, "+")
    return where


def _insert(f: InlineFrame, store: SlotStore, code: Code, where: str, is_bag: bool = False) -> None:
    """Emit an insertion at slot `where`, shifting later codes up."""
    count = f.writer.variable(load("m", store.count + f.context.after))
    limit = capacity(f.context) if is_bag else None
    if is_bag and not limit and f.context.prunes_overflow:
        # A step that fills half of the slots by itself still gets more, or it might never be taken.
        was_roomy = compare(load("m", store.count), "<=", store.slots // 2)
        f.writer.stop_unless(logical_or(compare(count, "<", store.slots), was_roomy), f.context.cut(FULL_NETWORK))
    _require_room(f, count, store.slots, limit)
    position = f.writer.variable(count)
    with f.writer.nest(f"while {where} < {position}:"):
        _store(f, _slot(f, store, position), _slot(f, store, add(position, -1)))
        f.writer.emit(f"{position} = {position} - 1")
    _store(f, _slot(f, store, where), code)
    f.writer.emit(f"m[{store.count + f.context.after}] = {count} + 1")


def _require_room(f: InlineFrame, count: Cell, slots: int, limit: tuple[Cell, str] | None) -> None:
    """Emit a test that one more message fits. A declared capacity prunes the step."""
    if limit:
        f.writer.stop_unless(compare(count, "<", limit[0]), f.context.cut(limit[1]))
    else:
        f.fall_back_unless(compare(count, "<", slots), "too many messages are in flight", MESSAGES)


def _add_to_bag(f: InlineFrame, bag: BagLayout, sender: str, to: str, kind: int, message: Flat) -> None:
    network, store = f.context.program.network, bag.posted
    assert isinstance(network, Bag)
    code = _encode(f, sender, to, kind, message)
    where = _slot_for(f, store, code)
    if network.copies is None:
        _insert(f, store, code, where, is_bag=True)
        return
    most = f.context.limit(network.copies, f.context.system.shape.resolver.count(network.copies, 1)[0])
    copies = f.writer.variable(0)
    with f.writer.nest(f"while {_holds(f, store, add(where, copies), code)}:"):
        f.writer.set(copies, 1, "+")
    with f.writer.nest(f"if {copies} < {most}:"):
        _insert(f, store, code, where, is_bag=True)


def _enqueue(f: InlineFrame, queues: FifoLayout, sender: str, to: str, kind: int, message: Flat) -> None:
    code = _encode(f, sender, to, kind, message)
    base = f.writer.variable(_queue(f, queues, sender, to))
    held = f.writer.variable(load("m", base))
    _require_room(f, held, queues.slots, capacity(f.context))
    _store(f, load_code(f.context, add(base, 1), held), code)
    f.writer.emit(f"m[{base}] = {held} + 1")


def _queue(f: InlineFrame, queues: FifoLayout, sender: Cell, to: Cell) -> Cell:
    """Build the address of a channel in the successor state, or 0 if there is no such channel."""
    count = len(f.context.system.refs)
    bases = [0] * (count * count)
    for channel in queues.channels:
        bases[channel.source * count + channel.target] = channel.count + f.context.after
    return f.context.lookup(bases, f.writer.let(add(multiply(sender, count), to)))


def _channel(f: InlineFrame, sender: Cell, to: Cell) -> Cell:
    return add(multiply(sender, len(f.context.system.refs)), to)


def _remove_from_pool(f: InlineFrame, network: PooledFifoLayout, channel: Cell, keyword: str) -> None:
    """Emit the removal of a channel's oldest message with the keyword `if`, or of all its messages with `while`."""
    first, count = f.writer.variable(multiply(channel, network.span)), network.pool.count + f.context.after
    where = _slot_for(f, network.pool, [first])
    has_message = f"{where} < m[{count}] and {_slot(f, network.pool, where)[0]} < {first} + {network.span}"
    with f.writer.nest(f"{keyword} {has_message}:"):
        _shift(f, str(count), where)


def _disconnect(context: Context) -> list[str]:
    kernel = new_kernel(context, writes=True)
    f, network = new_frame(kernel, "disconnect"), context.layout.network
    assert isinstance(network, FifoLayout | PooledFifoLayout)
    for ends in (("me", "peer"), ("peer", "me")):
        if isinstance(network, PooledFifoLayout):
            _remove_from_pool(f, network, _channel(f, *ends), "while")
            continue
        base = f.writer.variable(_queue(f, network, *ends))
        with f.writer.nest(f"if {base} != 0:"), f.writer.nest(f"for i in range({network.queue_cells}):"):
            f.writer.emit(f"m[{base} + i] = 0")
    f.writer.stop_unless(0, DONE)
    return render_kernel(kernel, "disconnect", ("me", "peer"))


def _take(context: Context) -> list[str]:
    kernel = new_kernel(context, writes=True)
    f = new_frame(kernel, "take")
    network = context.layout.network
    if isinstance(network, BagLayout) and isinstance(network.posted, SlotStore) and network.posted.slots:
        store = network.posted
        _shift(f, str(store.count + context.after), "at")
    elif isinstance(network, FifoLayout) and network.channels:
        counts = [channel.count + context.after for channel in network.channels]
        queue = str(f.writer.let(context.lookup(counts, "at")))
        if disconnects(context.program):  # The handler may have emptied this queue.
            f.writer.stop_unless(compare(load("m", queue), "!=", 0), DONE)
        _shift(f, queue, "0")
    elif isinstance(network, PooledFifoLayout):  # The handler may have moved the message, by emptying a queue.
        head = load_code(context, network.pool.first, "at")[0]
        _remove_from_pool(f, network, udiv(head, network.span), "if")
    f.writer.stop_unless(0, DONE)
    return render_kernel(kernel, "take", ("at",))


def _shift(f: InlineFrame, base: str, at: str) -> None:
    """Emit the removal of a slot, shifting later codes down and zeroing the last."""
    last = f.writer.variable(sub(load("m", base), 1))
    with f.writer.nest(f"for i in range({at}, {last}):"):
        _store(f, load_code(f.context, add(base, 1), "i"), load_code(f.context, add(base, 1), add("i", 1)))
    _store(f, load_code(f.context, add(base, 1), last), [0] * f.context.layout.envelopes.words)
    f.writer.emit(f"m[{base}] = {last}")


def _keep(context: Context) -> list[str]:
    kernel = new_kernel(context, writes=True)
    network = context.layout.network
    if isinstance(network, BagLayout):
        kernel.writer.emit(f"m[{network.left + context.after}] -= 1")
    return render_kernel(kernel, "keep", ("at",))
