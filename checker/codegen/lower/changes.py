"""Kernels that compare two packed states, to find the work that a change makes necessary."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator

from ..layout.pack import Packing
from ..layout.state import StateLayout

NETWORK = ("", "")
"""Stands for the cells that belong to no field: messages, faults and the history of sent messages."""


def field_cells(layout: StateLayout, fields: Collection[tuple[str, str]]) -> Iterator[int]:
    """Yield the cells of the given fields in all processes. A field is a cluster, or "" if shared, and a name."""
    records = [*((ref.cluster, layout.base(n)) for n, ref in enumerate(layout.system.refs)), ("", layout.shared)]
    for owner, base in records:
        for name, (offset, rep) in layout.records[owner].fields.items():
            if (owner, name) in fields:
                yield from range(base + offset, base + offset + rep.cells)
    if NETWORK in fields:
        yield from range(layout.network.base, layout.cells)


def change_kernel(packing: Packing, name: str, groups: Iterable[tuple[int, Iterable[int]]]) -> Iterator[str]:
    """Generate `name(a, b)`. For each group of a bit number and cells, it sets the bit if one of the cells differs."""
    flags: dict[int, int] = defaultdict(int)
    for bit, cells in groups:
        for cell in cells:
            flags[cell] |= 1 << bit
    masks: dict[int, dict[int, int]] = defaultdict(lambda: defaultdict(int))
    for cell, flag in sorted(flags.items()):
        if (place := packing.places[cell]).bits:
            masks[place.word][flag] |= place.mask << place.shift
    yield f"def {name}(a: Words, b: Words) -> Word:"
    yield "    found = 0"
    for word, parts in sorted(masks.items()):
        yield f"    d = a[{word}] ^ b[{word}]"
        yield "    if d != 0:"
        yield f"        found |= {' | '.join(f'({flag} if d & {mask} else 0)' for flag, mask in parts.items())}"
    yield from ("    return found", "", "")
