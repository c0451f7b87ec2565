"""Consecutive numbers for values."""

from __future__ import annotations

from collections.abc import Hashable
from typing import TypeVar

H = TypeVar("H", bound=Hashable)


class Numbering(dict[H, int]):
    """A dict that gives each new key the next number. `listed` has the keys in that order."""

    def __init__(self) -> None:
        self.listed: list[H] = []

    def __missing__(self, value: H) -> int:
        number = self[value] = len(self.listed)
        self.listed.append(value)
        return number
