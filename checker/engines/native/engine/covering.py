"""Antichain search for an unbounded network, where a state subsumes those with a subset of its messages."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import replace

from .....models.semantics import Outcome, PropertyFailed, State, StepFailed
from ....core import (
    Finding,
    Findings,
    LimitExceeded,
    Options,
    Statistics,
    check_transition,
    failed_step,
    no_initial_state,
    require_stuttering,
    saturate_network,
)
from ....runtime.stop import Stop
from ..contract import STATES_AT, STEPS_AT
from .control import (
    ARENA_FULL,
    ARENA_SIZE,
    ARENA_USED,
    BAD_STATE,
    BAD_STEP,
    BAND_MAX,
    BAND_MIN,
    CTRL_WORDS,
    ENTRY,
    EVALUATE_ONLY,
    KNOWN,
    KNOWN_STEPS,
    LEAST_FOUND,
    MOST_FOUND,
    POSITION,
    VERDICT,
    VISIBLE_STUTTER,
)
from .frontier import WorkItem
from .levels import LevelSearch
from .memory import RegionAllocator
from .model import NativeModel, disagreement_error
from .program import sizes
from .worker import NO_LIMIT, SearchWorker

BANDS = 12
"""Number of bands, by message count, for a level with at least MANY_STATES states."""
MANY_STATES = 2000


def bands_between(least: int, most: int) -> list[tuple[int, int]]:
    """Split a range of message counts into inclusive bands, highest first."""
    width = -(-(most + 1 - least) // BANDS)
    return [(fewest, fewest + width - 1) for fewest in range(least, most + 1, width)][::-1]


class CoveringSearch(LevelSearch):
    """Search that visits only the maximal message sets of each control state, and counts control states."""

    def __init__(
        self,
        model: NativeModel,
        options: Options,
        memory: RegionAllocator,
        statistics: Statistics,
        findings: Findings,
        *,
        logged: bool,
    ) -> None:
        known = sizes(model.code)
        self._item, self._chunk = known["ITEM"], known["CHUNK"]
        super().__init__(model, options, memory, statistics, findings, logged=logged, item=self._item, width=2)
        self._memory = memory
        self._logged = logged
        self._arena = memory.reserve("places")
        # Address 0 is null.
        self._memory.use(1, "places")
        self._shared.cells[ARENA_USED] = self._shared.cells[ARENA_SIZE] = 1

    def run(self) -> None:
        """Search. Also raises `ModelError` if the constraints exclude every initial state."""
        super().run()
        if not any(worker.distinct for worker in self._workers) and not self._findings.found:
            raise no_initial_state(self._model.system)

    def _grow_arena(self) -> None:
        """Extend the arena by one chunk. Raises: `MemoryLimitExceeded`."""
        with self._model.lock:
            self._memory.use(self._chunk, "places")
            self._shared.cells[ARENA_SIZE] += self._chunk

    def _words_of(self, item: WorkItem, index: int) -> list[int]:
        return self._item_state(item.block.region.read(index * self._item, self._item))

    def _item_state(self, item: list[int]) -> list[int]:
        """Convert a frontier item to a packed state."""
        return [*self._arena.read(item[0] + CTRL_WORDS, self._model.code.messages_at), *item[1:]]

    def _enter(self, state: State) -> None:
        worker = self._workers[0]
        self._serial_queue.ensure_capacity()
        new = -1
        while new < 0:
            worker.put([(0, self._model.code.encode(state))])
            new = self._model.program.insert_initial_item(self._shared, worker.region, self._table.region, self._arena)
            if new < 0:
                self._grow_arena()
        if new:
            worker.keep(worker.state(0)[: self._item])

    def _check(self, level: list[WorkItem]) -> None:
        self._limits.time.check(self._statistics)
        if self._limits.depth is not None and self._statistics.depth > self._limits.depth:
            # The last level had to be expanded, because states are evaluated only on expansion.
            self._statistics.depth = self._limits.depth
            raise LimitExceeded(Stop.at_depth(self._limits.depth))
        self._selfcheck.sample_level(level, self._words_of)

    def _work(self, level: list[WorkItem], do: Callable[[int, WorkItem], bool]) -> None:
        """Expand larger message sets first, so that they subsume states that are still waiting.

        When recording a trace, evaluate all states before expanding any: a violation in a state has a shorter trace
        than one in its steps.
        """
        bands = [] if self._logged else self._bands(sum(item.states for item in level))
        for evaluate_only in (1, 0) if self._logged else (0,):
            for fewest, many in bands or [(0, NO_LIMIT)]:
                self._is_last = not evaluate_only and (not bands or (fewest, many) == bands[-1])
                for worker in self._workers:
                    worker.cells[BAND_MIN], worker.cells[BAND_MAX], worker.cells[EVALUATE_ONLY] = (
                        fewest,
                        many,
                        evaluate_only,
                    )
                super()._work(level, do)

    def _bands(self, states: int) -> list[tuple[int, int]]:
        """Return the ranges of message counts in expansion order."""
        least = min(worker.cells[LEAST_FOUND] for worker in self._workers)
        most = max(worker.cells[MOST_FOUND] for worker in self._workers)
        for worker in self._workers:
            worker.cells[LEAST_FOUND], worker.cells[MOST_FOUND] = NO_LIMIT, 0
        return [(0, NO_LIMIT)] if states < MANY_STATES or most < least else bands_between(least, most)

    def _advance(self, worker: SearchWorker, item: WorkItem) -> int:
        region, block, cover = worker.region, worker.block.region, self._model.program.cover
        return cover(self._shared, region, item.block.region, block, self._table.region, self._arena)

    def _handle_status(self, worker: SearchWorker, item: WorkItem, code: int) -> bool:
        if code == ARENA_FULL:
            self._grow_arena()
        return code == ARENA_FULL or super()._handle_status(worker, item, code)

    def _confirm(self, worker: SearchWorker, item: WorkItem, code: int) -> None:
        items = self._frontier.path(item.block, worker.cells[POSITION])
        path = [self._model.code.decode(self._item_state(each)) for each in items]
        if code == VISIBLE_STUTTER:
            require_stuttering(self._model.system, self._model.evaluator, path[-1])
        after = self._model.code.decode(worker.state(0)) if code == BAD_STATE else None
        before = path if after != path[-1] else path[:-1]
        findings = list(self._in_state(after, before) if after else self._on_steps(path[-1]))
        for finding in findings:
            self._findings.report(finding, lambda: map(self._model.representative, before))
        if not findings:
            raise disagreement_error("a violation", "none", path[-1])
        if code == BAD_STATE:
            worker.cells[KNOWN] |= worker.cells[VERDICT] >> STATES_AT
        elif code == BAD_STEP:
            worker.cells[KNOWN_STEPS] |= worker.tag(worker.cells[ENTRY]) >> STEPS_AT

    def _in_state(self, state: State, path: list[State]) -> Iterator[Finding]:
        """Yield the findings in `state`, which `path` leads to."""
        before, after = path[-1] if path else None, self._model.representative(state)
        for finding in check_transition(self._model.system, self._model.evaluator, before, None, state):
            yield replace(finding, after=after)

    def _on_steps(self, before: State) -> Iterator[Finding]:
        """Yield the findings in the steps from `before`, after applying all send-only steps."""
        state = saturate_network(self._model.system, before)
        for step, tried in self._model.system.attempts(state):
            if isinstance(tried, StepFailed):
                yield failed_step(tried, before)
            elif isinstance(tried, Outcome):
                form = self._model.representative
                try:
                    for p in self._model.evaluator.of_step(state, step, tried.state):
                        yield Finding("step invariant", p.name, before, form(tried.state))
                except PropertyFailed as failed:
                    yield Finding("error", failed.name, before, form(tried.state), failed.cause)
