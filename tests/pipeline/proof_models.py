"""Small models for the tests of a proof's scope and outcome."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Cluster,
    Crash,
    Faults,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    default_proof,
    durable,
    ghost,
    history,
    invariant,
    lemma,
    proof_of,
    require,
    shared,
    volatile,
)

__all__ = ["Careless", "Forgetful", "Late"]

Token = Annotated[int, Range(0, "leases")]


class Store(Process):
    granted: Token = durable(0)
    seen: Token = durable(0)
    written: Token = durable(0)

    @action
    def grant(self) -> None:
        self.granted += 1

    @action
    def show(self) -> None:
        self.seen = self.granted

    @action
    def write(self) -> None:
        self.written = self.seen


class Forgetful(Store):
    granted: Token = volatile(0)


class Late(Store):
    """Wrong only once there is a third lease."""

    def show(self) -> None:
        self.seen = 3 if self.granted == 2 else self.granted


class Fencing(Protocol):
    stores: Cluster[Store] = cluster(1)
    leases: int = 1
    crashes: int = 0
    faults: Faults = (Crash(times="crashes"),)

    @invariant
    def had_a_lease(self) -> bool:
        return all(s.written <= s.granted for s in self.stores)

    @invariant
    def natural(self) -> bool:
        return all(s.granted >= 0 for s in self.stores)


@default_proof("had_a_lease", unbounded=["leases"])
class Declared(Fencing):
    pass


@proof_of("had_a_lease")
class Leases(Declared):
    highest: Token = ghost(0)

    @history
    def remember(self, before: Declared) -> None:
        self.highest = max(s.granted for s in self.stores)

    @lemma
    def sees_granted_tokens(self) -> bool:
        """A store has seen only granted tokens."""
        return all(s.seen <= s.granted <= self.highest for s in self.stores)


class Careless(Store):
    """Correct, but it breaks the lemma: it sees a token early, and checks when it writes."""

    def show(self) -> None:
        self.seen = self.granted + 1

    def write(self) -> None:
        require(self.seen <= self.granted)
        self.written = self.seen


class Counted(Protocol):
    """The invariant counts a set, so only `rounds` can be lifted."""

    slots: int = 1
    rounds: int = 1
    used: frozenset[Annotated[int, Range(0, "slots")]] = shared(frozenset())
    round: Annotated[int, Range(0, "rounds")] = shared(0)

    @action
    def use(self, slot: Annotated[int, Range(0, "slots")]) -> None:
        self.used = frozenset({slot})
        self.round += 1

    @invariant
    def few(self) -> bool:
        return sum(self.used) <= self.slots


class Crowded(Counted):
    """True with the given slots, false with more."""

    def few(self) -> bool:
        return sum(self.used) <= 1
