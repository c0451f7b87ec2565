"""The memory and the machine code of the searches in one recovery system."""

from __future__ import annotations

import ctypes
import inspect
import sys
import threading
from array import array
from collections.abc import Callable, Sequence
from functools import cache
from typing import NamedTuple

from .... import ir
from ....codegen.dialect import MachineCode, collect_globals, source_of
from ....codegen.interfaces.recovery_steps import RecoveryCode
from ....codegen.layout.state import StateLayout
from ....codegen.lower.errors import NotNative
from ....codegen.lower.recovery import lower_recovery, recovery_layout
from ....codegen.reuse import lowered
from ....codegen.tiering import load_code
from ....core import Options
from ....semantics import System
from ..base.memory import CELL, Region, can_reserve
from . import cells
from .kernels import dives, effects, moves, network, pool, questions, searches, symmetry

KNOWN_CELLS, SEEN_CELLS = 2**24, 2**26
"""The sizes of the pools. Pages that are never touched use no memory."""

KEPT_POINT_CELLS = 2**22
"""The size of the second pool from which it is emptied between two calls."""

LIMITED_CELLS = 2 * KEPT_POINT_CELLS
LEAST_CELLS = 2**20
"""The size of a pool under the tightest memory limit, and the least if the address space is short."""

SPARE_FACTOR = 4
"""The multiple of a larger pool that the address space must have room for. Other workspaces and searches follow."""

_KERNELS = [
    kernel
    for module in (pool, questions, effects, network, moves, dives, symmetry, searches)
    for kernel in module.KERNELS
]
_EXPORTS = (
    *(pool.clear_pool, pool.intern, network.normalise, symmetry.is_fixed_by),
    *(dives.check_start, dives.finds_goal_quickly, searches.search),
)

Callback = Callable[[int, int, int, int, int], int]
"""The answer to a request, given the address of a point and three words."""


class CompiledSteps(NamedTuple):
    """A model's steps during recovery, the `layout` of their fields, and the machine code of both modules."""

    code: RecoveryCode
    layout: StateLayout
    steps: MachineCode
    kernels: MachineCode


def compile_steps(program: ir.Program, system: System, options: Options) -> CompiledSteps:
    """Compile a system's steps, or load them. Raises: `ModelError` if it has no machine code; `LimitExceeded`."""
    if len(system.refs) >= cells.PROCESS_MASK:
        raise NotNative(f"it has more than {cells.PROCESS_MASK - 1} processes", program.place)
    code, wide, bounds = lowered(program, system, options, "recovery", lambda target: lower_recovery(program, target))
    steps = load_code(code.text, {}, {**code.tables, **bounds}, ["recovery_step"], options)
    text, constants = _kernel_source()
    kernels = load_code(text, constants, {}, [kernel.__name__ for kernel in _EXPORTS], options)
    return CompiledSteps(code, recovery_layout(wide, program), steps.machine, kernels.machine)


@cache
def _kernel_source() -> tuple[str, dict[str, int]]:
    return source_of(*_KERNELS), collect_globals(*_KERNELS).constants


class Workspace:
    """The two pools, and calls of the kernels on them. `c` has the cells of the first.

    Raises: `OSError` if even the smallest pools are refused.
    """

    def __init__(self, compiled: CompiledSteps, memory: int | None, answer: Callback) -> None:
        self._compiled, self._answer = compiled, answer
        self._kernels = {}
        for kernel in _EXPORTS:
            count = len(inspect.signature(kernel).parameters)
            self._kernels[kernel] = compiled.kernels.function(kernel.__name__, count)
        share = SEEN_CELLS if memory is None else max(LIMITED_CELLS, memory // CELL // 8)
        self.known = self._new_pool(min(KNOWN_CELLS, share))
        self.seen = self._new_pool(min(SEEN_CELLS, share))
        self.scratch = Region(compiled.code.scratch + 1)
        self.c = c = self.known.cells
        self._callback = ctypes.CFUNCTYPE(*6 * [ctypes.c_int64])(self._call_back)
        self._error: BaseException | None = None
        c[cells.SEEN], c[cells.SCRATCH] = self.seen.address, self.scratch.address
        c[cells.STEP] = compiled.steps.address("recovery_step")
        c[cells.CALLBACK] = ctypes.cast(self._callback, ctypes.c_void_p).value or 0

    def _new_pool(self, size: int) -> Region:
        while size > LEAST_CELLS and not can_reserve(SPARE_FACTOR * size):
            size = max(LEAST_CELLS, size // 2)
        region = Region(size + cells.MARGIN, dense=False)
        region.cells[cells.END] = size
        self._kernels[pool.clear_pool](region.address)
        return region

    @property
    def is_worn_out(self) -> bool:
        """Whether the first pool is so full that a new workspace has to take over."""
        return self.c[cells.USED] > self.c[cells.END] - self.c[cells.END] // 4

    @property
    def lacks_memory(self) -> bool:
        """Whether a pool is too full, and would not be with more memory. Until then, its size changes no search."""
        seen = self.seen.cells
        is_emptied_early = seen[cells.END] // 2 < seen[cells.USED] <= KEPT_POINT_CELLS
        if seen[cells.END] < SEEN_CELLS and (is_emptied_early or seen[cells.USED] > seen[cells.END]):
            return True
        return self.c[cells.END] < KNOWN_CELLS and self.is_worn_out

    @property
    def work(self) -> int:
        """The cells that the kernels have hashed so far, and as many again for each step."""
        return self.c[cells.WORK] + self.seen.cells[cells.WORK]

    def forget_points(self) -> None:
        """Empty the second pool."""
        self._kernels[pool.clear_pool](self.seen.address)

    def allocate(self, size: int) -> int:
        """Return the offset of some cells of `c` that are zero."""
        first = self.c[cells.USED]
        self.c[cells.USED] += size
        return first

    def store(self, values: Sequence[int]) -> int:
        """Return the offset of a new table in `c`."""
        first = self.allocate(len(values))
        self.write(first, values)
        return first

    def write(self, first: int, values: Sequence[int]) -> None:
        """Write cells of `c`."""
        self.c[first : first + len(values)] = array("q", values)

    def address(self, offset: int) -> int:
        """Return the address of a cell of `c`."""
        return self.known.address + CELL * offset

    def intern(self, region: Region, key: Sequence[int]) -> int:
        """Return the entry of a key in one of the pools."""
        words = array("q", key)
        return self._kernels[pool.intern](region.address, words.buffer_info()[0], len(words))

    def key(self, region: Region, entry: int) -> list[int]:
        """Return the key of an entry."""
        return region.read(entry, region.cells[entry + cells.LENGTH])

    def read(self, address: int, count: int) -> list[int]:
        """Return the cells at an address in either pool."""
        region = self.known if 0 <= address - self.known.address < CELL * self.known.size else self.seen
        return region.read((address - region.address) // CELL, count)

    def call(self, kernel: Callable[..., int], *arguments: int) -> int:
        """Call a kernel with `c`. Its result means nothing if STOPPED is set. Raises: what a request has raised."""
        self.c[cells.STOPPED] = 0
        function = self._kernels[kernel]
        if threading.current_thread() is threading.main_thread():
            # A signal that arrives in machine code raises as the next request begins, before any `try`.
            hook, sys.unraisablehook = sys.unraisablehook, self._keep_error
            try:
                result = function(self.known.address, *arguments)
            finally:
                sys.unraisablehook = hook
        else:
            result = function(self.known.address, *arguments)
        error, self._error = self._error, None
        if error is not None:
            raise error
        return result

    def _keep_error(self, unraisable: sys.UnraisableHookArgs) -> None:
        self._error = self._error or unraisable.exc_value

    def _call_back(self, request: int, point: int, first: int, second: int, third: int) -> int:
        try:
            answer = self._answer(request, point, first, second, third)
        except BaseException as error:
            self._error = self._error or error
            return 0
        self.c[cells.ANSWERED] = 1
        return answer
