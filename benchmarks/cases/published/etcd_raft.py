"""The Raft of etcd: messages wait in an outbox until their sender has saved its state, and membership changes.

Restates `tla/etcdraft.tla` with the limits of `tla/MCetcdraft.tla`, from github.com/etcd-io/raft at commit cdfbeed3, by
the etcd Authors (Joshua Zhang). That builds on specifications by Diego Ongaro, Brandon Amos, Huanchen Zhang, Daniel
Ricketts, George Pîrlea and Darius Foo.

The bounds `entries` and `messages` are ours, since the original has infinitely many states. It never enters a joint
configuration, so a `Config` has one set of voters.
"""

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
    initial,
    invariant,
    record,
    require,
    shared,
)


class Server(Symbol, size="servers"):
    pass


class Role(Enum):
    FOLLOWER, CANDIDATE, LEADER = range(3)


class Purpose(Enum):
    APPEND, HEARTBEAT, SNAPSHOT = range(3)


Term = Annotated[int, Range(0, "terms")]
Index = Annotated[int, Range(0, "entries")]
Copies = Annotated[int, Range(1, "messages")]


@record
class Config:
    voters: frozenset[Server]
    learners: frozenset[Server]


@record
class Write:
    """A client's request."""


@record
class Blank:
    """What a leader appends for a change of membership while another is pending."""


@record
class Entry:
    term: Term
    content: Write | Blank | Config


Log = Annotated[tuple[Entry, ...], AtMost("entries")]


@record
class AskVote:
    source: Server
    dest: Server
    term: Term
    last_term: Term
    length: Index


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
    purpose: Purpose
    start: Index
    term_before: Term
    entries: Log
    commit: Index


@record
class Appended:
    source: Server
    dest: Server
    term: Term
    purpose: Purpose
    success: bool
    matched: Index


Message = AskVote | Vote | Append | Appended


@record
class Disk:
    term: Term
    voted_for: Server | None
    length: Index
    commit: Index
    config: Config


NOBODY = Config(frozenset(), frozenset())


class EtcdRaft(Protocol):
    servers: int = 3
    founders: int = 2
    terms: int = 2
    requests: int = 1
    changes: int = 1
    entries: int = 3
    messages: int = 1

    in_flight: dict[Message, Copies] = shared({})
    outbox: dict[Message, Copies] = shared({})
    term: Map[Server, Term] = shared(every(0))
    role: Map[Server, Role] = shared(every(Role.FOLLOWER))
    voted_for: Map[Server, Server | None] = shared(every(None))
    log: Map[Server, Log] = shared(every(()))
    commit: Map[Server, Index] = shared(every(0))
    answered: Map[Server, frozenset[Server]] = shared(every(frozenset()))
    votes: Map[Server, frozenset[Server]] = shared(every(frozenset()))
    matched: Map[Server, Map[Server, Index]] = shared(every(every(0)))
    pending_change: Map[Server, Index] = shared(every(0))
    config: Map[Server, Config] = shared(every(NOBODY))
    changes_applied: Annotated[int, Range(0, "changes + servers")] = shared(0)
    disk: Map[Server, Disk] = shared(every(Disk(0, None, 0, 0, NOBODY)))

    @initial
    def bootstrap(self) -> None:
        """Give each founder a committed log that adds the founders one by one."""
        voters: frozenset[Server] = frozenset()
        log: tuple[Entry, ...] = ()
        for n in range(self.founders):
            voters |= {Server.nth(n)}
            log += (Entry(1, Config(voters, frozenset())),)
        for i in voters:
            self.term[i] = 1
            self.log[i] = log
            self.commit[i] = len(log)
            self.config[i] = Config(voters, frozenset())
            self.save(i)

    @constraint
    def has_few_messages(self) -> bool:
        return sum(self.in_flight.values()) + sum(self.outbox.values()) <= self.messages

    # Helpers

    def is_majority(self, some: frozenset[Server], i: Server) -> bool:
        voters = self.config[i].voters
        return some <= voters and 2 * len(some) > len(voters)

    def known_to(self, i: Server) -> frozenset[Server]:
        return self.config[i].voters | self.config[i].learners

    def freshness(self, i: Server) -> tuple[int, int]:
        return (self.log[i][-1].term if self.log[i] else 0, len(self.log[i]))

    def committed(self, i: Server) -> tuple[Entry, ...]:
        return self.log[i][: self.commit[i]]

    def raise_commit(self, i: Server, index: int) -> None:
        self.commit[i] = max(self.commit[i], index)

    # The network and the disk

    def post(self, m: Message) -> None:
        self.outbox[m] = self.outbox.get(m, 0) + 1

    def discard(self, m: Message) -> None:
        if self.in_flight[m] == 1:
            del self.in_flight[m]
        else:
            self.in_flight[m] -= 1

    def save(self, i: Server) -> None:
        self.disk[i] = Disk(self.term[i], self.voted_for[i], len(self.log[i]), self.commit[i], self.config[i])

    def clear_outbox(self, i: Server) -> None:
        self.outbox = {m: copies for m, copies in self.outbox.items() if m.source != i}

    @action
    def flush(self, i: Server) -> None:
        self.save(i)
        for m, copies in self.outbox.items():
            if m.source == i:
                self.in_flight[m] = self.in_flight.get(m, 0) + copies
        self.clear_outbox(i)

    @action
    def duplicate(self, m: Message) -> None:
        require(self.in_flight.get(m, 0) == 1)
        self.in_flight[m] = 2

    @action
    def lose(self, m: Message) -> None:
        require(self.in_flight.get(m, 0) == 1)
        self.discard(m)

    @action
    def restart(self, i: Server) -> None:
        disk = self.disk[i]
        self.role[i] = Role.FOLLOWER
        self.term[i] = disk.term
        self.voted_for[i] = disk.voted_for
        self.log[i] = self.log[i][: disk.length]
        self.commit[i] = disk.commit
        self.config[i] = disk.config
        self.answered[i] = frozenset()
        self.votes[i] = frozenset()
        self.matched[i] = Map({j: 0 for j in self.domain(Server)})
        self.pending_change[i] = 0
        self.clear_outbox(i)

    # Elections

    @action
    def stand(self, i: Server) -> None:
        voters = self.config[i].voters
        require(self.role[i] is not Role.LEADER and i in voters and self.term[i] < self.terms)
        require(all(self.role[j] is not Role.CANDIDATE for j in voters))
        self.role[i] = Role.CANDIDATE
        self.term[i] += 1
        self.voted_for[i] = i
        self.answered[i] = frozenset()
        self.votes[i] = frozenset()

    @action
    def ask_vote(self, i: Server, j: Server) -> None:
        require(self.role[i] is Role.CANDIDATE and j in self.known_to(i) - self.answered[i])
        if i == j:
            self.post(Vote(i, i, self.term[i], True))
        else:
            last_term, length = self.freshness(i)
            self.post(AskVote(i, j, self.term[i], last_term, length))

    @action
    def on_newer_term(self, m: Message) -> None:
        require(m in self.in_flight and m.term > self.term[m.dest])
        self.term[m.dest] = m.term
        self.role[m.dest] = Role.FOLLOWER
        self.voted_for[m.dest] = None

    @action
    def on_ask_vote(self, m: AskVote) -> None:
        i = m.dest
        require(m in self.in_flight and m.term <= self.term[i])
        is_fresh = (m.last_term, m.length) >= self.freshness(i)
        granted = m.term == self.term[i] and is_fresh and self.voted_for[i] in (None, m.source)
        if granted:
            self.voted_for[i] = m.source
        self.discard(m)
        self.post(Vote(i, m.source, self.term[i], granted))

    @action
    def on_vote(self, m: Vote) -> None:
        i = m.dest
        require(m in self.in_flight and m.term <= self.term[i])
        self.discard(m)
        if m.term == self.term[i]:
            self.answered[i] |= {m.source}
            if m.granted:
                self.votes[i] |= {m.source}

    @action
    def lead(self, i: Server) -> None:
        require(self.role[i] is Role.CANDIDATE and self.is_majority(self.votes[i], i))
        self.role[i] = Role.LEADER
        self.matched[i] = Map({j: len(self.log[i]) if j == i else 0 for j in self.domain(Server)})

    @action
    def step_down(self, i: Server) -> None:
        require(self.role[i] is not Role.FOLLOWER)
        self.role[i] = Role.FOLLOWER

    # Replication

    @action
    def write(self, i: Server) -> None:
        require(self.role[i] is Role.LEADER)
        require(sum(not isinstance(entry.content, Config) for entry in self.log[i]) < self.requests)
        self.log[i] += (Entry(self.term[i], Write()),)

    def is_exchange(self, m: Message, leader: Server, peer: Server) -> bool:
        """Whether this is the leader's request to the peer in its current term, or an answer to one."""
        if isinstance(m, Append):
            return m.term == self.term[leader] and m.source == leader and m.dest == peer
        return isinstance(m, Appended) and m.term == self.term[leader] and m.source == peer and m.dest == leader

    def send_entries(self, i: Server, j: Server, purpose: Purpose, start: int, end: int) -> None:
        require(self.role[i] is Role.LEADER and j != i and j in self.known_to(i))
        require(not any(self.is_exchange(m, i, j) for m in self.in_flight))
        require(not any(self.is_exchange(m, i, j) for m in self.outbox))
        term_before = self.log[i][start - 1].term if start > 0 else 0
        commit = min(self.commit[i], self.matched[i][j] if purpose is Purpose.HEARTBEAT else end)
        self.post(Append(i, j, self.term[i], purpose, start, term_before, self.log[i][start:end], commit))

    @action
    def replicate(self, i: Server, j: Server, start: Index, end: Index) -> None:
        require(self.matched[i][j] <= start <= end <= len(self.log[i]))
        self.send_entries(i, j, Purpose.APPEND, start, end)

    @action
    def heartbeat(self, i: Server, j: Server) -> None:
        self.send_entries(i, j, Purpose.HEARTBEAT, 0, 0)

    @action
    def send_snapshot(self, i: Server, j: Server, end: Index) -> None:
        require(1 <= end <= self.commit[i])
        self.send_entries(i, j, Purpose.SNAPSHOT, 0, end)

    @action
    def confirm_own_log(self, i: Server) -> None:
        require(self.role[i] is Role.LEADER)
        self.post(Appended(i, i, self.term[i], Purpose.APPEND, True, len(self.log[i])))

    def continues_log(self, m: Append) -> bool:
        log = self.log[m.dest]
        return m.start == 0 or (m.start <= len(log) and log[m.start - 1].term == m.term_before)

    def conflicts(self, m: Append) -> bool:
        log = self.log[m.dest]
        return any(n < len(log) and log[n].term != entry.term for n, entry in enumerate(m.entries, start=m.start))

    def answer(self, m: Append, purpose: Purpose, success: bool, matched: int) -> None:
        self.discard(m)
        self.post(Appended(m.dest, m.source, self.term[m.dest], purpose, success, matched))

    def accept(self, m: Append) -> None:
        """Answer the request, or bring the log closer to it and leave it in flight."""
        i = m.dest
        end = m.start + len(m.entries)
        if m.start < self.commit[i]:
            if m.purpose is Purpose.HEARTBEAT:
                self.raise_commit(i, m.commit)
                self.answer(m, m.purpose, True, end)
            else:
                self.answer(m, m.purpose, True, self.commit[i])
        elif self.conflicts(m):
            self.log[i] = self.log[i][:-1]
        elif end > len(self.log[i]):
            self.log[i] += m.entries[len(self.log[i]) - m.start :]
        else:
            self.raise_commit(i, min(m.commit, end))
            self.answer(m, m.purpose, True, end)

    @action
    def on_append(self, m: Append) -> None:
        i = m.dest
        require(m in self.in_flight and m.term <= self.term[i])
        if m.term < self.term[i]:
            self.answer(m, Purpose.APPEND, False, 0)
        elif self.role[i] is Role.CANDIDATE:
            self.role[i] = Role.FOLLOWER
        else:
            require(self.role[i] is Role.FOLLOWER)
            if self.continues_log(m):
                self.accept(m)
            else:
                self.answer(m, Purpose.APPEND, False, 0)

    @action
    def on_appended(self, m: Appended) -> None:
        i = m.dest
        require(m in self.in_flight and m.term <= self.term[i])
        self.discard(m)
        if m.term == self.term[i] and m.success:
            self.matched[i][m.source] = max(self.matched[i][m.source], m.matched)

    @action
    def advance_commit(self, i: Server) -> None:
        require(self.role[i] is Role.LEADER)
        best = 0
        for n in range(1, len(self.log[i]) + 1):
            if self.is_majority(frozenset(j for j in self.config[i].voters if self.matched[i][j] >= n), i):
                best = n
        if best > 0 and self.log[i][best - 1].term == self.term[i]:
            self.raise_commit(i, best)

    # Membership

    def propose(self, i: Server, config: Config) -> None:
        require(self.role[i] is Role.LEADER and self.changes_applied < self.changes)
        if self.pending_change[i] == 0:
            self.log[i] += (Entry(self.term[i], config),)
            self.pending_change[i] = len(self.log[i])
        else:
            self.log[i] += (Entry(self.term[i], Blank()),)

    @action
    def add_voter(self, i: Server, j: Server) -> None:
        require(j not in self.config[i].voters)
        self.propose(i, Config(self.config[i].voters | {j}, self.config[i].learners))

    @action
    def add_learner(self, i: Server, j: Server) -> None:
        require(j not in self.known_to(i))
        self.propose(i, Config(self.config[i].voters, self.config[i].learners | {j}))

    @action
    def remove(self, i: Server, j: Server) -> None:
        require(j in self.known_to(i))
        self.propose(i, Config(self.config[i].voters - {j}, self.config[i].learners - {j}))

    @action
    def apply_change(self, i: Server) -> None:
        """Adopt the last committed configuration."""
        last = 0
        for n, entry in enumerate(self.committed(i), start=1):
            if isinstance(entry.content, Config):
                last = n
                self.config[i] = entry.content
        require(last > 0)
        if self.role[i] is Role.LEADER and self.pending_change[i] >= last:
            self.changes_applied += 1
            self.pending_change[i] = 0

    # Properties

    def has_commits_of(self, holder: Server, i: Server) -> bool:
        return self.log[holder][: self.commit[i]] == self.committed(i)

    def last_index_of(self, i: Server, term: int) -> int:
        return max((n for n, entry in enumerate(self.log[i], start=1) if entry.term == term), default=0)

    def leaders(self) -> frozenset[Server]:
        return frozenset(i for i in self.domain(Server) if self.role[i] is Role.LEADER)

    @invariant
    def committed_logs_agree(self) -> bool:
        return all(
            self.committed(j)[: self.commit[i]] == self.committed(i)
            for i in self.domain(Server)
            for j in self.domain(Server)
            if self.commit[i] <= self.commit[j]
        )

    @invariant
    def one_leader_per_term(self) -> bool:
        return all(i == j or self.term[i] != self.term[j] for i in self.leaders() for j in self.leaders())

    @invariant
    def leader_is_furthest_in_its_term(self) -> bool:
        return all(
            self.last_index_of(i, self.term[i]) >= self.last_index_of(j, self.term[i])
            for i in self.leaders()
            for j in self.domain(Server)
        )

    @invariant
    def equal_terms_mean_equal_prefixes(self) -> bool:
        return all(
            self.log[i][: n + 1] == self.log[j][: n + 1]
            for i in self.domain(Server)
            for j in self.domain(Server)
            for n in range(min(len(self.log[i]), len(self.log[j])))
            if self.log[i][n].term == self.log[j][n].term
        )

    @invariant
    def every_majority_has_commits(self) -> bool:
        return all(
            any(self.has_commits_of(j, i) for j in some)
            for i in self.domain(Server)
            for some in self.domain(frozenset[Server])
            if self.is_majority(some, i)
        )

    @invariant
    def fresher_logs_have_commits(self) -> bool:
        return all(
            self.has_commits_of(j, i)
            for i in self.domain(Server)
            for j in self.domain(Server)
            if self.freshness(j) >= self.freshness(i)
        )

    @invariant
    def later_leaders_have_commits(self) -> bool:
        return all(
            n < len(self.log[leader]) and self.log[leader][n] == entry
            for i in self.domain(Server)
            for n, entry in enumerate(self.committed(i))
            for leader in self.leaders()
            if self.term[leader] > entry.term
        )

    @invariant
    def leaders_commit_only_saved_entries(self) -> bool:
        return all(self.commit[i] <= self.disk[i].length for i in self.leaders())
