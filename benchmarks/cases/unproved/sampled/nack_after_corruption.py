"""TigerBeetle's view change, in which a start_view makes a replica forget that a missing prepare was once on its disk.

https://github.com/tigerbeetle/tigerbeetle/pull/645
"""

from __future__ import annotations

from dataclasses import replace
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
    action,
    cluster,
    durable,
    explanation,
    ghost,
    invariant,
    message,
    rank,
    receive,
    record,
    require,
    restart,
    volatile,
)

View = Annotated[int, Range(0, "views")]
Op = Annotated[int, Range(0, "ops")]
Headers = Annotated[list[View], AtMost("ops")]  # a header is the view in which its op was first prepared


@record
class Slot:
    header: View
    body: Literal["present", "absent", "faulty"]  # faulty: unreadable, and perhaps acknowledged


Journal = Annotated[list[Slot], AtMost("ops")]


@message
class Prepare:
    view: View
    op: Op
    header: View


@message
class PrepareOk:
    view: View
    count: Op


@message
class DoViewChange:
    view: View
    log_view: View
    journal: Journal


@message
class StartView:
    view: View
    headers: Headers


class Replica(Process):
    view: View = durable(0)
    log_view: View = durable(0)
    journal: Journal = durable([])
    status: Literal["normal", "view_change", "recovering"] = volatile("normal")
    acked: dict[Ref[Replica], Op] = volatile({})
    reports: dict[Ref[Replica], DoViewChange] = volatile({})
    committed: Headers = ghost([])

    def leads(self, who: Ref[Replica], view: int) -> bool:
        return rank(who) == view % len(self.members(Replica))

    def is_primary(self) -> bool:
        return self.status == "normal" and self.leads(self.id, self.view)

    def headers(self) -> list[int]:
        return [slot.header for slot in self.journal]

    @restart
    def recover(self, corrupt: Op | None) -> None:
        self.status = "recovering"
        if corrupt is not None:
            require(corrupt < len(self.journal))
            self.journal[corrupt] = replace(self.journal[corrupt], body="faulty")

    @action
    def request(self) -> None:
        require(self.is_primary())
        self.journal.append(Slot(self.view, "present"))

    @action
    def send_prepare(self, op: Op) -> None:
        require(self.is_primary() and op < len(self.journal))
        self.broadcast(Prepare(self.view, op, self.journal[op].header))

    @receive
    def on_prepare(self, m: Prepare, sender: Ref[Replica]) -> None:
        if self.status != "normal" or m.view != self.view or m.op > len(self.journal):
            return
        if m.op == len(self.journal):
            self.journal.append(Slot(m.header, "present"))
        else:
            self.journal[m.op] = Slot(m.header, "present")
        if all(slot.body == "present" for slot in self.journal[: m.op + 1]):
            self.send(sender, PrepareOk(self.view, m.op + 1))

    @receive
    def on_prepare_ok(self, m: PrepareOk, sender: Ref[Replica]) -> None:
        if self.is_primary() and m.view == self.view:
            self.acked[sender] = max(m.count, self.acked.get(sender, 0))
            holders = {self.id} | {r for r, count in self.acked.items() if count >= m.count}
            if self.is_quorum(holders) and m.count > len(self.committed):
                self.committed = self.headers()[: m.count]

    @action
    def change_view(self) -> None:
        self.view += 1
        self.status = "view_change"
        self.acked = {}
        self.reports = {}
        for r in self.members(Replica):
            if self.leads(r, self.view):
                self.send(r, DoViewChange(self.view, self.log_view, self.journal))

    @receive
    def on_do_view_change(self, m: DoViewChange, sender: Ref[Replica]) -> None:
        require(m.view <= self.view)
        if self.status == "view_change" and m.view == self.view:
            self.reports[sender] = m

    @action
    def start_view(self, best: Ref[Replica]) -> None:
        """Take the latest journal, and cut it at the first op that a quorum never had."""
        require(self.status == "view_change" and self.is_quorum(self.reports.keys()) and best in self.reports)
        latest = self.reports[best]
        require(
            all((latest.log_view, len(latest.journal)) >= (r.log_view, len(r.journal)) for r in self.reports.values())
        )
        journal: list[Slot] = []
        for op, slot in enumerate(latest.journal):
            bodies = {who: body_at(r.journal, op, slot.header) for who, r in self.reports.items()}
            if self.is_quorum({who for who, body in bodies.items() if body == "absent"}):
                break
            require("present" in bodies.values())
            journal.append(Slot(slot.header, "present"))
        self.journal = journal
        self.log_view = self.view
        self.status = "normal"
        self.reports = {}

    @action
    def send_start_view(self) -> None:
        require(self.is_primary())
        self.broadcast(StartView(self.view, self.headers()))

    @receive
    def on_start_view(self, m: StartView) -> None:
        if m.view < self.view:
            return
        if m.view == self.log_view and (self.status == "normal" or len(m.headers) < len(self.journal)):
            return
        self.journal = [Slot(h, self.carried(body_at(self.journal, op, h))) for op, h in enumerate(m.headers)]
        self.view = m.view
        self.log_view = m.view
        self.status = "normal"
        self.acked = {}
        self.reports = {}

    def carried(self, body: Literal["present", "absent", "faulty"]) -> Literal["present", "absent", "faulty"]:
        return "present" if body == "present" else "absent"


def body_at(journal: list[Slot], op: int, header: int) -> Literal["present", "absent", "faulty"]:
    """Return what a journal has of the prepare with this header."""
    return journal[op].body if op < len(journal) and journal[op].header == header else "absent"


class Vsr(Protocol):
    replicas: Cluster[Replica] = cluster(3)
    views: int = 1
    ops: int = 1
    crashes: int = 1
    network = Bag(copies=1)
    faults = (Crash(times="crashes"),)

    @invariant
    @explanation("{a} committed {a.committed} and {b} committed {b.committed}")
    def one_history(self) -> bool:
        """No two ops commit at the same position."""
        return all(
            x == y for a in self.replicas for b in self.replicas for x, y in zip(a.committed, b.committed, strict=False)
        )
