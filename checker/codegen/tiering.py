"""Tiered compilation: load or compile baseline code, and build optimised code while that runs.

If a search ends before the optimised code is ready, the next run goes on with that build, unless the search is too
short to gain from it.
"""

from __future__ import annotations

import threading
import time
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import AbstractContextManager, nullcontext, suppress
from functools import partial
from pathlib import Path
from typing import NamedTuple

from ...models.language import ModelError
from ..core import Options, Statistics
from ..runtime.meter import note_build
from ..runtime.resources import available_memory
from ..runtime.shared_store import SharedStore
from .dialect import (
    Build,
    Cache,
    CompilerProcess,
    MachineCode,
    ProgramSource,
    borrow_compiler,
    default_folder,
    engine_key,
    llvm,
)
from .dialect.body import METERED

SECONDS_PER_LINE = 250e-6
"""The nominal seconds to generate and compile a line of kernel source."""

IN_WORKER_LINES = 6_000
"""Lines of kernel source up to which a worker runs LLVM itself. That takes under a second, and little memory."""

DELAY_SECONDS = 3.0
"""CPU time for each 1,000 lines of source after which a run optimises them.

Optimising takes about half as long and saves a third of the rest of the run, so it would slow down a shorter one.
"""

EARLY_GROWTH, EARLY_SHARE = 1.25, 0.25
"""A search whose levels grow by this factor has most of its work ahead, so it waits for only this part of the delay."""

WANTED_SECONDS = 0.75
"""CPU time for each 1,000 lines after which a run asks the next one with the same code to optimise it at once.

Two such runs finish the optimisation. Shorter ones would pay for it again and again, and never gain from it.
"""

Upgrade = tuple[Build, Callable[[MachineCode], object]]
"""A build that runs as baseline code, and the function that switches to its optimised code."""


class LoadedCode(NamedTuple):
    """Machine code, its source, and whether it is optimised."""

    build: Build
    machine: MachineCode
    is_best: bool

    def upgrades(self, use: Callable[[MachineCode], object]) -> list[Upgrade]:
        """Return what a `BackgroundOptimiser` has to do for this code."""
        return [] if self.is_best else [(self.build, use)]


def load_code(
    text: str,
    constants: Mapping[str, int],
    tables: Mapping[str, tuple[int, ...]],
    exports: Collection[str],
    options: Options,
    units: Sequence[ProgramSource] = (),
) -> LoadedCode:
    """Load the best code that is known for some kernels, or else compile them. `Build` explains `units`.

    Raises: as `compile_baseline`.
    """
    cache = code_cache(options)
    metering = {METERED: 1} if options.is_metered else {}
    divided = [Build(unit.text, {**unit.constants, **metering}, unit.tables, unit.exports) for unit in units]
    build = Build(text, {**constants, **metering}, tables, exports, cache, divided)
    note_build(build.key, SECONDS_PER_LINE * build.lines)
    with cache.exclusive(build.key, options):
        best = build.load_cached("full")
        return LoadedCode(build, best or build.load_cached("quick") or compile_baseline(build, options), bool(best))


def code_cache(options: Options) -> SharedCache:
    """Return the cache for a run's machine code."""
    return SharedCache(default_folder() if options.cached else None, options.ceiling.store if options.ceiling else None)


def preload() -> None:
    """Load LLVM and hash the engine's source, so that the workers which are forked later need not."""
    engine_key()


def compile_baseline(build: Build, options: Options) -> MachineCode:
    """Compile quickly, within the run's limits.

    Raises: `LimitExceeded`; `ModelError` if LLVM is missing or fails.
    """
    # The searches that share a ceiling run in workers, which can be killed just like the compiler's subprocess.
    if options.ceiling and build.lines <= IN_WORKER_LINES:
        return build.compile("quick", llvm)
    # A new subprocess starts up while the IR is generated.
    with borrow_compiler(options.limits.memory or available_memory(), partial(_poll, options)) as compiler:
        return build.compile("quick", compiler)


def _poll(options: Options) -> None:
    statistics = Statistics(compiling=True)
    options.limits.time.check(statistics)
    options.progress(statistics)


class SharedCache(Cache):
    """A cache that also passes its entries to the other workers of a check, even if it has no folder."""

    def __init__(self, folder: Path | None, store: SharedStore | None) -> None:
        super().__init__(folder)
        self._store = store

    def get(self, key: str) -> bytes | None:
        return (self._store and self._store.get(key)) or super().get(key)

    def put(self, key: str, content: bytes) -> None:
        if self._store:
            self._store.put(key, content)
        super().put(key, content)

    def exclusive(self, key: str, options: Options) -> AbstractContextManager[None]:
        """Keep the other workers from making the same entry meanwhile."""
        return self._store.exclusive(key, partial(_poll, options)) if self._store else nullcontext()


class BackgroundOptimiser(threading.Thread):
    """Thread that compiles the optimised code of some `upgrades` in turn, within a `with` block.

    The end of the block cancels it. The finished parts stay in the cache, and the next run continues without a delay.
    LLVM gets its minimum memory limit, leaving the rest to the search. If it fails, the baseline code keeps running.
    """

    def __init__(self, upgrades: Sequence[Upgrade], options: Options) -> None:
        super().__init__(name="quorate-optimiser", daemon=True)
        self._upgrades = () if options.brief else tuple(upgrades)
        # The next search under a ceiling is part of the same check, so it is no sign that the check is repeated.
        self._is_repeatable = options.ceiling is None
        self._over = threading.Event()
        self._compiler: CompilerProcess | None = None
        self.growth: Callable[[], float] = float
        """A function that returns the current `Statistics.growth` of the run."""

    def run(self) -> None:
        """Wait, compile, and switch to the optimised code."""
        if not self._upgrades:
            return
        due, builds = time.process_time(), [build for build, _ in self._upgrades]
        is_wanted = self._is_repeatable and any(build.is_wanted_optimised() for build in builds)
        delays = [0 if is_wanted else DELAY_SECONDS * build.lines / 1000 for build in builds]
        long_enough = min(WANTED_SECONDS * builds[0].lines / 1000, delays[0])
        if self._is_repeatable and not self._ends_by(due + long_enough):
            for build in builds:
                build.want_optimised()
        for (build, on_ready), delay in zip(self._upgrades, delays, strict=True):
            if self._ends_by(due + EARLY_SHARE * delay):
                return
            due += EARLY_SHARE * delay if self.growth() >= EARLY_GROWTH else delay
            if self._ends_by(due):
                return
            # If no compiler can be started, the search goes on with the code that it has.
            with suppress(ModelError), CompilerProcess(0) as self._compiler:
                if not self._over.is_set():  # otherwise `__exit__` may have missed this compiler
                    on_ready(build.compile("full", self._compiler))

    def _ends_by(self, due: float) -> bool:
        """Wait until the process has used this much CPU time. Return whether the block ended first."""
        while (left := due - time.process_time()) > 0 and not self._over.wait(left):
            pass
        return self._over.is_set()

    def __enter__(self) -> None:
        self.start()

    def __exit__(self, *_: object) -> None:
        self._over.set()
        if self._compiler is not None:
            self._compiler.end()
        self.join()  # IR generation must not outlive the run either
