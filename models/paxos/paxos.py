"""Single-decree Paxos (Lamport, "Paxos Made Simple", 2001): proposers, acceptors and learners exchange messages.

A step starts a ballot or handles one message. A proposer enters phase 2 in the step that completes its quorum. Messages
can be reordered, duplicated or lost. The chosen values are derived from a history variable of all votes.
"""

from __future__ import annotations

from enum import Enum
from typing import Annotated, Any

from ...invariants import (
    agreement,
    decision_stable,
    decisions_agree,
    epoch_monotonic,
    learned_is_chosen,
    one_value_per_ballot,
    validity,
)
from ...invariants.decisions import promises_kept, proposals_safe, votes_keep_promises
from ...invariants.quorums import quorums_intersect
from ..language import (
    Cluster,
    Crash,
    Faults,
    Figures,
    Invariants,
    MessageSet,
    Network,
    Process,
    Protocol,
    Range,
    Ref,
    Size,
    Sizes,
    StepInvariants,
    Symbol,
    action,
    cluster,
    default_proof,
    durable,
    from_client,
    ghost,
    has_lost_writes,
    history,
    in_phase,
    is_down,
    knows_decision,
    message,
    rank,
    receive,
    record,
    recovery_goal,
    require,
    search_bound,
    volatile,
)
from ._votes import votes_safe

Ballot = Annotated[int, Range(0, "ballots - 1")]
"""A ballot number, starting at 0. The paper calls it a proposal number."""

LastBallot = Annotated[int, Range(-1, "ballots - 1")]
"""A ballot, or -1 for none."""


class Value(Symbol, size="values"):
    """A value that may be chosen."""


@record
class Vote:
    """An accepted proposal."""

    ballot: Ballot
    value: Value


@message
class Prepare:
    """Phase 1a: a proposer asks for promises."""

    ballot: Ballot


@message
class Promise:
    """Phase 1b: an acceptor will accept nothing in lower ballots, and reports its last vote."""

    ballot: Ballot
    vote: Vote | None


@message
class Accept:
    """Phase 2a: a proposer asks for votes."""

    ballot: Ballot
    value: Value


@message
class Accepted:
    """Phase 2b: an acceptor has voted."""

    ballot: Ballot
    value: Value


class Agent(Process):
    """Base class of proposers, acceptors and learners. Quorums are sets of acceptors."""

    def is_quorum(self, members: frozenset[Ref[Any]]) -> bool:
        """Return whether the acceptors form a majority."""
        return 2 * len(members) > len(self.members(Acceptor))

    def is_quorum_in(self, ballot: Ballot, members: frozenset[Ref[Any]]) -> bool:
        """Return whether the acceptors form a quorum for the ballot. By default, all ballots use `is_quorum`."""
        return self.is_quorum(members)


class Phase(Enum):
    """A proposer's phase in its current ballot."""

    IDLE, PREPARE, ACCEPT = range(3)


class Proposer(Agent):
    """A proposer (section 2.2)."""

    # Persistent state, written before the ballot is used.
    ballot: LastBallot = durable(-1)
    # Volatile state.
    phase: Phase = volatile(Phase.IDLE)
    promises: frozenset[Ref[Acceptor]] = volatile(frozenset())
    newest: LastBallot = volatile(-1)
    value: Value | None = volatile(None)

    @action
    @from_client
    @in_phase("initialise")
    def prepare(self, ballot: Ballot, value: Value) -> None:
        """Phase 1a: start a higher ballot for a client's value."""
        require(ballot > self.ballot and self.owns(ballot))
        self.ballot = ballot
        self.phase = Phase.PREPARE
        self.value = value
        self.forget_promises()
        self.broadcast(Prepare(ballot), to=Acceptor)

    def owns(self, ballot: Ballot) -> bool:
        """Return whether this proposer owns the ballot. Ballots are assigned round-robin (section 2.5)."""
        return ballot % len(self.members(Proposer)) == rank(self.id)

    @receive
    def on_promise(self, m: Promise, sender: Ref[Acceptor]) -> None:
        """Collect promises for the current ballot, and enter phase 2 on reaching a quorum."""
        require(self.phase is Phase.PREPARE and m.ballot == self.ballot)
        self.promises |= {sender}
        self.adopt(m.vote)
        if self.is_quorum(self.promises):
            self.propose()

    def adopt(self, vote: Vote | None) -> None:
        """Adopt the reported value if its ballot is the highest so far."""
        if vote is not None and vote.ballot > self.newest:
            self.newest, self.value = vote.ballot, vote.value

    def propose(self) -> None:
        """Phase 2a: ask all acceptors to accept the value."""
        assert self.value is not None
        self.broadcast(Accept(self.ballot, self.value), to=Acceptor)
        self.phase = Phase.ACCEPT
        self.forget_promises()

    def forget_promises(self) -> None:
        """Discard the phase 1 state."""
        self.promises = frozenset()
        self.newest = -1


class Acceptor(Agent):
    """An acceptor (section 2.2). It writes its state to stable storage before responding (section 2.5)."""

    promised: LastBallot = durable(-1)
    vote: Vote | None = durable(None)
    # History variable from which the chosen values are derived.
    cast: frozenset[Vote] = ghost(frozenset())

    @receive
    def on_prepare(self, m: Prepare, sender: Ref[Proposer]) -> None:
        """Phase 1b: promise a ballot higher than any seen, and report the last vote."""
        require(m.ballot > self.promised)
        self.join(m.ballot)
        self.send(sender, Promise(m.ballot, self.vote))

    @receive
    @in_phase("vote")
    def on_accept(self, m: Accept) -> None:
        """Phase 2b: vote, unless a higher ballot was promised."""
        require(self.may_vote(m.ballot))
        self.join(m.ballot)
        self.cast_vote(m.ballot, m.value)

    def join(self, ballot: Ballot) -> None:
        """Promise to ignore all lower ballots."""
        self.promised = ballot

    def cast_vote(self, ballot: Ballot, value: Value) -> None:
        """Record a vote and notify the learners."""
        self.vote = Vote(ballot, value)
        self.cast |= {Vote(ballot, value)}
        self.broadcast(Accepted(ballot, value), to=Learner)

    def may_vote(self, ballot: Ballot) -> bool:
        """Return whether no higher ballot was promised."""
        return ballot >= self.promised

    def may_count(self, ballot: Ballot, value: Value) -> bool:
        """Return whether this acceptor has voted, or can still vote, for the value in the ballot."""
        cast = frozenset(vote.value for vote in self.cast if vote.ballot == ballot)
        return value in cast or (len(cast) == 0 and self.may_vote(ballot))

    def epoch(self) -> LastBallot:
        """Return the highest ballot that the process has joined."""
        return self.promised

    def last_vote(self) -> LastBallot:
        """Return the ballot of the last vote, or -1."""
        return self.vote.ballot if self.vote is not None else -1


@record
class Heard:
    """A vote reported by an acceptor."""

    acceptor: Ref[Acceptor]
    ballot: Ballot
    value: Value


class Learner(Agent):
    """A learner (section 2.3)."""

    heard: frozenset[Heard] = volatile(frozenset())
    decided: Value | None = volatile(None)

    @receive
    @in_phase("decide")
    def on_accepted(self, m: Accepted, sender: Ref[Acceptor]) -> None:
        """Count a vote, and decide once a value has a quorum in one ballot."""
        require(self.decided is None)
        self.heard |= {Heard(sender, m.ballot, m.value)}
        if self.is_quorum_in(m.ballot, self.voters(m)):
            self.decided = m.value
            self.heard = frozenset()

    def voters(self, m: Accepted) -> frozenset[Ref[Acceptor]]:
        """Return the acceptors known to have cast this vote."""
        return frozenset(h.acceptor for h in self.heard if h.ballot == m.ballot and h.value == m.value)

    def decision(self) -> Value | None:
        """Return the learned value, or None."""
        return self.decided

    @knows_decision
    def has_learned(self) -> bool:
        """Return whether this process has learned a value."""
        return self.decided is not None


@default_proof("agreement", unbounded=("ballots", "values"))
class Paxos(Protocol):
    """Single-decree Paxos.

    `ballots` and `values` are the numbers of ballots and distinct values. `proposer_crashes`, `acceptor_crashes` and
    `learner_crashes` bound the total number of crashes for each role.
    """

    proposers: Cluster[Proposer] = cluster(2)
    acceptors: Cluster[Acceptor] = cluster(3)
    learners: Cluster[Learner] = cluster(1)
    ballots: int = search_bound(2)
    values: int = 2
    proposer_crashes: int = 0
    acceptor_crashes: int = 0
    learner_crashes: int = 0

    network: Network = MessageSet()
    faults: Faults = (
        Crash(times="proposer_crashes", of=Proposer),
        Crash(times="acceptor_crashes", of=Acceptor),
        Crash(times="learner_crashes", of=Learner),
    )
    invariants: Invariants = (
        agreement,
        validity,
        learned_is_chosen,
        decisions_agree,
        one_value_per_ballot,
        proposals_safe,
        votes_safe,
        promises_kept,
        votes_keep_promises,
        quorums_intersect,
    )
    step_invariants: StepInvariants = (epoch_monotonic, decision_stable)
    sizes: Sizes = (
        Size("small", {}, Figures(47_153, 309_669, 21), Figures(4_405, 28_575, 21)),
        Size(
            "medium",
            {"ballots": 3, "proposer_crashes": 1},
            Figures(17_873_858, 154_991_665, 32),
            Figures(1_531_697, 13_222_297, 32),
        ),
        Size("large", {"ballots": 4}, None, Figures(36_115_273, 352_629_859, 41)),
    )

    asked: frozenset[Value] = ghost(frozenset())

    @history
    def remember(self, before: Paxos) -> None:
        """Record the values that clients requested, excluding those adopted from promises."""
        for proposer in self.proposers:
            if proposer.value is not None and proposer.phase is Phase.PREPARE and proposer.newest == -1:
                self.asked |= {proposer.value}

    def has_live_quorum(self) -> bool:
        """Return whether a proposer is up, and enough acceptors for both phases of its ballots."""
        up = frozenset(acceptor.id for acceptor in self.acceptors if not is_down(acceptor))
        is_enough = all(agent.is_quorum(up) for agent in (*self.proposers, *self.learners))
        return (is_enough or len(up) == len(self.acceptors)) and not all(map(is_down, self.proposers))

    @recovery_goal(when=has_live_quorum, down=1, headroom=("ballots",))
    def learns_a_value(self) -> bool:
        """Once faults stop, every learner that is up learns a value."""
        return all(learner.has_learned() or is_down(learner) for learner in self.learners)

    def chosen(self) -> frozenset[Value]:
        """Return the values for which a quorum of acceptors voted in one ballot."""
        return frozenset(vote.value for vote in self.votes() if self.is_chosen(vote))

    def votes(self) -> frozenset[Vote]:
        """Return every vote that was ever cast."""
        return frozenset(vote for acceptor in self.acceptors for vote in acceptor.cast)

    def votes_of(self, process: Ref[Acceptor]) -> frozenset[Vote]:
        """Return every vote that an acceptor ever cast."""
        return self.acceptors[process].cast

    def proposals(self) -> frozenset[Vote]:
        """Return the accepted and in-flight proposals."""
        return self.votes() | frozenset(Vote(m.message.ballot, m.message.value) for m in self.under_way(Accept))

    def promises(self) -> frozenset[tuple[Ref[Acceptor], Ballot, Vote | None]]:
        """Return the in-flight promises as (acceptor, ballot, last vote), unless the acceptor has lost writes."""
        return frozenset(
            (m.sender, m.message.ballot, m.message.vote)
            for m in self.under_way(Promise)
            if not has_lost_writes(self.acceptors[m.sender])
        )

    def is_chosen(self, vote: Vote) -> bool:
        """Return whether the acceptors that cast this vote are a quorum for some learner."""
        voters = frozenset(acceptor.id for acceptor in self.acceptors if vote in acceptor.cast)
        return self.would_choose(vote.ballot, voters)

    def would_choose(self, ballot: Ballot, voters: frozenset[Ref[Acceptor]]) -> bool:
        """Return whether any learner accepts these acceptors as a phase 2 quorum."""
        return any(learner.is_quorum_in(ballot, voters) for learner in self.learners)

    def would_start(self, ballot: Ballot, promising: frozenset[Ref[Acceptor]]) -> bool:
        """Return whether any proposer accepts these acceptors as a phase 1 quorum."""
        return any(proposer.is_quorum_in(ballot, promising) for proposer in self.proposers)

    def may_choose(self, ballot: Ballot, value: Value) -> bool:
        """Return whether the value is, or can still be, chosen in the ballot by acceptors that lost no writes."""
        return self.would_choose(
            ballot, frozenset(a.id for a in self.acceptors if a.may_count(ballot, value) and not has_lost_writes(a))
        )

    def recoveries(self) -> frozenset[tuple[Ballot, Ballot]]:
        """Return all (earlier, later) pairs of ballots."""
        return frozenset((earlier, later) for later in range(self.ballots) for earlier in range(later))

    def coalitions(self) -> frozenset[frozenset[Ref[Acceptor]]]:
        """Return the sets of one to three acceptors and their complements, which suffices for up to seven."""
        ids = frozenset(acceptor.id for acceptor in self.acceptors)
        few = frozenset(frozenset({one, another, third}) for one in ids for another in ids for third in ids)
        return few | frozenset(ids - some for some in few)

    def candidates(self) -> tuple[Value, ...]:
        """Return every value that may be voted for."""
        return self.domain(Value)

    def proposed(self) -> frozenset[Value]:
        """Return the values that clients asked for."""
        return self.asked

    def learned(self) -> frozenset[Value]:
        """Return the values that any learner has decided."""
        return frozenset(learner.decided for learner in self.learners if learner.decided is not None)
