"""Effect of an orbit permutation on scalars and value indices.

In generated code the permutation is an array `p` that maps member `i` to `p[i]`.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property

from .....models.language import Ref
from ....core.symmetry.orbits import Orbit
from ...layout.bitsets import BitSet
from ...layout.reps import ArrayRep, MapRep, OptionalRep, ProductRep, Rep, Scalar, UnionRep
from ..errors import NotNative
from ..kernel.cells import Cell, add, compare, load, logical_and, select
from ..kernel.context import Context


@dataclass(frozen=True)
class Summand:
    """The term `values[p[member]]` of a permuted index."""

    member: int
    values: tuple[int, ...]

    def scaled(self, weight: int) -> Summand:
        """Return the term multiplied by `weight`."""
        return Summand(self.member, tuple(weight * value for value in self.values))

    @property
    def now(self) -> int:
        """Value of the term under the identity permutation."""
        return self.values[self.member]


PermutedIndex = tuple[int, tuple[Summand, ...]]
"""A permuted index: a constant plus per-member terms."""


class OrbitPermutation:
    """A symbolic permutation of an orbit whose `count` members are numbered from `first`."""

    def __init__(self, context: Context, orbit: Orbit, number: int = 0) -> None:
        self.number = number
        self.context = context
        self.orbit = orbit
        self.count = len(orbit.members)
        one = orbit.members[0]
        self.first = context.system.number(one) if isinstance(one, Ref) else 0
        self._names: dict[Rep, bool] = {}

    @cached_property
    def cluster(self) -> str:
        """The permuted cluster, or "" for an orbit of symbols."""
        return self.orbit.name if isinstance(self.orbit.name, str) else ""

    def is_member(self, number: int) -> bool:
        """Return whether a process belongs to the orbit."""
        return bool(self.cluster) and 0 <= number - self.first < self.count

    def covers(self, scalar: Scalar) -> bool:
        """Return whether a scalar can hold a member of the orbit."""
        if scalar.kind == "identity":
            lo, hi = scalar.cell_ranges()[0]
            return bool(self.cluster) and lo < self.first + self.count and self.first <= hi
        return scalar.kind == "symbol" and scalar.of is self.orbit.name

    def names(self, rep: Rep) -> bool:
        """Return whether a value can refer to a member of the orbit."""
        if rep not in self._names:
            self._names[rep] = self.covers(rep) if isinstance(rep, Scalar) else any(map(self.names, rep.parts))
        return self._names[rep]

    def is_keyed_by_members(self, table: MapRep) -> bool:
        """Return whether a map's keys are exactly the orbit's members."""
        key = table.key
        return isinstance(key, Scalar) and self.covers(key) and len(table.keys) == key.size == self.count

    def renamed(self, cell: Cell, lo: int, hi: int) -> Cell:
        """Build the image of a scalar in `lo..hi`. The expression `cell` may be duplicated."""
        last = self.first + self.count - 1
        new = add(load("p", add(cell, -self.first)), self.first)
        if self.first <= lo and hi <= last:
            return new
        return select(logical_and(compare(self.first, "<=", cell), compare(cell, "<=", last)), new, cell)

    def sum_of(self, terms: Sequence[Summand]) -> Cell:
        """Build the sum of the terms."""
        total: Cell = 0
        for term in terms:
            total = add(total, self.context.lookup(term.values, load("p", term.member)))
        return total

    def index(self, rep: Rep, index: int) -> PermutedIndex:
        """Return a value's permuted index. Raise `NotNative` if it is not a sum of per-member terms."""
        if not self.names(rep):
            return index, ()
        match rep:
            case Scalar():
                return self._member(rep, index)
            case OptionalRep(item=item):
                return (0, ()) if index == 0 else add_indices([(1, ()), self.index(item, index - 1)])
            case UnionRep():
                number = rep.holder(index)
                return add_indices(
                    [(rep.first(number), ()), self.index(rep.records[number], index - rep.first(number))]
                )
            case ProductRep(items=items):
                return self._digits(items, index)
            case ArrayRep(item=item):
                return self._sequence(rep, item, index)
            case MapRep(keys=keys, value=value) if not self.names(rep.key):
                return self._digits([value] * len(keys), index)
            case MapRep(value=value) if self.is_keyed_by_members(rep) and not self.names(value):
                return self._rows(value.size or 1, index)
            case BitSet(item=item) if rep.cells == 1:
                return add_indices(
                    [_power(self.index(item, bit)) for bit in range(index.bit_length()) if index >> bit & 1]
                )
        raise NotNative("symmetry reduction does not support a set of Maps with symmetric keys and values")

    def _member(self, scalar: Scalar, index: int) -> PermutedIndex:
        lo = scalar.cell_ranges()[0][0]
        member = index + lo - self.first
        if not 0 <= member < self.count:
            return index, ()
        return self.first - lo, (Summand(member, tuple(range(self.count))),)

    def _digits(self, items: Sequence[Rep], index: int) -> PermutedIndex:
        result: list[PermutedIndex] = []
        weight = 1
        for item in reversed(items):
            index, digit = divmod(index, item.size or 1)
            constant, terms = self.index(item, digit)
            result.insert(0, (constant * weight, tuple(term.scaled(weight) for term in terms)))
            weight *= item.size or 1
        return add_indices(result)

    def _rows(self, size: int, index: int) -> PermutedIndex:
        """Return the permuted index of a map keyed by member, whose values only change position."""
        terms = []
        for member in reversed(range(self.count)):
            index, digit = divmod(index, size)
            terms.append(Summand(member, tuple(digit * size ** (self.count - 1 - new) for new in range(self.count))))
        return 0, tuple(terms)

    def _sequence(self, rep: ArrayRep, item: Rep, index: int) -> PermutedIndex:
        length, shorter = 0, 0
        while index >= shorter + (item.size or 0) ** length:
            shorter += (item.size or 0) ** length
            length += 1
        return add_indices([(shorter, ()), self._digits([item] * length, index - shorter)])


def add_indices(parts: Sequence[PermutedIndex]) -> PermutedIndex:
    """Add permuted indices."""
    return sum(constant for constant, _ in parts), tuple(term for _, terms in parts for term in terms)


def _power(index: PermutedIndex) -> PermutedIndex:
    """Return `2 ** index` as a permuted index."""
    constant, terms = index
    if not terms:
        return 1 << constant, ()
    if len(terms) > 1:
        raise NotNative("symmetry reduction does not support nested sets whose items contain several symmetric values")
    return 0, (Summand(terms[0].member, tuple(1 << constant + value for value in terms[0].values)),)
