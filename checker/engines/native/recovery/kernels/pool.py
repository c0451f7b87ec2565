"""Interning of keys of any length, and calls of Python."""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, copy, invoke, kernel, lshr, mul, pointer
from .....codegen.interfaces.packed_steps import HASH_ONE, HASH_TWO
from ..cells import (
    ANSWERED,
    CALLBACK,
    DATA,
    END,
    ENTRIES,
    ENTRY_HEAD,
    FIRST_ENTRY,
    INDEX,
    INDEX_MASK,
    IS_ABORTED,
    IS_FULL,
    LENGTH,
    LINK,
    MARK,
    SEEN,
    STOPPED,
    USED,
    WORK,
)

FIRST_SLOTS = 1024
ENTRY_MASK = 0xFFFFFFFF


@kernel
def clear_pool(pool: Words) -> Word:
    """Forget all entries."""
    pool[USED] = FIRST_ENTRY
    pool[ENTRIES] = 0
    return new_index(pool, FIRST_SLOTS)


@kernel
def new_index(pool: Words, slots: Word) -> Word:
    """Allocate an empty index."""
    pool[INDEX] = pool[USED]
    pool[INDEX_MASK] = slots - 1
    pool[USED] += slots
    for slot in range(slots):
        pool[pool[INDEX] + slot] = 0
    return 0


@kernel
def grow_index(pool: Words) -> Word:
    """Double the index, or else mark the pool as full."""
    old = at(pool, pool[INDEX])
    slots = pool[INDEX_MASK] + 1
    if pool[USED] + 2 * slots > pool[END]:
        if pool[USED] <= pool[END]:
            pool[USED] = pool[END] + 1
        return 0
    new_index(pool, 2 * slots)
    index = at(pool, pool[INDEX])
    for position in range(slots):
        if old[position] != 0:
            slot = old[position] >> 32 & pool[INDEX_MASK]
            while index[slot] != 0:
                slot = slot + 1 & pool[INDEX_MASK]
            index[slot] = old[position]
    return 0


@kernel
def compare(left: Words, right: Words, length: Word) -> Word:
    """Return -1, 0 or 1 for the lexicographic order of two keys."""
    for i in range(length):
        if left[i] != right[i]:
            return -1 if left[i] < right[i] else 1
    return 0


@kernel
def intern(pool: Words, key: Words, length: Word) -> Word:
    """Return the entry of a key. A new one has zeros in its other cells."""
    pool[WORK] += length + 8
    digest = length
    for i in range(length):
        digest = mul(digest ^ key[i], HASH_ONE)
        digest ^= lshr(digest, 32)
    digest = lshr(mul(digest, HASH_TWO), 33)
    index = at(pool, pool[INDEX])
    slot = digest & pool[INDEX_MASK]
    while index[slot] != 0:
        entry = index[slot] & ENTRY_MASK
        if (
            index[slot] >> 32 == digest
            and pool[entry + LENGTH] == length
            and compare(at(pool, entry), key, length) == 0
        ):
            return entry
        slot = slot + 1 & pool[INDEX_MASK]
    entry = pool[USED] + ENTRY_HEAD
    pool[USED] = entry + length
    pool[entry + LENGTH] = length
    pool[entry + MARK] = 0
    pool[entry + DATA] = 0
    pool[entry + LINK] = 0
    copy(at(pool, entry), key, length)
    index[slot] = digest << 32 | entry
    pool[ENTRIES] += 1
    if 2 * pool[ENTRIES] > pool[INDEX_MASK]:
        grow_index(pool)
    return entry


@kernel
def stop(c: Words, reason: Word) -> Word:
    """End the current call without an answer. Return 0."""
    if reason > c[STOPPED]:
        c[STOPPED] = reason
    return 0


@kernel
def is_stopped(c: Words) -> Word:
    """Return whether the current call has to end. Every loop that interns keys asks this."""
    seen = pointer(c[SEEN])
    if c[USED] > c[END] or seen[USED] > seen[END]:
        stop(c, IS_FULL)
    return c[STOPPED]


@kernel
def call_python(c: Words, request: Word, point: Words, first: Word, second: Word, third: Word) -> Word:
    """Return the answer to a request. An exception, which cannot pass through machine code, stops the call."""
    c[ANSWERED] = 0
    answer = invoke(c[CALLBACK], request, point, first, second, third)
    if c[ANSWERED] == 0:
        return stop(c, IS_ABORTED)
    return answer


KERNELS = (clear_pool, new_index, grow_index, compare, intern, stop, is_stopped, call_python)
