"""Consecutive numbers for values, and tables and sets of them."""

from __future__ import annotations

from collections.abc import Callable, Hashable


class Numbering[H: Hashable](dict[H, int]):
    """A dict that gives each new key the next number. `listed` has the keys in that order."""

    def __init__(self) -> None:
        self.listed: list[H] = []

    def __missing__(self, value: H) -> int:
        number = self[value] = len(self.listed)
        self.listed.append(value)
        return number


class Lazy[H: Hashable, T](dict[H, T]):
    """A dict that computes a missing value from its key."""

    def __init__(self, compute: Callable[[H], T]) -> None:
        self._compute = compute

    def __missing__(self, key: H) -> T:
        value = self[key] = self._compute(key)
        return value


def list_bits(mask: int) -> list[int]:
    """Return the numbers in a bit set, highest first."""
    numbers = []
    while mask:
        numbers.append(number := mask.bit_length() - 1)
        mask ^= 1 << number
    return numbers
