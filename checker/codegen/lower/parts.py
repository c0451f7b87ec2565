"""Packing part by part, for short runs. Each cell is packed in one place, and only the messages in flight cost time."""

from __future__ import annotations

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Iterable, Iterator
from itertools import pairwise

from ..layout.network import FifoLayout, NetworkLayout, PooledFifoLayout
from ..layout.pack import WORD_BITS, Packing, to_word
from .kernel.cells import urem
from .kernel.context import Context
from .table_packing import unpack_changes

MAX_PROCESS_PARTS = 59
"""The number of processes above which they all form one part, so that a mask fits into a word."""

MIN_ROLLED_CELLS = 48
"""The size from which loops pack the queues of a `Fifo`."""

ALL_PARTS = "-1"


class Parts:
    """The ranges of cells of each process, the shared fields, the network and the faults. A mask selects some."""

    def __init__(self, context: Context, packing: Packing) -> None:
        self._context = context
        self._packing = packing
        layout = context.layout
        network = range(layout.network.base, layout.network.base + layout.network.cells)
        self._is_divided = len(layout.process_base) <= MAX_PROCESS_PARTS
        processes = layout.process_base if self._is_divided else [0]
        self._process_parts = len(processes)
        self._starts = [*processes, layout.shared, network.start, network.stop]
        self._ranges = [range(*ends) for ends in pairwise([*self._starts, layout.cells])]
        self._queue_cells = _count_queue_cells(layout.network)
        self._rolled = range(0)
        if self._queue_cells > 1 and len(network) >= MIN_ROLLED_CELLS:
            self._rolled = network

    def mask(self, cells: Iterable[int]) -> int:
        """Return the mask of the parts that have these cells."""
        parts = {bisect_right(self._starts, cell) - 1 for cell in cells}
        return sum(1 << part for part in parts)

    def mask_of_step(self, process: object) -> str:
        """Build the mask of the parts that a step of a process may change: all but those of the other processes."""
        if not self._is_divided:
            return ALL_PARTS
        common = sum(1 << part for part in range(self._process_parts, len(self._ranges)))
        return f"(1 << {process} | {common})"

    def text(self) -> str:
        """Generate `unpack` and `pack` as `Packing` does, and `repack(u, s, parts)`."""
        lines = list(self._unpack())
        lines.append("def repack(u: Words, s: Words, parts: Word) -> Word:")
        for number, cells in enumerate(self._ranges):
            if body := list(self._repack(cells)):
                lines.append(f"    if parts & {1 << number}:")
                lines += (f"        {line}" for line in body)
        lines.append("    return 0")
        lines.append("def pack(u: Words, s: Words) -> Word:")
        lines.append(f"    zero_fill(s, 0, {self._packing.words})")
        lines.append(f"    return repack(u, s, {ALL_PARTS})")
        return "\n".join([*lines, ""])

    def _unpack(self) -> Iterator[str]:
        if self._context.held_state:
            yield from unpack_changes(self._context, self._packing)
            return
        yield from self._packing.unpack_lines(omitted=self._rolled)
        if self._rolled:
            yield from self._unpack_queues()
        yield "    return 0"

    def _positions(self) -> str:
        """Return the name of a table with the first bit of each cell of the queues."""
        places = (self._packing.places[cell] for cell in self._rolled)
        return self._context.table([place.word * WORD_BITS + place.shift if place.bits else 0 for place in places])

    def _unpack_queues(self) -> Iterator[str]:
        base, positions, words = self._rolled.start, self._positions(), self._context.layout.envelopes.words
        count, *code = self._packing.places[base : base + 1 + words]
        mask = self._context.lookup([word.mask for word in code], urem("(i - first - 1)", words))
        yield f"    zero_fill(u, {base}, {len(self._rolled)})"
        yield f"    for queue in range({len(self._rolled) // self._queue_cells}):"
        yield f"        first = queue * {self._queue_cells}"
        yield f"        bit = {positions}[first]"
        yield f"        count = lshr(s[bit >> 6], bit & 63) & {count.mask}"
        yield "        if count:"
        yield f"            u[{base} + first] = count"
        yield f"            for i in range(first + 1, first + 1 + count * {words}):"
        yield f"                bit = {positions}[i]"
        yield f"                u[{base} + i] = lshr(s[bit >> 6], bit & 63) & {mask}"

    def _repack(self, cells: range) -> Iterator[str]:
        """Generate code that replaces the bits of some cells, and keeps the others in their words."""
        kept: dict[int, int] = defaultdict(int)
        terms: dict[int, list[str]] = defaultdict(list)
        for cell, place in enumerate(self._packing.places):
            if cell not in cells:
                kept[place.word] |= place.mask << place.shift
            elif place.bits:
                terms[place.word].append(to_word(place, f"u[{cell}]"))
        if cells and cells == self._rolled:
            yield from self._repack_queues({word: kept[word] for word in terms})
            return
        for word, own in terms.items():
            others = [f"s[{word}] & {kept[word]}"] if kept[word] else []
            yield f"s[{word}] = {' | '.join([*others, *own])}"

    def _repack_queues(self, kept: dict[int, int]) -> Iterator[str]:
        """Generate code that clears the queues, given the other bits of their words, and packs what they hold."""
        for word, bits in kept.items():
            if bits:
                yield f"s[{word}] &= {bits}"
        for first, count in consecutive_runs(word for word, bits in kept.items() if not bits):
            yield f"zero_fill(s, {first}, {count})"
        base, words = self._rolled.start, self._context.layout.envelopes.words
        yield f"for queue in range({len(self._rolled) // self._queue_cells}):"
        yield f"    first = queue * {self._queue_cells}"
        yield f"    if u[{base} + first]:"
        yield f"        for i in range(first, first + 1 + u[{base} + first] * {words}):"
        yield f"            bit = {self._positions()}[i]"
        yield f"            s[bit >> 6] |= u[{base} + i] << (bit & 63)"


def _count_queue_cells(network: NetworkLayout) -> int:
    """Return the cells of one queue, which are its length and then its slots, or 0 if there are no queues."""
    if isinstance(network, FifoLayout):
        return network.queue_cells
    if isinstance(network, PooledFifoLayout):
        return network.cells
    return 0


def consecutive_runs(cells: Iterable[int]) -> Iterator[tuple[int, int]]:
    """Yield `(start, length)` for each run of consecutive cells."""
    first, count = -1, 0
    for cell in sorted(cells):
        if count and cell == first + count:
            count += 1
        else:
            if count:
                yield first, count
            first, count = cell, 1
    if count:
        yield first, count
