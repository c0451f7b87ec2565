"""Zab's data types and messages, named as in the paper (Junqueira, Reed and Serafini, DSN 2011)."""

from __future__ import annotations

from typing import Annotated

from ..language import AtMost, Range, Symbol, message, record

Epoch = Annotated[int, Range(0, "epochs")]
"""An epoch number. The first leader has epoch 1."""

Counter = Annotated[int, Range(0, "transactions")]
"""A transaction's number within its epoch, starting at 1. The value 0 means none."""

Index = Annotated[int, Range(0, "transactions")]
"""A position in a history, starting at 1. Index 0 precedes the first transaction."""


class Value(Symbol, size="values"):
    """A client command."""


@record
class Zxid:
    """A transaction ID: the primary's epoch and a counter within that epoch."""

    epoch: Epoch
    counter: Counter


@record
class Txn:
    """A transaction."""

    zxid: Zxid
    value: Value

    @property
    def term(self) -> Epoch:
        """The epoch, by which the properties compare it with a member that keeps no commands."""
        return self.zxid.epoch


Log = Annotated[tuple[Txn, ...], AtMost("transactions")]
"""A history: the transactions that a server has accepted, in order."""


@record
class Record:
    """A history, and the epoch of the leader that last established it (f.a in the paper)."""

    epoch: Epoch
    log: Log


@message
class Elected:
    """A prospective leader's invitation to follow it."""


@message
class Closed:
    """A connection reset: the sender closed the connection or crashed."""


@message
class CEpoch:
    """CEPOCH: a follower's last promised epoch (f.p)."""

    epoch: Epoch


@message
class NewEpoch:
    """NEWEPOCH: a leader proposes an epoch that is newer than all that a quorum promised."""

    epoch: Epoch


@message
class AckEpoch:
    """ACK-E: a follower's acknowledgement of the new epoch, with its history.

    `promises` is false if the follower had already promised this epoch.
    """

    promises: bool
    held: Record


@message
class NewLeader:
    """NEWLEADER: the history with which an epoch begins."""

    epoch: Epoch
    log: Log


@message
class AckLeader:
    """ACK-LD: a follower has accepted the leader's history up to `zxid`."""

    zxid: Zxid


@message
class CommitLeader:
    """COMMIT-LD: the epoch is established, and the history is committed up to `zxid`."""

    zxid: Zxid


@message
class Propose:
    """PROPOSE: a transaction broadcast by the leader."""

    txn: Txn


@message
class Ack:
    """ACK: a follower has written a transaction to disk."""

    zxid: Zxid


@message
class Commit:
    """COMMIT: a transaction is committed."""

    zxid: Zxid
