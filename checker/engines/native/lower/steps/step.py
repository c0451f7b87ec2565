"""The `step` kernel, which computes all successors of a state in reference-engine order."""

from __future__ import annotations

import itertools
from collections.abc import Iterator, Sequence
from typing import Any

from ......models.language import Ref
from ......models.semantics.faults import FaultSemantics
from ......models.semantics.shape import MethodShape
from ......models.semantics.steps import DUPLICATE
from ..... import ir
from ...layout.faults import CrashLayout, PartitionLayout
from ...layout.network import BagLayout, FifoLayout, SetLayout, SlotStore
from ...layout.pack import Packing
from ...layout.reps import CELL_BITS, Rep
from ..kernel.cells import Cell, add, bit_and, call, load, sub
from ..kernel.context import Context
from ..kernel.values import Flat
from ..kernel.writer import Writer
from ..methods.kernels import new_frame, new_kernel
from ..operations.messages import code_table, decode_endpoints, decode_kind, decode_message
from ..status import DISABLED, DONE
from .actions import (
    StepKernel,
    lower_assumptions,
    lower_handler,
    lower_history,
    lower_process_action,
    lower_protocol_action,
    lower_restart,
    specialise_action,
)
from .guards import GuardHoister, pure_prefix
from .outcomes import EpilogueBuilder

MAX_SPECIALISATIONS = 256
"""Maximum number of protocol action instances for which kernels are specialised."""

MAX_SPECIALISED_LINES = 200
"""Maximum length of a specialised kernel. Longer ones compile slowly and are barely faster than a generic one."""


class StepBuilder:
    """Generator of `step(s, m, out, tags)` and its helper kernels.

    `titles` maps the numbers in tags to step names. `history` is the history kernel, if the model has one.

    For `isolated`, which calls the same kernels, it records `endings`, which run after every step; the cells of each
    action kernel's `arguments`; the clusters whose crashes `restarts` follow; the kernel, title and whether the message
    stays for `handlers` by message class and cluster; and the title, fault and process or side of all `fault_steps`.

    If `labelled`, `step` also identifies the step of entry `n`, even a pruned one, by two cells at
    `tags[LABELS + 2 * n]`: a call site, and the index of the arguments or the code of the message.
    """

    def __init__(self, context: Context, packing: Packing, step_invariants: int, labelled: bool = False) -> None:
        self._context = context
        self._sites = itertools.count() if labelled else None
        self._network = _cells(context.layout.network.base, context.layout.network.cells)
        if context.layout.sent is not None:
            self._network |= _cells(context.layout.sent.base, context.layout.sent.cells)
        self.history = lower_history(context) if context.program.histories else None
        self.endings = endings = [
            kernel
            for kernel in (self.history, lower_assumptions(context) if context.program.assumptions else None)
            if kernel
        ]
        self._outcomes = EpilogueBuilder(context, packing, endings, step_invariants > 0)
        self._kernels: dict[str, StepKernel] = {kernel.name: kernel for kernel in endings}
        self._deliver_text: list[str] = []
        self.titles: list[str] = []
        self.arguments: dict[str, list[list[int]]] = {}
        self.restarts: set[str] = set()
        self.handlers: dict[tuple[int, str], tuple[str, str, bool]] = {}
        self.fault_steps: list[tuple[int, CrashLayout | PartitionLayout, int]] = []
        self.most = 0
        kernel = new_kernel(context, writes=True)
        kernel.writer = Writer("s")  # The prefix avoids clashes with variables hoisted from other kernels.
        self._f = new_frame(kernel, "step")
        self._write()

    def text(self) -> Iterator[str]:
        """Yield the source of all kernels, ending with `step`."""
        for kernel in self._kernels.values():
            yield from kernel.lines
        yield from self._outcomes.text()
        yield from self._deliver_text
        yield from self._entry_points()

    def _entry_points(self) -> Iterator[str]:
        yield from self._f.writer.text("def step(s: Words, m: Words, out: Words, tags: Words) -> Word:")
        yield ""
        yield ""

    def _is_included(self, name: str) -> bool:
        """Return whether the search includes this step. Excluded steps generate no code."""
        return self._context.system.takes(name)

    def _title(self, name: str) -> int:
        if name not in self.titles:
            self.titles.append(name)
        return self.titles.index(name)

    def _outcome(self, status: str, title: int, changed: frozenset[int], crash: int = 0, choice: Cell = 0) -> None:
        """Emit the epilogue call for a step with the write set `changed`."""
        writer = self._f.writer
        outcome = self._outcomes.name(changed)
        with writer.nest(f"if {status} != {DISABLED}:"):
            if self._sites:
                writer.emit(f"tags[LABELS + 2 * n] = {next(self._sites)}")
                writer.emit(f"tags[LABELS + 2 * n + 1] = {choice}")
            writer.emit(f"n = {outcome}(s, m, out, tags, n, {status}, {title}, {crash})")
            with writer.nest("if n < 0:"):
                writer.emit("return -1")

    def _changed(self, first: int, kernel: StepKernel) -> frozenset[int]:
        """Return a kernel's write set: cells of the record at `first`, and of the network."""
        cells = frozenset(first + cell for cell in kernel.cells)
        return cells | self._network if kernel.sends else cells

    def _write(self) -> None:
        writer, context = self._f.writer, self._context
        writer.emit("ready(s, m)")
        writer.emit("n = 0")
        self._protocol_actions()
        for number, ref in enumerate(context.system.refs):
            self._process(number, ref)
        self._deliveries()
        if self._can_lose():
            self._losses()
        for fault, semantics in zip(context.layout.faults, context.system.fault_semantics, strict=True):
            self._fault(fault, semantics)
        writer.emit("return n")

    def _protocol_actions(self) -> None:
        shape = self._context.system.shape
        specialise = len(self._context.system.protocol_steps) <= MAX_SPECIALISATIONS
        for method, function in zip(shape.actions, self._context.program.actions, strict=True):
            if not self._is_included(method.name):
                continue
            choices = [s.arguments for s in self._context.system.protocol_steps if s.name == method.name]
            if choices and choices[0] and specialise and self._is_short(method, function, choices[0]):
                self._specialise(method, function, choices)
            elif choices:
                name = f"own_{method.name}"
                kernel = self._kernels[name] = lower_protocol_action(self._context, name, function, self._reps(method))
                changed = self._changed(self._context.layout.shared, kernel)
                self._emit_calls(name, ("m",), method, choices, self._title(method.name), changed)

    def _is_short(self, method: MethodShape, function: str, choice: tuple[Any, ...]) -> bool:
        """Return whether an action is small enough after constant folding to specialise per argument tuple."""
        kernel = specialise_action(self._context, f"own_{method.name}", function, self._constants(method, choice))
        return len(kernel.lines) <= MAX_SPECIALISED_LINES

    def _constants(self, method: MethodShape, choice: tuple[Any, ...]) -> list[Flat]:
        return [Flat(rep, tuple(rep.flatten(v))) for rep, v in zip(self._reps(method), choice, strict=True)]

    def _specialise(self, method: MethodShape, function: str, choices: Sequence[tuple[Any, ...]]) -> None:
        """Emit one specialised kernel per argument tuple, with common guards hoisted."""
        hoister = GuardHoister(self._f.writer)
        for number, choice in enumerate(choices):
            name = f"own_{method.name}_{number}"
            kernel = specialise_action(self._context, name, function, self._constants(method, choice))
            self._kernels[name] = kernel
            hoister.enter(list(pure_prefix(kernel.body)))
            status = self._f.writer.variable(call(name, "m"))
            changed = self._changed(self._context.layout.shared, kernel)
            self._outcome(status, self._title(method.name), changed)
        hoister.leave()
        self.most += len(choices)

    def _reps(self, method: MethodShape) -> list[Rep]:
        return [self._context.reps.of(p.domain) for p in method.parameters]

    def _rows(self, method: MethodShape, choices: Sequence[tuple[Any, ...]]) -> list[list[int]]:
        """Return the cells of each argument tuple."""
        reps = self._reps(method)
        return [[c for rep, value in zip(reps, row, strict=True) for c in rep.flatten(value)] for row in choices]

    def _emit_calls(
        self,
        name: str,
        given: tuple[Cell, ...],
        method: MethodShape,
        choices: Sequence[tuple[Any, ...]],
        title: int,
        changed: frozenset[int],
    ) -> None:
        """Emit a call to an action for each argument tuple."""
        rows = self._rows(method, choices)
        self.most += len(rows)
        self.arguments[name] = rows
        writer = self._f.writer
        if not rows or not rows[0]:
            status = writer.variable(call(name, *given))
            self._outcome(status, title, changed)
            return
        position = writer.fresh("i")
        with writer.nest(f"for {position} in range({len(rows)}):"):
            columns = [self._context.lookup([row[n] for row in rows], position) for n in range(len(rows[0]))]
            status = writer.variable(call(name, *given, *columns))
            self._outcome(status, title, changed, choice=position)

    def _process(self, number: int, ref: Ref[Any]) -> None:
        shape = self._context.system.shape.shapes[ref.cluster]
        functions = self._class(ref.cluster).actions
        if not functions:
            return
        record = self._context.after + self._context.layout.base(number)
        writer, before = self._f.writer, self._f.writer.here
        up = self._is_up(str(number))
        if up:
            writer.here = writer.open(f"if {up}:")
        for method, function in zip(shape.actions, functions, strict=True):
            if not self._is_included(f"{ref.cluster}.{method.name}"):
                continue
            kernel = self._action(ref.cluster, method, function)
            choices = argument_tuples(method)
            changed = self._changed(self._context.layout.base(number), kernel)
            title = self._title(f"{ref.cluster}.{method.name}")
            self._emit_calls(kernel.name, ("m", record, number), method, choices, title, changed)
        writer.here = before

    def _class(self, cluster: str) -> ir.ProcessClass:
        wanted = (self._context.class_of(cluster),)
        return next(p for p in self._context.program.processes if p.type.classes == wanted)

    def _action(self, cluster: str, method: MethodShape, function: str) -> StepKernel:
        name = f"act_{cluster}_{method.name}"
        if name not in self._kernels:
            self._kernels[name] = lower_process_action(self._context, name, function, cluster, self._reps(method))
        return self._kernels[name]

    def _is_up(self, number: str) -> str:
        """Return a test that a process has not crashed permanently, or "" if none can."""
        crashes = [f for f in self._context.layout.faults if isinstance(f, CrashLayout) and f.stays_down and f.times]
        return " and ".join(f"not ((m[{fault.down}] >> {number}) & 1)" for fault in crashes)

    def _deliveries(self) -> None:
        network = self._context.layout.network
        if not self._context.layout.envelopes.blocks:
            return
        self._deliver_text = self._deliver()
        writer = self._f.writer
        if isinstance(network, FifoLayout):
            for channel, ends in enumerate(network.channels):
                with writer.nest(f"if m[{ends.count}] != 0:"):
                    self._delivery(f"m[{ends.first}]", str(channel))
            self.most += 2 * len(network.channels)
        elif isinstance(network, BagLayout | SetLayout) and isinstance(network.posted, SlotStore):
            self._slots(network.posted)
        elif isinstance(network, BagLayout | SetLayout):
            self._bits(network.posted.base, network.posted.cells)
            self.most += network.posted.envelopes.universe or 0

    def _slots(self, store: SlotStore) -> None:
        writer = self._f.writer
        writer.emit("last = -1")
        with writer.nest(f"for k in range(m[{store.count}]):"):
            writer.emit(f"code = m[{add('k', store.first)}]")
            with writer.nest("if code != last:"):
                writer.emit("last = code")
                self._delivery("code", "k")
        self.most += 2 * store.slots

    def _bits(self, base: int, cells: int) -> None:
        writer = self._f.writer
        table = code_table(self._context)
        for number in range(cells):
            left = writer.variable(load("m", base + number))
            with writer.nest(f"while {left} != 0:"):
                position = writer.variable(add(call("ctz", left), number * CELL_BITS))
                writer.set(left, bit_and(left, sub(left, 1)))
                self._delivery(f"{table}[{position}]", position)

    def _delivery(self, code: str, at: str) -> None:
        writer = self._f.writer
        writer.emit(f"n = deliver(s, m, out, tags, n, {code}, {at})")
        with writer.nest("if n < 0:"):
            writer.emit("return -1")

    def _deliver(self) -> list[str]:
        """Generate `deliver(s, m, out, tags, n, code, at)`, which delivers one message."""
        outer, self._f = self._f, new_frame(new_kernel(self._context, writes=True), "deliver")
        writer = self._f.writer
        source, target = decode_endpoints(self._f, "code")
        self._return_if_blocked(str(source.cell), str(target.cell))
        kind = writer.let(decode_kind(self._context, "code"))
        for number, payload in enumerate(self._context.layout.envelopes.messages):
            for cluster in self._context.layout.clusters:
                handled = [h for h in self._class(cluster).handlers if h.message.cls is payload.cls]
                if handled and self._context.numbers[cluster]:
                    self._emit_handler_calls(number, cluster, handled[0], str(kind), str(source.cell), str(target.cell))
        writer.emit("return n")
        kernel, self._f = self._f, outer
        given = "s: Words, m: Words, out: Words, tags: Words, n: Word, code: Word, at: Word"
        head = f"def deliver({given}) -> Word:"
        return [*kernel.writer.text(head), "", ""]

    def _return_if_blocked(self, source: str, target: str) -> None:
        writer = self._f.writer
        up = self._is_up(target)
        if up:
            with writer.nest(f"if not ({up}):"):
                writer.emit("return n")
        for fault in self._context.layout.faults:
            if isinstance(fault, PartitionLayout) and fault.times:
                sides = f"((m[{fault.side}] >> {source}) ^ (m[{fault.side}] >> {target})) & 1"
                with writer.nest(f"if m[{fault.side}] != 0 and {sides}:"):
                    writer.emit("return n")

    def _emit_handler_calls(
        self, number: int, cluster: str, handled: ir.Handler, kind: str, source: str, target: str
    ) -> None:
        title = f"{cluster}.{handled.function.rpartition('.')[2]}"
        if not self._is_included(title):
            return
        name = f"on{number}_{cluster}"
        kernel = self._kernels[name] = lower_handler(self._context, name, cluster, handled, number)
        self.handlers[number, cluster] = name, title, handled.keeps
        fields = decode_message(self._f, "code", number).cells
        for me in self._context.numbers[cluster]:
            base = self._context.layout.base(me)
            changed = self._changed(base, kernel) | self._network
            with self._f.writer.nest(f"if {kind} == {number} and {target} == {me}:"):
                given = ("m", base + self._context.after, me, source, *fields, "at")
                status = self._f.writer.variable(call(name, *given, 0))
                self._outcome(status, self._title(title), changed, choice="code")
                if not handled.keeps:
                    self._duplicate(call(name, *given, 1), f"{title}{DUPLICATE}", changed)

    def _duplicate(self, again: Cell, title: str, changed: frozenset[int]) -> None:
        network = self._context.layout.network
        if isinstance(network, BagLayout) and network.duplicates and self._is_included(title):
            with self._f.writer.nest(f"if m[{network.left}] != 0:"):
                self._outcome(self._f.writer.variable(again), self._title(title), changed, choice="code")

    def _can_lose(self) -> bool:
        loses = getattr(self._context.program.network, "loses", False)
        return bool(loses and self._is_included("lose") and self._context.layout.envelopes.blocks)

    def _losses(self) -> None:
        network = self._context.layout.network
        if isinstance(network, BagLayout) and isinstance(network.posted, SlotStore):
            self._lost_from_bag(network.posted)
        elif isinstance(network, FifoLayout):
            for channel in network.channels:
                self._lost_from_queue(channel.count, network.slots)

    def _lost_from_bag(self, store: SlotStore) -> None:
        writer = self._f.writer
        writer.emit("lost = -1")
        code = f"m[{add('j', store.first)}]"
        with writer.nest(f"for j in range(m[{store.count}]):"), writer.nest(f"if {code} != lost:"):
            writer.emit(f"lost = {code}")
            writer.emit("take(m, j)")
            self._outcome(str(DONE), self._title("lose"), self._network)
        self.most += store.slots

    def _lost_from_queue(self, count: int, slots: int) -> None:
        """Emit the loss of each suffix of a queue, shortest first."""
        writer, after = self._f.writer, self._context.after
        keep = writer.variable(load("m", count))
        with writer.nest(f"while {keep} > 0:"):
            writer.set(keep, 1, "-")
            with writer.nest(f"for j in range({keep}, {slots}):"):
                writer.emit(f"m[{count + after + 1} + j] = 0")
            writer.emit(f"m[{count + after}] = {keep}")
            self._outcome(str(DONE), self._title("lose"), self._network)
        self.most += slots

    def _fault(self, fault: CrashLayout | PartitionLayout, semantics: FaultSemantics) -> None:
        system = self._context.system
        first = [step for step, _ in semantics.steps((1, frozenset()))]
        if isinstance(fault, CrashLayout) and fault.times and self._is_included(first[0].title):
            self._crashes(fault, first[0].title, [system.number(step.process) for step in first if step.process])
        elif isinstance(fault, PartitionLayout) and fault.times:
            sides = [sum(1 << system.number(ref) for ref in step.arguments[0]) for step in first]
            self._partitions(fault, sides)

    def _crashes(self, fault: CrashLayout, title: str, process: Sequence[int]) -> None:
        writer, after = self._f.writer, self._context.after
        with writer.nest(f"if m[{fault.left}] != 0:"):
            for number in process:
                with writer.nest(f"if {self._is_up(str(number)) or 1}:"):
                    changed = (
                        self._reset_lost_fields(number, fault.loses_disk)
                        | _cells(fault.left, 1)
                        | _cells(fault.down, 1)
                    )
                    writer.emit(f"m[{fault.left + after}] -= 1")
                    status = str(DONE)
                    if fault.stays_down:
                        writer.emit(f"m[{fault.down + after}] |= {1 << number}")
                    else:
                        status, more = self._restart(number)
                        changed |= more
                    self._outcome(status, self._title(title), changed, crash=1)
                    self.fault_steps.append((self._title(title), fault, number))
        self.most += len(process)

    def _restart(self, number: int) -> tuple[str, frozenset[int]]:
        """Emit the restart hook after a crash, and return its status and write set."""
        cluster, writer = self._context.system.refs[number].cluster, self._f.writer
        function, name = self._class(cluster).restart, f"restart_{cluster}"
        if function is None:
            return str(DONE), frozenset()
        if name not in self._kernels:
            self._kernels[name] = lower_restart(self._context, name, function, cluster)
            self.restarts.add(cluster)
        base = self._context.layout.base(number)
        status = writer.variable(call(name, "m", self._context.after + base, number))
        return status, self._changed(base, self._kernels[name])

    def _reset_lost_fields(self, number: int, loses_disk: bool) -> frozenset[int]:
        """Emit resets of the fields lost in a crash, and return their cells."""
        changed: frozenset[int] = frozenset()
        cluster = self._context.system.refs[number].cluster
        shape = self._context.system.shape.shapes[cluster]
        record, after = self._context.layout.base(number), self._context.after
        for field, initial, lost in zip(shape.fields, shape.initial, shape.lost(loses_disk), strict=True):
            if lost:
                offset, rep = self._context.layout.field(cluster, field.name)
                changed |= _cells(record + offset, rep.cells)
                for n, cell in enumerate(rep.flatten(initial)):
                    self._f.writer.emit(f"m[{after + record + offset + n}] = {cell}")
        return changed

    def _partitions(self, fault: PartitionLayout, sides: Sequence[int]) -> None:
        writer, after = self._f.writer, self._context.after
        changed = _cells(fault.left, 1) | _cells(fault.side, 1)
        with writer.nest(f"if m[{fault.side}] != 0:"):
            if self._is_included("heal"):
                writer.emit(f"m[{fault.side + after}] = 0")
                self._outcome(str(DONE), self._title("heal"), changed)
                self.fault_steps.append((self._title("heal"), fault, 0))
        with writer.otherwise(f"m[{fault.left}] != 0"):
            for side in sides if self._is_included("partition") else ():
                writer.emit(f"m[{fault.side + after}] = {side}")
                writer.emit(f"m[{fault.left + after}] -= 1")
                self._outcome(str(DONE), self._title("partition"), changed)
                self.fault_steps.append((self._title("partition"), fault, side))
        self.most += len(sides)


def _cells(first: int, count: int) -> frozenset[int]:
    return frozenset(range(first, first + count))


def argument_tuples(method: MethodShape) -> list[tuple[Any, ...]]:
    """Return every argument tuple of a process action, in reference-engine order."""
    return list(itertools.product(*(tuple(p.domain.values()) for p in method.parameters)))
