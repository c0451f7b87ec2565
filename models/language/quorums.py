"""Quorum receive: guards that ask which processes have sent a message."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any, overload

from .errors import ModelError
from .process import Process
from .records import MESSAGES
from .values import Ref


def countable_clusters(classes: Mapping[str, type]) -> frozenset[str]:
    """Return the clusters of which any process may test a majority, given the class of each.

    If two clusters have the same class, or a class and its subclass, a majority could mean one of them or both.
    """
    return frozenset(
        name
        for name, cls in classes.items()
        if sum(other in cls.__mro__ or cls in other.__mro__ for other in classes.values()) == 1
    )


@overload
def heard[M](process: Process, m: type[M], /, *, where: Callable[[M], object] | None = None) -> frozenset[Ref[Any]]: ...
@overload
def heard(process: Process, m: object, /) -> frozenset[Ref[Any]]: ...
def heard(process: Process, m: object, /, *, where: Callable[[Any], object] | None = None) -> frozenset[Ref[Any]]:
    """Return the processes that have sent this one a message: `require(len(heard(self, Vote(self.round))) >= 3)`.

    Given a class, it counts any message of that class, or those that satisfy `where`: `heard(self, Vote, where=lambda
    m: m.round > self.round)`. It consumes nothing, needs no handler, and needs a `MessageSet`. A signed message counts
    whoever it was sent to. A Byzantine process has sent every well-typed message.

    Use the result only in a `require` of an action or handler, and only so that more messages cannot make it false.
    """
    kind = m if isinstance(m, type) else type(m)
    if kind not in MESSAGES or (where is not None and kind is not m):
        raise ModelError(
            "heard-argument",
            f"heard(...) cannot look for {m!r}" + (" with where=..." if kind in MESSAGES else ""),
            instead="write heard(self, Vote(1)) or heard(self, Vote, where=lambda m: m.round == 1), with a @message",
        )
    return process._seat.hear(kind, None if kind is m else m, where)
