"""Raft, with one function for each variable and a bag of messages. Each handler takes only the message."""

from __future__ import annotations

from enum import Enum
from typing import Annotated

from quorate.models.language import (
    AtMost,
    Map,
    Protocol,
    Range,
    Symbol,
    action,
    constraint,
    every,
    invariant,
    record,
    require,
    shared,
)


class Server(Symbol, size="servers"):
    pass


class Value(Symbol, size="values"):
    pass


class Role(Enum):
    FOLLOWER, CANDIDATE, LEADER = range(3)


Term = Annotated[int, Range(0, "terms")]
Index = Annotated[int, Range(0, "entries")]


@record
class Entry:
    term: Term
    value: Value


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


class Raft(Protocol):
    servers: int = 3
    terms: int = 2
    entries: int = 1
    requests: int = 1
    values: int = 1
    messages: int = 2
    crashes: int = 0
    duplicates: int = 0

    bag: dict[Message, Annotated[int, Range(1, "duplicates + 1")]] = shared({})
    term: Map[Server, Term] = shared(every(0))
    role: Map[Server, Role] = shared(every(Role.FOLLOWER))
    voted_for: Map[Server, Server | None] = shared(every(None))
    log: Map[Server, Annotated[tuple[Entry, ...], AtMost("entries")]] = shared(every(()))
    commit: Map[Server, Index] = shared(every(0))
    votes: Map[Server, frozenset[Server]] = shared(every(frozenset()))
    next_index: Map[Server, Map[Server, Annotated[int, Range(1, "entries + 1")]]] = shared(every(every(1)))
    match_index: Map[Server, Map[Server, Index]] = shared(every(every(0)))

    requested: Annotated[int, Range(0, "requests")] = shared(0)
    crashed: Annotated[int, Range(0, "crashes")] = shared(0)
    duplicated: Annotated[int, Range(0, "duplicates")] = shared(0)
    committed: frozenset[Committed] = shared(frozenset())

    @constraint
    def has_few_messages(self) -> bool:
        return len(self.bag) <= self.messages

    # Helpers

    def is_quorum(self, some: frozenset[Server]) -> bool:
        return 2 * len(some) > self.servers

    def term_at(self, i: Server, index: int) -> int:
        return self.log[i][index - 1].term if index > 0 else 0

    def last_term(self, i: Server) -> int:
        return self.term_at(i, len(self.log[i]))

    def follow(self, i: Server) -> None:
        self.role[i] = Role.FOLLOWER
        self.votes[i] = frozenset()
        self.next_index[i] = Map({j: 1 for j in self.domain(Server)})
        self.match_index[i] = Map({j: 0 for j in self.domain(Server)})

    def update_term(self, i: Server, term: int) -> None:
        if term > self.term[i]:
            self.term[i] = term
            self.voted_for[i] = None
            self.follow(i)

    # The network and faults

    def post(self, m: Message) -> None:
        self.bag[m] = self.bag.get(m, 0) + 1

    def discard(self, m: Message) -> None:
        require(m in self.bag)
        if self.bag[m] == 1:
            del self.bag[m]
        else:
            self.bag[m] -= 1

    @action
    def drop(self, m: Message) -> None:
        self.discard(m)

    @action
    def duplicate(self, m: Message) -> None:
        require(m in self.bag)
        self.duplicated += 1
        self.post(m)

    @action
    def restart(self, i: Server) -> None:
        self.crashed += 1
        self.commit[i] = 0
        self.follow(i)

    # Elections

    @action
    def timeout(self, i: Server) -> None:
        require(self.role[i] is not Role.LEADER)
        self.term[i] += 1
        self.role[i] = Role.CANDIDATE
        self.voted_for[i] = i
        self.votes[i] = frozenset({i})

    @action
    def request_vote(self, i: Server, j: Server) -> None:
        require(self.role[i] is Role.CANDIDATE and j not in self.votes[i])
        self.post(RequestVote(i, j, self.term[i], self.last_term(i), len(self.log[i])))

    @action
    def on_request_vote(self, m: RequestVote) -> None:
        self.discard(m)
        i = m.dest
        self.update_term(i, m.term)
        if m.term == self.term[i]:
            is_up_to_date = (m.last_term, m.last_index) >= (self.last_term(i), len(self.log[i]))
            granted = is_up_to_date and self.voted_for[i] in (None, m.source)
            if granted:
                self.voted_for[i] = m.source
            self.post(Vote(i, m.source, m.term, granted))

    @action
    def on_vote(self, m: Vote) -> None:
        self.discard(m)
        i = m.dest
        self.update_term(i, m.term)
        if self.role[i] is Role.CANDIDATE and m.term == self.term[i] and m.granted:
            self.votes[i] |= {m.source}

    @action
    def become_leader(self, i: Server) -> None:
        require(self.role[i] is Role.CANDIDATE and self.is_quorum(self.votes[i]))
        self.role[i] = Role.LEADER
        self.votes[i] = frozenset()
        self.next_index[i] = Map({j: len(self.log[i]) + 1 for j in self.domain(Server)})

    # Replication

    @action
    def client_request(self, i: Server, v: Value) -> None:
        require(self.role[i] is Role.LEADER)
        self.requested += 1
        self.log[i] += (Entry(self.term[i], v),)

    @action
    def append_entries(self, i: Server, j: Server) -> None:
        require(self.role[i] is Role.LEADER and i != j)
        previous = self.next_index[i][j] - 1
        entry = self.log[i][previous] if previous < len(self.log[i]) else None
        self.post(Append(i, j, self.term[i], previous, self.term_at(i, previous), entry, self.commit[i]))

    def recognise_leader(self, i: Server) -> None:
        if self.role[i] is Role.CANDIDATE:
            self.follow(i)

    def refuse(self, m: Append) -> None:
        self.post(AppendReply(m.dest, m.source, self.term[m.dest], False, 0))

    def accept(self, m: Append) -> None:
        i, end = m.dest, m.previous
        if m.entry is not None:
            end += 1
            if end > len(self.log[i]) or self.term_at(i, end) != m.entry.term:
                self.log[i] = (*self.log[i][: m.previous], m.entry)
        self.commit[i] = max(self.commit[i], min(m.commit, end))
        self.post(AppendReply(i, m.source, m.term, True, end))

    @action
    def on_append(self, m: Append) -> None:
        self.discard(m)
        i = m.dest
        self.update_term(i, m.term)
        if m.term < self.term[i]:
            self.refuse(m)
            return
        self.recognise_leader(i)
        if m.previous <= len(self.log[i]) and self.term_at(i, m.previous) == m.previous_term:
            self.accept(m)
        else:
            self.refuse(m)

    def acknowledge(self, i: Server, j: Server, match: int) -> None:
        self.match_index[i][j] = max(self.match_index[i][j], match)
        self.next_index[i][j] = max(self.next_index[i][j], self.match_index[i][j] + 1)

    def retry(self, m: AppendReply) -> None:
        i, j = m.dest, m.source
        self.next_index[i][j] = max(self.match_index[i][j] + 1, self.next_index[i][j] - 1)

    @action
    def on_append_reply(self, m: AppendReply) -> None:
        self.discard(m)
        i = m.dest
        self.update_term(i, m.term)
        if self.role[i] is Role.LEADER and m.term == self.term[i]:
            if m.success:
                self.acknowledge(i, m.source, m.match)
            else:
                self.retry(m)

    def may_commit(self, i: Server, index: int) -> bool:
        return self.term_at(i, index) == self.term[i]

    @action
    def advance_commit(self, i: Server, index: Index) -> None:
        require(self.role[i] is Role.LEADER and self.commit[i] < index <= len(self.log[i]))
        holders = frozenset(j for j in self.domain(Server) if j == i or self.match_index[i][j] >= index)
        require(self.is_quorum(holders) and self.may_commit(i, index))
        self.commit[i] = index
        self.committed |= frozenset(Committed(n + 1, self.log[i][n], self.term[i]) for n in range(index))

    # Properties

    def leaders(self) -> frozenset[Server]:
        return frozenset(i for i in self.domain(Server) if self.role[i] is Role.LEADER)

    @invariant
    def single_leader_per_term(self) -> bool:
        return all(i == j or self.term[i] != self.term[j] for i in self.leaders() for j in self.leaders())

    @invariant
    def leader_completeness(self) -> bool:
        return all(
            c.index <= len(self.log[i]) and self.log[i][c.index - 1] == c.entry
            for c in self.committed
            for i in self.leaders()
            if self.term[i] > c.term
        )

    @invariant
    def state_machine_safety(self) -> bool:
        return all(a.index != b.index or a.entry == b.entry for a in self.committed for b in self.committed)


class CountsOldEntries(Raft):
    """A leader commits an entry of an earlier term because a majority has it: figure 8 of the Raft paper."""

    def may_commit(self, i: Server, index: int) -> bool:
        return True


class TakesHintForMatch(Raft):
    """A refusal has the length of the follower's log, and the leader takes that for a match index."""

    def refuse(self, m: Append) -> None:
        self.post(AppendReply(m.dest, m.source, self.term[m.dest], False, len(self.log[m.dest])))

    def retry(self, m: AppendReply) -> None:
        self.acknowledge(m.dest, m.source, min(m.match, len(self.log[m.dest])))
