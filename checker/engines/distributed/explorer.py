"""Sharded exploration that resumes from checkpoints and recovers from lost shards."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import closing, suppress
from dataclasses import dataclass

from ...core import (
    Finding,
    Findings,
    LimitExceeded,
    NotReducible,
    Options,
    StopSearch,
    Usage,
    run_until_stopped,
)
from ...runtime.stop import Stop, StopReason
from ..native.base.cancellation import run_cancellable
from ..native.base.collisions import collision_probability
from ..native.base.memory import RegionAllocator
from ..native.base.model import NativeModel
from ..native.base.selfcheck import SelfCheck
from .group import ShardGroup, ShardLost
from .history import SearchHistory
from .manifest import digest
from .messages import ResourceExhausted
from .oracle import ReferenceOracle
from .search import ShardedSearch
from .store import LevelStore

MAX_LOSSES = 3
"""Number of shard losses without progress at which the search stops."""


class ShardedExplorer:
    """Exhaustive search whose result is independent of shards, threads and interruptions.

    It goes on from the levels in `store`. `earlier` has the findings in them, if code with fewer slots computed them.
    """

    def __init__(self, model: NativeModel, options: Options, store: LevelStore, earlier: Sequence[Finding]) -> None:
        self.statistics = store.statistics
        self._earlier = earlier
        self._driver = _Driver(model, options, store)

    @property
    def findings(self) -> list[Finding]:
        """Findings in the reference engine's order, followed by any violation that has no trace yet."""
        findings = list(self._driver.oracle.findings.found)
        for other in (*self._earlier, self._driver.seen):
            if other and all(finding.name != other.name for finding in findings):
                findings.append(other)
        return findings

    @property
    def usage(self) -> Usage:
        """Resource usage of the shards, and the fingerprint collision probability."""
        store, shards = self._driver.store, self.statistics.shards
        return Usage(
            threads=sum(shard.threads for shard in shards) or 1,
            memory={"table": sum(shard.memory for shard in shards)} if shards else {},
            collisions=collision_probability(self._driver.model, self.statistics, store.ledger.fewest_shards),
            shards=shards,
            recovered=len(store.lost_at),
            resumed=max(store.resumed, store.checkpoints.verified_depth) if store.checkpoints else 0,
            checkpoint=store.checkpoints.depth if store.checkpoints else 0,
        )

    def run(self) -> Stop:
        """Explore, and return the reason for stopping.

        Raises: `FallbackRequired`, `SelfCheckFailed`; `ModelError` for a checkpoint or a cluster that cannot be used.
        """
        with closing(self._driver.memory):
            return run_until_stopped(self._search)

    def _search(self) -> None:
        try:
            with suppress(StopSearch):
                run_cancellable(self._driver, self._driver.options, self.statistics)
                self.statistics.complete = True
        except ResourceExhausted as why:
            raise LimitExceeded(why.stop) from why


@dataclass
class _Driver:
    """The search task that the main thread supervises."""

    model: NativeModel
    options: Options
    store: LevelStore
    seen: Finding | None = None

    def __post_init__(self) -> None:
        self.memory = RegionAllocator(None)
        findings = Findings(go_on=self.options.go_on, known_assertion=self.options.known_assertion)
        self.oracle = ReferenceOracle(self.model, self.options, findings, self.memory)

    def begin(self, poll: Callable[[], None]) -> None:
        """Load the checkpoint and check the initial states."""
        self._initial = self.oracle.successors(None, poll)
        layout = self.store.checkpoints.layout if self.store.checkpoints else ""
        code = digest([layout, sorted(set(self._initial.fingerprints))])
        fresh = SearchHistory(code, self.model.slots, room=self.model.room, layout=layout)
        self.store.begin(self.model, fresh)
        for finding in self.oracle.findings_after(None):
            self.oracle.findings.report(finding, tuple)

    def run(self) -> None:
        """Search, replacing the shard group whenever a shard is lost."""
        try:
            while lost := self._attempt():
                self._recover(lost)
        finally:
            with suppress(ResourceExhausted):  # the result reports the last checkpoint that was written
                self.store.save(last=True)

    def stop(self, why: BaseException) -> None:
        """Cancel the search from another thread."""
        self.store.cancellation = why

    def count(self) -> None:
        """Do nothing: statistics are updated after each round."""

    def _attempt(self) -> ShardLost | None:
        try:
            with self.store.shards(self.oracle, self.options) as group:
                self._search(group)
        except ShardLost as lost:
            return lost
        return None

    def _search(self, group: ShardGroup) -> None:
        store = self.store
        means = self.oracle, SelfCheck(self.model, self.memory), self._initial, self.options.limits, store.statistics
        search = ShardedSearch(group, store.ledger, *means, store.poll, store.save)
        try:
            search.run()
        except StopSearch:
            self.seen = None
            raise
        except LimitExceeded, KeyboardInterrupt, ResourceExhausted, ShardLost:
            with suppress(NotReducible):  # a violation counts even without a trace
                if search.suspect:
                    self.seen = self.oracle.confirm(search.suspect)
            raise

    def _recover(self, lost: ShardLost) -> None:
        """Prepare a retry, from scratch if there are no checkpoints. Raises: `LimitExceeded` after repeated losses."""
        store = self.store
        depth = len(store.ledger.levels)
        if sum(earlier >= depth for earlier in store.lost_at) + 1 >= MAX_LOSSES:
            why = f"a shard was lost {MAX_LOSSES} times without progress: {lost}"
            raise LimitExceeded(Stop(why, StopReason.WORKER_LOST))
        store.lost_at.append(depth)
        if not store.checkpoints:
            store.ledger.levels.clear()
