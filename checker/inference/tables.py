"""Evaluate terms on many states at once.

A table has a row for each binding of some quantifiers in each state. A column holds small codes for the values of a
term, so a term is computed once for each distinct combination of its parts.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from functools import lru_cache
from typing import Any, NamedTuple

import numpy as np
from numpy.typing import NDArray

from ...models.language import Protocol
from ..engines.symbolic.deadline import Cost, spend
from .terms import SELF, Clause, Loop, Namespace, Term

Codes = NDArray[np.intp]

DENSE_KEYS = 1 << 18
"""Up to this many combinations, a lookup table finds the distinct ones faster than sorting."""


class Column(NamedTuple):
    """The value of a term in each row, as an index into `values`."""

    codes: Codes
    values: list[Any]


class Table:
    """The bindings of a list of quantifiers. Each row extends the row `origin[row]` of the parent table."""

    def __init__(self, names: Namespace, variable: Term, column: Column, parent: Table | None, origin: Codes) -> None:
        self.names = names
        self.variable = variable
        self.parent = parent
        self.origin = origin
        self._columns = {variable: column}
        self._truths: dict[Term, list[int]] = {}
        self._children: dict[Loop, Table] = {}

    @staticmethod
    def of(names: Namespace, states: Sequence[Protocol]) -> Table:
        """Return the table with one row for each state."""
        rows = np.arange(len(states))
        return Table(names, SELF, Column(rows, list(states)), None, rows)

    def counterexample(self, clause: Clause) -> dict[Term, Any] | None:
        """Return values of the variables that make a clause false, or None if it holds in all states."""
        table = self._under(clause.loops)
        open_ = (1 << len(table.origin)) - 1
        for atom, truth in clause.literals:
            open_ &= table._rows_where(atom, not truth)
            if not open_:
                break
        return table._binding(open_.bit_length() - 1) if open_ else None

    def balance(self, loops: Sequence[Loop], atom: Term) -> int:
        """Return the number of bindings for which an atom is true, less the number for which it is false."""
        table = self._under(loops)
        return table._rows_where(atom, True).bit_count() - table._rows_where(atom, False).bit_count()

    def _under(self, loops: Sequence[Loop]) -> Table:
        table = self
        for loop in loops:
            table = table._extended(loop)
        return table

    def _binding(self, row: int) -> dict[Term, Any]:
        codes, values = self._columns[self.variable]
        outer = self.parent._binding(self.origin[row]) if self.parent else {}
        return {**outer, self.variable: values[codes[row]]}

    def _rows_where(self, atom: Term, truth: bool) -> int:
        """Return the rows in which an atom is defined and has a truth value, as a bit mask."""
        if atom not in self._truths:
            codes, values = self._compute(atom)
            masks = (np.array([value is wanted for value in values], bool)[codes] for wanted in (False, True))
            self._truths[atom] = [
                int.from_bytes(np.packbits(mask, bitorder="little").tobytes(), "little") for mask in masks
            ]
        return self._truths[atom][truth]

    def _extended(self, loop: Loop) -> Table:
        if loop not in self._children:
            codes, sources = self._column(loop.source)
            members = [ordered(source) for source in sources]
            flat = _encode([member for collection in members for member in collection])
            sizes = np.array(list(map(len, members)), np.intp)
            counts = sizes[codes]
            origin = np.repeat(np.arange(len(codes)), counts)
            shift = (np.cumsum(sizes) - sizes)[codes] - (np.cumsum(counts) - counts)
            column = Column(flat.codes[np.arange(len(origin)) + shift[origin]], flat.values)
            self._children[loop] = Table(self.names, loop.variable, column, self, origin)
        return self._children[loop]

    def _column(self, term: Term) -> Column:
        if term not in self._columns:
            self._columns[term] = self._compute(term)
        return self._columns[term]

    def _compute(self, term: Term) -> Column:
        if term in self._columns:
            return self._columns[term]
        if self.parent and self.variable.text not in term.variables:
            codes, values = self.parent._column(term)
            return Column(codes[self.origin], values)
        parts = [self._column(part) for part in term.parts]
        keys, size = parts[0].codes, len(parts[0].values)
        for part in parts[1:]:
            if size > DENSE_KEYS:
                keys, rows = _distinct(keys, size)
                size = len(rows)
            keys, size = keys * len(part.values) + part.codes, size * len(part.values)
        keys, rows = _distinct(keys, size)
        arguments = [list(map(part.values.__getitem__, part.codes[rows].tolist())) for part in parts]
        spend(Cost.TABLE_CELL * len(keys) + Cost.EVALUATION * len(rows))
        function = self.names.function(term)
        try:
            results = list(map(function, *arguments, strict=False))
        except Exception:
            results = [attempt(function, row) for row in zip(*arguments, strict=True)]
        codes, values = _encode(results)
        return Column(codes[keys], values)


def attempt(function: Callable[..., Any], arguments: Iterable[Any]) -> Any:
    """Return the result of model code, or None if it raises. The solver rejects a clause that depends on that."""
    try:
        return function(*arguments)
    except Exception:
        return None


def ordered(collection: Any) -> list[Any]:
    """Return the members of a collection, or none for None, in an order that does not depend on hashing."""
    if isinstance(collection, set | frozenset):
        return sorted(collection, key=_sort_key)
    return [] if collection is None else list(collection)


_sort_key = lru_cache(1 << 14, typed=True)(repr)


def _distinct(keys: Codes, size: int) -> tuple[Codes, Codes]:
    """Number the distinct keys, which are below `size`. Return each row's number and a row for each number."""
    if size > DENSE_KEYS:
        _, rows, numbers = np.unique(keys, return_index=True, return_inverse=True)
        return numbers, rows
    last = np.full(size, -1)
    last[keys] = np.arange(len(keys))
    present = last >= 0
    return (np.cumsum(present) - 1)[keys], last[present]


def _encode(values: list[Any]) -> Column:
    try:
        numbers = {value: number for number, value in enumerate(dict.fromkeys(values))}
    except TypeError:  # mutable collections
        return Column(np.arange(len(values)), values)
    return Column(np.fromiter(map(numbers.__getitem__, values), np.intp, len(values)), list(numbers))
