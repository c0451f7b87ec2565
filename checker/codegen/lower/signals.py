"""Kernels that read from packed states what steers a phased walk. They decide no verdict."""

from __future__ import annotations

from collections.abc import Iterator

from ..interfaces.packed_steps import REPLACED, SHORTENED
from ..layout.network import BagLayout
from ..layout.pack import Packing
from ..layout.reps import ArrayRep
from ..layout.slots import SlotRep
from .actors import ActorLayout

CROWDED = 5 / 8
"""The part of a bag's slots above which walks make room in it."""

CROWDED_MAILBOX = 2
"""The same for the mailboxes in shared fields, in messages for each actor. A default check gives them room for 3."""


def signal_kernels(actors: ActorLayout, packing: Packing) -> Iterator[str]:
    """Generate `drops_message` and `rewrites`, as `packed_steps` declares them."""
    yield "def drops_message(a: Words, b: Words) -> Word:"
    yield from _find_drop(actors, packing)
    yield from ("", "", "def rewrites(a: Words, b: Words) -> Word:")
    for first, rep in _sequences(actors):
        yield f"    n = {read_cell(packing, 'a', first)}"
        yield f"    if {read_cell(packing, 'b', first)} < n:"
        yield f"        return {SHORTENED}"
        for item in range(rep.most):
            start = first + 1 + item * rep.item.cells
            if differs := _differs(packing, range(start, start + rep.item.cells)):
                yield f"    if n > {item} and {differs}:"
                yield f"        return {REPLACED}"
    yield from ("    return 0", "", "")


def _find_drop(actors: ActorLayout, packing: Packing) -> Iterator[str]:
    layout = packing.layout
    if isinstance(layout.network, BagLayout):
        store = layout.network.posted
        yield f"    n = {read_cell(packing, 'a', store.count)}"
        yield f"    return {read_cell(packing, 'b', store.count)} < n and n <= {int(CROWDED * store.slots)}"
        return
    pools = (layout.field("", name) for name in sorted(actors.found.mailboxes))
    counts = [layout.shared + offset for offset, rep in pools if isinstance(rep, SlotRep)]
    if not counts:
        yield "    return 0"
        return
    before, after = (" + ".join(read_cell(packing, state, cell) for cell in counts) for state in "ab")
    yield f"    n = {before}"
    # A coordinator may keep its state in plain shared fields, so a step that changes one has had an effect.
    yield f"    return {after} < n and n <= {CROWDED_MAILBOX * actors.count} and changed_fields(a, b) == 0"


def _sequences(actors: ActorLayout) -> Iterator[tuple[int, ArrayRep]]:
    """Yield the first cell of each field of an actor that is a sequence."""
    for field in actors.fields:
        if isinstance(field.rep, ArrayRep) and field.actors != (0,):
            for first in field.starts:
                yield first, field.rep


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
