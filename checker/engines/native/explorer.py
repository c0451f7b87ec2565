"""Exhaustive search in machine code."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from contextlib import closing, contextmanager, nullcontext, suppress
from dataclasses import replace
from typing import TYPE_CHECKING

from ...core import Finding, Findings, Options, SelfCheckFailed, Statistics, StopSearch, Usage, run_until_stopped
from ...runtime.stop import COMPLETED, Stop, StopReason
from .base.cancellation import run_cancellable
from .base.collisions import collision_probability
from .base.memory import SIZES, AllocationSizes, RegionAllocator
from .base.model import NativeModel
from .interned.choice import EncodingChoice
from .packed.levels import Order
from .packed.search import Restart

if TYPE_CHECKING:
    from .tables.model import TableModel


class NativeExplorer:
    """Multithreaded search with the same results as the reference engine, over fingerprints or else over tables.

    Only a pass in the reference engine's order has paths. If the first has not kept that order up to a violation, a
    second one follows. The reference engine confirms every finding.
    """

    def __init__(self, model: NativeModel | TableModel, options: Options, sizes: AllocationSizes = SIZES) -> None:
        self._model = model
        self._options = options
        self._sizes = sizes
        # Findings of the first pass, and of the second pass with traces.
        self._seen = Findings(go_on=False, known_assertion=options.known_assertion)
        self._found = Findings(go_on=options.go_on, known_assertion=options.known_assertion)
        self._memory: Counter[str] = Counter()
        self._encoding = EncodingChoice(model, options) if isinstance(model, NativeModel) else None
        self.statistics = Statistics()

    @property
    def findings(self) -> list[Finding]:
        """Findings in the reference engine's order, then any that an interrupted second pass has not reached."""
        names = {finding.name for finding in self._found.found}
        return self._found.found + [finding for finding in self._seen.found if finding.name not in names]

    @property
    def usage(self) -> Usage:
        """Threads, memory and fingerprint collision probability."""
        collisions = (
            collision_probability(self._model, self.statistics) if isinstance(self._model, NativeModel) else 0.0
        )
        return Usage(self._options.workers, dict(self._memory), collisions)

    def run(self) -> Stop:
        """Explore and return the stop reason, or `COMPLETED`.

        Raises: `FallbackRequired` if the run needs the reference engine; `SelfCheckFailed`.
        """
        with self._encoding or nullcontext():
            return self._run_passes()

    def _run_passes(self) -> Stop:
        limits = self._options.limits
        # The first pass over tables is not breadth-first.
        needs_order = limits.depth is not None or self._options.tests_every_state
        needs_levels = needs_order and not isinstance(self._model, NativeModel)
        if limits.states is None and not needs_levels:
            ended = run_until_stopped(lambda: self._search(self._seen, logged=False))
            if not isinstance(self._model, NativeModel):
                self._seen.found[:] = [replace(finding, path=None) for finding in self._seen.found]
            if not self._seen.found or ended.reason is StopReason.INTERRUPTED:
                return ended
            if self._seen.found[0].path is not None and not self._options.go_on:
                return COMPLETED
            self.statistics = Statistics(started=self.statistics.started)
            if (
                not self._options.go_on
            ):  # The second pass ends at the violation, which the counts of the first must not prevent.
                self._options = replace(self._options, limits=limits.uncounted)
        ended = run_until_stopped(lambda: self._search(self._found, logged=True))
        if not ended:
            if self._seen.found and not self._found.found:
                raise SelfCheckFailed("the machine code could not reproduce its finding in the second pass")
            self._seen.found.clear()
        return ended

    def _search(self, findings: Findings, *, logged: bool) -> None:
        with suppress(StopSearch):
            if not isinstance(self._model, NativeModel):
                from .tables.passes import search_tables  # Other searches need not import its kernels.

                search_tables(self._model, self._options, self._allocator, self.statistics, findings, ordered=logged)
            else:
                self._search_levels(findings, logged=logged)
            self.statistics.complete = True

    def _search_levels(self, findings: Findings, *, logged: bool) -> None:
        assert self._encoding is not None
        assert isinstance(self._model, NativeModel)
        order = Order.REQUIRED if logged else Order.WHILE_CHEAP
        while True:
            with self._allocator() as memory, suppress(Restart):
                given = self._model, self._options, memory, self.statistics, findings
                with closing(self._encoding.search(*given, order=order)) as search:
                    return run_cancellable(search, self._options, self.statistics)
            self.statistics = Statistics(started=self.statistics.started)

    @contextmanager
    def _allocator(self) -> Iterator[RegionAllocator]:
        """Provide the memory of one pass."""
        memory = RegionAllocator(self._options.limits.memory, self._sizes)
        try:
            yield memory
        finally:
            self._memory = max(self._memory, memory.peak, key=Counter.total)
            memory.close()
