"""Reading a dict display or comprehension, which may lack some keys of its type."""

from __future__ import annotations

from collections.abc import Callable

from .... import ir
from ...layout.bitsets import bit_cells
from ...layout.reps import MapRep
from ..errors import NotNative
from ..kernel.cells import Cell, compare, eq, load, logical_and, maximum
from ..kernel.frame import InlineFrame
from ..kernel.values import Flat, LazyEntries, LazySequence, PutEntries, Value
from .access import assign, make_temporary, select_element
from .bits import test_bit
from .coerce import key_position, materialise, put_entries
from .loops import constant_sequence, key_count
from .types import local_rep


def make_entries(
    f: InlineFrame, type_: ir.Type, put: PutEntries, compute: Callable[[], Value] | None = None
) -> LazyEntries:
    """Return lazy entries. By default, computing them stores them in a temporary map."""

    def store() -> Value:
        return PartialMap(f, entries).entries()

    def list_keys() -> LazySequence:
        stored = PartialMap(f, entries)
        return stored.each(stored.key)

    entries = LazyEntries(type_, put, compute or store, list_keys)
    return entries


class PartialMap:
    """Entries that are stored in a temporary map, with the bit set of their keys."""

    def __init__(self, f: InlineFrame, entries: LazyEntries) -> None:
        rep = local_rep(f.context, entries.type)
        if not isinstance(rep, MapRep):
            raise NotNative("the entries of a map have no fixed number of bits", f.place)
        self._f, self._type, self.rep = f, entries.type, rep
        self._table = make_temporary(f, rep)
        self._given = put_entries(f, entries, self._table)

    def entries(self) -> LazyEntries:
        """Return the entries, which need no further evaluation."""
        return LazyEntries(self._type, self._put, self.entries, lambda: self.each(self.key))

    def _put(self, entry: Callable[[Value, Value], None]) -> None:
        for position in range(len(self.rep.keys)):
            with self._f.writer.nest(f"if {self.has(position)}:"):
                entry(self.key(position), self.value(position))

    def equals(self, other: PartialMap) -> Cell:
        """Build a test that a map of the same type has the same entries. The cells of a missing one are zero."""
        pairs = zip((*self._given, *self._table.cells), (*other._given, *other._table.cells), strict=True)
        return logical_and(*(eq(ours, theirs) for ours, theirs in pairs))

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


class MapVariable(PartialMap):
    """A map that may lack keys, and that several statements or branches assign."""

    def __init__(self, f: InlineFrame, type_: ir.Type) -> None:
        rep = local_rep(f.context, type_)
        if not isinstance(rep, MapRep):
            raise NotNative("the entries of a map have no fixed number of bits", f.place)
        self._f, self._type, self.rep = f, type_, rep
        self._table = Flat(rep, tuple(f.writer.fresh("x") for _ in range(rep.cells)))
        self._given = [f.writer.fresh("x") for _ in range(bit_cells(len(rep.keys)))]
        f.kernel.mutable.update(map(str, (*self._table.cells, *self._given)))

    def store(self, f: InlineFrame, value: Value) -> None:
        """Replace the entries by those of a value, which may read the old ones."""
        if not isinstance(value, LazyEntries):
            value = _all_entries(f, materialise(f, value, self.rep), self._type)
        new = PartialMap(f, make_entries(f, self._type, value.put))
        assign(f, self._table, new._table)
        for name, cell in zip(self._given, new._given, strict=True):
            f.writer.set(name, cell)

    def read(self) -> LazyEntries:
        """Return the current entries. Computing them makes a copy that later assignments leave alone."""
        return make_entries(self._f, self._type, self._put)


def _all_entries(f: InlineFrame, table: Flat, type_: ir.Type) -> LazyEntries:
    rep = table.rep
    assert isinstance(rep, MapRep)
    count = key_count(f, table)

    def put(entry: Callable[[Value, Value], None]) -> None:
        keys = constant_sequence(f, rep.key, rep.keys)
        for position in range(count):
            entry(keys.get(position), select_element(f, table, 0, rep.value, count, position))

    return make_entries(f, type_, put)
