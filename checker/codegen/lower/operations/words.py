"""Generated code that converts between the cells of a value and the words of its `MemberCode`."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from ...layout.member_codes import MemberCode
from ..kernel.cells import (
    Cell,
    add,
    bit_and,
    bit_or,
    eq,
    logical_and,
    multiply,
    select,
    shift_left,
    shift_right,
    sub,
    unchanging,
)


def pack_member(code: MemberCode, cells: Sequence[Cell], part: range | None = None) -> list[Cell]:
    """Build the words of a value from the cells in `part`, by default all, without the complement. Other bits are 0."""
    part = range(len(cells)) if part is None else part
    words: list[Cell] = [0] * code.words
    for piece in code.pieces_of(part):
        field: Cell = 0
        if piece.flags:
            for number, flag in enumerate(piece.flags, 1):
                field = bit_or(field, multiply(cells[flag], number))
        elif piece.lo and piece.guard is not None:
            field = select(cells[piece.guard], sub(cells[piece.cell], piece.lo), 0)
        elif piece.bits:
            field = sub(cells[piece.cell], piece.lo)
        words[piece.word] = bit_or(words[piece.word], shift_left(field, piece.shift))
    return words


def unpack_member(code: MemberCode, words: Sequence[Cell], present: Collection[int] = ()) -> list[Cell]:
    """Build the cells of a value from its words, without the complement. The flags in `present` are known to be set.

    A union has the cells of all its classes, and code reads few of them. So each is computed where it is used.
    """
    cells: list[Cell] = [0] * code.cells
    for piece in code.pieces:
        exists = 1 if piece.guard is None else cells[piece.guard]
        field = bit_and(shift_right(words[piece.word], piece.shift), piece.mask)
        if not piece.flags:
            cells[piece.cell] = unchanging(select(exists, add(field, piece.lo), 0))
        for number, flag in enumerate(piece.flags, 1):
            if any(other in present for other in piece.flags):
                cells[flag] = int(flag in present)
            else:
                cells[flag] = unchanging(logical_and(exists, eq(field, number)))
    return cells


def is_less(ours: Sequence[Cell], theirs: Sequence[Cell]) -> str:
    """Compare words lexicographically, without a branch: each outweighs all that follow it."""
    if len(ours) == 1:
        return f"({ours[0]} < {theirs[0]})"
    return f"({ours[0]} - {is_less(ours[1:], theirs[1:])} < {theirs[0]})"
