"""A source region merges into a target region. Each store has a peer of both, and applies their logs at its own pace.

To commit a merge, the target peer lets the source peer catch up, until that has applied a PrepareMerge. A slow peer
stops at the PrepareMerge of an earlier attempt that was rolled back, and the writes between the two are lost.
"""

from __future__ import annotations

from typing import Annotated, Literal

from quorate.models.language import (
    AtMost,
    Cluster,
    MessageSet,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    explanation,
    invariant,
    message,
    receive,
    require,
    volatile,
)

Index = Annotated[int, Range(0, "entries")]
Epoch = Annotated[int, Range(0, "splits")]
Entry = Literal["empty", "write", "prepare", "rollback"]
Log = Annotated[list[Entry], AtMost("entries")]


@message
class Append:
    index: Index
    entry: Entry


@message
class TargetEpoch:
    epoch: Epoch


@message
class AskMerge:
    epoch: Epoch
    log: Log


@message
class CommitMerge:
    log: Log


class Source(Process):
    """The source region's Raft group. Its log has only committed entries."""

    log: Log = durable([])
    target_epoch: Epoch = durable(0)
    merging_at: Epoch | None = durable(None)

    def commit(self, entry: Entry) -> None:
        self.broadcast(Append(len(self.log), entry), to=Store)
        self.log.append(entry)

    @action
    def write(self) -> None:
        require(self.merging_at is None)
        self.commit("write")

    @action
    def prepare_merge(self) -> None:
        require(self.merging_at is None)
        self.merging_at = self.target_epoch
        self.commit("prepare")
        self.broadcast(AskMerge(self.target_epoch, self.log.copy()), to=Target)

    @receive
    def on_target_epoch(self, m: TargetEpoch) -> None:
        self.target_epoch = max(self.target_epoch, m.epoch)

    @action
    def roll_back(self) -> None:
        require(self.merging_at is not None and self.merging_at < self.target_epoch)
        self.merging_at = None
        self.commit("rollback")


class Target(Process):
    """The target region's Raft group."""

    epoch: Epoch = durable(0)
    merged: bool = durable(False)

    @action
    def split(self) -> None:
        require(not self.merged)
        self.epoch += 1
        self.broadcast(TargetEpoch(self.epoch), to=Source)

    @receive
    def on_ask_merge(self, m: AskMerge) -> None:
        if m.epoch == self.epoch and not self.merged:
            self.merged = True
            self.broadcast(CommitMerge(m.log), to=Store)


class Store(Process):
    log: Log = durable([])
    applied: Index = durable(0)
    writes: Index = durable(0)
    prepared_at: Index | None = durable(None)
    merge_at: Index | None = volatile(None)
    merged: bool = durable(False)

    @receive
    def on_append(self, m: Append) -> None:
        if m.index == len(self.log):
            self.log.append(m.entry)

    @action
    def apply(self) -> None:
        require(self.applied < len(self.log) and not self.merged)
        entry = self.log[self.applied]
        self.applied += 1
        if entry == "write":
            self.writes += 1
        else:
            self.prepared_at = self.applied if entry == "prepare" else None

    @receive
    def on_commit_merge(self, m: CommitMerge) -> None:
        self.log.extend(m.log[len(self.log) :])
        self.merge_at = len(m.log)

    @action
    def finish_merge(self) -> None:
        require(self.merge_at is not None and self.has_caught_up())
        self.merged = True

    def has_caught_up(self) -> bool:
        return self.prepared_at is not None


class Merge(Protocol):
    sources: Cluster[Source] = cluster(1)
    targets: Cluster[Target] = cluster(1)
    stores: Cluster[Store] = cluster(3)
    entries: int = 2
    splits: int = 1
    network = MessageSet()

    @invariant
    @explanation("{store} has merged with {store.writes} writes, but the source's log is {source.log}")
    def merge_keeps_writes(self) -> bool:
        """A merged region has every write of the source."""
        return all(
            store.writes == source.log.count("write")
            for store in self.stores
            if store.merged
            for source in self.sources
        )
