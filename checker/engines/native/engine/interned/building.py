"""Compile the kernels for interned states, or load them from the cache."""

from __future__ import annotations

import threading
from collections.abc import Callable
from contextlib import suppress

from ......models.language import ModelError
from .....core import Options
from ...dialect import Build, Cache, CompilerProcess, MachineCode, default_folder
from ...dialect.backend import Optimise
from .shape import Shape


class KernelBuilder(threading.Thread):
    """The `machine` code of a shape, once it is known. `start` compiles it in the background."""

    def __init__(self, shape: Shape, options: Options, optimise: Optimise) -> None:
        super().__init__(name="quorate-tables", daemon=True)
        self.shape = shape
        self._optimise: Optimise = optimise
        self._build = Build(*shape.source(), Cache(default_folder() if options.cached else None))
        self._compiler: CompilerProcess | None = None
        self._is_cancelled = False
        self.machine: MachineCode | None = self._build.load_cached(optimise)

    def run(self) -> None:
        self.compile(lambda: None)

    def compile(self, poll: Callable[[], None]) -> None:
        """Compile now. If LLVM fails, there is no machine code, and the search keeps its packed states."""
        with suppress(ModelError), CompilerProcess(0, poll) as self._compiler:
            if not self._is_cancelled:  # otherwise `cancel` may have missed this compiler
                self.machine = self._build.compile(self._optimise, self._compiler)

    def cancel(self) -> None:
        """End a compilation in the background."""
        self._is_cancelled = True
        if self.ident is not None:
            if self._compiler is not None:
                self._compiler.end()
            self.join()
