"""Tiered compilation: build optimised code while the baseline code runs."""

from __future__ import annotations

import threading
import time
from collections.abc import Callable
from contextlib import suppress

from ....models.language import ModelError
from .dialect import Build, CompilerProcess, MachineCode

DELAY_SECONDS = 0.5
"""CPU time after which optimisation is worthwhile. Most runs finish sooner."""

SMALL_DELAYS = 5
"""Further delays for a small module, whose baseline code is nearly as fast as optimised code."""

DELAY_LINES = 1500
"""Lines of generated code from which the delay grows, as the cost of optimising does."""


class BackgroundOptimiser(threading.Thread):
    """Thread that compiles optimised code within a `with` block, and passes it to `on_ready`.

    The end of the block cancels it. The finished parts stay in the cache, and the next run continues without a delay.
    So does one that `waits` for nothing, because it knows that it will be long.
    LLVM gets its minimum memory limit, leaving the rest to the search. If it fails, the baseline code keeps running.
    """

    def __init__(self, build: Build, on_ready: Callable[[MachineCode], object], *, waits: bool = True) -> None:
        super().__init__(name="quorate-optimiser", daemon=True)
        self._build = build
        self._waits = waits
        self._on_ready = on_ready
        self._over = threading.Event()
        self._compiler: CompilerProcess | None = None

    def run(self) -> None:
        """Wait, compile, and switch to the optimised code."""
        is_due = not self._waits or self._build.is_partly_optimised()
        delay = 0 if is_due else DELAY_SECONDS * max(1, self._build.lines / DELAY_LINES)
        if self._ends_within(delay) or (self._build.is_small() and self._ends_within(SMALL_DELAYS * delay)):
            return
        with suppress(ModelError), CompilerProcess(0) as self._compiler:
            if not self._over.is_set():  # otherwise `__exit__` may have missed this compiler
                self._on_ready(self._build.compile("full", self._compiler))

    def _ends_within(self, seconds: float) -> bool:
        """Wait until the process has used this much more CPU time. Return whether the block ended first."""
        due = time.process_time() + seconds
        while (left := due - time.process_time()) > 0:
            if self._over.wait(left):
                return True
        return False

    def __enter__(self) -> None:
        self.start()

    def __exit__(self, *_: object) -> None:
        self._over.set()
        if self._compiler is not None:
            self._compiler.end()
        self.join()  # IR generation must not outlive the run either
