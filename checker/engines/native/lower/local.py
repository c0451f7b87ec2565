"""Kernels that run one process in isolation."""

from __future__ import annotations

from collections.abc import Iterator

from .....models.language import Crash, LostDisk
from .... import ir
from .kernel.cells import Cell, call, sub
from .kernel.context import Context
from .kernel.frame import InlineFrame
from .methods.kernels import new_frame, new_kernel, render_kernel
from .operations.messages import decode_endpoints, decode_kind, decode_message
from .status import DISABLED, DONE
from .steps.actions import StepKernel, lower_handler, lower_process_action, lower_restart
from .steps.step import argument_tuples


def local_kernels(context: Context) -> list[str]:
    """Generate `local_move` and the steps that it calls. A process's moves are its actions, then one for each fault."""
    return list(_LocalMoves(context).text())


class _LocalMoves:
    def __init__(self, context: Context) -> None:
        self._context = context
        self._kernels: list[StepKernel] = []
        self._f: InlineFrame = new_frame(new_kernel(context, writes=True), "local_move")
        for cluster, numbers in context.numbers.items():
            if numbers:
                with self._f.writer.nest(f"if {context.is_in(cluster, 'me')}:"):
                    self._cluster(cluster)
        self._f.writer.emit(f"return {DISABLED}")

    def text(self) -> Iterator[str]:
        for kernel in self._kernels:
            yield from kernel.lines
        yield from render_kernel(self._f.kernel, "local_move", ("me", "move", "code"))

    def _call(self, kernel: StepKernel, *arguments: Cell) -> None:
        if kernel not in self._kernels:
            self._kernels.append(kernel)
        self._f.writer.emit(f"return {call(kernel.name, 'm', self._context.after, 'me', *arguments)}")

    def _cluster(self, cluster: str) -> None:
        context, writer = self._context, self._f.writer
        process = next(p for p in context.program.processes if p.type.classes == (context.class_of(cluster),))
        with writer.nest("if move < 0:"):
            self._deliveries(cluster, process)
        first = 0
        for method, function in zip(context.system.shape.shapes[cluster].actions, process.actions, strict=True):
            reps = [context.reps.of(p.domain) for p in method.parameters]
            rows = [
                [cell for rep, value in zip(reps, row, strict=True) for cell in rep.flatten(value)]
                for row in argument_tuples(method)
            ]
            if rows:
                with writer.nest(f"if move < {first + len(rows)}:"):
                    kernel = lower_process_action(context, f"act_{cluster}_{method.name}", function, cluster, reps)
                    self._call(kernel, *(context.lookup(each, sub("move", first)) for each in zip(*rows, strict=True)))
            first += len(rows)
        self._crashes(cluster, process, first)

    def _deliveries(self, cluster: str, process: ir.ProcessClass) -> None:
        context, writer = self._context, self._f.writer
        for kind, payload in enumerate(context.layout.envelopes.messages):
            for handled in [each for each in process.handlers if each.message.cls is payload.cls][:1]:
                with writer.nest(f"if {decode_kind(context, 'code')} == {kind}:"):
                    source, _ = decode_endpoints(self._f, "code")
                    kernel = lower_handler(context, f"on{kind}_{cluster}", cluster, handled, kind)
                    self._call(kernel, source.cell, *decode_message(self._f, "code", kind).cells, 0, 0)
        writer.emit(f"return {DISABLED}")

    def _crashes(self, cluster: str, process: ir.ProcessClass, first: int) -> None:
        """Emit a move for each fault that can crash the cluster's processes."""
        context, writer = self._context, self._f.writer
        shape, member = context.system.shape.shapes[cluster], context.system.refs[context.numbers[cluster][0]]
        restart = None
        for number, fault in enumerate(type(context.system.protocol).faults, first):
            if not isinstance(fault, Crash) or member not in context.system.shape.members(fault.of):
                continue
            with writer.nest(f"if move == {number}:"):
                lost = shape.lost(isinstance(fault, LostDisk))
                for field, initial, is_lost in zip(shape.fields, shape.initial, lost, strict=True):
                    offset, rep = context.layout.field(cluster, field.name)
                    for n, cell in enumerate(rep.flatten(initial) if is_lost else ()):
                        writer.emit(f"m[{context.after + offset + n}] = {cell}")
                if process.restart and not fault.stays_down:
                    restart = restart or lower_restart(context, f"restart_{cluster}", process.restart, cluster)
                    self._call(restart)
                else:
                    writer.emit(f"return {DONE}")
