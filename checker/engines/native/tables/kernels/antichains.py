"""Kernels that store control states with their maximal message sets. A bucket's lock guards all that is in it."""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, copy, kernel, load, lshr, prefetch, store
from ..cells import (
    ADDRESS_BITS,
    BUCKET_CELLS,
    BUCKETS,
    CAPACITY,
    CONTROL,
    COUNT,
    ESSENTIAL_AT,
    EXPANDED,
    FLAG_BITS,
    FLAGS,
    FREE_CONTROLS,
    FREE_NODES,
    FREE_TABLES,
    FULL,
    HEAD,
    HEARS,
    IS_LISTING,
    IS_ORDERED,
    ITEM,
    ITEMS_FOUND,
    KEY,
    LAST_ITEM,
    LOCK,
    MESSAGES,
    NEXT_ITEM,
    OPENED,
    PARENT_ITEM,
    PATH_LENGTH,
    PROCESSES,
    QUEUE_LENGTH,
    QUEUE_NEXT,
    QUEUED,
    RANK,
    RING,
    SEEN_WORDS,
    SET_WORDS,
    SHARDS,
    SIZE_BITS,
    SLOTS,
    STOP,
    TAIL,
    USED,
    WAITING,
    WAITING_AT,
    WAITING_BUCKET,
    WAITING_HASH,
    WAITING_KEY,
    WAITING_PARENT,
)
from .guards import keep_essential
from .interning import acquire, allocate, clear, differ, halt, hash_cells, slot_mask

ADDRESS = (1 << ADDRESS_BITS) - 1
FIRST_SIZE = 3
"""The logarithm of the number of slots in a new bucket."""


@kernel
def has_more(messages: Words, others: Words, words: Word) -> Word:
    """Return nonzero unless `messages` is a subset of `others`."""
    found = 0
    for i in range(words):
        found |= messages[i] & ~others[i]
    return found


@kernel
def unite(messages: Words, others: Words, words: Word) -> Word:
    """Add `others` to `messages`. Return nonzero if that changes them."""
    found = 0
    for i in range(words):
        found |= others[i] & ~messages[i]
        messages[i] |= others[i]
    return found


@kernel
def first_node(a: Words, control: Word) -> Word:
    """Return the node that lies inside a control state."""
    return control + KEY + a[PROCESSES] + 1 + a[SEEN_WORDS]


@kernel
def node_size(a: Words) -> Word:
    """Return the number of cells in a node."""
    return 1 + a[SET_WORDS] + a[IS_LISTING]


@kernel
def lock_bucket(a: Words, bucket: Word) -> Word:
    """Lock a bucket, unless there is only one thread."""
    if a[SHARDS] > 1:
        acquire(a, bucket + LOCK)
    return 0


@kernel
def reuse(a: Words, w: Words, free: Word, size: Word) -> Word:
    """Return cells from the worker's list at `free`, or else new ones."""
    address = w[free]
    if address == 0:
        return allocate(a, w, size)
    w[free] = a[address]
    prefetch(a, w[free])
    prefetch(a, w[free] + 8)
    prefetch(a, w[free] + 16)
    return address


@kernel
def release(a: Words, w: Words, free: Word, address: Word) -> Word:
    """Put cells on the worker's list at `free`."""
    a[address] = w[free]
    w[free] = address
    return 0


@kernel
def waiting_at(a: Words, i: Word) -> Word:
    """Return the offset of a waiting successor in a worker's region."""
    return a[WAITING_AT] + i * (WAITING_KEY + a[PROCESSES] + 1 + a[SET_WORDS] + a[SEEN_WORDS])


@kernel
def flush(a: Words, w: Words) -> Word:
    """Store the waiting successors."""
    size = first_node(a, 0) + a[SET_WORDS]
    for i in range(w[WAITING]):
        waiting = at(w, waiting_at(a, i))
        table = load(a, waiting[WAITING_BUCKET] + SLOTS)
        control = a[(table >> SIZE_BITS) + home_slot(waiting[WAITING_HASH], slot_mask(table))] & ADDRESS
        for line in range(size + 15 >> 3 if size < 56 else 8):
            prefetch(a, control + 8 * line)
    for i in range(w[WAITING]):
        waiting = at(w, waiting_at(a, i))
        if load(a, STOP) == 0:
            lock_bucket(a, waiting[WAITING_BUCKET])
            store_successor(a, w, waiting)
            store(a, waiting[WAITING_BUCKET] + LOCK, 0)
    w[WAITING] = 0
    return 0


@kernel
def store_successor(a: Words, w: Words, waiting: Words) -> Word:
    """Store a successor, and queue it unless it is subsumed."""
    n = a[PROCESSES] + 1
    words = a[SET_WORDS]
    bucket = waiting[WAITING_BUCKET]
    whole = at(waiting, WAITING_KEY + n)
    messages = at(whole, 0)
    if a[IS_ORDERED] and keep_essential(a, w, at(waiting, WAITING_KEY), whole):
        messages = at(w, a[ESSENTIAL_AT])
    if 2 * a[bucket + COUNT] >= slot_mask(a[bucket + SLOTS]) and grow_bucket(a, w, bucket) == 0:
        return 0
    slot = find_slot(a, a[bucket + SLOTS], waiting[WAITING_HASH], at(waiting, WAITING_KEY))
    control = a[slot] & ADDRESS
    is_new = control == 0
    if is_new:
        control = reuse(a, w, FREE_CONTROLS, first_node(a, 0) + node_size(a))
        a[slot] = waiting[WAITING_HASH] & ~ADDRESS | control
        a[bucket + COUNT] += 1
        a[control + FLAGS] = 0
        copy(at(a, control + KEY), at(waiting, WAITING_KEY), n)
        copy(at(a, control + KEY + n), at(messages, words), a[SEEN_WORDS])
        a[first_node(a, control)] = 0
        copy(at(a, first_node(a, control) + 1), messages, words)
    elif merge(a, w, control, messages) == 0:
        return 0
    if a[IS_LISTING]:
        note_path(a, w, control, waiting, is_new)
    if a[IS_ORDERED]:
        append_item(a, w, control, whole)
    elif a[control + FLAGS] & QUEUED == 0:
        enqueue(a, bucket, control)
    return 0


@kernel
def find_slot(a: Words, table: Word, h: Word, key: Words) -> Word:
    """Return the slot that has a key, or the free one where it belongs."""
    mask = slot_mask(table)
    slots = table >> SIZE_BITS
    i = home_slot(h, mask)
    while a[slots + i] != 0:
        if (a[slots + i] ^ h) & ~ADDRESS == 0 and not differ(
            at(a, (a[slots + i] & ADDRESS) + KEY), key, a[PROCESSES] + 1
        ):
            break
        i = i + 1 & mask
    return slots + i


@kernel
def home_slot(h: Word, mask: Word) -> Word:
    """Return the first slot to try. It depends on the bits that a slot keeps, unless the table is too large."""
    return (lshr(h, ADDRESS_BITS) | lshr(h, 16) << 64 - ADDRESS_BITS) & mask


@kernel
def grow_bucket(a: Words, w: Words, bucket: Word) -> Word:
    """Double the slots of a bucket. Return 0 if there is no room."""
    old = a[bucket + SLOTS]
    size = (old & (1 << SIZE_BITS) - 1) + 1 if old else FIRST_SIZE
    if load(a, USED) + (1 << size) > a[CAPACITY]:
        return halt(a, FULL)
    slots = reuse(a, w, FREE_TABLES + size, 1 << size)
    clear(at(a, slots), 1 << size)
    if old:
        for slot in range(old >> SIZE_BITS, (old >> SIZE_BITS) + slot_mask(old) + 1):
            if a[slot] != 0:
                h = a[slot]
                if size > 64 - ADDRESS_BITS:
                    h = hash_cells(0, at(a, (h & ADDRESS) + KEY), a[PROCESSES] + 1)
                i = home_slot(h, (1 << size) - 1)
                while a[slots + i] != 0:
                    i = i + 1 & (1 << size) - 1
                a[slots + i] = a[slot]
        release(a, w, FREE_TABLES + size - 1, old >> SIZE_BITS)
    store(a, bucket + SLOTS, slots << SIZE_BITS | size)
    return 1


@kernel
def merge(a: Words, w: Words, control: Word, messages: Words) -> Word:
    """Add a message set, and the observed messages behind it, to a control state. Return whether anything is new."""
    words = a[SET_WORDS]
    first = first_node(a, control)
    sees_more = unite(at(a, first - a[SEEN_WORDS]), at(messages, words), a[SEEN_WORDS])
    node = first
    while node != 0 and has_more(messages, at(a, node + 1), words):
        node = a[node] >> 1
    if node != 0 and sees_more == 0:
        return 0
    if a[control + FLAGS] & OPENED and a[control + FLAGS] >> FLAG_BITS == 0 and a[IS_ORDERED] == 0:
        remember_tried(a, w, control)
    if node == 0:
        replace_subsets(a, w, first, messages)
    # A larger union has to reach the successors of every set.
    node = first if sees_more else 0
    while node != 0:
        a[node] &= ~EXPANDED
        node = a[node] >> 1
    return 1


@kernel
def replace_subsets(a: Words, w: Words, first: Word, messages: Words) -> Word:
    """Put a set in the place of its first subset and remove the others, or else append it."""
    words = a[SET_WORDS]
    place = 0
    last = 0
    node = first
    while node != 0:
        following = a[node] >> 1
        if has_more(at(a, node + 1), messages, words):
            last = node
        elif place == 0:
            place = node
            last = node
        else:
            a[last] = a[last] & EXPANDED | following << 1
            release(a, w, FREE_NODES, node)
        node = following
    if place == 0:
        place = reuse(a, w, FREE_NODES, node_size(a))
        a[place] = 0
        a[last] |= place << 1
    a[place] &= ~EXPANDED
    copy(at(a, place + 1), messages, words)
    return 0


@kernel
def remember_tried(a: Words, w: Words, control: Word) -> Word:
    """Keep the union of the expanded sets, so that a second expansion does not count their steps again."""
    words = a[SET_WORDS]
    tried = reuse(a, w, FREE_NODES, node_size(a))
    clear(at(a, tried), 1 + words)
    node = first_node(a, control)
    while node != 0:
        if a[node] & EXPANDED:
            add_tried(a, w, tried, at(a, node + 1))
        node = a[node] >> 1
    a[control + FLAGS] |= tried << FLAG_BITS
    return tried


@kernel
def add_tried(a: Words, w: Words, tried: Word, messages: Words) -> Word:
    """Note that a set is expanded. A quorum guard may pass on the union but on no set, so guards need each of them."""
    unite(at(a, tried + 1), messages, a[SET_WORDS])
    if a[HEARS]:
        node = reuse(a, w, FREE_NODES, node_size(a))
        copy(at(a, node + 1), messages, a[SET_WORDS])
        a[node] = a[tried]
        a[tried] = node
    return 0


@kernel
def enqueue(a: Words, bucket: Word, control: Word) -> Word:
    """Append a control state to the queue of its bucket."""
    a[control + FLAGS] |= QUEUED
    a[control + QUEUE_NEXT] = 0
    store(a, a[bucket + TAIL] + QUEUE_NEXT if a[bucket + HEAD] else bucket + HEAD, control)
    a[bucket + TAIL] = control
    a[bucket + QUEUE_LENGTH] += 1
    return 0


@kernel
def append_item(a: Words, w: Words, control: Word, messages: Words) -> Word:
    """Append a state to the next level of the breadth-first search. Its parent is the current item."""
    item = allocate(a, w, MESSAGES + a[SET_WORDS])
    a[item + PARENT_ITEM] = w[ITEM]
    a[item + CONTROL] = control
    copy(at(a, item + MESSAGES), messages, a[SET_WORDS])
    a[w[LAST_ITEM] + NEXT_ITEM] = item
    w[LAST_ITEM] = item
    w[ITEMS_FOUND] += 1
    return 0


@kernel
def note_path(a: Words, w: Words, control: Word, waiting: Words, is_new: Word) -> Word:
    """Give the set of a successor that has just been stored its item, and list the control state if it `is_new`."""
    words = a[SET_WORDS]
    parent = waiting[WAITING_PARENT]
    item = allocate(a, w, PATH_LENGTH + 1)
    a[item + PARENT_ITEM] = parent
    a[item + CONTROL] = control
    a[item + PATH_LENGTH] = a[parent + PATH_LENGTH] + 1 if parent else 0
    node = first_node(a, control)
    while node != 0:
        if not differ(at(a, node + 1), at(waiting, WAITING_KEY + a[PROCESSES] + 1), words):
            a[node + 1 + words] = item
        node = a[node] >> 1
    if is_new:
        a[w[LAST_ITEM] + NEXT_ITEM] = item
        w[LAST_ITEM] = item
    return 0


@kernel
def retire(a: Words, w: Words, first: Word, end: Word) -> Word:
    """Free the control states in some shards of the current rank, which no step can reach again."""
    for shard in range(first, end):
        bucket = bucket_at(a, a[RANK], shard)
        table = a[bucket + SLOTS]
        if table:
            slots = at(a, table >> SIZE_BITS)
            for i in range(slot_mask(table) + 1):
                ahead = slots[i + 16 & slot_mask(table)] & ADDRESS
                prefetch(a, ahead)
                prefetch(a, first_node(a, ahead))
                if slots[i] != 0:
                    release_control(a, w, slots[i] & ADDRESS)
            release(a, w, FREE_TABLES + (table & (1 << SIZE_BITS) - 1), table >> SIZE_BITS)
            clear(at(a, bucket), BUCKET_CELLS)
    return 0


@kernel
def release_control(a: Words, w: Words, control: Word) -> Word:
    """Free a control state and its nodes."""
    node = a[control + FLAGS] >> FLAG_BITS
    while node != 0:
        following = a[node]
        release(a, w, FREE_NODES, node)
        node = following
    node = a[first_node(a, control)] >> 1
    while node != 0:
        following = a[node] >> 1
        release(a, w, FREE_NODES, node)
        node = following
    release(a, w, FREE_CONTROLS, control)
    return 0


@kernel
def bucket_at(a: Words, rank: Word, shard: Word) -> Word:
    """Return the bucket of a rank and shard. Ranks wrap around a ring that no step can span."""
    return a[BUCKETS] + ((rank & a[RING] - 1) * a[SHARDS] + (shard & a[SHARDS] - 1)) * BUCKET_CELLS
