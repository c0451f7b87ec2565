"""Bit-set representation of sets, with one bit per possible member."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from .reps import CELL_BITS, MAX_SET_BITS, CellRange, Rep, size_of


def bit_cells(bits: int) -> int:
    """Return the number of cells needed for `bits` bits."""
    return -(-bits // CELL_BITS)


def bit_ranges(bits: int) -> list[CellRange]:
    """Return the range of each cell of a bit set with `bits` bits."""
    return [(0, (1 << min(CELL_BITS, bits - at)) - 1) for at in range(0, bits, CELL_BITS)]


def iter_set_bits(cells: Sequence[int]) -> Iterator[int]:
    """Yield the indices of the set bits in ascending order."""
    for number, cell in enumerate(cells):
        while cell:
            low = cell & -cell
            yield number * CELL_BITS + low.bit_length() - 1
            cell ^= low


def make_bit_set(bits: Sequence[int], cells: int) -> list[int]:
    """Return a bit set of `cells` cells with the given bits set."""
    result = [0] * cells
    for bit in bits:
        result[bit // CELL_BITS] |= 1 << bit % CELL_BITS
    return result


@dataclass(frozen=True)
class BitSet(Rep):
    """A set. Bit `i % 63` of cell `i // 63` is set if the value with index `i` is a member."""

    item: Rep

    @cached_property
    def cells(self) -> int:
        return bit_cells(size_of(self.item))

    @cached_property
    def size(self) -> int | None:
        return None if self.item.size is None or self.item.size > MAX_SET_BITS else 1 << self.item.size

    @property
    def parts(self) -> tuple[Rep, ...]:
        return (self.item,)

    @cached_property
    def _widths(self) -> list[int]:
        return [hi.bit_length() for _, hi in self.cell_ranges()]

    def index(self, cells: Sequence[int]) -> int:
        index = 0
        for cell, width in zip(cells, self._widths, strict=True):
            index = index << width | cell
        return index

    def from_index(self, index: int) -> list[int]:
        cells: list[int] = []
        for width in reversed(self._widths):
            cells.insert(0, index & (1 << width) - 1)
            index >>= width
        return cells

    def flatten(self, value: Any) -> list[int]:
        return make_bit_set([self.item.index(self.item.flatten(member)) for member in value], self.cells)

    def unflatten(self, cells: Sequence[int]) -> Any:
        return frozenset([self.item.unflatten(self.item.from_index(bit)) for bit in iter_set_bits(cells)])

    def cell_ranges(self) -> list[CellRange]:
        return bit_ranges(size_of(self.item))

    def comparison_order(self) -> list[int]:
        # Sets compare as one integer, whose most significant cell is the last.
        return list(reversed(range(self.cells)))
