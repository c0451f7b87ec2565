"""Kernels that run one process in isolation."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from functools import partial
from itertools import groupby
from typing import Any

from ... import ir
from ...core.reduction.local_moves import FaultMove, fault_moves, interrupts
from ...semantics.domains import NamedDomain
from ..interfaces import table_steps
from ..layout.faults import CrashLayout
from .kernel.cells import Cell, call, eq, sub
from .kernel.context import Context
from .kernel.frame import InlineFrame
from .methods.kernels import new_frame, new_kernel
from .operations.codes import decode_endpoints, decode_kind, decode_message, read_code
from .status import DISABLED, DONE, FALLBACK
from .steps.actions import MAX_SYNC_POINTS, StepKernel, lower_handler, lower_process_action, lower_restart
from .steps.crashes import emit_backup, emit_crash, has_backup
from .steps.emitter import argument_rows
from .steps.step import argument_tuples


def local_kernels(context: Context, notes: int) -> list[str]:
    """Generate `local_move` and the steps that it calls. A process's moves are its actions, then its `fault_moves`."""
    return list(_LocalMoves(context, notes).text())


class _LocalMoves:
    def __init__(self, context: Context, notes: int) -> None:
        self._context = context
        self._point, self._crash = f"m[{notes + table_steps.POINT}]", f"m[{notes + table_steps.CRASH}]"
        self._kernels: list[StepKernel] = []
        self._f: InlineFrame = new_frame(new_kernel(context, writes=True), "local_move")
        for note, is_used in ((table_steps.ASKED, context.system.shape.hears), (table_steps.POINTS, context.cuts)):
            if is_used:
                self._f.writer.emit(f"m[{notes + note}] = 0")
        for cluster, numbers in context.numbers.items():
            if numbers:
                with self._f.writer.nest(f"if {context.is_in(cluster, 'me')}:"):
                    self._cluster(cluster)
        self._f.writer.emit(f"return {DISABLED}")

    def text(self) -> Iterator[str]:
        for kernel in self._kernels:
            yield from kernel.lines
        yield from self._f.writer.text("def local_move(m: Words, me: Word, move: Word, code: Words) -> Word:")

    def _call(self, kernel: StepKernel, *arguments: Cell) -> None:
        if kernel not in self._kernels:
            self._kernels.append(kernel)
        self._f.writer.emit(f"return {call(kernel.name, 'm', self._context.after, 'me', *arguments)}")

    def _choose(self, parameters: Sequence[NamedDomain], choices: Sequence[tuple[Any, ...]], index: Cell) -> list[Cell]:
        """Build the cells of the arguments at an index."""
        rows = argument_rows(self._context, parameters, choices)
        return [self._context.lookup(column, index) for column in zip(*rows, strict=True)]

    def _cluster(self, cluster: str) -> None:
        context, writer = self._context, self._f.writer
        process = next(p for p in context.program.processes if p.type.classes == (context.class_of(cluster),))
        with writer.nest("if move < 0:"):
            self._deliveries(cluster, process)
        first = 0
        for method, function in zip(context.system.shape.shapes[cluster].actions, process.actions, strict=True):
            reps = [context.reps.of(p.domain) for p in method.parameters]
            choices = argument_tuples(method, context.program.functions[function].place)
            if choices:
                with writer.nest(f"if move < {first + len(choices)}:"):
                    lower = partial(lower_process_action, context, function=function, cluster=cluster, reps=reps)
                    arguments = self._choose(method.parameters, choices, sub("move", first))
                    self._step(process, cluster, function, f"act_{cluster}_{method.name}", lower, arguments)
            first += len(choices)
        self._crashes(cluster, process)

    def _deliveries(self, cluster: str, process: ir.ProcessClass) -> None:
        context, writer = self._context, self._f.writer
        code = read_code(self._f, 0, pointer="code")
        for kind, payload in enumerate(context.layout.envelopes.messages):
            handled = next((handler for handler in process.handlers if handler.message.cls is payload.cls), None)
            if handled is not None:
                with writer.nest(f"if {decode_kind(context, code)} == {kind}:"):
                    source, _ = decode_endpoints(self._f, code)
                    lower = partial(lower_handler, context, cluster=cluster, handled=handled, kind=kind)
                    arguments = source.cell, *decode_message(self._f, code, kind).cells, 0, 0
                    self._step(process, cluster, handled.function, f"on{kind}_{cluster}", lower, arguments)
        writer.emit(f"return {DISABLED}")

    def _step(
        self,
        process: ir.ProcessClass,
        cluster: str,
        function: str,
        name: str,
        lower: Callable[..., StepKernel],
        arguments: Sequence[Cell],
    ) -> None:
        """Emit the call of an action or handler, or of the variant that the notes ask for."""
        context, writer = self._context, self._f.writer
        cuts = {cut.restarts: cut for cut in context.cuts if (cut.process, cut.step) == (process.type, function)}
        kernels: dict[bool, StepKernel] = {}
        if cuts:
            for first, moves in self._faults(cluster):
                if interrupts(context.system, moves[0]):
                    cut = cuts[restarts := moves[0].change.restarts]
                    kernels[restarts] = kernels.get(restarts) or lower(
                        f"{'cut' if restarts else 'stop'}_{name}", cut=cut
                    )
                    with writer.nest(f"if {self._point} != 0 and {self._crash} < {first + len(moves)}:"):
                        if cut.points is None:
                            with writer.nest(f"if {self._point} & {table_steps.POINT_MASK} > {MAX_SYNC_POINTS}:"):
                                writer.emit(f"return {FALLBACK}")
                        chosen = self._restart_arguments(cluster, moves, sub(self._crash, first))
                        self._call(kernels[restarts], *arguments, self._point, *chosen)
        self._call(lower(name), *arguments)

    def _faults(self, cluster: str) -> Iterator[tuple[int, list[FaultMove]]]:
        """Yield each run of a process's fault moves that differ only in their arguments, with the first's number."""
        system = self._context.system
        first = sum(len(argument_tuples(method)) for method in system.shape.shapes[cluster].actions)
        moves = fault_moves(system, system.refs[self._context.numbers[cluster][0]])
        for _, run in groupby(moves, key=lambda move: (move.fault, move.step.kind)):
            yield first, (own := list(run))
            first += len(own)

    def _restart_arguments(self, cluster: str, moves: Sequence[FaultMove], index: Cell) -> list[Cell]:
        parameters = self._context.system.shape.shapes[cluster].restart_parameters if moves[0].change.restarts else ()
        return self._choose(parameters, [move.step.arguments for move in moves], index)

    def _crashes(self, cluster: str, process: ir.ProcessClass) -> None:
        context, writer = self._context, self._f.writer
        restart = None
        for first, moves in self._faults(cluster):
            with writer.nest(f"if move < {first + len(moves)}:"):
                self._change_fields(cluster, moves[0])
                if process.restart and moves[0].change.restarts:
                    restart = restart or lower_restart(context, f"restart_{cluster}", process.restart, cluster)
                    self._call(restart, *self._restart_arguments(cluster, moves, sub("move", first)))
                else:
                    writer.emit(f"return {DONE}")

    def _change_fields(self, cluster: str, move: FaultMove) -> None:
        """Emit what a fault does to the fields before any restart."""
        context, writer, fault = self._context, self._f.writer, self._context.layout.faults[move.fault]
        assert isinstance(fault, CrashLayout)
        if fault.restores:
            writer.stop_unless(eq(has_backup(context, cluster, context.after), int(move.change.restores)), DISABLED)
        if move.change.backs_up:
            emit_backup(writer, context, cluster, context.after)
        else:
            emit_crash(writer, context, cluster, fault, context.after)
