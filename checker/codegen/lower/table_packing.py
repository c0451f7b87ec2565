"""Packing and unpacking that visit only what has changed, by tables that have the position of each cell.

A walk unpacks each state for its properties and again for its steps, and one step changes a few cells of hundreds.
Scratch memory therefore keeps the words of the state that it holds. Nothing else writes to the cells of that state.

A state with long sequences is mostly empty slots. It gets these kernels in a search too, since straight-line code would
grow with its length.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ..layout.network import FifoLayout
from ..layout.pack import WORD_BITS, Packing
from ..layout.reps import ArrayRep, MapRep, OptionalRep, ProductRep, Rep
from ..layout.state import StateLayout
from .changes import each_difference
from .kernel.context import Context
from .kernel.writer import Writer

MIN_CELLS = 96
"""The number of cells from which finding the changed ones is faster than unpacking all."""

MIN_SLOT_CELLS = 256
"""The cells in the slots of sequences and queues from which all packing is done by tables."""


def has_many_slots(layout: StateLayout, *, packs_parts: bool) -> bool:
    """Return whether a state should be packed by tables. Code that `packs_parts` has loops of its own for a `Fifo`."""
    records = [layout.records[owner] for owner in ("", *(ref.cluster for ref in layout.system.refs))]
    cells = sum(_count_slot_cells(rep) for record in records for _, rep in record.fields.values())
    if isinstance(layout.network, FifoLayout) and not packs_parts:
        cells += layout.network.cells
    return cells >= MIN_SLOT_CELLS


def _count_slot_cells(rep: Rep) -> int:
    match rep:
        case ArrayRep():
            return rep.cells
        case MapRep(value=value, count=count):
            return count * _count_slot_cells(value)
        case OptionalRep() | ProductRep():
            return sum(map(_count_slot_cells, rep.parts))
    return 0


def reserve_held_state(context: Context, packing: Packing) -> None:
    """Make room for a flag and the words of the unpacked state, if it is large. No step may have been lowered yet."""
    if sum(1 for place in packing.places if place.bits) >= MIN_CELLS:
        context.held_state = context.reserve(1 + packing.words)


def unpack_changes(context: Context, packing: Packing) -> Iterable[str]:
    """Generate `unpack(s, u)`. If there is a `held_state`, `u` is scratch memory."""
    w, places = Writer(), _tabulate_places(context, packing)
    if context.held_state:
        w.emit(f"held = at(u, {context.held_state + 1})")
        with w.nest(f"if u[{context.held_state}] != 1:"):
            w.emit(f"u[{context.held_state}] = 1")
            _unpack_zeros(w, context, packing)
    else:
        w.emit(f"held = cells({packing.words})")
        _unpack_zeros(w, context, packing)
    owners = [0] * (packing.words * WORD_BITS)
    for cell, place in enumerate(packing.places):
        first = place.word * WORD_BITS + place.shift
        owners[first : first + place.bits] = [cell] * place.bits
    with each_difference(w, "s", "held", packing.words) as word:
        w.emit(f"changed = s[{word}] ^ held[{word}]")
        w.emit(f"held[{word}] = s[{word}]")
        with w.nest("while changed != 0:"):
            w.emit(f"cell = {context.table(owners)}[{word} * {WORD_BITS} + ctz(changed)]")
            w.emit(f"shift = {places}[4 * cell + 1]")
            w.emit(f"mask = {places}[4 * cell + 2]")
            w.emit(f"u[cell] = (lshr(s[{word}], shift) & mask) + {places}[4 * cell + 3]")
            w.emit("changed &= ~wrap(mask << shift) & wrap(changed - 1)")
    w.emit("return 0")
    return w.text("def unpack(s: Words, u: Words) -> Word:")


def _unpack_zeros(w: Writer, context: Context, packing: Packing) -> None:
    """Emit code that puts the state whose words are all 0 into `held` and `u`."""
    w.emit(f"zero_fill(held, 0, {packing.words})")
    _set_lowest(w, context, packing, "u")


def _set_lowest(w: Writer, context: Context, packing: Packing, pointer: str) -> None:
    w.emit(f"zero_fill({pointer}, 0, {len(packing.places)})")
    if lowest := [number for cell, place in enumerate(packing.places) if place.lo for number in (cell, place.lo)]:
        table = context.table(lowest)
        with w.nest(f"for i in range({len(lowest) // 2}):"):
            w.emit(f"{pointer}[{table}[2 * i]] = {table}[2 * i + 1]")


def table_kernels(context: Context, packing: Packing) -> Iterator[str]:
    """Generate `unpack` and `pack` as `Packing` does, and `pack_changes(u, old, s)`.

    That turns the words `s` of the cells `old` into those of `u`, and returns whether any cell differs.
    """
    yield from unpack_changes(context, packing)
    w, places = Writer(), _tabulate_places(context, packing)
    w.emit("differs = 0")
    with each_difference(w, "u", "old", len(packing.places)) as cell:
        w.emit(f"word = {places}[4 * {cell}]")
        w.emit(f"shift = {places}[4 * {cell} + 1]")
        w.emit(f"others = s[word] & ~wrap({places}[4 * {cell} + 2] << shift)")
        w.emit(f"s[word] = others | wrap(u[{cell}] - {places}[4 * {cell} + 3] << shift)")
        w.emit("differs = 1")
    w.emit("return differs")
    yield from w.text("def pack_changes(u: Words, old: Words, s: Words) -> Word:")
    w = Writer()
    w.emit(f"lowest = cells({len(packing.places)})")
    _set_lowest(w, context, packing, "lowest")
    w.emit(f"zero_fill(s, 0, {packing.words})")
    w.emit("return pack_changes(u, lowest, s)")
    yield from w.text("def pack(u: Words, s: Words) -> Word:")


def _tabulate_places(context: Context, packing: Packing) -> str:
    """Return the name of a table with the word, the shift, the mask and the lowest value of each cell."""
    rows = ((place.word, place.shift if place.bits else 0, place.mask, place.lo) for place in packing.places)
    return context.table([number for row in rows for number in row])
