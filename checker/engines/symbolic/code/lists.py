"""Filters and searches over a list or a range of unbounded length.

Both describe positions by Skolem terms with axioms. The code for one item is encoded once, at a bound variable, so
that the Skolem terms inside it depend on the position. Other positions are then substituted for that variable.

- A filter is a fresh length, a rising function into the source, and its inverse. `any`, `all`, `min` and `max` go
  through the source instead.
- `next(...)`, or a loop that does nothing before it leaves, is a fresh position before which no iteration leaves. The
  body runs once, there.

Each evaluation of a filter has functions of its own. To show that two of them agree takes an induction over the list,
which Z3 does not do.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial
from typing import NamedTuple

import z3

from .... import ir
from ..formulas import order
from ..formulas import values as v
from ..formulas.algebra import as_array
from ..formulas.logic import Formula, conj, disj, forall, implies, neg
from ..formulas.renaming import with_term_for
from ..formulas.terms import INTEGER, make_fresh
from ..formulas.values import Value
from .frame import SymbolicFrame
from .scalars import apply_arithmetic


class Positions(NamedTuple):
    """The `item` at each value of `variable` from `lo` up to, but without, `hi`."""

    variable: z3.ArithRef
    lo: z3.ArithRef
    hi: z3.ArithRef
    item: Value
    length: Value

    def includes(self, position: z3.ArithRef) -> Formula:
        """Encode that there is an item at a position."""
        return conj(position >= self.lo, position < self.hi)

    def at(self, position: z3.ArithRef, value: Value) -> Value:
        """Return a value that depends on `variable` for one position."""
        return with_term_for(value, self.variable, position)

    def each(self, condition: Formula = True) -> v.GuardedItem:
        """Return the items that satisfy a condition on `variable`."""
        return v.GuardedItem(conj(self.includes(self.variable), condition), self.item, (self.variable,))


def positions_of(source: Value) -> Positions | None:
    """Return the positions of an unbounded list or range, and None for any other collection.

    The positions of a range are its numbers. An offset in every index would leave the solver without a trigger.
    """
    variable = make_fresh(INTEGER, "index")
    match source:
        case v.SymArray(length, at):
            return Positions(variable, z3.IntVal(0), v.to_term(length, INTEGER), at(variable), length)
        case v.SymRange(lo, hi) if not (order.is_ordered(lo) or order.is_ordered(hi)):
            return Positions(variable, v.to_term(lo), v.to_term(hi), variable, as_array(source).length)
    return None


def map_items(positions: Positions, item: Value) -> v.SymArray:
    """Return the list of `item`, which depends on the position, at all positions."""
    start = v.constant(0) if positions.lo.eq(z3.IntVal(0)) else positions.lo

    def at(index: Value) -> Value:
        return positions.at(v.to_term(apply_arithmetic(ir.ArithmeticOp.ADD, start, index), INTEGER), item)

    return v.SymArray(positions.length, at, partial(_kept_items, positions, True, item))


def filter_items(f: SymbolicFrame, positions: Positions, is_kept: Formula, item: Value) -> v.SymArray:
    """Return the list of `item` at the positions where `is_kept` holds.

    `origin` maps each index of the result to its position, in rising order. `rank` is its inverse, and ensures that no
    kept item is missing.
    """
    size = f.skolem("size", [positions.variable])
    sorts = [variable.sort() for variable in f.variables]
    origin = partial(z3.FreshFunction(*sorts, INTEGER, INTEGER), *f.variables)
    rank = partial(z3.FreshFunction(*sorts, INTEGER, INTEGER), *f.variables)
    i = make_fresh(INTEGER, "index")
    j = make_fresh(INTEGER, "index")
    position = positions.variable

    f.define(conj(size >= 0, disj(size == 0, positions.lo + size <= positions.hi)))
    has_source = conj(origin(j) >= positions.lo + j, origin(j) < positions.hi, positions.at(origin(j), is_kept))
    f.define(forall([j], implies(conj(j >= 0, j < size), conj(has_source, rank(origin(j)) == j))))
    f.define(forall([i, j], implies(conj(i >= 0, i < j, j < size), origin(i) < origin(j))))
    is_listed = conj(rank(position) >= 0, rank(position) < size, origin(rank(position)) == position)
    f.define(forall([position], implies(positions.each(is_kept).guard, is_listed)))

    def at(index: Value) -> Value:
        return positions.at(origin(v.to_term(index, INTEGER)), item)

    return v.SymArray(size, at, partial(_kept_items, positions, is_kept, item))


def _kept_items(positions: Positions, is_kept: Formula, item: Value) -> Iterator[v.GuardedItem]:
    """Yield the items of a comprehension by their positions in its source, which needs no axiom."""
    position = make_fresh(INTEGER, "index")
    guard = conj(positions.includes(position), positions.at(position, is_kept))
    yield v.GuardedItem(guard, positions.at(position, item), (position,), key=position)


class Search(NamedTuple):
    """A search that ends at the position `last`. If no item ends it, that is not one of the `positions`."""

    positions: Positions
    last: z3.ArithRef

    @staticmethod
    def start(f: SymbolicFrame, positions: Positions) -> Search:
        """Return a search whose end is still to be defined."""
        return Search(positions, f.skolem("last", [positions.variable]))

    @property
    def visited(self) -> v.GuardedItem:
        """The items that the search looks at."""
        return self.positions.each(self.positions.variable <= self.last)

    def define(self, f: SymbolicFrame, ends: Formula) -> None:
        """State that the search stops at the first position where `ends` holds."""
        positions = self.positions
        f.define(self.last >= positions.lo)
        f.define(implies(positions.includes(self.last), positions.at(self.last, ends)))
        is_passed = positions.each(positions.variable < self.last).guard
        f.define(forall([positions.variable], implies(is_passed, neg(ends))))
