"""Loops over a set of several words share one body, and leaving it ends the loop over the words too."""

from typing import Annotated

from quorate.models.language import Protocol, Range, action, invariant, shared

from ...zoo.agreement import check

Member = Annotated[int, Range(0, 140)]


class Wide(Protocol):
    members: frozenset[Member] = shared(frozenset())
    count: Annotated[int, Range(0, 25)] = shared(0)

    @action
    def add(self, which: Annotated[int, Range(0, 4)]) -> None:
        self.members |= {(0, 62, 63, 126, 140)[which]}

    @action
    def count_pairs(self) -> None:
        self.count = sum(1 for low in self.members for high in self.members if low < high)

    @action
    def stop_at_one(self) -> None:
        self.count = 20 + self.has_large()

    def has_large(self) -> int:
        for member in self.members:
            if member > 62:
                return 1
        return 0

    @invariant
    def stops(self) -> bool:
        return self.count <= 21 and any(each > 62 for each in self.members) == (max(self.members, default=0) > 62)


def test_engines_agree_on_nested_loops_and_early_exits():
    assert check(Wide()).verdict == "holds"


Slot = Annotated[int, Range(0, 400)]


class Extremes(Protocol):
    slots: frozenset[Slot] = shared(frozenset())
    lowest: Slot = shared(0)
    highest: Slot = shared(0)

    @action
    def add(self, which: Annotated[int, Range(0, 6)]) -> None:
        self.slots |= {(0, 1, 16, 199, 200, 201, 400)[which]}
        self.lowest = min(self.slots)
        self.highest = max((each for each in self.slots if each != 200), default=7)

    @invariant
    def is_member(self) -> bool:
        return not self.slots or self.lowest in self.slots


def test_engines_agree_on_the_extremes_of_a_set_with_hundreds_of_values():
    assert check(Extremes()).distinct_states == 2**7
