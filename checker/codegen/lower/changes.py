"""Kernels that compare two packed states, to find the work that a change makes necessary."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import contextmanager
from itertools import accumulate

from ..dialect.intrinsics import LANES, wrap
from ..layout.pack import Packing
from ..layout.state import StateLayout
from .kernel.context import Context
from .kernel.writer import Writer

NETWORK = ("", "")
"""Stands for the cells that belong to no field: messages, faults and the history of sent messages."""


MIN_SCANNED = 4 * LANES
"""The words from which comparing several at once is faster."""


def field_cells(layout: StateLayout, fields: Collection[tuple[str, str]]) -> Iterator[int]:
    """Yield the cells of the given fields in all processes. A field is a cluster, or "" if shared, and a name."""
    records = [*((ref.cluster, layout.base(n)) for n, ref in enumerate(layout.system.refs)), ("", layout.shared)]
    for owner, base in records:
        for name, (offset, rep) in layout.records[owner].fields.items():
            if (owner, name) in fields:
                yield from range(base + offset, base + offset + rep.cells)
    if NETWORK in fields:
        yield from range(layout.network.base, layout.cells)


@contextmanager
def each_difference(w: Writer, a: str, b: str, count: int) -> Iterator[str]:
    """Open a loop over the positions at which two arrays differ, and yield the variable. It may visit one twice."""
    if count < MIN_SCANNED:
        with w.nest(f"for position in range({count}):"), w.nest(f"if {a}[position] != {b}[position]:"):
            yield "position"
        return
    with w.nest(f"for block in range({-(-count // LANES)}):"):
        last = count - LANES  # The last block overlaps the one before it, so that nothing is read past the end.
        w.emit(f"first = block * {LANES} if block * {LANES} < {last} else {last}")
        w.emit(f"left = differing(at({a}, first), at({b}, first))")
        with w.nest("while left != 0:"):
            w.emit("position = first + ctz(left)")
            w.emit("left &= left - 1")
            yield "position"


def change_kernel(
    context: Context, packing: Packing, name: str, groups: Iterable[tuple[int, Iterable[int]]]
) -> Iterator[str]:
    """Generate `name(a, b)`. For each group of a bit number and cells, it sets the bit if one of the cells differs."""
    flags: dict[int, int] = defaultdict(int)
    for bit, cells in groups:
        for cell in cells:
            flags[cell] |= 1 << bit
    masks: dict[int, dict[int, int]] = defaultdict(lambda: defaultdict(int))
    for cell, flag in sorted(flags.items()):
        if (place := packing.places[cell]).bits:
            masks[place.word][flag] |= place.mask << place.shift
    if context.packs_by_table:
        yield from _look_up_changes(context, name, [masks[word] for word in range(packing.words)])
        return
    yield f"def {name}(a: Words, b: Words) -> Word:"
    yield "    found = 0"
    for word, parts in sorted(masks.items()):
        yield f"    d = a[{word}] ^ b[{word}]"
        yield "    if d != 0:"
        yield f"        found |= {' | '.join(f'({flag} if d & {mask} else 0)' for flag, mask in parts.items())}"
    yield from ("    return found", "", "")


def _look_up_changes(context: Context, name: str, masks: list[Mapping[int, int]]) -> Iterable[str]:
    """Generate the same from a table, given the mask of each flag in each word."""
    starts = context.table(list(accumulate(map(len, masks), initial=0)))
    rows = context.table([*(wrap(number) for own in masks for row in own.items() for number in row), 0])
    w = Writer()
    w.emit("found = 0")
    with each_difference(w, "a", "b", len(masks)) as word:
        w.emit(f"d = a[{word}] ^ b[{word}]")
        with w.nest(f"for row in range({starts}[{word}], {starts}[{word} + 1]):"):
            w.emit(f"found |= {rows}[2 * row] if d & {rows}[2 * row + 1] else 0")
    w.emit("return found")
    return w.text(f"def {name}(a: Words, b: Words) -> Word:")
