"""The step in which a Byzantine process passes a signed broadcast to a process that is not a peer of its author.

It is an action of the receiver with a quorum guard, so no engine needs a rule for it. Like any guard that takes a
forged message, it is disabled without a faulty process, and fairness does not force it.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from .decorators import require
from .process import Process
from .quorums import heard
from .records import message
from .values import Ref

FORWARDED = Process._receive_forwarded.__name__
"""The name of that action."""


@message
class ByzantineRelay:
    """A message that no correct process sends, so that only the Byzantine ones are heard to."""


def require_no_peer(process: Process, m: Any, author: Ref[Any]) -> None:
    """Disable a step if the author's broadcast has reached this process anyway."""
    require(author not in process.peers)


def require_forwarded(process: Process, m: Any, author: Ref[Any]) -> None:
    """Disable a step unless a Byzantine process can forward a signed message."""
    require(len(heard(process, ByzantineRelay())) >= 1)
    require(author in heard(process, m))


def forwarding_guards(cls: type[Process]) -> tuple[Callable[[Process, Any, Ref[Any]], None], ...]:
    """Return the guards of the action. If a class overrides `peers`, a broadcast may have missed any process."""
    return (require_no_peer, require_forwarded) if cls.peers is Process.peers else (require_forwarded,)
