"""Reading a dict display or comprehension, which may lack some keys of its type."""

from __future__ import annotations

from collections.abc import Callable

from ...layout.reps import MapRep
from ..errors import NotNative
from ..kernel.cells import Cell, compare, load, logical_and, maximum
from ..kernel.frame import InlineFrame
from ..kernel.values import LazyEntries, LazySequence, Value
from .access import make_temporary, select_element
from .bits import test_bit
from .coerce import key_position, put_entries
from .loops import constant_sequence
from .types import local_rep


class PartialMap:
    """Entries that are stored in a temporary map, with the bit set of their keys."""

    def __init__(self, f: InlineFrame, entries: LazyEntries) -> None:
        rep = local_rep(f.context, entries.type)
        if not isinstance(rep, MapRep):
            raise NotNative("the entries of a map have no fixed number of bits", f.place)
        self._f, self.rep = f, rep
        self._table = make_temporary(f, rep)
        self._given = put_entries(f, entries, self._table)

    def has(self, position: Cell) -> Cell:
        """Build a test that there is an entry at a valid position."""
        return test_bit(self._f.writer, self._given, position)

    def find(self, key: Value) -> tuple[Cell, Cell]:
        """Build a test that a key has an entry, and its position if so."""
        position = self._f.writer.let(key_position(self._f, self.rep, key))
        valid = self._f.writer.let(maximum(position, 0))
        return logical_and(compare(0, "<=", position), self.has(valid)), valid

    def key(self, position: Cell) -> Value:
        """Return the key at a position."""
        return constant_sequence(self._f, self.rep.key, self.rep.keys).get(position)

    def value(self, position: Cell) -> Value:
        """Return the value at a position."""
        return select_element(self._f, self._table, 0, self.rep.value, len(self.rep.keys), position)

    def each(self, get: Callable[[Cell], Value]) -> LazySequence:
        """Return the results of `get` for the positions that have an entry."""
        writer, most = self._f.writer, len(self.rep.keys)
        positions, position, count = writer.fresh("p"), writer.fresh("i"), writer.variable(0)
        writer.emit(f"{positions} = cells({max(1, most)})")
        with writer.nest(f"for {position} in range({most}):"):
            writer.emit(f"{positions}[{position}] = 0")  # An unrolled loop may read past the end.
            writer.emit(f"{positions}[{count}] = {position}")
            writer.set(count, self.has(position), "+")
        return LazySequence(count, most, lambda number: get(writer.let(load(positions, number))))
