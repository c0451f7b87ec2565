"""Kernels that run one process in isolation, for the analysis that precedes a search of an unbounded network."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from .....models.semantics import System
from .... import ir
from ..contract import MAX_SENT
from ..layout.state import StateLayout
from .kernel.cells import Cell, call, sub
from .kernel.context import Context
from .kernel.frame import InlineFrame
from .methods.kernels import new_frame, new_kernel, render_kernel
from .operations.messages import decode_endpoints, decode_kind, decode_message
from .status import DISABLED, DONE
from .steps.actions import StepKernel, lower_handler, lower_process_action, lower_restart
from .steps.network import outbox_kernels
from .steps.step import argument_tuples


@dataclass(frozen=True)
class LocalCode:
    """The source of `local_move`, with its constants and tables. `moves` counts each cluster's actions and crashes."""

    layout: StateLayout
    text: str
    constants: dict[str, int]
    tables: dict[str, tuple[int, ...]]
    moves: dict[str, int]
    scratch: int


def lower_processes(program: ir.Program, system: System) -> LocalCode:
    """Generate `local_move`, as `contract` declares it. Raises: the model error `NotNative` or `NoLayout`."""
    # In isolation a process reaches states in which steps overshoot their bounds further than in any execution.
    layout = StateLayout(system, program, slots=1, spare=2)
    layout.envelopes.require_codes()
    context = Context(program, system, layout, compact=True)
    builder = _LocalMoves(context)
    sent = context.probes.samples
    lines = [*builder.text(), *outbox_kernels(context, sent)]
    constants = {"LOCAL_FIELDS": context.after, "LOCAL_OUTBOX": context.outbox, "LOCAL_SENT": sent}
    return LocalCode(layout, "\n".join(lines), constants, context.tables, builder.moves, sent + 1 + MAX_SENT)


class _LocalMoves:
    def __init__(self, context: Context) -> None:
        self._context = context
        self._kernels: list[StepKernel] = []
        self._f: InlineFrame = new_frame(new_kernel(context, writes=True), "local_move")
        self.moves: dict[str, int] = {}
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
        self.moves[cluster] = self._crashes(cluster, process, first)

    def _deliveries(self, cluster: str, process: ir.ProcessClass) -> None:
        context, writer = self._context, self._f.writer
        for kind, payload in enumerate(context.layout.envelopes.messages):
            for handled in [each for each in process.handlers if each.message.cls is payload.cls][:1]:
                with writer.nest(f"if {decode_kind(context, 'code')} == {kind}:"):
                    source, _ = decode_endpoints(self._f, "code")
                    kernel = lower_handler(context, f"on{kind}_{cluster}", cluster, handled, kind)
                    self._call(kernel, source.cell, *decode_message(self._f, "code", kind).cells, 0, 0)
        writer.emit(f"return {DISABLED}")

    def _crashes(self, cluster: str, process: ir.ProcessClass, move: int) -> int:
        """Emit a move for each way in which the cluster's processes can crash, and return the next move's number."""
        context, writer = self._context, self._f.writer
        shape = context.system.shape.shapes[cluster]
        changes = [change for fault in context.system.fault_semantics for _, change in fault.steps(fault.fresh())]
        ways = sorted({(c.loses_disk, c.restarts) for c in changes if c.crashed and c.crashed.cluster == cluster})
        restart = lower_restart(context, f"restart_{cluster}", process.restart, cluster) if process.restart else None
        for number, (loses_disk, restarts) in enumerate(ways, move):
            with writer.nest(f"if move == {number}:"):
                for field, initial, lost in zip(shape.fields, shape.initial, shape.lost(loses_disk), strict=True):
                    offset, rep = context.layout.field(cluster, field.name)
                    for n, cell in enumerate(rep.flatten(initial) if lost else ()):
                        writer.emit(f"m[{context.after + offset + n}] = {cell}")
                if restart and restarts:
                    self._call(restart)
                else:
                    writer.emit(f"return {DONE}")
        return move + len(ways)
