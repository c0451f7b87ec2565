"""Log replication rules, stated as properties that fail on the step that breaks the rule.

The properties in `logs` detect the consequences, such as a lost or conflicting committed entry, which can take further
elections to appear. These properties need smaller bounds and give shorter counterexamples.
"""

from __future__ import annotations

import typing
from typing import Any

from ..models.language import Has, Ref, design_rule, explanation, has_lost_writes, is_faulty, vacuous_unless
from ..models.language.optional_methods import if_defined
from .elections import StandsForElection, Votes
from .logs import Commits, Keeps, Leads
from .members import length_of, share_prefix, term_of


class Campaigns(Keeps, StandsForElection, typing.Protocol):
    """A process with a log that can run for election."""

    def stands(self) -> bool:
        """Return whether the process is a candidate or the leader in its epoch."""
        ...


class Counts(Commits, Leads, typing.Protocol):
    """A process that, as leader, commits entries replicated on a quorum."""

    def is_quorum(self, members: frozenset[Ref[Any]]) -> bool:
        """Return whether these processes form a commit quorum."""
        ...


class Acknowledges(typing.Protocol):
    """A protocol whose followers acknowledge log prefixes to their leader.

    If some store less than whole entries, it also defines `stores_prefix(process, log, length)`.
    """

    def confirmations(self) -> frozenset[tuple[int, Any, int]]:
        """Return the in-flight acknowledgements as (epoch, follower, last index).

        Omit those of followers that have since moved to a later epoch, lost writes or, in a diskless protocol, crashed.
        """
        ...

    def stored_by(self, process: Any) -> tuple[Any, ...]:
        """Return the durable part of a process's log."""
        ...

    def leader_logs(self) -> tuple[tuple[Any, int, tuple[Any, ...]], ...]:
        """Return (leader, epoch, log) for each current leader."""
        ...


def _is_skipped(process: Votes) -> bool:
    return False


@if_defined("log", "leads", "stands", otherwise=_is_skipped)
def _shows_entries(process: Votes) -> bool:
    return length_of(process) > 0


def _every_voter_has_entries(p: Has[Votes]) -> bool:
    """This covers all processes that vote, including those that the property skips because they lack its interface."""
    return any(process.vote() is not None for process in p.members) and all(
        _shows_entries(process) or is_faulty(process) for process in p.members
    )


@design_rule
@vacuous_unless(_every_voter_has_entries)
@explanation(
    "{voter} voted for {candidate}, whose last entry has term and index {_last_entry(candidate)}, although its own "
    "has {_last_entry(voter)}"
)
def election_restriction(before: Has[Campaigns], after: Has[Campaigns]) -> bool:
    """No process votes for a candidate whose log is less up to date than its own.

    Ongaro and Ousterhout 2014, section 5.4.1. The comparison uses the candidate's actual log, not its vote request.
    Former candidates and those that have lost writes are exempt, because their logs may have changed since the request.
    """
    return all(
        _last_entry(candidate) >= _last_entry(voter)
        for old, voter in zip(before.members, after.members, strict=True)
        if voter.vote() != old.vote() or voter.epoch() != old.epoch()
        for candidate in after.members
        if voter.vote() == candidate.id
        and voter.epoch() == candidate.epoch()
        and candidate.stands()
        and not has_lost_writes(candidate)
    )


def _last_entry(process: Keeps) -> tuple[int, int]:
    """Return the term and index of the last entry, the key by which logs are compared."""
    length = length_of(process)
    return (term_of(process, length - 1) if length > 0 else 0, length)


def _something_confirmed(p: Acknowledges) -> bool:
    return any(index > 0 for _, _, index in p.confirmations())


@design_rule
@vacuous_unless(_something_confirmed)
@explanation(
    "{follower} acknowledged index {index} to {leader} in term {epoch}, but its disk has {p.stored_by(follower)}"
)
def confirmed_is_held(p: Acknowledges) -> bool:
    """A follower durably stores the entries that it acknowledges.

    Ongaro and Ousterhout 2014, section 5.3: a follower answers with success only if its log is identical to the
    leader's up through the new entries; figure 2: it has them on stable storage before it answers.
    """
    return all(
        _stores_prefix(p, follower, log, index)
        for epoch, follower, index in p.confirmations()
        for leader, leading, log in p.leader_logs()
        if leading == epoch
    )


def _stores_whole_prefix(p: Any, process: Any, log: Any, length: int) -> bool:
    return bool(p.stored_by(process)[:length] == log[:length])


@if_defined("stores_prefix", otherwise=_stores_whole_prefix)
def _stores_prefix(p: Any, process: Any, log: Any, length: int) -> bool:
    return bool(p.stores_prefix(process, log, length))


def _leader_committed(p: Has[Counts]) -> bool:
    return any(process.leads() and process.commit > 0 for process in p.members)


@design_rule
@vacuous_unless(_leader_committed)
@explanation(
    "{new} committed index {new.commit}, from term {term_of(new, new.commit - 1)}, while leading term "
    "{new.epoch()}; that entry is held by {_holders(after, new, new.commit)}"
)
def committed_by_own_entry(before: Has[Counts], after: Has[Counts]) -> bool:
    """A leader commits only up to an entry of its own epoch that a quorum has replicated.

    Ongaro and Ousterhout 2014, section 5.4.2. A later leader can overwrite an entry of an earlier term even if a quorum
    has it (figure 8). Entries that every server has are exempt. A process that has lost writes counts as having them.
    """
    return all(
        _has_support(after, new)
        for old, new in zip(before.members, after.members, strict=True)
        if old.leads() and old.epoch() == new.epoch() and new.commit > old.commit
    )


def _has_support(p: Has[Counts], leader: Counts) -> bool:
    return all(
        share_prefix(process, leader, leader.commit) or has_lost_writes(process) for process in p.members
    ) or any(
        term_of(leader, index - 1) == leader.epoch() and leader.is_quorum(_holders(p, leader, index))
        for index in range(leader.commit, length_of(leader) + 1)
    )


def _holders(p: Has[Counts], leader: Counts, index: int) -> frozenset[Ref[Any]]:
    return frozenset(
        process.id for process in p.members if share_prefix(process, leader, index) or has_lost_writes(process)
    )
