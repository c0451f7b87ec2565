"""Exhaustive search in machine code."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from contextlib import closing, contextmanager, nullcontext, suppress
from dataclasses import replace
from typing import TYPE_CHECKING

from ...core import Finding, Findings, Options, SelfCheckFailed, Statistics, StopSearch, Usage, run_until_stopped
from ...core.counterexamples.keeping import describe_untraced
from ...runtime.pulse import finding_trace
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
        options = self._options
        # The first pass over tables is not breadth-first.
        needs_order = options.limits.depth is not None or options.tests_every_state
        needs_levels = needs_order and not isinstance(self._model, NativeModel)
        if options.limits.states is not None or needs_levels:
            return self._run_pass(options, self._found, ordered=True)
        ended = self._run_pass(options, self._seen, ordered=False)
        if not isinstance(self._model, NativeModel):
            self._seen.found[:] = [replace(finding, path=None) for finding in self._seen.found]
        if not self._seen.found or ended.reason is StopReason.INTERRUPTED:
            return ended
        if not options.go_on:
            return self._find_trace()
        # This pass goes on past the violation, so the budget has to end it.
        options = replace(options, limits=options.limits_after_finding or options.limits)
        with finding_trace(self._describe_first_finding("searching for more")):
            ended = self._run_again(options, self._found)
        if ended.reason is StopReason.TIME and options.limits.is_budget and not self._found.found:
            return self._find_trace() or ended
        return ended

    def _find_trace(self) -> Stop:
        """Give the finding of the first pass a path. That pass may have used up the counted work and the budget."""
        if self._seen.found[0].path is not None:
            return COMPLETED
        self._found = Findings(go_on=False, known_assertion=self._options.known_assertion)
        with finding_trace(self._describe_first_finding("finding its trace")):
            return self._run_again(replace(self._options, limits=self._options.limits.for_trace), self._found)

    def _describe_first_finding(self, activity: str) -> str:
        is_unbounded = not isinstance(self._model, NativeModel)
        return describe_untraced(self._seen.found[0], activity, is_on_unbounded_network=is_unbounded)

    def _run_again(self, options: Options, findings: Findings) -> Stop:
        self.statistics = Statistics(started=self.statistics.started)
        ended = self._run_pass(options, findings, ordered=True)
        if not ended:
            if not findings.found:
                raise SelfCheckFailed("the machine code could not reproduce its finding in the second pass")
            self._seen.found.clear()
        return ended

    def _run_pass(self, options: Options, findings: Findings, *, ordered: bool) -> Stop:
        def search() -> None:
            with suppress(StopSearch):
                if isinstance(self._model, NativeModel):
                    self._search_levels(options, findings, Order.REQUIRED if ordered else Order.WHILE_CHEAP)
                else:
                    from .tables.passes import search_tables  # Other searches need not import its kernels.

                    search_tables(self._model, options, self._allocator, self.statistics, findings, ordered=ordered)
                self.statistics.complete = True

        return run_until_stopped(search)

    def _search_levels(self, options: Options, findings: Findings, order: Order) -> None:
        assert self._encoding is not None
        assert isinstance(self._model, NativeModel)
        while True:
            with self._allocator() as memory, suppress(Restart):
                given = self._model, options, memory, self.statistics, findings
                with closing(self._encoding.search(*given, order=order)) as search:
                    return run_cancellable(search, options, self.statistics)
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
