"""PBFT for one sequence number (Castro and Liskov, "Practical Byzantine Fault Tolerance", 1999, sections 4.2 and 4.4).

Fewer than a third of the replicas are Byzantine. A message names the certificates that it carries, and its receiver
checks that their signatures exist. The primary's pre-prepare counts as its prepare.
"""

from __future__ import annotations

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
    """A client's request, or the null request."""


@record
class Certificate:
    """The claim that a quorum sent a prepare for the value in the view."""

    view: View
    value: Value


@message
class PrePrepare:
    """The primary's value. After view 0 it is also the new-view message, with the highest certificate reported."""

    view: View
    value: Value
    highest: Certificate | None


@message(signed=True)
class Prepare:
    """A replica has accepted the pre-prepare."""

    view: View
    value: Value


@message
class Commit:
    """A replica is prepared."""

    view: View
    value: Value


@message(signed=True)
class ViewChange:
    """A replica has left all earlier views, and reports the last value that it prepared."""

    view: View
    prepared: Certificate | None


def view_of(certificate: Certificate | None) -> int:
    """Return the view of a certificate, or -1."""
    return -1 if certificate is None else certificate.view


class Replica(Process):
    """A correct replica."""

    view: View = durable(0)
    accepted: Value | None = durable(None)
    prepared: Certificate | None = durable(None)
    decision: Value | None = durable(None)

    def is_quorum(self, members: frozenset[Ref[Replica]]) -> bool:
        """Return whether the replicas are more than two thirds: the paper's 2f + 1."""
        return 3 * len(members) > 2 * len(self.members(Replica))

    def is_primary(self, replica: Ref[Replica]) -> bool:
        """Return whether a replica is the primary of the current view."""
        return rank(replica) == self.view % len(self.members(Replica))

    @action
    def pre_prepare(self, value: Value, highest: Certificate | None) -> None:
        """As the primary, open the view with a value that the backups will accept."""
        require(self.is_primary(self.id))
        m = PrePrepare(self.view, value, highest)
        self.accept(m)
        self.broadcast(m)

    @receive
    def on_pre_prepare(self, m: PrePrepare, sender: Ref[Replica]) -> None:
        """As a backup, accept the primary's value."""
        require(m.view == self.view and self.is_primary(sender))
        self.accept(m)

    def accept(self, m: PrePrepare) -> None:
        """Send a prepare for the first valid pre-prepare of the view."""
        require(self.accepted is None and (m.highest is None if m.view == 0 else self.is_valid_new_view(m)))
        self.accepted = m.value
        self.broadcast(Prepare(self.view, m.value), to=Replica)

    def is_valid_new_view(self, m: PrePrepare) -> bool:
        """Return whether the value is that of the highest certificate in a quorum of view changes, if there is one."""
        if m.highest is not None:
            require(m.value == m.highest.value and self.is_valid_report(m.highest))
            require(len(heard(self, ViewChange(m.view, m.highest))) > 0)
        limit = view_of(m.highest)
        return self.is_quorum(
            heard(self, ViewChange, where=lambda v: v.view == m.view and view_of(v.prepared) <= limit)
        )

    def is_valid_report(self, certificate: Certificate) -> bool:
        """Return whether the certificate in a view change is genuine, and from an earlier view."""
        return certificate.view < self.view and self.is_genuine(certificate)

    def is_genuine(self, certificate: Certificate) -> bool:
        """Return whether a quorum has signed the prepares of a certificate."""
        return self.is_quorum(heard(self, Prepare(certificate.view, certificate.value)))

    @action
    def upon_prepared(self) -> None:
        """With a quorum of prepares for the accepted value, keep their certificate and send a commit."""
        certificate = Certificate(self.view, present(self.accepted))
        require(self.prepared != certificate and self.is_genuine(certificate))
        self.prepared = certificate
        self.broadcast(Commit(self.view, certificate.value), to=Replica)

    @action
    def upon_committed(self) -> None:
        """Execute the value once it is committed locally."""
        value = present(self.accepted)
        require(self.decision is None and self.is_committed(value))
        self.decision = value

    def is_committed(self, value: Value) -> bool:
        """Return whether this replica is prepared in the current view, and has a quorum of commits."""
        return self.prepared == Certificate(self.view, value) and self.is_quorum(heard(self, Commit(self.view, value)))

    @action
    @timer
    def change_view(self) -> None:
        """Stop taking part in the view, and ask for the next."""
        self.view, self.accepted = self.view + 1, None
        self.broadcast(ViewChange(self.view, self.prepared), to=Replica)


class PBFT(Protocol):
    """PBFT with up to `f` Byzantine replicas. Setting a higher `f` leaves the quorums as they are."""

    replicas: Cluster[Replica] = cluster(4)
    f: int = derived("(replicas - 1) // 3")
    views: int = search_bound(2)
    values: int = 2

    network: Network = MessageSet()
    faults: Faults = (Byzantine(at_most="f", of=Replica),)

    def decisions(self) -> frozenset[Value]:
        """Return the values that correct replicas have executed."""
        return frozenset(r.decision for r in self.replicas if not is_faulty(r) and r.decision is not None)

    def has_decision(self) -> bool:
        """Return whether a correct replica has executed a value."""
        return len(self.decisions()) > 0

    @invariant
    @vacuous_unless(has_decision, required=True)
    @explanation("correct replicas have executed both {value} and {another}")
    def agreement(self) -> bool:
        """No two correct replicas execute different values."""
        return all(value == another for value in self.decisions() for another in self.decisions())

    def certified(self) -> frozenset[Prepare]:
        """Return the prepares whose certificates correct replicas hold."""
        return frozenset(Prepare(r.prepared.view, r.prepared.value) for r in self.replicas if r.prepared is not None)

    @recovery_goal(reliable=True, forwarded=certified, headroom=("views",))
    def executes(self) -> bool:
        """Once the Byzantine replicas fall silent, every correct one executes a value."""
        return all(is_faulty(r) or r.decision is not None for r in self.replicas)
