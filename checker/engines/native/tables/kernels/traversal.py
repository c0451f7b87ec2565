"""Kernels that choose the states to expand: a sweep by rank on several threads, or breadth-first order on one."""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, copy, kernel, load, prefetch, store
from ..cells import (
    BASE,
    CONTROL,
    DISTINCT,
    EARLIER,
    ESSENTIAL_AT,
    EXPANDED,
    FLAG_BITS,
    FLAGS,
    HEAD,
    IS_LISTING,
    IS_ORDERED,
    ITEM,
    ITEMS_LEFT,
    KEY,
    KEY_AT,
    LOCK,
    MAX_TODO,
    MESSAGES,
    MOVED_AT,
    NEXT_AT,
    NEXT_ITEM,
    OPENED,
    OUTSIDE,
    PAUSE,
    PERMUTATION,
    PROCESSES,
    QUEUE_LENGTH,
    QUEUE_NEXT,
    QUEUED,
    RANK,
    REPLIES,
    RING,
    SCRATCH_AT,
    SEEN_WORDS,
    SET_WORDS,
    SHARD,
    SHARDS,
    SHARED_BASE,
    STATE_LIMIT,
    STOP,
    TODO,
    TODO_AT,
    TODO_ITEMS,
    TRIED_AT,
    WAITING,
)
from .antichains import add_tried, bucket_at, enqueue, first_node, flush, lock_bucket, merge, remember_tried
from .expansion import evaluate, expand, todo_at
from .guards import keep_essential
from .images import canonicalise
from .interning import differ, intern_local, intern_shared, process_at
from .messages import note_faults, offer, saturate
from .rows import row_of

SHARD_TURN = 64
"""The number of control states that a thread takes from a shard before it moves on."""


@kernel
def enter(a: Words, w: Words) -> Word:
    """Store the initial state whose cells are in scratch memory. TODO_AT has the messages that can be forged."""
    n = a[PROCESSES]
    m = at(w, a[SCRATCH_AT])
    moved = at(w, a[MOVED_AT])
    for p in range(n):
        moved[p] = intern_local(a, w, p, at(m, a[process_at(a, p) + BASE]))
        row_of(a, w, moved[p])
    moved[n] = intern_shared(a, w, at(m, a[SHARED_BASE]))
    note_faults(a, w, moved[n])
    w[PERMUTATION] = canonicalise(a, w)
    saturate(a, w, at(w, a[TODO_AT]), 0 if a[IS_ORDERED] else REPLIES)
    offer(a, w)
    return flush(a, w)


@kernel
def queued(a: Words, rank: Word) -> Word:
    """Count the control states that wait in a rank."""
    count = 0
    for shard in range(a[SHARDS]):
        count += a[bucket_at(a, rank, shard) + QUEUE_LENGTH]
    return count


@kernel
def next_rank(a: Words) -> Word:
    """Advance to the first rank that has work, and return the number of control states that wait in all ranks."""
    count = 0
    first = a[RANK]
    for rank in range(first, first + a[RING]):
        a[RANK] = rank if count == 0 else a[RANK]
        count += queued(a, rank)
    return count


@kernel
def sweep(a: Words, w: Words, budget: Word) -> Word:
    """Expand up to `budget` control states of the current rank."""
    idle = 0
    turn = 0
    while budget > 0 and idle < a[SHARDS] and load(a, STOP) == 0 and load(a, PAUSE) == 0:
        bucket = bucket_at(a, a[RANK], w[SHARD])
        flags = take_control(a, w, bucket) if load(a, bucket + HEAD) else -1
        if flags >= 0:
            is_first = flags & OPENED == 0
            if evaluate(a, w, is_first, 1):
                expand(a, w, is_first)
            elif a[IS_LISTING]:
                a[a[w[TODO_ITEMS] + CONTROL] + FLAGS] |= OUTSIDE
            budget -= 1
            idle = 0
            turn += 1
        elif w[WAITING]:
            flush(a, w)
            idle = 0
        else:
            idle += 1
        if flags < 0 or turn == SHARD_TURN:
            w[SHARD] += 1
            turn = 0
    if budget == 0:
        store(a, PAUSE, 1)
    return flush(a, w)


@kernel
def take_control(a: Words, w: Words, bucket: Word) -> Word:
    """Copy the first queued control state and its unexpanded sets. Return its earlier flags, or -1 if there is none."""
    words = a[SET_WORDS]
    lock_bucket(a, bucket)
    control = a[bucket + HEAD]
    flags = a[control + FLAGS] if control else -1
    if control:
        following = a[control + QUEUE_NEXT]
        store(a, bucket + HEAD, following)
        a[bucket + QUEUE_LENGTH] -= 1
        for line in range(first_node(a, 0) + words + 15 >> 3 if words < 48 else 8):
            prefetch(a, following + 8 * line)
        a[control + FLAGS] = flags & ~QUEUED | OPENED
        copy(at(w, a[KEY_AT]), at(a, control + KEY), a[PROCESSES] + 1)
        tried = flags >> FLAG_BITS
        w[EARLIER] = a[tried] if tried else 0
        for i in range(words):
            w[a[TRIED_AT] + i] = a[tried + 1 + i] if tried else 0
        count = 0
        node = first_node(a, control)
        while node != 0 and count < MAX_TODO:
            if a[node] & EXPANDED == 0:
                a[node] |= EXPANDED
                copy(at(w, todo_at(a, count)), at(a, node + 1), words)
                copy(at(w, todo_at(a, count) + words), at(a, first_node(a, control) - a[SEEN_WORDS]), a[SEEN_WORDS])
                if a[IS_LISTING]:
                    w[TODO_ITEMS + count] = a[node + 1 + words]
                if tried:
                    add_tried(a, w, tried, at(a, node + 1))
                count += 1
            node = a[node] >> 1
        w[TODO] = count
        while node != 0 and a[node] & EXPANDED:
            node = a[node] >> 1
        if node != 0:
            if tried == 0:
                remember_tried(a, w, control)
            enqueue(a, bucket, control)
    store(a, bucket + LOCK, 0)
    return flags


@kernel
def visit_items(a: Words, w: Words, expands: Word, budget: Word) -> Word:
    """Evaluate, or else expand, up to `budget` of the ITEMS_LEFT after ITEM. Return whether the state limit is reached.

    A subsumed item is expanded too: the set that subsumes it may lie deeper, and a trace should be short.
    """
    while w[ITEMS_LEFT] > 0 and budget > 0 and load(a, STOP) == 0:
        if w[DISTINCT] >= a[STATE_LIMIT]:
            return 1
        item = a[w[ITEM] + NEXT_ITEM]
        control = a[item + CONTROL]
        w[ITEM] = item
        w[ITEMS_LEFT] -= 1
        w[TODO] = 1
        budget -= 1
        copy(at(w, a[KEY_AT]), at(a, control + KEY), a[PROCESSES] + 1)
        copy(at(w, a[TODO_AT]), at(a, item + MESSAGES), a[SET_WORDS])
        if expands == 0:
            is_within = evaluate(a, w, a[control + FLAGS] & OPENED == 0, 1)
            a[control + FLAGS] |= OPENED if is_within else OPENED | OUTSIDE
        elif evaluate(a, w, 0, 0):
            expand_item(a, w, control)
    return 0


@kernel
def expand_item(a: Words, w: Words, control: Word) -> Word:
    """Take the send-only steps of the current item, and then all others."""
    words = a[SET_WORDS]
    messages = at(w, a[TODO_AT])
    copy(at(w, a[MOVED_AT]), at(w, a[KEY_AT]), a[PROCESSES] + 1)
    note_faults(a, w, w[a[KEY_AT] + a[PROCESSES]])
    saturate(a, w, messages, REPLIES)
    if differ(messages, at(w, a[NEXT_AT]), words):
        copy(messages, at(w, a[NEXT_AT]), words)
        if keep_essential(a, w, at(w, a[KEY_AT]), messages):
            merge(a, w, control, at(w, a[ESSENTIAL_AT]))
        else:
            merge(a, w, control, messages)
        evaluate(a, w, 0, 1)
    is_first = a[control + FLAGS] >> FLAG_BITS == 0
    tried = remember_tried(a, w, control) if is_first else a[control + FLAGS] >> FLAG_BITS
    w[EARLIER] = a[tried]
    copy(at(w, a[TRIED_AT]), at(a, tried + 1), words)
    add_tried(a, w, tried, messages)
    expand(a, w, is_first)
    return flush(a, w)
