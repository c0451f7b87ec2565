"""Find where the bits of a packed state go when its collections or its network get more slots.

Slots are a count, the members and zeros, so more of them only add zeros. The ranges of the cells show where, whatever
holds the collection. Any other difference gives no answer. That is the safe side: the states are then computed again.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from itertools import pairwise
from typing import NamedTuple

from .pack import BitField, Packing
from .reps import CellRange, Rep
from .slots import find_slots, slot_ranges
from .state import StateLayout


class BitMove(NamedTuple):
    """The bits `mask` of the old word `source` go to the new word `target`, `shift` places higher."""

    source: int
    target: int
    shift: int
    mask: int


class _Part(NamedTuple):
    """The cells of a field or a store of messages, without those that take no bits."""

    rep: Rep | None
    ranges: list[CellRange]
    places: list[BitField]


def find_bit_moves(old: Packing, new: Packing) -> list[BitMove] | None:
    """Return the moves from one packing of a system to another, or None unless the latter only adds empty slots."""
    if old.layout.envelopes.messages != new.layout.envelopes.messages:  # The code of each message changes.
        return None
    masks: dict[tuple[int, int, int], int] = defaultdict(int)
    for before, after in zip(_split(old), _split(new), strict=True):
        kept = _match(before, after)
        if kept is None:
            return None
        for source, cell in zip(before.places, kept, strict=True):
            target = after.places[cell]
            masks[source.word, target.word, target.shift - source.shift] |= source.mask << source.shift
    return [BitMove(*move, mask) for move, mask in masks.items()]


def _split(packing: Packing) -> Iterator[_Part]:
    ranges = packing.layout.cell_ranges()
    for (first, rep), (end, _) in pairwise(_list_starts(packing.layout)):
        cells = [cell for cell in range(first, end) if packing.places[cell].bits]
        yield _Part(rep, [ranges[cell] for cell in cells], [packing.places[cell] for cell in cells])


def _list_starts(layout: StateLayout) -> Iterator[tuple[int, Rep | None]]:
    """Yield the address of each field, of the network, of what follows it and of the end."""
    records = [(layout.base(number), ref.cluster) for number, ref in enumerate(layout.system.refs)]
    for base, owner in (*records, (layout.shared, "")):
        yield from ((base + offset, rep) for offset, rep in layout.records[owner].fields.values())
    network = layout.network
    yield from ((address, None) for address in (network.base, network.base + network.cells, layout.cells))


def _match(old: _Part, new: _Part) -> Sequence[int] | None:
    """Return the new position of each old cell."""
    if old.ranges == new.ranges:
        return range(len(old.ranges)) if old.rep == new.rep else None
    if old.rep and new.rep and not _has_same_members(old.rep, new.rep):
        return None
    # Each slot has the same number of cells, and only the right number uses up both sides.
    added = len(new.ranges) - len(old.ranges)
    widths = [width for width in range(1, added + 1) if added % width == 0] if added else [0]
    return next(filter(None, (_align(old.ranges, new.ranges, width) for width in widths)), None)


def _has_same_members(old: Rep, new: Rep) -> bool:
    """Return whether no collection has become dense, or has members that have grown themselves."""
    before, after = list(find_slots(old)), list(find_slots(new))
    return len(before) == len(after) and all(one.has_slots_like(two) for one, two in zip(before, after, strict=True))


def _align(old: list[CellRange], new: list[CellRange], width: int) -> list[int] | None:
    """Return the new position of each old cell, if every range that differs is a count of slots of `width` cells."""
    kept: list[int] = []
    position = 0
    while len(kept) < len(old) and position < len(new):
        first = len(kept)
        if old[first] == new[position]:
            kept.append(position)
            position += 1
            continue
        highest = [hi for _, hi in old[first + 1 : first + 1 + width]]
        slots, more = old[first][1], new[position][1]
        if slots > more or not (_has_slots(old, first, highest) and _has_slots(new, position, highest)):
            return None
        kept += range(position, position + 1 + slots * width)
        position += 1 + more * width
    return kept if (len(kept), position) == (len(old), len(new)) else None


def _has_slots(ranges: list[CellRange], count: int, highest: list[int]) -> bool:
    """Return whether the cell at `count` is followed by as many slots as it can count."""
    slots = ranges[count][1]
    end = count + 1 + slots * len(highest)
    return end <= len(ranges) and ranges[count:end] == (slot_ranges(highest, slots) if highest else [(0, slots)])
