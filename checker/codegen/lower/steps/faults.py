"""The steps of faults: crashes between and within steps, backups and partitions.

A step with sync points has a second kernel, which runs each interrupted variant and drops its unsent messages. It runs
only while a crash is possible.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, nullcontext
from typing import NamedTuple, assert_never

from ....ir.cuts import CutStep
from ....ir.features import hearing_functions
from ....semantics import Kind
from ....semantics.steps import INTERRUPTED
from ....semantics.temporal import TemporalSpecification
from ...interfaces.table_steps import POINT_MASK, SENDS_AT
from ...layout.faults import ByzantineLayout, CrashLayout, FaultLayout, PartitionLayout
from ...layout.pack import Packing
from ..kernel.cells import Cell, add, bit, call, compare, eq, load, logical_or, multiply
from ..kernel.context import Context
from ..methods.hearing import dependable
from ..methods.syncs import MAX_UNSENT
from ..status import CRASH, DISABLED, DISABLED_LATE, DISK_FAULT, DONE, FALLBACK, TRUE
from .actions import MAX_SYNC_POINTS, StepKernel, lower_fault_condition, lower_restart
from .crashes import declaration, emit_backup, emit_crash, has_backup, restart_rows
from .emitter import StepEmitter, cell_range

_VARIANT = 1 << 24
"""The factor that keeps the number of an interrupted variant apart from its call site."""

_OPTIONAL = 1 << 23
"""The bit of a call site that marks an optional step."""


class ProcessStep(NamedTuple):
    """An action or handler of the processes of a cluster.

    `function` is in the program, and `name` is its kernel. `lower` generates that kernel, or that of a cut.
    """

    cluster: str
    function: str
    name: str
    lower: Callable[[str, CutStep | None], StepKernel]


class Interrupted(NamedTuple):
    """The variants of a step under one fault: the kernel, its highest sync point and the arguments of the restart."""

    fault: CrashLayout
    kernel: StepKernel
    points: int
    rows: list[list[int]]

    @property
    def most(self) -> int:
        """The highest number of variants."""
        return self.points * len(self.rows) << (MAX_UNSENT if self.kernel.sends else 0)


class FaultSteps(StepEmitter):
    """Generator of the steps of faults.

    For `isolated`, it records the clusters whose crashes `restarts` follow; the title, fault, process or side, and the
    restart's arguments of all `fault_steps`; and the `interruptions` of each step kernel.
    """

    def __init__(self, context: Context, packing: Packing, step_invariants: int, labelled: bool) -> None:
        super().__init__(context, packing, step_invariants, labelled)
        self._marks_optional = labelled and TemporalSpecification(context.system).has_optional_steps
        self.restarts: set[str] = set()
        self.fault_steps: list[tuple[int, CrashLayout | PartitionLayout, int, Sequence[int]]] = []
        self.interruptions: dict[str, list[Interrupted]] = {}

    def _kernel(self, step: ProcessStep) -> StepKernel:
        """Return the kernel of a step, generating it and its interrupted variants at the first call."""
        if step.name not in self._kernels:
            self._kernels[step.name] = step.lower(step.name, None)
            self.interruptions[step.name] = list(self._lower_interruptions(step))
        return self._kernels[step.name]

    def _lower_interruptions(self, step: ProcessStep) -> Iterator[Interrupted]:
        context, process = self._context, self._class(step.cluster).type
        cuts = {cut.restarts: cut for cut in context.cuts if (cut.process, cut.step) == (process, step.function)}
        if not cuts or not self._is_included(Kind.CRASH.value):
            return
        for fault in context.layout.faults:
            if not isinstance(fault, CrashLayout) or fault.loses_disk or not fault.times:
                continue
            if context.numbers[step.cluster][0] in self._targets(fault):
                cut, name = cuts[not fault.stays_down], f"{'stop' if fault.stays_down else 'cut'}_{step.name}"
                if name not in self._kernels:
                    self._kernels[name] = step.lower(name, cut)
                rows = restart_rows(context, step.cluster, fault)
                yield Interrupted(fault, self._kernels[name], cut.points or MAX_SYNC_POINTS, rows)

    def _entries(self, name: str) -> int:
        """Return the highest number of entries for one call of a step kernel."""
        return 1 + sum(interrupted.most for interrupted in self.interruptions[name])

    def _take(
        self,
        step: ProcessStep,
        me: Cell,
        given: Sequence[Cell],
        title: str,
        choice: Cell = 0,
        record: Cell | None = None,
        is_forged: Cell = 0,
    ) -> None:
        """Emit a step of a process with these further arguments of its kernel, and then its interrupted variants."""
        writer, kernel = self._f.writer, self._kernel(step)
        arguments = ("m", self._record(me, self._context.after) if record is None else record, me, *given)
        status = writer.variable(call(kernel.name, *arguments))
        first = writer.variable("n") if self._marks_optional else ""
        self._outcome(status, self._title(title), self._written(me, kernel), choice=choice)
        if first:
            with writer.nest(f"if n > {first}:"):
                self._mark_if_optional(step, arguments, first, is_forged)
        if not self._is_included(title + INTERRUPTED):
            return
        for interrupted in self.interruptions[step.name]:
            points = load("m", self._context.sync_points)
            is_possible = f"if {points} != 0 and m[{interrupted.fault.left}] != 0:"
            with writer.nest(is_possible), self._if_allowed(interrupted.fault, step.cluster, me):
                self._interrupt(interrupted, me, arguments, self._title(title + INTERRUPTED), choice)

    def _mark_if_optional(self, step: ProcessStep, arguments: Sequence[Cell], entry: str, is_forged: Cell) -> None:
        """Emit a change of an entry's label if its step needs a message that may never arrive, and so is not fair."""
        context, writer, is_optional = self._context, self._f.writer, is_forged
        if step.function in hearing_functions(context.program):
            if (name := f"sure_{step.name}") not in self._kernels:
                context.hearing = dependable
                self._kernels[name], context.hearing = step.lower(name, None), None
            points = writer.variable(load("m", context.sync_points)) if context.cuts else ""
            status = writer.variable(call(name, *arguments))
            if points:
                writer.emit(f"m[{context.sync_points}] = {points}")
            with writer.nest(f"if {status} == {FALLBACK}:"):
                writer.emit("return -1")
            writer.emit(f"copy(at(m, {context.after}), m, {context.layout.cells})")
            writer.emit(f"m[{context.outbox}] = 0")
            is_optional = logical_or(is_forged, eq(status, DISABLED), eq(status, DISABLED_LATE))
        writer.emit(f"tags[LABELS + 2 * {entry}] |= {multiply(is_optional, _OPTIONAL)}")

    def _interrupt(
        self, interrupted: Interrupted, me: Cell, arguments: Sequence[Cell], title: int, choice: Cell
    ) -> None:
        writer, fault, counts = self._f.writer, interrupted.fault, load("m", self._context.sync_points)
        points = writer.variable(f"{counts} & {POINT_MASK}")
        if interrupted.points == MAX_SYNC_POINTS:
            self._defer_unless(compare(points, "<=", MAX_SYNC_POINTS), "a step has too many sync points")
        sync, unsent = writer.fresh("k"), writer.fresh("u")
        with (
            writer.nest(f"for {sync} in range(1, {points} + 1):"),
            self._each_row(interrupted.rows) as (row, cells),
            writer.nest(f"for {unsent} in range(1 << ({counts} >> {SENDS_AT})):"),
        ):
            point = writer.variable(f"{sync} | {unsent} << {SENDS_AT}")
            status = writer.variable(call(interrupted.kernel.name, *arguments, point, *cells))
            with writer.nest(f"if {status} != {DISABLED}:"):
                changed = self._written(me, interrupted.kernel) | self._spend(fault, me)
            number = add(multiply(add(multiply(sync, len(interrupted.rows)), row), 1 << MAX_UNSENT), unsent)
            variant = multiply(number, _VARIANT)
            self._outcome(status, title, changed, CRASH, choice, variant)

    def _defer_unless(self, test: Cell, what: str) -> None:
        """Leave the state to the reference engine unless `test` is true."""
        self._f.fall_back_unless(test, what, status=-1)

    def _record(self, me: Cell, state: int) -> Cell:
        """Build the address of a process's record in the state at an address."""
        return self._context.lookup([state + base for base in self._context.layout.process_base], me)

    def _written(self, me: Cell, kernel: StepKernel) -> frozenset[int]:
        """Return the write set of a process's step. Only walks, which need none, choose the process at run time."""
        if not isinstance(me, int):
            return frozenset()
        return self._changed(self._context.layout.base(me), kernel)

    def _targets(self, fault: CrashLayout) -> list[int]:
        system = self._context.system
        return [system.number(ref) for ref in system.shape.members(declaration(self._context, fault)[1].of)]

    @contextmanager
    def _if_allowed(self, fault: CrashLayout, cluster: str, me: Cell) -> Iterator[None]:
        """Open a branch in which the fault's condition, if any, holds for a process."""
        context, writer, index = self._context, self._f.writer, declaration(self._context, fault)[0]
        function, name = context.program.fault_condition(index, context.class_of(cluster)), f"when{index}_{cluster}"
        if function is None:
            yield
            return
        if name not in self._kernels:
            self._kernels[name] = lower_fault_condition(context, name, function, cluster)
        allows = writer.variable(call(name, "m", self._record(me, 0), me))
        with writer.nest(f"if {allows} > {TRUE}:"):  # The reference engine knows which steps fail with it.
            writer.emit("return -1")
        with writer.nest(f"if {allows}:"):
            yield

    def _spend(self, fault: CrashLayout, me: Cell) -> frozenset[int]:
        """Emit the change of the fault's own state, and return its cells."""
        writer, after = self._f.writer, self._context.after
        writer.emit(f"m[{fault.left + after}] -= 1")
        if fault.stays_down:
            writer.emit(f"m[{fault.down + after}] |= {bit(me)}")
        return cell_range(fault.base, fault.cells)

    def _fault(self, fault: FaultLayout) -> None:
        if not fault.times:
            return
        if isinstance(fault, PartitionLayout):
            self._partitions(fault)
        elif isinstance(fault, CrashLayout):
            if fault.restores:
                self._backups(fault)
            self._crashes(fault)
        elif not isinstance(fault, ByzantineLayout):
            assert_never(fault)

    def _backups(self, fault: CrashLayout) -> None:
        context, writer = self._context, self._f.writer
        if not self._is_included(Kind.BACKUP.value):
            return
        for number in self._targets(fault):
            cluster, base = context.system.refs[number].cluster, context.layout.base(number)
            is_free = f"m[{fault.left}] != 0 and not {has_backup(context, cluster, base)}"
            with writer.nest(f"if {is_free} and {self._is_up(number) or 1}:"):
                copied = emit_backup(writer, context, cluster, context.after + base)
                changed = frozenset(base + offset for offset in copied) | self._spend(fault, number)
                self._outcome(str(DONE), self._title(Kind.BACKUP.value), changed)
            self.most += 1

    def _crashes(self, fault: CrashLayout) -> None:
        context, writer, title = self._context, self._f.writer, declaration(self._context, fault)[1].title
        if not self._is_included(title):
            return
        with nullcontext() if fault.restores else writer.nest(f"if m[{fault.left}] != 0:"):
            for number in self._targets(fault):
                cluster = context.system.refs[number].cluster
                tests = [has_backup(context, cluster, context.layout.base(number))] if fault.restores else []
                is_possible = " and ".join(map(str, (*tests, self._is_up(number) or 1)))
                with writer.nest(f"if {is_possible}:"), self._if_allowed(fault, cluster, number):
                    self._crash(fault, number, title)

    def _crash(self, fault: CrashLayout, number: int, title: str) -> None:
        context, cluster = self._context, self._context.system.refs[number].cluster
        base, rows = context.layout.base(number), restart_rows(context, cluster, fault)
        with self._each_row(rows) as (row, cells):
            reset = emit_crash(self._f.writer, context, cluster, fault, context.after + base)
            changed = frozenset(base + offset for offset in reset)
            if not fault.restores:
                changed |= self._spend(fault, number)
            status, more = (str(DONE), frozenset[int]()) if fault.stays_down else self._restart(number, cells)
            self._outcome(status, self._title(title), changed | more, DISK_FAULT if fault.loses_disk else CRASH, row)
        self.fault_steps += [(self._title(title), fault, number, arguments_row) for arguments_row in rows]
        self.most += len(rows)

    def _restart(self, number: int, arguments: Sequence[Cell]) -> tuple[str, frozenset[int]]:
        """Emit the restart hook after a crash, and return its status and write set."""
        cluster, writer = self._context.system.refs[number].cluster, self._f.writer
        function, name = self._class(cluster).restart, f"restart_{cluster}"
        if function is None:
            return str(DONE), frozenset()
        if name not in self._kernels:
            self._kernels[name] = lower_restart(self._context, name, function, cluster)
            self.restarts.add(cluster)
        base = self._context.layout.base(number)
        status = writer.variable(call(name, "m", self._context.after + base, number, *arguments))
        return status, self._changed(base, self._kernels[name])

    def _partitions(self, fault: PartitionLayout) -> None:
        context, writer, after = self._context, self._f.writer, self._context.after
        semantics = context.system.fault_semantics[context.layout.faults.index(fault)]
        splits = (step.arguments[0] for step, _ in semantics.steps((1, frozenset())))
        sides = [sum(1 << context.system.number(ref) for ref in side) for side in splits]
        changed = cell_range(fault.base, fault.cells)
        with writer.nest(f"if m[{fault.side}] != 0:"):
            if self._is_included("heal"):
                writer.emit(f"m[{fault.side + after}] = 0")
                self._outcome(str(DONE), self._title("heal"), changed)
                self.fault_steps.append((self._title("heal"), fault, 0, ()))
        with writer.otherwise(f"m[{fault.left}] != 0"):
            if self._is_included("partition"):
                for side in sides:
                    writer.emit(f"m[{fault.side + after}] = {side}")
                    writer.emit(f"m[{fault.left + after}] -= 1")
                    self._outcome(str(DONE), self._title("partition"), changed)
                    self.fault_steps.append((self._title("partition"), fault, side, ()))
        self.most += len(sides)
