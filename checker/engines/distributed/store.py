"""The completed levels and the shards of a sharded search. They survive a recompilation with more slots."""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import replace
from pathlib import Path

from ....models.language import ModelError
from ...codegen.interfaces.packed_steps import FallbackRequired, PortableCode
from ...codegen.layout.slots import SlotOverflow
from ...core import LimitExceeded, Options, Statistics
from ...runtime.stop import Stop, StopReason
from ..native.base.model import NativeModel
from .checkpoints import Checkpoints
from .conversion import convert_levels
from .group import ShardGroup, ShardGroupFactory
from .history import SearchHistory
from .messages import ResourceExhausted, ShardConfig
from .oracle import ReferenceOracle
from .shard import Shard


class LevelStore:
    """The completed levels of one search, and the shards that hold them.

    `resumed` is the depth of the checkpoint from which it started, and `lost_at` lists the depths at which shards were
    lost. `poll` raises the `cancellation`, if there is one.
    """

    def __init__(self, make_group: ShardGroupFactory, checkpoints: Checkpoints | None, disk: Path | None) -> None:
        self.checkpoints = checkpoints
        self.ledger = SearchHistory("", 0)
        self.statistics = Statistics()
        self.resumed = 0
        self.lost_at: list[int] = []
        self.cancellation: BaseException | None = None
        self._make_group = make_group
        self._folders = checkpoints.folder.absolute() if checkpoints else None, disk.absolute() if disk else None
        self._group: ShardGroup | None = None
        self._model: NativeModel | None = None  # the one whose layout the levels have
        self._fresh = self.ledger

    def begin(self, model: NativeModel, fresh: SearchHistory) -> None:
        """Prepare for the code of `model`, whose empty history is `fresh`. Raises: as `Checkpoints.begin`."""
        self._fresh = fresh
        if self._model is not None:
            return
        self.ledger = self.checkpoints.begin(fresh) if self.checkpoints else fresh
        self._model = model
        self.resumed = self.ledger.depth
        self.statistics.started = time.monotonic()
        if self.ledger.levels:
            self.statistics.started -= self.ledger.levels[-1].elapsed

    @contextmanager
    def shards(self, oracle: ReferenceOracle, options: Options) -> Iterator[ShardGroup]:
        """Yield shards with the oracle's code, and the levels in its layout. After an overflow, they are kept.

        Raises: shard errors; `LimitExceeded` if lost shards cannot be replaced.
        """
        is_waiting = False
        try:
            yield self._prepare(oracle, options)
        except SlotOverflow, FallbackRequired:
            if self._group:  # Its tables would leave the compiler no memory, and have the old fingerprints.
                self._group.each(Shard.release)
                is_waiting = True
            raise
        finally:
            if not is_waiting:
                self.close()

    def _prepare(self, oracle: ReferenceOracle, options: Options) -> ShardGroup:
        if oracle.model is self._model:
            return self._start(oracle.model, options)
        assert self._model is not None
        old = self.ledger
        try:
            self._tidy()
            group = self._start(oracle.model, options)
            self.statistics.doing = "converting the stored states to more slots"
            levels = convert_levels(group, old, self._model, oracle, self.poll)
        except BaseException:
            with suppress(ResourceExhausted):
                self._tidy()
            raise
        self.ledger = replace(self._fresh, levels=levels, shards_before=old.fewest_shards if levels else 0)
        self._model = oracle.model
        if self.checkpoints:
            self.checkpoints.grow(old, self.ledger)
        group.each(Shard.drop_outgrown)
        return group

    def _tidy(self) -> None:
        if self.checkpoints:
            self.checkpoints.tidy(self.ledger)

    def _start(self, model: NativeModel, options: Options) -> ShardGroup:
        self.statistics.doing = "replacing a lost shard" if self.lost_at and not self._group else "starting shards"
        config = ShardConfig(PortableCode.of(model.code), *self._folders, options.limits.memory, options.workers)
        if self._group:
            self._group.reload(config, model.program)
            return self._group
        try:
            self._group = self._make_group(config, model.program, self.poll)
        except ModelError as error:
            if not self.lost_at:
                raise
            raise LimitExceeded(Stop(f"a shard was lost, and {error.what}", StopReason.WORKER_LOST)) from error
        return self._group

    def poll(self) -> None:
        """Raise the `cancellation`, if there is one."""
        if self.cancellation is not None:
            raise self.cancellation

    def save(self, *, last: bool = False) -> None:
        """Write a checkpoint, as `Checkpoints.save` does."""
        if self.checkpoints:
            self.checkpoints.save(self.ledger, last=last)

    def close(self) -> None:
        """Release the shards. Without a checkpoint, their states are lost."""
        group, self._group = self._group, None
        if group:
            group.close()
