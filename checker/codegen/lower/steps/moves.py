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
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import contextmanager, nullcontext
from functools import partial
from itertools import accumulate
from typing import Any

from .....models.semantics import Kind
from .....models.semantics.shape import MethodShape
from .... import ir
from ....ir.actors import Contact, Participants
from ....ir.changes import changed_functions
from ....ir.shared_guards import find_shared_guards
from ...interfaces.packed_steps import (
    ACTOR_AT,
    BRANCHES_AT,
    CHAINED_TITLES,
    CUT,
    DELIVERY,
    FIXED_MOVES,
    LARGEST_GROUP,
    LUCK_AT,
    MAX_SECTION,
    MOVE_AT,
    MOVE_NUMBER,
    MOVE_TITLE,
    NAME_AT,
    NAME_BITS,
    SAME,
    SENDER_AT,
    SHUFFLED_MOVES,
    TITLE_BITS,
)
from ...layout.actors import ActorLayout, process_actor
from ...layout.faults import CrashLayout, FaultLayout, PartitionLayout
from ...layout.network import BagLayout, BitStore, FifoLayout, PooledFifoLayout, SetLayout, SlotStore
from ...layout.pack import Packing
from ..changes import change_kernel
from ..digests import FIELD_BITS, digest_kernel
from ..errors import NotNative
from ..kernel.cells import Cell, add, bit, bit_and, call, multiply, sub, udiv, urem
from ..kernel.context import Context
from ..kernel.probes import Probes
from ..methods.kernels import new_frame, new_kernel
from ..operations.messages import block_codes, code_table, decode_endpoints, decode_kind, decode_message
from ..parts import ALL_PARTS
from ..payload_filter import reserve_filter
from ..signals import signal_kernels
from ..status import DISABLED
from ..unpacking import reserve_held_state
from .actions import lower_protocol_action, lower_shared_guards
from .candidates import (
    MAX_ALTERNATIVES,
    MIN_ALTERNATIVES,
    STRIDE_AT,
    candidate_kernels,
    lower_candidate,
    reserve_candidates,
)
from .crashes import declaration
from .draws import draw_arguments
from .emitter import argument_rows
from .member_moves import (
    CONTACTS,
    MAX_OPEN_MOVES,
    NOBODY,
    DrawingAction,
    DrawnLists,
    group_choices,
    list_varying,
    mask_quorums,
)
from .outcomes import SharedEpilogue
from .step import StepBuilder, argument_tuples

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


def _list_drawing_actions(context: Context, actors: ActorLayout) -> Iterator[tuple[str, DrawingAction]]:
    for method, function in zip(context.system.shape.actions, context.program.actions, strict=True):
        if method.draws and function in actors.found.actions and context.system.takes(method.name):
            action = DrawingAction(context, actors, function, method)
            if action.moves <= MAX_OPEN_MOVES:
                yield method.name, action


class MoveBuilder(StepBuilder):
    """Generator of the walk kernels in `packed_steps`, and of a `step` that attempts every move.

    `fixed` lists each action's title and section, as `fixed_move` returns them. If it `shuffles`, `attempt` takes a
    random number from bit `LUCK_AT` of the move, or zero for all alternatives in order.
    """

    _outcomes: SharedEpilogue

    def __init__(self, context: Context, packing: Packing, step_invariants: int) -> None:
        self.fixed: list[int] = []
        self._groups_arguments = context.system.shape.hears or bool(context.layout.envelopes.forgers)
        self.actors = ActorLayout(context.program, context.layout)
        self.shuffles = self._groups_arguments or context.system.shape.draws or bool(self.actors.found.actions)
        self._packing = packing
        # A step that is disabled in the end may still have variants that a crash interrupts.
        self._turns = reserve_candidates(context) if self._groups_arguments and not context.cuts else 0
        reserve_filter(context)
        reserve_held_state(context, packing)
        self._sleepers = context.probes.fresh  # The probes move behind this cell.
        context.probes = Probes(self._sleepers + 1)
        self._drawing = dict(_list_drawing_actions(context, self.actors))
        self._lists = DrawnLists(context, [draw for action in self._drawing.values() for draw in action.draws])
        self._contacts: dict[int, int] = {}
        self._earlier: dict[int, int] = {}
        """For the title of each action with open moves, the number of fixed moves that come before it."""
        self._menu = new_frame(new_kernel(context, writes=True), "open_moves")
        self._next = 0
        self._section = 0
        self._chained = 0
        self._guards: list[ir.Function] = []
        """The context knows statements by their identity, so these must outlive the lowering."""
        changed = ir.walk(*changed_functions(context.program))
        context.probes.watched = {id(branch.test) for branch in changed if isinstance(branch, ir.If | ir.Conditional)}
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
        yield from change_kernel(self._packing, "changed_sections", sections)
        groups = [(number % FIELD_BITS, field.cells) for number, field in enumerate(fields)]
        yield from change_kernel(self._packing, "changed_fields", groups)
        yield digest_kernel(self._context, self._packing, fields)
        yield from signal_kernels(self.actors, self._packing)

    def _outcome(
        self, status: str, title: int, changed: frozenset[int], crash: int = 0, choice: Cell = 0, variant: Cell = 0
    ) -> None:
        writer, probes = self._f.writer, self._context.probes
        first = writer.variable("n") if probes.watched else None
        super()._outcome(status, title, changed, crash)
        if first is not None:
            with writer.nest(f"if n > {first}:"):
                writer.emit(f"tags[{first}] |= urem(m[{probes.path}], 13) << {BRANCHES_AT}")
            writer.emit(f"m[{probes.path}] = 0")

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

    def _fault_move(self, titles: Sequence[str], test: str, emit: Callable[[], None]) -> None:
        if title := next(filter(self._is_included, titles), None):
            with self._open_move(title, test):
                emit()

    @contextmanager
    def _each_choice(self, count: Cell, row: Cell = 0) -> Iterator[Cell]:
        """Open a loop that, with luck, has a random start and stride, and ends the move once a step makes progress.

        With a `row`, it skips the alternatives that are no candidates.
        """
        writer = self._f.writer
        first = writer.fresh("first")
        # An odd stride visits every index below a power of two.
        size = writer.let(1 << (count - 1).bit_length() if isinstance(count, int) else bit(sub(64, call("clz", count))))
        with self._each_turn(size, row) as turn:
            index = writer.variable(bit_and(f"(luck + {turn} * (luck >> {STRIDE_AT} | 1))", sub(size, 1)))
            with writer.nest(f"if {index} < {count}:"):
                writer.set(first, "n")
                yield index
                with writer.nest(f"if luck != 0 and n > {first} and tags[{first}] & {SAME | CUT} == 0:"):
                    writer.emit("return n")

    @contextmanager
    def _each_turn(self, size: Cell, row: Cell) -> Iterator[str]:
        writer, index = self._f.writer, self._f.writer.fresh("i")
        with writer.nest(f"for {index} in range({call('order_turns', 'm', row, 'luck', size) if row else size}):"):
            if not row:
                yield index
                return
            left = writer.variable(f"m[{self._turns} + {index}]")
            with writer.nest(f"while {left} != 0:"):
                turn = writer.variable(f"{index} << 6 | ctz({left})")
                writer.emit(f"{left} &= wrap({left} - 1)")
                yield turn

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

    def _forged_candidates(self, route: Cell, most: int, count: Cell, code_at: Callable[[Cell], Cell]) -> Cell:
        context, writer, routes = self._context, self._f.writer, self._forged_routes()
        if not self._turns or most < MIN_ALTERNATIVES:
            return 0
        refs, layout = context.system.refs, context.layout
        source, me, kind = (writer.let(context.lookup(column, route)) for column in zip(*routes, strict=True))
        record = writer.let(context.lookup([context.after + base for base in layout.process_base], me))

        def status(index: str) -> Cell:
            code, result = writer.let(code_at(index)), writer.variable(0)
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

    def _move_count(self, method: MethodShape, choices: Sequence[tuple[Any, ...]]) -> int:
        return 1 if self._groups_arguments or method.draws else len(choices)

    @contextmanager
    def _arguments(
        self,
        owner: str,
        method: MethodShape,
        choices: Sequence[tuple[Any, ...]],
        move: Cell,
        record: Cell,
        row: Cell = 0,
    ) -> Iterator[tuple[list[Cell], int]]:
        """Yield the cells of the arguments for an action's move with this index, and the most choices in a state.

        They are in a loop if the move stands for several.
        """
        if method.draws:
            drawn = draw_arguments(self._f, owner, method, record, on_fallback=-1)
            with self._each_choice(drawn.length) as index:
                yield drawn.at(index), drawn.most
            return
        rows = argument_rows(self._context, method.parameters, choices)
        is_grouped = len(rows) > self._move_count(method, choices)
        with self._each_choice(len(rows), row) if is_grouped else nullcontext(move) as index:
            yield [self._context.lookup(column, index) for column in zip(*rows, strict=True)], len(rows)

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

    def _protocol_moves(self) -> None:
        context = self._context
        for method, function in zip(context.system.shape.actions, context.program.actions, strict=True):
            choices = [step.arguments for step in context.system.listed_steps.get(method.name, ())]
            if not ((choices or method.draws) and self._is_included(method.name)):
                continue
            name, title = f"own_{method.name}", self._title(method.name)
            self._kernels[name] = lower_protocol_action(context, name, function, self._reps(method))
            participants = self.actors.found.actions.get(function, NOBODY)
            drawing = self._drawing.get(method.name)
            if participants.contact in CONTACTS and not (drawing and drawing.takes_message):
                self._contacts[title] = CONTACTS[participants.contact]
            if participants.contact is not Contact.EVENT:
                self._chained |= 1 << title % TITLE_BITS
            if drawing:
                self._earlier[title] = len(self.fixed)
            elif self.actors.found.actions and not method.draws:
                self._member_moves(method, function, choices, participants)
            else:
                count, record = self._move_count(method, choices), context.after + context.layout.shared
                self.fixed += [title | self._section << MOVE_AT] * count
                with self._moves(count) as index, self._arguments("", method, choices, index, record) as (given, most):
                    self._take_own(method, function, given)
                self.most += most

    def _take_own(self, method: MethodShape, function: str, arguments: Sequence[Cell]) -> None:
        """Emit a step of one of the protocol's actions. With luck, it waits while a member of its quorum sleeps."""
        parameters = self._context.program.functions[function].parameters
        quorum = mask_quorums(self.actors, parameters, arguments, self._reps(method))
        is_awake = f"luck == 0 or {quorum} & m[{self._sleepers}] == 0"
        with self._f.writer.nest(f"if {is_awake}:") if self.shuffles and quorum != 0 else nullcontext():
            status = self._f.writer.variable(call(f"own_{method.name}", "m", *arguments))
            self._outcome(status, self._title(method.name), frozenset())

    def _member_moves(
        self, method: MethodShape, function: str, choices: Sequence[tuple[Any, ...]], participants: Participants
    ) -> None:
        """Emit a fixed move for the choices of each actor and peer."""
        context, writer = self._context, self._f.writer
        groups = group_choices(self.actors, participants, method, choices)
        # Nothing tells when such a move is enabled again, so its section only makes it quicker to draw.
        section = 0 if context.system.refs else min(self._section + bool(self.fixed), MAX_SECTION)
        self._section = section
        self.fixed += [self._title(method.name) | actors | section << MOVE_AT for actors in groups]
        self.most += len(choices)
        columns = list(zip(*argument_rows(context, method.parameters, choices), strict=True))
        order = [index for group in groups.values() for index in group]
        with self._moves(len(groups)) as move:
            if len(groups) == len(choices):
                self._take_own(method, function, [context.lookup(column, move) for column in columns])
                return
            sizes = list(map(len, groups.values()))
            first = writer.let(context.lookup([0, *accumulate(sizes)], move))
            count = writer.variable(f"{context.lookup(sizes, move)} if luck else {len(choices)} * ({move} == 0)")
            varying = list_varying(method, choices, groups.values())
            with writer.nest("if luck:"):
                sample = writer.let(context.lookup([group[0] for group in groups.values()], move))
                self._test_shared_guards(method, function, varying, [context.lookup(own, sample) for own in columns])
            with self._each_choice(count) as position:
                index = writer.variable(f"{context.lookup(order, add(first, position))} if luck else {position}")
                self._take_own(method, function, [context.lookup(column, index) for column in columns])

    def _test_shared_guards(
        self, method: MethodShape, function: str, varying: Collection[str], arguments: Sequence[Cell]
    ) -> None:
        """End a move if the guards that do not depend on the `varying` arguments disable it."""
        guards = find_shared_guards(self._context.program, function, varying)
        if guards is None:
            return
        name = f"may_own_{method.name}"
        self._guards.append(guards)
        self._kernels[name] = lower_shared_guards(self._context, name, guards, self._reps(method))
        with self._f.writer.nest(f"if {call(name, 'm', *arguments)} == {DISABLED}:"):
            self._f.writer.emit("return n")

    def _drawing_moves(self) -> None:
        """Emit the open moves of the actions that draw arguments."""
        if not self._drawing:
            return
        writer, menu, failed = self._f.writer, self._menu.writer, f"m[{self._lists.failed}]"
        self._lists.write(self._menu)
        with menu.nest(f"if {failed}:"):
            self._offer(self._title(next(iter(self._drawing))), self._next)
            menu.emit("return n")
        with writer.nest(f"if {failed}:"):
            writer.emit("return -1")
        for name, action in self._drawing.items():
            action.each_move(self._menu, self._lists, self._title(name), self._offer_next)
            with self._moves(max(1, action.moves)) as move, writer.nest(f"if luck or {move} == 0:"):
                count, arguments_at = action.choose(self._f, self._lists, move)
                if action.varying:
                    with writer.nest(f"if luck and {count} > 1:"):
                        self._test_shared_guards(action.method, action.function, action.varying, arguments_at(0))
                with self._each_choice(count) as index:
                    self._take_own(action.method, action.function, arguments_at(index))
            self.most += max(1, action.moves, action.entries)

    def _offer_next(self, description: Cell, index: Cell) -> None:
        """Offer one of the moves whose branch comes next."""
        self._offer(description, add(index, self._next))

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
            cells = [*range(store.first, store.first + store.slots)]
        elif isinstance(store, FifoLayout):
            cells = [channel.first for channel in store.channels]
        count = len(context.tables[table]) if table else len(cells)
        with self._moves(count) as at:
            code = f"{table}[{at}]" if table and count else f"m[{context.lookup(cells, at)}]"
            self._f.writer.emit(f"n = deliver(s, m, out, tags, n, {code}, {at})")

    def _forged_moves(self) -> None:
        """Emit a move per forged route. A Byzantine process never sleeps, so the receiver counts as the sender."""
        routes, refs = self._forged_routes(), self._context.system.refs
        if not routes:
            return
        titles = [self._title(self.handlers[kind, refs[target].cluster][1]) for _, target, kind in routes]
        ends = [process_actor(target) << SENDER_AT | process_actor(target) << ACTOR_AT for _, target, _ in routes]
        with self._in_menu(), self._each_forged_route() as route:
            self._offer(self._context.lookup([*map(operator.or_, titles, ends)], route), add(route, self._next))
        with self._moves(len(routes)) as index:
            self._forge(index)

    @contextmanager
    def _in_menu(self) -> Iterator[None]:
        """Redirect output to `open_moves`."""
        outer, self._f = self._f, self._menu
        yield
        self._f = outer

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
            actors = [process_actor(number) for number in range(len(context.system.refs))]
            sender = context.lookup([actor << SENDER_AT for actor in actors], source.cell)
            receiver = context.lookup([actor << ACTOR_AT for actor in actors], target.cell)
            name = writer.variable(f"(lshr(mul({code}, {_SPREAD}), {64 - NAME_BITS}) or 1) << {NAME_AT}")
            self._offer(add(add(add(title, sender), receiver), name), add(at, self._next))

    def _handler_title(self, cluster: str, message: type) -> int:
        """Return the number of the title of a delivery, or -1 if it is never taken."""
        handlers = [handler.function for handler in self._class(cluster).handlers if handler.message.cls is message]
        titles = [f"{cluster}.{function.rpartition('.')[2]}" for function in handlers]
        return self._title(titles[0]) if titles and self._is_included(titles[0]) else -1
