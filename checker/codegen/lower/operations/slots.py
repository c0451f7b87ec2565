"""Searching, changing and converting sparse sets and dicts."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace

from ...layout.reps import OptionalRep, Rep, Unit
from ...layout.slots import SlotRep
from ..errors import NotNative
from ..kernel.cells import Cell, add, bit_or, call, compare, logical_and, maximum, multiply, select
from ..kernel.frame import InlineFrame
from ..kernel.values import ConstValue, Flat, LazyEntries, UniformMap, Value
from .access import unwrap
from .loops import emit_loop
from .members import (
    complemented,
    fits,
    in_memory,
    new_slots,
    pack_key,
    pointer_to,
    read_slot,
    slot_rep,
    slot_words,
    with_slots,
)
from .slot_kernels import drop_kernel, find_kernel, put_kernel, same_cells_kernel
from .types import infer_rep, unsized_error
from .words import pack_member

Convert = Callable[[InlineFrame, Value, Rep], Flat]
"""`materialise`, which converts the parts of a member, and itself needs this module for whole collections."""


def convert_to_fit(f: InlineFrame, value: Value, rep: Rep, convert: Convert) -> tuple[Cell, Flat]:
    """Convert a value that is about to be packed, and build a test that it has words."""
    have = None
    with f.detached_block(), suppress(NotNative):  # A display of a map gets its representation only from `rep`.
        have = None if isinstance(value, LazyEntries) else infer_rep(f, value)
    converted = convert(f, value, rep)
    return fits(have, rep, converted.cells), converted


class Slots:
    """The operations on one collection in memory. Those that change it do so in place.

    `on_put` is called with the key and the value of each member that is added, or with nothing if they are not decoded.
    If `full_status` is set, a step that finds no free slot ends with it, instead of asking for more.
    """

    def __init__(self, f: InlineFrame, whole: Flat, convert: Convert) -> None:
        self._f = f
        self._convert = convert
        self.whole = in_memory(f, whole)
        self.rep = slot_rep(whole)
        self._pointer = pointer_to(self.whole)
        self.on_put: Callable[[Sequence[Flat]], None] = lambda parts: None
        self.full_status: int | None = None

    def _fit(self, value: Value, rep: Rep) -> tuple[Cell, Flat]:
        return convert_to_fit(self._f, value, rep, self._convert)

    def _key_words(self, key: Flat) -> list[Cell]:
        return complemented(self.rep.code, pack_key(self._f, self.rep, key)[: len(self.rep.code.key_masks)])

    def find(self, key: Value) -> Cell:
        """Build the position of a key, which is negative if it is absent."""
        is_valid, converted = self._fit(key, self.rep.key)
        writer, words = self._f.writer, self._key_words(converted)
        assert self.whole.at is not None
        if self.whole.at[0] == "m" and isinstance(self.whole.at[1], int) and not self._f.kernel.touched:
            # The field is as it was at the start of the step. A guard and its update mostly ask for the same key.
            (position,) = writer.compute_once(self.whole.at, converted.cells, lambda: [self._find(words)])
        else:
            position = self._find(words)
        return writer.let(select(is_valid, position, -1))

    def _find(self, words: Sequence[Cell]) -> Cell:
        return call(find_kernel(self._f.context, self.rep.code), self._pointer, *words)

    def has(self, key: Value) -> Cell:
        """Build a membership test."""
        return compare(0, "<=", self.find(key))

    def value_at(self, position: Cell) -> Flat:
        """Return the value in a slot of a dict."""
        _, value = read_slot(self._f, self.whole, position)
        assert value is not None
        return value

    def get(self, key: Value) -> Flat:
        """Return the optional value of a key."""
        position = self.find(key)
        is_present = self._f.writer.let(compare(0, "<=", position))
        value = self.value_at(maximum(position, 0))
        return Flat(OptionalRep(value.rep), (is_present, *(select(is_present, cell, 0) for cell in value.cells)))

    def put(self, key: Value, value: Value | None = None) -> None:
        """Add a member to a set, or set the value of a key."""
        parts = [self._require(key, self.rep.key, "members" if value is None else "keys")]
        if value is not None and self.rep.value is not None:
            parts.append(self._require(value, self.rep.value, "values"))
        cells = [cell for part in parts for cell in part.cells]
        of_value = pack_member(self.rep.code, cells, range(self.rep.key.cells, len(cells)))
        self._put(
            complemented(
                self.rep.code, list(map(bit_or, pack_key(self._f, self.rep, parts[0]), of_value, strict=False))
            )
        )
        self.on_put(parts)

    def _require(self, value: Value, rep: Rep, role: str) -> Flat:
        is_valid, converted = self._fit(value, rep)
        needs = self._f.context.reps.room.needs(role, rep)
        self._f.fall_back_unless(is_valid, "a member of a set or dict is far outside its range", *needs)
        return converted

    def _put(self, words: Sequence[Cell]) -> None:
        kernel = put_kernel(self._f.context, self.rep.code)
        has_room = call(kernel, self._pointer, self.rep.slots, *words)
        if self.full_status is None:
            _require_slots(self._f, has_room, self.rep)
        else:
            self._f.writer.stop_unless(has_room, self.full_status)

    def drop(self, key: Value) -> None:
        """Remove a member or a key, if it is there."""
        is_valid, converted = self._fit(key, self.rep.key)
        with _when(self._f, is_valid):
            self._f.writer.emit(str(self._drop(self._key_words(converted))))

    def _drop(self, words: Sequence[Cell]) -> Cell:
        return call(drop_kernel(self._f.context, self.rep.code), self._pointer, *words)

    def assign(self, key: Value, stored: Value) -> None:
        """Set the optional value of a key. None removes the key."""
        rep = stored.rep if isinstance(stored, Flat) else None
        if isinstance(rep, Unit) or (isinstance(stored, ConstValue) and stored.value is None):
            self.drop(key)
        elif isinstance(stored, Flat) and isinstance(rep, OptionalRep):
            is_present = self._f.writer.let(stored.cells[0])
            with _when(self._f, is_present):
                self.put(key, unwrap(stored))
            if is_present != 1:
                with _when(self._f, compare(is_present, "==", 0)):
                    self.drop(key)
        else:
            self.put(key, stored)

    def put_all(self, items: Value) -> None:
        """Add the members of a collection to a set, or the entries of a sparse dict to a dict."""
        if self._has_same_slots(items):
            self._each_slot(items, self._put)
            self.on_put(())
        elif self.rep.value is None:
            emit_loop(self._f, items, self.put)
        else:
            assert isinstance(items, Flat)
            other = in_memory(self._f, items)
            with _each_position(self._f, other) as position:
                self.put(*read_slot(self._f, other, position))

    def drop_all(self, items: Value) -> None:
        """Remove the members of a collection from a set."""
        if self._has_same_slots(items):
            self._each_slot(items, lambda words: self._f.writer.emit(str(self._drop(words))))
        else:
            emit_loop(self._f, items, self.drop)

    def put_those_in(self, source: Flat, other: Slots, *, are_members: bool) -> None:
        """Add the members of a set that another has too, or those that it lacks. All three have the same slots."""

        def visit(words: Sequence[Cell]) -> None:
            position = other._find(words)
            with _when(self._f, compare(0, "<=", position) if are_members else compare(position, "<", 0)):
                self._put(words)

        self._each_slot(source, visit)

    def includes(self, other: Flat) -> Cell:
        """Build a test that the set has every member of one with the same slots."""
        is_missing = self._f.writer.variable(0)

        def visit(words: Sequence[Cell]) -> None:
            self._f.writer.set(is_missing, bit_or(is_missing, compare(self._find(words), "<", 0)))

        self._each_slot(other, visit)
        return compare(is_missing, "==", 0)

    def _has_same_slots(self, items: Value) -> bool:
        return isinstance(items, Flat) and isinstance(items.rep, SlotRep) and items.rep.has_slots_like(self.rep)

    def _each_slot(self, items: Value, visit: Callable[[Sequence[Cell]], None]) -> None:
        assert isinstance(items, Flat)
        other = in_memory(self._f, items)
        with _each_position(self._f, other) as position:
            visit(slot_words(self._f, other, position))


@contextmanager
def _each_position(f: InlineFrame, whole: Flat) -> Iterator[str]:
    position = f.writer.fresh("i")
    with f.writer.nest(f"for {position} in range({whole.cells[0]}):"):
        yield position


@contextmanager
def _when(f: InlineFrame, test: Cell) -> Iterator[None]:
    if test == 1:
        yield
    else:
        with f.detached_block() if test == 0 else f.writer.nest(f"if {test}:"):
            yield


def _require_slots(f: InlineFrame, test: Cell, rep: SlotRep) -> None:
    f.fall_back_unless(test, "a set or dict has more members than slots", rep.need, slots=rep.slots)


def to_slots(f: InlineFrame, value: Value, wanted: SlotRep, convert: Convert) -> Flat:
    """Convert any form of a set or dict."""
    if isinstance(value, Flat) and isinstance(value.rep, SlotRep) and value.rep.has_slots_like(wanted):
        if value.rep.slots < wanted.slots:
            return new_slots(f, wanted, value)
        _require_slots(f, compare(value.cells[0], "<=", wanted.slots), wanted)
        return replace(with_slots(value, wanted.slots), rep=wanted)
    result = Slots(f, new_slots(f, wanted), convert)
    if isinstance(value, UniformMap):
        one = value.value
        is_empty = isinstance(one, Flat) and isinstance(one.rep, Unit)
        _require_slots(f, int(is_empty), wanted)  # A dict with every key grows until it is dense.
    elif isinstance(value, LazyEntries) and wanted.value is not None:
        value.put(result.assign)
    elif wanted.value is None or (isinstance(value, Flat) and isinstance(value.rep, SlotRep)):
        result.put_all(value)
    else:
        raise unsized_error(f)
    return result.whole


def equal_slots(f: InlineFrame, one: Flat, other: Flat) -> Cell:
    """Build an equality test of two collections with the same kind of slot."""
    one, other = in_memory(f, one), in_memory(f, other)
    used = add(multiply(one.cells[0], slot_rep(one).code.words), 1)
    # The counts come first, so the comparison ends within the shorter one.
    return f.writer.let(logical_and(call(same_cells_kernel(f.context), pointer_to(one), pointer_to(other), used)))
