"""The state and helpers that the generators of all kinds of move share. `moves` describes the result."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import contextmanager, nullcontext
from typing import Any

from .... import ir
from ....ir.actors import find_actors
from ....ir.changes import changed_functions
from ....semantics.shape import MethodShape
from ...interfaces.packed_steps import (
    BRANCHES_AT,
    CUT,
    MOVE_AT,
    SAME,
)
from ...layout.pack import Packing
from ..kernel.cells import Cell, add, bit, bit_and, call, multiply, sub
from ..kernel.context import Context
from ..methods.kernels import new_frame, new_kernel
from .candidates import (
    STRIDE_AT,
    reserve_candidates,
)
from .draws import draw_arguments
from .emitter import argument_rows
from .outcomes import SharedEpilogue
from .step import StepBuilder


class MoveEmitter(StepBuilder):
    """Writer of the branches of `attempt`, and of the lines of `open_moves` in a second frame, the menu.

    `fixed` lists each action's title and section, as `fixed_move` returns them. If it `shuffles`, `attempt` takes a
    random number from bit `LUCK_AT` of the move, or zero for all alternatives in order.
    """

    _outcomes: SharedEpilogue

    def __init__(self, context: Context, packing: Packing, step_invariants: int) -> None:
        self.fixed: list[int] = []
        self._groups_arguments = context.system.shape.hears or bool(context.layout.envelopes.forgers)
        has_members = bool(find_actors(context.program).groups)
        self.shuffles = self._groups_arguments or context.system.shape.draws or has_members
        # A step that is disabled in the end may still have variants that a crash interrupts.
        self._turns = reserve_candidates(context) if self._groups_arguments and not context.cuts else 0
        self._menu = new_frame(new_kernel(context, writes=True), "open_moves")
        self._next = 0
        changed = ir.walk(*changed_functions(context.program))
        context.probes.watched = {id(branch.test) for branch in changed if isinstance(branch, ir.If | ir.Conditional)}
        super().__init__(context, packing, step_invariants)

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
