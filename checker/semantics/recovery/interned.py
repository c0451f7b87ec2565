"""The numbering of values during recovery."""

from __future__ import annotations

from collections.abc import Hashable


class Interned[T: Hashable](dict[T, int]):
    """A numbering of values in the order of their first use."""

    def __init__(self) -> None:
        self.value: list[T] = []

    def __missing__(self, value: T) -> int:
        self[value] = len(self.value)
        self.value.append(value)
        return self[value]
