"""Safety properties of leader-based log replication, including those of the Raft paper."""

from __future__ import annotations

import typing
from typing import Any

from ..models.language import (
    Has,
    Map,
    Member,
    Ref,
    between_crashes,
    design_rule,
    explanation,
    has_lost_writes,
    vacuous_unless,
)
from ..models.language.optional_methods import if_defined
from .elections import Elects
from .members import TERM_METHODS, all_have_entries, describe_log, entries_of, length_of, share_prefix, term_of  # noqa: F401  # for explanations


class Keeps(Member, typing.Protocol):
    """A process with a log. Each entry has the `term` in which it was created.

    A process that keeps entries elsewhere, or only their terms, also defines `logged_entries` or `logged_terms`.
    """

    @property
    def log(self) -> tuple[Any, ...]:
        """The entries; the first one has index 1."""
        ...


class Commits(Keeps, typing.Protocol):
    """A process with a commit index."""

    @property
    def commit(self) -> int:
        """The highest index known to be committed, or 0."""
        ...


class Leads(Keeps, Elects, typing.Protocol):
    """A process with a log that may lead its epoch."""


class Tracks(Leads, typing.Protocol):
    """A process that, as leader, tracks a match index for each follower."""

    @property
    def match_index(self) -> Map[Any, int]:
        """The highest index known to be replicated on each process, or 0."""
        ...


class Replicates(Tracks, typing.Protocol):
    """A process that, as leader, also tracks a next index for each follower."""

    @property
    def next_index(self) -> Map[Any, int]:
        """The index of the next entry to send to each process."""
        ...


class Counts(Commits, typing.Protocol):
    """A process with a commit index and a quorum rule."""

    def is_quorum(self, members: frozenset[Ref[Any]]) -> bool:
        """Return whether these processes form a commit quorum."""
        ...


class RemembersCommits(typing.Protocol):
    """A protocol that records all commits in a history variable."""

    def commitments(self) -> frozenset[Any]:
        """Return a record for each committed `index`: the first `entry` committed there and the commit `term`."""
        ...

    def committed_logs(self) -> tuple[tuple[Any, ...], ...]:
        """Return the committed prefix of each process's log."""
        ...

    def leader_logs(self) -> tuple[tuple[Any, int, tuple[Any, ...]], ...]:
        """Return (leader, term, log) for each current leader."""
        ...


class StoresCommits(RemembersCommits, typing.Protocol):
    """A protocol that also reports which committed entries would survive a crash of all processes."""

    def is_stored(self, committed: Any) -> bool:
        """Return whether a quorum has this item of `commitments` on stable storage, or has lost writes."""
        ...


def _logs_share_a_term(p: Has[Keeps]) -> bool:
    return all_have_entries(p) and any(
        term_of(one, index) == term_of(other, index)
        for one in p.members
        for other in p.members
        if one.id != other.id
        for index in range(min(length_of(one), length_of(other)))
    )


@vacuous_unless(_logs_share_a_term)
@explanation(
    "{one} and {other} both have term {term_of(one, index)} at index {index + 1}, but their logs up to there are "
    "{describe_log(one)[: index + 1]} and {describe_log(other)[: index + 1]}"
)
def log_matching(p: Has[Keeps]) -> bool:
    """If two logs have an entry with the same index and term, they are the same up to that entry.

    Log Matching (Ongaro and Ousterhout 2014, figure 3). Detecting entries that differ only in their values requires a
    model with at least two client values.
    """
    return all(
        share_prefix(one, other, index + 1)
        for one in p.members
        for other in p.members
        for index in range(min(length_of(one), length_of(other)))
        if term_of(one, index) == term_of(other, index)
    )


def _every_log_has_an_entry(p: Has[Leads]) -> bool:
    return all_have_entries(p)


@design_rule
@vacuous_unless(_every_log_has_an_entry)
@explanation(
    "{process} is in term {process.epoch()}, but has an entry from term {term_of(process, position)}",
    "the log of {process} has term {term_of(process, index)} after term {term_of(process, index - 1)}",
)
def log_terms(p: Has[Leads]) -> bool:
    """The terms in a log never decrease, and none is later than the process's own.

    A conjunct of the proofs of Raft (Ongaro, "Consensus: Bridging Theory and Practice", 2014, appendix B).
    """
    return all(
        term_of(process, index - 1) <= term_of(process, index)
        for process in p.members
        for index in range(1, length_of(process))
    ) and all(
        term_of(process, position) <= process.epoch() for process in p.members for position in range(length_of(process))
    )


def _something_committed(p: RemembersCommits) -> bool:
    return len(p.commitments()) > 0


@vacuous_unless(_something_committed)
@explanation(
    "{leader} leads term {term} without the entry that was committed at index {committed.index} in term "
    "{committed.term}"
)
def leader_completeness(p: RemembersCommits) -> bool:
    """An entry committed in some term is in the log of every leader of a later term.

    Leader Completeness (Ongaro and Ousterhout 2014, figure 3). The term of the commit can be later than the entry's own
    term, so it comes from a history variable.
    """
    return all(
        log[committed.index - 1 : committed.index] == (committed.entry,)
        for leader, term, log in p.leader_logs()
        for committed in p.commitments()
        if term > committed.term
    )


@vacuous_unless(_something_committed, required=True)
@explanation(
    "a process has committed {log[committed.index - 1]} at index {committed.index}, where {committed.entry} was "
    "committed first"
)
def state_machine_safety(p: RemembersCommits) -> bool:
    """A process's committed entry at an index equals the entry first committed there.

    State Machine Safety (Ongaro and Ousterhout 2014, figure 3). The history variable also detects conflicting commits
    that never exist in the same state.
    """
    return all(
        log[committed.index - 1] == committed.entry
        for log in p.committed_logs()
        for committed in p.commitments()
        if committed.index <= len(log)
    )


@design_rule
@vacuous_unless(_something_committed)
@explanation("the entry committed at index {committed.index} is not on the disks of a quorum")
def committed_is_durable(p: StoresCommits) -> bool:
    """Every entry ever committed is on the disks of a quorum, so that no crash can lose it.

    Ongaro 2014, section 10.2.1: an entry is committed once a majority has it on disk, whether or not the leader has.
    """
    return all(p.is_stored(committed) for committed in p.commitments())


def _two_have_committed(p: Has[Commits]) -> bool:
    return all_have_entries(p) and any(
        one.commit > 0 and other.commit > 0 for one in p.members for other in p.members if one.id != other.id
    )


@vacuous_unless(_two_have_committed)
@explanation("at index {zip_index + 1}, {one} has committed {mine} where {other} has committed {theirs}")
def committed_prefix_agreement(p: Has[Commits]) -> bool:
    """Of any two committed logs, one is a prefix of the other.

    State Machine Safety (Ongaro and Ousterhout 2014, figure 3), as a predicate on one state that needs no history.
    """
    return all(
        mine == theirs
        for one in p.members
        for other in p.members
        for mine, theirs in zip(entries_of(one)[: one.commit], entries_of(other)[: other.commit], strict=False)
    ) and all(_committed_terms_agree(one, other) for one in p.members for other in p.members)


def _has_no_bare_terms(one: Commits, other: Commits) -> bool:
    return True


@if_defined(*TERM_METHODS, otherwise=_has_no_bare_terms)
def _committed_terms_agree(one: Commits, other: Commits) -> bool:
    return share_prefix(one, other, min(one.commit, other.commit, length_of(one), length_of(other)))


def _commit_index_advanced(p: Has[Commits]) -> bool:
    return any(process.commit > 0 for process in p.members)


def _all_have_entries_after_a_commit(p: Has[Commits]) -> bool:
    return _commit_index_advanced(p) and all_have_entries(p)


@design_rule
@vacuous_unless(_commit_index_advanced)
@explanation(
    "{process} has committed index {process.commit}, which only "
    "{set(o.id for o in p.members if share_prefix(o, process, process.commit))} hold: no quorum"
)
def quorum_log(p: Has[Counts]) -> bool:
    """Each process's committed prefix is in the logs of a quorum.

    Ongaro and Ousterhout 2014, section 5.3: a committed entry stays on a majority of the servers. A process that has
    lost writes counts towards the quorum.
    """
    return all(
        process.is_quorum(
            frozenset(
                other.id
                for other in p.members
                if share_prefix(other, process, process.commit) or has_lost_writes(other)
            )
        )
        for process in p.members
    )


@design_rule
@vacuous_unless(_all_have_entries_after_a_commit)
@explanation("{new} had committed {describe_log(old)[: old.commit]}, and its log is now {describe_log(new)}")
def committed_log_append_only(before: Has[Commits], after: Has[Commits]) -> bool:
    """A process keeps its committed entries, even across a crash.

    Ongaro and Ousterhout 2014, section 5.3: committed entries are durable.
    """
    pairs = zip(before.members, after.members, strict=True)
    return all(share_prefix(new, old, old.commit) for old, new in pairs)


@between_crashes
@vacuous_unless(_all_have_entries_after_a_commit)
def committed_log_append_only_between_crashes(before: Has[Commits], after: Has[Commits]) -> bool:
    """A process keeps its committed entries, except in a crash.

    Use this if a leader may commit an entry before writing it to its own disk (Ongaro 2014, section 10.2.1).
    """
    return committed_log_append_only(before, after)


@design_rule
@between_crashes
@vacuous_unless(_commit_index_advanced, required=True)
@explanation("{new} lowered its commit index from {old.commit} to {new.commit}")
def commit_monotonic(before: Has[Commits], after: Has[Commits]) -> bool:
    """A commit index never decreases, except in a crash.

    Ongaro and Ousterhout 2014, figure 2: the commit index "increases monotonically".
    """
    pairs = zip(before.members, after.members, strict=True)
    return all(new.commit >= old.commit for old, new in pairs)


def _leader_has_entries(p: Has[Leads]) -> bool:
    return any(process.leads() and length_of(process) > 0 for process in p.members)


@vacuous_unless(_leader_has_entries)
@explanation("while leading epoch {new.epoch()}, {new} changed its log from {describe_log(old)} to {describe_log(new)}")
def leader_append_only(before: Has[Leads], after: Has[Leads]) -> bool:
    """A leader never overwrites or deletes entries of its log; it only appends.

    Leader Append-Only (Ongaro and Ousterhout 2014, figure 3).
    """
    pairs = zip(before.members, after.members, strict=True)
    return all(
        share_prefix(new, old, length_of(old))
        for old, new in pairs
        if old.leads() and new.leads() and old.epoch() == new.epoch()
    )


def _match_index_advanced(p: Has[Tracks]) -> bool:
    return any(process.leads() and max(process.match_index.values()) > 0 for process in p.members)


@design_rule
@vacuous_unless(_match_index_advanced)
@explanation("{new} lowered its match index for {process} from {known} to {new.match_index[process]}")
def match_monotonic(before: Has[Tracks], after: Has[Tracks]) -> bool:
    """A leader's match indices never decrease within its term.

    Ongaro and Ousterhout 2014, figure 2: each match index "increases monotonically".
    """
    pairs = zip(before.members, after.members, strict=True)
    return all(
        new.match_index[process] >= known
        for old, new in pairs
        if old.leads() and new.leads() and old.epoch() == new.epoch()
        for process, known in old.match_index.items()
    )


@design_rule
@vacuous_unless(_match_index_advanced)
@explanation(
    "{leader} believes that {other} matches its log up to index {leader.match_index[other.id]}, but their logs are "
    "{describe_log(leader)} and {describe_log(other)}"
)
def match_sound(p: Has[Tracks]) -> bool:
    """A follower's log equals the leader's up to its match index, unless the follower is in a later term.

    `match_index_all_entries` of the proof of Raft in Coq (Woos and others, "Planning for Change in a Formal
    Verification of the Raft Consensus Protocol", 2016). A follower that has lost writes is exempt.
    """
    return all(
        share_prefix(other, leader, leader.match_index[other.id])
        for leader in p.members
        if leader.leads()
        for other in p.members
        if other.epoch() <= leader.epoch() and other.id != leader.id and not has_lost_writes(other)
    )


@design_rule
@vacuous_unless(_match_index_advanced)
@explanation("{leader} has next index {leader.next_index[process]} and match index {known} for {process}")
def next_after_match(p: Has[Replicates]) -> bool:
    """A leader's next index for each follower is greater than its match index.

    Ongaro and Ousterhout 2014, figure 2: a successful reply advances both indices. A rejection lowers only the next
    index, which must stay above the match index.
    """
    return all(
        leader.next_index[process] > known
        for leader in p.members
        if leader.leads()
        for process, known in leader.match_index.items()
    )
