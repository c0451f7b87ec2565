"""Single-decree Paxos as a state machine over the set of messages ever sent.

After Lamport's `Paxos.tla` (tlaplus/Examples, PaxosHowToWinATuringAward). There are no proposers. Any action can read
any message ever sent, which models reordering, duplication and loss. Existentially quantified quorums and messages are
action parameters, so that the number of generated states matches TLC.
"""

from __future__ import annotations

from typing import Annotated

from ...invariants import agreement
from ..language import (
    Figures,
    Map,
    Protocol,
    Range,
    Size,
    Sizes,
    Symbol,
    action,
    default_proof,
    design_rule,
    every,
    explanation,
    invariant,
    lemma,
    quorum,
    record,
    require,
    search_bound,
    shared,
)

Ballot = Annotated[int, Range(0, "ballots - 1")]
BallotOrNone = Annotated[int, Range(-1, "ballots - 1")]
"""A ballot, or -1 before the first one."""


class Acceptor(Symbol, size="acceptors"):
    """An acceptor (`Acceptor`)."""


class Value(Symbol, size="values"):
    """A value that can be chosen (`Value`)."""


@record
class Prepare:
    """1a: ballot `bal` has begun."""

    bal: Ballot


@record
class Promise:
    """1b: `acc` takes part in no ballot below `bal`; its last vote was for `mval` in `mbal`, if that is not -1."""

    acc: Acceptor
    bal: Ballot
    mbal: BallotOrNone
    mval: Value | None


@record
class Accept:
    """2a: in ballot `bal`, vote for `val` and nothing else."""

    bal: Ballot
    val: Value


@record
class Vote:
    """2b: `acc` has voted for `val` in ballot `bal`."""

    acc: Acceptor
    bal: Ballot
    val: Value


@default_proof("agreement", unbounded=("ballots", "values"))
class PaxosSets(Protocol):
    """Module Paxos; its `msgs` is kept as one set for each type of message."""

    acceptors: int = 3
    values: int = 2
    ballots: int = search_bound(2)

    max_bal: Map[Acceptor, BallotOrNone] = shared(every(-1))
    max_vbal: Map[Acceptor, BallotOrNone] = shared(every(-1))
    max_val: Map[Acceptor, Value | None] = shared(every(None))
    prepares: frozenset[Prepare] = shared(frozenset())
    promises: frozenset[Promise] = shared(frozenset())
    accepts: frozenset[Accept] = shared(frozenset())
    votes: frozenset[Vote] = shared(frozenset())

    invariants = (agreement,)
    sizes: Sizes = (
        Size("small", {"ballots": 3}, Figures(185_369, 1_361_380, 25), Figures(17_153, 127_002, 25)),
        Size("medium", {"ballots": 4}, Figures(8_220_065, 70_696_917, 33), Figures(710_709, 6_134_208, 33)),
        Size("large", {"ballots": 5}, None, Figures(29_730_227, 292_766_427, 41)),
    )

    @action
    def phase1a(self, b: Ballot) -> None:
        """Phase1a(b): begin a ballot."""
        self.prepares |= {Prepare(b)}

    @action
    def phase1b(self, a: Acceptor, m: Prepare) -> None:
        """Phase1b(a): promise to ignore lower ballots, and report the last vote."""
        require(m in self.prepares)
        require(m.bal > self.max_bal[a])
        self.max_bal |= {a: m.bal}
        self.promises |= {Promise(a, m.bal, self.max_vbal[a], self.max_val[a])}

    @action
    def phase2a(self, b: Ballot, v: Value, quorum: frozenset[Acceptor], latest: Acceptor | None) -> None:
        """Phase2a(b, v): propose the value of the quorum's latest vote, or any value if `latest` is None.

        An acceptor promises each ballot once, so `latest` identifies the message that reported the vote.
        """
        require(self.is_quorum(quorum) and (latest is None or latest in quorum))
        require(self.is_smallest(quorum))
        require(all(m.bal != b for m in self.accepts))
        told = frozenset(m for m in self.promises if m.bal == b and m.acc in quorum)
        require(frozenset(m.acc for m in told) == quorum)
        votes = frozenset(m for m in told if m.mbal >= 0)
        if latest is None:
            require(len(votes) == 0)
        else:
            highest = max((m.mbal for m in votes), default=-1)
            require(any(m.acc == latest and m.mval == v and m.mbal == highest for m in votes))
        self.accepts |= {Accept(b, v)}

    @action
    def phase2b(self, a: Acceptor, m: Accept) -> None:
        """Phase2b(a): vote, unless a later ballot was promised."""
        require(m in self.accepts)
        require(m.bal >= self.max_bal[a])
        self.max_bal |= {a: m.bal}
        self.max_vbal |= {a: m.bal}
        self.max_val |= {a: m.val}
        self.votes |= {Vote(a, m.bal, m.val)}

    @quorum
    def is_quorum(self, some: frozenset[Acceptor]) -> bool:
        """Return whether the acceptors form a majority."""
        return 2 * len(some) > self.acceptors

    def is_smallest(self, quorum: frozenset[Acceptor]) -> bool:
        """Return whether the majority is minimal, as in TLC's `Quorum`. Larger ones add no behaviour."""
        return len(quorum) == self.acceptors // 2 + 1

    def voters(self, b: Ballot, v: Value) -> frozenset[Acceptor]:
        """Return the acceptors that voted for `v` in ballot `b` (`VotedFor` of module Voting)."""
        return frozenset(m.acc for m in self.votes if m.bal == b and m.val == v)

    def chosen(self) -> frozenset[Value]:
        """Return the values that a quorum voted for in one ballot (`chosen` of module Voting)."""
        return frozenset(m.val for m in self.votes if self.is_quorum(self.voters(m.bal, m.val)))

    # Inv of module Paxos is not inductive: a promise must also exclude votes between its reported vote and its ballot.
    # Proposal safety follows Padon, Losa, Sagiv and Shoham, "Paxos made EPR", OOPSLA 2017, section 5.

    @design_rule
    @lemma
    @invariant
    @explanation(
        "{a} has promised ballot {self.max_bal[a]} and records a vote for {self.max_val[a]} in ballot "
        "{self.max_vbal[a]}"
    )
    def last_votes_are_votes(self) -> bool:
        """An acceptor's recorded last vote was actually cast, in a ballot no higher than its promise."""
        return all(
            self.max_vbal[a] <= self.max_bal[a]
            and (
                self.max_val[a] is None
                if self.max_vbal[a] == -1
                else any(m.acc == a and m.bal == self.max_vbal[a] and m.val == self.max_val[a] for m in self.votes)
            )
            for a in self.domain(Acceptor)
        )

    @design_rule
    @lemma
    @invariant
    @explanation(
        "{m.acc} promised ballot {m.bal}, reporting a vote for {m.mval} in ballot {m.mbal}; its promise is now "
        "{self.max_bal[m.acc]}"
    )
    def promises_are_kept(self) -> bool:
        """A promise is never withdrawn, and any vote that it reports was cast in a lower ballot."""
        return all(
            m.mbal < m.bal <= self.max_bal[m.acc]
            and (
                m.mval is None
                if m.mbal == -1
                else any(n.acc == m.acc and n.bal == m.mbal and n.val == m.mval for n in self.votes)
            )
            for m in self.promises
        )

    @lemma
    def promises_tell_the_last_vote(self) -> bool:
        """An acceptor has no vote between the reported vote and the ballot of any of its promises."""
        return all(not (m.acc == n.acc and m.mbal < n.bal < m.bal) for m in self.promises for n in self.votes)

    @design_rule
    @lemma
    @invariant
    @explanation("both {m.val} and {n.val} are proposed in ballot {m.bal}")
    def one_proposal_in_a_ballot(self) -> bool:
        """At most one value is proposed in each ballot."""
        return all(m.val == n.val for m in self.accepts for n in self.accepts if m.bal == n.bal)

    @design_rule
    @lemma
    @invariant
    @explanation("{m.val} is proposed in ballot {m.bal}, although {v} is or can be chosen in ballot {b}")
    def proposals_are_safe(self) -> bool:
        """If a value is proposed, no other value is or can be chosen in a lower ballot."""
        return all(
            not self.may_choose(b, v)
            for m in self.accepts
            for b in range(m.bal)
            for v in self.domain(Value)
            if v != m.val
        )

    def may_choose(self, b: Ballot, v: Value) -> bool:
        """Return whether a quorum has voted for `v` in ballot `b` or may still do so (`choosable` in Padon et al.)."""
        return self.is_quorum(frozenset(a for a in self.domain(Acceptor) if self.may_vote(a, b, v)))

    def may_vote(self, a: Acceptor, b: Ballot, v: Value) -> bool:
        """Return whether an acceptor has voted for `v` in ballot `b`, or has not promised to stay out of it."""
        return self.max_bal[a] <= b or any(m.acc == a and m.bal == b and m.val == v for m in self.votes)

    @design_rule
    @lemma
    @invariant
    @explanation(
        "{m.acc} voted for {m.val} in ballot {m.bal}, and records ballot {self.max_vbal[m.acc]} as its last vote"
    )
    def votes_were_proposed(self) -> bool:
        """Every vote is for its ballot's proposal, and is no later than the acceptor's recorded last vote."""
        return all(Accept(m.bal, m.val) in self.accepts and m.bal <= self.max_vbal[m.acc] for m in self.votes)
