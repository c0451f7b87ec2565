"""Raft that answers every request, with a `granted` or `success` flag, and remembers its vote."""

from __future__ import annotations

from typing import Annotated, Literal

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
    record,
    require,
    volatile,
)

Term = Annotated[int, Range(0, "terms")]
Index = Annotated[int, Range(0, "entries")]


class Value(Symbol, size="values"):
    pass


@record
class Entry:
    term: Term
    value: Value


@message
class RequestVote:
    term: Term
    last_term: Term
    last_index: Index


@message
class VoteReply:
    term: Term
    granted: bool


@message
class Append:
    term: Term
    previous: Index
    previous_term: Term
    entry: Entry
    commit: Index


@message
class AppendReply:
    term: Term
    success: bool
    length: Index


class Server(Process):
    term: Term = durable(0)
    voted_for: Ref[Server] | None = durable(None)
    log: Annotated[list[Entry], AtMost("entries")] = durable([])
    commit: Index = volatile(0)
    role: Literal["follower", "candidate", "leader"] = volatile("follower")
    votes: set[Ref[Server]] = volatile(set())
    matched: Map[Ref[Server], Index] = volatile(every(0))

    @action
    def timeout(self) -> None:
        require(self.role != "leader")
        self.term += 1
        self.role = "candidate"
        self.voted_for = self.id
        self.votes = {self.id}
        self.broadcast(RequestVote(self.term, self.term_at(len(self.log)), len(self.log)))

    @receive
    def on_request_vote(self, m: RequestVote, sender: Ref[Server]) -> None:
        self.observe(m.term)
        is_up_to_date = (m.last_term, m.last_index) >= (self.term_at(len(self.log)), len(self.log))
        granted = m.term == self.term and self.voted_for in (None, sender) and is_up_to_date
        if granted:
            self.voted_for = sender
        self.send(sender, VoteReply(self.term, granted))

    @receive
    def on_vote_reply(self, m: VoteReply, sender: Ref[Server]) -> None:
        self.observe(m.term)
        if self.role == "candidate" and m.term == self.term and m.granted:
            self.votes.add(sender)
            if self.is_quorum(self.votes):
                self.role = "leader"
                self.matched = Map({server: 0 for server in self.members(Server)})

    @action
    def write(self, value: Value) -> None:
        require(self.role == "leader")
        self.log.append(Entry(self.term, value))

    @action
    def replicate(self, previous: Index) -> None:
        require(self.role == "leader" and previous < len(self.log))
        self.broadcast(Append(self.term, previous, self.term_at(previous), self.log[previous], self.commit))

    @receive
    def on_append(self, m: Append, sender: Ref[Server]) -> None:
        self.observe(m.term)
        if m.term < self.term or m.previous > len(self.log) or self.term_at(m.previous) != m.previous_term:
            self.send(sender, AppendReply(self.term, False, len(self.log)))
            return
        self.role = "follower"
        if m.previous == len(self.log) or self.log[m.previous].term != m.entry.term:
            self.log = [*self.log[: m.previous], m.entry]
        self.commit = max(self.commit, min(m.commit, m.previous + 1))
        self.send(sender, AppendReply(self.term, True, m.previous + 1))

    @receive
    def on_append_reply(self, m: AppendReply, sender: Ref[Server]) -> None:
        self.observe(m.term)
        if self.role == "leader" and m.term == self.term and m.success:
            self.matched[sender] = max(self.matched[sender], m.length)
            holders = {server for server in self.members(Server) if self.matched[server] >= m.length}
            if self.is_quorum(holders | {self.id}) and self.term_at(m.length) == self.term:
                self.commit = max(self.commit, m.length)

    def observe(self, term: Term) -> None:
        if term > self.term:
            self.term = term
            self.role = "follower"
            self.voted_for = None

    def term_at(self, index: Index) -> Term:
        return self.log[index - 1].term if index > 0 else 0


class Flags(Protocol):
    servers: Cluster[Server] = cluster(3)
    terms: int = 2
    entries: int = 1
    values: int = 2
    crashes: int = 0
    network = Bag(copies=1)
    faults = (Crash(times="crashes"),)

    @invariant
    def one_leader_per_term(self) -> bool:
        """No two servers lead the same term."""
        leaders = [server for server in self.servers if server.role == "leader"]
        return all(one.id == other.id or one.term != other.term for one in leaders for other in leaders)

    @invariant
    def committed_prefixes_agree(self) -> bool:
        """Each replica has the entries that it has committed, and no two have committed different ones."""
        return all(server.commit <= len(server.log) for server in self.servers) and all(
            one.log[i] == other.log[i]
            for one in self.servers
            for other in self.servers
            for i in range(min(one.commit, other.commit))
        )
