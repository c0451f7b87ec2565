"""A primary ships its log to backups, and commits an entry once all of them have it."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    AtMost,
    Bag,
    Cluster,
    Crash,
    Map,
    Process,
    Protocol,
    Range,
    Ref,
    Symbol,
    action,
    cluster,
    durable,
    every,
    invariant,
    message,
    receive,
    require,
    volatile,
)

Index = Annotated[int, Range(0, "entries")]


class Value(Symbol, size="values"):
    pass


@message
class Append:
    index: Index
    value: Value


@message
class Stored:
    length: Index


class Primary(Process):
    log: Annotated[list[Value], AtMost("entries")] = durable([])
    acked: Map[Ref[Backup], Index] = volatile(every(0))
    commit: Index = durable(0)

    @action
    def write(self, value: Value) -> None:
        self.log.append(value)

    @action
    def ship(self, to: Ref[Backup]) -> None:
        require(self.acked[to] < len(self.log))
        self.send(to, Append(self.acked[to], self.log[self.acked[to]]))

    @receive
    def on_stored(self, m: Stored, sender: Ref[Backup]) -> None:
        self.acked[sender] = max(self.acked[sender], m.length)
        if all(self.acked[b] > self.commit for b in self.members(Backup)):
            self.commit += 1


class Backup(Process):
    log: Annotated[list[Value], AtMost("entries")] = durable([])

    @receive
    def on_append(self, m: Append, sender: Ref[Primary]) -> None:
        if m.index == len(self.log):
            self.log.append(m.value)
        self.send(sender, Stored(len(self.log)))


class Shipping(Protocol):
    primaries: Cluster[Primary] = cluster(1)
    backups: Cluster[Backup] = cluster(2)
    entries: int = 2
    values: int = 2
    crashes: int = 1
    network = Bag(copies=1)
    faults = (Crash(times="crashes"),)

    @invariant
    def backups_hold_a_prefix(self) -> bool:
        """Each backup's log is a prefix of the primary's."""
        return all(b.log == p.log[: len(b.log)] for p in self.primaries for b in self.backups)

    @invariant
    def commits_are_on_every_backup(self) -> bool:
        """Every backup has all committed entries."""
        return all(p.commit <= len(b.log) for p in self.primaries for b in self.backups)
