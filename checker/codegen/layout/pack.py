"""Pack cells into 64-bit words, both in Python and in generated code."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ...semantics import State
from .reps import CellRange
from .state import StateLayout

WORD_BITS = 64

MAX_STATE_BITS = 1 << 16


@dataclass(frozen=True)
class BitField:
    """Position of a cell in a packed state. The word stores `(cell - lo) << shift`."""

    word: int
    shift: int
    bits: int
    lo: int

    @property
    def mask(self) -> int:
        return (1 << self.bits) - 1


@dataclass(frozen=True)
class RecordPosition:
    """Position of a cluster's process records, which share one internal layout.

    If a record fits in 64 bits, record `i` starts in word `word + i // per_word` at bit `shift + i % per_word * bits`.
    Otherwise it spans `words` words from `word + i * words`.
    """

    word: int
    shift: int
    bits: int
    per_word: int
    words: int

    def start(self, number: int) -> tuple[int, int]:
        """Return the word and bit offset of the cluster's `number`-th process."""
        if self.words > 1:
            return self.word + number * self.words, 0
        return self.word + number // self.per_word, self.shift + number % self.per_word * self.bits


class _BitAllocator:
    """First-fit decreasing allocator of bit fields in words."""

    def __init__(self) -> None:
        self.used: list[int] = []
        self._first: dict[int, int] = {}
        """For each width, the first word that may still have room."""

    def cells(self, ranges: Sequence[CellRange]) -> list[BitField]:
        """Allocate a bit field for each range and return them in input order."""
        widths = [(hi - lo).bit_length() for lo, hi in ranges]
        spots = {n: self._spot(widths[n]) for n in sorted(range(len(ranges)), key=lambda n: -widths[n])}
        return [BitField(*spots[n], widths[n], lo) for n, (lo, _) in enumerate(ranges)]

    def _spot(self, bits: int) -> tuple[int, int]:
        """Allocate `bits` bits and return their word and shift."""
        word = self._first.get(bits, 0)
        while word < len(self.used) and self.used[word] + bits > WORD_BITS:
            word += 1
        self._first[bits] = word
        if word == len(self.used):
            self.used.append(0)
        self.used[word] += bits
        return word, self.used[word] - bits

    def records(self, own: _BitAllocator, count: int) -> RecordPosition:
        """Allocate `count` records, in the last word if they all fit there, otherwise starting in a new word."""
        bits = own.used[0] if own.used else 0
        if len(own.used) > 1:
            place = RecordPosition(len(self.used), 0, 0, 0, len(own.used))
        elif self.used and self.used[-1] + count * bits <= WORD_BITS:
            place = RecordPosition(len(self.used) - 1, self.used[-1], bits, max(1, count), 1)
        else:
            place = RecordPosition(len(self.used), 0, bits, min(WORD_BITS // bits, count) if bits else max(1, count), 1)
        self._take(place, own, count)
        return place

    def _take(self, place: RecordPosition, own: _BitAllocator, count: int) -> None:
        for word, shift in map(place.start, range(count)):
            for extra, used in enumerate(own.used):
                self.used += [0] * (word + extra + 1 - len(self.used))
                self.used[word + extra] = shift + used


class Packing:
    """Mapping between a state's cells and its packed words.

    `places` has each cell's bit field and `records` each cluster's position. Unused bits are 0, so two states are equal
    exactly when their words are. If the envelopes are listed, the words from index `messages_at` onwards hold only the
    message set.

    Raises: `NoLayout` if the state is too large.
    """

    def __init__(self, layout: StateLayout) -> None:
        if (bits := _count_bits(layout.cell_ranges())) > MAX_STATE_BITS:
            raise layout.make_size_error(f"{bits} bits", MAX_STATE_BITS, _count_bits)
        self.layout = layout
        self.records: dict[str, RecordPosition] = {}
        allocator = _BitAllocator()
        places: list[BitField] = []
        for cluster, (_, count) in layout.clusters.items():
            places += self._cluster(allocator, cluster, count)
        ranges, network = layout.cell_ranges(), layout.network
        first, behind = network.base, network.base + network.cells
        if layout.envelopes.listed is None:
            self.places = (*places, *allocator.cells(ranges[layout.shared :]))
            self.messages_at = self.words = max(1, len(allocator.used))  # A zero-bit state still takes one word.
        else:
            others = allocator.cells([*ranges[layout.shared : first], *ranges[behind:]])
            self.messages_at = max(1, len(allocator.used))
            message_words = enumerate(ranges[first:behind], self.messages_at)
            alone = [BitField(word, 0, (hi - lo).bit_length(), lo) for word, (lo, hi) in message_words]
            self.places = (*places, *others[: first - layout.shared], *alone, *others[first - layout.shared :])
            self.words = self.messages_at + network.cells

    @property
    def bits(self) -> int:
        """Total width of all cells."""
        return sum(place.bits for place in self.places)

    def _cluster(self, allocator: _BitAllocator, cluster: str, count: int) -> Iterator[BitField]:
        """Allocate the bit fields of a cluster's processes."""
        own = _BitAllocator()
        relative = own.cells(self.layout.records[cluster].cell_ranges())
        record = self.records[cluster] = allocator.records(own, count)
        for word, shift in map(record.start, range(count)):
            yield from (replace(p, word=word + p.word, shift=shift + p.shift) for p in relative)

    def pack_cells(self, cells: Sequence[int]) -> list[int]:
        """Pack cells into unsigned words."""
        words = [0] * self.words
        for place, cell in zip(self.places, cells, strict=True):
            words[place.word] |= (cell - place.lo) << place.shift
        return words

    def unpack_cells(self, words: Sequence[int]) -> list[int]:
        """Unpack signed or unsigned words into cells."""
        return [(words[place.word] >> place.shift & place.mask) + place.lo for place in self.places]

    def encode(self, state: State) -> list[int]:
        """Pack a state into unsigned words. Raise `SlotOverflow` if its messages exceed the slots."""
        return self.pack_cells(self.layout.flatten(state))

    def decode(self, words: Sequence[int]) -> State:
        """Rebuild a state from packed words."""
        return self.layout.unflatten(self.unpack_cells(words))

    def record(self, number: int, fields: Sequence[Any]) -> list[int]:
        """Pack the fields of one process, and nothing else, into unsigned words."""
        cluster, base = self.layout.system.refs[number].cluster, self.layout.base(number)
        first, shift = self._start(number)
        words = [0] * self.records[cluster].words
        for cell, place in zip(self.layout.records[cluster].flatten(fields), self.places[base:], strict=False):
            words[place.word - first] |= (cell - place.lo) << place.shift - shift
        return words

    def _start(self, number: int) -> tuple[int, int]:
        cluster = self.layout.system.refs[number].cluster
        return self.records[cluster].start(number - self.layout.clusters[cluster][0])

    def record_text(self, number: int, words: str) -> list[str]:
        """Return expressions that compute `record` from the packed state that `words` points to."""
        cluster, base = self.layout.system.refs[number].cluster, self.layout.base(number)
        first, shift = self._start(number)
        masks = [0] * self.records[cluster].words
        for place in self.places[base : base + len(self.layout.records[cluster].cell_ranges())]:
            masks[place.word - first] |= place.mask << place.shift - shift
        return [f"lshr({words}[{first + n}], {shift}) & {mask}" for n, mask in enumerate(masks)]

    def text(self) -> str:
        """Generate the kernels `unpack(s, u)` (words to cells) and `pack(u, s)` (cells to words)."""
        return "\n".join([*self.unpack_lines(), "    return 0", "", "", *self._pack(), ""])

    def _by_word(self, omitted: Collection[int] = ()) -> list[list[tuple[BitField, str]]]:
        """Group bit fields and their cell expressions by word, skipping zero-width fields."""
        result: list[list[tuple[BitField, str]]] = [[] for _ in range(self.words)]
        for number, place in enumerate(self.places):
            if place.bits and number not in omitted:
                result[place.word].append((place, f"u[{number}]"))
        return result

    def word_text(self, word: int, cells: str) -> str:
        """Return an expression that packs one word from the cell array named `cells`."""
        places = [(number, place) for number, place in enumerate(self.places) if place.bits and place.word == word]
        return " | ".join(to_word(place, f"{cells}[{number}]") for number, place in places) or "0"

    def changed_word_text(self, word: int, changed: Collection[int], old: str, cells: str, first: int) -> str:
        """Return an expression that repacks the `changed` cells of a word and copies its other bits from `old`.

        New values are read from the array named `cells`, at offset `first`.
        """
        kept = [(n, place) for n, place in enumerate(self.places) if place.bits and place.word == word]
        new = [(n, place) for n, place in kept if n in changed]
        text = " | ".join(to_word(place, f"{cells}[{first + n}]") for n, place in new)
        stays = sum(place.mask << place.shift for n, place in kept if n not in changed)
        return f"({old}[{word}] & {stays}) | {text}" if stays else text

    def unpack_lines(self, omitted: Collection[int] = ()) -> Iterator[str]:
        """Generate `unpack` up to its `return`. It leaves the `omitted` cells to the lines that follow."""
        yield "def unpack(s: Words, u: Words) -> Word:"
        for word, cells in enumerate(self._by_word(omitted)):
            if cells:
                yield f"    w = s[{word}]"
            yield from (f"    {cell} = {_from_word(place)}" for place, cell in cells)
        yield from (f"    u[{number}] = {place.lo}" for number, place in enumerate(self.places) if not place.bits)

    def _pack(self) -> Iterator[str]:
        yield "def pack(u: Words, s: Words) -> Word:"
        for word, cells in enumerate(self._by_word()):
            yield f"    s[{word}] = {' | '.join(to_word(place, cell) for place, cell in cells) or 0}"
        yield "    return 0"


def _count_bits(ranges: Sequence[CellRange]) -> int:
    return sum((hi - lo).bit_length() for lo, hi in ranges)


def _from_word(place: BitField) -> str:
    """Return an expression that extracts a cell from the word `w`."""
    shifted = f"(w >> {place.shift})" if place.shift else "w"
    return _plus(f"({shifted} & {place.mask})" if place.lo else f"{shifted} & {place.mask}", place.lo)


def to_word(place: BitField, cell: str) -> str:
    """Return an expression that shifts a cell into its bit field."""
    value = _plus(cell, -place.lo)
    if not place.shift:
        return f"({value})" if place.lo else value
    return f"(({value}) << {place.shift})" if place.lo else f"({value} << {place.shift})"


def _plus(text: str, number: int) -> str:
    if not number:
        return text
    return f"{text} {'+' if number > 0 else '-'} {abs(number)}"
