"""Safety properties of diskless replication, where a crashed replica recovers its log from its peers."""

from __future__ import annotations

import typing
from typing import Any

from ..models.language import Has, Ref, between_crashes, design_rule, explanation, has_lost_writes, vacuous_unless
from .elections import Numbered
from .logs import Commits, Leads


class Operates(Numbered, typing.Protocol):
    """A process that is either in normal operation, changing epochs, or recovering."""

    @property
    def log(self) -> tuple[Any, ...]:
        """The log entries; the first has index 1."""
        ...

    def is_normal(self) -> bool:
        """Return whether the process is in normal operation."""
        ...


class TakesTurns(Operates, typing.Protocol):
    """A process in a protocol with a designated leader for each epoch and a recovery phase."""

    def owns(self, epoch: Any) -> bool:
        """Return whether the process is the designated leader of the epoch."""
        ...

    def is_recovering(self) -> bool:
        """Return whether the process has crashed and not yet recovered its state."""
        ...


class Counts(TakesTurns, Leads, Commits, typing.Protocol):
    """A process that, as leader, commits entries replicated on a quorum."""

    def is_quorum(self, members: frozenset[Ref[Any]]) -> bool:
        """Return whether these processes form a commit quorum."""
        ...


class LeavesLog(Operates, typing.Protocol):
    """A process that reports the recency of its log during an epoch change."""

    @property
    def last_normal(self) -> int:
        """The latest epoch in which it was in normal operation."""
        ...


def _two_normal_logs_exist(p: Has[Operates]) -> bool:
    return any(
        one.is_normal() and other.is_normal() and one.epoch() == other.epoch()
        for one in p.members
        if len(one.log) > 0
        for other in p.members
        if len(other.log) > 0 and other.id != one.id
    )


@vacuous_unless(_two_normal_logs_exist)
@explanation(
    "{one} and {other} operate normally in view {one.epoch()}, but have {mine} and {theirs} at index {zip_index + 1}"
)
def logs_agree_within_epoch(p: Has[Operates]) -> bool:
    """For any two processes in normal operation in the same epoch, one log is a prefix of the other.

    Liskov and Cowling, "Viewstamped Replication Revisited", 2012, section 4.1: the primary orders the requests of a
    view, and backups process them in that order.
    """
    return all(
        mine == theirs
        for one in p.members
        if one.is_normal()
        for other in p.members
        if other.is_normal() and one.epoch() == other.epoch()
        for mine, theirs in zip(one.log, other.log, strict=False)
    )


def _some_epoch_began(p: Has[Numbered]) -> bool:
    return any(process.epoch() > 0 for process in p.members)


@design_rule
@between_crashes
@vacuous_unless(_some_epoch_began)
@explanation("{new} went back from view {old.epoch()} to view {new.epoch()}")
def epoch_monotonic_between_crashes(before: Has[Numbered], after: Has[Numbered]) -> bool:
    """A process's epoch never decreases, except in a crash.

    Liskov and Cowling 2012, section 4.2: views only advance.
    """
    pairs = zip(before.members, after.members, strict=True)
    return all(new.epoch() >= old.epoch() for old, new in pairs)


def _commit_index_advanced(p: Has[Commits]) -> bool:
    return any(process.commit > 0 for process in p.members)


@between_crashes
@vacuous_unless(_commit_index_advanced)
@explanation("{new} had committed {old.log[: old.commit]}, and its log is now {new.log}")
def committed_log_kept_between_crashes(before: Has[Commits], after: Has[Commits]) -> bool:
    """A process keeps its committed entries, except in a crash.

    Liskov and Cowling 2012, section 4.2: committed operations survive view changes, at their positions.
    """
    pairs = zip(before.members, after.members, strict=True)
    return all(new.log[: old.commit] == old.log[: old.commit] for old, new in pairs)


def _some_later_epoch_operates(p: Has[TakesTurns]) -> bool:
    return any(process.is_normal() and process.epoch() > 0 for process in p.members)


@design_rule
@vacuous_unless(_some_later_epoch_operates)
@explanation("{process} operates normally in view {process.epoch()}, which its leader {leader} has not begun")
def epoch_begun_by_leader(p: Has[TakesTurns]) -> bool:
    """No process enters normal operation in an epoch before the leader of that epoch does.

    Liskov and Cowling 2012, section 4.2: the primary sets its status to normal before it announces the new view. A
    primary that is recovering or has lost writes is exempt, because it has lost its view number.
    """
    return all(
        leader.epoch() > process.epoch() or (leader.epoch() == process.epoch() and leader.is_normal())
        for process in p.members
        if process.is_normal() and process.epoch() > 0
        for leader in p.members
        if leader.owns(process.epoch()) and not leader.is_recovering() and not has_lost_writes(leader)
    )


def _normal_operation_suspended(p: Has[LeavesLog]) -> bool:
    return any(not process.is_normal() for process in p.members)


@design_rule
@between_crashes
@vacuous_unless(_normal_operation_suspended)
@explanation(
    "{new} records {new.last_normal} as its last normal view, but that is {new.epoch() if new.is_normal() else "
    "old.last_normal}"
)
def log_recency_honest(before: Has[LeavesLog], after: Has[LeavesLog]) -> bool:
    """`last_normal` is the latest epoch in which the process was in normal operation.

    Liskov and Cowling 2012, section 4.2: logs are compared by "the latest view in which its status was normal".
    """
    return all(
        new.last_normal == (new.epoch() if new.is_normal() else old.last_normal)
        for old, new in zip(before.members, after.members, strict=True)
    )


def _leader_committed(p: Has[Counts]) -> bool:
    return any(process.leads() and process.commit > 0 for process in p.members)


@design_rule
@vacuous_unless(_leader_committed)
@explanation("{new} committed index {new.commit}, which at most {_holders(after, new)} hold: no quorum")
def committed_by_quorum(before: Has[Counts], after: Has[Counts]) -> bool:
    """A leader commits only entries that a quorum has replicated.

    Liskov and Cowling 2012, section 4.1: the primary waits for f backups. Replicas that are recovering, are in a later
    epoch or have lost writes count towards the quorum, because they may have had the entries.
    """
    return all(
        new.is_quorum(_holders(after, new))
        for old, new in zip(before.members, after.members, strict=True)
        if old.leads() and new.leads() and old.epoch() == new.epoch() and new.commit > old.commit
    )


def _holders(p: Has[Counts], leader: Counts) -> frozenset[Ref[Any]]:
    """Return the processes that have, or may have had, the leader's committed prefix."""
    return frozenset(
        process.id
        for process in p.members
        if process.is_recovering()
        or process.epoch() > leader.epoch()
        or process.log[: leader.commit] == leader.log[: leader.commit]
        or has_lost_writes(process)
    )
