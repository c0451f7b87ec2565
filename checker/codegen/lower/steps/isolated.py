"""Kernels that run the parts of a step separately, so that a search can tabulate their results."""

from __future__ import annotations

import itertools
import math
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from typing import assert_never

from .... import ir
from ....core import Symmetry
from ....ir.callgraph import reachable_functions
from ....ir.walk import walk
from ....semantics.steps import DUPLICATE as DUPLICATE_SUFFIX
from ....semantics.steps import INTERRUPTED
from ...interfaces import packed_steps
from ...interfaces.interned_steps import (
    CRASH,
    DEFERRED,
    DELIVERY,
    DUPLICATE,
    HEAL,
    NEW_BRANCH,
    NO_STEP,
    PARTITION,
    PLAIN,
    UNSENT_AT,
    VARIANT_AT,
    Bits,
    Event,
    Isolation,
    Masks,
    Queue,
)
from ...interfaces.table_steps import SENDS_AT
from ...layout.faults import CrashLayout, PartitionLayout, blocking_faults
from ...layout.network import BagLayout, FifoLayout
from ...layout.pack import Packing
from ..effects import disconnects
from ..kernel.cells import Cell, call, sub
from ..kernel.context import Context
from ..methods.kernels import new_frame, new_kernel
from ..operations.codes import decode_endpoints, decode_kind, decode_message
from ..properties import LoweredProperties, disk_faults
from ..status import CUT, DISABLED, DISK_FAULT, DONE, FAILED, FALLBACK
from .actions import MAX_SYNC_POINTS
from .crashes import emit_crash
from .step import StepBuilder

MAX_CHANNELS = 62
MAX_EVENTS = 62
MAX_PROCESSES = 62
"""Channels, events and processes are bits of a word."""

MAX_PERMUTATIONS = 240
"""Every local state is permuted in each way once, and keeps a cell for each image."""


def isolate(
    context: Context, packing: Packing, steps: StepBuilder, asked: LoweredProperties, symmetry: Symmetry | None
) -> tuple[Isolation | None, list[str]]:
    """Describe a model's states and generate the kernels of `interned_steps`, if its steps can be tabulated."""
    layout, program = context.layout, context.program
    orbits = [len(orbit.members) for orbit in symmetry.orbits] if symmetry else []
    if (
        not isinstance(layout.network, BagLayout | FifoLayout)
        or not 0 < len(layout.envelopes.channels) <= MAX_CHANNELS
        or len(context.system.refs) > MAX_PROCESSES
        or layout.sent is not None
        or layout.envelopes.is_wide
        or any(context.system.listed_steps.values())
        or context.system.shape.draws
        or layout.envelopes.forgers
        or program.fault_conditions
        or any(interrupted.points == MAX_SYNC_POINTS for own in steps.interruptions.values() for interrupted in own)
        or any(title.endswith(INTERRUPTED) for title in context.system.without)
        or any(fault.restores for fault in disk_faults(context))
        or math.prod(map(math.factorial, orbits)) > MAX_PERMUTATIONS
    ):
        return None, []
    assumptions = (assumption.function for assumption in program.assumptions)
    on_steps = _nodes(program, *program.histories, *assumptions, *(p.function for p in asked.on_steps))
    # The outcome of a step is cached by what the history and step invariants see, which excludes messages.
    if _reads_messages(on_steps):
        return None, []
    witnesses = [_nodes(program, p.witness or "") for p in asked.witnesses]
    others = (_nodes(program, name) for name in (*program.constraints, *(p.function for p in asked.on_states)))
    on_states: list[ir.Node] = []
    on_network: list[ir.Node] = []
    for nodes in (*witnesses, *others):
        (on_network if _reads_messages(nodes) else on_states).extend(nodes)
    moves = _Moves(context, steps)
    events = list(_events(context, steps, moves.actions))
    if len(events) > (MAX_EVENTS // 2 if moves.variants else MAX_EVENTS):  # Variants double them, for duplicates.
        return None, []
    messages, step_cells = _message_cells(context), _views(context, on_steps)
    network, numbers = layout.network, range(len(context.system.refs))
    stores = network.channels if isinstance(network, FifoLayout) else (network.posted,)
    slots = network.slots if isinstance(network, FifoLayout) else network.posted.slots
    isolation = Isolation(
        processes=tuple(_masks(packing, _field_cells(context, n, None)) for n in numbers),
        step_views=tuple(_masks(packing, cells) for cells in step_cells),
        state_views=tuple(_masks(packing, cells) for cells in _views(context, on_states)),
        network_views=tuple(_masks(packing, cells) for cells in _views(context, on_network)),
        network_reads_rest=any(_reads_rest(context, node) for node in on_network),
        network_witnesses=sum(_reads_messages(nodes) << n for n, nodes in enumerate(witnesses)),
        rest=_masks(packing, _rest_cells(context)),
        step_cells=step_cells,
        starts=(layout.shared, messages.start, messages.stop, layout.cells),
        actions=tuple(moves.actions[ref.cluster] for ref in context.system.refs),
        events=tuple(events),
        sides=tuple(fault.side for fault in blocking_faults(layout.faults)),
        is_fifo=isinstance(network, FifoLayout),
        channels=layout.envelopes.channels,
        queues=tuple(
            Queue(_bits(packing, store.count), tuple(_bits(packing, store.first + i) for i in range(slots)))
            for store in stores
        ),
        payload_bits=layout.envelopes.payload_bits,
        kinds=layout.envelopes.kinds,
        observed=_observed(context, on_network),
        loss=steps.titles.index("lose") if "lose" in steps.titles else -1,
        variants=tuple(tuple(_crash_event(events, fault, n) for fault, _, _ in moves.variants) for n in numbers),
        points=tuple(point for _, point, _ in moves.variants),
    )
    lines = [
        *moves.text(),
        *_isolated_step(context, packing, bool(moves.variants)),
        *_finish_step(context, packing, steps, asked),
    ]
    return isolation, [*lines, *_permute_state(context, orbits)]


def _nodes(program: ir.Program, *functions: str) -> list[ir.Node]:
    return [node for function in reachable_functions(program, *functions) for node in walk(*function.body)]


def _reads_messages(nodes: Iterable[ir.Node]) -> bool:
    return any(isinstance(node, ir.UnderWay | ir.Sent) for node in nodes)


def _reads_rest(context: Context, node: ir.Node) -> bool:
    is_shared = isinstance(node, ir.ReadField) and node.name in context.layout.records[""].fields
    return is_shared or isinstance(node, ir.IsDown | ir.IsFaulty)


def _observed(context: Context, nodes: Iterable[ir.Node]) -> int:
    """Return the mask of the message classes that the nodes read."""
    classes = [payload.cls for payload in context.layout.envelopes.messages]
    seen: set[type] = set()
    for node in nodes:
        if isinstance(node, ir.UnderWayAfter):  # messages of any class count towards those skipped
            seen.update(classes)
        elif isinstance(node, ir.UnderWay | ir.Sent):
            item = ir.item_of(node.type)
            assert isinstance(item, ir.SentT)
            seen.update(variant.cls for variant in ir.variants(item.message))
    return sum(1 << kind for kind, cls in enumerate(classes) if cls in seen)


def _field_cells(context: Context, number: int, names: set[str] | None) -> Iterator[int]:
    """Yield the cells of a process's fields with these names, or of all its fields."""
    base = context.layout.base(number)
    for name, (offset, rep) in context.layout.records[context.system.refs[number].cluster].fields.items():
        if names is None or name in names:
            yield from range(base + offset, base + offset + rep.cells)


def _views(context: Context, nodes: Iterable[ir.Node]) -> tuple[tuple[int, ...], ...]:
    """Return the cells of each process that the nodes may read."""
    read = {node.name for node in nodes if isinstance(node, ir.ReadField)}
    return tuple(tuple(_field_cells(context, n, read)) for n in range(len(context.system.refs)))


def _rest_cells(context: Context) -> set[int]:
    return set(range(context.layout.shared, context.layout.cells)).difference(_message_cells(context))


def _message_cells(context: Context) -> range:
    network = context.layout.network
    first = network.posted.base if isinstance(network, BagLayout) else network.base
    return range(first, network.base + network.cells)


def _masks(packing: Packing, cells: Iterable[int]) -> Masks:
    masks: dict[int, int] = defaultdict(int)
    for place in map(packing.places.__getitem__, cells):
        if place.bits:
            masks[place.word] |= place.mask << place.shift
    return dict(sorted(masks.items()))


def _bits(packing: Packing, cell: int) -> Bits:
    place = packing.places[cell]
    assert place.lo == 0
    return Bits(place.word, place.shift, place.bits) if place.bits else Bits()


def _events(context: Context, steps: StepBuilder, actions: dict[str, int]) -> Iterator[Event]:
    network, refs = context.layout.network, context.system.refs
    yield Event(PLAIN)
    yield Event(DUPLICATE, 0, network.left, network.left) if isinstance(network, BagLayout) else Event(DUPLICATE)
    for number, (title, fault, member, _) in enumerate(steps.fault_steps):
        if isinstance(fault, CrashLayout):
            down, move = 1 << member if fault.stays_down else 0, actions[refs[member].cluster] + number
            yield Event(CRASH, title, fault.left, fault.down, down, member, move)
        elif isinstance(fault, PartitionLayout):
            yield Event(PARTITION if member else HEAL, title, fault.left, fault.side, member)
        else:
            assert_never(fault)


def _crash_event(events: Sequence[Event], fault: CrashLayout, process: int) -> int:
    """Return an event in which a fault crashes a process, or 0 if there is none."""
    wanted = CRASH, fault.left, process
    return next((n for n, event in enumerate(events) if (event.kind, event.budget, event.process) == wanted), 0)


class _Moves:
    """Generator of `isolated_move(m, me, move, code)`, which calls the kernels that `step` calls.

    It returns a status, and from bit `STEPS_AT` twice the title plus whether the handler keeps its message. A process's
    moves are its `actions`, and then one for each step of a fault. `variants` has the fault, the sync point and the
    index of the restart's arguments for each interrupted variant of a step, in the order of `step`.
    """

    def __init__(self, context: Context, steps: StepBuilder) -> None:
        self._context = context
        self._steps = steps
        self._f = new_frame(new_kernel(context, writes=True), "isolated_move")
        self.actions: dict[str, int] = {}
        found = [interrupted for own in steps.interruptions.values() for interrupted in own]
        points, rows = (
            max((interrupted.points for interrupted in found), default=0),
            max((len(e.rows) for e in found), default=0),
        )
        faults = sorted({interrupted.fault for interrupted in found}, key=lambda fault: fault.base)
        self.variants = list(itertools.product(faults, range(1, points + 1), range(rows)))
        writer = self._f.writer
        if self.variants:
            writer.emit(f"unsent = me >> {UNSENT_AT} << {SENDS_AT}")
            writer.emit(f"variant = ((me & {(1 << UNSENT_AT) - 1}) >> {VARIANT_AT}) - 1")
            writer.emit(f"me &= {(1 << VARIANT_AT) - 1}")
        bases = [context.after + context.layout.base(n) for n in range(len(context.system.refs))]
        writer.emit(f"record = {context.lookup(bases, 'me')}")
        for cluster, numbers in context.numbers.items():
            if numbers:
                with writer.nest(f"if {context.is_in(cluster, 'me')}:"):
                    self._deliveries(cluster)
                    self._actions(cluster)
                    self._crashes(cluster)
        writer.emit(f"return {DISABLED}")

    def text(self) -> Iterator[str]:
        yield from self._f.writer.text("def isolated_move(m: Words, me: Word, move: Word, code: Word) -> Word:")
        yield from ("", "")

    def _return(self, status: Cell, title: Cell, keeps: bool = False) -> None:
        self._f.writer.emit(f"return {status} | (2 * {title} + {int(keeps)}) << {packed_steps.STEPS_AT}")

    def _step(self, name: str, given: Sequence[Cell], titles: Sequence[str], keeps: bool = False) -> None:
        """Emit a call of a step kernel or of a variant. A second title is that of a duplicate."""
        context, writer, known = self._context, self._f.writer, self._steps.titles

        def title(suffix: str = "") -> Cell:
            first, *second = (known.index(step_title + suffix) for step_title in titles)
            return f"({first} if move == {DELIVERY} else {second[0]})" if second else first

        if self.variants:
            fault, point, row = (
                context.lookup(values, "variant") for values in zip(*self._variant_rows(), strict=True)
            )
            with writer.nest("if variant >= 0:"):
                for interrupted in self._steps.interruptions[name]:
                    with writer.nest(f"if {fault} == {interrupted.fault.base} and {row} < {len(interrupted.rows)}:"):
                        chosen = (context.lookup(column, row) for column in zip(*interrupted.rows, strict=True))
                        status = call(
                            interrupted.kernel.name, "m", "record", "me", *given, f"{point} | unsent", *chosen
                        )
                        self._return(status, title(INTERRUPTED), keeps)
                writer.emit(f"return {DISABLED}")
        self._return(call(name, "m", "record", "me", *given), title(), keeps)

    def _variant_rows(self) -> list[tuple[int, int, int]]:
        return [(fault.base, point, row) for fault, point, row in self.variants]

    def _deliveries(self, cluster: str) -> None:
        writer, titles = self._f.writer, self._steps.titles
        with writer.nest("if move < 0:"):
            source, _ = decode_endpoints(self._f, ["code"])
            kind = writer.let(decode_kind(self._context, ["code"]))
            for (number, owner), (name, title, keeps) in self._steps.handlers.items():
                if owner == cluster:
                    again = f"{title}{DUPLICATE_SUFFIX}"
                    only_once = f" and move == {DELIVERY}" if keeps or again not in titles else ""
                    with writer.nest(f"if {kind} == {number}{only_once}:"):
                        fields = decode_message(self._f, ["code"], number).cells
                        # The network is empty, so the handler is told to leave its message there.
                        self._step(name, (source.cell, *fields, 0, 1), (title, title if only_once else again), keeps)
            writer.emit(f"return {DISABLED}")

    def _actions(self, cluster: str) -> None:
        context, writer, first = self._context, self._f.writer, 0
        for method in context.system.shape.shapes[cluster].actions:
            name, title = f"act_{cluster}_{method.name}", f"{cluster}.{method.name}"
            rows = self._steps.arguments.get(name, [])
            if rows:
                with writer.nest(f"if move < {first + len(rows)}:"):
                    columns = [context.lookup(column, sub("move", first)) for column in zip(*rows, strict=True)]
                    self._step(name, columns, (title,))
            first += len(rows)
        self.actions[cluster] = first

    def _crashes(self, cluster: str) -> None:
        context, writer = self._context, self._f.writer
        moves: dict[tuple[int, CrashLayout], dict[int, Sequence[int]]] = defaultdict(dict)
        for move, (title, fault, member, row) in enumerate(self._steps.fault_steps, self.actions[cluster]):
            if isinstance(fault, CrashLayout) and member in context.numbers[cluster]:
                moves[title, fault][move] = row
        for (title, fault), rows in moves.items():
            with writer.nest(f"if move <= {max(rows)}:"):
                emit_crash(writer, context, cluster, fault, "record")
                columns = (
                    context.lookup(column, sub("move", min(rows))) for column in zip(*rows.values(), strict=True)
                )
                restarts = not fault.stays_down and cluster in self._steps.restarts
                self._return(call(f"restart_{cluster}", "m", "record", "me", *columns) if restarts else DONE, title)


def _unfinished_tags(title: str) -> Iterator[str]:
    """Generate the returns for every status `st` but `DONE`."""
    yield f"    if st >= {CUT}:"
    yield f"        return {packed_steps.CUT} | (st - {CUT}) << {packed_steps.NUMBER_AT}"
    yield f"    if st == {FAILED}:"
    yield f"        return {packed_steps.FAILURE} | {title} << {packed_steps.NUMBER_AT}"
    yield f"    if st != {DONE}:"
    yield f"        return {DEFERRED} if st == {FALLBACK} else {NO_STEP}"


def _isolated_step(context: Context, packing: Packing, has_variants: bool) -> Iterator[str]:
    network, after, cells = context.layout.network, context.after, _message_cells(context)
    yield "def isolated_step(s: Words, m: Words, out: Words, me: Word, move: Word, code: Word) -> Word:"
    yield "    ready(s, m)"
    yield f"    for i in range({after + cells.start}, {after + cells.stop}):"
    yield "        m[i] = 0"
    if has_variants:
        yield f"    m[{context.sync_points}] = 0"
    yield "    result = isolated_move(m, me, move, code)"
    if has_variants:
        yield f"    out[{packing.words + 2}] = m[{context.sync_points}]"
    yield f"    st = result & {(1 << packed_steps.STEPS_AT) - 1}"
    yield f"    title = result >> {packed_steps.STEPS_AT + 1}"
    yield from _unfinished_tags("title")
    if isinstance(network, BagLayout):
        yield f"    m[{after + network.left}] = m[{network.left}]"
    yield f"    pack(at(m, {after}), out)"
    yield "    closed = 0"
    if isinstance(network, FifoLayout) and disconnects(context.program):
        # Run the move again with a marker in each queue. Sending never overwrites it; only `disconnect` does.
        count = f"{after + network.base} + i * {1 + network.slots}"
        yield "    ready(s, m)"
        yield f"    for i in range({len(network.channels)}):"
        yield f"        m[{count}] = 1"
        yield f"        m[{count} + 1] = -1"
        yield "    isolated_move(m, me, move, code)"
        yield f"    for i in range({len(network.channels)}):"
        yield f"        closed |= (m[{count} + 1] != -1) << i"
    yield f"    out[{packing.words}] = closed"
    yield f"    out[{packing.words + 1}] = result >> {packed_steps.STEPS_AT} & 1"
    yield from (f"    return {packed_steps.STATE} | title << {packed_steps.NUMBER_AT}", "", "")


def _finish_step(context: Context, packing: Packing, steps: StepBuilder, asked: LoweredProperties) -> Iterator[str]:
    yield "def finish_step(s: Words, m: Words, out: Words, crash: Word, is_new: Word) -> Word:"
    yield "    if is_new:"
    yield "        recall_laws(s, m)"
    yield f"    st = {DONE}"
    for kernel in steps.endings:
        yield f"    if st == {DONE}:"
        yield f"        st = {kernel.name}(m)"
    yield f"    fresh = {NEW_BRANCH} if m[{context.probes.fresh}] else 0"
    yield "    if fresh:"
    yield f"        sample(s, m, st, 0, {context.probes.row(0, packing.words)})"
    yield from _unfinished_tags("0")
    rest = _rest_cells(context)
    for word in _masks(packing, rest):
        yield f"    out[{word}] = {packing.changed_word_text(word, rest, 'out', 'm', context.after)}"
    if asked.rules:
        for fault in disk_faults(context):
            yield f"    crash = {DISK_FAULT} if m[{fault.left}] != m[{context.after + fault.left}] else crash"
    yield f"    laws = {'on_step(s, out, m, crash)' if asked.on_steps else 0}"
    yield "    if laws == -2:"
    yield f"        return {DEFERRED}"
    yield from (
        f"    return fresh | ({packed_steps.STEP_ERROR} if laws == -1 else laws << {packed_steps.STEPS_AT})",
        "",
        "",
    )


def _permute_state(context: Context, orbits: list[int]) -> Iterator[str]:
    yield "def permute_state(s: Words, m: Words, orders: Words) -> Word:"
    if orbits:
        yield "    unpack(s, m)"
        old, new, at = 0, context.after, 0
        for number, count in enumerate(orbits):
            yield f"    canon_image{number}(at(m, {old}), at(m, {new}), at(orders, {at}), at(orders, {at + count}))"
            old, new, at = new, old, at + 2 * count
        yield f"    pack(at(m, {old}), s)"
    yield from ("    return 0", "", "")
