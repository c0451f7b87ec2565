"""Quorum intersection requirements.

These properties do not depend on the state. A violation therefore appears in the initial state, with a counterexample
that has no steps and names the disjoint quorums.
"""

from __future__ import annotations

import typing
from typing import Any

from ..models.language import Ref, design_rule, explanation, vacuous_unless


class Gathers(typing.Protocol):
    """A protocol whose ballots use a phase 1 quorum for promises and a phase 2 quorum for votes."""

    def recoveries(self) -> frozenset[tuple[int, int]]:
        """Return the (earlier, later) ballot pairs in which the later must discover a value chosen in the earlier."""
        ...

    def coalitions(self) -> frozenset[frozenset[Ref[Any]]]:
        """Return the sets of processes to test as quorums."""
        ...

    def would_start(self, ballot: Any, promising: Any) -> bool:
        """Return whether these processes form a phase 1 quorum for the ballot."""
        ...

    def would_choose(self, ballot: Any, voters: Any) -> bool:
        """Return whether these processes form a phase 2 quorum for the ballot."""
        ...


class Hurries(Gathers, typing.Protocol):
    """A protocol with fast ballots, in which processes may vote for different values."""

    def fast_recoveries(self) -> frozenset[tuple[int, int]]:
        """Return every pair of a fast ballot and a later ballot."""
        ...


def _later_ballot_exists(p: Gathers) -> bool:
    return len(p.recoveries()) > 0


@design_rule
@vacuous_unless(_later_ballot_exists)
@explanation("{one} can start ballot {later} without hearing from {two}, which can choose a value in ballot {earlier}")
def quorums_intersect(p: Gathers) -> bool:
    """Every phase 1 quorum intersects every phase 2 quorum of an earlier ballot.

    Howard, Malkhi and Spiegelman, "Flexible Paxos: Quorum Intersection Revisited", 2016: this is the only intersection
    that Paxos needs.
    """
    return all(
        not (p.would_start(later, one) and p.would_choose(earlier, two))
        for earlier, later in p.recoveries()
        for one in p.coalitions()
        for two in p.coalitions()
        if len(one & two) == 0
    )


def _fast_ballot_has_successor(p: Hurries) -> bool:
    return len(p.fast_recoveries()) > 0


@design_rule
@vacuous_unless(_fast_ballot_has_successor)
@explanation(
    "{one} can start ballot {later}, but has no member in both {two} and {three}, which are quorums of fast ballot "
    "{fast}"
)
def fast_quorums_intersect(p: Hurries) -> bool:
    """Any phase 1 quorum and any two quorums of an earlier fast ballot have a common member.

    Lamport, "Fast Paxos", 2006, section 3, the Fast Quorum Requirement.
    """
    return all(
        not (p.would_start(later, one) and p.would_choose(fast, two) and p.would_choose(fast, three))
        for fast, later in p.fast_recoveries()
        for one in p.coalitions()
        for two in p.coalitions()
        for three in p.coalitions()
        if len(one & two & three) == 0
    )
