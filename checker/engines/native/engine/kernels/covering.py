"""Antichain search kernels. A state is a control state (`ctrl`) plus a message set.

Only the maximal message sets of each control state are explored. Send-only steps are applied before expansion.
"""

from __future__ import annotations

from ...contract import canon, rename_message_set
from ...dialect.intrinsics import Word, Words, at, cells, copy, fetch_add, kernel, load, prefetch, store
from ..control import (
    ADDRESS,
    ALIVE,
    ANTICHAIN,
    ARENA_FULL,
    BAND_MAX,
    BAND_MIN,
    BASE,
    BLOCK_FULL,
    CAPACITY,
    DISTINCT,
    DONE,
    END,
    EVALUATE_ONLY,
    EXTRA_AT,
    FAILED,
    FILLED,
    FLAGS,
    FRESH,
    ITEM,
    LEAST_FOUND,
    LIMIT,
    MASK,
    MAX_ENTRIES,
    MESSAGE_WORDS,
    MOST_FOUND,
    OCCUPIED,
    OUTSIDE,
    PERMUTED_SETS,
    POSITION,
    SCRATCH,
    STATE_LIMIT,
    STATES,
    STOP,
    STOPPED,
    TABLE_FULL,
    TRAIL,
    TRANSITIONS,
)
from .control_states import intern_ctrl, reserve_arena, update_ctrl
from .message_sets import add_to_antichain, count, has, has_more, is_maximal
from .table import reserve


@kernel
def cover(shared: Words, worker: Words, items: Words, block: Words, table: Words, arena: Words) -> Word:
    """Expand a work item until it is done or needs the driver. Return a status code."""
    code = DONE
    while code == DONE and worker[POSITION] < worker[END]:
        if load(shared, STOP):
            code = STOPPED
        elif is_in_band(worker, at(items, worker[POSITION] * ITEM)) == 0:
            worker[POSITION] += 1
        elif worker[DISTINCT] >= worker[STATE_LIMIT]:
            code = LIMIT
        elif worker[FILLED] + MAX_ENTRIES > worker[CAPACITY]:
            code = BLOCK_FULL
        elif reserve_arena(shared, worker) == 0:
            code = ARENA_FULL
        elif reserve(shared, MAX_ENTRIES) == 0:
            code = TABLE_FULL
        else:
            worker[FRESH] = 0
            code = visit(worker, at(items, worker[POSITION] * ITEM), block, table, shared[MASK], arena)
            fetch_add(shared, OCCUPIED, worker[FRESH] - MAX_ENTRIES)
            if code == DONE:
                worker[POSITION] += 1
    if code >= FAILED:
        store(shared, STOP, 1)
    return code


@kernel
def is_in_band(worker: Words, item: Words) -> Word:
    """Return whether the state's message count is in the current band."""
    held = count(at(item, 1))
    return worker[BAND_MIN] <= held and held <= worker[BAND_MAX]


@kernel
def visit(worker: Words, item: Words, block: Words, table: Words, mask: Word, arena: Words) -> Word:
    """Expand one state. After an event, the next call resumes past it.

    When parents are recorded, subsumed states are expanded too. The subsuming state may be deeper, and the trace must
    be minimal in the steps that change the control state.
    """
    ctrl = item[0]
    messages = cells(MESSAGE_WORDS)
    copy(messages, at(item, 1), MESSAGE_WORDS)
    if worker[TRAIL] == 0 and is_maximal(arena, ctrl, messages) == 0:
        return DONE
    code = update_ctrl(worker, table, mask, arena, ctrl, messages)
    if code != DONE or worker[EVALUATE_ONLY] or arena[ctrl + FLAGS] & OUTSIDE:
        return code
    if has_more(messages, at(item, 1)) == 0 or add_to_antichain(worker, arena, ctrl, messages) or worker[TRAIL]:
        take_transitions(worker, block, arena, ctrl, messages)
    return DONE


@kernel
def take_transitions(worker: Words, block: Words, arena: Words, ctrl: Word, messages: Words) -> Word:
    """Take all enabled cached transitions and queue the new successors."""
    found = cells(MESSAGE_WORDS)
    permuted = cells(PERMUTED_SETS * MESSAGE_WORDS)
    cached = cells(PERMUTED_SETS)
    for slot in range(PERMUTED_SETS):
        cached[slot] = -1
    group = load(arena, ctrl + TRANSITIONS)
    prefetch_targets(arena, group)
    while group != 0:
        transition = group + (arena[group] >> EXTRA_AT) - 1
        while transition > group:
            if has(messages, (arena[transition] >> EXTRA_AT) - 1):
                r = arena[transition + 1] >> EXTRA_AT
                slot = r & (PERMUTED_SETS - 1)
                renamed = at(permuted, slot * MESSAGE_WORDS)
                if cached[slot] != r:
                    cached[slot] = r
                    permute_messages(messages, renamed, r)
                target = arena[transition + 1] & ADDRESS
                sent = at(arena, arena[transition] & ADDRESS)
                alive = at(arena, arena[target + ALIVE])
                for i in range(MESSAGE_WORDS):
                    found[i] = (renamed[i] | sent[i]) & alive[i]
                append_item(worker, block, arena, target, found)
            transition -= 2
        group = arena[group] & ADDRESS
    return 0


@kernel
def prefetch_targets(arena: Words, first: Word) -> Word:
    """Prefetch the target control states, and then their first message sets, so that the cache misses overlap."""
    for is_loaded in range(2):
        group = first
        while group != 0:
            for j in range(arena[group] >> EXTRA_AT + 1):
                target = arena[group + 2 + 2 * j] & ADDRESS
                if is_loaded:
                    node = load(arena, target + ANTICHAIN)
                    prefetch(arena, node)
                    prefetch(arena, node + MESSAGE_WORDS)
                else:
                    prefetch(arena, target)
            group = arena[group] & ADDRESS
    return 0


@kernel
def permute_messages(messages: Words, renamed: Words, r: Word) -> Word:
    """Apply permutation `r` to a message set."""
    if r:
        rename_message_set(messages, renamed, r)
    else:
        copy(renamed, messages, MESSAGE_WORDS)
    return 0


@kernel
def append_item(worker: Words, block: Words, arena: Words, ctrl: Word, messages: Words) -> Word:
    """Queue a state unless it is subsumed."""
    if add_to_antichain(worker, arena, ctrl, messages):
        n = worker[FILLED]
        block[n * ITEM] = ctrl
        copy(at(block, n * ITEM + 1), messages, MESSAGE_WORDS)
        if worker[TRAIL]:
            block[worker[TRAIL] + n] = worker[BASE] + worker[POSITION]
        worker[FILLED] = n + 1
        held = count(messages)
        worker[LEAST_FOUND] = held if held < worker[LEAST_FOUND] else worker[LEAST_FOUND]
        worker[MOST_FOUND] = held if held > worker[MOST_FOUND] else worker[MOST_FOUND]
    return 0


@kernel
def insert_initial_item(shared: Words, worker: Words, table: Words, arena: Words) -> Word:
    """Insert the initial state in entry 0, which has no messages, and convert it to a frontier item.

    Return 1 if it is new, 0 if not, or -1 if the arena is full.
    """
    if reserve_arena(shared, worker) == 0:
        return -1
    s = at(worker, STATES)
    canon(s, at(worker, SCRATCH))
    worker[FRESH] = 0
    s[0] = intern_ctrl(worker, table, shared[MASK], arena, s)
    fetch_add(shared, OCCUPIED, worker[FRESH])
    for i in range(MESSAGE_WORDS):
        s[1 + i] = 0
    return add_to_antichain(worker, arena, s[0], at(s, 1))
