"""The words that hold a member of a sparse set, an entry of a sparse dict, a message or another packed value.

    Ask(epoch, offset) | Reply(request, epoch)      tag | epoch | offset
                                                    tag | request.epoch | request.offset | epoch

The cells follow each other from the highest bit down, and go on in the next word where one is full. The classes of a
union share their bits. Words therefore compare as `Domain.code` compares the values, which symmetry relies on.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, lru_cache
from typing import NamedTuple

from .reps import CELL_BITS, ArrayRep, CellRange, MapRep, OptionalRep, ProductRep, Rep, UnionRep


@dataclass(frozen=True)
class Piece:
    """A bit field with `cell - lo`. If it has `flags`, it is a tag: the number of the one that is set, from 1, or 0.

    Within a union, it exists only if the cell `guard` is set. Other classes use its bits too.
    """

    cell: int
    lo: int
    bits: int
    guard: int | None
    flags: tuple[int, ...] = ()
    word: int = 0
    shift: int = 0

    @property
    def mask(self) -> int:
        return (1 << self.bits) - 1


class _Position(NamedTuple):
    word: int
    used: int


class _Allocator:
    """Places pieces. Their `shift` counts the bits above them, since the width of a word is known only at the end."""

    def __init__(self, word_bits: int) -> None:
        self._word_bits = word_bits
        self.pieces: list[Piece] = []
        self.position = _Position(0, 0)
        self.widths = [0]

    def add(self, rep: Rep, first: int, guard: int | None = None, *, may_be_absent: bool = False) -> None:
        """Place the value whose cells begin at `first`. All cells of an absent value are 0."""
        match rep:
            case UnionRep():
                self._add_union(rep, first, guard)
            case ProductRep(items=items):
                for number, item in enumerate(items):
                    self.add(item, first + rep.offset(number), guard, may_be_absent=may_be_absent)
            case OptionalRep(item=item):
                self._add_cell(first, (0, 1), guard)
                self.add(item, first + 1, guard, may_be_absent=True)
            case ArrayRep(item=item, most=most):
                self._add_cell(first, (0, most), guard)
                for number in range(most):
                    self.add(item, first + 1 + number * item.cells, guard, may_be_absent=True)
            case MapRep(value=item, count=count):
                for number in range(count):
                    self.add(item, first + number * item.cells, guard, may_be_absent=may_be_absent)
            case _:
                ranges = rep.cell_ranges()
                for cell in rep.comparison_order():
                    lo, hi = ranges[cell]
                    self._add_cell(first + cell, (min(lo, 0), max(hi, 0)) if may_be_absent else (lo, hi), guard)

    def _add_union(self, rep: UnionRep, first: int, guard: int | None) -> None:
        flags = tuple(first + rep.offset(number) for number in reversed(range(len(rep.items))))
        self._place(Piece(first, 0, len(flags).bit_length(), guard, flags))
        start = end = self.position
        for flag, record in zip(flags, reversed(rep.records), strict=True):
            self.position = start
            self.add(record, flag + 1, flag, may_be_absent=True)
            end = max(end, self.position)
        self.position = end

    def _add_cell(self, cell: int, limits: CellRange, guard: int | None) -> None:
        lo, hi = limits
        self._place(Piece(cell, lo, (hi - lo).bit_length(), guard))

    def _place(self, piece: Piece) -> None:
        word, used = self.position
        if used and used + piece.bits > self._word_bits:
            word, used = word + 1, 0
        if word == len(self.widths):
            self.widths.append(0)
        self.pieces.append(replace(piece, word=word, shift=used))
        self.position = _Position(word, used + piece.bits)
        self.widths[word] = max(self.widths[word], used + piece.bits)


class MemberCode:
    """The packing of a `key`, which is a member of a set, and of the `value` that follows it in a dict.

    A dict stores the complement of its keys. Its slots descend like those of a set, so its keys ascend.
    """

    def __init__(self, key: Rep, value: Rep | None, word_bits: int = CELL_BITS) -> None:
        allocator = _Allocator(word_bits)
        allocator.add(key, 0)
        last_word, used = allocator.position
        if value is not None:
            allocator.add(value, key.cells)
        self.widths = tuple(allocator.widths)
        self.words = len(self.widths)
        self.cells = key.cells + (value.cells if value else 0)
        self.pieces = tuple(
            replace(piece, shift=self.widths[piece.word] - piece.shift - piece.bits) for piece in allocator.pieces
        )
        whole = [(1 << width) - 1 for width in self.widths[:last_word]]
        self.key_masks = (*whole, (1 << used) - 1 << self.widths[last_word] - used)
        """The bits of the key in each word that has some."""
        self._is_dict = value is not None

    @cached_property
    def complement(self) -> tuple[int, ...]:
        """The bits of each word that are stored inverted."""
        inverted = self.key_masks if self._is_dict else ()
        return (*inverted, *(0,) * (self.words - len(inverted)))

    def pieces_of(self, cells: range) -> Iterator[Piece]:
        """Yield the pieces of the value that has these cells."""
        return (piece for piece in self.pieces if piece.cell in cells)

    def pack(self, cells: Sequence[int]) -> tuple[int, ...]:
        """Return the words for the cells of a key and then of its value."""
        words = list(self.complement)
        for piece in self.pieces:
            if piece.flags:
                tag = sum(number * cells[flag] for number, flag in enumerate(piece.flags, 1))
                words[piece.word] ^= tag << piece.shift
            elif piece.guard is None or cells[piece.guard]:
                words[piece.word] ^= cells[piece.cell] - piece.lo << piece.shift
        return tuple(words)

    def unpack(self, words: Sequence[int]) -> list[int]:
        """Return the cells that `pack` was given."""
        cells = [0] * self.cells
        for piece in self.pieces:
            if piece.guard is not None and not cells[piece.guard]:
                continue
            field = (words[piece.word] ^ self.complement[piece.word]) >> piece.shift & piece.mask
            if not piece.flags:
                cells[piece.cell] = field + piece.lo
            elif field:
                cells[piece.flags[field - 1]] = 1
        return cells


code_of = lru_cache(256)(MemberCode)
