"""Fast Paxos (Lamport, "Fast Paxos", Distributed Computing, 2006).

In a fast ballot, a coordinator that is free to pick any value lets acceptors take one directly from a client, which
saves a message delay. Votes in one ballot can then collide. Fast quorums are therefore larger, and a later coordinator
must determine which reported value may have been chosen (section 3).

The paper's rounds, coordinators and proposers are the `ballots`, `proposers` and `clients` of this model. The lowest
ballots are the fast ones.
"""

from __future__ import annotations

from typing import Any

from ...invariants import agreement, decision_stable, decisions_agree, epoch_monotonic, learned_is_chosen, validity
from ...invariants.decisions import casts_once, promises_kept, proposals_safe, votes_keep_promises
from ...invariants.quorums import fast_quorums_intersect, quorums_intersect
from ..language import (
    Cluster,
    Figures,
    Invariants,
    Process,
    Ref,
    Size,
    Sizes,
    StepInvariants,
    action,
    cluster,
    derived,
    durable,
    fits,
    in_phase,
    message,
    parameter,
    receive,
    require,
    volatile,
)
from ._votes import votes_safe
from .paxos import (
    Acceptor,
    Agent,
    Ballot,
    Heard,
    LastBallot,
    Learner,
    Paxos,
    Phase,
    Promise,
    Proposer,
    Value,
    Vote,
)


@message
class Ask:
    """A client's proposal, sent directly to the acceptors."""

    value: Value


@message
class AcceptAny:
    """The phase 2a *any* message, which lets an acceptor vote for the first client proposal it receives."""

    ballot: Ballot


class Client(Process):
    """A client that proposes directly to the acceptors."""

    wants: Value | None = durable(None)

    @action
    def ask(self, value: Value) -> None:
        """Propose a value, at most once."""
        require(self.wants is None)
        self.wants = value
        self.broadcast(Ask(value), to=Acceptor)


class FastAgent(Agent):
    """An agent that distinguishes fast and classic quorums."""

    fast: int = parameter("fast")
    fast_quorum: int = parameter("fast_quorum")

    def is_quorum_in(self, ballot: Ballot, members: frozenset[Ref[Any]]) -> bool:
        """Return whether the acceptors form a quorum for the ballot. A fast ballot needs `fast_quorum`."""
        return len(members) >= self.fast_quorum if ballot < self.fast else self.is_quorum(members)


class Coordinator(FastAgent, Proposer):
    """A proposer that coordinates fast and classic ballots."""

    # Volatile state.
    reports: frozenset[Heard] = volatile(frozenset())

    def prepare(self, ballot: Ballot, value: Value) -> None:
        """Phase 1a; a fast ballot leaves the value to the clients."""
        super().prepare(ballot, value)
        if ballot < self.fast:
            self.value = None

    def on_promise(self, m: Promise, sender: Ref[Acceptor]) -> None:
        """Collect the promises of a quorum, and the votes that they report."""
        require(self.phase is Phase.PREPARE and m.ballot == self.ballot and not self.has_quorum())
        self.promises |= {sender}
        if m.vote is not None:
            self.reports |= {Heard(sender, m.vote.ballot, m.vote.value)}

    def has_quorum(self) -> bool:
        """Return whether a quorum of this ballot has promised."""
        return self.is_quorum_in(self.ballot, self.promises)

    @action
    @in_phase("initialise")
    def let_clients_choose(self) -> None:
        """Phase 2a: send the *any* message if every value is safe in this fast ballot."""
        require(self.phase is Phase.PREPARE and self.has_quorum() and self.ballot < self.fast)
        require(len(self.perhaps_chosen()) == 0)
        self.broadcast(AcceptAny(self.ballot), to=Acceptor)
        self.phase = Phase.ACCEPT
        self.forget_promises()

    @action
    @in_phase("vote")
    def choose(self, value: Value) -> None:
        """Phase 2a: propose the value that may have been chosen, or else the client's value."""
        require(self.phase is Phase.PREPARE and self.has_quorum())
        perhaps = self.perhaps_chosen()
        require(value in perhaps if len(perhaps) > 0 else value == self.value)
        self.value = value
        self.propose()

    def perhaps_chosen(self) -> frozenset[Value]:
        """Return the values that may be chosen: the only one in `last_told`, or those that satisfy O4."""
        told = self.last_told()
        return told if len(told) <= 1 else frozenset(value for value in told if self.may_have_quorum(value))

    def last_told(self) -> frozenset[Value]:
        """Return the values reported for the highest ballot that any promise reports."""
        return frozenset(report.value for report in self.reports if report.ballot == self.last_reported())

    def last_reported(self) -> LastBallot:
        """Return the highest ballot of any reported vote, or -1."""
        return max((report.ballot for report in self.reports), default=-1)

    def may_have_quorum(self, value: Value) -> bool:
        """Return whether a quorum may have voted for the value in the highest reported ballot (condition O4)."""
        silent = self.members(Acceptor) - self.promises
        last = self.last_reported()
        voters = frozenset(r.acceptor for r in self.reports if r.ballot == last and r.value == value)
        return self.is_quorum_in(last, silent | voters)

    def forget_promises(self) -> None:
        """Discard the phase 1 state."""
        super().forget_promises()
        self.reports = frozenset()


class FastAcceptor(Acceptor):
    """An acceptor that may be allowed to take a value from any client."""

    # The ballot of the pending *any* message, or -1.
    allowed: LastBallot = volatile(-1)

    @receive
    def on_accept_any(self, m: AcceptAny) -> None:
        """Join a fast ballot, and wait for a client."""
        require(self.may_vote(m.ballot) and m.ballot > self.last_vote())
        self.join(m.ballot)
        self.allowed = m.ballot

    @receive
    @in_phase("vote")
    def on_ask(self, m: Ask) -> None:
        """Phase 2b of a fast ballot: vote for a client's value."""
        require(self.allowed >= 0)
        self.cast_vote(self.allowed, m.value)
        self.allowed = -1

    def join(self, ballot: Ballot) -> None:
        """Join a ballot and discard any pending *any* message."""
        super().join(ballot)
        self.allowed = -1


class FastLearner(FastAgent, Learner):
    """A learner that knows of fast quorums."""


class FastPaxos(Paxos):
    """Fast Paxos: the first `fast` of the ballots are fast, with quorums of `fast_quorum` acceptors.

    Each client proposes one value. Classic quorums are majorities, and fast quorums default to three quarters of the
    acceptors (section 3).
    """

    clients: Cluster[Client] = cluster(2)
    proposers: Cluster[Coordinator] = cluster(1)
    acceptors: Cluster[FastAcceptor] = cluster(2)
    learners: Cluster[FastLearner] = cluster(1)
    fast: int = 1
    fast_quorum: int = derived("acceptors - acceptors // 4")
    invariants: Invariants = (
        agreement,
        validity,
        learned_is_chosen,
        decisions_agree,
        casts_once,
        proposals_safe,
        votes_safe,
        promises_kept,
        votes_keep_promises,
        quorums_intersect,
        fast_quorums_intersect,
    )
    step_invariants: StepInvariants = (epoch_monotonic, decision_stable)
    sizes: Sizes = (
        Size(
            "small",
            {"acceptors": 3},
            Figures(127_224, 908_036, 31),
            Figures(7_429, 51_326, 31),
        ),
        Size(
            "medium",
            {"acceptors": 4},
            Figures(8_734_059, 85_472_893, 39),
            Figures(120_228, 1_153_277, 39),
        ),
        Size(
            "large",
            {"acceptors": 4, "proposer_crashes": 1, "acceptor_crashes": 1, "learner_crashes": 1},
            None,
            Figures(1_375_542, 17_187_410, 42),
        ),
    )

    @fits
    def fast_quorums_meet(self) -> bool:
        """Any two fast quorums and a majority have an acceptor in common (section 3, the Fast Quorum Requirement)."""
        return 2 * self.fast_quorum + len(self.acceptors) // 2 + 1 > 2 * len(self.acceptors)

    @fits
    def fast_quorums_exist(self) -> bool:
        """No quorum is larger than the cluster."""
        return self.fast_quorum <= len(self.acceptors)

    def proposed(self) -> frozenset[Value]:
        """Return the values that clients asked the acceptors or a coordinator for."""
        return self.asked | frozenset(client.wants for client in self.clients if client.wants is not None)

    def proposals(self) -> frozenset[Vote]:
        """Return all proposals, counting an *any* message as a proposal of every value."""
        allowed = frozenset(m.message.ballot for m in self.under_way(AcceptAny))
        anything = frozenset(Vote(ballot, value) for ballot in allowed for value in self.domain(Value))
        return super().proposals() | anything

    def fast_recoveries(self) -> frozenset[tuple[Ballot, Ballot]]:
        """Return each pair of a fast ballot and a later one."""
        return frozenset((fast, later) for fast, later in self.recoveries() if fast < self.fast)
