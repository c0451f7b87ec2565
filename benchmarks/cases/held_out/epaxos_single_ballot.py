"""An EPaxos instance, in which a replica keeps one ballot for both its last promise and its last acceptance.

Recovery can then prefer older dependencies to the committed ones.
https://github.com/efficient/epaxos/issues/20

Model-written simplifications: there is no fast path and no sequence number, and a prepare also collects dependencies.
"""

from __future__ import annotations

from typing import Annotated, Literal

from quorate.models.language import (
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
    invariant,
    message,
    receive,
    require,
    volatile,
)

Ballot = Annotated[int, Range(0, "ballots")]  # 0 belongs to the command's leader


@message
class Request:
    """The client's command."""


@message
class PreAccept:
    """The command leader's request for dependencies."""

    deps: frozenset[Ref[Replica]]


@message
class Prepare:
    """The start of a recovery."""

    ballot: Ballot


@message
class Reply:
    """A replica's dependencies, with a ballot if it has accepted them."""

    ballot: Ballot
    accepted_in: Ballot | None
    deps: frozenset[Ref[Replica]]


@message
class Accept:
    """A request to accept dependencies."""

    ballot: Ballot
    deps: frozenset[Ref[Replica]]


@message
class AcceptOk:
    """An acceptance."""

    ballot: Ballot


@message
class Commit:
    """The final dependencies."""

    deps: frozenset[Ref[Replica]]


class Client(Process):
    """The sender of the command."""

    has_sent: bool = durable(False)

    @action
    def submit(self, replica: Ref[Replica]) -> None:
        require(not self.has_sent)
        self.has_sent = True
        self.send(replica, Request())


class Replica(Process):
    """A replica. A dependency is the identity of a replica that leads an interfering command."""

    ballot: Ballot = durable(0)
    status: Literal["none", "pre_accepted", "accepted", "committed"] = durable("none")
    deps: frozenset[Ref[Replica]] = durable(frozenset())
    phase: Literal["idle", "collecting", "accepting"] = volatile("idle")
    replied: set[Ref[Replica]] = volatile(set())
    best_ballot: Ballot | None = volatile(None)
    proposal: frozenset[Ref[Replica]] = volatile(frozenset())

    @action
    def interfere(self) -> None:
        """Start an interfering command, on which this instance will depend."""
        require(self.status == "none" and self.id not in self.deps)
        self.deps = frozenset({self.id})

    @receive
    def on_request(self, m: Request) -> None:
        if self.status == "none":
            self.collect(self.join(0))
            self.broadcast(PreAccept(self.deps))

    @receive
    def on_pre_accept(self, m: PreAccept, sender: Ref[Replica]) -> None:
        if self.status == "none":
            self.deps |= m.deps
            self.send(sender, self.join(0))

    @action
    def recover(self, ballot: Ballot) -> None:
        require(self.status != "none" and self.status != "committed" and ballot > self.ballot)
        self.collect(self.join(ballot))
        self.broadcast(Prepare(ballot))

    @receive
    def on_prepare(self, m: Prepare, sender: Ref[Replica]) -> None:
        if self.status == "committed":
            self.send(sender, Commit(self.deps))
        elif m.ballot > self.ballot:
            self.send(sender, self.join(m.ballot))

    def join(self, ballot: int) -> Reply:
        """Enter a ballot, and return the state of the instance before it."""
        reply = Reply(ballot, self.accepted_in() if self.status == "accepted" else None, self.deps)
        self.ballot = ballot
        self.stop()
        if self.status == "none":
            self.status = "pre_accepted"
        return reply

    def accepted_in(self) -> int:
        return self.ballot

    def stop(self) -> None:
        self.phase = "idle"
        self.replied = set()
        self.best_ballot = None
        self.proposal = frozenset()

    def collect(self, own: Reply) -> None:
        self.phase = "collecting"
        self.replied = {self.id}
        self.best_ballot = own.accepted_in
        self.proposal = own.deps

    @receive
    def on_reply(self, m: Reply, sender: Ref[Replica]) -> None:
        if self.phase != "collecting" or m.ballot != self.ballot:
            return
        if m.accepted_in is not None and (self.best_ballot is None or m.accepted_in > self.best_ballot):
            self.best_ballot = m.accepted_in
            self.proposal = m.deps
        elif self.best_ballot is None:
            self.proposal |= m.deps
        self.replied.add(sender)
        if self.is_quorum(self.replied):
            self.accept(self.ballot, self.proposal)
            self.phase = "accepting"
            self.replied = {self.id}
            self.broadcast(Accept(self.ballot, self.deps))

    @receive
    def on_accept(self, m: Accept, sender: Ref[Replica]) -> None:
        if self.status != "committed" and m.ballot >= self.ballot:
            self.accept(m.ballot, m.deps)
            self.send(sender, AcceptOk(m.ballot))

    def accept(self, ballot: int, deps: frozenset[Ref[Replica]]) -> None:
        self.ballot = ballot
        self.status = "accepted"
        self.deps = deps
        self.stop()

    @receive
    def on_accept_ok(self, m: AcceptOk, sender: Ref[Replica]) -> None:
        if self.phase == "accepting" and m.ballot == self.ballot:
            self.replied.add(sender)
            if self.is_quorum(self.replied):
                self.status = "committed"
                self.stop()
                self.broadcast(Commit(self.deps))

    @receive
    def on_commit(self, m: Commit) -> None:
        if self.status != "committed":
            self.status = "committed"
            self.deps = m.deps
            self.stop()


class EPaxos(Protocol):
    """The replicas of one instance."""

    clients: Cluster[Client] = cluster(1)
    replicas: Cluster[Replica] = cluster(3)
    ballots: int = 2
    crashes: int = 1
    messages: int = 4
    network = Bag(copies=1, capacity="messages")
    faults = (Crash(times="crashes", of=Replica),)

    @invariant
    def agreement(self) -> bool:
        """All replicas commit the command with the same dependencies."""
        committed = [replica for replica in self.replicas if replica.status == "committed"]
        return all(a.deps == b.deps for a in committed for b in committed)
