"""Basic HotStuff for one decision (Yin et al., "HotStuff: BFT Consensus in the Lens of Blockchain", 2019, Algorithm 2).

Fewer than a third of the replicas are Byzantine. A value stands for all branches that begin with one command, so a node
extends another if their values are equal. A message names the quorum certificate (QC) that it carries, and its receiver
checks that the signatures exist.
"""

from __future__ import annotations

from enum import Enum
from typing import Annotated

from ..language import (
    Byzantine,
    Cluster,
    Faults,
    MessageSet,
    Network,
    Process,
    Protocol,
    Range,
    Ref,
    Symbol,
    action,
    cluster,
    derived,
    durable,
    explanation,
    heard,
    invariant,
    is_faulty,
    message,
    only,
    present,
    rank,
    receive,
    record,
    recovery_goal,
    require,
    search_bound,
    timer,
    vacuous_unless,
)

View = Annotated[int, Range(0, "views - 1")]
"""A view, starting at 0."""


class Value(Symbol, size="values"):
    """The first command of a branch."""


class Phase(Enum):
    """The three votes of a view."""

    PREPARE, PRE_COMMIT, COMMIT = range(3)


@record
class QC:
    """The claim that a quorum voted for the value in one phase of the view."""

    view: View
    value: Value


@message
class NewView:
    """A replica has entered the view, and reports its highest prepare QC."""

    view: View
    prepare_qc: QC | None


@message
class Proposal:
    """The leader's prepare message, with the highest prepare QC that was reported."""

    view: View
    value: Value
    justify: QC | None


@message(signed=True)
class Vote:
    """A replica's partial signature."""

    phase: Phase
    view: View
    value: Value


@message
class Certified:
    """The leader's pre-commit, commit or decide message, with the QC of the phase that has ended."""

    phase: Phase
    qc: QC


def view_of(qc: QC | None) -> int:
    """Return the view of a QC, or -1."""
    return -1 if qc is None else qc.view


class Replica(Process):
    """A correct replica."""

    view: View = durable(0)
    phase: Phase | None = durable(None)  # the phase whose QC it waits for
    prepare_qc: QC | None = durable(None)
    locked_qc: QC | None = durable(None)
    decision: Value | None = durable(None)

    def is_quorum(self, members: frozenset[Ref[Replica]]) -> bool:
        """Return whether the replicas are more than two thirds: the paper's n - f."""
        return 3 * len(members) > 2 * len(self.members(Replica))

    def leader(self) -> Ref[Replica]:
        """Return the leader of the current view. The role rotates."""
        return only(r for r in self.members(Replica) if rank(r) == self.view % len(self.members(Replica)))

    @action
    def propose(self, value: Value, high_qc: QC | None) -> None:
        """As the leader, extend the highest QC in a quorum of new-view messages."""
        require(self.leader() == self.id and (high_qc is None if self.view == 0 else self.is_highest(high_qc)))
        m = Proposal(self.view, value, high_qc)
        self.prepare(m)
        self.broadcast(m)

    def is_highest(self, qc: QC | None) -> bool:
        """Return whether a replica has reported the QC, and a quorum has reported none that is higher."""
        lower = heard(self, NewView, where=lambda m: m.view == self.view and view_of(m.prepare_qc) <= view_of(qc))
        return self.is_quorum(lower) and len(heard(self, NewView(self.view, qc))) > 0

    @action
    def certify(self, value: Value) -> None:
        """As the leader, combine the votes of the current phase into a QC."""
        require(self.leader() == self.id)
        m = Certified(present(self.phase), QC(self.view, value))
        self.advance(m)
        self.broadcast(m)

    @receive
    def on_proposal(self, m: Proposal, sender: Ref[Replica]) -> None:
        """Take the leader's proposal."""
        require(m.view == self.view and sender == self.leader())
        self.prepare(m)

    @receive
    def on_certified(self, m: Certified, sender: Ref[Replica]) -> None:
        """Take the leader's QC for the current phase."""
        require(m.qc.view == self.view and m.phase == self.phase and sender == self.leader())
        self.advance(m)

    def prepare(self, m: Proposal) -> None:
        """Vote for the view's first justified proposal if it is safe. Go on to the next phase in any case."""
        require(self.phase is None and self.is_justified(m))
        self.phase = Phase.PREPARE
        if self.is_safe(m):
            self.vote(Phase.PREPARE, m.value)

    def is_justified(self, m: Proposal) -> bool:
        """Return whether a proposal extends the genuine prepare QC that it carries, if any."""
        return m.justify is None or (m.value == m.justify.value and self.is_genuine(Phase.PREPARE, m.justify))

    def is_genuine(self, phase: Phase, qc: QC) -> bool:
        """Return whether a quorum has signed the votes of a QC."""
        return self.is_quorum(heard(self, Vote(phase, qc.view, qc.value)))

    def is_safe(self, m: Proposal) -> bool:
        """Return whether a proposal extends the locked QC or carries a higher one: the paper's safeNode."""
        return self.locked_qc is None or m.value == self.locked_qc.value or view_of(m.justify) > self.locked_qc.view

    def advance(self, m: Certified) -> None:
        """End the current phase with its QC."""
        require(self.is_genuine(m.phase, m.qc))
        if m.phase is Phase.PREPARE:
            self.pre_commit(m.qc)
        elif m.phase is Phase.PRE_COMMIT:
            self.commit(m.qc)
        elif self.decision is None:
            self.decision = m.qc.value

    def pre_commit(self, qc: QC) -> None:
        """Keep a prepare QC for the next leader, and vote."""
        self.prepare_qc = qc
        self.vote(Phase.PRE_COMMIT, qc.value)

    def commit(self, qc: QC) -> None:
        """Lock on a pre-commit QC, and vote."""
        self.locked_qc = qc
        self.vote(Phase.COMMIT, qc.value)

    def vote(self, phase: Phase, value: Value) -> None:
        """Send a vote to the leader, and wait for the QC of its phase."""
        self.phase = phase
        self.send(self.leader(), Vote(phase, self.view, value))

    @action
    @timer
    def next_view(self) -> None:
        """Leave the view, and report to the next leader."""
        self.view, self.phase = self.view + 1, None
        self.send(self.leader(), NewView(self.view, self.prepare_qc))


class HotStuff(Protocol):
    """Basic HotStuff with up to `f` Byzantine replicas. Setting a higher `f` leaves the quorums as they are."""

    replicas: Cluster[Replica] = cluster(4)
    f: int = derived("(replicas - 1) // 3")
    views: int = search_bound(2)
    values: int = 2

    network: Network = MessageSet()
    faults: Faults = (Byzantine(at_most="f", of=Replica),)

    def decisions(self) -> frozenset[Value]:
        """Return the values that correct replicas have decided."""
        return frozenset(r.decision for r in self.replicas if not is_faulty(r) and r.decision is not None)

    def has_decision(self) -> bool:
        """Return whether a correct replica has decided."""
        return len(self.decisions()) > 0

    @invariant
    @vacuous_unless(has_decision, required=True)
    @explanation("correct replicas have decided both {value} and {another}")
    def agreement(self) -> bool:
        """No two correct replicas decide conflicting branches."""
        return all(value == another for value in self.decisions() for another in self.decisions())

    def is_synchronised(self) -> bool:
        """Return whether all correct replicas are in one view, and its leader is correct."""
        correct = [r for r in self.replicas if not is_faulty(r)]
        return len({r.view for r in correct}) == 1 and not is_faulty(self.replicas[correct[0].leader()])

    def stays_in_view(self, replica: Replica, senders: frozenset[Ref[Replica]]) -> bool:
        """Return True: the view lasts long enough for a decision."""
        return True

    def earlier_votes(self) -> frozenset[Vote]:
        """Return the prepare votes of earlier views, whose QCs the messages of this view may carry."""
        views = range(max(r.view for r in self.replicas))
        return frozenset(Vote(Phase.PREPARE, view, value) for view in views for value in self.domain(Value))

    @recovery_goal(when=is_synchronised, resets_timer=stays_in_view, reliable=True, forwarded=earlier_votes)
    def decides_in_view(self) -> bool:
        """If the correct replicas stay in a view with a correct leader, they all decide without the Byzantine ones."""
        return all(is_faulty(r) or r.decision is not None for r in self.replicas)
