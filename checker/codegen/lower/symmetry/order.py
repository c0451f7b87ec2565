"""Kernel that compares two images of a state, in the order defined by `checker.core.symmetry.permutations`."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import assert_never

from ...layout.faults import ByzantineLayout, CrashLayout, PartitionLayout
from ...layout.network import BagLayout, BitStore, FifoLayout, SetLayout, SlotStore
from ..kernel.context import Context
from ..kernel.writer import Writer
from .permutation import OrbitPermutation


def less_kernel(context: Context, perms: Sequence[OrbitPermutation], name: str) -> Iterator[str]:
    """Generate `name(a, b)`, which tests `a < b` and skips fields that no permutation changes."""
    w = Writer()
    cells = list(_affected_cells(context, perms))
    while cells:
        length = next(n for n in range(1, len(cells) + 1) if n == len(cells) or cells[n] != cells[0] + n)
        _compare_cells(w, cells[0], length)
        cells = cells[length:]
    layout = context.layout
    _compare_network(w, context)
    for fault in layout.faults:
        if isinstance(fault, PartitionLayout):
            _compare_sides(w, fault.side)
        elif isinstance(fault, CrashLayout | ByzantineLayout):
            if fault.tracks_processes:
                _compare_bits(w, fault.affected)
        else:
            assert_never(fault)
    if layout.sent is not None:
        _compare_stores(w, layout.sent)
    yield from w.text(f"def {name}(a: Words, b: Words) -> Word:")


def _affected_cells(context: Context, perms: Sequence[OrbitPermutation]) -> Iterator[int]:
    """Yield the field cells that a permutation may change, in comparison order."""
    layout = context.layout
    clusters = {perm.cluster for perm in perms}
    records = [(ref.cluster, layout.base(number)) for number, ref in enumerate(context.system.refs)]
    for owner, base in [*records, ("", layout.shared)]:
        moves = owner != "" and owner in clusters
        for offset, rep in layout.records[owner].fields.values():
            if moves or any(perm.names(rep) for perm in perms):
                yield from (base + offset + cell for cell in rep.comparison_order())


def _compare_cells(w: Writer, first: int, count: int) -> None:
    position = str(first)
    if count == 1:
        _return_if_different(w, position)
    else:
        position = w.fresh("i")
        with w.nest(f"for {position} in range({first}, {first + count}):"):
            _return_if_different(w, position)


def _return_if_different(w: Writer, position: str, less: str = "") -> None:
    with w.nest(f"if a[{position}] != b[{position}]:"):
        w.emit(f"return {less or f'a[{position}] < b[{position}]'}")


def _compare_network(w: Writer, context: Context) -> None:
    match context.layout.network:
        case SetLayout(posted=store) | BagLayout(posted=store):
            _compare_stores(w, store)
        case FifoLayout() as network:
            queue = w.fresh("i")
            with w.nest(f"for {queue} in range({len(network.channels)}):"):
                _compare_queues(
                    w, w.variable(f"{network.base} + {queue} * {network.queue_cells}"), network.envelopes.words
                )


def _compare_stores(w: Writer, store: BitStore | SlotStore) -> None:
    """Compare equal-sized message sets. The smaller one has the least envelope of their symmetric difference."""
    if isinstance(store, SlotStore):
        if store.slots:
            _compare_cells(w, store.first, store.cells - 1)
    else:
        for cell in range(store.cells):
            _compare_bits(w, store.base + cell)


def _compare_bits(w: Writer, cell: int) -> None:
    differ, low = w.fresh("d"), w.fresh("l")
    w.emit(f"{differ} = a[{cell}] ^ b[{cell}]")
    w.emit(f"{low} = {differ} & -{differ}")
    with w.nest(f"if {differ} != 0:"):
        w.emit(f"return (a[{cell}] & {low}) != 0")


def _compare_sides(w: Writer, cell: int) -> None:
    """Compare bit sets lexicographically as sorted lists, so a prefix is smaller."""
    differ, low = w.fresh("d"), w.fresh("l")
    w.emit(f"{differ} = a[{cell}] ^ b[{cell}]")
    w.emit(f"{low} = {differ} & -{differ}")
    with w.nest(f"if (a[{cell}] & {low}) != 0:"):
        w.emit(f"return (b[{cell}] & -{low}) != 0")
    with w.nest(f"if {differ} != 0:"):
        w.emit(f"return (a[{cell}] & -{low}) == 0")


def _compare_queues(w: Writer, base: str, words: int) -> None:
    """Compare queues message by message. If one is a prefix of the other, the longer one is smaller."""
    position = w.fresh("i")
    shorter = w.variable(f"a[{base}] if a[{base}] < b[{base}] else b[{base}]")
    with w.nest(f"for {position} in range({base} + 1, {base} + 1 + {shorter} * {words}):"):
        _return_if_different(w, position)
    _return_if_different(w, base, f"a[{base}] > b[{base}]")
