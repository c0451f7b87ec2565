"""Kernels for a process with too many local states, of which the analysis explores only a sample.

All local states with the same *projection*, which is a few small fields, are predicted to have the same classes of
messages and the same depth. The search relies on no prediction: it verifies each local state and move that it reaches.
"""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, cas, kernel, load, lshr, mul, store
from ..cells import (
    CLASSES,
    COLUMNS,
    DEPTH,
    FIELD_CELLS,
    MAX_DROP,
    MAX_TWINS,
    MISPREDICTED,
    NOTE,
    NOVELTY,
    NOVELTY_BITS,
    ORBIT_FIRST,
    PAYLOAD,
    PROJECTION,
    PROJECTION_EXTRA,
    PROJECTION_MASK,
    PROJECTION_TAG,
    RENAMED_AT,
    SUCCESSION_TAG,
    SURPRISE,
    TWINS,
)
from .analysis import class_entry
from .interning import SPREAD, halt, intern, process_at, process_of


@kernel
def is_sampled(a: Words, local: Word) -> Word:
    """Return nonzero if the analysis has only a sample of the local states of this one's process."""
    return a[process_at(a, process_of(a, local)) + PROJECTION_MASK]


@kernel
def projection_of(a: Words, w: Words, local: Word) -> Word:
    """Intern the projection of a local state. No permutation changes it."""
    if load(a, local + PROJECTION) == 0:
        process = process_at(a, process_of(a, local))
        size = a[process + FIELD_CELLS]
        masked = at(w, a[RENAMED_AT])
        for i in range(size):
            masked[i] = a[local + PAYLOAD + i] & a[a[process + PROJECTION_MASK] + i]
        masked[size] = a[process + ORBIT_FIRST]
        store(a, local + PROJECTION, intern(a, w, PROJECTION_TAG, masked, size + 1, PROJECTION_EXTRA))
    return load(a, local + PROJECTION)


@kernel
def is_novel(a: Words, s: Words, local: Word, projection: Word) -> Word:
    """Return whether a local state is the first of its projection with some value of a cell, or of a pair of cells.

    Pairs count only while the projection has few states (Lipovetzky and Geffner, Width and Serialization, 2012).
    """
    process = process_at(a, process_of(a, local))
    mask = at(a, a[process + PROJECTION_MASK])
    fields = at(a, local + PAYLOAD)
    found = 0
    for i in range(a[process + FIELD_CELLS]):
        if mask[i] == 0:
            one = mul(mul(projection << 12 | i, SPREAD) + fields[i], SPREAD)
            for j in range(0 if a[projection + TWINS] < MAX_TWINS else i, i + 1):
                bit = lshr(mul(mul(one ^ lshr(one, 29) ^ j, SPREAD) + fields[j], SPREAD), 64 - NOVELTY_BITS)
                cell = s[NOVELTY] + (bit >> 6)
                found |= ~s[cell] & 1 << (bit & 63)
                s[cell] |= 1 << (bit & 63)
    return found != 0


@kernel
def mispredict(a: Words, local: Word) -> Word:
    """Stop the search, because the sample lacks what it takes to predict a local state or one of its moves."""
    cas(a, SURPRISE, 0, local)
    return halt(a, MISPREDICTED)


@kernel
def predict(a: Words, w: Words, local: Word) -> Word:
    """Give a local state the depth and the classes of its projection. Return 0 if the sample has no such state."""
    first = a[projection_of(a, w, local) + NOTE]
    if first == 0:
        return 0
    a[local + DEPTH] = a[first + DEPTH]
    a[local + CLASSES] = a[first + CLASSES]
    return 1


@kernel
def is_predicted_move(a: Words, w: Words, local: Word, result: Word, is_crash: Word) -> Word:
    """Return whether a move lowers the depth no more than it may, splits no class and revives no dead message."""
    if predict(a, w, result) == 0 or a[local + DEPTH] - a[result + DEPTH] > (a[MAX_DROP] if is_crash else 0):
        return 0
    before = a[local + CLASSES]
    after = a[result + CLASSES]
    if before == after:
        return 1
    columns = a[process_at(a, process_of(a, local)) + COLUMNS]
    key = at(w, a[RENAMED_AT])
    key[0] = before
    key[1] = after
    key[2] = columns
    succession = intern(a, w, SUCCESSION_TAG, key, 3, 1)
    if load(a, succession + NOTE) == 0:
        for m in range(columns):
            old = class_entry(a, before, m)
            new = class_entry(a, after, m)
            if new != class_entry(a, after, old >> 1) or new & ~old & 1:
                return 0
        store(a, succession + NOTE, 1)
    return 1
