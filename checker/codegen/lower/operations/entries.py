"""Reading a dict display or comprehension, which may lack some keys of its type."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

from .... import ir
from ...layout.bitsets import bit_cells
from ...layout.reps import MapRep
from ...layout.slots import SlotRep
from ..errors import NotNative
from ..kernel.cells import Cell, compare, eq, load, logical_and, maximum
from ..kernel.frame import InlineFrame
from ..kernel.values import Flat, LazyEntries, LazySequence, PutEntries, Value
from .access import allocate_variable, assign, make_temporary, select_element
from .bits import test_bit
from .coerce import key_position, materialise, put_entries
from .loops import constant_sequence, key_count
from .members import new_slots, read_slot
from .slots import Slots, equal_slots
from .types import local_rep, rep_of, sparse_rep


def make_entries(
    f: InlineFrame, type_: ir.Type, put: PutEntries, compute: Callable[[], Value] | None = None
) -> LazyEntries:
    """Return lazy entries. By default, computing them stores them in a temporary map."""

    def store() -> Value:
        return store_entries(f, entries).entries()

    def list_keys() -> LazySequence:
        stored = store_entries(f, entries)
        return stored.each(stored.key)

    entries = LazyEntries(type_, put, compute or store, list_keys)
    return entries


def store_entries(f: InlineFrame, entries: LazyEntries) -> PartialMap | SparseEntries:
    """Evaluate entries, and keep them in a temporary."""
    rep = _sparse_rep(f, entries.type)
    if rep is None:
        return PartialMap(f, entries)
    stored = Slots(f, new_slots(f, rep), materialise)
    entries.put(stored.put)
    return SparseEntries(f, entries.type, stored)


def entries_variable(f: InlineFrame, type_: ir.Type) -> MapVariable | SparseVariable:
    """Return a variable for entries that several statements or branches assign."""
    rep = _sparse_rep(f, type_)
    return MapVariable(f, type_) if rep is None else SparseVariable(f, type_, rep)


def _sparse_rep(f: InlineFrame, type_: ir.Type) -> SlotRep | None:
    """Return the slots for entries whose keys are too many for a table."""
    if not isinstance(type_, ir.MapT) or isinstance(type_.key, ir.Never):
        return None
    keys = rep_of(f.context, ir.DictT.of(type_.key, ir.Bool()))
    value = local_rep(f.context, type_.value) if isinstance(keys, SlotRep) else None
    if not isinstance(keys, SlotRep) or value is None:
        return None
    return replace(keys, value=sparse_rep(f.context, keys.key, value, 1).value)


class SparseEntries:
    """Entries that are stored in slots, with the methods of a `PartialMap`."""

    def __init__(self, f: InlineFrame, type_: ir.Type, slots: Slots) -> None:
        self._f = f
        self._type = type_
        self._slots = slots

    def entries(self) -> LazyEntries:
        """Return the entries, which need no further evaluation."""
        return LazyEntries(self._type, self._put, self.entries, lambda: self.each(self.key))

    def _put(self, entry: Callable[[Value, Value], None]) -> None:
        position = self._f.writer.fresh("i")
        with self._f.writer.nest(f"for {position} in range({self._slots.whole.cells[0]}):"):
            entry(self.key(position), self.value(position))

    def equals(self, other: PartialMap | SparseEntries) -> Cell:
        """Build a test that a map of the same type has the same entries."""
        assert isinstance(other, SparseEntries)
        return equal_slots(self._f, self._slots.whole, other._slots.whole)

    def find(self, key: Value) -> tuple[Cell, Cell]:
        """Build a test that a key has an entry, and its position if so."""
        position = self._slots.find(key)
        return compare(0, "<=", position), self._f.writer.let(maximum(position, 0))

    def key(self, position: Cell) -> Value:
        """Return the key at a position."""
        return read_slot(self._f, self._slots.whole, position)[0]

    def value(self, position: Cell) -> Value:
        """Return the value at a position."""
        return self._slots.value_at(position)

    def each(self, get: Callable[[Cell], Value]) -> LazySequence:
        """Return the results of `get` for the positions that have an entry."""
        return LazySequence(self._f.writer.let(self._slots.whole.cells[0]), self._slots.rep.slots, get, is_rolled=True)


class SparseVariable(SparseEntries):
    """The same with the methods of a `MapVariable`."""

    def __init__(self, f: InlineFrame, type_: ir.Type, rep: SlotRep) -> None:
        super().__init__(f, type_, Slots(f, allocate_variable(f, rep), materialise))

    def store(self, f: InlineFrame, value: Value) -> None:
        """Replace the entries by those of a value, which may read the old ones."""
        if not isinstance(value, LazyEntries):
            value = _all_entries(f, materialise(f, value, local_rep(f.context, self._type)), self._type)
        new = Slots(f, new_slots(f, self._slots.rep), materialise)
        value.put(new.put)
        assign(f, self._slots.whole, new.whole)

    def read(self) -> LazyEntries:
        """Return the current entries. Computing them makes a copy that later assignments leave alone."""
        return make_entries(self._f, self._type, self._put)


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

    def equals(self, other: PartialMap | SparseEntries) -> Cell:
        """Build a test that a map of the same type has the same entries. The cells of a missing one are zero."""
        assert isinstance(other, PartialMap)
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
