"""Raft (Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", extended version, 2014).

Models figure 2 of the paper: leader election, log replication, the commit rule, client requests and crash recovery.
Each RPC is a request and a reply, which the network may reorder, lose or duplicate.

A step is a timeout, a client request, sending one AppendEntries, handling one message, or a crash and restart. A server
becomes leader, or commits, in the step that completes the quorum.

Values are symmetric and each request picks one freely, so `values=2` is enough to distinguish any two entries.
"""

from __future__ import annotations

from enum import Enum
from typing import Annotated

from ...invariants.elections import (
    elected_by_quorum,
    epoch_monotonic,
    leader_votes_for_itself,
    single_leader_per_epoch,
    single_leader_per_epoch_ever,
    vote_once,
)
from ...invariants.logs import (
    commit_monotonic,
    committed_is_durable,
    committed_log_append_only,
    committed_prefix_agreement,
    leader_append_only,
    leader_completeness,
    log_matching,
    log_terms,
    match_monotonic,
    match_sound,
    next_after_match,
    quorum_log,
    state_machine_safety,
)
from ...invariants.members import entries_of, has_entry_on_disk, has_prefix_on_disk, length_of
from ...invariants.replication import committed_by_own_entry, confirmed_is_held, election_restriction
from ..language import (
    Bag,
    Cluster,
    Crash,
    Faults,
    Figures,
    Invariants,
    Map,
    Network,
    Process,
    Protocol,
    Range,
    Ref,
    Size,
    Sizes,
    StepInvariants,
    action,
    cluster,
    default_proof,
    durable,
    every,
    from_client,
    ghost,
    has_lost_writes,
    history,
    in_phase,
    is_down,
    knows_decision,
    receive,
    record,
    recovery_goal,
    require,
    search_bound,
    timer,
    volatile,
)
from ..language.protocol import ProcessesOf
from ._lemmas import (
    appends_come_from_the_leader,
    indices_stay_in_the_log,
    leaders_are_remembered,
    one_vote_in_a_term,
    quorum_stands_by_leader,
    votes_bind,
)
from ._messages import AppendEntries, AppendReply, Entry, Index, Log, Next, RequestVote, Term, Value, Vote
from ._recovery import can_vote, hears_from_leader


class Role(Enum):
    """The states of a server (figure 4)."""

    FOLLOWER, CANDIDATE, LEADER = range(3)


@record
class Committed:
    """The entry that was first committed at an index, and the term of the leader that committed it."""

    index: Index
    entry: Entry
    term: Term


class Server(Process):
    """A server (figure 2)."""

    # Persistent state, written before any message that depends on it is sent.
    term: Term = durable(0)
    voted_for: Ref[Server] | None = durable(None)
    log: Log = durable(())
    # Volatile state.
    role: Role = volatile(Role.FOLLOWER)
    commit: Index = volatile(0)
    votes: frozenset[Ref[Server]] = volatile(frozenset())
    next_index: Map[Ref[Server], Next] = volatile(every(1))
    match_index: Map[Ref[Server], Index] = volatile(every(0))

    @action
    @in_phase("initialise")
    @timer
    def timeout(self) -> None:
        """Start an election."""
        require(self.role is not Role.LEADER)
        self.campaign()

    def campaign(self) -> None:
        """Ask every other server for its vote in the next term."""
        self.stand()
        self.broadcast(RequestVote(self.term, self.last_index(), self.last_term()))
        self.count_votes()

    def stand(self) -> None:
        """Increment the term, become a candidate and vote for itself."""
        self.term += 1
        self.role = Role.CANDIDATE
        self.voted_for = self.id
        self.votes = frozenset({self.id})

    @receive
    def on_request_vote(self, m: RequestVote, sender: Ref[Server]) -> None:
        """Handle a vote request."""
        self.consider(m, sender)

    def consider(self, m: RequestVote, sender: Ref[Server]) -> None:
        """Grant or deny a vote. Requests with a stale term get no reply."""
        self.observe(m.term)
        if self.answers(m.term):
            granted = self.grants(m, sender)
            if granted:
                self.voted_for = sender
            self.send(sender, Vote(self.term, granted))

    def answers(self, term: Term) -> bool:
        """Return whether to reply to a vote request: its term must be current."""
        return term == self.term

    def grants(self, m: RequestVote, candidate: Ref[Server]) -> bool:
        """Return whether to grant the vote: no other candidate has it, and the candidate's log is up to date."""
        return self.voted_for in (None, candidate) and self.is_up_to_date(m)

    def is_up_to_date(self, m: RequestVote) -> bool:
        """Return whether the candidate's log is at least as up to date as this server's (section 5.4.1)."""
        return (m.last_term, m.last_index) >= (self.last_term(), self.last_index())

    @receive
    def on_vote(self, m: Vote, sender: Ref[Server]) -> None:
        """Count a vote of this term."""
        self.observe(m.term)
        if self.counts(m):
            self.add_vote(sender)

    def counts(self, m: Vote) -> bool:
        """Return whether the vote is granted and this server is still a candidate in its term."""
        return self.role is Role.CANDIDATE and m.term == self.term and m.granted

    def add_vote(self, voter: Ref[Server]) -> None:
        """Record a vote. Duplicates count once."""
        self.votes |= {voter}
        self.count_votes()

    def count_votes(self) -> None:
        """Become leader if a quorum has granted votes."""
        if self.is_quorum(self.votes):
            self.lead()

    def lead(self) -> None:
        """Become leader and set each next index to just after the last entry."""
        self.role = Role.LEADER
        self.votes = frozenset()
        self.next_index = Map({server: self.last_index() + 1 for server in self.members(Server)})

    def observe(self, term: Term) -> None:
        """Step down on a newer term (section 5.1)."""
        if term > self.term:
            self.term = term
            self.voted_for = None
            self.follow()

    def follow(self) -> None:
        """Become a follower and discard the candidate and leader state."""
        self.role = Role.FOLLOWER
        self.votes = frozenset()
        self.next_index = Map({server: 1 for server in self.members(Server)})
        self.match_index = Map({server: 0 for server in self.members(Server)})

    @action
    @from_client
    @in_phase("vote")
    def client_request(self, value: Value) -> None:
        """Append a client's command to the leader's own log."""
        require(self.role is Role.LEADER)
        self.log += (Entry(self.term, value),)
        self.advance_commit()

    @action
    @in_phase("vote")
    def replicate(self, to: Ref[Server], count: Annotated[int, Range(1, "batch")]) -> None:
        """Send a follower its next `count` entries."""
        require(self.role is Role.LEADER and to != self.id and self.next_index[to] + count <= self.last_index() + 1)
        self.send_entries(to, count)

    @action
    @in_phase("notify")
    def heartbeat(self, to: Ref[Server]) -> None:
        """Send an empty AppendEntries with the current commit index (section 5.2)."""
        require(self.role is Role.LEADER and to != self.id)
        self.send_entries(to, 0)

    def send_entries(self, to: Ref[Server], count: int) -> None:
        """Send an AppendEntries with `count` entries, starting at the follower's next index."""
        previous = self.next_index[to] - 1
        entries = self.entries_after(previous)[:count]
        self.send(to, AppendEntries(self.term, previous, self.term_at(previous), entries, self.commit))

    @receive
    def on_append_entries(self, m: AppendEntries, sender: Ref[Server]) -> None:
        """Accept the entries if the term is current and the consistency check passes, otherwise reject them."""
        self.observe(m.term)
        if not self.obeys(m.term):
            self.refuse(m, sender)
        else:
            self.recognise_leader()
            if self.agrees(m):
                self.accept(m)
                self.confirm(m, sender)
            else:
                self.refuse(m, sender)

    def obeys(self, term: Term) -> bool:
        """Return whether to accept requests from a leader of `term`: it must not be stale (section 5.1)."""
        return term >= self.term

    def recognise_leader(self) -> None:
        """Recognise the current term's leader. A candidate becomes a follower."""
        assert self.role is not Role.LEADER, "two leaders in one term"
        if self.role is Role.CANDIDATE:
            self.follow()

    def agrees(self, m: AppendEntries) -> bool:
        """Return whether the log has the entry that precedes the new ones (the consistency check)."""
        return m.previous <= self.last_index() and self.term_at(m.previous) == m.previous_term

    def accept(self, m: AppendEntries) -> None:
        """Merge the leader's entries and update the commit index."""
        self.merge(m)
        self.follow_commit(m)

    def merge(self, m: AppendEntries) -> None:
        """Truncate the log at the first conflict, if any, and append the new entries."""
        kept = min(
            (offset for offset, entry in enumerate(m.entries) if not self.has(m.previous + offset + 1, entry)),
            default=len(m.entries),
        )
        if kept < len(m.entries):
            self.replace_after(m.previous + kept, m.entries[kept:])

    def follow_commit(self, m: AppendEntries) -> None:
        """Advance the commit index to the leader's, but not past the last entry that the request verified."""
        self.commit = max(self.commit, min(m.commit, m.previous + len(m.entries)))

    def confirm(self, m: AppendEntries, leader: Ref[Server]) -> None:
        """Reply with success and the last matching index."""
        self.send(leader, AppendReply(self.term, True, m.previous + len(m.entries)))

    def refuse(self, m: AppendEntries, leader: Ref[Server]) -> None:
        """Reject a request that has a stale term or fails the consistency check."""
        self.send(leader, AppendReply(self.term, False, 0))

    def has(self, index: Index, entry: Entry) -> bool:
        """Return whether the log has an entry with the same term at `index`."""
        return index <= self.last_index() and self.term_at(index) == entry.term

    @receive
    @in_phase("decide")
    def on_append_reply(self, m: AppendReply, sender: Ref[Server]) -> None:
        """Update the follower's progress on success, or back off on rejection."""
        self.observe(m.term)
        if self.heeds(m.term):
            if m.success:
                self.acknowledge(m, sender)
                self.advance_commit()
            else:
                self.retry(m, sender)

    def heeds(self, term: Term) -> bool:
        """Return whether to process a reply: this server must still be the leader of `term`."""
        return self.role is Role.LEADER and term == self.term

    def acknowledge(self, m: AppendReply, sender: Ref[Server]) -> None:
        """Advance the follower's match and next indices. A delayed reply never lowers them."""
        self.match_index |= {sender: max(self.match_index[sender], m.match)}
        self.next_index |= {sender: max(self.next_index[sender], self.match_index[sender] + 1)}

    def retry(self, m: AppendReply, sender: Ref[Server]) -> None:
        """Decrement the follower's next index, keeping it above the match index."""
        self.next_index |= {sender: max(self.match_index[sender] + 1, self.next_index[sender] - 1)}

    def advance_commit(self) -> None:
        """Commit up to the last entry of this term that a quorum has."""
        ahead = range(self.commit + 1, self.last_index() + 1)
        self.commit = max((index for index in ahead if self.is_replicated(index)), default=self.commit)

    def is_replicated(self, index: Index) -> bool:
        """Return whether the entry is from this term and on a quorum. Older entries are committed indirectly."""
        return self.term_at(index) == self.term and self.is_quorum(self.holders(index))

    def holders(self, index: Index) -> frozenset[Ref[Server]]:
        """Return the servers known to have the entry, including the leader."""
        return frozenset(server for server in self.peers if self.match_index[server] >= index) | {self.id}

    def last_index(self) -> Index:
        """Return the index of the last entry, 0 if there is none."""
        return len(self.log)

    def term_at(self, index: Index) -> Term:
        """Return the term of the entry at an index of the log, 0 before the first."""
        return self.log[index - 1].term if index > 0 else 0

    def last_term(self) -> Term:
        """Return the term of the last entry, 0 if there is none."""
        return self.term_at(self.last_index())

    def entries_after(self, index: Index) -> Log:
        """Return the entries that follow an index."""
        return self.log[index:]

    def replace_after(self, index: Index, entries: Log) -> None:
        """Replace the log suffix after `index` with `entries`."""
        self.log = self.log[:index] + entries

    @knows_decision
    def has_committed(self) -> bool:
        """Return whether this process knows that an entry is committed."""
        return self.commit > 0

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

    def stored(self) -> Log:
        """Return the entries that are on disk with their commands."""
        return self.log


@default_proof(
    "single_leader_per_epoch",
    "single_leader_per_epoch_ever",
    "log_matching",
    "leader_completeness",
    "state_machine_safety",
    unbounded=("terms", "entries", "requests", "values", "batch", "messages"),
)
class Raft(Protocol):
    """Raft: servers that elect a leader and replicate its log.

    Attributes:
        terms: The highest term.
        entries: The maximum log length.
        requests: The maximum number of client requests.
        values: The number of distinct commands.
        batch: The maximum number of entries in one AppendEntries.
        messages: The maximum number of distinct messages in flight.
        crashes: The maximum total number of crashes.
        duplicates: The maximum number of redelivered messages.
    """

    servers: Cluster[Server] = cluster(3)
    all_servers = ProcessesOf(Server)  # with those of the clusters that a subclass adds
    terms: int = search_bound(2)
    entries: int = search_bound(1)
    requests: int = search_bound(1)
    values: int = 1
    batch: int = 1  # no search_bound, since a recovery must not rely on a larger batch
    messages: int = search_bound(2)
    crashes: int = 0
    duplicates: int = 0

    network: Network = Bag(copies=1, duplicates="duplicates", capacity="messages")
    faults: Faults = (Crash(times="crashes"),)
    invariants: Invariants = (
        single_leader_per_epoch,
        single_leader_per_epoch_ever,
        leader_votes_for_itself,
        log_matching,
        log_terms,
        leader_completeness,
        state_machine_safety,
        committed_prefix_agreement,
        quorum_log,
        committed_is_durable,
        match_sound,
        next_after_match,
        confirmed_is_held,
    )
    step_invariants: StepInvariants = (
        leader_append_only,
        committed_log_append_only,
        commit_monotonic,
        match_monotonic,
        epoch_monotonic,
        vote_once,
        elected_by_quorum,
        election_restriction,
        committed_by_own_entry,
    )
    lemmas: Invariants = (
        votes_bind,
        one_vote_in_a_term,
        leaders_are_remembered,
        quorum_stands_by_leader,
        appends_come_from_the_leader,
        indices_stay_in_the_log,
    )

    sizes: Sizes = (
        Size(
            "small",
            {"messages": 3, "crashes": 1},
            Figures(3_226_442, 13_956_832, 42),
            symmetric=Figures(537_818, 2_326_459, 42),
        ),
        Size(
            "medium",
            {"entries": 2, "requests": 2, "batch": 2, "messages": 3, "crashes": 1},
            symmetric=Figures(9_600_628, 42_525_846, 51),
        ),
        Size(
            "large",
            {"terms": 3, "entries": 2, "requests": 2, "messages": 3, "crashes": 1},
            symmetric=Figures(64_600_490, 281_471_822, 60),
        ),
    )

    requested: Annotated[int, Range(0, "requests")] = ghost(0)
    led: frozenset[tuple[Term, Ref[Server]]] = ghost(frozenset())
    committed: frozenset[Committed] = ghost(frozenset())

    @history
    def remember(self, before: Raft) -> None:
        """Count requests, and record leaders and commits in the history variables."""
        pairs = zip(before.all_servers, self.all_servers, strict=True)
        self.requested += sum(max(0, length_of(new) - length_of(old)) for old, new in pairs if new.leads())
        self.led |= frozenset((server.term, server.id) for server in self.all_servers if server.leads())
        self.committed |= frozenset(
            Committed(index, entry, server.term)
            for server in self.all_servers
            for index, entry in enumerate(entries_of(server)[: server.commit], 1)
            if not self.was_committed(index)
        )

    def has_live_quorum(self) -> bool:
        """Return whether the servers that are up form a quorum in every server's configuration."""
        up = frozenset(server.id for server in self.all_servers if not is_down(server))
        return len(up) == len(self.all_servers) or all(server.is_quorum(up) for server in self.all_servers)

    @recovery_goal(
        when=has_live_quorum, down=2, probe=True, resets_timer=hears_from_leader, headroom=("terms", "entries")
    )
    def commits_again(self) -> bool:
        """Once faults stop, a leader commits a new request on every voter that is up."""
        leader = max(
            (server for server in self.all_servers if server.leads()), key=lambda server: server.term, default=None
        )
        return leader is not None and self.has_recovered_under(leader)

    def has_recovered_under(self, leader: Server) -> bool:
        """Return whether the leader's log ends in its own term, and all its live voters have committed that log."""
        return leader.last_term() == leader.term and all(
            server.commit >= leader.last_index() or is_down(server) or not can_vote(leader, server.id)
            for server in self.all_servers
        )

    @recovery_goal(when=has_live_quorum, idle=True, resets_timer=hears_from_leader, headroom=("terms", "entries"))
    def catches_up_when_idle(self) -> bool:
        """Once faults stop, every voter that is up commits what the leader has, without a new request."""
        leader = max(
            (server for server in self.all_servers if server.leads()), key=lambda server: server.term, default=None
        )
        return leader is not None and all(
            server.commit >= leader.commit or is_down(server) or not can_vote(leader, server.id)
            for server in self.all_servers
        )

    def was_committed(self, index: Index) -> bool:
        """Return whether anything was ever committed at an index."""
        return any(committed.index == index for committed in self.committed)

    def leaders_ever(self) -> frozenset[tuple[Term, Ref[Server]]]:
        """Return every (term, leader) pair so far."""
        return self.led

    def votes_given(self) -> frozenset[tuple[Term, Ref[Server], Ref[Server]]]:
        """Return the in-flight and counted votes as (term, voter, candidate)."""
        under_way = frozenset((m.message.term, m.sender, m.to) for m in self.under_way(Vote) if m.message.granted)
        counted = frozenset(
            (server.term, voter, server.id)
            for server in self.all_servers
            if server.role is not Role.FOLLOWER
            for voter in server.votes
        )
        return under_way | counted

    def appends_in_flight(self) -> frozenset[tuple[Term, Ref[Server], Ref[Server]]]:
        """Return the term, sender and receiver of each AppendEntries in flight."""
        return frozenset((m.message.term, m.sender, m.to) for m in self.under_way(AppendEntries))

    def has_valid_indices(self) -> bool:
        """Return whether every index that refers to a leader's log lies within it."""
        return (
            all(
                max(s.next_index[peer.id] - 1, s.match_index[peer.id]) <= s.last_index()
                if s.leads()
                else s.match_index[peer.id] <= (0 if s.role is Role.FOLLOWER else s.last_index())
                for s in self.all_servers
                for peer in self.all_servers
            )
            and all(
                self.is_in_leader_log(m.sender, m.message.term, m.message.previous + len(m.message.entries))
                for m in self.under_way(AppendEntries)
            )
            and all(
                self.is_in_leader_log(m.to, m.message.term, m.message.match)
                for m in self.under_way(AppendReply)
                if m.message.success
            )
        )

    def is_in_leader_log(self, leader: Ref[Server], term: Term, index: int) -> bool:
        """Return whether a server leads a term with a log that reaches an index, or can no longer lead it."""
        server = self.all_servers[leader]
        if server.term != term:
            return server.term > term
        return index <= server.last_index() if server.leads() else server.role is not Role.CANDIDATE

    def confirmations(self) -> frozenset[tuple[Term, Ref[Server], Index]]:
        """Return in-flight acknowledgements as (term, follower, index), for followers still in that term."""
        return frozenset(
            (m.message.term, m.sender, m.message.match)
            for m in self.under_way(AppendReply)
            if m.message.success
            and self.all_servers[m.sender].term == m.message.term
            and not has_lost_writes(self.all_servers[m.sender])
        )

    def stored_by(self, process: Ref[Server]) -> Log:
        """Return the durable part of a server's log."""
        return self.all_servers[process].stored()

    def stores_prefix(self, process: Ref[Server], log: Log, length: int) -> bool:
        """Return whether a server has a log on disk up to `length`, as far as it keeps entries."""
        return has_prefix_on_disk(self.all_servers[process], self.stored_by(process), log, length)

    def commitments(self) -> frozenset[Committed]:
        """Return the first entry committed at each index, with the term of the commit."""
        return self.committed

    def leader_logs(self) -> tuple[tuple[Ref[Server], Term, Log], ...]:
        """Return (leader, term, log) for each current leader."""
        return tuple((server.id, server.term, entries_of(server)) for server in self.all_servers if server.leads())

    def is_stored(self, committed: Committed) -> bool:
        """Return whether a quorum would still have a committed entry after a crash, had no server lost writes."""
        index = committed.index
        holders = frozenset(
            server.id
            for server in self.all_servers
            if has_entry_on_disk(server, self.stored_by(server.id), index, committed.entry) or has_lost_writes(server)
        )
        return any(server.is_quorum(holders) for server in self.all_servers)

    def committed_logs(self) -> tuple[Log, ...]:
        """Return the committed prefix of each server's log."""
        return tuple(entries_of(server)[: server.commit] for server in self.all_servers)
