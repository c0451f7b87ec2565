"""Kernels that evaluate and expand the control state at KEY_AT, with the TODO message sets at TODO_AT."""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, clz, copy, ctz, invoke, kernel, load, lshr, store
from .....codegen.interfaces.packed_steps import (
    AFTER_STUTTER,
    ERROR,
    LOCAL_CUT,
    LOCAL_DISABLED,
    LOCAL_DISABLED_LATE,
    LOCAL_DONE,
    LOCAL_FAILED,
    LOCAL_UNSURE,
    ON_CONTROL,
    ON_MESSAGES,
    STATES_AT,
    STEPS_AT,
    UNSURE,
    WITHIN,
)
from ..cells import (
    ACTS,
    AFTER,
    AFTER_STEP,
    BAD_STATE,
    BAD_STEP,
    BASE,
    BUDGET,
    CHECK_STATE,
    CHECK_STEP,
    COLUMNS,
    CONDITION,
    COST,
    COUNTDOWN,
    COUNTER_SHIFT,
    COUNTERS_AT,
    COUNTS,
    CUT,
    CUT_RESULT,
    CUTS,
    DISTINCT,
    DOWN,
    EARLIER,
    ENABLED,
    ENTRY,
    FAILED_MOVE,
    FAULT,
    FAULTY,
    FRESH,
    GATHERED_AT,
    GATHERED_CELLS,
    GUARDED,
    HAS_CONSTRAINTS,
    IN_STATE,
    INBOX,
    INBOX_WORDS,
    IS_APART,
    IS_NEW_BRANCH,
    IS_ORDERED,
    IS_SAMPLING,
    KEY_AT,
    KNOWN,
    KNOWN_STEPS,
    LOADED_AT,
    LOCAL_SCRATCH_AT,
    MAX_COUNTERS,
    MAY_CRASH,
    MOVE_SHIFT,
    MOVED_AT,
    NEEDED,
    NETWORK,
    NEW,
    NEXT_AT,
    NEXT_CUT,
    OBSERVED,
    OBSERVED_COUNT,
    OPEN,
    ORIGIN,
    OWN_CELLS,
    OWN_NUMBER,
    OWN_TABLE,
    PAYLOAD,
    PERMUTATION,
    PROCESSES,
    REALLY_SENT,
    REPLIES,
    REPORTS_PARTS,
    RESULT,
    ROW,
    SCRATCH_AT,
    SEEN_BIT,
    SEEN_WORDS,
    SET_WORDS,
    SHARED_BASE,
    SHARED_CELLS,
    SHARED_MOVE,
    SHARED_MOVE_TABLE,
    SHARED_MOVES,
    SIZE_AT,
    SOURCE,
    SOURCE_ITEM,
    STACK,
    STACK_AT,
    STATUS,
    STAYS_DOWN,
    STEP_KIND,
    STEP_STATUS,
    STOP,
    STUTTERS,
    TAG,
    TAKES,
    TITLES,
    TODO,
    TODO_AT,
    TODO_ITEMS,
    TRIED_AT,
    UNDECIDED,
    UNSEEN,
    VIEW,
    WITNESS,
)
from .codes import widen_codes
from .guards import passes_guard
from .images import canonicalise
from .interning import ask, differ, fault_at, intern_shared, process_at, report_new_parts
from .local_moves import run_locally, took_new_branch
from .messages import note_faults, offer, refill, saturate, send_all
from .rows import entry_of, row_of

MAX_MERGED = 8
"""The number of gathered steps among which an equal one is looked for."""


@kernel
def load_state(a: Words, w: Words, key: Words, side: Word) -> Word:
    """Put the cells of a control state before (side 0) or after a step. Only the parts that differ are copied."""
    n = a[PROCESSES]
    m = at(w, a[SCRATCH_AT] + side * a[AFTER])
    loaded = at(w, a[LOADED_AT] + side * (n + 1))
    for p in range(n + 1):
        if loaded[p] != key[p]:
            loaded[p] = key[p]
            base = a[process_at(a, p) + BASE] if p < n else a[SHARED_BASE]
            copy(at(m, base), at(a, key[p] + PAYLOAD), a[key[p] + TAG] >> SIZE_AT)
    return 0


@kernel
def todo_at(a: Words, i: Word) -> Word:
    """Return the offset of a message set to expand."""
    return a[TODO_AT] + i * (a[SET_WORDS] + a[SEEN_WORDS])


@kernel
def evaluate(a: Words, w: Words, is_first: Word, on_messages: Word) -> Word:
    """Evaluate the properties of a control state if `is_first`, and those that read messages if `on_messages`.

    Return whether the state satisfies the constraints.
    """
    key = at(w, a[KEY_AT])
    m = at(w, a[SCRATCH_AT])
    verdict = WITHIN
    load_state(a, w, key, 0)
    if is_first:
        load_state(a, w, key, 1)
        status = invoke(a[AFTER_STEP], m, AFTER_STUTTER)
        took_new_branch(a, m, status, 0)
        shared = at(m, a[SHARED_BASE])
        if status != LOCAL_DONE or differ(shared, at(shared, a[AFTER]), a[SHARED_CELLS]):
            ask(a, w, STUTTERS, status, 0, 0)
    if is_first or a[HAS_CONSTRAINTS]:
        which = ON_CONTROL if a[OBSERVED_COUNT] else ON_CONTROL | ON_MESSAGES
        verdict = judge(a, w, which if is_first else 0, 0)
    if is_first and verdict & WITHIN:
        w[DISTINCT] += 1
        if a[REPORTS_PARTS]:
            report_new_parts(a, w, key)
    elif is_first and verdict & (ERROR | UNSURE) == 0:
        w[a[COUNTERS_AT] + a[TITLES] + m[a[NETWORK] - 2]] += 1
    if on_messages and a[OBSERVED_COUNT]:
        for i in range(1 if a[IS_APART] else w[TODO]):
            list_observed(a, w, at(w, todo_at(a, i)))
            judge(a, w, ON_MESSAGES, i)
    return verdict & WITHIN


@kernel
def judge(a: Words, w: Words, which: Word, i: Word) -> Word:
    """Evaluate the constraints and some properties, report what is new for message set `i`, and return the verdict."""
    m = at(w, a[SCRATCH_AT])
    verdict = invoke(a[IN_STATE], m, which, load(a, UNSEEN))
    if verdict & UNSURE:
        ask(a, w, UNDECIDED, verdict, 0, 0)
    elif verdict & ERROR or lshr(verdict, STATES_AT) & ~load(a, KNOWN):
        ask(a, w, BAD_STATE, verdict, which, i)
    if verdict & (UNSURE | ERROR) == 0 and m[a[NETWORK] - 1]:
        ask(a, w, WITNESS, verdict, which, i)
    return verdict


@kernel
def list_observed(a: Words, w: Words, messages: Words) -> Word:
    """Write the codes of the observed messages where the model's properties read them."""
    codes = at(w, a[SCRATCH_AT] + a[NETWORK])
    faulty = a[w[a[KEY_AT] + a[PROCESSES]] + FAULTY]
    count = 0
    for i in range(a[SEEN_WORDS]):
        left = messages[a[SET_WORDS] + i]
        while left != 0:
            count += 1
            codes[count] = a[a[OBSERVED] + (i << 6 | ctz(left))]
            left &= left - 1
    for p in range(0 if a[IS_APART] else a[PROCESSES]):
        for i in range(a[INBOX_WORDS]):
            left = messages[p * a[INBOX_WORDS] + i]
            while left != 0:
                letter = a[a[process_at(a, p) + INBOX] + (i << 6 | ctz(left))]
                if a[letter + SEEN_BIT] and lshr(faulty, a[letter + SOURCE] & 63) & 1 == 0:
                    count += 1
                    codes[count] = a[letter + PAYLOAD]
                left &= left - 1
    codes[0] = count
    return widen_codes(a, at(codes, 1), count)


@kernel
def expand(a: Words, w: Words, is_first: Word) -> Word:
    """Take all steps. Those that need no message are counted if `is_first`, and others unless they were tried."""
    n = a[PROCESSES]
    key = at(w, a[KEY_AT])
    w[COUNTDOWN] -= 1
    w[IS_SAMPLING] = w[COUNTDOWN] < 0 and w[TODO] == 1
    for i in range(a[SHARED_MOVES]):
        if load(a, STOP) == 0:
            take_shared_move(a, w, i, is_first)
    # Of equally long traces, the one that delivers first needs the fewest messages in flight.
    for turn in range(2 * n if a[IS_ORDERED] else n):
        p = turn - n if turn >= n else turn
        if lshr(a[key[n] + DOWN], p & 63) & 1 == 0:
            for i in range(gather(a, w, p, is_first, turn >= n or not a[IS_ORDERED], turn < n)):
                step = at(w, a[GATHERED_AT] + i * GATHERED_CELLS)
                cut = a[lshr(step[ENTRY], MOVE_SHIFT) + CUTS]
                while load(a, STOP) == 0:
                    take_local_move(a, w, p, step)
                    w[CUT] = cut
                    if cut == 0:
                        break
                    step[ENTRY] = a[cut + CUT_RESULT]
                    cut = a[cut + NEXT_CUT]
    if w[IS_SAMPLING] and load(a, STOP) == 0:
        w[COUNTDOWN] = ask(a, w, CHECK_STATE, 0, 0, 0)
    return 0


@kernel
def gather(a: Words, w: Words, p: Word, is_first: Word, acts: Word, delivers: Word) -> Word:
    """List a process's own moves if `acts`, and its deliveries if `delivers`. Return the length of the list.

    Enabled steps that need no work are only counted.
    """
    local = w[a[KEY_AT] + p]
    row = a[local + ROW]
    words = a[INBOX_WORDS]
    passing = a[w[a[KEY_AT] + a[PROCESSES]] + OPEN]
    counters = at(w, a[COUNTERS_AT])
    tried = at(w, a[TRIED_AT] + p * words)
    own = at(a, row + 1 + a[process_at(a, p) + COLUMNS])
    wanted = ACTS | FRESH | COUNTS if w[IS_SAMPLING] else ACTS | FRESH
    count = 0
    for i in range(a[row] if acts else 0):
        if own[2 * i] & GUARDED:
            count += gather_guarded(a, w, p, count, own[2 * i], ~i, 0)
        elif own[2 * i] & wanted:
            count = add_gathered(a, w, count, own[2 * i], (1 << w[TODO]) - 1, is_first, ~i)
        else:
            counters[own[2 * i] >> COUNTER_SHIFT & MAX_COUNTERS - 1] += is_first
    for j in range(w[TODO] if delivers else 0):
        inbox = at(w, todo_at(a, j) + p * words)
        for i in range(words):
            left = inbox[i] & a[passing + p * words + i] if passing else inbox[i]
            new = left & ~tried[i]
            tried[i] |= left
            while left != 0:
                entry = entry_of(a, w, local, row, i << 6 | ctz(left))
                is_new = lshr(new, ctz(left)) & 1
                if entry & GUARDED:
                    count += gather_guarded(a, w, p, count, entry, i << 6 | ctz(left), j)
                elif entry & wanted:
                    count = add_gathered(a, w, count, entry, 1 << j, is_new, i << 6 | ctz(left))
                else:
                    counters[entry >> COUNTER_SHIFT & MAX_COUNTERS - 1] += is_new & entry >> 3
                left &= left - 1
    return count


@kernel
def gather_guarded(a: Words, w: Words, p: Word, count: Word, entry: Word, origin: Word, first: Word) -> Word:
    """Append a step with a quorum guard, if `first` is the first set that has its message. Return 1 if it did."""
    offset = p * a[INBOX_WORDS]
    faulty = a[w[a[KEY_AT] + a[PROCESSES]] + FAULTY]
    enabled = 0
    for j in range(w[TODO]):
        inbox = at(w, todo_at(a, j) + offset)
        if has_origin(inbox, origin):
            if j < first:
                return 0
            enabled |= passes_guard(a, w, entry, inbox, faulty) << j
    if enabled == 0:
        return 0
    earlier = w[EARLIER]
    while earlier != 0:
        inbox = at(a, earlier + 1 + offset)
        if has_origin(inbox, origin) and passes_guard(a, w, entry, inbox, faulty):
            break
        earlier = a[earlier]
    step = at(w, a[GATHERED_AT] + count * GATHERED_CELLS)
    step[ENTRY] = entry
    step[ENABLED] = enabled
    step[NEW] = earlier == 0
    step[ORIGIN] = origin
    return 1


@kernel
def has_origin(inbox: Words, origin: Word) -> Word:
    """Return whether an inbox has the message that a step needs, if any."""
    return lshr(inbox[origin >> 6], origin & 63) & 1 if origin >= 0 else 1


@kernel
def add_gathered(a: Words, w: Words, count: Word, entry: Word, enabled: Word, new: Word, origin: Word) -> Word:
    """Add a step to the list, or merge it with an equal one, and return the new length."""
    first = count - MAX_MERGED if count > MAX_MERGED else 0
    for i in range(count if w[IS_SAMPLING] or entry & FRESH else first, count):
        step = at(w, a[GATHERED_AT] + i * GATHERED_CELLS)
        if (step[ENTRY] ^ entry) >> COUNTER_SHIFT == 0 and step[ENTRY] & FRESH == 0 and not fails(a, entry):
            step[ENABLED] |= enabled
            step[NEW] += new
            return count
    step = at(w, a[GATHERED_AT] + count * GATHERED_CELLS)
    step[ENTRY] = entry
    step[ENABLED] = enabled
    step[NEW] = new
    step[ORIGIN] = origin
    return count + 1


@kernel
def fails(a: Words, entry: Word) -> Word:
    """Return whether a process fails in the move of an entry. Equal entries may then stand for different failures."""
    return a[lshr(entry, MOVE_SHIFT) + STATUS] == LOCAL_FAILED


@kernel
def take_local_move(a: Words, w: Words, p: Word, step: Words) -> Word:
    """Take a gathered step of a process, from each message set that enables it."""
    n = a[PROCESSES]
    key = at(w, a[KEY_AT])
    moved = at(w, a[MOVED_AT])
    move = lshr(step[ENTRY], MOVE_SHIFT)
    counter = step[ENTRY] >> COUNTER_SHIFT & MAX_COUNTERS - 1
    fault = at(a, fault_at(a, a[move + FAULT] if a[move + FAULT] > 0 else 0))
    is_fault = a[move + FAULT] >= 0
    if is_fault and a[key[n] + PAYLOAD + fault[BUDGET]] < fault[NEEDED]:
        return 0
    status = LOCAL_DONE
    if is_fault and fault[CONDITION] >= 0:
        status = invoke(a[MAY_CRASH], at(w, a[SCRATCH_AT]), fault[CONDITION], p)
        if status == LOCAL_DISABLED:
            return 0
    w[IS_NEW_BRANCH] = is_fresh(a, w, p, step) if step[ENTRY] & FRESH else 0
    status = a[move + STATUS] if status == LOCAL_DONE else status
    copy(moved, key, n + 1)
    if status == LOCAL_DONE and step[ENTRY] & COUNTS == 0:
        moved[p] = a[move + RESULT]
        row_of(a, w, moved[p])
        # A step that changes nothing that the history methods and step invariants read is a stuttering step to them.
        if (is_fault and fault[COST] | fault[STAYS_DOWN]) or a[moved[p] + VIEW] != a[key[p] + VIEW]:
            load_state(a, w, moved, 1)
            if is_fault:
                state = at(w, a[SCRATCH_AT] + a[AFTER] + a[SHARED_BASE] + fault[BUDGET])
                state[0] -= fault[COST]
                state[1] |= fault[STAYS_DOWN] << (p & 63)
            status = finish_step(a, w, fault[STEP_KIND] if is_fault else 0, ctz(step[ENABLED]))
        # An uncounted crash of a process that has nothing to lose leads back to this state.
        if status == LOCAL_DONE and (moved[p] != key[p] or moved[n] != key[n] or a[move + REALLY_SENT]):
            offer_successors(a, w, p, move, step[ENABLED])
    return conclude(a, w, status, counter, p, step)


@kernel
def is_fresh(a: Words, w: Words, p: Word, step: Words) -> Word:
    """Return whether a step is the first to take some branch or to raise its counter, and clear its flag."""
    process = process_at(a, p)
    local = w[a[KEY_AT] + p]
    if step[ORIGIN] < 0:
        cell = a[local + ROW] + 1 + a[process + COLUMNS] + 2 * ~step[ORIGIN]
        status = run_locally(a, w, local, a[a[process + OWN_TABLE] + OWN_CELLS * a[cell + 1] + OWN_NUMBER], 0)
    else:
        cell = a[local + ROW] + 1 + step[ORIGIN]
        status = run_locally(a, w, local, -1, a[a[a[process + INBOX] + step[ORIGIN]] + PAYLOAD])
    store(a, cell, step[ENTRY] & ~FRESH)
    is_first = w[a[COUNTERS_AT] + (step[ENTRY] >> COUNTER_SHIFT & MAX_COUNTERS - 1)] == 0
    return took_new_branch(a, at(w, a[LOCAL_SCRATCH_AT]), status, 1) | is_first


@kernel
def take_shared_move(a: Words, w: Words, number: Word, is_first: Word) -> Word:
    """Take an action of the protocol, or form or heal a partition."""
    n = a[PROCESSES]
    moved = at(w, a[MOVED_AT])
    m = at(w, a[SCRATCH_AT])
    move = at(a, a[SHARED_MOVE_TABLE] + 2 * number)
    copy(moved, at(w, a[KEY_AT]), n + 1)
    load_state(a, w, moved, 1)
    status = invoke(a[SHARED_MOVE], m, move[0])
    w[IS_NEW_BRANCH] = took_new_branch(a, m, status, 1)
    if status == LOCAL_DISABLED:
        return 0
    w[a[LOADED_AT] + 2 * n + 1] = 0
    step = at(w, a[GATHERED_AT])
    step[ENABLED] = (1 << w[TODO]) - 1
    step[NEW] = is_first
    step[ORIGIN] = number
    if status == LOCAL_DONE:
        w[IS_NEW_BRANCH] |= w[a[COUNTERS_AT] + move[1]] == 0
        status = finish_step(a, w, 0, 0)
    if status == LOCAL_DONE and moved[n] != w[a[KEY_AT] + n]:
        offer_successors(a, w, n, 0, step[ENABLED])
    return conclude(a, w, status, move[1], n, step)


@kernel
def finish_step(a: Words, w: Words, kind: Word, i: Word) -> Word:
    """Run the history methods, assumptions and step invariants. Set the new shared state and return the status."""
    n = a[PROCESSES]
    m = at(w, a[SCRATCH_AT])
    shared = at(m, a[AFTER] + a[SHARED_BASE])
    result = invoke(a[AFTER_STEP], m, kind)
    status = result & (1 << STEPS_AT) - 1
    w[IS_NEW_BRANCH] |= took_new_branch(a, m, status, 1)
    if differ(shared, at(m, a[SHARED_BASE]), a[SHARED_CELLS]):
        w[a[LOADED_AT] + 2 * n + 1] = 0
        if status == LOCAL_DONE:
            w[a[MOVED_AT] + n] = intern_shared(a, w, shared)
    if result >> STEPS_AT & ~load(a, KNOWN_STEPS):
        ask(a, w, BAD_STEP, result >> STEPS_AT, 0, i)
    return status


@kernel
def offer_successors(a: Words, w: Words, p: Word, move: Word, enabled: Word) -> Word:
    """Offer the successor of each enabled set after a move of process `p`, or for move 0 of no process."""
    replies = 0 if a[IS_ORDERED] else REPLIES
    note_faults(a, w, w[a[MOVED_AT] + a[PROCESSES]])
    w[PERMUTATION] = canonicalise(a, w)
    while enabled != 0 and load(a, STOP) == 0:
        messages = at(w, todo_at(a, ctz(enabled)))
        w[SOURCE_ITEM] = w[TODO_ITEMS + ctz(enabled)]
        enabled &= enabled - 1
        if move == 0:
            saturate(a, w, messages, replies)
        else:
            copy(at(w, a[NEXT_AT]), messages, a[SET_WORDS] + a[SEEN_WORDS])
            column = a[move + TAKES] - 1
            if column >= 0:
                w[a[NEXT_AT] + p * a[INBOX_WORDS] + (column >> 6)] &= ~(1 << (column & 63))
            w[a[STACK_AT]] = move
            w[STACK] = 1
            refill(a, w, p, replies)
            send_all(a, w, replies)
        offer(a, w)
    return 0


@kernel
def conclude(a: Words, w: Words, status: Word, counter: Word, p: Word, step: Words) -> Word:
    """Count a step or report its failure, and let the driver cross-check it if it is a sample."""
    if status == LOCAL_DONE or status >= LOCAL_CUT:
        w[a[COUNTERS_AT] + (counter if status == LOCAL_DONE else a[TITLES] + status - LOCAL_CUT)] += step[NEW]
    elif status == LOCAL_UNSURE:
        ask(a, w, UNDECIDED, 0, 0, 0)
    elif status == LOCAL_FAILED and step[NEW]:
        if p < a[PROCESSES] and fails(a, step[ENTRY]) and a[lshr(step[ENTRY], MOVE_SHIFT) + FAULT] < 0:
            ask(a, w, FAILED_MOVE, w[a[KEY_AT] + p], step[ORIGIN], ctz(step[ENABLED]))
        else:
            ask(a, w, BAD_STEP, 0, 0, ctz(step[ENABLED]))
    if (w[IS_NEW_BRANCH] or w[IS_SAMPLING]) and load(a, STOP) == 0:
        w[STEP_STATUS] = LOCAL_DISABLED if status == LOCAL_DISABLED_LATE else status
        ask(a, w, CHECK_STEP, p, step[ORIGIN], 63 - clz(step[ENABLED]))
    return 0
