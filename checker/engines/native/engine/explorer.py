"""Exhaustive search in machine code."""

from __future__ import annotations

from collections import Counter
from contextlib import suppress
from dataclasses import replace

from ....core import Finding, Findings, Options, SelfCheckFailed, Statistics, StopSearch, Usage, run_until_stopped
from ....runtime.stop import Stop, StopReason
from .collisions import collision_probability
from .covering import CoveringSearch
from .interned.choice import EncodingChoice
from .memory import SIZES, AllocationSizes, RegionAllocator
from .model import NativeModel
from .program import is_unbounded
from .search import Restart
from .watch import run_cancellable


class NativeExplorer:
    """Multithreaded search over 64-bit fingerprints, with the same results as the reference engine.

    After a violation, a second pass runs in the reference engine's order and records parents. The reference engine
    confirms every finding.
    """

    def __init__(self, model: NativeModel, options: Options, sizes: AllocationSizes = SIZES) -> None:
        self._model = model
        self._options = options
        self._sizes = sizes
        # Findings of the first pass, and of the second pass with traces.
        self._seen = Findings(go_on=False)
        self._found = Findings(go_on=options.go_on)
        self._memory: Counter[str] = Counter()
        self._encoding = EncodingChoice(model, options)
        self.statistics = Statistics()

    @property
    def findings(self) -> list[Finding]:
        """Findings in the reference engine's order, then any that an interrupted second pass left without a trace."""
        names = {finding.name for finding in self._found.found}
        return self._found.found + [replace(f, path=None) for f in self._seen.found if f.name not in names]

    @property
    def usage(self) -> Usage:
        """Threads, memory and fingerprint collision probability."""
        return Usage(self._options.workers, dict(self._memory), collision_probability(self._model, self.statistics))

    def run(self) -> Stop:
        """Explore and return the stop reason, or `COMPLETED`.

        Raises: `FallbackRequired` if the run needs the reference engine; `SelfCheckFailed`.
        """
        with self._encoding:
            return self._run_passes()

    def _run_passes(self) -> Stop:
        if self._options.limits.states is None:
            ended = run_until_stopped(lambda: self._search(self._seen, logged=False))
            if not self._seen.found or ended.reason is StopReason.INTERRUPTED:
                return ended
            self.statistics = Statistics(started=self.statistics.started)
        ended = run_until_stopped(lambda: self._search(self._found, logged=True))
        if not ended:
            if self._seen.found and not self._found.found:
                raise SelfCheckFailed("the machine code could not reproduce its finding in the second pass")
            self._seen.found.clear()
        return ended

    def _search(self, findings: Findings, *, logged: bool) -> None:
        while True:
            memory = RegionAllocator(self._options.limits.memory, self._sizes)
            try:
                kind = CoveringSearch if is_unbounded(self._model.code) else self._encoding.search
                search = kind(self._model, self._options, memory, self.statistics, findings, logged=logged)
                with suppress(StopSearch):
                    run_cancellable(search, self._options, self.statistics)
                    self.statistics.complete = True
                return
            except Restart:
                self.statistics = Statistics(started=self.statistics.started)
            finally:
                self._memory = max(self._memory, memory.peak, key=Counter.total)
                memory.close()
