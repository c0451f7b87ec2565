"""Kernels that fill the tables of local transitions as the search reaches local states and messages.

Every thread computes the same entries, so a race costs only time.
"""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, cas, copy, kernel, load, lshr, store
from .....codegen.interfaces.packed_steps import LOCAL_CUT, LOCAL_DISABLED, LOCAL_DONE
from .....codegen.interfaces.table_steps import ASKED, POINT, POINTS
from ..cells import (
    ACTIONS,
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
    CUT_CRASH,
    CUT_POINT,
    CUT_RESULT,
    CUT_TAG,
    CUT_TITLES,
    CUTS,
    DEAD,
    DEPTH,
    DOWN,
    FAULT,
    FAULTS,
    FAULTY,
    FIELD_CELLS,
    FRESH,
    GUARD,
    GUARDED,
    HAS_GUARDED_REPLIES,
    IMAGE_SLOTS,
    INBOX,
    INBOX_WORDS,
    INTERRUPTS,
    IS_ANALYSED,
    IS_APART,
    IS_BYZANTINE,
    IS_CONSUMED,
    IS_KEPT,
    IS_ORDERED,
    IS_PARTITION,
    IS_READY,
    IS_SINGLE,
    KEEPS_HEARD,
    LETTERS,
    LISTED_AT,
    LIVE,
    LOCAL_SCRATCH_AT,
    MATTERS,
    MOVE_SHIFT,
    MOVE_TAG,
    NEEDED,
    NEXT_CUT,
    OPEN,
    OWN_AT,
    OWN_CELLS,
    OWN_FAULT,
    OWN_MASK,
    OWN_MOVES,
    OWN_NUMBER,
    OWN_TABLE,
    OWN_TITLE,
    PAYLOAD,
    PROCESSES,
    PROJECTION_MASK,
    REALLY_SENT,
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
    SINGLE,
    SOURCE,
    STATUS,
    STOP,
    SWAP,
    TAKES,
    TARGET,
    TIMES,
    TITLE,
    TITLES,
    UNFORESEEN,
    UNPREDICTED,
    VIEW,
    VIEW_MASK,
    VIEW_TAG,
)
from .analysis import class_entry
from .guards import add_implied, new_guard
from .images import image_of
from .interning import (
    allocate,
    fault_at,
    halt,
    hash_cells,
    intern,
    intern_letter,
    intern_local,
    is_heard,
    process_at,
    process_of,
)
from .local_moves import add_echoes, count_cuts, notes_at, nth_cut, run_cut, run_locally, took_new_branch
from .projections import is_predicted_move, is_sampled, mispredict, predict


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
    if a[process + PROJECTION_MASK] and load(a, STOP) == 0 and not has_predicted_classes(a, w, local, process):
        mispredict(a, local)
    columns = a[process + COLUMNS]
    own = at(w, a[OWN_AT])
    count = 0
    for i in range(a[process + OWN_MOVES]):
        move = at(a, a[process + OWN_TABLE] + OWN_CELLS * i)
        own[2 * count] = run_entry(a, w, local, move[OWN_NUMBER], 0, move[OWN_TITLE], move[OWN_FAULT], 0)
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
    if a[process + PROJECTION_MASK]:
        if predict(a, w, local) == 0:
            mispredict(a, local)
    elif a[process + IS_ANALYSED]:
        analysed = image_of(a, w, local, a[process + SWAP], a[IMAGE_SLOTS])
        if a[analysed + CLASSES] == 0:
            halt(a, UNFORESEEN)
        a[local + DEPTH] = a[analysed + DEPTH]
        a[local + CLASSES] = a[analysed + CLASSES]
        a[local + HAS_GUARDED_REPLIES] = a[analysed + HAS_GUARDED_REPLIES]
    else:
        a[local + HAS_GUARDED_REPLIES] = a[KEEPS_HEARD]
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
def has_predicted_classes(a: Words, w: Words, local: Word, process: Word) -> Word:
    """Return whether a local state ignores its dead messages, and treats each other one like the first of its class."""
    inbox = at(a, a[process + INBOX])
    for column in range(a[process + COLUMNS]):
        found = class_entry(a, a[local + CLASSES], column)
        if found & 1 == 0:
            entry = deliver(a, w, local, inbox[column], 0)
            if entry and (entry & (ACTS | REPLIES) or a[lshr(entry, MOVE_SHIFT) + STATUS] != LOCAL_DONE):
                return 0
        elif found >> 1 != column:
            entry = deliver(a, w, local, inbox[column], 0)
            if entry >> COUNTER_SHIFT != deliver(a, w, local, inbox[found >> 1], 0) >> COUNTER_SHIFT:
                return 0
    return 1


@kernel
def deliver(a: Words, w: Words, local: Word, letter: Word, takes: Word) -> Word:
    """Return `run_entry` for a message."""
    return run_entry(a, w, local, -1, a[letter + PAYLOAD], a[letter + TITLE], -1, takes)


@kernel
def run_entry(a: Words, w: Words, local: Word, move: Word, code: Word, title: Word, fault: Word, takes: Word) -> Word:
    """Run a move and return its entry, without a class. Return 0 if it is disabled, or excluded by the title -1."""
    status = run_locally(a, w, local, move, code) if title >= 0 else LOCAL_DISABLED
    flags = FRESH if took_new_branch(a, at(w, a[LOCAL_SCRATCH_AT]), status, 0) else 0
    if status == LOCAL_DISABLED or load(a, STOP):
        return 0
    notes = at(w, notes_at(a))
    guard = new_guard(a, w, local, move, code) if notes[ASKED] else 0
    cut_title = a[a[CUT_TITLES] + title]
    cuts = cut_entries(a, w, local, move, code, cut_title, takes) if notes[POINTS] and cut_title >= 0 else 0
    return record_move(a, w, local, status, title, fault, guard, cuts, takes) | flags if load(a, STOP) == 0 else 0


@kernel
def cut_entries(a: Words, w: Words, local: Word, move: Word, code: Word, title: Word, takes: Word) -> Word:
    """List the entries of the ways to cut the last move short, and run it again."""
    process = process_at(a, process_of(a, local))
    m = at(w, a[LOCAL_SCRATCH_AT])
    notes = at(w, notes_at(a))
    points = notes[POINTS]
    cut = at(w, a[LISTED_AT])
    cuts = 0
    for i in range(a[process + ACTIONS], a[process + OWN_MOVES]):
        crash = a[process + OWN_TABLE] + OWN_CELLS * i
        for number in range(count_cuts(points) if a[fault_at(a, a[crash + OWN_FAULT]) + INTERRUPTS] else 0):
            point = nth_cut(points, count_cuts(points) - 1 - number)
            status = run_cut(a, w, local, move, code, point, crash)
            if status != LOCAL_DISABLED and load(a, STOP) == 0:
                entry = record_move(a, w, local, status, title, a[crash + OWN_FAULT], 0, 0, takes)
                cut[CUT_RESULT - PAYLOAD] = entry & ~FRESH
                cut[NEXT_CUT - PAYLOAD] = cuts
                cut[CUT_POINT - PAYLOAD] = point
                cut[CUT_CRASH - PAYLOAD] = crash
                cuts = intern(a, w, CUT_TAG, cut, CUT_CRASH + 1 - PAYLOAD, 0)
    notes[POINT] = 0
    run_locally(a, w, local, move, code)
    took_new_branch(a, m, LOCAL_DISABLED, 0)
    return cuts


@kernel
def record_move(
    a: Words, w: Words, local: Word, status: Word, title: Word, fault: Word, guard: Word, cuts: Word, takes: Word
) -> Word:
    """Intern the move whose effects are in local scratch memory, and return its entry."""
    m = at(w, a[LOCAL_SCRATCH_AT])
    found = at(w, a[SENDING_AT])
    letters = at(found, LETTERS - PAYLOAD)
    sent = m[a[SENT]] if status == LOCAL_DONE else 0
    result = intern_local(a, w, process_of(a, local), at(m, a[AFTER])) if status == LOCAL_DONE else local
    if result != local and is_sampled(a, local):
        is_crash = fault >= 0 and a[fault_at(a, fault) + NEEDED]
        if not is_predicted_move(a, w, local, result, is_crash):
            return mispredict(a, local)
    found[STATUS - PAYLOAD] = status
    found[FAULT - PAYLOAD] = fault
    found[GUARD - PAYLOAD] = guard
    found[CUTS - PAYLOAD] = cuts
    found[REALLY_SENT - PAYLOAD] = sent
    copy(letters, at(m, a[SENT] + 1), sent)
    sent += add_echoes(a, letters, sent)
    # A reply that uses up its request is not taken eagerly, and neither is a step that could fill the network.
    acts = fault >= 0 or result != local or (sent != 0 and takes != 0)
    for i in range(sent):
        letter = intern_letter(a, w, letters[i])
        if a[letter + COLUMN] == 0:
            return mispredict(a, local) if is_sampled(a, local) else halt(a, UNFORESEEN)
        seen = a[letter + SEEN_BIT] * a[IS_APART]
        letters[i] = a[letter + TARGET] << RECEIVER_SHIFT | seen << SEEN_SHIFT | a[letter + COLUMN] - 1
        letters[i] |= a[letter + IS_SINGLE] * SINGLE
        acts |= a[letter + IS_CONSUMED] != 0
    sent += add_implied(a, letters, sent)
    # Without a result, all local states share the moves that only send, which then stay in the processor's cache.
    found[RESULT - PAYLOAD] = result if acts else 0
    found[TAKES - PAYLOAD] = takes if acts else 0
    counter = a[TITLES] + status - LOCAL_CUT if status >= LOCAL_CUT else title
    if acts or (status != LOCAL_DONE and status < LOCAL_CUT):
        flags = ACTS
    else:
        flags = (COUNTS | REPLIES if sent and not guard else COUNTS) | (ACTS if cuts else 0)
    if guard:
        a[guard + MATTERS] = flags & ACTS or sent or status != LOCAL_DONE
        flags |= GUARDED
        if flags & COUNTS and sent and not a[local + HAS_GUARDED_REPLIES]:
            return halt(a, UNPREDICTED)  # The process was not analysed, and successors have missed this step.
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
        is_kept = a[letter + IS_KEPT] or (is_heard(a, letter) and (a[KEEPS_HEARD] or a[IS_ORDERED]))
        if found & 1 == 0 and not is_kept:
            store(a, row + 1 + column, DEAD)
            return DEAD
        # Two consumed messages allow two deliveries, so neither can stand for the other.
        first = column if a[IS_ORDERED] | a[letter + IS_CONSUMED] else found >> 1
    entry = load(a, row + 1 + first)
    if entry == 0:
        takes = first + 1 if a[letter + IS_CONSUMED] else 0
        entry = deliver(a, w, local, inbox[first], takes) | first << CLASS_SHIFT | LIVE
        store(a, row + 1 + first, entry)
    store(a, row + 1 + column, entry)
    return entry


@kernel
def describe_shared(a: Words, w: Words, shared: Word) -> Word:
    """Work out what the faults of a shared state block, and the ranks that its crashes add."""
    depth = 0
    down = 0
    faulty = 0
    is_split = 0
    for i in range(a[FAULTS]):
        fault = at(a, fault_at(a, i))
        state = at(a, shared + PAYLOAD + fault[BUDGET])
        if fault[IS_PARTITION]:
            is_split |= state[1]
        else:
            depth += (fault[TIMES] - state[0]) * a[CRASH_RANKS]
            down |= state[1]
            faulty |= state[1] * fault[IS_BYZANTINE]
    a[shared + DEPTH] = depth
    a[shared + DOWN] = down
    a[shared + FAULTY] = faulty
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
        fault = at(a, fault_at(a, i))
        side = a[shared + PAYLOAD + fault[BUDGET] + 1] * fault[IS_PARTITION]
        found |= (lshr(side, source) ^ lshr(side, target)) & 1
    return found


@kernel
def ready_shared(a: Words, w: Words, shared: Word) -> Word:
    """Describe a shared state unless that has been done, and return it."""
    if load(a, shared + IS_READY) == 0:
        describe_shared(a, w, shared)
    return shared
