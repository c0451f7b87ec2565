"""Step kernels for random walks, which compute one successor at a time.

A move is a candidate for a step: an action with its arguments, a delivery, the losses or one kind of fault. Moves are
numbered in reference-engine order. The actions come first, and are the same in every state.
"""

from __future__ import annotations

import itertools
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from typing import Any

from ......models.semantics.shape import MethodShape
from ..... import ir
from .....ir.changes import changed_functions
from ...contract import ACTOR_AT, BRANCHES_AT, MAX_SECTION, MOVE_AT, MOVE_TITLE, SENDER_AT
from ...layout.faults import CrashLayout, PartitionLayout
from ...layout.network import BagLayout, BitStore, FifoLayout, SetLayout
from ...layout.pack import Packing
from ..changes import change_kernel, field_cells
from ..errors import NotNative
from ..kernel.cells import Cell, add, call, multiply, sub, udiv, urem
from ..kernel.context import Context
from ..methods.kernels import new_frame, new_kernel
from ..operations.messages import code_table, decode_endpoints, decode_kind
from .actions import lower_protocol_action
from .step import StepBuilder, argument_tuples

_STEP = """\
def step(s: Words, m: Words, out: Words, tags: Words) -> Word:
    ready(s, m)
    moves = cells({most})
    n = 0
    for i in range({fixed} + open_moves(m, moves)):
        n = attempt(s, m, out, tags, n, i if i < {fixed} else moves[i - {fixed}] >> {shift})
        if n < 0:
            return -1
    return n

"""


def _actor(number: int) -> int:
    """Return the number by which a move refers to the process with this index."""
    return min(number + 1, MAX_SECTION)


class MoveBuilder(StepBuilder):
    """Generator of the walk kernels in `contract`, and of a `step` that attempts every move.

    `fixed` lists each action's title and section, as `fixed_move` returns them.
    """

    def __init__(self, context: Context, packing: Packing, step_invariants: int) -> None:
        self.fixed: list[int] = []
        self._packing = packing
        self._menu = new_frame(new_kernel(context, writes=True), "open_moves")
        self._next = 0
        changed = ir.walk(*changed_functions(context.program))
        context.probes.watched = {id(each.test) for each in changed if isinstance(each, ir.If | ir.Conditional)}
        super().__init__(context, packing, step_invariants)
        if len(self.titles) > MOVE_TITLE:
            raise NotNative(f"it has more than {MOVE_TITLE} kinds of step", context.program.place)

    def _entry_points(self) -> Iterator[str]:
        head = "def attempt(s: Words, m: Words, out: Words, tags: Words, n: Word, move: Word) -> Word:"
        yield from (*self._f.writer.text(head), "", "")
        yield from (*self._menu.writer.text("def open_moves(m: Words, moves: Words) -> Word:"), "", "")
        yield "def fixed_move(move: Word) -> Word:"
        yield from (f"    return {self._context.table([*self.fixed, 0])}[move]", "", "")
        yield _STEP.format(most=max(1, self.most), fixed=len(self.fixed), shift=MOVE_AT)
        layout = self._context.layout
        records = itertools.pairwise([*layout.process_base, layout.shared])
        sections = [(min(number, MAX_SECTION), range(*ends)) for number, ends in enumerate(records, 1)]
        yield from change_kernel(self._packing, "changed_sections", sections)
        fields = [(owner, name) for owner, record in layout.records.items() for name in record.fields]
        groups = [(number % 63, field_cells(layout, [field])) for number, field in enumerate(fields)]
        yield from change_kernel(self._packing, "changed_fields", groups)

    def _outcome(self, status: str, title: int, changed: frozenset[int], crash: int = 0, choice: Cell = 0) -> None:
        # One epilogue for all steps compiles much sooner, and a walk runs it only once per state.
        writer, probes = self._f.writer, self._context.probes
        first = writer.variable("n") if probes.watched else None
        super()._outcome(status, title, frozenset(range(self._context.layout.cells)), crash)
        if first is not None:
            with writer.nest(f"if n > {first}:"):
                writer.emit(f"tags[{first}] |= urem(m[{probes.path}], 13) << {BRANCHES_AT}")
            writer.emit(f"m[{probes.path}] = 0")

    def _write(self) -> None:
        self._menu.writer.emit("n = 0")
        self._protocol_moves()
        for cluster in self._context.layout.clusters:
            self._cluster_moves(cluster)
        self.most += len(self.fixed)
        self._delivery_moves()
        if self._can_lose():
            with self._open_move("lose"):
                self._losses()
        for fault, semantics in zip(self._context.layout.faults, self._context.system.fault_semantics, strict=True):
            if fault.times:
                crashes = isinstance(fault, CrashLayout)
                titles = [step.title for step, _ in semantics.steps((1, frozenset()))] if crashes else ["partition"]
                heals = f" | m[{fault.side}]" if isinstance(fault, PartitionLayout) else ""
                allowed = [title for title in (*titles[:1], *["heal"] * bool(heals)) if self._is_included(title)]
                if allowed:
                    with self._open_move(allowed[0], f"m[{fault.left}]{heals}"):
                        self._fault(fault, semantics)
        self._f.writer.emit("return n")
        self._menu.writer.emit("return n")

    @contextmanager
    def _moves(self, count: int) -> Iterator[Cell]:
        """Open the branch of `attempt` for the next `count` moves, and yield the index among them."""
        first, self._next = self._next, self._next + count
        with self._f.writer.nest(f"if move < {self._next}:"):
            yield self._f.writer.let(sub("move", first))
            self._f.writer.emit("return n")

    def _offer(self, title: Cell, move: Cell) -> None:
        self._menu.writer.emit(f"moves[n] = {add(multiply(move, 1 << MOVE_AT), title)}")
        self._menu.writer.emit("n += 1")

    @contextmanager
    def _open_move(self, title: str, test: str = "1") -> Iterator[None]:
        """Open the branch for a single move that is offered while `test` holds."""
        with self._menu.writer.nest(f"if {test}:"):
            self._offer(self._title(title), self._next)
        self.most += 1
        with self._moves(1):
            yield

    def _arguments(self, method: MethodShape, choices: Sequence[tuple[Any, ...]], index: Cell) -> list[Cell]:
        return [self._context.lookup(column, index) for column in zip(*self._rows(method, choices), strict=True)]

    def _protocol_moves(self) -> None:
        context = self._context
        for method, function in zip(context.system.shape.actions, context.program.actions, strict=True):
            choices = [step.arguments for step in context.system.protocol_steps if step.name == method.name]
            if choices and self._is_included(method.name):
                name, title = f"own_{method.name}", self._title(method.name)
                self._kernels[name] = lower_protocol_action(context, name, function, self._reps(method))
                self.fixed += [title] * len(choices)
                with self._moves(len(choices)) as index:
                    status = self._f.writer.variable(call(name, "m", *self._arguments(method, choices, index)))
                    self._outcome(status, title, frozenset())

    def _cluster_moves(self, cluster: str) -> None:
        context, writer = self._context, self._f.writer
        numbers = context.numbers[cluster]
        declared = zip(context.system.shape.shapes[cluster].actions, self._class(cluster).actions, strict=True)
        actions = [
            (method, function, choices, self._title(f"{cluster}.{method.name}"))
            for method, function in declared
            if numbers and self._is_included(f"{cluster}.{method.name}") and (choices := argument_tuples(method))
        ]
        titles = [title for _, _, choices, title in actions for _ in choices]
        if not titles:
            return
        # An assumption reads the whole state, so it may enable an action whose process has not changed.
        sections = [0 if context.program.assumptions else _actor(number) for number in numbers]
        owners = [section << MOVE_AT | _actor(n) << ACTOR_AT for section, n in zip(sections, numbers, strict=True)]
        self.fixed += [title | owner for owner in owners for title in titles]
        with self._moves(len(numbers) * len(titles)) as index:
            position, own = writer.let(udiv(index, len(titles))), writer.let(urem(index, len(titles)))
            me = writer.let(context.lookup(numbers, position))
            record = writer.let(context.lookup([context.after + context.layout.base(n) for n in numbers], position))
            with writer.nest(f"if {self._is_up(str(me)) or 1}:"):
                first = 0
                for method, function, choices, title in actions:
                    with writer.nest(f"if {own} < {first + len(choices)}:"):
                        given = self._arguments(method, choices, sub(own, first))
                        kernel = self._action(cluster, method, function)
                        self._outcome(writer.variable(call(kernel.name, "m", record, me, *given)), title, frozenset())
                        writer.emit("return n")
                    first += len(choices)

    def _delivery_moves(self) -> None:
        """Emit a move per channel, slot or message bit, which is offered if there is a message."""
        context, network = self._context, self._context.layout.network
        if not context.layout.envelopes.blocks:
            return
        outer, self._f = self._f, self._menu
        self._deliveries()
        self._f = outer
        if isinstance(network, FifoLayout):
            count, cells = len(network.channels), [channel.first for channel in network.channels]
        else:
            assert isinstance(network, BagLayout | SetLayout)
            store = network.posted
            cells = [] if isinstance(store, BitStore) else [*range(store.first, store.first + store.slots)]
            count = (store.envelopes.universe or 0) if isinstance(store, BitStore) else store.slots
        with self._moves(count) as at:
            code = f"m[{context.lookup(cells, at)}]" if cells or not count else f"{code_table(context)}[{at}]"
            outer.writer.emit(f"n = deliver(s, m, out, tags, n, {code}, {at})")

    def _delivery(self, code: str, at: str) -> None:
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
            actors = [_actor(number) for number in range(len(context.system.refs))]
            sender = context.lookup([each << SENDER_AT for each in actors], source.cell)
            receiver = context.lookup([each << ACTOR_AT for each in actors], target.cell)
            self._offer(add(add(title, sender), receiver), add(at, self._next))

    def _handler_title(self, cluster: str, message: type) -> int:
        """Return the number of the title of a delivery, or -1 if it is never taken."""
        handlers = [each.function for each in self._class(cluster).handlers if each.message.cls is message]
        titles = [f"{cluster}.{function.rpartition('.')[2]}" for function in handlers]
        return self._title(titles[0]) if titles and self._is_included(titles[0]) else -1
