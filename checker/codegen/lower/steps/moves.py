"""Step kernels for random walks, which compute one successor at a time.

A move is a candidate for a step: an action with its arguments, a delivery, the losses or one kind of fault. Moves are
numbered in reference-engine order. The fixed moves of actions come first, and are the same in every state. An action
of `member_moves` may have open moves instead, which `step` takes in their place among the fixed ones.

With `heard` or Byzantine faults, values come from arguments and lies, and their many alternatives would crowd out the
other steps. One move then stands for all arguments of an action, or for all forged messages of one sender, receiver and
class. It tries them in a random order until one changes the state. So does the move of an action that draws arguments.
"""

from __future__ import annotations

import operator
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from functools import partial
from typing import Any, assert_never

from ....semantics import Kind
from ....semantics.shape import MethodShape
from ...interfaces.packed_steps import (
    ACTOR_AT,
    CHAINED_TITLES,
    DELIVERY,
    FIXED_MOVES,
    LARGEST_GROUP,
    LUCK_AT,
    MOVE_AT,
    MOVE_NUMBER,
    MOVE_TITLE,
    NAME_AT,
    NAME_BITS,
    SENDER_AT,
    SHUFFLED_MOVES,
)
from ...layout.faults import ByzantineLayout, CrashLayout, FaultLayout, PartitionLayout
from ...layout.network import BagLayout, BitStore, FifoLayout, PooledFifoLayout, SetLayout, SlotStore
from ...layout.pack import Packing
from ..actors import process_actor
from ..changes import change_kernel
from ..digests import FIELD_BITS, digest_kernel
from ..errors import NotNative
from ..kernel.cells import Cell, add, call, multiply, sub, udiv, urem
from ..kernel.context import Context
from ..operations.codes import Code, decode_endpoints, decode_kind, decode_message, load_code
from ..operations.messages import block_codes, code_table
from ..parts import ALL_PARTS
from ..payload_filter import reserve_filter
from ..signals import signal_kernels
from ..table_packing import reserve_held_state
from .candidates import (
    MAX_ALTERNATIVES,
    MIN_ALTERNATIVES,
    candidate_kernels,
    lower_candidate,
)
from .crashes import declaration
from .draws import identify_arguments
from .emitter import argument_rows
from .protocol_moves import ProtocolMoves
from .step import argument_tuples

_SPREAD = 0x2545F4914F6CDD1D

_STEP = """\
def step(s: Words, m: Words, out: Words, tags: Words) -> Word:
    ready(s, m)
    moves = cells({moves})
    count = open_moves(m, moves)
    n = 0
    fixed = 0
    opened = 0
    for _ in range({fixed} + count):
        if opened < count and {earlier}[moves[opened] & {title}] <= fixed:
            move = moves[opened] >> {shift} & {mask}
            opened += 1
        else:
            move = fixed
            fixed += 1
        n = attempt(s, m, out, tags, n, move)
        if n < 0:
            return -1
    return n


def contact(title: Word) -> Word:
    return {contacts}[title]


def note_sleepers(m: Words, actors: Word) -> Word:
    m[{sleepers}] = actors
    return 0

"""


class MoveBuilder(ProtocolMoves):
    """Generator of the walk kernels in `packed_steps`, and of a `step` that attempts every move."""

    def __init__(self, context: Context, packing: Packing, step_invariants: int) -> None:
        self._packing = packing
        reserve_filter(context)
        reserve_held_state(context, packing)
        super().__init__(context, packing, step_invariants)
        if self._next > MOVE_NUMBER:
            raise NotNative(f"it has more than {MOVE_NUMBER} actions and messages", context.program.place)
        if len(self.titles) > MOVE_TITLE:
            raise NotNative(f"it has more than {MOVE_TITLE} kinds of step", context.program.place)

    @property
    def constants(self) -> dict[str, int]:
        """The model's constants that describe its moves."""
        constants = {FIXED_MOVES: len(self.fixed)}
        if self.shuffles:
            constants[SHUFFLED_MOVES] = 1
        if self.actors.members:
            constants[LARGEST_GROUP] = max(map(len, self.actors.members.values()))
            constants[CHAINED_TITLES] = self._chained
        return constants

    def _entry_points(self) -> Iterator[str]:
        head = "def attempt(s: Words, m: Words, out: Words, tags: Words, n: Word, move: Word) -> Word:"
        yield from (*self._f.writer.text(head), "", "")
        if self._turns:
            yield candidate_kernels(self._context, self._turns)
        yield from (*self._menu.writer.text("def open_moves(m: Words, moves: Words) -> Word:"), "", "")
        yield "def fixed_move(move: Word) -> Word:"
        yield from (f"    return {self._context.table([*self.fixed, 0])}[move]", "", "")
        most = max(1, self._next if self.shuffles else self.most)
        titles = range(len(self.titles) + 1)
        yield _STEP.format(
            moves=most,
            fixed=len(self.fixed),
            earlier=self._context.table([self._earlier.get(title, len(self.fixed)) for title in titles]),
            contacts=self._context.table([self._contacts.get(title, DELIVERY) for title in titles]),
            sleepers=self._sleepers,
            title=MOVE_TITLE,
            shift=MOVE_AT,
            mask=MOVE_NUMBER,
        )
        fields = self.actors.fields
        copies = ((field, copy) for field in fields for copy in zip(field.actors, field.starts, strict=True))
        sections = [(actor, range(first, first + field.rep.cells)) for field, (actor, first) in copies if actor]
        yield from change_kernel(self._context, self._packing, "changed_sections", sections)
        groups = [(number % FIELD_BITS, field.cells) for number, field in enumerate(fields)]
        yield from change_kernel(self._context, self._packing, "changed_fields", groups)
        yield digest_kernel(self._context, self._packing, fields)
        yield from signal_kernels(self.actors, self._packing)

    def _write(self) -> None:
        self._menu.writer.emit("n = 0")
        if self.shuffles:
            self._f.writer.emit(f"luck = move >> {LUCK_AT}")
            self._f.writer.emit(f"move &= {(1 << LUCK_AT) - 1}")
        self._outcomes.more_parts = ALL_PARTS  # the actions of the protocol have no write sets here
        self._protocol_moves()
        for cluster in self._context.layout.clusters:
            self._cluster_moves(cluster)
        self._outcomes.more_parts = ALL_PARTS
        self._drawing_moves()
        self._outcomes.more_parts = "0"
        self._delivery_moves()
        self._forged_moves()
        if self._can_lose():
            with self._open_move("lose"):
                self._losses()
        for fault in self._context.layout.faults:
            if fault.times:
                self._fault_moves(fault)
        self._f.writer.emit("return n")
        self._menu.writer.emit("return n")

    def _fault_moves(self, fault: FaultLayout) -> None:
        has_budget = f"m[{fault.left}]"
        if isinstance(fault, PartitionLayout):
            self._fault_move(("partition", "heal"), f"{has_budget} | m[{fault.side}]", partial(self._partitions, fault))
        elif isinstance(fault, CrashLayout):
            if fault.restores:
                self._fault_move((Kind.BACKUP.value,), has_budget, partial(self._backups, fault))
            title = declaration(self._context, fault)[1].title
            self._fault_move((title,), "1" if fault.restores else has_budget, partial(self._crashes, fault))
        elif not isinstance(fault, ByzantineLayout):
            assert_never(fault)

    def _fault_move(self, titles: Sequence[str], test: str, emit: Callable[[], None]) -> None:
        if title := next(filter(self._is_included, titles), None):
            with self._open_move(title, test):
                emit()

    def _candidates(self, count: Cell, record: Cell, size: Cell, status: Callable[[str], Cell]) -> Cell:
        """Emit the look-up of the current move's row. `status` builds that of an alternative that hears everyone."""
        writer, index = self._f.writer, self._f.writer.fresh("i")
        row = writer.variable(call("find_row", "m", "move", record, size))
        with writer.nest(f"if {row} < 0:"):
            writer.emit(f"{row} = ~{row}")
            with writer.nest(f"for {index} in range({count}):"):
                is_last = f"undo(m, {status(index)}) and add_candidate(m, {row}, {index})"
                with writer.nest(f"if {is_last}:"):
                    writer.emit("break")
        return row

    def _action_candidates(
        self, cluster: str, method: MethodShape, function: str, choices: Sequence[tuple[Any, ...]], *own: Cell
    ) -> Cell:
        context, name = self._context, f"may_{cluster}_{method.name}"
        if not self._turns or not MIN_ALTERNATIVES <= len(choices) <= MAX_ALTERNATIVES:
            return 0
        self._kernels[name] = lower_candidate(context, name, function, cluster, self._reps(method))
        columns = list(zip(*argument_rows(context, method.parameters, choices), strict=True))

        def status(index: str) -> Cell:
            return call(name, "m", *own, 0, *(context.lookup(column, index) for column in columns))

        return self._candidates(len(choices), own[0], context.layout.stride(cluster), status)

    def _forged_candidates(self, route: Cell, most: int, count: Cell, code_at: Callable[[Cell], Code]) -> Cell:
        context, writer, routes = self._context, self._f.writer, self._forged_routes()
        if not self._turns or most < MIN_ALTERNATIVES:
            return 0
        refs, layout = context.system.refs, context.layout
        source, me, kind = (writer.let(context.lookup(column, route)) for column in zip(*routes, strict=True))
        record = writer.let(context.lookup([context.after + base for base in layout.process_base], me))

        def status(index: str) -> Cell:
            code, result = list(map(writer.let, code_at(index))), writer.variable(0)
            for number, cluster in dict.fromkeys((kind, refs[target].cluster) for _, target, kind in routes):
                payload, name = layout.envelopes.messages[number], f"may{number}_{cluster}"
                handled = next(
                    handler for handler in self._class(cluster).handlers if handler.message.cls is payload.cls
                )
                self._kernels[name] = lower_candidate(
                    context, name, handled.function, cluster, [payload.rep], takes_sender=handled.takes_sender
                )
                with writer.nest(f"if {kind} == {number} and {context.is_in(cluster, me)}:"):
                    fields = decode_message(self._f, code, number).cells
                    writer.set(result, call(name, "m", record, me, source, *fields))
            return result

        return self._candidates(count, record, context.lookup([layout.stride(ref.cluster) for ref in refs], me), status)

    def _cluster_moves(self, cluster: str) -> None:
        context, writer = self._context, self._f.writer
        numbers = context.numbers[cluster]
        declared = zip(context.system.shape.shapes[cluster].actions, self._class(cluster).actions, strict=True)
        actions = []
        for method, function in declared:
            if numbers and self._is_included(f"{cluster}.{method.name}"):
                choices = [] if method.draws else argument_tuples(method)
                if choices or method.draws:
                    actions.append((method, function, choices, self._title(f"{cluster}.{method.name}")))
        titles = [title for method, _, choices, title in actions for _ in range(self._move_count(method, choices))]
        if not titles:
            return
        # An assumption or a message that is heard may enable an action whose process has not changed.
        is_local = not (context.program.assumptions or context.system.shape.hears)
        sections = [process_actor(number) if is_local else 0 for number in numbers]
        owners = [
            section << MOVE_AT | process_actor(n) << ACTOR_AT for section, n in zip(sections, numbers, strict=True)
        ]
        self.fixed += [title | owner for owner in owners for title in titles]
        with self._moves(len(numbers) * len(titles)) as index:
            position, own = writer.let(udiv(index, len(titles))), writer.let(urem(index, len(titles)))
            me = writer.let(context.lookup(numbers, position))
            self._outcomes.more_parts = self._outcomes.parts.mask_of_step(me)
            record = writer.let(context.lookup([context.after + context.layout.base(n) for n in numbers], position))
            with writer.nest(f"if {self._is_up(str(me)) or 1}:"):
                first = 0
                for method, function, choices, title in actions:
                    with writer.nest(f"if {own} < {first + self._move_count(method, choices)}:"):
                        row = self._action_candidates(cluster, method, function, choices, record, me)
                        with self._arguments(cluster, method, choices, sub(own, first), record, row) as (given, most):
                            step = self._action(cluster, method, function)
                            self._take(step, me, given, self.titles[title], record=record)
                        writer.emit("return n")
                    first += self._move_count(method, choices)
                    self.most += len(numbers) * most * self._entries(step.name)

    def _delivery_moves(self) -> None:
        """Emit a move per channel, slot or message bit, which is offered if there is a message."""
        context, network = self._context, self._context.layout.network
        with self._in_menu():
            self._deliveries()
        if not context.layout.envelopes.blocks:
            return
        store = network.posted if isinstance(network, BagLayout | SetLayout) else network
        if isinstance(network, PooledFifoLayout):
            store = network.pool
        table, cells = "", list[int]()
        if isinstance(store, BitStore):
            table = block_codes(context, self._handled_blocks()) if store.envelopes.shares_bits else code_table(context)
        elif isinstance(store, SlotStore):
            cells = [*range(store.first, store.base + store.cells, store.envelopes.words)]
        elif isinstance(store, FifoLayout):
            cells = [channel.first for channel in store.channels]
        count = len(context.tables[table]) // context.layout.envelopes.words if table else len(cells)
        with self._moves(count) as at:
            if table and count:
                self._call_deliver(load_code(context, 0, at, table), at)
            else:
                self._call_deliver(load_code(context, context.lookup(cells, at)), at)

    def _forged_moves(self) -> None:
        """Emit a move per forged route. A Byzantine process never sleeps, so the receiver counts as the sender."""
        routes, refs = self._forged_routes(), self._context.system.refs
        if not routes:
            return
        titles = [self._title(self.handlers[kind, refs[target].cluster][1]) for _, target, kind in routes]
        ends = [process_actor(target) << SENDER_AT | process_actor(target) << ACTOR_AT for _, target, _ in routes]
        with self._in_menu(), self._each_forged_route() as route:
            self._offer(
                self._context.lookup([*map(operator.or_, titles, ends, strict=False)], route), add(route, self._next)
            )
        with self._moves(len(routes)) as index:
            self._forge(index)

    @contextmanager
    def _in_menu(self) -> Iterator[None]:
        """Redirect output to `open_moves`."""
        outer, self._f = self._f, self._menu
        yield
        self._f = outer

    def _delivery(self, code: Code, at: str) -> None:
        context, writer = self._context, self._f.writer
        titles = [
            self._handler_title(ref.cluster, payload.cls)
            for ref in context.system.refs
            for payload in context.layout.envelopes.messages
        ]
        source, target = decode_endpoints(self._f, code)
        index = writer.let(add(multiply(target.cell, context.layout.envelopes.kinds), decode_kind(context, code)))
        title = writer.let(context.lookup(titles, index))
        with writer.nest(f"if {title} >= 0:"):
            actors = [process_actor(number) for number in range(len(context.system.refs))]
            sender = context.lookup([actor << SENDER_AT for actor in actors], source.cell)
            receiver = context.lookup([actor << ACTOR_AT for actor in actors], target.cell)
            digest = identify_arguments(self._f, code) if len(code) > 1 else f"mul({code[0]}, {_SPREAD})"
            name = writer.variable(f"(lshr({digest}, {64 - NAME_BITS}) or 1) << {NAME_AT}")
            self._offer(add(add(add(title, sender), receiver), name), add(at, self._next))

    def _handler_title(self, cluster: str, message: type) -> int:
        """Return the number of the title of a delivery, or -1 if it is never taken."""
        handlers = [handler.function for handler in self._class(cluster).handlers if handler.message.cls is message]
        titles = [f"{cluster}.{function.rpartition('.')[2]}" for function in handlers]
        return self._title(titles[0]) if titles and self._is_included(titles[0]) else -1
