"""The predicates of a goal, as decision trees over the fields that they read.

CPython evaluates a predicate whenever a tree has no branch for a state, so a goal may be any Python code. The MARK of
a node is a read, or the complement of an answer, or zero while neither is known.
"""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, copy, kernel
from ..cells import (
    BRANCH,
    DOWN,
    EVALUATE,
    FAULTY,
    IS_REACHED,
    KEY,
    LOCALS,
    MARK,
    NEEDS_PROBE,
    PROBED,
    PROCESSES,
    QUESTION,
    READ_MASK,
    READ_OFFSET_AT,
    READ_OWNER_AT,
    READS,
    SERVED,
    STATUS,
    STATUS_BITS,
    TAG_BITS,
)
from .pool import call_python, intern, is_stopped


@kernel
def ask(c: Words, point: Words, question: Word, senders: Word) -> Word:
    """Return the answer of a predicate, or 0 if the call is stopped."""
    if is_stopped(c):
        return 0
    key = at(c, c[KEY])
    key[0] = question << TAG_BITS | QUESTION
    key[1] = c[DOWN]
    key[2] = c[FAULTY]
    key[3] = senders
    root = intern(c, key, 4)
    node = root
    while c[node + MARK] > 0:
        node = follow_branch(c, point, node)
    if c[node + MARK] < 0:
        return ~c[node + MARK]
    answer = call_python(c, EVALUATE, point, question, senders, 0)
    if is_stopped(c):
        return 0
    add_branch(c, point, root, answer)
    return answer


@kernel
def follow_branch(c: Words, point: Words, node: Word) -> Word:
    """Return the child of a node for the value that its field has in a point."""
    read = c[node + MARK]
    record = point[LOCALS + (read >> READ_OWNER_AT) - 1] >> STATUS_BITS
    key = at(c, c[KEY])
    key[0] = node << TAG_BITS | BRANCH
    copy(at(key, 1), at(c, record + 1 + (read >> READ_OFFSET_AT & READ_MASK)), read & READ_MASK)
    return intern(c, key, 1 + (read & READ_MASK))


@kernel
def add_branch(c: Words, point: Words, node: Word, answer: Word) -> Word:
    """Extend a tree by the READS that it lacks. A loop over a set can give them another order than its own."""
    reads = at(c, c[READS])
    known = 0
    while c[node + MARK] > 0:
        if known < reads[0] and reads[1 + known] == c[node + MARK]:
            known += 1
        node = follow_branch(c, point, node)
    for position in range(known, reads[0]):
        c[node + MARK] = reads[1 + position]
        node = follow_branch(c, point, node)
    c[node + MARK] = ~answer
    return 0


@kernel
def has_accepted(status: Word) -> Word:
    """Return whether a status is that of an owner that has accepted a request."""
    return status >= PROBED and status <= SERVED


@kernel
def is_goal(c: Words, point: Words) -> Word:
    """Return whether a point meets the goal."""
    lacks_probe = c[NEEDS_PROBE]
    for number in range(c[PROCESSES] + 1):
        if has_accepted(point[LOCALS + number] & STATUS):
            lacks_probe = 0
    return 0 if lacks_probe else ask(c, point, IS_REACHED, 0)


KERNELS = (ask, follow_branch, add_branch, has_accepted, is_goal)
