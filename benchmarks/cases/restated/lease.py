"""The Raft of `raft.py`, with reads under a leader lease. Each timer is a countdown, and `tick` lowers them all.

A follower that hears from a leader neither votes nor stands for `election_timeout`. The clocks do not drift.
"""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import Map, Range, action, every, fits, invariant, record, require, shared

from .raft import Raft, RequestVote, Role, Server, Term

Time = Annotated[int, Range(0, "election_timeout")]
Round = Annotated[int, Range(0, "reads")]


@record
class Confirm:
    source: Server
    dest: Server
    term: Term
    round: Round


@record
class Confirmed:
    source: Server
    dest: Server
    term: Term
    round: Round


class LeaseRaft(Raft):
    servers: int = 2
    reads: int = 1
    election_timeout: int = 10
    lease_time: int = 9

    heartbeats: frozenset[Confirm | Confirmed] = shared(frozenset())
    promise: Map[Server, Time] = shared(every(0))
    renewal: Map[Server, Time] = shared(every(0))
    lease: Map[Server, Time] = shared(every(0))
    round: Map[Server, Round] = shared(every(0))
    backers: Map[Server, frozenset[Server]] = shared(every(frozenset()))
    has_stale_read: bool = shared(False)

    @fits
    def lease_ends_first(self) -> bool:
        return self.lease_time < self.election_timeout

    def clock_runs(self, i: Server) -> bool:
        return True

    @action
    def tick(self, elapsed: Time) -> None:
        require(elapsed > 0)
        for i in self.domain(Server):
            if self.clock_runs(i):
                self.promise[i] = max(0, self.promise[i] - elapsed)
                self.renewal[i] = max(0, self.renewal[i] - elapsed)
                self.lease[i] = max(0, self.lease[i] - elapsed)

    def follow(self, i: Server) -> None:
        super().follow(i)
        self.round[i] = 0
        self.backers[i] = frozenset()
        self.renewal[i] = 0
        self.lease[i] = 0

    def recognise_leader(self, i: Server) -> None:
        super().recognise_leader(i)
        self.promise[i] = self.election_timeout

    def promise_after_restart(self) -> int:
        return self.election_timeout

    def restart(self, i: Server) -> None:
        super().restart(i)
        self.promise[i] = self.promise_after_restart()

    def timeout(self, i: Server) -> None:
        require(self.promise[i] == 0)
        super().timeout(i)

    def on_request_vote(self, m: RequestVote) -> None:
        require(m in self.bag and self.promise[m.dest] == 0)
        super().on_request_vote(m)

    @action
    def renew(self, i: Server) -> None:
        require(self.role[i] is Role.LEADER)
        self.round[i] += 1
        self.backers[i] = frozenset({i})
        self.renewal[i] = self.lease_time
        self.heartbeats |= frozenset(Confirm(i, j, self.term[i], self.round[i]) for j in self.domain(Server) if j != i)

    @action
    def on_confirm(self, m: Confirm) -> None:
        require(m in self.heartbeats)
        self.heartbeats -= {m}
        i = m.dest
        self.update_term(i, m.term)
        if m.term == self.term[i]:
            self.recognise_leader(i)
        self.heartbeats |= {Confirmed(i, m.source, self.term[i], m.round if m.term == self.term[i] else 0)}

    @action
    def on_confirmed(self, m: Confirmed) -> None:
        require(m in self.heartbeats)
        self.heartbeats -= {m}
        i = m.dest
        self.update_term(i, m.term)
        if m.term == self.term[i] and m.round == self.round[i] and self.renewal[i] > 0:
            self.backers[i] |= {m.source}
            if self.is_quorum(self.backers[i]):
                self.lease[i] = self.renewal[i]

    @action
    def read(self, i: Server) -> None:
        require(self.lease[i] > 0 and self.commit[i] > 0 and self.term_at(i, self.commit[i]) == self.term[i])
        self.has_stale_read = any(c.index > self.commit[i] for c in self.committed)

    @invariant
    def read_current(self) -> bool:
        return not self.has_stale_read


class RestartForgetsPromise(LeaseRaft):
    """A restarted follower votes at once, although a lease depends on it."""

    def promise_after_restart(self) -> int:
        return 0


class ClockStandsStill(LeaseRaft):
    """The clock of one server stands still, so its lease outlasts the promises."""

    def clock_runs(self, i: Server) -> bool:
        return i != Server.nth(0)
