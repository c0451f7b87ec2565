"""Sharded exploration that resumes from checkpoints and recovers from lost shards."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import closing, suppress
from dataclasses import dataclass, field
from pathlib import Path

from ....models.language import ModelError
from ...codegen.interfaces.packed_steps import PortableCode
from ...core import (
    Finding,
    Findings,
    LimitExceeded,
    NotReducible,
    Options,
    Statistics,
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
from .checkpoints import Checkpoints
from .group import ShardGroup, ShardGroupFactory, ShardLost
from .history import SearchHistory
from .manifest import digest
from .messages import ResourceExhausted, ShardConfig
from .oracle import ReferenceOracle
from .search import ShardedSearch

MAX_LOSSES = 3
"""Number of shard losses without progress at which the search stops."""


class ShardedExplorer:
    """Exhaustive search whose result is independent of shards, threads and interruptions."""

    def __init__(
        self,
        model: NativeModel,
        options: Options,
        make_group: ShardGroupFactory,
        checkpoints: Checkpoints | None,
        disk: Path | None,
    ) -> None:
        folders = checkpoints.folder.absolute() if checkpoints else None, disk.absolute() if disk else None
        config = ShardConfig(PortableCode.of(model.code), *folders, options.limits.memory, options.workers)
        self.statistics = Statistics()
        self._driver = _Driver(model, options, make_group, config, checkpoints, self.statistics)

    @property
    def findings(self) -> list[Finding]:
        """Findings in the reference engine's order, followed by any violation that has no trace yet."""
        findings, seen = self._driver.oracle.findings.found, self._driver.seen
        if seen and all(finding.name != seen.name for finding in findings):
            return [*findings, seen]
        return findings

    @property
    def usage(self) -> Usage:
        """Resource usage of the shards, and the fingerprint collision probability."""
        driver, shards = self._driver, self.statistics.shards
        return Usage(
            threads=sum(shard.threads for shard in shards) or 1,
            memory={"table": sum(shard.memory for shard in shards)} if shards else {},
            collisions=collision_probability(driver.model, self.statistics, driver.ledger.fewest_shards),
            shards=shards,
            recovered=len(driver.lost_at),
            resumed=max(driver.resumed, driver.checkpoints.verified_depth) if driver.checkpoints else 0,
            checkpoint=driver.checkpoints.depth if driver.checkpoints else 0,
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
    """The search task that the main thread supervises. `lost_at` lists the depths at which shards were lost."""

    model: NativeModel
    options: Options
    make_group: ShardGroupFactory
    config: ShardConfig
    checkpoints: Checkpoints | None
    statistics: Statistics
    seen: Finding | None = None
    resumed: int = 0
    lost_at: list[int] = field(default_factory=list)
    _cancellation: BaseException | None = None

    def __post_init__(self) -> None:
        self.memory = RegionAllocator(None)
        findings = Findings(go_on=self.options.go_on, known_assertion=self.options.known_assertion)
        self.oracle = ReferenceOracle(self.model, self.options, findings, self.memory)
        self.ledger = SearchHistory("", self.model.slots, room=self.model.room)

    def begin(self, poll: Callable[[], None]) -> None:
        """Load the checkpoint and check the initial states."""
        self._initial = self.oracle.successors(None, poll)
        if self.checkpoints:
            self.ledger.code = digest([self.checkpoints.layout, sorted(set(self._initial.fingerprints))])
            self.ledger = self.checkpoints.begin(self.ledger, self._initial.states)
        if self.ledger.levels:
            self.resumed = self.ledger.depth
            self.statistics.started -= self.ledger.levels[-1].elapsed
        for finding in self.oracle.findings_after(None):
            self.oracle.findings.report(finding, tuple)

    def run(self) -> None:
        """Search, replacing the shard group whenever a shard is lost."""
        try:
            while lost := self._attempt():
                self._recover(lost)
        finally:
            with suppress(ResourceExhausted):  # the result reports the last checkpoint that was written
                self._save(last=True)

    def stop(self, why: BaseException) -> None:
        """Cancel the search from another thread."""
        self._cancellation = why

    def count(self) -> None:
        """Do nothing: statistics are updated after each round."""

    def _poll(self) -> None:
        if self._cancellation is not None:
            raise self._cancellation

    def _save(self, *, last: bool = False) -> None:
        if self.checkpoints:
            self.checkpoints.save(self.ledger, last=last)

    def _attempt(self) -> ShardLost | None:
        self.statistics.doing = "replacing a lost shard" if self.lost_at else "starting shards"
        try:
            with closing(self._start_group()) as group:
                self._search(group)
        except ShardLost as lost:
            return lost
        return None

    def _start_group(self) -> ShardGroup:
        try:
            return self.make_group(self.config, self.model.program, self._poll)
        except ModelError as error:
            if not self.lost_at:
                raise
            raise LimitExceeded(Stop(f"a shard was lost, and {error.what}", StopReason.WORKER_LOST)) from error

    def _search(self, group: ShardGroup) -> None:
        means = self.oracle, SelfCheck(self.model, self.memory), self._initial, self.options.limits, self.statistics
        search = ShardedSearch(group, self.ledger, *means, self._poll, self._save)
        try:
            search.run()
        except StopSearch:
            self.seen = None
            raise
        except (LimitExceeded, KeyboardInterrupt, ResourceExhausted, ShardLost):
            with suppress(NotReducible):  # a violation counts even without a trace
                if search.suspect:
                    self.seen = self.oracle.confirm(search.suspect)
            raise

    def _recover(self, lost: ShardLost) -> None:
        """Prepare a retry, from scratch if there are no checkpoints. Raises: `LimitExceeded` after repeated losses."""
        depth = len(self.ledger.levels)
        if sum(earlier >= depth for earlier in self.lost_at) + 1 >= MAX_LOSSES:
            why = f"a shard was lost {MAX_LOSSES} times without progress: {lost}"
            raise LimitExceeded(Stop(why, StopReason.WORKER_LOST))
        self.lost_at.append(depth)
        if not self.checkpoints:
            self.ledger.levels.clear()
