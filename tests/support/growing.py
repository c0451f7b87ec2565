"""A model with a temporal predicate that only the reference engine can evaluate."""

from typing import Annotated

from quorate.models.language import Protocol, Range, WeakFairness, action, eventually, require, shared


class Growing(Protocol):
    level: Annotated[int, Range(0, 2)] = shared(0)
    fairness = (WeakFairness("grow"),)

    @action
    def grow(self) -> None:
        require(self.level < 2)
        self.level += 1

    @eventually
    def is_huge(self) -> bool:
        large = self.level * 1_099_511_627_776
        return large * large > 1_099_511_627_776 * large
