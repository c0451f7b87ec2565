"""Two-phase commit: a transaction manager asks resource managers to commit.

After `TwoPhase.tla` (Gray and Lamport, "Consensus on Transaction Commit", 2006; tlaplus/Examples, transaction_commit).
Sent messages stay in a set. Prepare requests and abort votes are omitted, because managers can prepare and abort
spontaneously.
"""

from __future__ import annotations

from enum import Enum

from .language import (
    Figures,
    Map,
    Protocol,
    Size,
    Sizes,
    Symbol,
    action,
    every,
    explanation,
    in_phase,
    invariant,
    lemma,
    record,
    require,
    shared,
    vacuous_unless,
)


class Manager(Symbol, size="managers"):
    """A resource manager (`RM`)."""


class Local(Enum):
    """The state of a resource manager (`rmState`)."""

    WORKING, PREPARED, COMMITTED, ABORTED = range(4)


class Decision(Enum):
    """The state of the transaction manager (`tmState`)."""

    OPEN, COMMITTED, ABORTED = range(3)


class Order(Enum):
    """A decision message broadcast by the transaction manager."""

    COMMIT, ABORT = range(2)


@record
class Prepared:
    """A resource manager's binding vote to commit."""

    sender: Manager


def _some_manager_committed(p: TwoPhaseCommit) -> bool:
    return any(local is Local.COMMITTED for local in p.local.values())


class TwoPhaseCommit(Protocol):
    """Module TwoPhase; its `msgs` is kept as one set for each type of message."""

    managers: int = 3

    sizes: Sizes = (
        Size("small", {"managers": 5}, Figures(8_832, 58_146, 17), Figures(314, 2_048, 17)),
        Size("medium", {"managers": 8}, Figures(1_745_408, 18_507_778, 26), Figures(1_461, 15_287, 26)),
        Size("large", {"managers": 10}, Figures(61_515_776, 817_760_258, 32), Figures(3_300, 43_298, 32)),
    )

    local: Map[Manager, Local] = shared(every(Local.WORKING))
    decision: Decision = shared(Decision.OPEN)
    ready: frozenset[Manager] = shared(frozenset())
    prepared: frozenset[Prepared] = shared(frozenset())
    orders: frozenset[Order] = shared(frozenset())

    @action
    @in_phase("decide")
    def commit(self) -> None:
        """TMCommit: commit once all resource managers are prepared."""
        require(self.decision is Decision.OPEN)
        require(len(self.ready) == self.managers)
        self.decision = Decision.COMMITTED
        self.orders |= {Order.COMMIT}

    @action
    @in_phase("decide")
    def abort(self) -> None:
        """TMAbort: abort at any time before the decision."""
        require(self.decision is Decision.OPEN)
        self.decision = Decision.ABORTED
        self.orders |= {Order.ABORT}

    @action
    @in_phase("decide")
    def on_prepared(self, m: Prepared) -> None:
        """TMRcvPrepared: record that a resource manager is prepared."""
        require(self.decision is Decision.OPEN)
        require(m in self.prepared)
        self.ready |= {m.sender}

    @action
    @in_phase("vote")
    def prepare(self, rm: Manager) -> None:
        """RMPrepare: vote to commit and wait for the decision."""
        require(self.local[rm] is Local.WORKING)
        self.local |= {rm: Local.PREPARED}
        self.prepared |= {Prepared(rm)}

    @action
    @in_phase("vote")
    def choose_to_abort(self, rm: Manager) -> None:
        """RMChooseToAbort: abort unilaterally before preparing."""
        require(self.local[rm] is Local.WORKING)
        self.local |= {rm: Local.ABORTED}

    @action
    @in_phase("notify")
    def on_commit(self, rm: Manager) -> None:
        """RMRcvCommitMsg: apply the commit decision."""
        require(Order.COMMIT in self.orders)
        self.local |= {rm: Local.COMMITTED}

    @action
    @in_phase("notify")
    def on_abort(self, rm: Manager) -> None:
        """RMRcvAbortMsg: apply the abort decision."""
        require(Order.ABORT in self.orders)
        self.local |= {rm: Local.ABORTED}

    @invariant
    @explanation("one resource manager has committed and another has aborted: {self.local}")
    def consistent(self) -> bool:
        """No resource manager commits while another aborts (TCConsistent)."""
        outcomes = frozenset(self.local.values())
        return not (Local.COMMITTED in outcomes and Local.ABORTED in outcomes)

    @invariant
    @vacuous_unless(_some_manager_committed, required=True)
    @explanation("{rm} has committed, but only {len(self.prepared)} of {self.managers} have prepared")
    def commits_are_unanimous(self) -> bool:
        """No resource manager commits before all have prepared."""
        return all(
            len(self.prepared) == self.managers for rm in self.domain(Manager) if self.local[rm] is Local.COMMITTED
        )

    @lemma
    def orders_tell_the_decision(self) -> bool:
        """Every commit or abort message matches the transaction manager's decision."""
        return (Order.COMMIT not in self.orders or self.decision is Decision.COMMITTED) and (
            Order.ABORT not in self.orders or self.decision is Decision.ABORTED
        )

    @lemma
    def commits_are_ordered(self) -> bool:
        """No resource manager commits before the commit message is sent."""
        return Order.COMMIT in self.orders or all(self.local[rm] is not Local.COMMITTED for rm in self.domain(Manager))

    @lemma
    def the_decision_to_commit_is_unanimous(self) -> bool:
        """The transaction manager commits only after recording all resource managers as prepared."""
        return self.decision is not Decision.COMMITTED or all(rm in self.ready for rm in self.domain(Manager))

    @lemma
    def ready_managers_were_prepared(self) -> bool:
        """Every resource manager recorded as prepared has sent Prepared."""
        return all(Prepared(rm) in self.prepared for rm in self.ready)

    @lemma
    def prepared_managers_wait(self) -> bool:
        """A prepared resource manager never resumes work, and aborts only on an abort message."""
        return all(
            self.local[m.sender] is not Local.WORKING
            and (self.local[m.sender] is not Local.ABORTED or Order.ABORT in self.orders)
            for m in self.prepared
        )
