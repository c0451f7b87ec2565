"""Kernels that read from packed states what steers a phased walk. They decide no verdict."""

from __future__ import annotations

from collections.abc import Iterator

from ..interfaces.packed_steps import REPLACED, SHORTENED
from ..layout.network import BagLayout
from ..layout.pack import Packing
from ..layout.reps import ArrayRep
from ..layout.state import StateLayout

CROWDED = 5 / 8
"""The part of a bag's slots above which walks make room in it."""


def signal_kernels(layout: StateLayout, packing: Packing) -> Iterator[str]:
    """Generate `drops_message` and `rewrites`, as `packed_steps` declares them."""
    yield "def drops_message(a: Words, b: Words) -> Word:"
    if isinstance(layout.network, BagLayout):
        store = layout.network.posted
        yield f"    n = {read_cell(packing, 'a', store.count)}"
        yield f"    return {read_cell(packing, 'b', store.count)} < n and n <= {int(CROWDED * store.slots)}"
    else:
        yield "    return 0"
    yield from ("", "", "def rewrites(a: Words, b: Words) -> Word:")
    for first, rep in _sequences(layout):
        yield f"    n = {read_cell(packing, 'a', first)}"
        yield f"    if {read_cell(packing, 'b', first)} < n:"
        yield f"        return {SHORTENED}"
        for item in range(rep.most):
            start = first + 1 + item * rep.item.cells
            if differs := _differs(packing, range(start, start + rep.item.cells)):
                yield f"    if n > {item} and {differs}:"
                yield f"        return {REPLACED}"
    yield from ("    return 0", "", "")


def _sequences(layout: StateLayout) -> Iterator[tuple[int, ArrayRep]]:
    """Yield the first cell of each field of a process that is a sequence."""
    for number, ref in enumerate(layout.system.refs):
        for offset, rep in layout.records[ref.cluster].fields.values():
            if isinstance(rep, ArrayRep):
                yield layout.base(number) + offset, rep


def read_cell(packing: Packing, state: str, cell: int) -> str:
    """Return the expression for a cell of a packed state, less the lowest value of that cell."""
    place = packing.places[cell]
    return f"(lshr({state}[{place.word}], {place.shift}) & {place.mask})" if place.bits else "0"


def _differs(packing: Packing, cells: range) -> str:
    masks: dict[int, int] = {}
    for place in (packing.places[cell] for cell in cells):
        if place.bits:
            masks[place.word] = masks.get(place.word, 0) | place.mask << place.shift
    return " | ".join(f"(a[{word}] ^ b[{word}]) & {mask}" for word, mask in masks.items())
