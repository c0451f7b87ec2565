"""A model whose number of states grows quickly with its bound."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import Protocol, Range, action, invariant, shared


class Grid(Protocol):
    """Six independent counters, so that the levels first grow and then shrink."""

    top: int = 5
    a: Annotated[int, Range(0, "top")] = shared(0)
    b: Annotated[int, Range(0, "top")] = shared(0)
    c: Annotated[int, Range(0, "top")] = shared(0)
    d: Annotated[int, Range(0, "top")] = shared(0)
    e: Annotated[int, Range(0, "top")] = shared(0)
    f: Annotated[int, Range(0, "top")] = shared(0)

    @action
    def count(self, which: Annotated[int, Range(0, 5)]) -> None:
        self.a += int(which == 0)
        self.b += int(which == 1)
        self.c += int(which == 2)
        self.d += int(which == 3)
        self.e += int(which == 4)
        self.f += int(which == 5)

    @invariant
    def is_natural(self) -> bool:
        return self.a >= 0
