"""Kernels for control states (`ctrl`): states without their messages, on an unbounded network.

A step needs at most one message, so it runs once per control state and is cached as a transition. `control` defines the
layout. Arena addresses never change.
"""

from __future__ import annotations

from ...contract import (
    CUT,
    ERROR,
    FAILURE,
    KIND,
    NUMBER,
    NUMBER_AT,
    SAME,
    STATES_AT,
    STEP_ERROR,
    STEPS_AT,
    UNSURE,
    WITHIN,
    canon,
    observed,
    outside,
    ready,
    receive,
    rename_message_set,
    spare,
    state_verdict,
    step,
    still,
)
from ...dialect.intrinsics import Word, Words, at, cas, cells, copy, ctz, kernel, load, lshr, mul, store
from ..control import (
    ACTED,
    ADDRESS,
    ALIVE,
    ARENA_SIZE,
    ARENA_USED,
    BAD_STATE,
    BAD_STEP,
    CHUNK,
    COUNTS,
    CTRL,
    CTRL_WORDS,
    CUTS,
    DISTINCT,
    DONE,
    ENTRIES,
    ENTRY,
    EVALUATE_ONLY,
    EVALUATED,
    EVENT_CTRL,
    EVENT_MESSAGE,
    EXTRA_AT,
    FAILED,
    FLAGS,
    FREE,
    FREE_END,
    FRESH,
    GAVE_UP,
    INTERN_SLOTS,
    INTERNED,
    KNOWN,
    KNOWN_STEPS,
    MESSAGE_WORDS,
    MESSAGES_AT,
    NEW_SEND_CELLS,
    NEW_SENDS,
    NEW_TRANSITION_CELLS,
    NEW_TRANSITIONS,
    OBSERVES,
    ONE,
    OPENED,
    OUTSIDE,
    SCRATCH,
    SCRATCH_2,
    SENDS,
    STATES,
    TAGS,
    TRANSITION_LOCK,
    TRANSITIONS,
    TRIED,
    UNSEEN,
    VERDICT,
    VISIBLE_STUTTER,
    VISIT_CELLS,
    WORDS,
)
from .message_sets import allocate, has, has_more
from .search import record_witnesses
from .table import fingerprint


@kernel
def update_ctrl(worker: Words, table: Words, mask: Word, arena: Words, ctrl: Word, messages: Words) -> Word:
    """Evaluate a new control state, deliver untried messages, and apply send-only steps to `messages`."""
    while cas(arena, ctrl + TRANSITION_LOCK, 0, 1) != 0:
        pass
    code = DONE
    if arena[ctrl + FLAGS] & OPENED == 0:
        code = evaluate_ctrl(worker, arena, ctrl, messages)
    if code == DONE and worker[EVALUATE_ONLY] == 0 and arena[ctrl + FLAGS] & OUTSIDE == 0:
        code = compute_transitions(worker, table, mask, arena, ctrl, messages)
    if code == DONE and OBSERVES and has_new_observed(arena, ctrl, messages):
        code = reevaluate(worker, arena, ctrl, messages)
    store(arena, ctrl + TRANSITION_LOCK, 0)
    return code


@kernel
def assemble_state(arena: Words, ctrl: Word, messages: Words, s: Words) -> Word:
    """Assemble a packed state in `s`."""
    copy(s, at(arena, ctrl + CTRL_WORDS), MESSAGES_AT)
    copy(at(s, MESSAGES_AT), messages, MESSAGE_WORDS)
    return 0


@kernel
def evaluate_ctrl(worker: Words, arena: Words, ctrl: Word, messages: Words) -> Word:
    """Evaluate a control state on its first visit. That suffices unless properties read messages."""
    s = cells(WORDS)
    assemble_state(arena, ctrl, messages, s)
    if still(s, at(worker, SCRATCH)) == 0:
        return VISIBLE_STUTTER
    verdict = state_verdict(s, at(worker, SCRATCH))
    worker[VERDICT] = verdict
    if verdict & UNSURE:
        return GAVE_UP
    arena[ctrl + FLAGS] |= OPENED
    if OBSERVES:
        note_evaluated(worker, arena, ctrl, messages)
    if verdict & (ERROR | WITHIN):
        worker[DISTINCT] += 1
    else:
        worker[CUTS + outside(s, at(worker, SCRATCH))] += 1
        arena[ctrl + FLAGS] |= OUTSIDE
    code = record_witnesses(worker, s) if worker[UNSEEN] and verdict & ERROR == 0 else DONE
    if code == DONE and (verdict & ERROR or lshr(verdict, STATES_AT) & ~worker[KNOWN]):
        code = BAD_STATE
    copy(at(worker, STATES), s, WORDS)
    return code


@kernel
def has_new_observed(arena: Words, ctrl: Word, messages: Words) -> Word:
    """Return whether properties read a message that was absent at the last evaluation."""
    found = 0
    evaluated = at(arena, arena[ctrl + EVALUATED])
    for i in range(MESSAGE_WORDS):
        found = found | (messages[i] & ~evaluated[i] & observed(i))
    return found != 0


@kernel
def note_evaluated(worker: Words, arena: Words, ctrl: Word, messages: Words) -> Word:
    """Record the observed messages with which a control state is evaluated."""
    seen = cells(MESSAGE_WORDS)
    for i in range(MESSAGE_WORDS):
        seen[i] = messages[i] & observed(i)
    arena[ctrl + EVALUATED] = intern_messages(worker, arena, seen)
    return 0


@kernel
def reevaluate(worker: Words, arena: Words, ctrl: Word, messages: Words) -> Word:
    """Re-evaluate a control state with additional messages."""
    s = cells(WORDS)
    assemble_state(arena, ctrl, messages, s)
    note_evaluated(worker, arena, ctrl, messages)
    copy(at(worker, STATES), s, WORDS)
    worker[VERDICT] = state_verdict(s, at(worker, SCRATCH))
    if worker[VERDICT] & UNSURE:
        return GAVE_UP
    if worker[VERDICT] & ERROR or lshr(worker[VERDICT], STATES_AT) & ~worker[KNOWN]:
        return BAD_STATE
    return record_witnesses(worker, s) if worker[UNSEEN] else DONE


@kernel
def compute_transitions(worker: Words, table: Words, mask: Word, arena: Words, ctrl: Word, messages: Words) -> Word:
    """Run all untried steps that `messages` enables, repeating for messages from send-only steps."""
    s = cells(WORDS)
    copy(s, at(arena, ctrl + CTRL_WORDS), MESSAGES_AT)
    for i in range(MESSAGE_WORDS):
        s[MESSAGES_AT + i] = 0
    code = DONE
    if arena[ctrl + FLAGS] & ACTED == 0:
        worker[ENTRIES] = step(s, at(worker, SCRATCH), at(worker, STATES), at(worker, TAGS))
        code = cache_entries(worker, table, mask, arena, ctrl, -1)
        if code == DONE:
            arena[ctrl + FLAGS] |= ACTED
    is_ready = 0
    more = 1
    while more:
        for i in range(MESSAGE_WORDS):
            new = messages[i] & ~arena[ctrl + TRIED + i]
            while code == DONE and new != 0:
                if is_ready == 0:
                    ready(s, at(worker, SCRATCH))
                    is_ready = 1
                spot = i * 64 + ctz(new)
                worker[ENTRIES] = receive(s, at(worker, SCRATCH), at(worker, STATES), at(worker, TAGS), spot)
                code = cache_entries(worker, table, mask, arena, ctrl, spot)
                if code == DONE:
                    arena[ctrl + TRIED + i] |= new & -new
                new = new & (new - 1)
        publish_block(worker, arena, ctrl + SENDS, NEW_SENDS, NEW_SEND_CELLS)
        more = apply_sends(arena, ctrl, messages) if code == DONE else 0
    publish_block(worker, arena, ctrl + TRANSITIONS, NEW_TRANSITIONS, NEW_TRANSITION_CELLS)
    return code


@kernel
def publish_block(worker: Words, arena: Words, head: Word, first: Word, counter: Word) -> Word:
    """Move the worker's new transitions, if any, to a block at the front of the list at `head`."""
    size = worker[counter]
    if size != 0:
        block = allocate(worker, 1 + size)
        arena[block] = arena[head] | size << EXTRA_AT
        copy(at(arena, block + 1), at(worker, first), size)
        store(arena, head, block)
        worker[counter] = 0
    return 0


@kernel
def apply_sends(arena: Words, ctrl: Word, messages: Words) -> Word:
    """Apply the enabled send-only transitions. Return whether the set grew."""
    more = 0
    block = arena[ctrl + SENDS]
    while block != 0:
        for j in range(block + 1, block + 1 + (arena[block] >> EXTRA_AT)):
            spot = arena[j] & ADDRESS
            new = has(messages, (arena[j] >> EXTRA_AT) - 1) << (spot & 63) & ~messages[spot >> 6]
            messages[spot >> 6] |= new
            more |= new
        block = arena[block] & ADDRESS
    return more != 0


@kernel
def cache_entries(worker: Words, table: Words, mask: Word, arena: Words, ctrl: Word, needs: Word) -> Word:
    """Report events, then cache the entries as transitions that require message `needs` (-1 for none)."""
    if worker[ENTRIES] < 0:
        worker[VERDICT] = 0
        return GAVE_UP
    # Resume after the last event reported for these entries.
    reported = worker[EVENT_CTRL] == ctrl and worker[EVENT_MESSAGE] == needs
    first = worker[ENTRY] + 1 if reported else 0
    for j in range(first, worker[ENTRIES]):
        tag = worker[TAGS + j]
        if tag & KIND == FAILURE or tag & STEP_ERROR or lshr(tag, STEPS_AT) & ~worker[KNOWN_STEPS]:
            worker[EVENT_CTRL] = ctrl
            worker[EVENT_MESSAGE] = needs
            worker[ENTRY] = j
            return FAILED if tag & KIND == FAILURE else BAD_STEP
    for j in range(worker[ENTRIES]):
        tag = worker[TAGS + j]
        if tag & KIND == CUT:
            worker[CUTS + ((tag >> NUMBER_AT) & NUMBER)] += 1
        elif tag & KIND != FAILURE:
            worker[COUNTS + ((tag >> NUMBER_AT) & NUMBER)] += 1
            if tag & SAME == 0:
                cache_transition(worker, table, mask, arena, ctrl, needs, at(worker, STATES + j * WORDS))
    return DONE


@kernel
def cache_transition(worker: Words, table: Words, mask: Word, arena: Words, ctrl: Word, needs: Word, s: Words) -> Word:
    """Cache a transition to `s`, whose message set holds only the messages sent."""
    sent = cells(MESSAGE_WORDS)
    copy(sent, at(s, MESSAGES_AT), MESSAGE_WORDS)
    required = needs + 1 << EXTRA_AT
    if has_same_ctrl(s, at(arena, ctrl + CTRL_WORDS)):
        for i in range(MESSAGE_WORDS):
            live = sent[i] & arena[arena[ctrl + ALIVE] + i]
            while live != 0:
                worker[NEW_SENDS + worker[NEW_SEND_CELLS]] = required | i * 64 + ctz(live)
                worker[NEW_SEND_CELLS] += 1
                live &= live - 1
        return 0
    for i in range(MESSAGES_AT, WORDS):
        s[i] = 0
    r = canon(s, at(worker, SCRATCH_2))
    new = at(worker, NEW_TRANSITIONS + worker[NEW_TRANSITION_CELLS])
    worker[NEW_TRANSITION_CELLS] += 2
    new[1] = r << EXTRA_AT | intern_ctrl(worker, table, mask, arena, s)
    if r:
        rename_message_set(sent, at(s, MESSAGES_AT), r)
        copy(sent, at(s, MESSAGES_AT), MESSAGE_WORDS)
    new[0] = required | intern_messages(worker, arena, sent)
    return 0


@kernel
def has_same_ctrl(s: Words, words: Words) -> Word:
    """Return whether two states are equal apart from messages."""
    difference = 0
    for i in range(MESSAGES_AT):
        difference = difference | (s[i] ^ words[i])
    return difference == 0


@kernel
def intern_messages(worker: Words, arena: Words, messages: Words) -> Word:
    """Return the address of a shared copy of `messages`. The same few sets recur."""
    h = 0
    for i in range(MESSAGE_WORDS):
        h = mul(h ^ lshr(h, 29) ^ messages[i], ONE)
    known = at(worker, INTERNED + (lshr(h, 40) & (INTERN_SLOTS - 1)))
    if known[0] == 0 or has_more(messages, at(arena, known[0])) or has_more(at(arena, known[0]), messages):
        known[0] = allocate(worker, MESSAGE_WORDS)
        copy(at(arena, known[0]), messages, MESSAGE_WORDS)
    return known[0]


@kernel
def fill_live_messages(s: Words) -> Word:
    """Set the state's message set to all messages that are not dead."""
    for i in range(MESSAGES_AT, WORDS):
        s[i] = -1
    spare(s)
    return 0


@kernel
def reserve_arena(shared: Words, worker: Words) -> Word:
    """Reserve enough arena cells for one visit. Return 0 on failure."""
    if worker[FREE_END] - worker[FREE] >= VISIT_CELLS:
        return 1
    start = load(shared, ARENA_USED)
    while start + CHUNK <= load(shared, ARENA_SIZE):
        stored = cas(shared, ARENA_USED, start, start + CHUNK)
        if stored == start:
            worker[FREE] = start
            worker[FREE_END] = start + CHUNK
            return 1
        start = stored
    return 0


@kernel
def intern_ctrl(worker: Words, table: Words, mask: Word, arena: Words, s: Words) -> Word:
    """Find or create the control state of the canonical state `s`, and return its address."""
    f = fingerprint(s)
    i = f & mask
    stored = load(table, 2 * i)
    while stored != f:
        if stored == 0:
            stored = cas(table, 2 * i, 0, f)
            if stored == 0:
                ctrl = allocate(worker, CTRL)
                copy(at(arena, ctrl + CTRL_WORDS), s, MESSAGES_AT)
                fill_live_messages(s)
                arena[ctrl + ALIVE] = intern_messages(worker, arena, at(s, MESSAGES_AT))
                worker[FRESH] += 1
                store(table, 2 * i + 1, ctrl)
                return ctrl
        else:
            i = (i + 1) & mask
            stored = load(table, 2 * i)
    ctrl = load(table, 2 * i + 1)
    while ctrl == 0:
        ctrl = load(table, 2 * i + 1)
    return ctrl


@kernel
def rehash_ctrl(old: Words, first: Word, last: Word, table: Words, mask: Word) -> Word:
    """Rehash a range of slots into a new table."""
    for i in range(first, last):
        if old[2 * i] != 0:
            j = old[2 * i] & mask
            while cas(table, 2 * j, 0, old[2 * i]) != 0:
                j = (j + 1) & mask
            table[2 * j + 1] = old[2 * i + 1]
    return 0
