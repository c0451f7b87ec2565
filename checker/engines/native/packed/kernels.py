"""Breadth-first search kernels.

Each batch has three passes, to hide memory latency: generate all entries, hash them and prefetch their slots, then
insert them. A batch in which no step fails or breaks a step invariant is counted at once, and only the entries that can
be new are looked at again. Any other is processed entry by entry. After an event, `expand` resumes in that way.

Another thread can do the first two passes ahead of time, in `prepare`. `expand` then takes its batches from a buffer.
"""

from __future__ import annotations

from ....codegen.dialect.intrinsics import Word, Words, at, copy, fetch_add, kernel, load, lshr, prefetch, store
from ....codegen.interfaces.packed_steps import (
    CUT,
    ERROR,
    FAILURE,
    KIND,
    NUMBER,
    NUMBER_AT,
    SAME,
    STATE,
    STATES_AT,
    STEP_ERROR,
    STEPS_AT,
    UNSURE,
    WITHIN,
    canon,
    outside,
    state_verdict,
    step,
)
from ..base.cells import (
    ASK,
    BAD_STATE,
    BAD_STEP,
    BASE,
    BATCH,
    BLOCK_FULL,
    CAPACITY,
    COUNTED,
    COUNTS,
    CUTS,
    DEADLOCK,
    DEADLOCKS,
    DISTINCT,
    DONE,
    END,
    ENDS,
    ENTRIES,
    ENTRY,
    FAILED,
    FILLED,
    FINGERPRINTS,
    FRESH,
    GAVE_UP,
    HASHED,
    IS_PLAIN,
    KNOWN,
    KNOWN_STEPS,
    LAST_ORIGIN,
    LIMIT,
    LINE_SLOTS,
    MASK,
    MAX_ENTRIES,
    OCCUPIED,
    PARENT,
    PARENTS,
    PENDING,
    POSITION,
    SCRATCH,
    STATE_LIMIT,
    STATES,
    STOP,
    STOPPED,
    TABLE_FULL,
    TAGS,
    TRAIL,
    TRAIL_BYTES,
    UNSEEN,
    VERDICT,
    WORDS,
)
from ..base.kernels import contains, insert, is_near_slot, quick_fingerprint, record_witnesses, reserve
from .cells import (
    BATCH_CANDIDATES,
    BATCH_ENDS,
    BATCH_ENTRIES,
    BATCH_IS_PLAIN,
    BATCH_PARENTS,
    BATCHES_END,
    BUFFER_CELLS,
    CANDIDATE_ENTRY,
    CANDIDATE_FINGERPRINT,
    CANDIDATE_STATE,
    NEXT_BATCH,
)


@kernel
def expand(shared: Words, worker: Words, parents: Words, block: Words, table: Words, buffer: Words) -> Word:
    """Expand a work item until it is done or needs the driver. Return a status code."""
    code = DONE
    while code == DONE and (worker[PENDING] or worker[POSITION] < worker[END]):
        if worker[PENDING]:
            code = process_batch(shared, worker, block, table)
        elif load(shared, STOP):
            code = STOPPED
        elif buffer[NEXT_BATCH] < buffer[BATCHES_END]:
            code = admit_prepared(shared, worker, table, buffer)
        elif generate(worker, parents) == 0:
            code = ASK
        else:
            code = admit(shared, worker, table)
    if code >= FAILED:
        store(shared, STOP, 1)
    return code


@kernel
def generate(worker: Words, parents: Words) -> Word:
    """Generate a batch, stopping at a parent that needs the reference engine. Return the parent count."""
    first = worker[POSITION]
    most = BATCH if worker[END] - first > BATCH else worker[END] - first
    parent = 0
    n = 0
    while parent < most:
        s = at(parents, (first + parent) * WORDS)
        found = step(s, at(worker, SCRATCH), at(worker, STATES + n * WORDS), at(worker, TAGS + n))
        if found < 0:
            most = parent
        else:
            n += found
            parent += 1
            worker[ENDS + parent] = n
    worker[PARENTS] = parent
    worker[ENTRIES] = n
    return parent


@kernel
def admit(shared: Words, worker: Words, table: Words) -> Word:
    """Begin the batch, and hash its entries."""
    code = begin_batch(shared, worker)
    if code == DONE:
        hash_entries(worker, table, shared[MASK])
    return code


@kernel
def begin_batch(shared: Words, worker: Words) -> Word:
    """Reserve block and table capacity for the batch."""
    n = worker[ENTRIES]
    if worker[FILLED] + n > worker[CAPACITY]:
        return BLOCK_FULL
    if reserve(shared, n) == 0:
        return TABLE_FULL
    worker[PENDING] = 1
    worker[PARENT] = 0
    worker[ENTRY] = 0
    worker[FRESH] = 0
    return DONE


@kernel
def hash_entries(worker: Words, table: Words, mask: Word) -> Word:
    """Canonicalise, fingerprint and list the entries that can be new, and note whether the batch has an event."""
    count = 0
    bits = 0
    for j in range(worker[ENTRIES]):  # without a branch, which would often be mispredicted
        tag = worker[TAGS + j]
        bits |= tag
        worker[HASHED + count] = j
        count += tag & (KIND | SAME) == STATE
    for i in range(count):
        j = worker[HASHED + i]
        s = at(worker, STATES + j * WORDS)
        canon(s, at(worker, SCRATCH))
        f = quick_fingerprint(s)
        prefetch(table, f & mask)
        worker[FINGERPRINTS + j] = f
    worker[HASHED + count] = -1
    bits = bits & (FAILURE | STEP_ERROR) | lshr(bits, STEPS_AT)
    for parent in range(worker[PARENTS] if worker[DEADLOCKS] else 0):
        bits |= worker[ENDS + parent] == worker[ENDS + parent + 1]
    worker[IS_PLAIN] = bits == 0 and worker[DISTINCT] + count < worker[STATE_LIMIT]
    return 0


@kernel
def process_batch(shared: Words, worker: Words, block: Words, table: Words) -> Word:
    """Process a batch in order, up to the first event."""
    mask = shared[MASK]
    code = process_plain(worker, block, table, mask) if worker[IS_PLAIN] else DONE
    while code == DONE and worker[PARENT] < worker[PARENTS]:
        code = process_parent(worker, block, table, mask)
        if code == DONE:
            worker[PARENT] += 1
    if code == DONE:
        worker[PENDING] = 0
        worker[POSITION] += worker[PARENTS]
        fetch_add(shared, OCCUPIED, worker[FRESH] - worker[ENTRIES])
    return code


@kernel
def process_plain(worker: Words, block: Words, table: Words, mask: Word) -> Word:
    """Process a batch whose only possible events are in new states."""
    worker[IS_PLAIN] = 0
    drop_known(worker, table, mask)
    code = DONE
    i = 0
    j = worker[HASHED]
    while j >= 0 and code == DONE:
        if insert(table, mask, worker[FINGERPRINTS + j]):
            worker[ENTRY] = j
            code = add_state(worker, block, at(worker, STATES + j * WORDS))
        i += 1
        j = worker[HASHED + i]
    for j in range(worker[ENTRIES] if code == DONE else worker[ENTRY] + 1):
        tag = worker[TAGS + j]
        worker[COUNTS + (tag & CUT) * (CUTS - COUNTS) + (tag >> NUMBER_AT)] += 1
    if code == DONE:
        worker[PARENT] = worker[PARENTS]
    else:
        find_parent(worker)
    return code


@kernel
def drop_known(worker: Words, table: Words, mask: Word) -> Word:
    """Take the entries that are at or near their slot off the list.

    Most entries are such repetitions. `insert` would mispredict a branch for many of them, and this loop has none.
    """
    kept = 0
    i = 0
    j = worker[HASHED]
    while j >= 0:
        f = worker[FINGERPRINTS + j]
        is_open = is_near_slot(table, mask, f) ^ 1
        prefetch(table, (f + is_open * (LINE_SLOTS - 1)) & mask)  # its probes may reach the next cache line
        worker[HASHED + kept] = j
        kept += is_open
        i += 1
        j = worker[HASHED + i]
    worker[HASHED + kept] = -1
    return 0


@kernel
def find_parent(worker: Words) -> Word:
    """Advance PARENT to the parent of the current entry."""
    while worker[ENDS + worker[PARENT] + 1] <= worker[ENTRY]:
        worker[PARENT] += 1
    return 0


@kernel
def process_parent(worker: Words, block: Words, table: Words, mask: Word) -> Word:
    """Process the entries of one parent."""
    first = worker[ENDS + worker[PARENT]]
    last = worker[ENDS + worker[PARENT] + 1]
    if worker[ENTRY] == first and worker[DISTINCT] >= worker[STATE_LIMIT]:
        return LIMIT
    if first == last and worker[DEADLOCKS]:
        return DEADLOCK
    code = DONE
    while code == DONE and worker[ENTRY] < last:
        code = process_entry(worker, block, table, mask, worker[ENTRY])
        worker[ENTRY] += code == DONE
    return code


@kernel
def process_entry(worker: Words, block: Words, table: Words, mask: Word, j: Word) -> Word:
    """Count an entry and add its state if new. After an event, the driver advances ENTRY."""
    tag = worker[TAGS + j]
    kind = tag & KIND
    if kind == CUT:
        worker[CUTS + ((tag >> NUMBER_AT) & NUMBER)] += 1
        return DONE
    if kind != STATE:
        return FAILED
    if worker[COUNTED] == 0:
        worker[COUNTS + ((tag >> NUMBER_AT) & NUMBER)] += 1
        if (lshr(tag, STEPS_AT) & ~worker[KNOWN_STEPS]) or tag & STEP_ERROR:
            worker[COUNTED] = 1
            return BAD_STEP
    worker[COUNTED] = 0
    if tag & SAME == 0 and insert(table, mask, worker[FINGERPRINTS + j]):
        return add_state(worker, block, at(worker, STATES + j * WORDS))
    return DONE


@kernel
def add_state(worker: Words, block: Words, s: Words) -> Word:
    """Evaluate a new state and queue it if it satisfies the constraints."""
    worker[FRESH] += 1
    verdict = state_verdict(s, at(worker, SCRATCH))
    worker[VERDICT] = verdict
    if verdict & UNSURE:
        return GAVE_UP
    if verdict & ERROR:
        return BAD_STATE
    if verdict & WITHIN:
        append(worker, block, s)
    else:
        worker[CUTS + outside(s, at(worker, SCRATCH))] += 1
    if lshr(verdict, STATES_AT) & ~worker[KNOWN]:
        return BAD_STATE
    return record_witnesses(worker, s) if worker[UNSEEN] else DONE


@kernel
def append(worker: Words, block: Words, s: Words) -> Word:
    """Queue a state for the next level."""
    n = worker[FILLED]
    copy(at(block, n * WORDS), s, WORDS)
    if worker[TRAIL]:
        record_origin(worker)
    worker[FILLED] = n + 1
    worker[DISTINCT] += 1
    return 0


@kernel
def record_origin(worker: Words) -> Word:
    """Add the current entry to the trail."""
    find_parent(worker)
    parent = worker[BASE] + worker[POSITION] + worker[PARENT]
    origin = parent * MAX_ENTRIES + worker[ENTRY] - worker[ENDS + worker[PARENT]]
    gap = origin - worker[LAST_ORIGIN]
    worker[LAST_ORIGIN] = origin
    while gap >= 0:
        byte = gap & 0x7F
        gap = gap >> 7 if gap > 0x7F else -1
        cell = worker[TRAIL] + (worker[TRAIL_BYTES] >> 3)
        shift = (worker[TRAIL_BYTES] & 7) << 3
        worker[cell] = worker[cell] & (1 << shift) - 1 | (byte | (gap >= 0) << 7) << shift
        worker[TRAIL_BYTES] += 1
    return 0


@kernel
def prepare(shared: Words, worker: Words, parents: Words, table: Words, buffer: Words) -> Word:
    """Put the batches of a work item in a buffer, until it is full or a parent needs the reference engine."""
    while worker[POSITION] < worker[END] and load(shared, STOP) == 0 and generate(worker, parents):
        hash_entries(worker, table, shared[MASK])
        drop_known(worker, table, shared[MASK])
        count = 0
        while worker[HASHED + count] >= 0:
            count += 1
        size = BATCH_ENDS + worker[PARENTS] + worker[ENTRIES] + count * (CANDIDATE_STATE + WORDS)
        if buffer[BATCHES_END] + size > buffer[BUFFER_CELLS]:
            return 0
        save_batch(worker, at(buffer, buffer[BATCHES_END]), count)
        buffer[BATCHES_END] += size
        worker[POSITION] += worker[PARENTS]
    return 0


@kernel
def save_batch(worker: Words, batch: Words, count: Word) -> Word:
    """Write a batch with `count` listed entries. Every tag gets SAME, which says that the entry cannot be new."""
    batch[BATCH_PARENTS] = worker[PARENTS]
    batch[BATCH_ENTRIES] = worker[ENTRIES]
    batch[BATCH_CANDIDATES] = count
    batch[BATCH_IS_PLAIN] = worker[IS_PLAIN]
    copy(at(batch, BATCH_ENDS), at(worker, ENDS + 1), worker[PARENTS])
    tags = at(batch, BATCH_ENDS + worker[PARENTS])
    for j in range(worker[ENTRIES]):
        tags[j] = worker[TAGS + j] | SAME
    for i in range(count):
        j = worker[HASHED + i]
        candidate = at(tags, worker[ENTRIES] + i * (CANDIDATE_STATE + WORDS))
        candidate[CANDIDATE_ENTRY] = j
        candidate[CANDIDATE_FINGERPRINT] = worker[FINGERPRINTS + j]
        copy(at(candidate, CANDIDATE_STATE), at(worker, STATES + j * WORDS), WORDS)
    return 0


@kernel
def admit_prepared(shared: Words, worker: Words, table: Words, buffer: Words) -> Word:
    """Begin the next batch of a buffer, and list its candidates as `hash_entries` would."""
    batch = at(buffer, buffer[NEXT_BATCH])
    worker[PARENTS] = batch[BATCH_PARENTS]
    worker[ENTRIES] = batch[BATCH_ENTRIES]
    code = begin_batch(shared, worker)
    if code != DONE:
        return code
    count = batch[BATCH_CANDIDATES]
    tags = at(batch, BATCH_ENDS + worker[PARENTS])
    copy(at(worker, ENDS + 1), at(batch, BATCH_ENDS), worker[PARENTS])
    copy(at(worker, TAGS), tags, worker[ENTRIES])
    for i in range(count):
        candidate = at(tags, worker[ENTRIES] + i * (CANDIDATE_STATE + WORDS))
        j = candidate[CANDIDATE_ENTRY]
        prefetch(table, candidate[CANDIDATE_FINGERPRINT] & shared[MASK])
        worker[HASHED + i] = j
        worker[TAGS + j] ^= SAME
        worker[FINGERPRINTS + j] = candidate[CANDIDATE_FINGERPRINT]
        copy(at(worker, STATES + j * WORDS), at(candidate, CANDIDATE_STATE), WORDS)
    worker[HASHED + count] = -1
    worker[IS_PLAIN] = batch[BATCH_IS_PLAIN] != 0 and worker[DISTINCT] + count < worker[STATE_LIMIT]
    buffer[NEXT_BATCH] += BATCH_ENDS + worker[PARENTS] + worker[ENTRIES] + count * (CANDIDATE_STATE + WORDS)
    return DONE


@kernel
def probe(shared: Words, worker: Words, parents: Words, table: Words) -> Word:
    """Return LIMIT if the work item has an unvisited successor. Counters are unchanged."""
    code = DONE
    while code == DONE and worker[POSITION] < worker[END]:
        if load(shared, STOP):
            code = STOPPED
        elif generate(worker, parents) == 0:
            code = ASK
        else:
            code = probe_batch(shared, worker, table)
    return code


@kernel
def probe_batch(shared: Words, worker: Words, table: Words) -> Word:
    """Return LIMIT if any entry of the batch is new."""
    hash_entries(worker, table, shared[MASK])
    for j in range(worker[ENTRIES]):
        is_hashed = worker[TAGS + j] & (KIND | SAME) == STATE
        if is_hashed and contains(table, shared[MASK], worker[FINGERPRINTS + j]) == 0:
            return LIMIT
    worker[POSITION] += worker[PARENTS]
    return DONE


@kernel
def insert_initial(shared: Words, worker: Words, table: Words) -> Word:
    """Canonicalise and insert the initial state in entry 0. Return 1 if it is new."""
    s = at(worker, STATES)
    canon(s, at(worker, SCRATCH))
    new = insert(table, shared[MASK], quick_fingerprint(s))
    fetch_add(shared, OCCUPIED, new)
    return new


KERNELS = (
    *(expand, generate, admit, hash_entries, process_batch, process_plain, drop_known, find_parent),
    *(process_parent, process_entry, add_state, append, record_witnesses, probe, probe_batch, insert_initial),
    *(begin_batch, record_origin, prepare, save_batch, admit_prepared),
)
