"""Compile the kernels for interned states, or load them from the cache."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress

from ......models.language import ModelError
from .....core import Options
from ...dialect import Build, Cache, CompilerProcess, MachineCode, default_folder
from ...dialect.backend import Optimise
from ...tiering import BackgroundOptimiser
from .shape import Shape


class KernelBuilder:
    """The `machine` code of a shape, once it is known. If LLVM fails there is none, and states stay packed."""

    def __init__(self, shape: Shape, options: Options, optimise: Optimise) -> None:
        self.shape = shape
        self._optimise: Optimise = optimise
        self._build = Build(*shape.source(), Cache(default_folder() if options.cached else None))
        self.machine: MachineCode | None = self._build.load_cached(optimise)

    def compile(self, poll: Callable[[], None]) -> None:
        """Compile now, calling `poll` regularly."""
        with suppress(ModelError), CompilerProcess(0, poll) as compiler:
            self.machine = self._build.compile(self._optimise, compiler)

    def in_background(self) -> BackgroundOptimiser:
        """Return a context manager that compiles. Baseline code would be no faster than the search that it replaces."""
        return BackgroundOptimiser(self._build, lambda machine: setattr(self, "machine", machine), waits=False)
