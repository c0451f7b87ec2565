"""Raft's election with a leader lease, without the log.

A follower that hears from a leader does not vote for `timeout`. The leader holds a lease for `lease`, counted from the
start of a heartbeat round that a quorum acknowledged.
"""

from __future__ import annotations

from typing import Annotated, Literal

from quorate.models.language import (
    Clocks,
    Cluster,
    Crash,
    Faults,
    MessageSet,
    Network,
    Process,
    Protocol,
    Range,
    Ref,
    Timer,
    action,
    cluster,
    durable,
    invariant,
    message,
    parameter,
    receive,
    require,
    restart,
    volatile,
)

Term = Annotated[int, Range(0, "terms")]
Round = Annotated[int, Range(0, "rounds")]


@message
class Ask:
    """A request for a vote."""

    term: Term
    is_transfer: bool


@message
class Vote:
    """A granted vote."""

    term: Term


@message
class Beat:
    """A heartbeat."""

    term: Term
    round: Round


@message
class Ack:
    """The reply to a heartbeat."""

    term: Term
    round: Round


class Server(Process):
    """A server that votes, and as leader renews its lease."""

    promise: Timer | None = volatile(None)
    asked: Timer | None = volatile(None)
    held: Timer | None = volatile(None)
    timeout: int = parameter("timeout")
    lease: int = parameter("lease")
    term: Term = durable(0)
    role: Literal["follower", "candidate", "leader"] = volatile("follower")
    round: Round = volatile(0)
    backers: frozenset[Ref[Server]] = volatile(frozenset())

    @action
    def campaign(self) -> None:
        require(self.role != "leader" and not self.is_bound())
        self.stand(False)

    def is_bound(self) -> bool:
        return self.promise is not None

    def stand(self, is_transfer: bool) -> None:
        self.follow(self.term + 1)
        self.role = "candidate"
        self.broadcast(Ask(self.term, is_transfer))

    def follow(self, term: int) -> None:
        self.term, self.role, self.round, self.backers = term, "follower", 0, frozenset()
        self.asked = None
        self.held = None

    def is_backed(self, sender: Ref[Server]) -> bool:
        """Count a reply, and return whether it completes a quorum."""
        self.backers |= {sender}
        if not self.is_quorum(self.backers | {self.id}):
            return False
        self.backers = frozenset()
        return True

    @receive
    def on_ask(self, m: Ask, sender: Ref[Server]) -> None:
        require(m.term > self.term and (m.is_transfer or not self.is_bound()))
        self.follow(m.term)
        self.send(sender, Vote(m.term))

    @receive
    def on_vote(self, m: Vote, sender: Ref[Server]) -> None:
        if self.role == "candidate" and m.term == self.term and self.is_backed(sender):
            self.role = "leader"

    @action
    def heartbeat(self) -> None:
        require(self.role == "leader")
        self.round += 1
        self.backers = frozenset()
        self.asked = Timer(self.lease)
        self.broadcast(Beat(self.term, self.round))

    @receive
    def on_beat(self, m: Beat, sender: Ref[Server]) -> None:
        require(m.term >= self.term)
        self.promise = Timer(self.timeout)
        self.follow(m.term)
        self.send(sender, Ack(m.term, m.round))

    @receive
    def on_ack(self, m: Ack, sender: Ref[Server]) -> None:
        if self.awaits(m) and self.is_backed(sender):
            self.extend_lease()

    def awaits(self, m: Ack) -> bool:
        return (m.term, m.round) == (self.term, self.round) and self.asked is not None

    def extend_lease(self) -> None:
        self.held = self.asked
        self.asked = None

    @restart
    def recover(self) -> None:
        """Keep the promise that may have been forgotten."""
        self.promise = Timer(self.timeout)

    def serves_reads(self) -> bool:
        return self.held is not None


class LeaderLease(Protocol):
    """The correct design."""

    servers: Cluster[Server] = cluster(3)
    terms: int = 2
    rounds: int = 1
    crashes: int = 0
    timeout: int = 10
    lease: int = 9
    drift: int = 10
    faulty: int = 0
    network: Network = MessageSet()
    faults: Faults = (
        Clocks("drift", "faulty"),
        Crash(times="crashes"),
    )

    @invariant
    def lease_excludes_others(self) -> bool:
        """While a leader serves reads, no later term has a leader."""
        return all(
            b.term <= a.term for a in self.servers if a.serves_reads() for b in self.servers if b.role == "leader"
        )


class FaultyClock(LeaderLease):
    """The leader's clock stands still or goes back: tikv/tikv#964."""

    faulty: int = 1


class LateServer(Server):
    """A leader that starts its lease on the reply."""

    def extend_lease(self) -> None:
        self.held = Timer(self.lease)
        self.asked = None


class FromReply(LeaderLease):
    """The lease counts from the reply: hashicorp/raft#108. It is safe if 2 * lease is."""

    servers: Cluster[LateServer] = cluster(3)


class ForgetfulServer(Server):
    """A server that does not wait after a restart."""

    def recover(self) -> None:
        pass


class Forgets(LeaderLease):
    """A restarted follower votes at once: tikv/tikv#15035."""

    servers: Cluster[ForgetfulServer] = cluster(3)


@message
class TimeoutNow:
    """A request to campaign at once."""

    term: Term


class TransferServer(Server):
    """Serves no reads in a term in which it has sent `TimeoutNow`."""

    is_leaving: bool = volatile(False)

    @action
    def transfer(self, to: Ref[Server]) -> None:
        require(self.role == "leader" and to != self.id and not self.is_leaving)
        self.is_leaving = True
        self.promise = Timer(self.timeout)
        self.send(to, TimeoutNow(self.term))

    @receive
    def on_timeout_now(self, m: TimeoutNow) -> None:
        require(m.term == self.term)
        self.stand(True)

    def follow(self, term: int) -> None:
        super().follow(term)
        self.is_leaving = False

    def serves_reads(self) -> bool:
        return super().serves_reads() and not self.is_leaving


class Transfers(LeaderLease):
    """The correct design with leadership transfer."""

    servers: Cluster[TransferServer] = cluster(3)


class ResumingServer(TransferServer):
    """A leader that gives up a transfer after a timeout."""

    @action
    def abort_transfer(self) -> None:
        require(self.is_leaving and not self.is_bound())
        self.is_leaving = False


class Resumes(LeaderLease):
    """Reads resume once a transfer has timed out: tikv/raft-rs#234."""

    servers: Cluster[ResumingServer] = cluster(3)


class CountingServer(Server):
    """Waits for `timeout` twice."""

    is_first_wait: bool = durable(False)

    def on_beat(self, m: Beat, sender: Ref[Server]) -> None:
        super().on_beat(m, sender)
        self.is_first_wait = True

    @action
    def wait_again(self) -> None:
        require(self.is_first_wait and not super().is_bound())
        self.is_first_wait = False
        self.promise = Timer(self.timeout)

    def is_bound(self) -> bool:
        return super().is_bound() or self.is_first_wait


class TwoWaits(LeaderLease):
    """Safe, but margins do not add up consecutive waits. The counterexample is impossible in real time."""

    servers: Cluster[CountingServer] = cluster(3)
    timeout: int = 5
