"""The bundled Raft, written with lists, sets, dicts, dataclasses and `match`. It has the same states and properties."""

from __future__ import annotations

from dataclasses import dataclass
from enum import Enum
from typing import Annotated, NamedTuple

from quorate.models.language import (
    AtMost,
    Cluster,
    Process,
    Protocol,
    Range,
    Ref,
    Symbol,
    action,
    cluster,
    durable,
    ghost,
    history,
    message,
    receive,
    require,
    volatile,
)
from quorate.models.raft import Raft

Term = Annotated[int, Range(0, "terms")]
Index = Annotated[int, Range(0, "entries")]
Next = Annotated[int, Range(1, "entries + 1")]


class Value(Symbol, size="values"):
    """A client command."""


@dataclass(frozen=True)
class Entry:
    """A command, and the term in which a leader received it."""

    term: Term
    value: Value


Log = Annotated[list[Entry], AtMost("entries")]


class Position(NamedTuple):
    """The end of a log. A later one is more up to date."""

    term: Term
    length: Index


@message
class RequestVote:
    """A candidate's vote request."""

    term: Term
    last: Position


@message
class Vote:
    """The reply to RequestVote."""

    term: Term
    granted: bool


@message
class AppendEntries:
    """A request to append `entries` after index `previous`."""

    term: Term
    previous: Index
    previous_term: Term
    entries: Log
    commit: Index


@message
class AppendReply:
    """The reply to AppendEntries."""

    term: Term
    success: bool
    match: Index


class Role(Enum):
    """The states of a server."""

    FOLLOWER, CANDIDATE, LEADER = range(3)


@dataclass(frozen=True)
class Committed:
    """The entry that was first committed at an index, and the term of the leader that committed it."""

    index: Index
    entry: Entry
    term: Term


class Server(Process):
    """A server."""

    term: Term = durable(0)
    voted_for: Ref[Server] | None = durable(None)
    log: Log = durable([])
    role: Role = volatile(Role.FOLLOWER)
    commit: Index = volatile(0)
    votes: set[Ref[Server]] = volatile(set())
    next_index: dict[Ref[Server], Next] = volatile({})
    match_index: dict[Ref[Server], Index] = volatile({})

    @action
    def timeout(self) -> None:
        """Start an election."""
        require(self.role is not Role.LEADER)
        self.term += 1
        self.role = Role.CANDIDATE
        self.voted_for = self.id
        self.votes = {self.id}
        self.broadcast(RequestVote(self.term, self.end))
        self.count_votes()

    @receive
    def on_request_vote(self, m: RequestVote, sender: Ref[Server]) -> None:
        """Grant or deny a vote."""
        self.observe(m.term)
        if m.term == self.term:
            if granted := self.voted_for in (None, sender) and m.last >= self.end:
                self.voted_for = sender
            self.send(sender, Vote(self.term, granted))

    @receive
    def on_vote(self, m: Vote, sender: Ref[Server]) -> None:
        """Count a vote of this term."""
        self.observe(m.term)
        if self.role is Role.CANDIDATE and m.term == self.term and m.granted:
            self.votes.add(sender)
            self.count_votes()

    def count_votes(self) -> None:
        """Become leader if a quorum has granted votes."""
        if self.is_quorum(self.votes):
            self.role = Role.LEADER
            self.votes.clear()
            for server in self.members(Server):
                self.next_index[server] = len(self.log) + 1
                self.match_index[server] = 0

    def observe(self, term: Term) -> None:
        """Step down on a newer term."""
        if term > self.term:
            self.term = term
            self.voted_for = None
            self.follow()

    def follow(self) -> None:
        """Become a follower."""
        self.role = Role.FOLLOWER
        self.votes.clear()
        self.next_index.clear()
        self.match_index.clear()

    @action
    def client_request(self, value: Value) -> None:
        """Append a client's command to the leader's own log."""
        require(self.role is Role.LEADER)
        self.log.append(Entry(self.term, value))
        self.advance_commit()

    @action
    def replicate(self, to: Ref[Server], count: Annotated[int, Range(1, "batch")]) -> None:
        """Send a follower its next `count` entries."""
        require(self.role is Role.LEADER and to != self.id and self.next_index[to] + count <= len(self.log) + 1)
        self.send_entries(to, count)

    @action
    def heartbeat(self, to: Ref[Server]) -> None:
        """Send an empty AppendEntries."""
        require(self.role is Role.LEADER and to != self.id)
        self.send_entries(to, 0)

    def send_entries(self, to: Ref[Server], count: int) -> None:
        """Send `count` entries, starting at the follower's next index."""
        previous = self.next_index[to] - 1
        entries = self.log[previous : previous + count]
        self.send(to, AppendEntries(self.term, previous, self.term_at(previous), entries, self.commit))

    @receive
    def on_append_entries(self, m: AppendEntries, sender: Ref[Server]) -> None:
        """Accept the entries if the term is current and the consistency check passes."""
        self.observe(m.term)
        if m.term == self.term:
            assert self.role is not Role.LEADER, "two leaders in one term"
            if self.role is Role.CANDIDATE:
                self.follow()
        if m.term < self.term or m.previous > len(self.log) or self.term_at(m.previous) != m.previous_term:
            self.send(sender, AppendReply(self.term, False, 0))
            return
        for index, entry in enumerate(m.entries, m.previous):
            if index >= len(self.log) or self.log[index].term != entry.term:
                del self.log[index:]
                self.log.append(entry)
        matched = m.previous + len(m.entries)
        self.commit = max(self.commit, min(m.commit, matched))
        self.send(sender, AppendReply(self.term, True, matched))

    @receive
    def on_append_reply(self, m: AppendReply, sender: Ref[Server]) -> None:
        """Update the follower's progress on success, or back off on rejection."""
        self.observe(m.term)
        if self.role is not Role.LEADER or m.term != self.term:
            return
        match m:
            case AppendReply(success=True, match=index):
                self.match_index[sender] = max(self.match_index[sender], index)
                self.next_index[sender] = max(self.next_index[sender], self.match_index[sender] + 1)
                self.advance_commit()
            case _:
                self.next_index[sender] = max(self.match_index[sender] + 1, self.next_index[sender] - 1)

    def advance_commit(self) -> None:
        """Commit up to the last entry of this term that a quorum has."""
        for index in range(self.commit + 1, len(self.log) + 1):
            holders = {peer for peer in self.peers if self.match_index[peer] >= index}
            holders.add(self.id)
            if self.term_at(index) == self.term and self.is_quorum(holders):
                self.commit = index

    def term_at(self, index: Index) -> Term:
        """Return the term of the entry at an index of the log, 0 before the first."""
        return self.log[index - 1].term if index > 0 else 0

    @property
    def end(self) -> Position:
        """The end of the log."""
        return Position(self.term_at(len(self.log)), len(self.log))

    def leads(self) -> bool:
        """Return whether this server is a leader."""
        return self.role is Role.LEADER

    def stands(self) -> bool:
        """Return whether this server is a candidate, or a leader."""
        return self.role is not Role.FOLLOWER

    def epoch(self) -> Term:
        """Return the server's term."""
        return self.term

    def vote(self) -> Ref[Server] | None:
        """Return the candidate voted for in the current term, or None."""
        return self.voted_for


class EverydayRaft(Protocol):
    """Raft, with the parameters of the bundled model."""

    servers: Cluster[Server] = cluster(3)
    terms: int = 2
    entries: int = 1
    requests: int = 1
    values: int = 1
    batch: int = 1
    messages: int = 2
    crashes: int = 0
    duplicates: int = 0

    network = Raft.network
    faults = Raft.faults
    invariants = Raft.invariants
    step_invariants = Raft.step_invariants

    requested: Annotated[int, Range(0, "requests")] = ghost(0)
    led: set[tuple[Term, Ref[Server]]] = ghost(set())
    committed: set[Committed] = ghost(set())

    @history
    def remember(self, before: EverydayRaft) -> None:
        """Count requests, and record leaders and commits."""
        pairs = zip(before.servers, self.servers, strict=True)
        self.requested += sum(max(0, len(new.log) - len(old.log)) for old, new in pairs if new.leads())
        self.led.update((server.term, server.id) for server in self.servers if server.leads())
        self.committed |= {
            Committed(index, entry, server.term)
            for server in self.servers
            for index, entry in enumerate(server.log[: server.commit], 1)
            if not any(committed.index == index for committed in self.committed)
        }

    def leaders_ever(self) -> set[tuple[Term, Ref[Server]]]:
        """Return every (term, leader) pair so far."""
        return self.led

    def confirmations(self) -> set[tuple[Term, Ref[Server], Index]]:
        """Return in-flight acknowledgements as (term, follower, index), for followers still in that term."""
        return {
            (m.message.term, m.sender, m.message.match)
            for m in self.under_way(AppendReply)
            if m.message.success and self.servers[m.sender].term == m.message.term
        }

    def stored_by(self, process: Ref[Server]) -> tuple[Entry, ...]:
        """Return the durable part of a server's log."""
        return tuple(self.servers[process].log)

    def commitments(self) -> set[Committed]:
        """Return the first entry committed at each index, with the term of the commit."""
        return self.committed

    def leader_logs(self) -> list[tuple[Ref[Server], Term, tuple[Entry, ...]]]:
        """Return (leader, term, log) for each current leader."""
        return [(server.id, server.term, tuple(server.log)) for server in self.servers if server.leads()]

    def is_stored(self, committed: Committed) -> bool:
        """Return whether a quorum would still have a committed entry after a crash."""
        index = committed.index
        holders = {server.id for server in self.servers if server.log[index - 1 : index] == [committed.entry]}
        return any(server.is_quorum(holders) for server in self.servers)

    def committed_logs(self) -> list[Log]:
        """Return the committed prefix of each server's log."""
        return [server.log[: server.commit] for server in self.servers]
