"""Level-synchronous search on one shard group."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace

from ...core import LimitExceeded, Limits, Statistics, no_initial_state, unbounded_network
from ...runtime.pulse import finding_trace
from ...runtime.stop import Stop
from ..native.base.linker import is_unbounded
from ..native.base.selfcheck import SelfCheck, is_sampled
from .bands import MANY_STATES, bands_between
from .group import ShardGroup
from .history import CompletedLevel, SearchHistory
from .messages import LevelSummary, ShardStatus, UnconfirmedViolation
from .oracle import PackedSuccessors, ReferenceOracle
from .rows import Rows, concatenate_rows
from .shard import Shard
from .tracing import TraceBuilder

TRACING = "found a violation; finding its trace"


@dataclass
class ShardedSearch:
    """Search that replays the levels in `ledger` and appends the remaining ones.

    It calls `poll` regularly and `on_level` after each new level. `suspect` belongs to the current level.
    """

    group: ShardGroup
    ledger: SearchHistory
    oracle: ReferenceOracle
    selfcheck: SelfCheck
    initial: PackedSuccessors
    limits: Limits
    statistics: Statistics
    poll: Callable[[], None]
    on_level: Callable[[], None]
    suspect: UnconfirmedViolation | None = None
    _before: LevelSummary = field(default_factory=LevelSummary)

    def run(self) -> None:
        """Search.

        Raises: `LimitExceeded`, `StopSearch`, `SelfCheckFailed`, `NotReducible`, `SlotOverflow`, shard errors.
        """
        self.statistics.depth, self.statistics.levels = 0, []
        self._count(LevelSummary())
        for depth, level in enumerate(self._levels()):
            self._take(level, depth)
            if not level.frontier:
                break
            self.statistics.frontier = level.frontier
            self.statistics.start_level(level.frontier, self._before.distinct, level.elapsed)
        self.selfcheck.finish()
        if not self._before.distinct and not self.oracle.findings.found:
            raise no_initial_state(self.oracle.model.system)

    def _levels(self) -> Iterator[CompletedLevel]:
        yield from self.ledger.levels
        with self._doing("reading the checkpoint"):
            self.group.each(Shard.restore, self.ledger.segments)
        while True:
            replace(self.limits, memory=None).check(self.statistics)
            self.ledger.levels.append(self._next())
            self.on_level()
            yield self.ledger.levels[-1]

    def _take(self, level: CompletedLevel, depth: int) -> None:
        """Count a level and report its violations."""
        self._count(level.tally)
        self._before += level.tally
        self.oracle.witness(level.tally.witnesses.values())
        if self.suspect:
            with self._doing(TRACING), finding_trace(TRACING):
                levels = self.ledger.levels[:depth]
                shortest = not any(map(self._has_bands, levels))
                TraceBuilder(self.group, self.oracle, levels, shortest, self.poll).explain(self.suspect)

    @contextmanager
    def _doing(self, what: str) -> Iterator[None]:
        self.statistics.doing = what
        yield
        self.statistics.doing = ""

    def _count(self, level: LevelSummary) -> None:
        stats, total = self.statistics, self._before + level
        stats.distinct, stats.generated = total.distinct, total.generated
        stats.actions, stats.cut = total.actions, total.cut
        self.suspect = level.suspect

    def _next(self) -> CompletedLevel:
        """Compute the next level. Raises: `LimitExceeded` if it is non-empty and exceeds the depth limit."""
        levels = self.ledger.levels
        self._compare(self.group.each(Shard.begin, levels[-1].segments if levels else (), self.oracle.goals()))
        ours = self._expand(levels[-1]) if levels else self._exchange(self.initial.states, self.initial.tally)
        segments, statuses = zip(*self.group.each(Shard.finish), strict=True)
        for samples in self.group.each(Shard.samples):
            self.selfcheck.cover(samples)
        written = tuple(segment for segment in segments if segment.end > segment.start)
        if written and self.limits.depth is not None and len(levels) >= self.limits.depth:
            self._count(LevelSummary())
            raise LimitExceeded(Stop.at_depth(self.limits.depth))
        return CompletedLevel(written, self._record_status(statuses, ours), self.statistics.elapsed)

    def _has_bands(self, level: CompletedLevel) -> bool:
        return is_unbounded(self.oracle.model.code) and level.frontier >= MANY_STATES

    def _expand(self, level: CompletedLevel) -> LevelSummary:
        """Expand larger message sets first, so that their successors subsume states that are still waiting."""
        nothing, ours = self.initial.states[:0], LevelSummary()
        if not self._has_bands(level):
            return self._exchange(nothing, ours)
        counts = set[int]().union(*self.group.each(Shard.messages, level.segments))
        for fewest, many in bands_between(min(counts), max(counts)):
            self.group.each(Shard.narrow, level.segments, fewest, many)
            ours = self._exchange(nothing, ours)
        return ours

    def _exchange(self, given: Rows, ours: LevelSummary) -> LevelSummary:
        """Run rounds until all states are expanded and delivered. Return the driver's own counts."""
        while True:
            self.poll()
            statuses = self.group.exchange(given)
            answers = [self._expand_by_reference(words) for status in statuses for words in status.unsure]
            given = concatenate_rows((answer.states for answer in answers), given.shape[1])
            ours = sum((answer.tally for answer in answers), ours)
            self._record_status(statuses, ours)
            if not len(given) and not any(status.waiting for status in statuses):
                return ours

    def _expand_by_reference(self, words: list[int]) -> PackedSuccessors:
        successors, suspect = self.oracle.successors(words, self.poll), UnconfirmedViolation(words, with_steps=True)
        finding = self.oracle.confirm(suspect)
        self.oracle.model.on_fallback(self.oracle.model.code.decode(words), finding is not None)
        if not finding:
            return successors
        return successors._replace(tally=replace(successors.tally, suspect=suspect))

    def _record_status(self, statuses: Sequence[ShardStatus], ours: LevelSummary) -> LevelSummary:
        tally = sum((status.tally for status in statuses), ours)
        self._count(tally)
        self.statistics.shards = tuple(status.usage for status in statuses)
        return tally

    def _compare(self, samples: Sequence[list[list[int]]]) -> None:
        """Cross-check one state of the level, less often as the depth grows."""
        sample, model, stats = max(samples), self.oracle.model, self.statistics
        self.selfcheck.reserve(sample)
        if sample and is_sampled(stats.depth):
            self.selfcheck.compare(sample)
            stats.unbounded = stats.unbounded or unbounded_network(model.system, model.code.decode(sample[0]))
