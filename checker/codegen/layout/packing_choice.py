"""Choose the values that stay packed.

A queue of six messages of nine classes has hundreds of cells, and each costs a line in every kernel that copies,
compares or packs it. As words, a message is one cell, and its classes share their bits. The price is decoding, and
a build with more room if a step puts a value far outside its range there. So narrow values keep their cells.

An item stays packed until a step reads it, in the words that it would have as a member of a set. Slices, appends and
stores copy those words. A union outside a sequence is packed if that saves a byte.
"""

from __future__ import annotations

from dataclasses import replace

from .packed import PackedRep
from .reps import ArrayRep, MapRep, OptionalRep, ProductRep, Rep, Scalar, UnionRep
from .room import ALL_DENSE, Room

MIN_ITEM_CELLS = 5
"""The cells from which the items of a sequence are packed."""

MIN_NARROW_ITEM_CELLS, MAX_SHORT_CELLS = 3, 32
"""The same for a sequence that has more cells than this as a whole."""

MAX_ENUMERATED = 2**16
"""A sequence with this few values keeps its cells, since sets, arguments and forged messages may need its index."""

MIN_SAVED_BITS = 8
"""The bits that packing must save for a union that is no such item."""

MAX_RECORD_CELLS = 32
"""A larger record keeps the cells of its unions. Decoding one would take the whole record out of memory."""


def pack_items(rep: ArrayRep, room: Room) -> ArrayRep:
    """Pack the items of a sequence if they are wide."""
    item = rep.item
    if not isinstance(item, ProductRep | OptionalRep) or has_unbounded_int(item) or ALL_DENSE in room.levels:
        return rep
    least = MIN_NARROW_ITEM_CELLS if rep.cells > MAX_SHORT_CELLS else MIN_ITEM_CELLS
    if item.cells < least or (rep.size is not None and rep.size <= MAX_ENUMERATED):
        return rep
    return ArrayRep(PackedRep(room.enlarge_packed(item), item), rep.most)


def pack_unions(rep: Rep, room: Room) -> Rep:
    """Pack the remaining unions in a field."""
    match rep:
        case UnionRep() if ALL_DENSE not in room.levels:
            packed = PackedRep(room.enlarge_packed(rep), rep)
            if _count_bits(packed) + MIN_SAVED_BITS <= _count_bits(rep):
                return packed
        case OptionalRep(item=item) | ArrayRep(item=item):
            return replace(rep, item=pack_unions(item, room))
        case ProductRep(items=items):
            record = rep.of(pack_unions(item, room) for item in items)
            if record.cells <= MAX_RECORD_CELLS:
                return record
        case MapRep(value=value):
            return rep.of(pack_unions(value, room))
    return rep


def has_unbounded_int(rep: Rep) -> bool:
    """Return whether a representation has an int without a range, at any depth."""
    return (isinstance(rep, Scalar) and rep.size is None) or any(map(has_unbounded_int, rep.parts))


def _count_bits(rep: Rep) -> int:
    return sum((hi - lo).bit_length() for lo, hi in rep.cell_ranges())
