"""A counter with a design rule."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import Protocol, Range, action, design_rule, invariant, shared


class Counter(Protocol):
    most: int = 3
    count: Annotated[int, Range(0, "most")] = shared(0)

    @action
    def add(self) -> None:
        self.count += 1

    @design_rule
    @invariant
    def stays_low(self) -> bool:
        return self.count < 2

    @invariant
    def is_natural(self) -> bool:
        return self.count >= 0
