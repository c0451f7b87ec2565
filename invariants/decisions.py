"""Safety properties of single-value consensus, such as agreement and validity."""

from __future__ import annotations

import typing
from typing import Any

from ..models.language import Has, Member, between_crashes, design_rule, explanation, vacuous_unless


class Chooses(typing.Protocol):
    """A protocol that chooses a value."""

    def chosen(self) -> frozenset[Any]:
        """Return the values chosen in the global state, whether or not any process has learned them."""
        ...


class ChoosesProposed(Chooses, typing.Protocol):
    """A protocol that also records the proposed values."""

    def proposed(self) -> frozenset[Any]:
        """Return the values proposed by any client or proposer."""
        ...


class Decides(Member, typing.Protocol):
    """A process that learns the decision."""

    def decision(self) -> object:
        """Return the value that the process has decided, or None."""
        ...


class Learns(Chooses, typing.Protocol):
    """A protocol that also exposes the learned values."""

    def learned(self) -> frozenset[Any]:
        """Return the values that any process has learned."""
        ...


class Ballot(typing.Protocol):
    """A vote for a value in a ballot."""

    @property
    def ballot(self) -> int:
        """The number of the ballot."""
        ...

    @property
    def value(self) -> object:
        """The value voted for."""
        ...


class Casts(Member, typing.Protocol):
    """A process that votes for values in numbered ballots."""

    @property
    def cast(self) -> frozenset[Any]:
        """A history variable with all votes that the process has cast."""
        ...


class Reports(Casts, typing.Protocol):
    """An acceptor that reports its last vote in phase 1."""

    def epoch(self) -> int:
        """Return the highest ballot that the process has joined."""
        ...

    def last_vote(self) -> int:
        """Return the ballot of the last vote, or a number below all ballots if there is none."""
        ...


class Recovers(typing.Protocol):
    """A protocol in which a ballot must discover any value chosen in an earlier ballot."""

    def proposals(self) -> frozenset[Any]:
        """Return all proposals, accepted or pending, each with a `ballot` and a `value`."""
        ...

    def candidates(self) -> tuple[Any, ...]:
        """Return every value that may be voted for."""
        ...

    def may_choose(self, ballot: Any, value: Any) -> bool:
        """Return whether the value is, or can still be, chosen in the ballot."""
        ...


class Promises(typing.Protocol):
    """A protocol whose acceptors promise to ignore lower ballots and report their last vote."""

    def promises(self) -> frozenset[tuple[Any, int, Any]]:
        """Return the in-flight promises as (acceptor, ballot, last vote).

        The last vote has a `ballot`, or is None if the acceptor has not voted.
        """
        ...

    def votes_of(self, process: Any) -> frozenset[Any]:
        """Return every vote that a process ever cast."""
        ...


def _something_chosen(p: Chooses) -> bool:
    return len(p.chosen()) > 0


@vacuous_unless(_something_chosen, required=True)
@explanation("both {value} and {another} are chosen")
def agreement(p: Chooses) -> bool:
    """At most one value is chosen.

    Lamport, "Paxos Made Simple", 2001, section 2.1: "only a single value is chosen".
    """
    return all(value == another for value in p.chosen() for another in p.chosen())


@vacuous_unless(_something_chosen)
@explanation("{p.chosen() - p.proposed()} was chosen but never proposed")
def validity(p: ChoosesProposed) -> bool:
    """Every chosen value was proposed.

    Lamport, "Paxos Made Simple", 2001, section 2.1: "only a value that has been proposed may be chosen".
    """
    return p.chosen() <= p.proposed()


def _something_learned(p: Learns) -> bool:
    return len(p.learned()) > 0


@vacuous_unless(_something_learned, required=True)
@explanation("{p.learned() - p.chosen()} was learned, but the chosen values are {p.chosen()}")
def learned_is_chosen(p: Learns) -> bool:
    """Every learned value has been chosen.

    Lamport, "Paxos Made Simple", 2001, section 2.1: "a process never learns that a value has been chosen unless it
    actually has been".
    """
    return p.learned() <= p.chosen()


def _somebody_decided(p: Has[Decides]) -> bool:
    return any(process.decision() is not None for process in p.members)


@vacuous_unless(_somebody_decided, required=True)
@explanation("{one} decided {one.decision()} and {other} decided {other.decision()}")
def decisions_agree(p: Has[Decides]) -> bool:
    """No two processes decide differently.

    Agreement, stated on local decisions (Lynch, "Distributed Algorithms", 1996, section 6.1).
    """
    return all(
        one.decision() == other.decision()
        for one in p.members
        if one.decision() is not None
        for other in p.members
        if other.decision() is not None
    )


@between_crashes
@vacuous_unless(_somebody_decided)
@explanation("{new} changed its decision from {old.decision()} to {new.decision()}")
def decision_stable(before: Has[Decides], after: Has[Decides]) -> bool:
    """Between crashes, a process never changes or forgets its decision.

    A decision is final (Lynch, "Distributed Algorithms", 1996, section 6.1); a learner may keep it in memory only.
    """
    pairs = zip(before.members, after.members, strict=True)
    return all(new.decision() == old.decision() for old, new in pairs if old.decision() is not None)


def _somebody_cast(p: Has[Casts]) -> bool:
    return any(len(process.cast) > 0 for process in p.members)


@design_rule
@vacuous_unless(_somebody_cast)
@explanation("in ballot {vote.ballot}, {one} voted for {vote.value} and {other} voted for {another.value}")
def one_value_per_ballot(p: Has[Casts]) -> bool:
    """All votes of a ballot are for the same value.

    `OneValuePerBallot` of Lamport's `Voting.tla`, which with safe votes implies agreement.
    """
    return all(
        vote.value == another.value
        for one in p.members
        for other in p.members
        for vote in one.cast
        for another in other.cast
        if vote.ballot == another.ballot
    )


@design_rule
@vacuous_unless(_somebody_cast)
@explanation("{process} voted for both {vote.value} and {another.value} in ballot {vote.ballot}")
def casts_once(p: Has[Casts]) -> bool:
    """No process votes for two values in one ballot.

    A weaker form of `one_value_per_ballot` for fast rounds, where acceptors may vote for different values (Lamport,
    "Fast Paxos", 2006).
    """
    return all(
        vote.value == another.value
        for process in p.members
        for vote in process.cast
        for another in process.cast
        if vote.ballot == another.ballot
    )


def _later_proposal(p: Recovers) -> bool:
    return any(proposal.ballot > 0 for proposal in p.proposals())


@design_rule
@vacuous_unless(_later_proposal)
@explanation(
    "{proposal.value} is proposed in ballot {proposal.ballot}, although {other} is or can be chosen in ballot {ballot}"
)
def proposals_safe(p: Recovers) -> bool:
    """If a value is proposed, no other value is or can be chosen in a lower ballot.

    The guarantee of P2c (Lamport, "Paxos Made Simple", 2001, section 2.2), and `SafeAt` in `Paxos.tla`. A value can
    still be chosen if each member of a quorum has voted for it, or has neither voted in that ballot nor left it
    (Lamport, "Fast Paxos", 2006, section 2.2).
    """
    return all(
        not p.may_choose(ballot, other)
        for proposal in p.proposals()
        for ballot in range(proposal.ballot)
        for other in p.candidates()
        if other != proposal.value
    )


def _somebody_promised(p: Promises) -> bool:
    return len(p.promises()) > 0


@design_rule
@vacuous_unless(_somebody_promised)
@explanation(
    "{process} promised ballot {ballot} and reported {told} as its last vote, yet it voted in ballot {vote.ballot}"
)
def promises_kept(p: Promises) -> bool:
    """A promise reports the acceptor's last earlier vote, and the acceptor never votes below that promise again.

    Lamport, "Paxos Made Simple", 2001, section 2.2, phase 1 (b); the invariant on "1b" messages in `Paxos.tla`.
    """
    return all(
        vote.ballot >= ballot or (told is not None and vote.ballot <= told.ballot)
        for process, ballot, told in p.promises()
        for vote in p.votes_of(process)
    )


@design_rule
@vacuous_unless(_somebody_cast)
@explanation("{process} voted in ballot {process.last_vote()}, above its promised ballot {process.epoch()}")
def votes_keep_promises(p: Has[Reports]) -> bool:
    """An acceptor's last vote is never in a ballot higher than its promised ballot.

    `maxVBal[a] =< maxBal[a]` in the invariants of Lamport's `Paxos.tla`.
    """
    return all(process.last_vote() <= process.epoch() for process in p.members)
