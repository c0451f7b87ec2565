"""A view change that sends whole logs of stamped entries. The new leader adopts the most recent one."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    AtMost,
    Bag,
    Cluster,
    Crash,
    Process,
    Protocol,
    Range,
    Ref,
    Symbol,
    action,
    cluster,
    durable,
    invariant,
    message,
    receive,
    require,
    volatile,
)

View = Annotated[int, Range(0, "views")]
Length = Annotated[int, Range(0, "operations")]


class Value(Symbol, size="values"):
    pass


Log = Annotated[tuple[tuple[View, Value], ...], AtMost("operations")]


@message
class Campaign:
    view: View


@message
class Support:
    view: View
    log: Log


@message
class Install:
    view: View
    log: Log
    commit: Length


@message
class Installed:
    view: View
    length: Length


def recency(log: Log) -> tuple[int, int]:
    """Return the view of the last entry, and the length."""
    return (log[len(log) - 1][0] if len(log) > 0 else 0), len(log)


class Member(Process):
    view: View = durable(0)
    log: Log = durable(())
    commit: Length = volatile(0)
    is_leader: bool = volatile(False)
    supporters: set[Ref[Member]] = volatile(set())
    best: Log = volatile(())
    holders: set[Ref[Member]] = volatile(set())

    @action
    def campaign(self) -> None:
        self.follow(self.view + 1)
        self.supporters = {self.id}
        self.best = self.log
        self.broadcast(Campaign(self.view))

    def follow(self, view: View) -> None:
        self.view = view
        self.is_leader = False
        self.supporters = set()

    @receive
    def on_campaign(self, m: Campaign, sender: Ref[Member]) -> None:
        if m.view > self.view:
            self.follow(m.view)
            self.send(sender, Support(m.view, self.log))

    @receive
    def on_support(self, m: Support, sender: Ref[Member]) -> None:
        if m.view == self.view and self.id in self.supporters and not self.is_leader:
            self.supporters.add(sender)
            if recency(m.log) > recency(self.best):
                self.best = m.log
            if self.is_quorum(self.supporters):
                self.is_leader = True
                self.log = self.best
                self.holders = set()

    @action
    def write(self, value: Value) -> None:
        require(self.is_leader)
        self.log += ((self.view, value),)
        self.holders = {self.id}
        self.broadcast(Install(self.view, self.log, self.commit))

    @receive
    def on_install(self, m: Install, sender: Ref[Member]) -> None:
        if m.view >= self.view and recency(m.log) > recency(self.log):
            self.follow(m.view)
            self.log = m.log
            self.commit = max(self.commit, m.commit)
            self.send(sender, Installed(m.view, len(m.log)))

    @receive
    def on_installed(self, m: Installed, sender: Ref[Member]) -> None:
        if self.is_leader and m.view == self.view and m.length == len(self.log):
            self.holders.add(sender)
            if self.is_quorum(self.holders):
                self.commit = len(self.log)


class AdoptedLogs(Protocol):
    nodes: Cluster[Member] = cluster(3)
    views: int = 2
    operations: int = 1
    values: int = 2
    crashes: int = 0
    network = Bag(copies=1)
    faults = (Crash(times="crashes"),)

    @invariant
    def committed_prefixes_agree(self) -> bool:
        """Each replica has the entries that it has committed, and no two have committed different ones."""
        return all(node.commit <= len(node.log) for node in self.nodes) and all(
            one.log[i] == other.log[i]
            for one in self.nodes
            for other in self.nodes
            for i in range(min(one.commit, other.commit))
        )
