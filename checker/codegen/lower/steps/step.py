"""The `step` kernel, which computes all successors of a state in reference-engine order."""

from __future__ import annotations

import itertools
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from typing import Any

from .....models.language import Place, Ref
from ....ir.cuts import CutStep
from ....semantics.shape import MethodShape
from ...layout.pack import Packing
from ...layout.reps import Rep
from ..kernel.cells import Cell, call
from ..kernel.context import Context
from ..kernel.values import Flat
from .actions import StepKernel, lower_process_action, lower_protocol_action, specialise_action
from .deliveries import NetworkSteps
from .draws import draw_arguments, identify_arguments, require_listable
from .emitter import argument_rows
from .faults import ProcessStep
from .guards import GuardHoister, pure_prefix

MAX_SPECIALISATIONS = 256
"""Maximum number of protocol action instances for which kernels are specialised."""

FEW_SPECIALISATIONS = 32
"""The same for the short searches of a check with automatic bounds, which would not earn back more compilation."""

MAX_SPECIALISED_LINES = 200
"""Maximum length of a specialised kernel. Longer ones compile slowly and are barely faster than a generic one."""

MAX_KERNEL_CHARACTERS, MAX_ACTION_CHARACTERS = 1_500, 8_000
"""The same for the long lines of large messages: either each kernel is this short, or all those of an action are."""


class StepBuilder(NetworkSteps):
    """Generator of `step(s, m, out, tags)` and its helper kernels.

    For `isolated`, which calls the same kernels, it records the cells of each action kernel's `arguments`.
    """

    def __init__(
        self, context: Context, packing: Packing, step_invariants: int, labelled: bool = False, *, brief: bool = False
    ) -> None:
        super().__init__(context, packing, step_invariants, labelled)
        self._specialisations = FEW_SPECIALISATIONS if brief else MAX_SPECIALISATIONS
        self.arguments: dict[str, list[list[int]]] = {}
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

    def _write(self) -> None:
        writer, context = self._f.writer, self._context
        writer.emit("ready(s, m)")
        writer.emit("n = 0")
        self._protocol_actions()
        for number, ref in enumerate(context.system.refs):
            self._process(number, ref)
        self._deliveries()
        self._forged_deliveries()
        if self._can_lose():
            self._losses()
        for fault in context.layout.faults:
            self._fault(fault)
        writer.emit("return n")

    def _protocol_actions(self) -> None:
        shape = self._context.system.shape
        listed = self._context.system.listed_steps
        specialise = sum(map(len, listed.values())) <= self._specialisations
        for method, function in zip(shape.actions, self._context.program.actions, strict=True):
            if not self._is_included(method.name):
                continue
            choices = [step.arguments for step in listed.get(method.name, ())]
            if choices and choices[0] and specialise and self._is_short(method, function, choices):
                self._specialise(method, function, choices)
            elif choices or method.draws:
                name = f"own_{method.name}"
                kernel = self._kernels[name] = lower_protocol_action(self._context, name, function, self._reps(method))
                changed = self._changed(self._context.layout.shared, kernel)
                record = self._context.after + self._context.layout.shared
                with self._each_argument("", method, choices, record) as (position, cells, most):
                    status = self._f.writer.variable(call(name, "m", *cells))
                    self._outcome(status, self._title(method.name), changed, choice=position)
                self.most += most

    @contextmanager
    def _each_argument(
        self, owner: str, method: MethodShape, choices: Sequence[tuple[Any, ...]], record: Cell
    ) -> Iterator[tuple[Cell, list[Cell], int]]:
        """Open a loop over the listed `choices`, or the drawn ones. Yield a label, the cells, and the most turns."""
        if not method.draws:
            with self._each_row(argument_rows(self._context, method.parameters, choices)) as (position, cells):
                yield position, cells, len(choices)
            return
        drawn, index = draw_arguments(self._f, owner, method, record, on_fallback=-1), self._f.writer.fresh("i")
        with self._f.writer.nest(f"for {index} in range({drawn.length}):"):
            cells = drawn.at(index)
            yield identify_arguments(self._f, cells) if self._sites else 0, cells, drawn.most

    def _is_short(self, method: MethodShape, function: str, choices: Sequence[tuple[Any, ...]]) -> bool:
        """Return whether an action is small enough after constant folding to specialise per argument tuple."""
        kernel = specialise_action(self._context, f"own_{method.name}", function, self._constants(method, choices[0]))
        most = max(MAX_KERNEL_CHARACTERS, MAX_ACTION_CHARACTERS // len(choices))
        return len(kernel.lines) <= MAX_SPECIALISED_LINES and sum(map(len, kernel.lines)) <= most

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

    def _process(self, number: int, ref: Ref[Any]) -> None:
        shape = self._context.system.shape.shapes[ref.cluster]
        functions = self._class(ref.cluster).actions
        if not functions:
            return
        writer, before = self._f.writer, self._f.writer.here
        up = self._is_up(number)
        if up:
            writer.here = writer.open(f"if {up}:")
        for method, function in zip(shape.actions, functions, strict=True):
            title = f"{ref.cluster}.{method.name}"
            if not self._is_included(title):
                continue
            step = self._action(ref.cluster, method, function)
            choices = [] if method.draws else argument_tuples(method)
            self.arguments[step.name] = argument_rows(self._context, method.parameters, choices)
            if choices or method.draws:
                record = self._context.after + self._context.layout.base(number)
                with self._each_argument(ref.cluster, method, choices, record) as (position, cells, most):
                    self._take(step, number, cells, title, position)
                self.most += most * self._entries(step.name)
            self._title(title)
        writer.here = before

    def _action(self, cluster: str, method: MethodShape, function: str) -> ProcessStep:
        def lower(name: str, cut: CutStep | None) -> StepKernel:
            return lower_process_action(self._context, name, function, cluster, self._reps(method), cut)

        step = ProcessStep(cluster, function, f"act_{cluster}_{method.name}", lower)
        self._kernel(step)
        return step


def argument_tuples(method: MethodShape, place: Place | None = None) -> list[tuple[Any, ...]]:
    """Return every argument tuple of a process action, in reference-engine order. Raises: `NotNative`."""
    require_listable(method, place)
    return list(itertools.product(*(tuple(p.domain.values()) for p in method.parameters)))
