"""Safety properties of atomic broadcast and of Zab's primary order."""

from __future__ import annotations

import typing
from typing import Any

from ..models.language import design_rule, explanation, vacuous_unless


class Delivers(typing.Protocol):
    """A protocol whose processes deliver transactions, each with a `zxid`: an `epoch` and a `counter`."""

    def committed_logs(self) -> tuple[tuple[Any, ...], ...]:
        """Return the transactions that each process has delivered, in order."""
        ...


class Broadcasts(Delivers, typing.Protocol):
    """A protocol that also records all broadcasts in a history variable."""

    def broadcasts(self) -> frozenset[Any]:
        """Return a record for each broadcast, with the `txn` and the `primary` that sent it."""
        ...


class Remembers(Broadcasts, typing.Protocol):
    """A protocol that also records all deliveries in a history variable."""

    def commitments(self) -> frozenset[Any]:
        """Return a record for each `entry` that any process has delivered."""
        ...

    def delivered_by(self, process: Any) -> tuple[Any, ...]:
        """Return the transactions that a process has delivered, in order."""
        ...


class Synchronises(typing.Protocol):
    """A protocol whose leaders start an epoch by synchronising followers with their history."""

    def histories(self) -> tuple[tuple[int, tuple[Any, ...]], ...]:
        """Return the durable current epoch and history of each process."""
        ...

    def leader_logs(self) -> tuple[tuple[Any, int, tuple[Any, ...]], ...]:
        """Return (leader, epoch, history) for each current leader."""
        ...


def _transaction_delivered(p: Delivers) -> bool:
    return any(len(log) > 0 for log in p.committed_logs())


def _two_delivered(p: Delivers) -> bool:
    return sum(1 for log in p.committed_logs() if log) > 1


def _delivered_two_of_one_epoch(p: Delivers) -> bool:
    return any(log[at].zxid.epoch == log[at + 1].zxid.epoch for log in p.committed_logs() for at in range(len(log) - 1))


def _delivered_of_two_epochs(p: Delivers) -> bool:
    return any(one.zxid.epoch != two.zxid.epoch for log in p.committed_logs() for one in log for two in log)


@vacuous_unless(_transaction_delivered, required=True)
@explanation("{txn} was delivered but never broadcast")
def integrity(p: Broadcasts) -> bool:
    """Every delivered transaction was broadcast by a primary.

    Integrity (Junqueira, Reed and Serafini, DSN 2011, section 3).
    """
    return all(any(sent.txn == txn for sent in p.broadcasts()) for log in p.committed_logs() for txn in log)


@vacuous_unless(_two_delivered)
@explanation("at position {zip_index + 1}, one process delivered {mine} where another delivered {theirs}")
def prefix_consistency(p: Delivers) -> bool:
    """For any two processes, one delivered sequence is a prefix of the other.

    `PrefixConsistency` in ZooKeeper's TLA+ specifications. It follows from the Zab paper's properties if processes
    deliver from the start of the history.
    """
    return all(
        mine == theirs
        for one in p.committed_logs()
        for other in p.committed_logs()
        for mine, theirs in zip(one, other, strict=False)
    )


@vacuous_unless(_two_delivered)
@explanation("one process delivered {one[first]} before {one[last]}, and another delivered {one[last]} without it")
def total_order(p: Delivers) -> bool:
    """If a process delivers a before b, every process that delivers b delivers a first.

    Total order (Junqueira, Reed and Serafini, DSN 2011, section 3).
    """
    return all(
        any(theirs[earlier] == one[first] for earlier in range(position))
        for one in p.committed_logs()
        for last in range(len(one))
        for first in range(last)
        for theirs in p.committed_logs()
        for position in range(len(theirs))
        if theirs[position] == one[last]
    )


@vacuous_unless(_two_delivered)
@explanation("one process delivered {mine} and another {theirs}, but neither delivered both")
def broadcast_agreement(p: Delivers) -> bool:
    """If one process delivers a and another delivers b, one of them delivers both.

    Agreement (Junqueira, Reed and Serafini, DSN 2011, section 3).
    """
    return all(
        any(txn == mine for txn in other) or any(txn == theirs for txn in one)
        for one in p.committed_logs()
        for other in p.committed_logs()
        for mine in one
        for theirs in other
    )


@vacuous_unless(_delivered_two_of_one_epoch)
@explanation("{latter.txn} was delivered without {former.txn}, which {former.primary} broadcast before it")
def local_primary_order(p: Broadcasts) -> bool:
    """A primary's transactions of one epoch are delivered in broadcast order, without gaps.

    Local primary order (Junqueira, Reed and Serafini, DSN 2011, section 3), checked for every pair of transactions.
    """
    return all(
        any(log[earlier] == former.txn for earlier in range(position))
        for former in p.broadcasts()
        for latter in p.broadcasts()
        if former.primary == latter.primary
        and former.txn.zxid.epoch == latter.txn.zxid.epoch
        and former.txn.zxid.counter < latter.txn.zxid.counter
        for log in p.committed_logs()
        for position in range(len(log))
        if log[position] == latter.txn
    )


@vacuous_unless(_delivered_of_two_epochs)
@explanation("{log[last]} was delivered after {log[first]}, which is from a later epoch")
def global_primary_order(p: Delivers) -> bool:
    """No process delivers a transaction of an earlier epoch after one of a later epoch.

    Global primary order (Junqueira, Reed and Serafini, DSN 2011, section 3).
    """
    return all(
        log[first].zxid.epoch <= log[last].zxid.epoch
        for log in p.committed_logs()
        for last in range(len(log))
        for first in range(last)
    )


def _something_delivered_ever(p: Remembers) -> bool:
    return len(p.commitments()) > 0


@vacuous_unless(_something_delivered_ever)
@explanation(
    "{sent.primary} broadcast {sent.txn} without first delivering {delivered.entry}, which is from an earlier epoch"
)
def primary_integrity(before: Remembers, after: Remembers) -> bool:
    """Before it broadcasts, a primary has delivered every transaction of an earlier epoch that is ever delivered.

    Primary integrity (Junqueira, Reed and Serafini, DSN 2011, section 3). If such a transaction is first delivered
    after the broadcast, that delivery is the violating step.
    """
    return all(
        any(txn == delivered.entry for txn in before.delivered_by(sent.primary))
        for sent in after.broadcasts()
        if sent not in before.broadcasts()
        for delivered in before.commitments()
        if delivered.entry.zxid.epoch < sent.txn.zxid.epoch
    ) and all(
        delivered.entry.zxid.epoch >= sent.txn.zxid.epoch
        for delivered in after.commitments()
        if delivered not in before.commitments()
        for sent in before.broadcasts()
    )


def _leader_has_history(p: Synchronises) -> bool:
    return any(txn.zxid.epoch < epoch for leader, epoch, log in p.leader_logs() for txn in log)


@design_rule
@vacuous_unless(_leader_has_history)
@explanation("a process joined epoch {epoch} without {txn}, which is in the history of its leader {leader}")
def epoch_begun_with_history(p: Synchronises) -> bool:
    """A process that has joined an epoch has the leader's whole initial history.

    Junqueira, Reed and Serafini, DSN 2011, algorithm 2: a follower accepts the epoch (f.a) and the transactions of
    NEWLEADER atomically, because f.a determines which history is the most recent.
    """
    return all(
        history[index : index + 1] == (txn,)
        for leader, leading, log in p.leader_logs()
        for epoch, history in p.histories()
        if epoch == leading
        for index, txn in enumerate(log)
        if txn.zxid.epoch < leading
    )
