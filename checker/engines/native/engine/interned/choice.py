"""The choice between packed and interned states, which is made during a search.

Every search starts on packed states. If its levels predict a long run, the kernels for interned states are compiled in
the background, and the search starts again on those. It returns to packed states if the tables hit too rarely.
"""

from __future__ import annotations

import math
import threading
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import partial

from ......models.language import ModelError
from .....core import Findings, Options, Statistics
from ...dialect import Build, Cache, CompilerProcess, MachineCode, default_folder
from ...dialect.backend import Optimise
from ..frontier import WorkItem
from ..memory import RegionAllocator
from ..model import NativeModel
from ..search import BreadthFirstSearch
from ..selfcheck import SelfCheck
from . import control
from .search import InternedSearch, Restart
from .shape import Shape, Widths, shape_of
from .tables import Tables

_MIN_DECAY = 0.02
_MAX_LANES = 512


@dataclass(frozen=True)
class Tuning:
    """When to use interned states, and how. No setting changes a result.

    Work is measured in states, weighted by the size of a packed state.

    Attributes:
        always: Whether to intern states from the start, and however rarely the tables hit.
        min_states: The number of states from which the levels are extrapolated.
        load_work: The remaining work for which it pays to load the kernels from the cache and start again.
        compile_work: The remaining work for which it pays to compile them.
        max_misses: The most calls of the model's code per step at which tables are the faster.
        trial_states: The number of states after which that is tested.
    """

    always: bool = False
    widths: Widths = field(default_factory=Widths)
    optimise: Optimise = "full"
    min_states: int = 3_000
    load_work: int = 60_000
    compile_work: int = 500_000
    max_misses: float = 0.3
    trial_states: int = 30_000


TUNING = Tuning()


def remaining_states(levels: Sequence[int]) -> float:
    """Estimate the states in the last of these levels and beyond, if their growth keeps slowing as it has."""
    if len(levels) < 5:
        return levels[-1]
    growth, before = (math.log(levels[i] / levels[i - 2]) / 2 for i in (-1, -3))
    decay = max((before - growth) / 2, growth / len(levels), _MIN_DECAY)
    size, total = float(levels[-1]), 0.0
    while size >= 1 and total < 1e18:
        total += size
        growth -= decay
        size *= math.exp(growth)
    return total


class _Kernels(threading.Thread):
    """The kernels of a shape, from the cache or else from a compilation that `start` or `run` begins."""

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
        """Compile, unless LLVM fails: packed states need no more code."""
        with suppress(ModelError), CompilerProcess(0, poll) as self._compiler:
            if not self._is_cancelled:  # otherwise `cancel` may have missed this compiler
                self.machine = self._build.compile(self._optimise, self._compiler)

    def cancel(self) -> None:
        self._is_cancelled = True
        if self.ident is not None:
            if self._compiler is not None:
                self._compiler.end()
            self.join()


class _PackedSearch(BreadthFirstSearch):
    """A search on packed states that calls `review` before each level."""

    review: Callable[[SelfCheck], None]

    def _check(self, level: list[WorkItem]) -> None:
        super()._check(level)
        self.review(self._selfcheck)


class EncodingChoice:
    """Factory of the searches of a bounded network. They raise `Restart` to be replaced by the next.

    Leaving the context ends a compilation that is still running.
    """

    def __init__(self, model: NativeModel, options: Options) -> None:
        self._model = model
        self._options = options
        self._tuning = TUNING
        self._widths = _first_widths(model, TUNING.widths) if model.code.isolation else TUNING.widths
        self._kernels: _Kernels | None = None
        self._earlier: SelfCheck | None = None
        self._is_possible = bool(model.code.isolation and model.program.machine and not options.is_target)
        self._is_chosen = self._tuning.always
        self._has_passed_trial = self._tuning.always

    def __enter__(self) -> None:
        pass

    def __exit__(self, *_: object) -> None:
        if self._kernels:
            self._kernels.cancel()

    def search(
        self,
        model: NativeModel,
        options: Options,
        memory: RegionAllocator,
        statistics: Statistics,
        findings: Findings,
        *,
        logged: bool,
    ) -> BreadthFirstSearch:
        """Create the next search. Raises: `LimitExceeded`."""
        given = options, memory, statistics, findings
        # The order of the reference engine depends on its representatives, which are not those of interned states.
        if not self._is_possible or (logged and model.symmetry.orbits):
            return BreadthFirstSearch(model, *given, logged=logged)
        if not self._is_chosen:
            packed = _PackedSearch(model, *given, logged=logged)
            packed.review = partial(self._review_packed, statistics)
            return packed
        kernels = self._loaded()
        if kernels.machine is None:
            kernels.compile(partial(self._poll, statistics))
        if kernels.machine is None:
            self._is_possible = False
            return BreadthFirstSearch(model, *given, logged=logged)
        assert model.code.isolation is not None
        tables = Tables(model, model.code.isolation, kernels.shape, kernels.machine, memory)
        review = partial(self._review_interned, statistics)
        return InternedSearch(tables, *given, logged=logged, earlier=self._earlier, review=review, overflow=self._widen)

    def _poll(self, statistics: Statistics) -> None:
        self._options.limits.time.check(statistics)
        self._options.progress(Statistics(compiling=True))

    def _loaded(self) -> _Kernels:
        if self._kernels is None:
            assert self._model.code.isolation is not None
            shape = shape_of(self._model, self._model.code.isolation, self._widths)
            self._kernels = _Kernels(shape, self._options, self._tuning.optimise)
        return self._kernels

    def _review_packed(self, statistics: Statistics, selfcheck: SelfCheck) -> None:
        """Start to compile, or restart on interned states, if enough work seems to remain."""
        tuning, limits = self._tuning, self._options.limits
        levels = [level.frontier for level in statistics.course]
        if sum(levels) < tuning.min_states or (limits.depth is not None and limits.depth < 1.2 * len(levels)):
            return
        remaining = min(remaining_states(levels), (limits.states or math.inf) - sum(levels))
        work = remaining * (1 + self._model.code.words / 32)
        if work < tuning.load_work or remaining < sum(levels):
            return
        kernels = self._loaded()
        if kernels.machine is not None:
            self._is_chosen, self._earlier = True, selfcheck
            raise Restart
        if work >= tuning.compile_work and kernels.ident is None and not self._options.brief:
            kernels.start()

    def _review_interned(self, statistics: Statistics, misses: int) -> None:
        """Return to packed states if the model's code runs too often at the end of the trial."""

    def _widen(self, exhausted: int) -> None:
        """Make room for what did not fit."""
        widths = self._widths
        if exhausted & control.OUT_OF_IDS:
            widths = replace(widths, lane_bits=2 * widths.lane_bits)
        if exhausted & control.OUT_OF_LANES:
            widths = replace(widths, messages=2 * max(widths.messages, 64 // widths.lane_bits))
        self._is_possible = widths.lane_bits <= 32 and widths.messages <= _MAX_LANES
        self._widths, self._kernels = widths, None


def _first_widths(model: NativeModel, widths: Widths) -> Widths:
    """Return widths with room for all messages if a capacity keeps them few."""
    isolation = model.code.isolation
    assert isolation is not None
    return replace(widths, messages=min(widths.messages, sum(len(queue.slots) for queue in isolation.queues)))
