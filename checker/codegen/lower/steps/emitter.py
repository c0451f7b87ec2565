"""The state and helpers that the generators of all kinds of step share."""

from __future__ import annotations

import itertools
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from typing import Any

from .... import ir
from ....semantics.domains import NamedDomain
from ...layout.faults import stopping_faults
from ...layout.pack import Packing
from ..kernel.cells import Cell, add
from ..kernel.context import Context
from ..kernel.writer import Writer
from ..methods.kernels import new_frame, new_kernel
from ..status import DISABLED
from .actions import StepKernel, lower_assumptions, lower_history
from .outcomes import EpilogueBuilder, SharedEpilogue


class StepEmitter:
    """Writer of the calls of step kernels and of their epilogues.

    `titles` maps the numbers in tags to step names, and `most` bounds the entries of a state. `endings` run after every
    step. The first is `history`, if the model has that kernel.

    If `labelled`, the step of entry `n`, even a pruned one, is identified by two cells at `tags[LABELS + 2 * n]`: a
    call site with the number of any interrupted variant, and the index of the arguments or the code of the message.
    """

    def __init__(self, context: Context, packing: Packing, step_invariants: int, labelled: bool) -> None:
        self._context = context
        self._sites = itertools.count() if labelled else None
        self._network = cell_range(context.layout.network.base, context.layout.network.cells)
        if context.layout.sent is not None:
            self._network |= cell_range(context.layout.sent.base, context.layout.sent.cells)
        self.history = lower_history(context) if context.program.histories else None
        assumed = lower_assumptions(context) if context.program.assumptions else None
        self.endings = [kernel for kernel in (self.history, assumed) if kernel]
        builder = SharedEpilogue if context.packs_parts or context.packs_by_table else EpilogueBuilder
        self._outcomes = builder(context, packing, self.endings, step_invariants > 0)
        self._kernels: dict[str, StepKernel] = {kernel.name: kernel for kernel in self.endings}
        self.titles: list[str] = []
        self.most = 0
        kernel = new_kernel(context, writes=True)
        kernel.writer = Writer("s")  # The prefix avoids clashes with variables hoisted from other kernels.
        self._f = new_frame(kernel, "step")

    def _is_included(self, name: str) -> bool:
        """Return whether the search includes this step. Excluded steps generate no code."""
        return self._context.system.takes(name)

    def _title(self, name: str) -> int:
        if name not in self.titles:
            self.titles.append(name)
        return self.titles.index(name)

    def _outcome(
        self, status: str, title: int, changed: frozenset[int], crash: int = 0, choice: Cell = 0, variant: Cell = 0
    ) -> None:
        """Emit the epilogue call for a step with the write set `changed`."""
        writer = self._f.writer
        outcome = self._outcomes.call(changed, f"s, m, out, tags, n, {status}, {title}, {crash}")
        with writer.nest(f"if {status} != {DISABLED}:"):
            if self._sites:
                writer.emit(f"tags[LABELS + 2 * n] = {add(variant, next(self._sites))}")
                writer.emit(f"tags[LABELS + 2 * n + 1] = {choice}")
            writer.emit(f"n = {outcome}")
            self._return_if_deferred()

    def _return_if_deferred(self) -> None:
        with self._f.writer.nest("if n < 0:"):
            self._f.writer.emit("return -1")

    def _changed(self, first: int, kernel: StepKernel) -> frozenset[int]:
        """Return a kernel's write set: cells of the record at `first`, and of the network."""
        cells = frozenset(first + cell for cell in kernel.cells)
        return cells | self._network if kernel.sends else cells

    def _class(self, cluster: str) -> ir.ProcessClass:
        wanted = (self._context.class_of(cluster),)
        return next(p for p in self._context.program.processes if p.type.classes == wanted)

    def _is_up(self, number: Cell) -> str:
        """Return a test that a process is neither Byzantine nor permanently crashed, or "" if none can be."""
        crashes = [fault for fault in stopping_faults(self._context.layout.faults) if fault.times]
        masks = [*(f"m[{fault.down}]" for fault in crashes), self._context.faulty()]
        return " and ".join(f"not (({mask} >> {number}) & 1)" for mask in masks if mask != 0)

    @contextmanager
    def _each_row(self, rows: Sequence[Sequence[int]]) -> Iterator[tuple[Cell, list[Cell]]]:
        """Open a loop over rows of arguments, unless there is only the empty one. Yield the index and the cells."""
        if len(rows) == 1 and not rows[0]:
            yield 0, []
            return
        position = self._f.writer.fresh("i")
        with self._f.writer.nest(f"for {position} in range({len(rows)}):"):
            yield position, [self._context.lookup(column, position) for column in zip(*rows, strict=True)]


def argument_rows(
    context: Context, parameters: Sequence[NamedDomain], choices: Sequence[tuple[Any, ...]]
) -> list[list[int]]:
    """Return the cells of each argument tuple."""
    reps = [context.reps.of(parameter.domain) for parameter in parameters]
    return [[c for rep, value in zip(reps, row, strict=True) for c in rep.flatten(value)] for row in choices]


def cell_range(first: int, count: int) -> frozenset[int]:
    """Return the addresses of consecutive cells."""
    return frozenset(range(first, first + count))
