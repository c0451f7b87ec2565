"""Kernels that permute one part of a state: a local state, the shared state or an envelope code.

`g` has the permutation `p` of each orbit that is not exact, one after the other. An exact orbit occurs only in shared
fields, where `sort_shared` puts it in order.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from functools import partial
from itertools import accumulate

from ....core.symmetry.canonical import Symmetry
from ..kernel.context import Context
from ..kernel.writer import Writer
from . import _sort
from .image import _permute_faults
from .messages import envelope_kernel, permute_code
from .permutation import OrbitPermutation
from .values import CellAddress, permute


def part_kernels(context: Context, symmetry: Symmetry) -> Iterator[str]:
    """Generate `rename_local`, `rename_shared`, `rename_code` and `sort_shared`. May raise `NotNative`."""
    layout = context.layout
    perms = [OrbitPermutation(context, orbit, number) for number, orbit in enumerate(symmetry.orbits)]
    loose = [perm for perm in perms if not perm.orbit.exact]
    offsets = dict(zip(loose, accumulate((perm.count for perm in loose), initial=0), strict=False))
    size = layout.cells - layout.shared

    def select(w: Writer, perm: OrbitPermutation) -> None:
        w.emit(f"p = at(g, {offsets[perm]})")

    w = Writer()
    for cluster in filter(context.numbers.get, layout.clusters):
        with w.nest(f"if {context.is_in(cluster, 'me')}:"):
            _in_turn(w, loose, layout.stride(cluster), 0, select, partial(_permute_fields, owner=cluster, base=0))
    yield from w.text("def rename_local(old: Words, new: Words, g: Words, me: Word) -> Word:")
    w = Writer()
    _in_turn(w, loose, size, layout.shared, select, _permute_shared)
    yield from w.text("def rename_shared(old: Words, new: Words, g: Words) -> Word:")
    w = Writer()
    _in_turn(w, [perm for perm in perms if perm.orbit.exact], size, layout.shared, _choose_order, _permute_shared)
    yield from w.text("def sort_shared(old: Words, new: Words) -> Word:")
    w = Writer()
    for perm in loose:
        yield from envelope_kernel(perm, f"rename_code{perm.number}")
        select(w, perm)
        permute_code(w, perm, f"rename_code{perm.number}", CellAddress("code", 0), CellAddress("code", 0))
    w.emit("return 0")
    yield from w.text("def rename_code(code: Words, g: Words) -> Word:")


Emitter = Callable[[Writer, OrbitPermutation], None]


def _in_turn(
    w: Writer, perms: Sequence[OrbitPermutation], size: int, base: int, choose: Emitter, apply: Emitter
) -> None:
    """Emit code that permutes one orbit after the other, from `old` to `new`. `u` and `v` point `base` cells before."""
    w.emit(f"copy(new, old, {size})")
    if len(perms) > 1:
        w.emit(f"between = cells({size})")
    for turn, perm in enumerate(perms):
        if turn:
            w.emit(f"copy(between, new, {size})")
        w.emit(f"u = at({'between' if turn else 'old'}, {-base})")
        w.emit(f"v = at(new, {-base})")
        choose(w, perm)
        apply(w, perm)


def _permute_fields(w: Writer, perm: OrbitPermutation, owner: str, base: int) -> None:
    for offset, rep in perm.context.layout.records[owner].fields.values():
        permute(w, perm, rep, CellAddress("u", base + offset), CellAddress("v", base + offset))


def _permute_shared(w: Writer, perm: OrbitPermutation) -> None:
    _permute_fields(w, perm, "", perm.context.layout.shared)
    if perm.cluster:
        _permute_faults(w, perm)


def _choose_order(w: Writer, perm: OrbitPermutation) -> None:
    """Emit the permutation `p` that sorts an exact orbit."""
    w.emit(f"p = cells({perm.count})")
    w.emit(f"q = cells({perm.count})")
    _sort(w, perm)
    with w.nest(f"for i in range({perm.count}):"):
        w.emit("p[q[i]] = i")
