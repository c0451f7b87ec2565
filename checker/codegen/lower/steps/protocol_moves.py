"""The moves of the actions that belong to the protocol and not to a process."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from contextlib import nullcontext
from itertools import accumulate
from typing import Any

from .... import ir
from ....ir.actors import Contact, Participants
from ....ir.shared_guards import find_shared_guards
from ....semantics.shape import MethodShape
from ...interfaces.packed_steps import (
    MAX_SECTION,
    MOVE_AT,
    TITLE_BITS,
)
from ...layout.pack import Packing
from ..actors import ActorLayout
from ..kernel.cells import Cell, add, call
from ..kernel.context import Context
from ..status import DISABLED
from .actions import lower_protocol_action, lower_shared_guards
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
from .move_emitter import MoveEmitter


def _list_drawing_actions(context: Context, actors: ActorLayout) -> Iterator[tuple[str, DrawingAction]]:
    for method, function in zip(context.system.shape.actions, context.program.actions, strict=True):
        if method.draws and function in actors.found.actions and context.system.takes(method.name):
            action = DrawingAction(context, actors, function, method)
            if action.moves <= MAX_OPEN_MOVES:
                yield method.name, action


class ProtocolMoves(MoveEmitter):
    """Writer of those moves. If members act in the model, they are the ones that `member_moves` describes."""

    def __init__(self, context: Context, packing: Packing, step_invariants: int) -> None:
        self.actors = ActorLayout(context.program, context.layout)
        self._sleepers = context.reserve(1)
        self._drawing = dict(_list_drawing_actions(context, self.actors))
        self._lists = DrawnLists(context, [draw for action in self._drawing.values() for draw in action.draws])
        self._contacts: dict[int, int] = {}
        self._earlier: dict[int, int] = {}
        """For the title of each action with open moves, the number of fixed moves that come before it."""
        self._section = 0
        self._chained = 0
        self._guards: list[ir.Function] = []
        """The context knows statements by their identity, so these must outlive the lowering."""
        super().__init__(context, packing, step_invariants)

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
            elif self.actors.members and not method.draws:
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
        with self._f.writer.nest(f"if {is_awake}:") if quorum != 0 else nullcontext():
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
