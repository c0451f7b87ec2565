"""Start states, and depth-first searches from them. A dive that misses the goal decides nothing."""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, copy, kernel, lshr, mul, pointer
from .....codegen.interfaces.packed_steps import HASH_ONE
from .....codegen.interfaces.recovery_steps import CONTENT_AT, KIND_AT
from ..cells import (
    APPLICABLE,
    APPLIES,
    BLANK,
    CHECK_DIVE,
    COPIES,
    DIVE_POINTS,
    DIVES,
    DOWN,
    FAULTY,
    FIRST_LOSSY_DIVE,
    FIRST_POINT,
    FORWARDED,
    FORWARDS,
    FRAME_CELLS,
    FRAMES,
    FRESH,
    HAS_PRECONDITION,
    HEARD_ENTRY,
    HEARD_SET,
    HEARS,
    IS_DOWN,
    IS_FAULTY,
    IS_REPLAYED,
    KEEPS_MESSAGES,
    KEPT,
    KEY,
    LENGTH,
    LOCALS,
    LOG_LENGTH,
    LOGGED,
    LOSSES,
    MARK,
    MODE,
    NEXT,
    NEXT_TIMER,
    POINT,
    PROCESSES,
    QUEUE,
    RECOVERS,
    SEEN,
    SIZE,
    STAMP,
    START,
    START_CHOICES,
    START_FAULTY,
    START_PACKETS,
    START_RECORDS,
    STATUS_BITS,
    SYNCHRONOUS,
    TAG_BITS,
)
from .effects import content_of, owner_cell
from .moves import begin_frame, deliver_all, next_action
from .network import add_heard, close_heard, hear, normalise, post
from .pool import call_python, intern, is_stopped
from .questions import ask, is_goal


@kernel
def check_start(c: Words) -> Word:
    """Dive from the state in START, for each choice of processes that stay down. Return whether all succeed."""
    start = at(c, c[START])
    point = at(c, c[FIRST_POINT])
    choices = start[START_CHOICES]
    recovers = 1
    c[APPLICABLE] = 0
    c[FAULTY] = start[START_FAULTY]
    for choice in range(1, c[choices + LENGTH]):
        c[DOWN] = c[choices + choice]
        for number in range(c[PROCESSES] + 1):
            status = IS_FAULTY if c[FAULTY] >> number & 1 else FRESH
            point[LOCALS + number] = start[START_RECORDS + number] << STATUS_BITS | status
        if c[HAS_PRECONDITION] == 0 or ask(c, point, APPLIES, 0):
            c[APPLICABLE] = mul(c[APPLICABLE] ^ choice << 1, HASH_ONE) | 1
            if recovers:
                begin_recovery(c, start, point)
                recovers = finds_goal_quickly(c, point, DIVES)
    return recovers


@kernel
def begin_recovery(c: Words, start: Words, point: Words) -> Word:
    """Reset the processes that stay down, and add the messages that are kept or forwarded."""
    for number in range(c[PROCESSES]):
        if c[DOWN] >> number & 1:
            point[LOCALS + number] = take_down(c, number, start[START_RECORDS + number]) << STATUS_BITS | IS_DOWN
    point[SIZE] = c[QUEUE]
    point[HEARD_ENTRY] = 0
    forwarded = ask(c, point, FORWARDED, 0) if c[FORWARDS] else 0
    if c[HEARS] == 0:
        forwarded = 0
    c[c[HEARD_SET] + SIZE] = 1
    for position in range(start[START_PACKETS]):
        packet = start[START_RECORDS + c[PROCESSES] + 1 + position]
        for item in range(1, c[packet + LENGTH]):
            message = c[packet + item]
            if c[KEEPS_MESSAGES]:
                post(c, point, message)
            if forwarded and is_listed(c, forwarded, content_of(message)):
                hear(c, message)
    if forwarded and c[FAULTY]:
        for item in range(1, c[forwarded + LENGTH]):
            content = c[forwarded + item]
            add_heard(c, content << CONTENT_AT | c[content] >> TAG_BITS << KIND_AT, c[FAULTY])
    close_heard(c, point)
    return normalise(c, point, c[COPIES])


@kernel
def take_down(c: Words, number: Word, record: Word) -> Word:
    """Return the record of a process after it has gone down."""
    blank = owner_cell(c, number, BLANK)
    kept = owner_cell(c, number, KEPT)
    if kept == 0:
        return blank
    key = at(c, c[KEY])
    key[0] = c[record]
    for cell in range(1, c[record + LENGTH]):
        key[cell] = c[record + cell] if c[kept + cell - 1] else c[blank + cell]
    return intern(c, key, c[record + LENGTH])


@kernel
def is_listed(c: Words, items: Word, wanted: Word) -> Word:
    """Return whether a list has an item."""
    for position in range(1, c[items + LENGTH]):
        if c[items + position] == wanted:
            return 1
    return 0


@kernel
def finds_goal_quickly(c: Words, start: Words, dives: Word) -> Word:
    """Try some synchronous executions. The later ones hold back messages, as one that breaks a tie may have to."""
    if is_stopped(c):
        return 0
    seen = pointer(c[SEEN])
    entry = intern(seen, start, start[SIZE])
    if seen[entry + MARK] == RECOVERS and c[IS_REPLAYED] == 0:
        return 1
    c[MODE] = SYNCHRONOUS
    for attempt in range(dives):
        if dive(c, start, attempt):
            if c[IS_REPLAYED]:
                call_python(c, CHECK_DIVE, start, 0, 0, 0)
            seen[entry + MARK] = RECOVERS
            return 1
    return 0


@kernel
def dive(c: Words, start: Words, attempt: Word) -> Word:
    """Search depth-first, and mark the path if it reaches the goal. First attempts are alike, so they merge early."""
    seen = pointer(c[SEEN])
    after = at(c, c[NEXT])
    c[STAMP] += 1
    c[LOG_LENGTH] = 0
    copy(after, start, start[SIZE])
    depth = 0
    visited = 0
    while visited < DIVE_POINTS:
        if attempt >= FIRST_LOSSY_DIVE:
            c[LOSSES] = mul(mul(c[STAMP], HASH_ONE) + visited, HASH_ONE) << 3 | 4 | attempt & 3
        deliver_all(c, after)
        if is_stopped(c):
            return 0
        entry = intern(seen, after, after[SIZE])
        if seen[entry + MARK] != c[STAMP]:
            frame = at(c, c[FRAMES] + depth * FRAME_CELLS)
            frame[POINT] = entry
            frame[LOGGED] = c[LOG_LENGTH]
            depth += 1
            visited += 1
            if (seen[entry + MARK] == RECOVERS and c[IS_REPLAYED] == 0) or is_goal(c, after):
                for level in range(depth):
                    seen[c[c[FRAMES] + level * FRAME_CELLS + POINT] + MARK] = RECOVERS
                return 1
            seen[entry + MARK] = c[STAMP]
            luck = lshr(mul(c[STAMP] << 8 | visited, HASH_ONE), 32) if attempt else 0
            begin_frame(frame, luck, frame[NEXT_TIMER - FRAME_CELLS] if depth > 1 else luck >> 20)
        depth = advance(c, depth, after)
        if depth == 0:
            return 0
    return 0


@kernel
def advance(c: Words, depth: Word, after: Words) -> Word:
    """Take the next action of the deepest frame that has one. Return the frames that remain."""
    while depth > 0:
        frame = at(c, c[FRAMES] + (depth - 1) * FRAME_CELLS)
        c[LOG_LENGTH] = frame[LOGGED]
        if next_action(c, at(pointer(c[SEEN]), frame[POINT]), frame, after):
            return depth
        depth -= 1
    return 0


KERNELS = (check_start, begin_recovery, take_down, is_listed, finds_goal_quickly, dive, advance)
