"""Loop-free queries on bit sets.

A predicate that depends only on the member is evaluated for every possible member at compile time. The results form a
mask, so an existential query becomes a bitwise AND.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass

from ...layout.bitsets import BitSet, make_bit_set
from ...layout.reps import CELL_BITS, enumerate_values
from ..kernel.cells import Cell, bit_and, bit_or, compare, has_bit, logical_and, logical_or, multiply, select
from ..kernel.frame import InlineFrame
from ..kernel.values import Flat

MAX_MASK_BITS = 512
"""Maximum size of a bit set whose members are enumerated at compile time."""

MAX_NESTED_MEMBERS = 8192
"""The same for the product of sizes, if a condition enumerates a set itself. The outer one then becomes a loop."""

MAX_DYNAMIC_CONDITIONS = 8
"""Maximum number of distinct conditions left to evaluate at run time."""

MAX_CHAIN = 16
"""Maximum number of values that are tested one after another. Python cannot parse deeply nested expressions."""


@dataclass(frozen=True)
class FilteredSet:
    """A bit set with a filter condition for each possible member."""

    cells: tuple[Cell, ...]
    tests: tuple[Cell, ...]

    def _some(self, among: Collection[int]) -> Cell:
        """Build a test that some member with an index in `among` passes the filter."""
        result: list[Cell] = []
        for test in dict.fromkeys(self.tests):
            masks = make_bit_set([index for index in among if self.tests[index] == test], len(self.cells))
            present = [compare(bit_and(c, mask), "!=", 0) for c, mask in zip(self.cells, masks, strict=True) if mask]
            result.append(logical_and(logical_or(*present), test))
        return logical_or(*result)

    def greatest(self, values: Sequence[int], least: bool, otherwise: Cell) -> Cell:
        """Build the maximum (or minimum) of `values` over the members that pass the filter."""
        positions = iter(values)
        to = [next(positions) if test != 0 else None for test in self.tests]

        def choose(candidates: Sequence[int], fallback: Cell) -> Cell:
            if len(candidates) > MAX_CHAIN:
                middle = len(candidates) // 2
                worse, better = candidates[:middle], candidates[middle:]
                has_better = self._some([index for index, value in enumerate(to) if value in better])
                return select(has_better, choose(better[1:], better[0]), choose(worse, fallback))
            for value in candidates:
                fallback = select(self._some(_indices_of(to, value)), value, fallback)
            return fallback

        return choose(sorted({v for v in to if v is not None}, reverse=least), otherwise)

    def any(self) -> Cell:
        """Build a test that some member passes the filter."""
        return self._some(range(len(self.tests)))

    def mapped(self, rep: BitSet, target: Sequence[int]) -> Flat:
        """Build the image of the filtered set. `target` lists the new index of each candidate member."""
        positions = iter(target)
        to = [next(positions) if test != 0 else -1 for test in self.tests]
        if all(position in (index, -1) for index, position in enumerate(to)) and rep.cells == len(self.cells):
            return Flat(rep, self._filtered_cells())
        cells: list[Cell] = [0] * rep.cells
        for position in sorted(set(to) - {-1}):
            result = self._some(_indices_of(to, position))
            number, bit = divmod(position, CELL_BITS)
            cells[number] = bit_or(cells[number], multiply(result, 1 << bit))
        return Flat(rep, tuple(cells))

    def _filtered_cells(self) -> tuple[Cell, ...]:
        """Build the cells of the filtered set."""
        masks = make_bit_set(_indices_of(self.tests, 1), len(self.cells))
        cells = [bit_and(cell, mask) for cell, mask in zip(self.cells, masks, strict=True)]
        for index, test in enumerate(self.tests):
            if not isinstance(test, int):
                number, bit = divmod(index, CELL_BITS)
                present = logical_and(has_bit(self.cells[number], bit), test)
                cells[number] = bit_or(cells[number], multiply(present, 1 << bit))
        return tuple(cells)


def _indices_of(items: Sequence[object], wanted: object) -> list[int]:
    return [position for position, item in enumerate(items) if item == wanted]


def try_filter(f: InlineFrame, whole: Flat, condition: Callable[[Flat], Cell]) -> FilteredSet | None:
    """Lower a condition for every possible member of a set. Return None if a loop is preferable."""
    rep = whole.rep
    assert isinstance(rep, BitSet)
    size = rep.item.size or 0
    outer = f.kernel.enumerated
    if size > MAX_MASK_BITS or outer * size > MAX_NESTED_MEMBERS:
        return None
    f.kernel.enumerated *= size
    try:
        return _filter_each(f, whole, rep, condition)
    finally:
        f.kernel.enumerated = outer


def _filter_each(f: InlineFrame, whole: Flat, rep: BitSet, condition: Callable[[Flat], Cell]) -> FilteredSet | None:
    cells = [f.writer.let(cell) for cell in whole.cells]
    possible = [f.writer.possible(cell) for cell in cells]
    tests: list[Cell] = []
    unknown: set[Cell] = set()
    for index, member in enumerate(enumerate_values(rep.item)):
        if not possible[index // CELL_BITS] >> index % CELL_BITS & 1:
            tests.append(0)
            continue
        with f.detached_block() as block:
            tests.append(condition(Flat(rep.item, member)))
        if not isinstance(tests[-1], int):
            unknown.add(tests[-1])
        if block.items or len(unknown) > MAX_DYNAMIC_CONDITIONS:
            return None
    return FilteredSet(tuple(cells), tuple(tests))
