"""Safety properties of read-only queries on a replicated log."""

from __future__ import annotations

import typing
from typing import Any

from ..models.language import Has, Ref, design_rule, explanation, vacuous_unless
from .elections import Elects
from .logs import Leads


class AnswersReads(typing.Protocol):
    """A protocol that records completed reads in a history variable."""

    def answers(self) -> frozenset[tuple[Any, int, int]]:
        """Return (server, required index, returned index) for each completed read.

        The required index is the highest one committed anywhere when the read was invoked. The returned index is the
        last one applied to the state that was read.
        """
        ...


class NotesReads(Leads, typing.Protocol):
    """A process that, as leader, assigns a read `index` to each read."""

    @property
    def reads(self) -> frozenset[Any]:
        """The pending reads."""
        ...

    @property
    def answered(self) -> frozenset[Any]:
        """The reads that it has answered in its epoch."""
        ...


class Confirms(NotesReads, typing.Protocol):
    """A process that confirms its leadership with a quorum before it answers a read."""

    def is_quorum(self, members: frozenset[Ref[Any]]) -> bool:
        """Return whether these processes intersect every election quorum."""
        ...


class HoldsLease(Elects, typing.Protocol):
    """A process that can hold a leader lease."""

    def has_lease(self) -> bool:
        """Return whether the process is a leader that considers its lease valid."""
        ...


def _read_follows_commit(p: AnswersReads) -> bool:
    return any(committed > 0 for _, committed, _ in p.answers())


@vacuous_unless(_read_follows_commit)
@explanation(
    "{reader} answered a read with the state at index {returned}, although index {committed} was committed before "
    "the read began"
)
def read_current(p: AnswersReads) -> bool:
    """A read returns a state at least as new as everything that was committed when it was invoked.

    The part of linearizability (Herlihy and Wing, "Linearizability", 1990) that reads add to that of a log: Ongaro,
    "Consensus: Bridging Theory and Practice", 2014, section 6.4: the result "must reflect a state of the system
    sometime after the read was initiated".
    """
    return all(returned >= committed for reader, committed, returned in p.answers())


def _some_read_is_answered(p: Has[Confirms]) -> bool:
    return any(len(process.answered) > 0 for process in p.members)


@design_rule
@vacuous_unless(_some_read_is_answered)
@explanation("{new} answered a read at once, without confirming that it still leads")
def read_confirmed(before: Has[Confirms], after: Has[Confirms]) -> bool:
    """A leader does not answer a read in the step that receives it, unless it is a quorum by itself.

    Ongaro 2014, section 6.4, step 3. The leader may have been deposed, so a quorum must confirm its leadership in a
    round that starts after the read arrives.
    """
    return all(
        read in old.reads or new.is_quorum(frozenset({new.id}))
        for old, new in zip(before.members, after.members, strict=True)
        for read in new.answered
        if read not in old.answered
    )


def _lease_is_held(p: Has[HoldsLease]) -> bool:
    return any(process.has_lease() for process in p.members)


@design_rule
@vacuous_unless(_lease_is_held)
@explanation("{leader} holds a lease in term {leader.epoch()}, while {other} leads term {other.epoch()}")
def lease_excludes_others(p: Has[HoldsLease]) -> bool:
    """While a leader holds a lease, no later epoch has a leader.

    Ongaro 2014, section 6.4.1, based on Gray and Cheriton, "Leases", 1989.
    """
    return all(
        other.epoch() <= leader.epoch()
        for leader in p.members
        if leader.has_lease()
        for other in p.members
        if other.leads()
    )


def _read_index_assigned(p: Has[NotesReads]) -> bool:
    return any(len(process.reads | process.answered) > 0 for process in p.members)


@design_rule
@vacuous_unless(_read_index_assigned)
@explanation(
    "{leader} leads term {leader.epoch()} and gave a read the index {read.index}, before an entry from term "
    "{entry.term}"
)
def read_covers_predecessors(p: Has[NotesReads]) -> bool:
    """A read index covers all entries of earlier epochs in the leader's log.

    Ongaro 2014, section 6.4, step 1. A new leader does not know which earlier entries are committed until it commits an
    entry of its own epoch.
    """
    return all(
        entry.term == leader.epoch()
        for leader in p.members
        if leader.leads()
        for read in leader.reads | leader.answered
        for entry in leader.log[read.index :]
    )
