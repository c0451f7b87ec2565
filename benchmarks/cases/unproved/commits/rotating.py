"""Viewstamped Replication: replica `view % n` is the primary of a view, and the first one needs no election."""

from __future__ import annotations

from typing import Annotated, Literal

from quorate.models.language import (
    AtMost,
    Bag,
    Cluster,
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
    require,
)

View = Annotated[int, Range(0, "views")]
Count = Annotated[int, Range(0, "ops")]


class Op(Symbol, size="values"):
    pass


Log = Annotated[tuple[Op, ...], AtMost("ops")]


@message
class DoViewChange:
    view: View
    last_normal: View
    log: Log


@message
class StartView:
    view: View
    log: Log
    commit: Count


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
    last_normal: View = durable(0)
    status: Literal["normal", "view_change"] = durable("normal")
    log: Log = durable(())
    commit: Count = durable(0)
    joined: set[Ref[Replica]] = durable(set())
    best_normal: View = durable(0)
    best_log: Log = durable(())

    def is_primary_of(self, replica: Ref[Replica], view: View) -> bool:
        return view % len(self.members(Replica)) == rank(replica)

    def leads(self) -> bool:
        return self.status == "normal" and self.is_primary_of(self.id, self.view)

    @action
    def suspect(self) -> None:
        self.enter(self.view + 1)

    def enter(self, view: View) -> None:
        self.view = view
        self.status = "view_change"
        self.joined = {self.id}
        self.best_normal = self.last_normal
        self.best_log = self.log
        for peer in self.peers:
            if self.is_primary_of(peer, view):
                self.send(peer, DoViewChange(view, self.last_normal, self.log))

    @receive
    def on_do_view_change(self, m: DoViewChange, sender: Ref[Replica]) -> None:
        if m.view > self.view:
            self.enter(m.view)
        if m.view == self.view and self.status == "view_change":
            self.joined.add(sender)
            if (m.last_normal, len(m.log)) > (self.best_normal, len(self.best_log)):
                self.best_normal = m.last_normal
                self.best_log = m.log
            if self.is_quorum(self.joined):
                self.status = "normal"
                self.last_normal = self.view
                self.log = self.best_log
                self.broadcast(StartView(self.view, self.log, self.commit))

    @receive
    def on_start_view(self, m: StartView) -> None:
        if m.view > self.view or (m.view == self.view and self.status == "view_change"):
            self.view = m.view
            self.last_normal = m.view
            self.status = "normal"
            self.log = m.log
            self.commit = max(self.commit, m.commit)

    @action
    def request(self, op: Op) -> None:
        require(self.leads())
        self.log += (op,)
        self.broadcast(Prepare(self.view, len(self.log), op, self.commit))

    @receive
    def on_prepare(self, m: Prepare, sender: Ref[Replica]) -> None:
        if m.view == self.view and self.status == "normal" and m.number == len(self.log) + 1:
            self.log += (m.op,)
            self.commit = max(self.commit, m.commit)
            self.send(sender, PrepareOk(m.view, m.number))

    @receive
    def on_prepare_ok(self, m: PrepareOk, sender: Ref[Replica]) -> None:
        if self.leads() and m.view == self.view and self.is_quorum({self.id, sender}):
            self.commit = max(self.commit, m.number)


class Rotating(Protocol):
    replicas: Cluster[Replica] = cluster(3)
    views: int = 2
    ops: int = 1
    values: int = 2
    network = Bag(copies=1)

    @invariant
    def committed_prefixes_agree(self) -> bool:
        """Each replica has the entries that it has committed, and no two have committed different ones."""
        return all(replica.commit <= len(replica.log) for replica in self.replicas) and all(
            one.log[i] == other.log[i]
            for one in self.replicas
            for other in self.replicas
            for i in range(min(one.commit, other.commit))
        )
