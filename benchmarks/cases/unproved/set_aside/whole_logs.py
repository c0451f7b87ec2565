"""An elected leader sends its whole log, and a follower replaces its own with it."""

from __future__ import annotations

from typing import Annotated, Literal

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
    record,
    require,
    volatile,
)

View = Annotated[int, Range(0, "views")]


class Value(Symbol, size="values"):
    pass


@record
class Operation:
    view: View
    value: Value


Log = Annotated[tuple[Operation, ...], AtMost("operations")]


@message
class Campaign:
    view: View


@message
class Support:
    view: View
    granted: bool


@message
class Install:
    view: View
    log: Log


class Replica(Process):
    view: View = durable(0)
    supports: Ref[Replica] | None = durable(None)
    log: Log = durable(())
    status: Literal["backup", "campaigning", "primary"] = volatile("backup")
    supporters: set[Ref[Replica]] = volatile(set())

    @action
    def campaign(self) -> None:
        self.view += 1
        self.supports = self.id
        self.status = "campaigning"
        self.supporters = {self.id}
        self.broadcast(Campaign(self.view))

    @receive
    def on_campaign(self, m: Campaign, sender: Ref[Replica]) -> None:
        self.observe(m.view)
        granted = m.view == self.view and self.supports in (None, sender)
        if granted:
            self.supports = sender
        self.send(sender, Support(self.view, granted))

    @receive
    def on_support(self, m: Support, sender: Ref[Replica]) -> None:
        self.observe(m.view)
        if m.granted and m.view == self.view and self.status == "campaigning":
            self.supporters.add(sender)
            if self.is_quorum(self.supporters):
                self.status = "primary"

    @action
    def request(self, value: Value) -> None:
        require(self.status == "primary")
        self.log += (Operation(self.view, value),)
        self.broadcast(Install(self.view, self.log))

    @receive
    def on_install(self, m: Install) -> None:
        self.observe(m.view)
        if m.view == self.view:
            self.status = "backup"
            self.log = m.log

    def observe(self, view: View) -> None:
        if view > self.view:
            self.view = view
            self.supports = None
            self.status = "backup"


class WholeLogs(Protocol):
    replicas: Cluster[Replica] = cluster(3)
    views: int = 2
    operations: int = 2
    values: int = 2
    crashes: int = 1
    network = Bag(copies=1)
    faults = (Crash(times="crashes"),)

    @invariant
    def logs_match(self) -> bool:
        """Two logs with an operation of one view at one position are equal up to there."""
        return all(
            a.log[j] == b.log[j]
            for a in self.replicas
            for b in self.replicas
            for i in range(min(len(a.log), len(b.log)))
            if a.log[i].view == b.log[i].view
            for j in range(i + 1)
        )
