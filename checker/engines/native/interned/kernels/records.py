"""Kernels that intern the parts of packed states, and that convert between packed and interned states."""

from __future__ import annotations

from .....codegen.dialect.intrinsics import (
    Word,
    Words,
    at,
    cas,
    cells,
    copy,
    fetch_add,
    invoke,
    kernel,
    load,
    lshr,
    mul,
    pointer,
    udiv,
    urem,
)
from .....codegen.interfaces.interned_steps import CRASH, HEAL, PARTITION
from ..cells import (
    ARENA_END,
    ARENA_USED,
    BLOCKED,
    BUCKET_BITS,
    BUCKETS,
    CELLS,
    CHANNELS,
    DELIVERIES,
    DELIVERY_BUCKETS,
    DOWN,
    EVENT_AFFECTED,
    EVENT_BUDGET,
    EVENT_COUNT,
    EVENT_KIND,
    EVENT_PROCESS,
    EVENTS,
    EXHAUSTED,
    FAULT_CELLS,
    FAULTS_AT,
    HIGH,
    ID,
    ID_WORDS,
    IMAGE,
    INDEX_BITS,
    IS_FIFO,
    IS_OBSERVED,
    KEY,
    KEY_WORDS,
    KINDS,
    LANES,
    LOCAL_COUNT,
    LOCALS,
    LOW,
    MAX_ID,
    MESSAGE_COUNTS,
    MESSAGE_PART,
    MESSAGES,
    MODEL_SCRATCH,
    NET_WORDS,
    NEW_NUMBER,
    NEXT,
    ORDER,
    ORDER_CELLS,
    ORDERS,
    OUT_OF_IDS,
    OUT_OF_LANES,
    PACKED_WORDS,
    PART,
    PART_MASK,
    PART_WORD,
    PAYLOAD_BITS,
    PERMUTATIONS,
    PERMUTE_STATE,
    PROCESSES,
    QUEUE_LENGTH,
    QUEUE_SLOT,
    QUEUES,
    RANK,
    RECEIVER,
    REST_COUNT,
    RESTS,
    SENDER,
    SENT_IDS,
    SHARED_AT,
    SHARED_CELLS,
    SIDE_COUNT,
    SIDES,
    SIGNATURE,
    SLOTS,
    SPREAD,
    STATE_VIEWS,
    STATE_WORDS,
    TABLES,
    UNPACK,
    UNPACKED,
    VIEW_CELL,
    VIEW_CELLS,
    VIEW_COUNT,
    VIEWS,
)
from .lanes import code_of, count_from, lane, set_lane


@kernel
def read_cell(packed: Words, place: Word) -> Word:
    """Return a cell of a packed state."""
    return lshr(packed[place >> 12], place >> 6 & 63) & (1 << (place & 63)) - 1


@kernel
def write_cell(packed: Words, place: Word, value: Word) -> Word:
    """Replace a cell of a packed state."""
    packed[place >> 12] ^= (read_cell(packed, place) ^ value) << (place >> 6 & 63)
    return 0


@kernel
def clear_cells(first: Words, count: Word) -> Word:
    """Set cells to zero."""
    for i in range(count):
        first[i] = 0
    return 0


@kernel
def read_part(packed: Words, part: Word, key: Words) -> Word:
    """Copy a part of a packed state to `key`."""
    for i in range(KEY_WORDS):
        key[i] = packed[PART_WORD[part * KEY_WORDS + i]] & PART_MASK[part * KEY_WORDS + i]
    return 0


@kernel
def write_part(packed: Words, record: Words) -> Word:
    """Replace a part of a packed state with the key of a record."""
    for i in range(KEY_WORDS):
        j = record[PART] * KEY_WORDS + i
        packed[PART_WORD[j]] = packed[PART_WORD[j]] & ~PART_MASK[j] | record[KEY + i]
    return 0


@kernel
def write_message(packed: Words, rank: Word, code: Word) -> Word:
    """Append a message to its queue in a packed state."""
    queue = CHANNELS - rank if IS_FIFO else 0
    length = read_cell(packed, QUEUE_LENGTH[queue])
    if length < SLOTS:
        write_cell(packed, QUEUE_SLOT[queue * SLOTS + length], code)
        write_cell(packed, QUEUE_LENGTH[queue], length + 1)
    return 0


@kernel
def hash_part(part: Word, key: Words) -> Word:
    """Hash a key."""
    h = part
    for i in range(KEY_WORDS):
        h = mul(h, SPREAD)
        h = mul(h ^ lshr(h, 29) ^ key[i], SPREAD)
    return mul(h ^ lshr(h, 32), SPREAD)


@kernel
def allocate(t: Words, size: Word) -> Word:
    """Return the address of zeroed cells, or 0 if the arena is full."""
    first = fetch_add(t, ARENA_USED, size)
    if first + size > t[ARENA_END]:
        t[EXHAUSTED] |= OUT_OF_IDS
        return 0
    return first


@kernel
def find_record(t: Words, record: Word, part: Word, key: Words) -> Word:
    """Return the id of a key in the list that starts at `record`, or 0."""
    while record != 0:
        differs = t[record + PART] ^ part
        for i in range(KEY_WORDS):
            differs |= t[record + KEY + i] ^ key[i]
        if differs == 0:
            return t[record + ID]
        record = t[record + NEXT]
    return 0


@kernel
def known_id(t: Words, part: Word, key: Words) -> Word:
    """Return the id of a key, or 0 if it has none yet."""
    return find_record(t, load(t, BUCKETS + lshr(hash_part(part, key), 64 - BUCKET_BITS)), part, key)


@kernel
def new_record(t: Words, part: Word, key: Words, size: Word, counter: Word, most: Word) -> Word:
    """Allocate a record with the next number of a counter as its id. Return its address, or 0."""
    number = fetch_add(t, counter, 1) + 1
    if number > most:
        t[EXHAUSTED] |= OUT_OF_IDS
        return 0
    record = allocate(t, size)
    if record:
        t[record + PART] = part
        t[record + ID] = number
        copy(at(t, record + KEY), key, KEY_WORDS)
    return record


@kernel
def publish_record(t: Words, record: Word) -> Word:
    """Make a complete record known. Return its id, or that of an equal record that another thread published first."""
    bucket = BUCKETS + lshr(hash_part(t[record + PART], at(t, record + KEY)), 64 - BUCKET_BITS)
    found = 0
    while found == 0:
        first = load(t, bucket)
        found = find_record(t, first, t[record + PART], at(t, record + KEY))
        t[record + NEXT] = first
        if found == 0 and cas(t, bucket, first, record) == first:
            found = t[record + ID]
    return found


@kernel
def permute_image(t: Words, m: Words, r: Word) -> Word:
    """Apply permutation `r` to the packed state at IMAGE."""
    for i in range(ORDER_CELLS):
        m[ORDERS + i] = ORDER[r * ORDER_CELLS + i]
    return invoke(t[PERMUTE_STATE], at(m, IMAGE), at(m, MODEL_SCRATCH), at(m, ORDERS))


@kernel
def permute_record(t: Words, m: Words, record: Word, r: Word) -> Word:
    """Put the image of a local state or rest in the otherwise empty state at IMAGE."""
    clear_cells(at(m, IMAGE), PACKED_WORDS)
    write_part(at(m, IMAGE), at(t, record))
    return permute_image(t, m, r)


@kernel
def sign_local(t: Words, m: Words, record: Word) -> Word:
    """Return the least hash of the images of a local state. A collision only makes more permutations tie.

    The high bits depend only on the view, so that states with equal views have them in the same order, and share
    entries in the caches.
    """
    key = cells(KEY_WORDS)
    of_view = LOW >> 1
    of_local = LOW
    for r in range(PERMUTATIONS if PERMUTATIONS > 1 else 0):
        permute_record(t, m, record, r)
        p = NEW_NUMBER[r * PROCESSES + t[record + PART]]
        read_part(at(m, IMAGE), p, key)
        h = lshr(hash_part(p, key), HIGH)
        if h < of_local:
            of_local = h
        read_part(at(m, IMAGE), PROCESSES + 1 + p, key)
        h = lshr(hash_part(p, key), HIGH + 1)
        if h < of_view:
            of_view = h
    return of_view << HIGH | of_local


@kernel
def intern_view(t: Words, m: Words, packed: Words, p: Word, part: Word) -> Word:
    """Return the id of a view of process `p`. A view for steps also keeps its cells."""
    key = cells(KEY_WORDS)
    read_part(packed, part, key)
    found = known_id(t, part, key)
    if found:
        return found
    size = VIEW_CELLS if part <= 2 * PROCESSES else 0
    record = new_record(t, part, key, UNPACKED + size, VIEW_COUNT, MAX_ID)
    if record == 0:
        return 0
    t[VIEWS + t[record + ID]] = record
    invoke(t[UNPACK], packed, at(m, CELLS))
    for i in range(size):
        t[record + UNPACKED + i] = m[CELLS + VIEW_CELL[p * VIEW_CELLS + i]]
    return publish_record(t, record)


@kernel
def intern_local(t: Words, m: Words, packed: Words, p: Word) -> Word:
    """Return the id of the local state of process `p`. This may overwrite the state at IMAGE."""
    key = cells(KEY_WORDS)
    read_part(packed, p, key)
    found = known_id(t, p, key)
    if found:
        return found
    record = new_record(t, p, key, DELIVERIES + DELIVERY_BUCKETS, LOCAL_COUNT, MAX_ID)
    if record == 0:
        return 0
    t[LOCALS + t[record + ID]] = record | intern_view(t, m, packed, p, PROCESSES + 1 + p) << HIGH
    t[STATE_VIEWS + t[record + ID]] = intern_view(t, m, packed, p, 2 * PROCESSES + 1 + p)
    t[STATE_VIEWS + t[record + ID]] |= intern_view(t, m, packed, p, 3 * PROCESSES + 1 + p) << HIGH
    t[record + SIGNATURE] = sign_local(t, m, record)
    return publish_record(t, record)


@kernel
def describe_faults(record: Words, state: Words) -> Word:
    """Note in the record of a rest which processes are down, which channels blocked and which events enabled."""
    for e in range(EVENT_COUNT):
        if EVENT_KIND[e] == CRASH:
            record[DOWN] |= state[EVENT_AFFECTED[e]]
    for rank in range(1, CHANNELS + 1):
        blocked = record[DOWN] >> RECEIVER[rank]
        for i in range(SIDE_COUNT):
            blocked |= state[SIDES[i]] >> SENDER[rank] ^ state[SIDES[i]] >> RECEIVER[rank]
        record[BLOCKED] |= (blocked & 1) << rank
    for e in range(EVENT_COUNT):
        affected = state[EVENT_AFFECTED[e]]
        if EVENT_KIND[e] == HEAL:
            record[EVENTS] |= (affected != 0) << e
        elif EVENT_BUDGET[e] >= 0 and state[EVENT_BUDGET[e]] != 0:
            is_down = EVENT_KIND[e] == CRASH and record[DOWN] >> EVENT_PROCESS[e] & 1 != 0
            if not is_down and not (EVENT_KIND[e] == PARTITION and affected != 0):
                record[EVENTS] |= 1 << e
    return 0


@kernel
def intern_rest(t: Words, m: Words, packed: Words) -> Word:
    """Return the id of the shared fields and fault state."""
    key = cells(KEY_WORDS)
    read_part(packed, PROCESSES, key)
    found = known_id(t, PROCESSES, key)
    if found:
        return found
    record = new_record(t, PROCESSES, key, UNPACKED + SHARED_CELLS + FAULT_CELLS, REST_COUNT, MAX_ID)
    if record == 0:
        return 0
    t[RESTS + t[record + ID]] = record
    invoke(t[UNPACK], packed, at(m, CELLS))
    copy(at(t, record + UNPACKED), at(m, CELLS + SHARED_AT), SHARED_CELLS)
    copy(at(t, record + UNPACKED + SHARED_CELLS), at(m, CELLS + FAULTS_AT), FAULT_CELLS)
    describe_faults(at(t, record), at(m, CELLS))
    return publish_record(t, record)


@kernel
def intern_message(t: Words, code: Word) -> Word:
    """Return the id of the message with an envelope code."""
    key = cells(KEY_WORDS)
    clear_cells(key, KEY_WORDS)
    key[0] = code
    found = known_id(t, MESSAGE_PART, key)
    if found:
        return found
    rank = RANK[udiv(code >> PAYLOAD_BITS, KINDS)]
    observed = IS_OBSERVED[urem(code >> PAYLOAD_BITS, KINDS)]
    counter = MESSAGE_COUNTS + 2 * rank + observed
    record = new_record(t, MESSAGE_PART, key, UNPACKED, counter, 1 << INDEX_BITS - 1)
    if record == 0:
        return 0
    t[record + ID] = rank << INDEX_BITS | t[record + ID] - 1 << 1 | observed
    t[MESSAGES + t[record + ID]] = record
    return publish_record(t, record)


@kernel
def intern_messages(t: Words, packed: Words, ids: Words) -> Word:
    """Write the ids of the messages in a packed state, in the order of delivery. Return their number."""
    count = 0
    for queue in range(QUEUES):
        for i in range(read_cell(packed, QUEUE_LENGTH[queue])):
            ids[count] = intern_message(t, read_cell(packed, QUEUE_SLOT[queue * SLOTS + i]))
            count += ids[count] != 0
    return count


@kernel
def deflate(s: Words, m: Words, packed: Words) -> Word:
    """Convert a packed state to the interned state `s`."""
    t = pointer(m[TABLES])
    clear_cells(s, STATE_WORDS)
    for p in range(PROCESSES):
        set_lane(s, p, intern_local(t, m, packed, p))
    set_lane(s, PROCESSES, intern_rest(t, m, packed))
    count = intern_messages(t, packed, at(m, SENT_IDS))
    if count > NET_WORDS * LANES:
        t[EXHAUSTED] |= OUT_OF_LANES
        return 0
    for i in range(count):
        set_lane(at(s, ID_WORDS), i, m[SENT_IDS + i])
    return 0


@kernel
def inflate(s: Words, m: Words, packed: Words) -> Word:
    """Convert an interned state to a packed state."""
    t = pointer(m[TABLES])
    clear_cells(packed, PACKED_WORDS)
    for p in range(PROCESSES):
        write_part(packed, at(t, t[LOCALS + lane(s, p)] & LOW))
    write_part(packed, at(t, t[RESTS + lane(s, PROCESSES)]))
    for i in range(count_from(at(s, ID_WORDS), 1)):
        message = lane(at(s, ID_WORDS), i)
        write_message(packed, message >> INDEX_BITS, code_of(t, message))
    return 0
