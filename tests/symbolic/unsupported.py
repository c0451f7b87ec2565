"""Properties that the symbolic engine cannot encode."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Bag,
    Map,
    Network,
    Protocol,
    Range,
    Symbol,
    action,
    every,
    invariant,
    message,
    quorum,
    require,
    shared,
)

Number = Annotated[int, Range(0, "top")]


class Member(Symbol, size="members"):
    pass


@message
class Word:
    pass


class UnsupportedConstructs(Protocol):
    """Every property but the last uses an unsupported construct."""

    top: int = 1
    members: int = 3
    n: Number = shared(0)
    k: Number = shared(0)
    numbers: frozenset[Number] = shared(frozenset())
    friends: frozenset[Member] = shared(frozenset())
    votes: Map[Member, Number] = shared(every(0))
    network: Network = Bag(capacity=1)

    @action
    def greet(self, m: Member, n: Number) -> None:
        """Add a friend, under a guard that cannot be encoded for a group of any size."""
        require(len(self.friends) < self.members)
        self.friends |= {m}
        self.numbers |= {n}

    @quorum
    def is_enough(self, some: frozenset[Member]) -> bool:
        return 2 * len(some) > self.members

    @invariant
    def counts(self) -> bool:
        return len(self.numbers) <= self.n + 9

    @invariant
    def sorts(self) -> bool:
        return tuple(sorted(self.numbers)) != (1, 0)

    @invariant
    def calculates(self) -> bool:
        return self.n + self.k < 9

    @invariant
    def asks_how_many(self) -> bool:
        return self.members > 0

    @invariant
    def picks(self) -> bool:
        return Member.nth(0) not in self.friends or self.n >= 0

    @invariant
    def sums(self) -> bool:
        return sum(self.votes.values()) < 9

    @invariant
    def counts_values(self) -> bool:
        return len(self.votes.values()) > 0

    @invariant
    def befriends(self) -> bool:
        """A tautology, provable for any size."""
        return self.is_enough(self.friends) or not self.is_enough(self.friends)
