"""Kernels that fill the tables of local transitions as the search reaches local states and messages.

Every thread computes the same entries, so a race costs only time.
"""

from __future__ import annotations

from ....contract import LOCAL_CUT, LOCAL_DISABLED, LOCAL_DONE
from ....dialect.intrinsics import Word, Words, at, cas, copy, kernel, load, lshr, store
from ..cells import (
    ACTS,
    AFTER,
    BUDGET,
    CLASS_SHIFT,
    CLASSES,
    COLUMN,
    COLUMNS,
    COUNTER_SHIFT,
    COUNTERS_AT,
    COUNTS,
    CRASH_RANKS,
    DEAD,
    DEPTH,
    DOWN,
    FAULT,
    FAULT_CELLS,
    FAULT_TABLE,
    FAULTS,
    FIELD_CELLS,
    FRESH,
    IMAGE_SLOTS,
    INBOX,
    INBOX_WORDS,
    IS_ANALYSED,
    IS_APART,
    IS_KEPT,
    IS_ORDERED,
    IS_PARTITION,
    IS_READY,
    LETTERS,
    LIVE,
    LOCAL_SCRATCH_AT,
    MAX_SENDING,
    MOVE_SHIFT,
    MOVE_TAG,
    OPEN,
    OWN_MASK,
    OWN_MOVES,
    OWN_TABLE,
    PAYLOAD,
    PROCESSES,
    RECEIVER_SHIFT,
    RENAMED_AT,
    REPLIES,
    RESULT,
    ROW,
    SEEN_BIT,
    SEEN_SHIFT,
    SENDING_AT,
    SENT,
    SET_WORDS,
    SIGNATURE,
    SOURCE,
    STATUS,
    STOP,
    SWAP,
    TARGET,
    TIMES,
    TITLE,
    TITLES,
    UNFORESEEN,
    VIEW,
    VIEW_MASK,
    VIEW_TAG,
)
from .analysis import class_entry
from .closure import run_locally, took_new_branch
from .images import image_of
from .interning import allocate, halt, hash_cells, intern, intern_letter, intern_local, process_at, process_of


@kernel
def row_of(a: Words, w: Words, local: Word) -> Word:
    """Return the row of a local state. Its depth, signature and view are then known too."""
    row = load(a, local + ROW)
    return row if row else build_row(a, w, local)


@kernel
def build_row(a: Words, w: Words, local: Word) -> Word:
    """Describe a local state, and run its actions and crashes."""
    process = process_at(a, process_of(a, local))
    describe_local(a, w, local, process)
    columns = a[process + COLUMNS]
    own = at(w, a[SENDING_AT] + MAX_SENDING)
    count = 0
    for i in range(a[process + OWN_MOVES]):
        move = at(a, a[process + OWN_TABLE] + 3 * i)
        own[2 * count] = run_entry(a, w, local, move[0], 0, move[1], move[2])
        own[2 * count + 1] = i
        count += own[2 * count] != 0
    row = allocate(a, w, 1 + columns + 2 * count)
    a[row] = count
    copy(at(a, row + 1 + columns), own, 2 * count)
    cas(a, local + ROW, 0, row)
    return load(a, local + ROW)


@kernel
def describe_local(a: Words, w: Words, local: Word, process: Word) -> Word:
    """Copy the results of the per-process analysis from the representative, and set the signature and the view."""
    if a[process + IS_ANALYSED]:
        analysed = image_of(a, w, local, a[process + SWAP], a[IMAGE_SLOTS])
        if a[analysed + CLASSES] == 0:
            halt(a, UNFORESEEN)
        a[local + DEPTH] = a[analysed + DEPTH]
        a[local + CLASSES] = a[analysed + CLASSES]
    size = a[process + FIELD_CELLS]
    masked = at(w, a[RENAMED_AT])
    for i in range(size):
        masked[i] = a[local + PAYLOAD + i] & a[a[process + OWN_MASK] + i]
    a[local + SIGNATURE] = a[local + DEPTH] << 40 | lshr(hash_cells(0, masked, size), 24)
    for i in range(size):
        masked[i] = a[local + PAYLOAD + i] & a[a[process + VIEW_MASK] + i]
    a[local + VIEW] = intern(a, w, VIEW_TAG, masked, size, 0)
    return 0


@kernel
def run_entry(a: Words, w: Words, local: Word, move: Word, code: Word, title: Word, fault: Word) -> Word:
    """Run a move and return its entry, without a class. Return 0 if it is disabled, or excluded by the title -1."""
    status = run_locally(a, w, local, move, code) if title >= 0 else LOCAL_DISABLED
    m = at(w, a[LOCAL_SCRATCH_AT])
    flags = FRESH if took_new_branch(a, m, status, 0) else 0
    if status == LOCAL_DISABLED or load(a, STOP):
        return 0
    found = at(w, a[SENDING_AT])
    sent = m[a[SENT]] if status == LOCAL_DONE else 0
    found[STATUS - PAYLOAD] = status
    found[RESULT - PAYLOAD] = local
    found[FAULT - PAYLOAD] = fault
    if status == LOCAL_DONE:
        found[RESULT - PAYLOAD] = intern_local(a, w, process_of(a, local), at(m, a[AFTER]))
    for i in range(sent):
        letter = intern_letter(a, w, m[a[SENT] + 1 + i])
        if a[letter + COLUMN] == 0:
            return halt(a, UNFORESEEN)
        seen = a[letter + SEEN_BIT] * a[IS_APART]
        found[LETTERS - PAYLOAD + i] = (
            a[letter + TARGET] << RECEIVER_SHIFT | seen << SEEN_SHIFT | a[letter + COLUMN] - 1
        )
    counter = a[TITLES] + status - LOCAL_CUT if status >= LOCAL_CUT else title
    if fault >= 0 or found[RESULT - PAYLOAD] != local or (status != LOCAL_DONE and status < LOCAL_CUT):
        flags |= ACTS
    else:
        flags |= COUNTS | REPLIES if sent else COUNTS
    if w[a[COUNTERS_AT] + counter] == 0:
        flags |= FRESH
    return intern(a, w, MOVE_TAG, found, LETTERS - PAYLOAD + sent, 0) << MOVE_SHIFT | counter << COUNTER_SHIFT | flags


@kernel
def entry_of(a: Words, w: Words, local: Word, row: Word, column: Word) -> Word:
    """Return the entry of a message in a local state."""
    entry = load(a, row + 1 + column)
    return entry if entry else fill_entry(a, w, local, row, column)


@kernel
def fill_entry(a: Words, w: Words, local: Word, row: Word, column: Word) -> Word:
    """Find a message's class in a local state, and deliver the first message of that class."""
    inbox = at(a, a[process_at(a, process_of(a, local)) + INBOX])
    letter = inbox[column]
    first = column
    if a[local + CLASSES] != 0 and (a[letter + SEEN_BIT] == 0 or a[IS_APART]):
        found = class_entry(a, a[local + CLASSES], column)
        if found & 1 == 0 and a[letter + IS_KEPT] == 0:
            store(a, row + 1 + column, DEAD)
            return DEAD
        first = column if a[IS_ORDERED] else found >> 1
    entry = load(a, row + 1 + first)
    if entry == 0:
        letter = inbox[first]
        entry = run_entry(a, w, local, -1, a[letter + PAYLOAD], a[letter + TITLE], -1) | first << CLASS_SHIFT | LIVE
        store(a, row + 1 + first, entry)
    store(a, row + 1 + column, entry)
    return entry


@kernel
def describe_shared(a: Words, w: Words, shared: Word) -> Word:
    """Work out what the faults of a shared state block, and the ranks that its crashes add."""
    depth = 0
    down = 0
    is_split = 0
    for i in range(a[FAULTS]):
        fault = at(a, a[FAULT_TABLE] + i * FAULT_CELLS)
        state = at(a, shared + PAYLOAD + fault[BUDGET])
        if fault[IS_PARTITION]:
            is_split |= state[1]
        else:
            depth += (fault[TIMES] - state[0]) * a[CRASH_RANKS]
            down |= state[1]
    a[shared + DEPTH] = depth
    a[shared + DOWN] = down
    if down | is_split:
        passing = allocate(a, w, a[SET_WORDS])
        for p in range(a[PROCESSES]):
            process = process_at(a, p)
            for m in range(0 if lshr(down, p) & 1 else a[process + COLUMNS]):
                if not is_cut_off(a, shared, a[a[a[process + INBOX] + m] + SOURCE], p):
                    a[passing + p * a[INBOX_WORDS] + (m >> 6)] |= 1 << (m & 63)
        store(a, shared + OPEN, passing)
    store(a, shared + IS_READY, 1)
    return 0


@kernel
def is_cut_off(a: Words, shared: Word, source: Word, target: Word) -> Word:
    """Return whether a partition separates two processes."""
    found = 0
    for i in range(a[FAULTS]):
        fault = at(a, a[FAULT_TABLE] + i * FAULT_CELLS)
        side = a[shared + PAYLOAD + fault[BUDGET] + 1] * fault[IS_PARTITION]
        found |= (lshr(side, source) ^ lshr(side, target)) & 1
    return found


@kernel
def ready_shared(a: Words, w: Words, shared: Word) -> Word:
    """Describe a shared state unless that has been done, and return it."""
    if load(a, shared + IS_READY) == 0:
        describe_shared(a, w, shared)
    return shared
