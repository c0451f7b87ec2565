"""Kernels for a shard's visited set: ownership, and duplicate detection in memory and on disk.

On a bounded network, a state's key is its fingerprint. On an unbounded one it is the fingerprint of the control state,
and each table slot also points to a list of message sets.
"""

from __future__ import annotations

from ....codegen.dialect.intrinsics import (
    Word,
    Words,
    at,
    cas,
    cells,
    copy,
    fetch_add,
    kernel,
    load,
    lshr,
    prefetch,
    store,
)
from ...native.base.cells import (
    ARENA_USED,
    CANDIDATE,
    FREE,
    FREE_END,
    KEY,
    MASK,
    MESSAGE_WORDS,
    MESSAGES_AT,
    NEW_CTRL,
    NEW_MESSAGES,
    NOVELTY,
    OCCUPIED,
    OLD,
    ONE,
    PREFETCH,
    SET,
    SETS,
    WORDS,
)
from ...native.base.kernels import fingerprint, insert, mix
from .message_sets import has_more, lock, replace_subsets


@kernel
def owner_of(s: Words, shards: Word) -> Word:
    """Return the owning shard. The hash is independent of the key, which usually separates colliding states."""
    h = ONE
    for i in range(MESSAGES_AT):
        h = mix(h ^ s[i])
    return (lshr(h, 32) * shards) >> 32


@kernel
def partition(states: Words, n: Word, shards: Word, ordered: Words, ends: Words) -> Word:
    """Counting-sort states by owner. `ends` starts as `shards + 1` zeros and receives the end offsets."""
    for j in range(n):
        ends[owner_of(at(states, j * WORDS), shards) + 1] += 1
    for i in range(shards):
        ends[i + 1] += ends[i]
    for j in range(n):
        owner = owner_of(at(states, j * WORDS), shards)
        copy(at(ordered, ends[owner] * WORDS), at(states, j * WORDS), WORDS)
        ends[owner] += 1
    return 0


@kernel
def key_of(s: Words) -> Word:
    """Return the fingerprint of the control state."""
    bare = cells(WORDS)
    for i in range(WORDS):
        bare[i] = s[i] if i < MESSAGES_AT else 0
    return fingerprint(bare)


@kernel
def absorb(shared: Words, worker: Words, table: Words, arena: Words, states: Words, n: Word, candidates: Words) -> Word:
    """Insert states, which must fit. Write the new ones to `candidates` and return their count."""
    keys = cells(PREFETCH)
    mask = shared[MASK]
    found = 0
    slots = 0
    for j in range(n + PREFETCH):
        if j >= PREFETCH:
            s = at(states, (j - PREFETCH) * WORDS)
            key = keys[j & (PREFETCH - 1)]
            novelty = (
                insert_messages(shared, worker, table, arena, key, s)
                if MESSAGE_WORDS
                else NEW_CTRL * insert(table, mask, key)
            )
            found += write_candidate(at(candidates, found * (CANDIDATE + WORDS)), key, novelty, s)
            slots += novelty == NEW_CTRL
        if j < n:
            key = key_of(at(states, j * WORDS))
            prefetch(table, (key & mask) * (2 if MESSAGE_WORDS else 1))
            keys[j & (PREFETCH - 1)] = key
    fetch_add(shared, OCCUPIED, slots)
    return found


@kernel
def write_candidate(candidate: Words, key: Word, novelty: Word, s: Words) -> Word:
    """Write a candidate and return whether it is new."""
    candidate[KEY] = key
    candidate[NOVELTY] = novelty
    copy(at(candidate, CANDIDATE), s, WORDS)
    return novelty != OLD


@kernel
def slot_of(table: Words, mask: Word, key: Word) -> Word:
    """Return the offset of the key's slot, or of the free slot that it would take."""
    i = key & mask
    stored = load(table, 2 * i)
    while stored != 0 and stored != key:
        i = (i + 1) & mask
        stored = load(table, 2 * i)
    return 2 * i


@kernel
def insert_messages(shared: Words, worker: Words, table: Words, arena: Words, key: Word, s: Words) -> Word:
    """Add the state's messages to its antichain unless they are subsumed. Return the novelty code."""
    slot = slot_of(table, shared[MASK], key)
    while load(table, slot) != key and cas(table, slot, 0, key) != 0:
        slot = slot_of(table, shared[MASK], key)
    if worker[FREE] == worker[FREE_END]:
        worker[FREE] = fetch_add(shared, ARENA_USED, SETS * SET)
        worker[FREE_END] = worker[FREE] + SETS * SET
    first = lock(table, slot + 1)
    old = is_subsumed(arena, first, at(s, MESSAGES_AT), 0)
    store(table, slot + 1, first if old else replace_subsets(worker, arena, first, at(s, MESSAGES_AT)))
    if old:
        return OLD
    return NEW_MESSAGES if first else NEW_CTRL


@kernel
def is_subsumed(arena: Words, node: Word, messages: Words, strictly: Word) -> Word:
    """Return whether a set in the list starting at `node` subsumes `messages`."""
    while node != 0 and subsumes(at(arena, node + 1), messages, strictly) == 0:
        node = arena[node]
    return node != 0


@kernel
def subsumes(others: Words, messages: Words, strictly: Word) -> Word:
    """Return whether `others` is a superset of `messages`; a proper one if `strictly`."""
    return has_more(messages, others) == 0 and (strictly == 0 or has_more(others, messages) != 0)


@kernel
def filter_maximal(shared: Words, table: Words, arena: Words, states: Words, n: Word, candidates: Words) -> Word:
    """Write the states that are not strictly subsumed to `candidates` and return their count."""
    found = 0
    for j in range(n):
        s = at(states, j * WORDS)
        key = key_of(s)
        old = is_subsumed(arena, table[slot_of(table, shared[MASK], key) + 1], at(s, MESSAGES_AT), 1)
        found += write_candidate(at(candidates, found * (CANDIDATE + WORDS)), key, OLD if old else NEW_MESSAGES, s)
    return found


@kernel
def mark_duplicates(
    candidates: Words, keys: Words, numbers: Words, n: Word, block: Words, size: Word, strictly: Word
) -> Word:
    """Lower the novelty of candidates that match one of the `size` entries in a block of a sorted run.

    The `n` keys are sorted, and none exceeds the block's last key. `numbers` maps them to candidates.
    """
    i = 0
    for j in range(n):
        while block[i * SET] < keys[j]:
            i += 1
        k = i
        while k < size and block[k * SET] == keys[j]:
            candidate = at(candidates, numbers[j] * (CANDIDATE + WORDS))
            old = subsumes(at(block, k * SET + 1), at(candidate, CANDIDATE + MESSAGES_AT), strictly)
            candidate[NOVELTY] = OLD if old or candidate[NOVELTY] == OLD else NEW_MESSAGES
            k += 1
    return 0


@kernel
def binary_search(ordered: Words, n: Word, f: Word) -> Word:
    """Binary-search `n` sorted fingerprints for `f`. Requires `n >= 1`."""
    low = 0
    while n > 1:
        half = n >> 1
        low += half * (ordered[low + half] <= f)
        n -= half
    return ordered[low] == f
