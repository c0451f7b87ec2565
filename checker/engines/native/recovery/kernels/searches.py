"""Breadth-first searches from a state that the dives did not decide.

A SYNCHRONOUS one takes only some of the runs, so it can only find the goal. A POOLED one never consumes a message, and
joins the messages of all paths that lead to the same local states, so it can only rule the goal out. An INTERLEAVED
one is exact. The LINK of a point is its successor in the queue, and in a pooled search its DATA has its messages.
"""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, copy, kernel, pointer
from ..cells import (
    CLOSED,
    COPIES,
    DATA,
    DISCOVERED,
    FIRST,
    FOUND,
    FRAMES,
    HEARD_ENTRY,
    HERE,
    IMAGE_POINT,
    INTERLEAVED,
    IS_FOUND,
    LAST,
    LINK,
    LOCALS,
    LOG_LENGTH,
    MARK,
    MAX_POINT,
    MODE,
    NEEDS_REFERENCE,
    NEXT,
    NOT_FOUND,
    POLL,
    POOLED,
    PROCESSES,
    QUEUE,
    RECOVERS,
    SEEN,
    SIZE,
    STAMP,
    STAYS,
    SYNCHRONOUS,
    WORK,
    WORK_LIMIT,
)
from .effects import handler_of
from .moves import begin_frame, deliver, deliver_all, next_action
from .network import normalise
from .pool import call_python, compare, intern, is_stopped, stop
from .symmetry import canonicalise, has_goal_among_images

POLL_MASK = 1023
END_OF_QUEUE = -1


@kernel
def search(c: Words, start: Words, mode: Word, budget: Word) -> Word:
    """Return FOUND, CLOSED, or NOT_FOUND once there are more than `budget` points or the work is used up."""
    seen = pointer(c[SEEN])
    here = at(c, c[HERE])
    c[MODE] = mode
    c[STAMP] += 1
    c[FIRST] = END_OF_QUEUE
    c[DISCOVERED] = 0
    c[IS_FOUND] = 0
    copy(here, start, start[SIZE])
    offer(c, here)
    expanded = 0
    while c[FIRST] != END_OF_QUEUE and c[IS_FOUND] == 0 and is_stopped(c) == 0:
        if c[DISCOVERED] > budget or c[WORK] + seen[WORK] > c[WORK_LIMIT]:
            return NOT_FOUND
        entry = c[FIRST]
        c[FIRST] = seen[entry + LINK]
        seen[entry + LINK] = 0
        c[LOG_LENGTH] = 0
        if mode == POOLED:
            expand_pooled(c, at(seen, seen[entry + DATA]))
        else:
            expand(c, at(seen, entry))
        expanded += 1
        if expanded & POLL_MASK == 0:
            call_python(c, POLL, here, 0, 0, 0)
    if is_stopped(c):
        return NOT_FOUND
    if c[IS_FOUND] and mode != POOLED:
        seen[intern(seen, start, start[SIZE]) + MARK] = RECOVERS
    return FOUND if c[IS_FOUND] else CLOSED


@kernel
def expand(c: Words, point: Words) -> Word:
    """Offer the successors of a point."""
    after = at(c, c[NEXT])
    frame = at(c, c[FRAMES])
    for position in range(c[QUEUE], point[SIZE] if c[MODE] == INTERLEAVED else 0):
        if deliver(c, point, position, after, handler_of(c, point[position]) & STAYS):
            offer(c, after)
    begin_frame(frame, 0, 0)
    while next_action(c, point, frame, after):
        offer(c, after)
    return 0


@kernel
def expand_pooled(c: Words, point: Words) -> Word:
    """Take all steps that only send, and then offer the other successors."""
    here = at(c, c[HERE])
    copy(here, point, point[SIZE])
    while visit_pooled(c, here, 0):
        pass
    if here[HEARD_ENTRY] != point[HEARD_ENTRY]:  # More can be heard there, so it has all steps of this point.
        return offer(c, here)
    return visit_pooled(c, here, 1)


@kernel
def visit_pooled(c: Words, here: Words, offers: Word) -> Word:
    """Take each step, and offer it if it changes a local state, or else absorb it. Return whether `here` grew."""
    after = at(c, c[NEXT])
    frame = at(c, c[FRAMES])
    has_grown = 0
    position = c[QUEUE]
    begin_frame(frame, 0, 0)
    while position < here[SIZE] or next_action(c, here, frame, after):
        is_enabled = 1
        if position < here[SIZE]:
            is_enabled = deliver(c, here, position, after, 1)
            position += 1
        else:
            position = MAX_POINT
        if is_enabled and compare(at(after, LOCALS), at(here, LOCALS), c[PROCESSES] + 1) != 0:
            if offers:
                offer(c, after)
        elif is_enabled and offers == 0:
            normalise(c, after, 1)
            if after[SIZE] > here[SIZE] or after[HEARD_ENTRY] != here[HEARD_ENTRY]:
                copy(here, after, after[SIZE])
                has_grown = 1
    return has_grown and is_stopped(c) == 0


@kernel
def offer(c: Words, point: Words) -> Word:
    """Add a point to the search, and note whether it meets the goal. It is changed in place."""
    seen = pointer(c[SEEN])
    if c[MODE] == SYNCHRONOUS:
        deliver_all(c, point)
    normalise(c, point, 1 if c[MODE] == POOLED else c[COPIES])
    canonicalise(c, point)
    if is_stopped(c):
        return 0
    size = point[SIZE]
    if c[MODE] == POOLED:
        point[SIZE] = c[QUEUE]
    entry = intern(seen, point, point[SIZE])
    point[SIZE] = size
    is_new = seen[entry + MARK] != c[STAMP]
    if is_new:
        if seen[entry + MARK] == RECOVERS or has_goal_among_images(c, point):
            c[IS_FOUND] = 1
            return 0
        c[DISCOVERED] += 1
        seen[entry + MARK] = c[STAMP]
        seen[entry + LINK] = 0
        if c[MODE] == POOLED:
            seen[entry + DATA] = intern(seen, point, size)
    if is_new or (c[MODE] == POOLED and pool_messages(c, entry, point)):
        enqueue(c, entry)
    return 0


@kernel
def pool_messages(c: Words, entry: Word, point: Words) -> Word:
    """Add the messages of a point to those of an entry. Return whether any was new."""
    seen = pointer(c[SEEN])
    known = at(seen, seen[entry + DATA])
    union = at(c, c[IMAGE_POINT])
    copy(union, known, known[SIZE])
    c[WORK] += known[SIZE]
    other = c[QUEUE]
    for position in range(c[QUEUE], point[SIZE]):
        while other < known[SIZE] and known[other] < point[position]:
            other += 1
        if other == known[SIZE] or known[other] != point[position]:
            if union[SIZE] == MAX_POINT:
                return stop(c, NEEDS_REFERENCE)
            union[union[SIZE]] = point[position]
            union[SIZE] += 1
    if union[SIZE] == known[SIZE]:
        return 0
    normalise(c, union, 1)
    seen[entry + DATA] = intern(seen, union, union[SIZE])
    return 1


@kernel
def enqueue(c: Words, entry: Word) -> Word:
    """Append an entry to the queue, unless it is there."""
    seen = pointer(c[SEEN])
    if seen[entry + LINK] != 0:
        return 0
    if c[FIRST] == END_OF_QUEUE:
        c[FIRST] = entry
    else:
        seen[c[LAST] + LINK] = entry
    seen[entry + LINK] = END_OF_QUEUE
    c[LAST] = entry
    return 0


KERNELS = (search, expand, expand_pooled, visit_pooled, offer, pool_messages, enqueue)
