"""A model that explains its violation."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import Protocol, Range, action, explanation, invariant, shared

Seat = Annotated[int, Range(0, 2)]


@explanation("seat {seat} is taken")
def is_free(taken: frozenset[Seat], seat: Seat) -> bool:
    return seat not in taken


class Seats(Protocol):
    taken: frozenset[Seat] = shared(frozenset())
    owners: dict[Seat, bool] = shared({})
    queue: tuple[Seat, Seat] = shared((0, 0))

    @action
    def take(self) -> None:
        seat = len(self.taken)
        self.taken |= {seat}
        self.owners[seat] = True
        if seat == 1:
            del self.owners[0]
        self.queue = (0, seat)

    @invariant
    @explanation("{b} follows {a} among {self.taken}")
    def apart(self) -> bool:
        return all(a + 1 != b for a in self.taken for b in self.taken)

    @invariant
    @explanation("{seat} is too high", "{len(self.taken)} seats are too many")
    def in_two_ways(self) -> bool:
        if len(self.taken) > 1:
            return False
        return all(seat < 2 for seat in self.taken)

    @invariant
    def by_helper(self) -> bool:
        return is_free(self.taken, 1)

    @invariant
    @explanation("{misspelt}")
    def mistaken(self) -> bool:
        return len(self.taken) < 2
