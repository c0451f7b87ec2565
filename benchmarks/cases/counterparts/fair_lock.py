"""The model of `benchmarks.temporal`. `tlc/FairLock.tla` is the same state machine."""

from __future__ import annotations

from enum import Enum
from typing import Annotated

from quorate.models.language import (
    Fairness,
    Map,
    Protocol,
    Range,
    StrongFairness,
    WeakFairness,
    action,
    every,
    leads_to,
    require,
    shared,
)

Client = Annotated[int, Range(1, "clients")]


class Phase(Enum):
    """A client's position in the protocol."""

    IDLE, WAITING, GRANTED, INSIDE = range(4)


class FairLock(Protocol):
    """Clients wait for one lock. Client 1 is served under strong fairness, while the others compete."""

    clients: int = 16

    phase: Map[Client, Phase] = shared(every(Phase.IDLE))
    is_free: bool = shared(True)

    fairness: Fairness = (StrongFairness("grant_first"), WeakFairness("enter"), WeakFairness("leave"))

    def move(self, c: Client, before: Phase, after: Phase) -> None:
        """Advance a client."""
        require(self.phase[c] is before)
        self.phase |= {c: after}

    def grant(self, c: Client) -> None:
        """Give the lock to a waiting client."""
        require(self.is_free)
        self.move(c, Phase.WAITING, Phase.GRANTED)
        self.is_free = False

    @action
    def ask(self, c: Client) -> None:
        """Start waiting."""
        self.move(c, Phase.IDLE, Phase.WAITING)

    @action
    def grant_first(self) -> None:
        """Serve client 1."""
        self.grant(1)

    @action
    def grant_other(self, c: Client) -> None:
        """Serve another client."""
        require(c != 1)
        self.grant(c)

    @action
    def enter(self, c: Client) -> None:
        """Enter the critical section."""
        self.move(c, Phase.GRANTED, Phase.INSIDE)

    @action
    def leave(self, c: Client) -> None:
        """Release the lock."""
        self.move(c, Phase.INSIDE, Phase.IDLE)
        self.is_free = True

    def first_waits(self) -> bool:
        """Return whether client 1 is waiting."""
        return self.phase[1] is Phase.WAITING

    @leads_to(whenever=first_waits)
    def first_enters(self) -> bool:
        """Client 1 enters whenever it waits."""
        return self.phase[1] is Phase.INSIDE
