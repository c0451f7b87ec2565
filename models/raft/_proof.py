"""Lemmas for Log Matching, Leader Completeness and State Machine Safety, for any terms, logs and crashes.

Every log and message is compared with one reference, the log of each term's leader, so that no lemma relates two
messages. Positions count from 0 here, unlike the protocol's indices.
"""

from __future__ import annotations

from ...invariants.elections import single_leader_per_epoch_ever
from ...invariants.logs import leader_completeness, state_machine_safety
from ...invariants.members import entries_of, has_entry_at, length_of, term_of
from ..language import Map, Ref, every, follows_from, ghost, history, lemma, only, proof_of, uses
from ._messages import AppendEntries, AppendReply, Index, Log, RequestVote, Term, Vote
from .raft import Raft, Role, Server

_GROWTH = (
    "votes_bind",
    "one_vote_in_a_term",
    "quorum_stands_by_leader",
    "leaders_do_not_run_again",
    "elections_are_recorded",
    "term_logs_had_a_leader",
    "leaders_hold_the_term_log",
)
"""The lemmas by which a term's log only grows."""

_MERGE = ("appends_copy_the_term_log", "logs_match_term_logs")
"""The lemmas by which a follower's log agrees with the leader's after it accepts entries."""


@proof_of("log_matching")
class LogMatchingProof(Raft):
    """Raft with the lemmas for Log Matching."""

    elected: frozenset[Term] = ghost(frozenset())
    """The terms that have had a leader."""
    term_log: Map[Term, Log] = ghost(every(()))
    """The log of each term's leader, when it last led."""
    inherited: Map[Term, Index] = ghost(every(0))
    """The length of that log when the leader was elected."""

    @history
    def record_term_logs(self, before: Raft) -> None:
        """Record the log of a leader that was elected or has appended."""
        pairs = zip(before.all_servers, self.all_servers, strict=True)
        changed = only(
            (new.id for old, new in pairs if new.leads() != old.leads() or length_of(new) != length_of(old)),
            default=None,
        )
        if changed is not None and self.all_servers[changed].leads():
            old, new = before.all_servers[changed], self.all_servers[changed]
            self.term_log |= {new.term: entries_of(new)}
            if not old.leads():
                self.elected |= {new.term}
                self.inherited |= {new.term: length_of(old)}

    @lemma
    def replies_go_to_peers(self) -> bool:
        """No server replies to itself."""
        return all(m.sender != m.to for m in self.under_way(Vote)) and all(
            m.sender != m.to for m in self.under_way(AppendReply)
        )

    @lemma
    def terms_have_one_leader(self) -> bool:
        """No term has ever had two leaders."""
        return single_leader_per_epoch_ever(self)

    @lemma
    def leaders_do_not_run_again(self) -> bool:
        """A server that has led a term is never again a candidate in it."""
        return all(
            s.term > term or (s.term == term and s.role is not Role.CANDIDATE)
            for term, leader in self.led
            for s in self.all_servers
            if s.id == leader
        )

    @lemma
    def elections_are_recorded(self) -> bool:
        """The two history variables agree on the terms that have had a leader."""
        return self.elected == frozenset(term for term, _ in self.led)

    @lemma
    def term_logs_had_a_leader(self) -> bool:
        """Only a term that had a leader has a log, and that log includes what the leader inherited."""
        return all(
            self.inherited[term] <= len(log) and (len(log) == 0 or term in self.elected)
            for term, log in self.term_log.items()
        )

    @lemma
    def leaders_hold_the_term_log(self) -> bool:
        """A leader's log is the log of its term."""
        return all(entries_of(s) == self.term_log[s.term] for s in self.all_servers if s.leads())

    @lemma
    def inherited_entries_are_older(self) -> bool:
        """A term's log has entries of earlier terms, followed by entries of that term."""
        return all(
            entry.term < term if i < self.inherited[term] else entry.term == term
            for term, log in self.term_log.items()
            for i, entry in enumerate(log)
        )

    @lemma
    def entries_come_from_their_term(self) -> bool:
        """Every entry is at a position at which the leader of its term appended."""
        return all(
            self.inherited[entry.term] <= i < len(self.term_log[entry.term])
            for log in self.term_log.values()
            for i, entry in enumerate(log)
        )

    @lemma
    @uses(*_GROWTH, "entries_come_from_their_term", "logs_follow_their_last_term")
    def term_logs_match(self) -> bool:
        """Log Matching holds among the logs of all terms."""
        return all(matches(one, other) for one in self.term_log.values() for other in self.term_log.values())

    @lemma
    @follows_from("inherited_entries_are_older", "entries_come_from_their_term", "term_logs_match")
    def entries_determine_their_prefix(self) -> bool:
        """Up to any entry, a term's log equals the log of that entry's term."""
        return all(
            agree(log, self.term_log[entry.term], i + 1)
            for log in self.term_log.values()
            for i, entry in enumerate(log)
        )

    @lemma
    @uses(*_GROWTH, "indices_stay_in_the_log")
    def appends_copy_the_term_log(self) -> bool:
        """An AppendEntries describes a part of its term's log."""
        return all(self.copies_term_log(m.message) for m in self.under_way(AppendEntries))

    @lemma
    @uses(*_MERGE, "entries_determine_their_prefix", "inherited_entries_are_older")
    def logs_follow_their_last_term(self) -> bool:
        """A server's log is a prefix of the log of its last entry's term, which is not a later term than its own."""
        return all(
            term_of(s, length_of(s) - 1) <= s.term
            and server_agrees(s, self.term_log[term_of(s, length_of(s) - 1)], length_of(s))
            for s in self.all_servers
            if length_of(s) > 0
        )

    @lemma
    @follows_from("term_logs_match", "logs_follow_their_last_term")
    def logs_match_term_logs(self) -> bool:
        """Log Matching holds between a server's log and the log of any term."""
        return all(server_matches(s, log) for s in self.all_servers for log in self.term_log.values())

    @lemma
    @follows_from("logs_follow_their_last_term", "logs_match_term_logs")
    def logs_match(self) -> bool:
        """Log Matching holds among the servers."""
        return all(server_matches(one, entries_of(other)) for one in self.all_servers for other in self.all_servers)

    def copies_term_log(self, m: AppendEntries) -> bool:
        """Return whether a message's entries, and the term before them, are those of its term's log."""
        log = self.term_log[m.term]
        return (
            m.previous + len(m.entries) <= len(log)
            and (m.previous == 0 or log[m.previous - 1].term == m.previous_term)
            and all(entry == log[m.previous + offset] for offset, entry in enumerate(m.entries))
        )


@proof_of("leader_completeness", "state_machine_safety", "committed_prefix_agreement")
class AgreementProof(LogMatchingProof):
    """Raft with the lemmas for Leader Completeness and State Machine Safety.

    The argument is that of Paxos. An entry is *committable* while a quorum has stored it in its own term or still can.
    No entry ever becomes committable again, and every later leader has the committable entries.
    """

    stored_in: Map[Ref[Server], Map[Term, Index]] = ghost(every(every(0)))
    """The length of each server's log when both it and its last entry were in a term."""
    decided: Map[Term, Index] = ghost(every(0))
    """The highest index that each term's leader has committed by counting replicas."""

    @history
    def record_stored_entries(self, before: Raft) -> None:
        """Record a log that ends in its server's term."""
        pairs = zip(before.all_servers, self.all_servers, strict=True)
        changed = only(
            (new.id for old, new in pairs if length_of(new) != length_of(old) or new.last_term() != old.last_term()),
            default=None,
        )
        if changed is not None and self.all_servers[changed].last_term() == self.all_servers[changed].term:
            s = self.all_servers[changed]
            self.stored_in |= {s.id: self.stored_in[s.id] | {s.term: length_of(s)}}

    @history
    def record_decisions(self, before: Raft) -> None:
        """Record a leader's new commit index."""
        pairs = zip(before.all_servers, self.all_servers, strict=True)
        changed = only((new.id for old, new in pairs if new.commit != old.commit and new.leads()), default=None)
        if changed is not None:
            s = self.all_servers[changed]
            self.decided |= {s.term: max(self.decided[s.term], s.commit)}

    @lemma
    def elections_close_earlier_terms(self) -> bool:
        """A quorum has reached every term that has had a leader."""
        return all(
            self.is_replica_quorum(frozenset(s.id for s in self.all_servers if s.term >= term)) for term in self.elected
        )

    @lemma
    @uses(*_MERGE, "logs_follow_their_last_term", "inherited_entries_are_older")
    def stored_entries_exist(self) -> bool:
        """A server has stored only entries of terms that it has reached, and that their leaders appended."""
        return all(
            term <= s.term and self.inherited[term] < length <= len(self.term_log[term])
            for s in self.all_servers
            for term, length in self.stored_in[s.id].items()
            if length > 0
        )

    @lemma
    @uses(*_MERGE, "logs_follow_their_last_term", "inherited_entries_are_older", "stored_entries_exist")
    def current_entries_are_recorded(self) -> bool:
        """The record for a server's current term describes its log."""
        return all(
            self.stored_in[s.id][s.term] == (length_of(s) if s.last_term() == s.term else 0) for s in self.all_servers
        )

    @lemma
    @uses(
        "appends_copy_the_term_log",
        "logs_follow_their_last_term",
        "inherited_entries_are_older",
        "current_entries_are_recorded",
        "stored_entries_exist",
    )
    def replies_confirm_stored_entries(self) -> bool:
        """A successful AppendReply confirms only entries of its term that its sender has stored."""
        return all(
            self.has_confirmed(m.sender, m.message.term, m.message.match)
            for m in self.under_way(AppendReply)
            if m.message.success
        )

    @lemma
    def only_leaders_track_matches(self) -> bool:
        """The match indices of a follower or candidate are 0."""
        return all(s.match_index[peer.id] == 0 for s in self.all_servers if not s.leads() for peer in self.all_servers)

    @lemma
    def matches_were_confirmed(self) -> bool:
        """A leader's match indices cover only entries of its term that the followers have stored."""
        return all(
            self.has_confirmed(peer.id, s.term, s.match_index[peer.id])
            for s in self.all_servers
            if s.leads()
            for peer in self.all_servers
        )

    @lemma
    def vote_requests_describe_the_log(self) -> bool:
        """A RequestVote gives its sender's last entry for as long as the sender is a candidate in that term."""
        return all(
            s.term > m.message.term
            or (s.term == m.message.term and (s.role is not Role.CANDIDATE or self.describes_log(m.message, s)))
            for m in self.under_way(RequestVote)
            for s in self.all_servers
            if s.id == m.sender
        )

    @lemma
    def votes_follow_requests(self) -> bool:
        """A vote is granted only for a term that the candidate has reached."""
        return all(m.message.term <= self.all_servers[m.to].term for m in self.under_way(Vote) if m.message.granted)

    @lemma
    @uses(*_MERGE, "term_logs_had_a_leader", "stored_entries_exist", "leaders_inherit_committable_entries")
    def servers_keep_committable_entries(self) -> bool:
        """A server still has each committable entry that it stored in the entry's term."""
        return all(self.has_committable_entries(s, s.id, s.term + 1) for s in self.all_servers)

    @lemma
    @uses(
        "votes_bind",
        "votes_follow_requests",
        "vote_requests_describe_the_log",
        "servers_keep_committable_entries",
        "recent_logs_cover_older_ones",
        "stored_entries_exist",
    )
    def candidates_cover_their_voters(self) -> bool:
        """A candidate has each committable entry that one of its voters stored in an earlier term."""
        return all(
            self.has_committable_entries(s, voter, term)
            for term, voter, candidate in self.votes_given()
            for s in self.all_servers
            if s.id == candidate and s.term == term and s.role is Role.CANDIDATE
        )

    @lemma
    @uses(
        *_GROWTH,
        "elections_close_earlier_terms",
        "stored_entries_exist",
        "current_entries_are_recorded",
        "candidates_cover_their_voters",
        "servers_keep_committable_entries",
    )
    def leaders_inherit_committable_entries(self) -> bool:
        """Every leader was elected with all the committable entries of earlier terms."""
        return all(
            i < self.inherited[later] and has_entry(self.term_log[later], i, term)
            for later in self.elected
            for term, log in self.term_log.items()
            if term < later
            for i, entry in enumerate(log)
            if entry.term == term and self.is_committable(term, i)
        )

    @lemma
    def decisions_were_replicated(self) -> bool:
        """A quorum stored the last entry that a term's leader committed, in that term."""
        return all(
            self.is_replica_quorum(frozenset(s.id for s in self.all_servers if self.stored_in[s.id][term] >= index))
            for term, index in self.decided.items()
            if index > 0
        )

    @lemma
    def decided_entries_exist(self) -> bool:
        """The last entry that a term's leader committed is one that it appended."""
        return all(
            self.inherited[term] < index <= len(self.term_log[term])
            for term, index in self.decided.items()
            if index > 0
        )

    @lemma
    @follows_from(
        "term_logs_had_a_leader",
        "inherited_entries_are_older",
        "term_logs_match",
        "leaders_inherit_committable_entries",
        "decisions_were_replicated",
        "decided_entries_exist",
    )
    def leaders_inherit_decisions(self) -> bool:
        """Every leader was elected with all the entries that the leaders of earlier terms commit."""
        return all(
            index <= self.inherited[later]
            and self.term_log[term][index - 1].term == term
            and has_entry(self.term_log[later], index - 1, term)
            and all(self.term_log[later][i] == self.term_log[term][i] for i in range(index))
            for later in self.elected
            for term, index in self.decided.items()
            if term < later and index > 0
        )

    @lemma
    def announced_commits_were_decided(self) -> bool:
        """The commit index in an AppendEntries was reached in its term or an earlier one."""
        return all(
            any(term <= m.message.term and m.message.commit <= index for term, index in self.decided.items())
            for m in self.under_way(AppendEntries)
            if m.message.commit > 0
        )

    @lemma
    @uses(
        *_MERGE,
        "term_logs_had_a_leader",
        "decided_entries_exist",
        "leaders_inherit_decisions",
        "announced_commits_were_decided",
    )
    def commits_were_decided(self) -> bool:
        """A server's committed entries were committed by the leader of its term or of an earlier one."""
        return all(
            s.commit <= length_of(s)
            and any(
                term <= s.term and s.commit <= index and server_agrees(s, self.term_log[term], s.commit)
                for term, index in self.decided.items()
            )
            for s in self.all_servers
            if s.commit > 0
        )

    @lemma
    @follows_from("commits_were_decided")
    def recorded_commits_were_decided(self) -> bool:
        """Each recorded commit was made by the leader of the recorded term or of an earlier one."""
        return all(
            any(
                term <= c.term
                and 0 < c.index <= index
                and c.index <= len(self.term_log[term])
                and self.term_log[term][c.index - 1] == c.entry
                for term, index in self.decided.items()
            )
            for c in self.committed
        )

    @lemma
    @follows_from(
        "leaders_are_remembered",
        "elections_are_recorded",
        "leaders_hold_the_term_log",
        "leaders_inherit_decisions",
        "recorded_commits_were_decided",
    )
    def leaders_have_recorded_commits(self) -> bool:
        """Every leader has the entries that were committed in earlier terms."""
        return leader_completeness(self)

    @lemma
    @follows_from(
        "term_logs_had_a_leader",
        "decided_entries_exist",
        "leaders_inherit_decisions",
        "commits_were_decided",
        "recorded_commits_were_decided",
    )
    def commits_agree_with_the_record(self) -> bool:
        """Every server has committed the recorded entries."""
        return state_machine_safety(self)

    @lemma
    @follows_from(
        "term_logs_had_a_leader",
        "inherited_entries_are_older",
        "logs_follow_their_last_term",
        "servers_keep_committable_entries",
        "leaders_inherit_committable_entries",
    )
    def recent_logs_cover_older_ones(self) -> bool:
        """A log that is at least as up to date as a server's has the committable entries that the server stored."""
        return all(
            self.has_committable_entries(s, voter.id, voter.term + 1)
            for s in self.all_servers
            for voter in self.all_servers
            if s.id != voter.id and (s.last_term(), length_of(s)) >= (voter.last_term(), length_of(voter))
        )

    def has_confirmed(self, server: Ref[Server], term: Term, index: Index) -> bool:
        """Return whether a server has stored the entries of a term up to an index, if there are any."""
        return index <= self.inherited[term] or index <= self.stored_in[server][term]

    def describes_log(self, m: RequestVote, candidate: Server) -> bool:
        """Return whether a vote request gives the candidate's last entry."""
        return m.last_index == candidate.last_index() and m.last_term == candidate.last_term()

    def has_committable_entries(self, holder: Server, server: Ref[Server], below: int) -> bool:
        """Return whether the holder has each committable entry that a server stored in a term before `below`."""
        return all(
            0 <= i < length_of(holder) and term_of(holder, i) == term
            for term, created in self.term_log.items()
            if term < below
            for i, entry in enumerate(created)
            if entry.term == term and i < self.stored_in[server][term] and self.is_committable(term, i)
        )

    def is_committable(self, term: Term, position: int) -> bool:
        """Return whether a quorum has stored the entry of a term at a position, or still can in that term."""
        able = frozenset(s.id for s in self.all_servers if s.term <= term or position < self.stored_in[s.id][term])
        return self.is_replica_quorum(able)

    def is_replica_quorum(self, members: frozenset[Ref[Server]]) -> bool:
        """Return whether some server accepts these servers as a quorum."""
        return any(s.is_quorum(members) for s in self.all_servers)


def has_entry(log: Log, position: int, term: Term) -> bool:
    """Return whether a log has an entry of a term at a position."""
    return 0 <= position < len(log) and log[position].term == term


def agree(one: Log, other: Log, length: int) -> bool:
    """Return whether two logs have the same first `length` entries."""
    return length <= len(one) and length <= len(other) and all(one[i] == other[i] for i in range(length))


def matches(one: Log, other: Log) -> bool:
    """Return whether two logs are equal up to each position at which their entries have the same term."""
    return all(
        one[j] == other[j]
        for i in range(len(one))
        if i < len(other) and one[i].term == other[i].term
        for j in range(i + 1)
    )


def server_agrees(server: Server, log: Log, length: int) -> bool:
    """Return whether a server has the first `length` entries of a log, as far as it keeps entries."""
    return (
        length <= length_of(server)
        and length <= len(log)
        and all(has_entry_at(server, i, log[i]) for i in range(length))
    )


def server_matches(server: Server, log: Log) -> bool:
    """Return whether a server has a log's entries up to each position at which both have the same term."""
    return all(
        has_entry_at(server, j, log[j])
        for i in range(length_of(server))
        if i < len(log) and term_of(server, i) == log[i].term
        for j in range(i + 1)
    )
