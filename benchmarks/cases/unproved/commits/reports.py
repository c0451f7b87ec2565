"""A view change whose candidate keeps a dict of reports, and adopts the best log once it has a quorum."""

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
    rank,
    receive,
    record,
    require,
    volatile,
)

View = Annotated[int, Range(0, "views")]
Count = Annotated[int, Range(0, "ops")]


class Op(Symbol, size="values"):
    pass


Log = Annotated[tuple[Op, ...], AtMost("ops")]


@record
class Report:
    normal: View
    log: Log


@message
class StartChange:
    view: View


@message
class DoChange:
    view: View
    normal: View
    log: Log


@message
class StartView:
    view: View
    log: Log


@message
class Prepare:
    view: View
    number: Count
    op: Op
    commit: Count


@message
class PrepareOk:
    view: View
    number: Count


class Replica(Process):
    view: View = durable(0)
    normal: View = durable(0)
    log: Log = durable(())
    commit: Count = durable(0)
    status: Literal["backup", "electing", "primary"] = volatile("backup")
    reports: dict[Ref[Replica], Report] = volatile({})

    @action
    def suspect(self) -> None:
        self.view += 1
        self.status = "electing"
        self.reports = {self.id: Report(self.normal, self.log)}
        self.broadcast(StartChange(self.view))

    @receive
    def on_start_change(self, m: StartChange, sender: Ref[Replica]) -> None:
        if m.view > self.view:
            self.view = m.view
            self.status = "backup"
            self.send(sender, DoChange(m.view, self.normal, self.log))

    @receive
    def on_do_change(self, m: DoChange, sender: Ref[Replica]) -> None:
        if self.status == "electing" and m.view == self.view:
            self.reports[sender] = Report(m.normal, m.log)
            if self.is_quorum(set(self.reports)):
                voter = max(self.reports, key=lambda v: (self.reports[v].normal, len(self.reports[v].log), rank(v)))
                self.status = "primary"
                self.normal = self.view
                self.log = self.reports[voter].log
                self.reports = {}
                self.broadcast(StartView(self.view, self.log))

    @receive
    def on_start_view(self, m: StartView) -> None:
        if m.view >= self.view and m.view > self.normal:
            self.view = m.view
            self.normal = m.view
            self.status = "backup"
            self.log = m.log

    @action
    def request(self, op: Op) -> None:
        require(self.status == "primary")
        self.log += (op,)
        self.broadcast(Prepare(self.view, len(self.log), op, self.commit))

    @receive
    def on_prepare(self, m: Prepare, sender: Ref[Replica]) -> None:
        if m.view == self.view and self.normal == self.view and m.number == len(self.log) + 1:
            self.log += (m.op,)
            self.commit = max(self.commit, m.commit)
            self.send(sender, PrepareOk(m.view, m.number))

    @receive
    def on_prepare_ok(self, m: PrepareOk, sender: Ref[Replica]) -> None:
        if self.status == "primary" and m.view == self.view and self.is_quorum({self.id, sender}):
            self.commit = max(self.commit, m.number)


class Reports(Protocol):
    replicas: Cluster[Replica] = cluster(3)
    views: int = 2
    ops: int = 1
    values: int = 2
    crashes: int = 0
    network = Bag(copies=1)
    faults = (Crash(times="crashes"),)

    @invariant
    def committed_prefixes_agree(self) -> bool:
        """Each replica has the operations that it has committed, and no two have committed different ones."""
        return all(r.commit <= len(r.log) for r in self.replicas) and all(
            a.log[i] == b.log[i] for a in self.replicas for b in self.replicas for i in range(min(a.commit, b.commit))
        )
