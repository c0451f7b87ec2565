"""Kernels that finish a step with the history and step invariants, through a cache keyed by all that they read."""

from __future__ import annotations

from ...contract import FAILURE, KIND, NUMBER, NUMBER_AT, SAME, STATE
from ...dialect.intrinsics import Word, Words, at, copy, invoke, kernel, lshr, mul
from ...isolation import CRASH, DEFERRED, HEAL, NEW_BRANCH, PLAIN
from .control import (
    CACHE_BITS,
    EVENT_AFFECTED,
    EVENT_BUDGET,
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
    LOW,
    MISSES,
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
    STARTS,
    STATE_WORDS,
    STEP_CACHE,
    STEP_SCRATCH,
    STEP_STATES,
    UNPACKED,
    VIEW_AT,
    VIEWS,
    WANTS_AUDIT,
)
from .lanes import lane, set_lane
from .records import intern_rest, write_part


@kernel
def read_views(directory: Words, shift: Word, s: Words, views: Words) -> Word:
    """Write the ids of a state with each local state replaced by its view. Return their hash."""
    for w in range(ID_WORDS):
        views[w] = 0
    for p in range(PROCESSES):
        views[p // LANES] |= directory[lane(s, p)] >> shift << p % LANES * LANE_BITS
    views[PROCESSES // LANES] |= lane(s, PROCESSES) << PROCESSES % LANES * LANE_BITS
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
    m[MISSES] += 1
    changed = t[t[VIEWS + (change >> VIEW_AT)] + PART] - PROCESSES - 1
    for p in range(PROCESSES):
        load_view(t, m, 0, p, lane(views, p))
        load_view(t, m, 1, p, change >> VIEW_AT if p == changed else lane(views, p))
    if t[EXHAUSTED]:  # some of these ids may stand for nothing
        return DEFERRED
    rest = at(t, t[RESTS + lane(views, PROCESSES)])
    for side in range(2):
        copy(at(m, STEP_SCRATCH + side * PACKED_CELLS + SHARED_AT), at(rest, UNPACKED), SHARED_CELLS)
        copy(at(m, STEP_SCRATCH + side * PACKED_CELLS + FAULTS_AT), at(rest, UNPACKED + SHARED_CELLS), FAULT_CELLS)
    write_part(at(m, STEP_STATES), rest)
    after = at(m, STEP_SCRATCH + PACKED_CELLS)
    event = change & (1 << VIEW_AT) - 1
    if EVENT_KIND[event] == HEAL:
        after[EVENT_AFFECTED[event]] = 0
    elif EVENT_KIND[event] != PLAIN:
        after[EVENT_BUDGET[event]] -= 1
        after[EVENT_AFFECTED[event]] |= EVENT_VALUE[event]
    packed = at(m, STEP_STATES + PACKED_WORDS)
    tag = invoke(t[FINISH_STEP], at(m, STEP_STATES), at(m, STEP_SCRATCH), packed, EVENT_KIND[event] == CRASH)
    if tag & KIND != STATE:
        return tag
    m[WANTS_AUDIT] |= tag & NEW_BRANCH
    differs = 0
    for i in range(PROCESSES * KEY_WORDS, (PROCESSES + 1) * KEY_WORDS):
        differs |= (packed[PART_WORD[i]] ^ m[STEP_STATES + PART_WORD[i]]) & PART_MASK[i]
    return tag & ~NEW_BRANCH | (intern_rest(t, m, packed) if differs else rest[ID]) << NUMBER_AT


@kernel
def load_view(t: Words, m: Words, side: Word, p: Word, view: Word) -> Word:
    """Give process `p` a view in the state before (`side` 0) or after a step, unless it has that already."""
    if m[LOADED + side * PROCESSES + p] != view:
        m[LOADED + side * PROCESSES + p] = view
        record = at(t, t[VIEWS + view])
        copy(at(m, STEP_SCRATCH + side * PACKED_CELLS + STARTS[p]), at(record, UNPACKED), STARTS[p + 1] - STARTS[p])
        write_part(at(m, STEP_STATES + side * PACKED_WORDS), record)
    return 0
