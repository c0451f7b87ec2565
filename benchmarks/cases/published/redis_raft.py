"""RedisRaft's Raft with pre-votes, over one FIFO channel for each ordered pair of servers.

This restates `systems/WRaft-series/RedisRaft/specs/RedisRaft.tla` and `FifoNetwork.tla` of tangruize/SandTable (MIT) at
c62c4f58. It leaves out `netcmd`, the name of the last action. It is held out: do not tune quorate on it.
"""

# mypy does not narrow a message on `require(isinstance(...))`. quorate does, and checks these uses itself.
# mypy: disable-error-code="union-attr, arg-type"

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
    step_invariant,
)


class Command(Symbol, size="commands"):
    """CONSTANT Commands"""


class Role(Enum):
    FOLLOWER, PRE_CANDIDATE, CANDIDATE, LEADER = range(4)


class Answer(Enum):
    VOTED, HAS_LEADER, HIGHER_TERM, ALREADY_VOTED, NEWER_LOG = range(5)


# Servers are numbers, since a broadcast numbers its messages in their order.
Server = Annotated[int, Range(1, "servers")]
Term = Annotated[int, Range(0, "elections")]
Index = Annotated[int, Range(0, "elections + requests")]
NextIndex = Annotated[int, Range(1, "elections + requests + 1")]
Serial = Annotated[int, Range(0, "sends + servers")]


@record
class Entry:
    term: Term
    command: Command | None


Log = Annotated[tuple[Entry, ...], AtMost("elections + requests")]


@record
class RequestVote:
    serial: Serial
    is_pre_vote: bool
    term: Term
    candidate: Server
    last_index: Index
    last_term: Term


@record
class VoteResponse:
    serial: Serial
    is_pre_vote: bool
    request_term: Term
    term: Term
    answer: Answer


@record
class AppendEntries:
    serial: Serial
    term: Term
    leader: Server
    commit: Index
    previous_index: Index
    previous_term: Term
    entries: Log


@record
class AppendResponse:
    serial: Serial
    success: bool
    term: Term
    index: Index
    request: Serial


Packet = RequestVote | VoteResponse | AppendEntries | AppendResponse
Channel = Annotated[tuple[Packet, ...], AtMost("messages + 1")]


def term_at(log: Log, index: int) -> int:
    """Return the term of an entry, counted from 1."""
    return log[index - 1].term if index > 0 else 0


def count_of_term(log: Log, term: int) -> int:
    """Return the number of entries that have this term."""
    return sum(entry.term == term for entry in log)


class RedisRaft(Protocol):
    servers: int = 3
    commands: int = 2
    elections: int = 2
    requests: int = 1
    heartbeats: int = 1
    partitions: int = 1
    messages: int = 4
    sends: int = 30

    term: Map[Server, Term] = shared(every(0))
    voted_for: Map[Server, Server | None] = shared(every(None))
    log: Map[Server, Log] = shared(every(()))
    commit: Map[Server, Index] = shared(every(0))
    role: Map[Server, Role] = shared(every(Role.FOLLOWER))
    leader: Map[Server, Server | None] = shared(every(None))
    votes: Map[Server, frozenset[Server]] = shared(every(frozenset()))
    next_index: Map[Server, Map[Server, NextIndex]] = shared(every(every(1)))
    match_index: Map[Server, Map[Server, Index]] = shared(every(every(0)))
    match_serial: Map[Server, Map[Server, Serial]] = shared(every(every(0)))

    wire: Map[Server, Map[Server, Channel]] = shared(every(every(())))
    isolated: frozenset[Server] = shared(frozenset())
    posted: Serial = shared(0)
    taken: Serial = shared(0)
    in_flight: Annotated[int, Range(0, "messages + servers")] = shared(0)

    elections_used: Term = shared(0)
    requests_used: Annotated[int, Range(0, "requests")] = shared(0)
    heartbeats_used: Annotated[int, Range(0, "heartbeats")] = shared(0)
    partitions_used: Annotated[int, Range(0, "partitions")] = shared(0)

    # Channels

    def post(self, i: Server, j: Server, m: Packet) -> None:
        """Send a message that has the next serial number. A partition drops it, and the number stays free."""
        if i not in self.isolated and j not in self.isolated:
            self.wire[i][j] += (m,)
            self.posted += 1
            self.in_flight += 1

    def take(self, i: Server, j: Server) -> Packet:
        """Remove the first message from j to i."""
        require(len(self.wire[j][i]) > 0)
        m = self.wire[j][i][0]
        self.wire[j][i] = self.wire[j][i][1:]
        self.taken += 1
        self.in_flight -= 1
        return m

    @action
    def isolate(self, i: Server) -> None:
        require(self.partitions_used < self.partitions and len(self.isolated) == 0)
        # As in the original, the count includes the messages that this step drops.
        self.in_flight = sum(len(channel) for channels in self.wire.values() for channel in channels.values())
        for j in self.domain(Server):
            self.wire[i][j] = ()
            self.wire[j][i] = ()
        if self.servers > 2:
            self.isolated = frozenset({i})
        else:
            self.isolated = frozenset(self.domain(Server))
        self.partitions_used += 1

    @action
    def heal(self) -> None:
        require(len(self.isolated) > 0)
        self.isolated = frozenset()

    @constraint
    def few_messages(self) -> bool:
        return self.in_flight <= self.messages and self.posted <= self.sends

    # Elections

    def is_quorum(self, count: int) -> bool:
        return 2 * count > self.servers

    def become_follower(self, i: Server, term: Term) -> None:
        self.term[i] = term
        self.voted_for[i] = None
        self.role[i] = Role.FOLLOWER
        self.leader[i] = None

    def request_votes(self, i: Server, is_pre_vote: bool) -> None:
        self.votes[i] = frozenset()
        self.leader[i] = None
        term = self.term[i] + 1 if is_pre_vote else self.term[i]
        last = len(self.log[i])
        for j in self.domain(Server):
            if j != i:
                self.post(i, j, RequestVote(self.posted + 1, is_pre_vote, term, i, last, term_at(self.log[i], last)))

    @action
    def become_pre_candidate(self, i: Server) -> None:
        require(self.elections_used < self.elections and self.role[i] is not Role.LEADER)
        self.role[i] = Role.PRE_CANDIDATE
        self.request_votes(i, True)
        self.elections_used += 1

    def become_candidate(self, i: Server) -> None:
        self.term[i] += 1
        self.voted_for[i] = i
        self.role[i] = Role.CANDIDATE
        self.request_votes(i, False)

    def become_leader(self, i: Server) -> None:
        self.log[i] += (Entry(self.term[i], None),)
        self.role[i] = Role.LEADER
        self.leader[i] = i
        for j in self.domain(Server):
            if j == i:
                self.match_index[i][j] = len(self.log[i])
            else:
                self.match_index[i][j] = 0
                self.replicate(i, j, len(self.log[i]))

    def answer(self, i: Server, m: RequestVote) -> Answer:
        if m.is_pre_vote and self.role[i] is Role.LEADER and self.leader[i] not in (None, m.candidate):
            return Answer.HAS_LEADER
        if self.term[i] > m.term:
            return Answer.HIGHER_TERM
        if self.term[i] == m.term and self.voted_for[i] not in (None, m.candidate):
            return Answer.ALREADY_VOTED
        last = len(self.log[i])
        if (m.last_term, m.last_index) < (term_at(self.log[i], last), last):
            return Answer.NEWER_LOG
        return Answer.VOTED

    @action
    def on_request_vote(self, i: Server, j: Server) -> None:
        m = self.take(i, j)
        require(isinstance(m, RequestVote))
        if not m.is_pre_vote and self.term[i] < m.term:
            self.become_follower(i, m.term)
        answer = self.answer(i, m)
        if answer is Answer.VOTED and not m.is_pre_vote:
            assert self.role[i] not in (Role.LEADER, Role.CANDIDATE), "a leader or candidate votes"
            self.leader[i] = None
            self.voted_for[i] = j
        self.post(i, j, VoteResponse(self.posted + 1, m.is_pre_vote, m.term, self.term[i], answer))

    def awaits(self, i: Server, m: VoteResponse) -> bool:
        if m.is_pre_vote:
            return self.role[i] is Role.PRE_CANDIDATE and m.request_term == self.term[i] + 1
        return self.role[i] is Role.CANDIDATE and m.request_term == self.term[i]

    @action
    def on_vote_response(self, i: Server, j: Server) -> None:
        m = self.take(i, j)
        require(isinstance(m, VoteResponse))
        if m.term > self.term[i]:
            self.become_follower(i, m.term)
        elif self.awaits(i, m) and m.answer is Answer.VOTED:
            self.votes[i] |= {j}
            if self.is_quorum(len(self.votes[i]) + 1):
                if m.is_pre_vote:
                    self.become_candidate(i)
                else:
                    self.become_leader(i)

    # Replication

    def replicate(self, i: Server, j: Server, first: int) -> None:
        """Send j the entries from `first` on."""
        log = self.log[i]
        previous = first - 1
        m = AppendEntries(
            self.posted + 1, self.term[i], i, self.commit[i], previous, term_at(log, previous), log[previous:]
        )
        self.post(i, j, m)
        self.next_index[i][j] = len(log) + 1

    def flush(self, i: Server) -> None:
        """Commit what a majority has, and send the entries that have not been sent."""
        matches = self.match_index[i].values()
        agreed = max(index for index in matches if self.is_quorum(sum(other >= index for other in matches)))
        if agreed > self.commit[i] and term_at(self.log[i], agreed) == self.term[i]:
            self.commit[i] = agreed
        for j in self.domain(Server):
            if j != i and self.next_index[i][j] <= len(self.log[i]):
                self.replicate(i, j, self.next_index[i][j])

    @action
    def request(self, i: Server, command: Command) -> None:
        require(self.requests_used < self.requests and self.role[i] is Role.LEADER)
        self.log[i] += (Entry(self.term[i], command),)
        self.match_index[i][i] = max(self.match_index[i][i], len(self.log[i]))
        self.flush(i)
        self.requests_used += 1

    @action
    def heartbeat(self, i: Server) -> None:
        require(self.heartbeats_used < self.heartbeats and self.role[i] is Role.LEADER)
        for j in self.domain(Server):
            if j != i:
                self.replicate(i, j, self.next_index[i][j])
        self.heartbeats_used += 1

    def refuse(self, i: Server, j: Server, m: AppendEntries) -> None:
        self.post(i, j, AppendResponse(self.posted + 1, False, self.term[i], len(self.log[i]), m.serial))

    def merge(self, i: Server, m: AppendEntries) -> None:
        """Replace the log from the first entry that it lacks, or has with another term."""
        log = self.log[i]
        differing = [
            n
            for n, entry in enumerate(m.entries)
            if m.previous_index + n >= len(log) or log[m.previous_index + n].term != entry.term
        ]
        if len(differing) > 0:
            self.log[i] = log[: m.previous_index + differing[0]] + m.entries[differing[0] :]
            assert len(self.log[i]) <= len(self.log[m.leader]), "a follower's log outgrows its leader's"

    @action
    def on_append_entries(self, i: Server, j: Server) -> None:
        m = self.take(i, j)
        require(isinstance(m, AppendEntries))
        old_term = self.term[i]
        if m.term < old_term:
            self.refuse(i, j, m)
            return
        if m.term > old_term:
            self.become_follower(i, m.term)
        self.role[i] = Role.FOLLOWER
        self.leader[i] = m.leader
        if m.previous_index > len(self.log[i]):
            self.refuse(i, j, m)
        elif term_at(self.log[i], m.previous_index) != m.previous_term:
            self.refuse(i, j, m)
            self.log[i] = self.log[i][: m.previous_index - 1]
        else:
            self.merge(i, m)
            if self.commit[i] < m.commit:
                self.commit[i] = min(max(len(self.log[i]), 1), m.commit)
            # As in the original, a success has the term from before this step.
            self.post(
                i, j, AppendResponse(self.posted + 1, True, old_term, m.previous_index + len(m.entries), m.serial)
            )

    @action
    def on_append_response(self, i: Server, j: Server) -> None:
        m = self.take(i, j)
        require(isinstance(m, AppendResponse))
        if self.role[i] is not Role.LEADER or m.request < self.match_serial[i][j]:
            return
        if m.term > self.term[i]:
            self.become_follower(i, m.term)
        elif m.success:
            self.match_index[i][j] = max(self.match_index[i][j], m.index)
            self.match_serial[i][j] = m.request
            self.flush(i)
        elif m.index >= self.match_index[i][j]:
            self.replicate(i, j, min(m.index + 1, len(self.log[i])))

    # Properties

    def leaders(self) -> frozenset[Server]:
        return frozenset(i for i in self.domain(Server) if self.role[i] is Role.LEADER)

    @invariant
    def election_safety(self) -> bool:
        return all(i == j or self.term[i] != self.term[j] for i in self.leaders() for j in self.leaders())

    @invariant
    def committed_on_majority(self) -> bool:
        return all(
            self.is_quorum(sum(log[: self.commit[i]] == self.log[i][: self.commit[i]] for log in self.log.values()))
            for i in self.leaders()
            if self.commit[i] > 1
        )

    @invariant
    def next_is_after_match(self) -> bool:
        return all(
            self.next_index[i][j] > self.match_index[i][j]
            for i in self.leaders()
            for j in self.domain(Server)
            if j != i
        )

    @invariant
    def commit_is_in_log(self) -> bool:
        return all(self.commit[i] <= len(self.log[i]) for i in self.domain(Server))

    @invariant
    def leader_has_most_of_its_term(self) -> bool:
        return all(
            count_of_term(self.log[i], self.term[i]) >= count_of_term(log, self.term[i])
            for i in self.leaders()
            for log in self.log.values()
        )

    @step_invariant
    def leader_only_appends(self, after: RedisRaft) -> bool:
        return all(after.log[i][: len(self.log[i])] == self.log[i] for i in self.leaders() & after.leaders())

    @step_invariant
    def terms_rise(self, after: RedisRaft) -> bool:
        return all(after.term[i] >= self.term[i] for i in self.domain(Server))

    @step_invariant
    def commits_rise(self, after: RedisRaft) -> bool:
        return all(after.commit[i] >= self.commit[i] for i in self.domain(Server))

    @step_invariant
    def matches_rise(self, after: RedisRaft) -> bool:
        return all(
            after.match_index[i][j] >= self.match_index[i][j] for i in self.leaders() for j in self.domain(Server)
        )

    @step_invariant
    def committed_is_durable(self, after: RedisRaft) -> bool:
        return all(
            after.log[i][: self.commit[i]] == self.log[i][: self.commit[i]]
            for i in self.domain(Server)
            if self.commit[i] > 1
        )

    @step_invariant
    def leader_commits_its_own_term(self, after: RedisRaft) -> bool:
        return all(
            term_at(after.log[i], after.commit[i]) == after.term[i]
            for i in after.leaders()
            if after.commit[i] != self.commit[i]
        )

    @step_invariant
    def new_term_is_in_no_other_log(self, after: RedisRaft) -> bool:
        return all(
            count_of_term(after.log[j], after.term[i]) == 0
            for i in after.leaders() - self.leaders()
            for j in self.domain(Server)
            if j != i
        )
