"""Kernels that finish a step with the history and step invariants, through a cache keyed by all that they read."""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, copy, invoke, kernel, lshr, mul
from .....codegen.interfaces.interned_steps import CRASH, DEFERRED, DUPLICATE, HEAL, NEW_BRANCH, PLAIN
from .....codegen.interfaces.packed_steps import FAILURE, KIND, NUMBER, NUMBER_AT, SAME, STATE
from ..cells import (
    CACHE_BITS,
    EVENT_AFFECTED,
    EVENT_BUDGET,
    EVENT_COUNT,
    EVENT_KIND,
    EVENT_VALUE,
    EXHAUSTED,
    FAULT_CELLS,
    FAULTS_AT,
    FINISH_STEP,
    HIGH,
    ID,
    ID_WORDS,
    KEY_WORDS,
    LANE_BITS,
    LANES,
    LOADED,
    LOADED_BEFORE,
    LOW,
    PACKED_CELLS,
    PACKED_WORDS,
    PART,
    PART_MASK,
    PART_WORD,
    PROCESSES,
    RESTS,
    SHARED_AT,
    SHARED_CELLS,
    SPREAD,
    STATE_WORDS,
    STEP_CACHE,
    STEP_SCRATCH,
    STEP_STATES,
    UNPACKED,
    VARIANTS,
    VIEW_AT,
    VIEW_CELL,
    VIEW_CELLS,
    VIEWS,
    WANTS_AUDIT,
)
from .lanes import lane, set_lane
from .records import intern_rest, write_part


@kernel
def read_views(directory: Words, shift: Word, s: Words, rest: Word, views: Words) -> Word:
    """Write the ids of a state, with `rest` and with each local state replaced by its view. Return their hash."""
    for w in range(ID_WORDS):
        views[w] = 0
    for p in range(PROCESSES):
        views[p // LANES] |= (directory[lane(s, p)] >> shift & LOW) << p % LANES * LANE_BITS
    views[PROCESSES // LANES] |= rest << PROCESSES % LANES * LANE_BITS
    h = 0
    for w in range(ID_WORDS):
        h = mul(h ^ views[w], SPREAD)
        h ^= lshr(h, 32)
    return h


@kernel
def finish_move(t: Words, m: Words, s: Words, o: Words, views: Words, seen: Word, change: Word, tag: Word) -> Word:
    """Set the rest of the successor `o`, and return its tag. `change` has the new view and the event."""
    entry = at(m, STEP_CACHE + lshr(mul(seen + change, SPREAD), 64 - CACHE_BITS) * (ID_WORDS + 1))
    outcome = entry[ID_WORDS] ^ change << HIGH
    differs = outcome & ~LOW
    for w in range(ID_WORDS):
        differs |= entry[w] ^ views[w]
    if differs:
        outcome = compute_outcome(t, m, views, change)
        if outcome & ~LOW == 0:  # an entry has no room for violated step invariants
            for w in range(ID_WORDS):
                entry[w] = views[w]
            entry[ID_WORDS] = change << HIGH | outcome
    if outcome & KIND != STATE:
        return outcome | tag if outcome == FAILURE else outcome
    set_lane(o, PROCESSES, outcome >> NUMBER_AT & NUMBER)
    differs = 0
    for w in range(STATE_WORDS):
        differs |= o[w] ^ s[w]
    return outcome & ~(NUMBER << NUMBER_AT) | tag | (0 if differs else SAME)


@kernel
def compute_outcome(t: Words, m: Words, views: Words, change: Word) -> Word:
    """Apply an event, the history and the step invariants. Return a tag that has the new rest instead of a title."""
    if t[EXHAUSTED]:  # some of these ids may stand for nothing
        return DEFERRED
    rest = at(t, t[RESTS + lane(views, PROCESSES)])
    is_new = 0
    for w in range(ID_WORDS):
        is_new |= m[LOADED_BEFORE + w] ^ views[w]
    if is_new:
        load_before(t, m, views, rest)
    changed = t[t[VIEWS + (change >> VIEW_AT)] + PART] - PROCESSES - 1
    for p in range(PROCESSES):
        view = change >> VIEW_AT if p == changed else lane(views, p)
        if m[LOADED + p] != view:
            m[LOADED + p] = view
            load_view(at(t, t[VIEWS + view]), p, at(m, STEP_SCRATCH + PACKED_CELLS), at(m, STEP_STATES + PACKED_WORDS))
    after = at(m, STEP_SCRATCH + PACKED_CELLS)
    load_rest(rest, after)
    event = change & (1 << VIEW_AT) - 1
    if VARIANTS and event >= EVENT_COUNT:
        after[EVENT_BUDGET[DUPLICATE]] -= 1
        event -= EVENT_COUNT
    if EVENT_KIND[event] == HEAL:
        after[EVENT_AFFECTED[event]] = 0
    elif EVENT_KIND[event] != PLAIN:
        after[EVENT_BUDGET[event]] -= 1
        after[EVENT_AFFECTED[event]] |= EVENT_VALUE[event]
    packed = at(m, STEP_STATES + PACKED_WORDS)
    tag = invoke(t[FINISH_STEP], at(m, STEP_STATES), at(m, STEP_SCRATCH), packed, EVENT_KIND[event] == CRASH, is_new)
    if tag & KIND != STATE:
        return tag
    m[WANTS_AUDIT] |= tag & NEW_BRANCH
    differs = 0
    for i in range(PROCESSES * KEY_WORDS, (PROCESSES + 1) * KEY_WORDS):
        differs |= (packed[PART_WORD[i]] ^ m[STEP_STATES + PART_WORD[i]]) & PART_MASK[i]
    return tag & ~NEW_BRANCH | (intern_rest(t, m, packed) if differs else rest[ID]) << NUMBER_AT


@kernel
def load_before(t: Words, m: Words, views: Words, rest: Words) -> Word:
    """Replace the state before a step, where it differs from that of the last call."""
    for p in range(PROCESSES):
        if lane(at(m, LOADED_BEFORE), p) != lane(views, p):
            load_view(at(t, t[VIEWS + lane(views, p)]), p, at(m, STEP_SCRATCH), at(m, STEP_STATES))
    load_rest(rest, at(m, STEP_SCRATCH))
    write_part(at(m, STEP_STATES), rest)
    return copy(at(m, LOADED_BEFORE), views, ID_WORDS)


@kernel
def load_view(view: Words, p: Word, state: Words, packed: Words) -> Word:
    """Give process `p` a view, in the cells of a state and in its packed form."""
    for i in range(VIEW_CELLS):
        state[VIEW_CELL[p * VIEW_CELLS + i]] = view[UNPACKED + i]
    return write_part(packed, view)


@kernel
def load_rest(rest: Words, state: Words) -> Word:
    """Copy a rest to the cells of a state."""
    copy(at(state, SHARED_AT), at(rest, UNPACKED), SHARED_CELLS)
    return copy(at(state, FAULTS_AT), at(rest, UNPACKED + SHARED_CELLS), FAULT_CELLS)
