"""Raft with changes of membership: one server at a time, or by joint consensus.

The servers are numbers, and each has one record. A handler removes its message from a set.
"""

from __future__ import annotations

from dataclasses import replace
from enum import Enum
from typing import Annotated

from quorate.models.language import (
    AtMost,
    Map,
    Protocol,
    Range,
    action,
    constraint,
    every,
    invariant,
    record,
    require,
    shared,
)

Server = Annotated[int, Range(1, "servers")]
Term = Annotated[int, Range(0, "terms")]
Index = Annotated[int, Range(0, "entries")]
Members = frozenset[Server]


class Role(Enum):
    FOLLOWER, CANDIDATE, LEADER = range(3)


@record
class Entry:
    """A configuration, or a client's command if `members` is None."""

    term: Term
    members: Members | None


@record
class State:
    term: Term
    voted_for: Server | None
    log: Annotated[tuple[Entry, ...], AtMost("entries")]
    role: Role
    commit: Index
    votes: Members
    next_index: Map[Server, Annotated[int, Range(1, "entries + 1")]]
    match_index: Map[Server, Index]


@record
class RequestVote:
    source: Server
    dest: Server
    term: Term
    last_term: Term
    last_index: Index


@record
class Vote:
    source: Server
    dest: Server
    term: Term
    granted: bool


@record
class Append:
    source: Server
    dest: Server
    term: Term
    previous: Index
    previous_term: Term
    entry: Entry | None
    commit: Index


@record
class AppendReply:
    source: Server
    dest: Server
    term: Term
    success: bool
    match: Index


Message = RequestVote | Vote | Append | AppendReply


@record
class Committed:
    """An entry, and the term of a leader that committed it."""

    index: Index
    entry: Entry
    term: Term


class ConfiguredRaft(Protocol):
    """The base of both kinds of change. A server uses the latest configuration in its log, committed or not."""

    servers: int = 2
    terms: int = 1
    entries: int = 3
    requests: int = 3
    changes: int = 2
    messages: int = 2
    crashes: int = 0

    state: Map[Server, State] = shared(every(State(0, None, (), Role.FOLLOWER, 0, frozenset(), every(1), every(0))))
    msgs: frozenset[Message] = shared(frozenset())
    requested: Annotated[int, Range(0, "requests")] = shared(0)
    crashed: Annotated[int, Range(0, "crashes")] = shared(0)
    committed: frozenset[Committed] = shared(frozenset())

    @constraint
    def has_few_messages(self) -> bool:
        return len(self.msgs) <= self.messages

    # Configurations

    def last_change(self, i: Server, end: int) -> int:
        """The index of the last configuration among the first `end` entries, or 0."""
        return max((n + 1 for n in range(end) if self.state[i].log[n].members is not None), default=0)

    def members_at(self, i: Server, index: int) -> Members:
        members = self.state[i].log[index - 1].members if index > 0 else None
        return frozenset(self.domain(Server)) if members is None else members

    def active_change(self, i: Server) -> int:
        return self.last_change(i, len(self.state[i].log))

    def latest_members(self, i: Server) -> Members:
        return self.members_at(i, self.active_change(i))

    def voters(self, i: Server) -> Members:
        return self.latest_members(i)

    def is_majority(self, some: Members, among: Members) -> bool:
        return 2 * len(some & among) > len(among)

    def is_quorum(self, i: Server, some: Members) -> bool:
        return self.is_majority(some, self.latest_members(i))

    def is_settled(self, i: Server) -> bool:
        return self.last_change(i, len(self.state[i].log)) <= self.state[i].commit

    # Helpers

    def term_at(self, i: Server, index: int) -> int:
        return self.state[i].log[index - 1].term if index > 0 else 0

    def take(self, m: Message) -> None:
        require(m in self.msgs)
        self.msgs -= {m}

    def follow(self, i: Server) -> None:
        next_index = Map({j: 1 for j in self.domain(Server)})
        match_index = Map({j: 0 for j in self.domain(Server)})
        self.state[i] = replace(
            self.state[i], role=Role.FOLLOWER, votes=frozenset(), next_index=next_index, match_index=match_index
        )

    def update_term(self, i: Server, term: int) -> None:
        if term > self.state[i].term:
            self.state[i] = replace(self.state[i], term=term, voted_for=None)
            self.follow(i)

    def append(self, i: Server, members: Members | None) -> None:
        me = self.state[i]
        require(me.role is Role.LEADER)
        require(members is None or sum(entry.members is not None for entry in me.log) < self.changes)
        self.requested += 1
        self.state[i] = replace(me, log=(*me.log, Entry(me.term, members)))

    # Faults

    @action
    def drop(self, m: Message) -> None:
        self.take(m)

    @action
    def restart(self, i: Server) -> None:
        self.crashed += 1
        self.state[i] = replace(self.state[i], commit=0)
        self.follow(i)

    # Elections

    @action
    def timeout(self, i: Server) -> None:
        me = self.state[i]
        require(me.role is not Role.LEADER)
        self.state[i] = replace(me, term=me.term + 1, role=Role.CANDIDATE, voted_for=i, votes=frozenset({i}))
        last_term = self.term_at(i, len(me.log))
        self.msgs |= frozenset(RequestVote(i, j, me.term + 1, last_term, len(me.log)) for j in self.voters(i) - {i})

    @action
    def on_request_vote(self, m: RequestVote) -> None:
        self.take(m)
        i = m.dest
        self.update_term(i, m.term)
        me = self.state[i]
        if m.term == me.term:
            is_up_to_date = (m.last_term, m.last_index) >= (self.term_at(i, len(me.log)), len(me.log))
            granted = is_up_to_date and me.voted_for in (None, m.source)
            if granted:
                self.state[i] = replace(me, voted_for=m.source)
            self.msgs |= {Vote(i, m.source, m.term, granted)}

    @action
    def on_vote(self, m: Vote) -> None:
        self.take(m)
        i = m.dest
        self.update_term(i, m.term)
        me = self.state[i]
        if me.role is Role.CANDIDATE and m.term == me.term and m.granted:
            self.state[i] = replace(me, votes=me.votes | {m.source})

    @action
    def become_leader(self, i: Server) -> None:
        me = self.state[i]
        require(me.role is Role.CANDIDATE and self.is_quorum(i, me.votes))
        next_index = Map({j: len(me.log) + 1 for j in self.domain(Server)})
        self.state[i] = replace(me, role=Role.LEADER, votes=frozenset(), next_index=next_index)

    # Replication

    @action
    def client_request(self, i: Server) -> None:
        self.append(i, None)

    @action
    def append_entries(self, i: Server, j: Server) -> None:
        me = self.state[i]
        require(me.role is Role.LEADER and j != i and j in self.voters(i))
        previous = me.next_index[j] - 1
        entry = me.log[previous] if previous < len(me.log) else None
        self.msgs |= {Append(i, j, me.term, previous, self.term_at(i, previous), entry, me.commit)}

    @action
    def on_append(self, m: Append) -> None:
        self.take(m)
        i = m.dest
        self.update_term(i, m.term)
        if m.term == self.state[i].term and self.state[i].role is Role.CANDIDATE:
            self.follow(i)
        me = self.state[i]
        if m.term < me.term or m.previous > len(me.log) or self.term_at(i, m.previous) != m.previous_term:
            self.msgs |= {AppendReply(i, m.source, me.term, False, 0)}
            return
        log, end = me.log, m.previous
        if m.entry is not None:
            end += 1
            if end > len(log) or log[m.previous].term != m.entry.term:
                log = (*log[: m.previous], m.entry)
        self.state[i] = replace(me, log=log, commit=max(me.commit, min(m.commit, end)))
        self.msgs |= {AppendReply(i, m.source, me.term, True, end)}

    @action
    def on_append_reply(self, m: AppendReply) -> None:
        self.take(m)
        i, j = m.dest, m.source
        self.update_term(i, m.term)
        me = self.state[i]
        if me.role is Role.LEADER and m.term == me.term:
            match = max(me.match_index[j], m.match)
            following = max(match + 1, me.next_index[j] if m.success else me.next_index[j] - 1)
            self.state[i] = replace(
                me, match_index=me.match_index | {j: match}, next_index=me.next_index | {j: following}
            )

    @action
    def advance_commit(self, i: Server, index: Index) -> None:
        me = self.state[i]
        require(me.role is Role.LEADER and me.commit < index <= len(me.log) and self.term_at(i, index) == me.term)
        require(self.is_quorum(i, frozenset(j for j in self.domain(Server) if j == i or me.match_index[j] >= index)))
        self.state[i] = replace(me, commit=index)
        self.committed |= frozenset(Committed(n + 1, me.log[n], me.term) for n in range(index))
        if self.is_settled(i) and i not in self.voters(i):
            self.follow(i)

    # Properties

    @invariant
    def single_leader_per_term(self) -> bool:
        return all(
            i == j or a.term != b.term
            for i, a in self.state.items()
            for j, b in self.state.items()
            if a.role is Role.LEADER and b.role is Role.LEADER
        )

    @invariant
    def leader_completeness(self) -> bool:
        return all(
            c.index <= len(s.log) and s.log[c.index - 1] == c.entry
            for c in self.committed
            for s in self.state.values()
            if s.role is Role.LEADER and s.term > c.term
        )

    @invariant
    def state_machine_safety(self) -> bool:
        return all(a.index != b.index or a.entry == b.entry for a in self.committed for b in self.committed)


class SingleChanges(ConfiguredRaft):
    """Leaders add and remove one server at a time."""

    def is_established(self, i: Server) -> bool:
        return self.term_at(i, self.state[i].commit) == self.state[i].term

    def change(self, i: Server, members: Members) -> None:
        require(self.is_settled(i) and self.is_established(i))
        self.append(i, members)

    @action
    def add(self, i: Server, j: Server) -> None:
        require(j not in self.latest_members(i))
        self.change(i, self.latest_members(i) | {j})

    @action
    def remove(self, i: Server, j: Server) -> None:
        require(j in self.latest_members(i) and len(self.latest_members(i)) > 1)
        self.change(i, self.latest_members(i) - {j})


class ChangesAtOnce(SingleChanges):
    """A new leader starts a change before it has committed an entry of its term."""

    def is_established(self, i: Server) -> bool:
        return True


class JointConsensus(ConfiguredRaft):
    """A change has two entries with the new members. The last two configurations in a log are both active."""

    def earlier_members(self, i: Server) -> Members:
        return self.members_at(i, self.last_change(i, max(self.active_change(i) - 1, 0)))

    def voters(self, i: Server) -> Members:
        return self.earlier_members(i) | self.latest_members(i)

    def is_quorum(self, i: Server, some: Members) -> bool:
        return self.is_majority(some, self.earlier_members(i)) and self.is_majority(some, self.latest_members(i))

    @action
    def reconfigure(self, i: Server, members: Members) -> None:
        require(self.is_settled(i) and self.earlier_members(i) == self.latest_members(i))
        require(len(members) > 0 and members != self.latest_members(i))
        self.append(i, members)

    @action
    def complete(self, i: Server) -> None:
        require(self.is_settled(i) and self.earlier_members(i) != self.latest_members(i))
        self.append(i, self.latest_members(i))


class AppliesOnCommit(JointConsensus):
    """A configuration takes effect when it is committed, so a restart brings an old one back."""

    def active_change(self, i: Server) -> int:
        return self.last_change(i, min(self.state[i].commit, len(self.state[i].log)))
