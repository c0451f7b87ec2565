"""Write skew. A doctor may leave if the other is on call. A transaction reads both keys and writes one."""

from __future__ import annotations

from typing import Annotated, Literal

from quorate.invariants import ClientHistory, ClientOf, linearizable, sequentially_consistent, serializable
from quorate.models.language import (
    Cluster,
    Fifo,
    Map,
    Process,
    Range,
    Ref,
    action,
    cluster,
    durable,
    every,
    fits,
    message,
    present,
    receive,
    record,
    require,
)

Doctor = Literal["a", "b"]
Time = Annotated[int, Range(0, "operations")]


@record
class Leave:
    doctor: Doctor


@record
class Return:
    doctor: Doctor


@record
class Outcome:
    is_granted: bool


class Rota:
    """The sequential object. Each method is one transaction."""

    on_call: set[Doctor] = {"a", "b"}

    def leave(self, m: Leave) -> Outcome:
        if len(self.on_call) < 2:
            return Outcome(False)
        self.on_call.remove(m.doctor)
        return Outcome(True)

    def come_back(self, m: Return) -> Outcome:
        self.on_call.add(m.doctor)
        return Outcome(True)


@message
class Begin:
    pass


@message
class Snapshot:
    on_call: frozenset[Doctor]
    time: Time


@message
class Commit:
    doctor: Doctor
    is_on_call: bool
    since: Time


@message
class Decided:
    commits: bool


class Database(Process):
    on_call: frozenset[Doctor] = durable(frozenset({"a", "b"}))
    written: Map[Doctor, Time] = durable(every(0))

    @receive
    def on_begin(self, m: Begin, sender: Ref[Client]) -> None:
        self.send(sender, Snapshot(self.on_call, max(self.written.values())))

    @receive
    def on_commit(self, m: Commit, sender: Ref[Client]) -> None:
        commits = self.has_no_conflict(m)
        if commits:
            self.on_call = self.on_call | {m.doctor} if m.is_on_call else self.on_call - {m.doctor}
            self.written[m.doctor] = max(self.written.values()) + 1
        self.send(sender, Decided(commits))

    def has_no_conflict(self, m: Commit) -> bool:
        return max(self.written.values()) <= m.since


class Client(ClientOf[Rota]):
    request: Leave | Return | None = durable(None)

    @action
    def begin(self, request: Leave | Return) -> None:
        require(self.request is None)
        self.request = request
        self.invoke(request)
        self.broadcast(Begin(), to=Database)

    @receive
    def on_snapshot(self, m: Snapshot, sender: Ref[Database]) -> None:
        request = present(self.request)
        if isinstance(request, Leave) and len(m.on_call) < 2:
            self.request = None
            self.respond(Outcome(False))
        else:
            self.send(sender, Commit(request.doctor, isinstance(request, Return), m.time))

    @receive
    def on_decided(self, m: Decided) -> None:
        self.request = None
        if m.commits:
            self.respond(Outcome(True))
        else:
            self.fail()


class ValidatesReads(ClientHistory[Client]):
    """Correct: a transaction aborts if a key that it read has changed."""

    databases: Cluster[Database] = cluster(1)
    clients: Cluster[Client] = cluster(2)
    operations: int = 2
    network = Fifo()
    invariants = (linearizable, sequentially_consistent, serializable)

    @fits
    def has_one_database(self) -> bool:
        """The database is not replicated."""
        return len(self.databases) == 1


class SnapshotDatabase(Database):
    def has_no_conflict(self, m: Commit) -> bool:
        return self.written[m.doctor] <= m.since


class SnapshotIsolation(ValidatesReads):
    """Wrong: only two writes of one key conflict, so both doctors can leave."""

    databases: Cluster[SnapshotDatabase] = cluster(1)
