"""Safety properties of membership changes made through log entries."""

from __future__ import annotations

import typing
from typing import Any

from ..models.language import Has, Ref, design_rule, explanation, has_lost_writes, vacuous_unless
from .elections import Votes
from .logs import Commits, Leads, RemembersCommits


class Appoints(Commits, Leads, Votes, typing.Protocol):
    """A process whose log contains membership configurations."""

    @property
    def configurations(self) -> tuple[Any, ...]:
        """The configurations in its log, in order, each with the `index` of its entry."""
        ...

    def majorities(self) -> tuple[frozenset[Ref[Any]], ...]:
        """Return the voter sets of the active configuration. A quorum needs a majority of each."""
        ...


class RemembersAppointments(RemembersCommits, typing.Protocol):
    """A reconfigurable protocol that records all commits in a history variable."""

    def leader_configurations(self) -> tuple[tuple[tuple[int, Any], ...], ...]:
        """Return (index, entry) for each configuration in each leader's log."""
        ...


def _configuration_exists(p: Has[Appoints]) -> bool:
    return any(len(process.configurations) > 0 for process in p.members)


@vacuous_unless(_configuration_exists)
@explanation(
    "{one} and {other} have the same entry at index {configuration.index}, but {other} lacks its configuration "
    "{configuration}"
)
def configuration_matching(p: Has[Appoints]) -> bool:
    """Logs that share a configuration entry also share its configuration.

    Log Matching (Ongaro and Ousterhout 2014, figure 3), extended to configurations. It fails if a process keeps a
    configuration after losing its entry, or has the entry without the configuration.
    """
    return all(
        configuration in other.configurations
        for one in p.members
        for configuration in one.configurations
        for other in p.members
        if other.id == one.id or other.log[configuration.index - 1 :][:1] == one.log[configuration.index - 1 :][:1]
    )


def _leader_has_configuration(p: RemembersAppointments) -> bool:
    return any(len(configurations) > 0 for configurations in p.leader_configurations())


@design_rule
@vacuous_unless(_leader_has_configuration)
@explanation(
    "a leader's log has several uncommitted configurations, among those at indices {[index for index, _ in "
    "configurations]}"
)
def one_configuration_in_flight(p: RemembersAppointments) -> bool:
    """A leader's log has at most one uncommitted configuration.

    Ongaro, "Consensus: Bridging Theory and Practice", 2014, section 4.1: the next change may begin once the
    configuration of the previous one is committed.
    """
    return all(
        sum(not _was_committed(p, index, entry) for index, entry in configurations) <= 1
        for configurations in p.leader_configurations()
    )


def _was_committed(p: RemembersAppointments, index: int, entry: Any) -> bool:
    return any(committed.index == index and committed.entry == entry for committed in p.commitments())


@design_rule
@vacuous_unless(_configuration_exists)
@explanation(
    "{one} and {other} can both win an election with disjoint quorums, drawn from {one.majorities()} and from "
    "{other.majorities()}"
)
def active_configurations_overlap(p: Has[Appoints]) -> bool:
    """The quorums of any two electable processes intersect.

    Ongaro and Ousterhout 2014, section 6. A process is electable if its log is at least as up to date as those of a
    quorum. Compare `ActiveConfigsOverlap` in Schultz, Dardik and Tripakis, "Formal Verification of a Distributed
    Dynamic Reconfiguration Protocol", 2022.
    """
    return all(
        any(_majorities_intersect(mine, theirs) for mine in one.majorities() for theirs in other.majorities())
        for one in p.members
        if _may_win(p, one)
        for other in p.members
        if other.id != one.id and _may_win(p, other)
    )


def _may_win(p: Has[Appoints], process: Appoints) -> bool:
    willing = frozenset(other.id for other in p.members if _log_recency(other) <= _log_recency(process))
    return _are_quorum(process, willing)


def _log_recency(process: Appoints) -> tuple[int, int]:
    length = len(process.log)
    return (process.log[length - 1].term if length > 0 else 0, length)


def _are_quorum(process: Appoints, members: frozenset[Ref[Any]]) -> bool:
    return all(2 * len(voters & members) > len(voters) for voters in process.majorities())


def _majorities_intersect(one: frozenset[Ref[Any]], other: frozenset[Ref[Any]]) -> bool:
    """Return whether every majority of `one` intersects every majority of `other`."""
    mine = max(0, len(one) // 2 + 1 - len(one - other))
    theirs = max(0, len(other) // 2 + 1 - len(other - one))
    return mine + theirs > len(one & other)


def _leader_exists(p: Has[Appoints]) -> bool:
    return any(process.leads() for process in p.members)


@design_rule
@vacuous_unless(_leader_exists)
@explanation(
    "{new} became leader of term {new.epoch()} with the votes of {set(v.id for v in after.members if _votes_for(v, "
    "new))}, which are no quorum of {new.majorities()}"
)
def elected_by_members(before: Has[Appoints], after: Has[Appoints]) -> bool:
    """A new leader has the votes of a quorum of its own configuration.

    Ongaro 2014, section 4.2.2: a server does not count itself unless it is a member. A voter that has moved to a later
    epoch or has lost writes counts as a supporter.
    """
    return all(
        _are_quorum(
            new,
            frozenset(
                v.id for v in after.members if v.epoch() > new.epoch() or _votes_for(v, new) or has_lost_writes(v)
            ),
        )
        for old, new in zip(before.members, after.members, strict=True)
        if new.leads() and not old.leads()
    )


def _votes_for(voter: Appoints, leader: Appoints) -> bool:
    return voter.epoch() == leader.epoch() and voter.vote() == leader.id


def _leader_committed(p: Has[Appoints]) -> bool:
    return any(process.leads() and process.commit > 0 for process in p.members)


@design_rule
@vacuous_unless(_leader_committed)
@explanation(
    "{new} committed index {new.commit}, which only {set(o.id for o in after.members if o.log[: new.commit] == "
    "new.log[: new.commit])} hold: no quorum of {new.majorities()}"
)
def committed_by_members(before: Has[Appoints], after: Has[Appoints]) -> bool:
    """A leader commits only entries replicated on a quorum of its own configuration.

    Ongaro 2014, section 4.2.2: a leader that is removed "does not include itself in majorities". A process that has
    lost writes counts towards the quorum.
    """
    return all(
        _are_quorum(
            new,
            frozenset(
                o.id for o in after.members if o.log[: new.commit] == new.log[: new.commit] or has_lost_writes(o)
            ),
        )
        for old, new in zip(before.members, after.members, strict=True)
        if old.leads() and old.epoch() == new.epoch() and new.commit > old.commit
    )
