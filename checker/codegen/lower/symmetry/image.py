"""Kernel that applies a permutation of one orbit to a state."""

from __future__ import annotations

from collections.abc import Iterator
from typing import assert_never

from ...layout.faults import ByzantineLayout, CrashLayout, PartitionLayout
from ..kernel.cells import Cell, add, bit_and, bit_or, load, multiply, shift_left, shift_right
from ..kernel.writer import Writer
from .messages import permute_network, permute_store
from .permutation import OrbitPermutation
from .values import CellAddress, permute


def image_kernel(perm: OrbitPermutation, name: str, code: str) -> Iterator[str]:
    """Generate `name(u, v, p, q)`, which writes to `v` the image of `u` when member `i` maps to `p[i]`.

    `q` is the inverse of `p`. `code` names the kernel that permutes an envelope code.
    """
    layout = perm.context.layout
    w = Writer()
    w.emit(f"copy(v, u, {layout.cells})")
    for cluster in layout.clusters:
        _permute_processes(w, perm, cluster)
    for offset, rep in layout.records[""].fields.values():
        permute(w, perm, rep, CellAddress("u", layout.shared + offset), CellAddress("v", layout.shared + offset))
    if layout.envelopes.blocks and _affects_envelopes(perm):
        permute_network(w, perm, code)
        if layout.sent is not None:
            permute_store(w, perm, layout.sent, code)
    if perm.cluster:
        _permute_faults(w, perm)
    yield from w.text(f"def {name}(u: Words, v: Words, p: Words, q: Words) -> Word:")


def _affects_envelopes(perm: OrbitPermutation) -> bool:
    return bool(perm.cluster) or any(perm.names(payload.rep) for payload in perm.context.layout.envelopes.messages)


def _permute_processes(w: Writer, perm: OrbitPermutation, cluster: str) -> None:
    """Permute the references in a cluster's records, and reorder the records if the cluster is the orbit."""
    layout = perm.context.layout
    first, count = layout.clusters[cluster]
    stride, base = layout.stride(cluster), layout.base(first) if count else 0
    fields = [(offset, rep) for offset, rep in layout.records[cluster].fields.values() if perm.names(rep)]
    moves = cluster == perm.cluster and stride > 0
    if not moves and not fields:
        return
    number = w.fresh("i")
    with w.nest(f"for {number} in range({count}):"):
        new = w.let(_start(base, number, stride))
        old = w.let(_start(base, load("q", number), stride)) if moves else new
        if moves:
            w.emit(f"copy(at(v, {new}), at(u, {old}), {stride})")
        for offset, rep in fields:
            permute(w, perm, rep, CellAddress("u", add(old, offset)), CellAddress("v", add(new, offset)))


def _start(base: int, number: Cell, stride: int) -> Cell:
    return add(multiply(number, stride), base)


def _permute_faults(w: Writer, perm: OrbitPermutation) -> None:
    """Permute the sets of affected processes. A partition is normalised to process 0's side."""
    all_processes = (1 << len(perm.context.system.refs)) - 1
    for fault in perm.context.layout.faults:
        if isinstance(fault, PartitionLayout):
            side = _permute_process_set(w, perm, fault.side)
            flip = f"{all_processes} if {side} != 0 and ({side} & 1) == 0 else 0"
            w.emit(f"v[{fault.side}] = {side} ^ ({flip})")
        elif isinstance(fault, CrashLayout | ByzantineLayout):
            if fault.tracks_processes:
                w.emit(f"v[{fault.affected}] = {_permute_process_set(w, perm, fault.affected)}")
        else:
            assert_never(fault)


def _permute_process_set(w: Writer, perm: OrbitPermutation, cell: int) -> Cell:
    """Build the image of a bit set of processes."""
    others = ~(((1 << perm.count) - 1) << perm.first)
    moved = bit_and(load("u", cell), others)
    for i in range(perm.count):
        one = bit_and(shift_right(load("u", cell), perm.first + i), 1)
        moved = bit_or(moved, shift_left(one, add(load("p", i), perm.first)))
    return w.let(moved)
