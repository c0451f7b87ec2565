"""The steps of the network: deliveries of stored and forged messages, and losses."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from itertools import accumulate, chain

from .... import ir
from ....ir.cuts import CutStep
from ....semantics.steps import DUPLICATE
from ...layout.envelopes import EnvelopeBlock
from ...layout.faults import blocking_faults
from ...layout.network import BagLayout, BitStore, FifoLayout, PooledFifoLayout, SetLayout, SlotStore
from ...layout.pack import Packing
from ...layout.reps import CELL_BITS
from ..errors import NotNative
from ..kernel.cells import Cell, add, bit_and, bit_or, call, eq, load, multiply, sub
from ..kernel.context import Context
from ..methods.kernels import new_frame, new_kernel
from ..operations.codes import Code, decode_endpoints, decode_kind, decode_message, is_same_code, load_code, name_code
from ..operations.messages import code_table, each_cell, last_of_channel, visit_blocks
from ..status import DONE
from .actions import FORGED, StepKernel, lower_handler
from .draws import identify_arguments
from .faults import FaultSteps, ProcessStep

MAX_FORGED = 2**16
"""Maximum number of messages of one class that can be forged. Each is tried in every state."""


def forged_payloads(context: Context, kind: int) -> list[tuple[int, ...]]:
    """Return the code of each well-typed message of a class with the head 0, in reference-engine order."""
    domain, envelopes = context.system.shape.messages[kind], context.layout.envelopes
    if domain.cardinality > MAX_FORGED:
        what = f"a Byzantine process can forge more than {MAX_FORGED:,} messages of the class {domain.cls.__name__}"
        raise NotNative(what, context.program.place)
    return [envelopes.with_head(0, message) for message in sorted(domain.values(), key=domain.code)]


class NetworkSteps(FaultSteps):
    """Generator of the steps of the network.

    For `isolated`, `handlers` has the kernel, the title and whether the message stays, by message class and cluster.
    """

    def __init__(self, context: Context, packing: Packing, step_invariants: int, labelled: bool) -> None:
        super().__init__(context, packing, step_invariants, labelled)
        self._deliver_text: list[str] = []
        self.handlers: dict[tuple[int, str], tuple[str, str, bool]] = {}

    @property
    def _delivery_entries(self) -> int:
        """The highest number of entries for one delivery, without its duplicate."""
        return max((self._entries(name) for name, _, _ in self.handlers.values()), default=1)

    def _deliveries(self) -> None:
        envelopes = self._context.layout.envelopes
        if envelopes.blocks or envelopes.forged_routes:
            self._deliver_text = self._deliver()
        if envelopes.blocks:
            self.most += self._stored_deliveries() * self._delivery_entries

    def _stored_deliveries(self) -> int:
        """Emit a loop over the messages that can be received next, and return the highest number of whole steps."""
        network, writer = self._context.layout.network, self._f.writer
        if isinstance(network, FifoLayout):
            for channel, ends in enumerate(network.channels):
                with writer.nest(f"if m[{ends.count}] != 0:"):
                    self._delivery(load_code(self._context, ends.first), str(channel))
            return 2 * len(network.channels)
        if isinstance(network, PooledFifoLayout):
            self._heads(network)
            return 2 * len(network.envelopes.channels)
        assert isinstance(network, BagLayout | SetLayout)
        if isinstance(network.posted, SlotStore):
            self._slots(network.posted)
            return 2 * network.posted.slots
        if network.envelopes.shares_bits:
            blocks = self._handled_blocks()
            visit_blocks(self._f, 0, network.posted, blocks, lambda code, at: self._delivery([code], str(at)))
            return sum(block.size for block in blocks)
        self._bits(network.posted)
        return network.posted.universe

    def _handled_blocks(self) -> list[EnvelopeBlock]:
        envelopes, refs = self._context.layout.envelopes, self._context.system.refs
        return [block for block in envelopes.blocks if (block.kind, refs[block.target].cluster) in self.handlers]

    def _slots(self, store: SlotStore) -> None:
        with self._each_distinct(store) as (position, code):
            self._delivery(code, position)

    @contextmanager
    def _each_distinct(self, store: SlotStore) -> Iterator[tuple[str, Code]]:
        """Open a loop over the first copy of each code in some slots. Yield its position and its words."""
        writer, position = self._f.writer, self._f.writer.fresh("k")
        last = [writer.variable(-1) for _ in range(store.envelopes.words)]
        with writer.nest(f"for {position} in range(m[{store.count}]):"):
            code = load_code(self._context, store.first, position)
            with writer.nest(f"if not {is_same_code(code, last)}:"):
                for name, word in zip(last, code, strict=True):
                    writer.set(name, word)
                yield position, last

    def _heads(self, network: PooledFifoLayout) -> None:
        writer = self._f.writer
        writer.emit("last = -1")
        with writer.nest(f"for k in range(m[{network.pool.count}]):"):
            head, *payload = load_code(self._context, network.pool.first, "k")
            writer.emit(f"code = {head}")
            with writer.nest("if code > last:"):
                writer.emit(f"last = {last_of_channel(network, 'code')}")
                self._delivery(["code", *payload], "k")

    def _bits(self, store: BitStore) -> None:
        writer = self._f.writer
        table = code_table(self._context)
        for number in each_cell(self._f, store):
            left = writer.variable(load("m", add(number, store.base)))
            with writer.nest(f"while {left} != 0:"):
                position = writer.variable(add(call("ctz", left), multiply(number, CELL_BITS)))
                writer.set(left, bit_and(left, sub(left, 1)))
                self._delivery(load_code(self._context, 0, position, table), position)

    def _delivery(self, code: Code, at: str) -> None:
        self._call_deliver(code, at)

    def _call_deliver(self, code: Code, at: Cell) -> None:
        self._f.writer.emit(f"n = {call('deliver', 's', 'm', 'out', 'tags', 'n', *code, at)}")
        self._return_if_deferred()

    def _forged_routes(self) -> list[tuple[int, int, int]]:
        """Return the sender, receiver and class of the forged deliveries that the search includes."""
        routes, refs = self._context.layout.envelopes.forged_routes, self._context.system.refs
        return [route for route in routes if (route[2], refs[route[1]].cluster) in self.handlers]

    def _forged_deliveries(self) -> None:
        if self._forged_routes():
            with self._each_forged_route() as route:
                self._forge(route)

    @contextmanager
    def _each_forged_route(self) -> Iterator[str]:
        """Open a loop over the forged routes from a Byzantine process to a live one, and yield the route's index."""
        context, writer, routes = self._context, self._f.writer, self._forged_routes()
        counts = [sum(route[0] == source for route in routes) for source in range(len(context.system.refs))]
        starts, route = [0, *accumulate(counts)], writer.fresh("route")
        left = writer.variable(context.faulty())
        with writer.nest(f"while {left} != 0:"):
            source = writer.variable(call("ctz", left))
            writer.set(left, bit_and(left, sub(left, 1)))
            ends = context.lookup(starts[:-1], source), context.lookup(starts[1:], source)
            with writer.nest(f"for {route} in range({ends[0]}, {ends[1]}):"):
                target = writer.let(context.lookup([target for _, target, _ in routes], route))
                with writer.nest(f"if {self._is_up(target)}:"):
                    yield route

    def _forge(self, route: Cell) -> None:
        """Emit the delivery of each message of the forged route with this index."""
        context, writer, routes = self._context, self._f.writer, self._forged_routes()
        envelopes, kinds = context.layout.envelopes, [kind for _, _, kind in routes]
        payloads = {kind: forged_payloads(context, kind) for kind in dict.fromkeys(kinds)}
        starts = dict(zip(payloads, accumulate(map(len, payloads.values()), initial=0), strict=False))
        head = writer.let(context.lookup([envelopes.head(*ends) << envelopes.payload_bits for ends in routes], route))
        first = writer.let(context.lookup([starts[kind] for kind in kinds], route))
        count = writer.let(context.lookup([len(payloads[kind]) for kind in kinds], route))

        def code_at(index: Cell) -> Code:
            columns = zip(*chain(*payloads.values()), strict=True)
            word, *others = (context.lookup(column, add(first, index)) for column in columns)
            return [bit_or(head, word), *others]

        row = self._forged_candidates(route, max(map(len, payloads.values())), count, code_at)
        with self._each_choice(count, row) as index:
            self._call_deliver(code_at(index), FORGED)
        counts = [
            sum(len(payloads[kind]) for source, _, kind in routes if source == forger) for forger in envelopes.forgers
        ]
        liars = sum(getattr(fault, "at_most", 0) for fault in context.layout.faults)
        self.most += sum(sorted(counts, reverse=True)[:liars]) * self._delivery_entries

    def _forged_candidates(self, route: Cell, most: int, count: Cell, code_at: Callable[[Cell], Code]) -> Cell:
        """Build the row of the messages of a forged route that are worth trying, or 0 for all."""
        return 0

    @contextmanager
    def _each_choice(self, count: Cell, row: Cell = 0) -> Iterator[Cell]:
        """Open a loop over the alternatives of a step, and yield the index."""
        index = self._f.writer.fresh("i")
        with self._f.writer.nest(f"for {index} in range({count}):"):
            yield index

    def _deliver(self) -> list[str]:
        """Generate `deliver(s, m, out, tags, n, code..., at)`, which delivers one message."""
        outer, self._f = self._f, new_frame(new_kernel(self._context, writes=True), "deliver")
        writer, code = self._f.writer, name_code(self._context, "code")
        source, target = decode_endpoints(self._f, code)
        self._return_if_blocked(str(source.cell), str(target.cell))
        kind = writer.let(decode_kind(self._context, code))
        for number, payload in enumerate(self._context.layout.envelopes.messages):
            for cluster in self._context.layout.clusters:
                handled = [h for h in self._class(cluster).handlers if h.message.cls is payload.cls]
                if handled and self._context.numbers[cluster]:
                    self._emit_handler_calls(number, cluster, handled[0], str(kind), str(source.cell), str(target.cell))
        writer.emit("return n")
        kernel, self._f = self._f, outer
        given = ", ".join(f"{name}: Word" for name in ("n", *code, "at"))
        head = f"def deliver(s: Words, m: Words, out: Words, tags: Words, {given}) -> Word:"
        return [*kernel.writer.text(head), "", ""]

    def _return_if_blocked(self, source: str, target: str) -> None:
        writer = self._f.writer
        up = self._is_up(target)
        if up:
            with writer.nest(f"if not ({up}):"):
                writer.emit("return n")
        for fault in blocking_faults(self._context.layout.faults):
            if fault.times:
                sides = f"((m[{fault.side}] >> {source}) ^ (m[{fault.side}] >> {target})) & 1"
                with writer.nest(f"if m[{fault.side}] != 0 and {sides}:"):
                    writer.emit("return n")

    def _emit_handler_calls(
        self, number: int, cluster: str, handled: ir.Handler, kind: str, source: str, target: str
    ) -> None:
        title = f"{cluster}.{handled.function.rpartition('.')[2]}"
        if not self._is_included(title):
            return

        def lower(name: str, cut: CutStep | None) -> StepKernel:
            kernel = lower_handler(self._context, name, cluster, handled, number, cut)
            return replace(kernel, sends=True)  # It takes its message.

        step = ProcessStep(cluster, handled.function, f"on{number}_{cluster}", lower)
        self._kernel(step)
        self.handlers[number, cluster] = step.name, title, handled.keeps
        code = name_code(self._context, "code")
        with self._f.writer.nest(f"if {kind} == {number}:"):
            fields = decode_message(self._f, code, number).cells
            label = identify_arguments(self._f, code) if self._sites and len(code) > 1 else code[0]
            for me in self._context.numbers[cluster]:
                with self._f.writer.nest(f"if {target} == {me}:"):
                    self._take(step, me, (source, *fields, "at", 0), title, label, is_forged=eq("at", FORGED))
                    if not handled.keeps:
                        self._duplicate(step, me, (source, *fields, "at", 1), f"{title}{DUPLICATE}", label)

    def _duplicate(self, step: ProcessStep, me: int, given: tuple[Cell, ...], title: str, label: Cell) -> None:
        network = self._context.layout.network
        if isinstance(network, BagLayout) and network.duplicates and self._is_included(title):
            is_stored = f" and at != {FORGED}" if network.envelopes.forged_routes else ""
            with self._f.writer.nest(f"if m[{network.left}] != 0{is_stored}:"):
                self._take(step, me, given, title, label)

    def _can_lose(self) -> bool:
        loses = getattr(self._context.program.network, "loses", False)
        return bool(loses and self._is_included("lose") and self._context.layout.envelopes.blocks)

    def _losses(self) -> None:
        network = self._context.layout.network
        if isinstance(network, BagLayout) and isinstance(network.posted, SlotStore):
            self._lost_from_bag(network.posted)
        elif isinstance(network, FifoLayout):
            for channel in network.channels:
                self._lost_from_queue(channel.count, network.slots)

    def _lost_from_bag(self, store: SlotStore) -> None:
        with self._each_distinct(store) as (position, _):
            self._f.writer.emit(f"take(m, {position})")
            self._outcome(str(DONE), self._title("lose"), self._network)
        self.most += store.slots

    def _lost_from_queue(self, count: int, slots: int) -> None:
        """Emit the loss of each suffix of a queue, shortest first."""
        writer, after, words = self._f.writer, self._context.after, self._context.layout.envelopes.words
        keep = writer.variable(load("m", count))
        with writer.nest(f"while {keep} > 0:"):
            writer.set(keep, 1, "-")
            with writer.nest(f"for j in range({multiply(keep, words)}, {slots * words}):"):
                writer.emit(f"m[{count + after + 1} + j] = 0")
            writer.emit(f"m[{count + after}] = {keep}")
            self._outcome(str(DONE), self._title("lose"), self._network)
        self.most += slots
