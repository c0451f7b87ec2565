"""Lemmas that make Election Safety inductive.

They cover votes that are in flight or counted by a candidate. A leader discards its votes, so for leaders the lemmas
state that a quorum can no longer vote for another candidate in that term.
"""

from __future__ import annotations

import typing
from collections.abc import Iterable
from typing import Any

from ...invariants.elections import RemembersLeaders, StandsForElection
from ..language import Ref, vacuous_unless


class Voter(StandsForElection, typing.Protocol):
    """A server that is both a voter and a possible candidate."""

    def is_quorum(self, members: frozenset[Ref[Any]]) -> bool:
        """Return whether these voters form an election quorum."""
        ...


class HoldsElections(RemembersLeaders, typing.Protocol):
    """A protocol that exposes its servers and their votes."""

    @property
    def all_servers(self) -> Iterable[Voter]:
        """The servers of all clusters."""
        ...

    def votes_given(self) -> frozenset[tuple[int, Ref[Any], Ref[Any]]]:
        """Return the in-flight and counted votes as (term, voter, candidate)."""
        ...


def _somebody_voted(p: HoldsElections) -> bool:
    return len(p.votes_given()) > 0


@vacuous_unless(_somebody_voted)
def votes_bind(p: HoldsElections) -> bool:
    """A server that granted a vote still records that vote, or is in a later term.

    The vote is stored before the reply is sent, and changes only when the term increases. Both are durable.
    """
    return all(
        is_bound(server, candidate, term)
        for term, voter, candidate in p.votes_given()
        for server in p.all_servers
        if server.id == voter
    )


@vacuous_unless(_somebody_voted)
def one_vote_in_a_term(p: HoldsElections) -> bool:
    """No server votes for two candidates in one term.

    This follows from `votes_bind`: the first vote stays recorded until the server leaves the term.
    """
    return all(voter not in voters_of_others(p, candidate, term) for term, voter, candidate in p.votes_given())


def _somebody_led(p: HoldsElections) -> bool:
    return len(p.leaders_ever()) > 0


@vacuous_unless(_somebody_led)
def leaders_are_remembered(p: HoldsElections) -> bool:
    """Every current leader is recorded in the history variable."""
    return all((server.epoch(), server.id) in p.leaders_ever() for server in p.all_servers if server.leads())


@vacuous_unless(_somebody_led)
def quorum_stands_by_leader(p: HoldsElections) -> bool:
    """Every past or present leader has a quorum that votes for no other candidate in its term.

    By `votes_bind` and `one_vote_in_a_term`, this holds for the quorum that elected it. Any other candidate would need
    a vote from that quorum.
    """
    return all(
        server.is_quorum(supporters(p, server, term))
        for term, leader in p.leaders_ever()
        for server in p.all_servers
        if server.id == leader
    )


class Replicates(HoldsElections, typing.Protocol):
    """A protocol whose leaders replicate a log. Its lemmas show that no step fails."""

    def appends_in_flight(self) -> frozenset[tuple[int, Ref[Any], Ref[Any]]]:
        """Return the term, sender and receiver of each AppendEntries in flight."""
        ...

    def has_valid_indices(self) -> bool:
        """Return whether every index that refers to a leader's log lies within it."""
        ...


@vacuous_unless(_somebody_led)
def appends_come_from_the_leader(p: Replicates) -> bool:
    """An AppendEntries goes from the only leader of its term to another server."""
    return all(
        sender != to and (term, sender) in p.leaders_ever() for term, sender, to in p.appends_in_flight()
    ) and all(
        server.id == leader
        for term, leader in p.leaders_ever()
        for server in p.all_servers
        if server.leads() and server.epoch() == term
    )


@vacuous_unless(_somebody_led)
def indices_stay_in_the_log(p: Replicates) -> bool:
    """No next index, match index or message refers to an entry that the leader lacks."""
    return p.has_valid_indices()


def supporters(p: HoldsElections, leader: Voter, term: int) -> frozenset[Ref[Any]]:
    """Return the servers that have not voted, and cannot vote, for another candidate in the term."""
    bound = frozenset(server.id for server in p.all_servers if is_bound(server, leader.id, term))
    return bound - voters_of_others(p, leader.id, term)


def is_bound(server: Voter, candidate: Ref[Any], term: int) -> bool:
    """Return whether the server voted for the candidate in this term, or is in a later term."""
    return server.epoch() > term or (server.epoch() == term and server.vote() == candidate)


def voters_of_others(p: HoldsElections, candidate: Ref[Any], term: int) -> frozenset[Ref[Any]]:
    """Return the servers that voted for a different candidate in the term."""
    return frozenset(voter for given, voter, other in p.votes_given() if given == term and other != candidate)
