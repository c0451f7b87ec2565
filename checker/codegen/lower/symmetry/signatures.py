"""Symmetry signatures of orbit members, packed into integers that compare lexicographically.

The signatures and their order match `checker.core.symmetry.orbits`.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence

from ...layout.bitsets import BitSet
from ...layout.reps import MapRep, Rep
from ...layout.slots import SlotRep
from ..kernel.cells import Cell, add, bit_and, shift_left, shift_right
from ..kernel.writer import Writer
from .permutation import OrbitPermutation
from .slots import slots_signature_kernel
from .values import CellAddress, groups_of

SIGNATURE_WORD_BITS = 63
"""Signature bits per integer."""

MAX_BIT_RUNS = 3
"""Maximum number of bit runs to compact. Beyond this, a single mask is used where possible."""

Piece = tuple[int, Cell]
"""A signature fragment: its width and its expression."""


def build_signatures(w: Writer, perm: OrbitPermutation) -> list[list[Cell]]:
    """Build each member's signature in as few integers as possible, with the same layout for every member."""
    layout, divided = perm.context.layout, {}
    for number, (offset, rep) in enumerate(layout.records[""].fields.values()):
        if number in perm.orbit.shared and isinstance(rep, SlotRep):
            divided[number] = w.fresh("parts")
            w.emit(f"{divided[number]} = cells({perm.count * rep.cells})")
            w.emit(f"{slots_signature_kernel(perm, rep)}(at(u, {layout.shared + offset}), {divided[number]})")
    return [_concatenate(_pieces(perm, member, divided)) for member in range(perm.count)]


def _concatenate(pieces: Iterable[Piece]) -> list[Cell]:
    numbers: list[Cell] = []
    room = 0
    for bits, text in pieces:
        while bits:
            if not room:
                numbers.append(0)
                room = SIGNATURE_WORD_BITS
            # Fill each integer from the top without gaps, so the layout is independent of fragment boundaries.
            taken, rest = min(bits, room), max(0, bits - room)
            room -= taken
            high = shift_right(text, rest)
            numbers[-1] = add(numbers[-1], shift_left(high, room))
            bits, text = rest, bit_and(text, (1 << rest) - 1)
    return numbers


def _pieces(perm: OrbitPermutation, member: int, divided: Mapping[int, str]) -> Iterator[Piece]:
    """Yield a signature. `divided` has, for each sparse set by its number, the array with each member's part."""
    layout = perm.context.layout
    if perm.cluster:
        fields = list(layout.records[perm.cluster].fields.values())
        base = layout.base(perm.first + member)
        for number in perm.orbit.own:
            offset, rep = fields[number]
            yield from _value_pieces(rep, CellAddress("u", base + offset))
    shared = list(layout.records[""].fields.values())
    for number in perm.orbit.shared:
        offset, rep = shared[number]
        address = CellAddress("u", layout.shared + offset)
        if isinstance(rep, MapRep):
            yield from _value_pieces(rep.value, address.moved(member * rep.value.cells))
        elif isinstance(rep, BitSet):
            yield from _set_pieces(perm, rep, address, member)
        else:
            yield from _value_pieces(rep, CellAddress(divided[number], member * rep.cells))


def _value_pieces(rep: Rep, address: CellAddress) -> Iterator[Piece]:
    ranges = rep.cell_ranges()
    for cell in rep.comparison_order():
        lo, hi = ranges[cell]
        if hi > lo:
            yield (hi - lo).bit_length(), add(address[cell], -lo)


def _set_pieces(perm: OrbitPermutation, rep: BitSet, address: CellAddress, member: int) -> Iterator[Piece]:
    """Yield the bits of the set elements that refer to `member`, ordered as if it were member 0."""
    result: list[tuple[int, int]] = []
    for terms, indices in groups_of(perm, rep).items():
        for term in terms:
            if term.member == member:
                result += [(index - term.now + term.values[0], index) for index in indices]
    runs = _runs(sorted(result))
    down = {index - renamed for renamed, index in result}
    if len(runs) > MAX_BIT_RUNS and rep.cells == 1 and len(down) == 1:
        mask = sum(1 << index for _, index in result)
        bits = bit_and(address[0], mask)
        yield max(result)[0] + 1, shift_right(bits, down.pop()) if result else bits
    else:
        for seq in reversed(runs):
            cell, shift = divmod(seq[0], SIGNATURE_WORD_BITS)
            yield len(seq), bit_and(shift_right(address[cell], shift), (1 << len(seq)) - 1)


def _runs(result: Sequence[tuple[int, int]]) -> list[list[int]]:
    """Group bit indices into consecutive runs that stay within one cell."""
    runs: list[list[int]] = []
    for _, index in result:
        if runs and index == runs[-1][-1] + 1 and index % SIGNATURE_WORD_BITS:
            runs[-1].append(index)
        else:
            runs.append([index])
    return runs
