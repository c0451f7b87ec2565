"""Properties that detect out-of-order messages in Zab."""

from __future__ import annotations

import typing
from enum import Enum
from typing import Any

from ..language import design_rule, explanation, vacuous_unless


class Complaint(Enum):
    """An ordering error detected by a server. None occurs in a correct protocol."""

    PROPOSAL_OUT_OF_ORDER, ACK_OUT_OF_ORDER, COMMIT_OUT_OF_ORDER = range(3)


class Complains(typing.Protocol):
    """A protocol that records ordering errors and broadcasts."""

    def complaints(self) -> frozenset[Complaint]:
        """Return the ordering errors that servers have detected."""
        ...

    def broadcasts(self) -> frozenset[Any]:
        """Return every transaction broadcast so far, with its primary."""
        ...


def _something_broadcast(p: Complains) -> bool:
    return len(p.broadcasts()) > 0


@design_rule
@vacuous_unless(_something_broadcast)
@explanation("a follower received a proposal out of order")
def proposals_in_order(p: Complains) -> bool:
    """Followers receive proposals in zxid order, without gaps."""
    return Complaint.PROPOSAL_OUT_OF_ORDER not in p.complaints()


@design_rule
@vacuous_unless(_something_broadcast)
@explanation("a leader received an acknowledgement out of order")
def acks_in_order(p: Complains) -> bool:
    """A follower acknowledges the initial history first, then each transaction in order."""
    return Complaint.ACK_OUT_OF_ORDER not in p.complaints()


@design_rule
@vacuous_unless(_something_broadcast)
@explanation("a follower received a commit that is not for its next transaction")
def commits_in_order(p: Complains) -> bool:
    """Every commit that a follower receives is for the next undelivered transaction in its history."""
    return Complaint.COMMIT_OUT_OF_ORDER not in p.complaints()
