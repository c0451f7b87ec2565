"""An `unpack` for the walks of a large state, which writes only the cells that have changed.

A walk unpacks each state for its properties and again for its steps, and one step changes a few cells of hundreds.
Scratch memory therefore keeps the words of the state that it holds. Nothing else writes to the cells of that state.
"""

from __future__ import annotations

from collections.abc import Iterator

from ..layout.pack import WORD_BITS, Packing
from .kernel.context import Context

MIN_CELLS = 96
"""The number of cells from which finding the changed ones is faster than unpacking all."""

_KERNEL = """\
def unpack(s: Words, u: Words) -> Word:
    if u[{is_known}] != 1:
        u[{is_known}] = 1
        zero_fill(u, {held}, {words})
        for cell in range({cells}):
            u[cell] = {places}[3 * cell + 2]
    for word in range({words}):
        changed = s[word] ^ u[{held} + word]
        while changed != 0:
            cell = {owners}[word * {word_bits} + ctz(changed)]
            shift = {places}[3 * cell]
            mask = {places}[3 * cell + 1]
            u[cell] = (lshr(s[word], shift) & mask) + {places}[3 * cell + 2]
            changed &= ~wrap(mask << shift) & wrap(changed - 1)
    copy(at(u, {held}), s, {words})
    return 0
"""


def reserve_held_state(context: Context, packing: Packing) -> None:
    """Make room for a flag and the words of the unpacked state, if it is large. No step may have been lowered yet."""
    if sum(1 for place in packing.places if place.bits) >= MIN_CELLS:
        context.held_state = context.reserve(1 + packing.words)


def unpack_changes(context: Context, packing: Packing) -> Iterator[str]:
    """Generate `unpack(s, u)`, where `u` is scratch memory."""
    owners = [0] * (packing.words * WORD_BITS)
    for cell, place in enumerate(packing.places):
        first = place.word * WORD_BITS + place.shift
        owners[first : first + place.bits] = [cell] * place.bits
    places = [number for place in packing.places for number in (place.shift, place.mask, place.lo)]
    yield from _KERNEL.format(
        is_known=context.held_state,
        held=context.held_state + 1,
        words=packing.words,
        word_bits=WORD_BITS,
        cells=len(packing.places),
        owners=context.table(owners),
        places=context.table(places),
    ).splitlines()
