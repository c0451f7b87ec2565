"""Kernels that search a small state space with the code of random walks, which would only go round in it."""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, copy, kernel, meter_reading
from .....codegen.interfaces.packed_steps import (
    CUT,
    FAILURE,
    KIND,
    NUMBER,
    NUMBER_AT,
    SAME,
    STATE,
    UNSURE,
    WITHIN,
    state_verdict,
    step,
)
from ...base.cells import COUNTS, ENTRY, SCRATCH, STARTS, STATES, TAGS, WORDS
from ...base.kernels import differ, insert, quick_fingerprint
from ..cells import PRUNING, STATE_GUIDES, STATE_GUIDES_BROKEN, STEP_GUIDES, STEP_GUIDES_BROKEN
from .walking import is_violating, without_guides


@kernel
def exhaust(worker: Words, archive: Words, starts: Words, queue: Words, table: Words, mask: Word, limit: Word) -> Word:
    """Visit every state that a walk can reach, breadth first, and return their number.

    An item of the `queue` is the index of a state's parent, or -1, and then the state. If the ENTRY of a state is a
    finding, return the complement of that state's index. Return 0 if the states fill half the table, if the meter
    passes its `limit`, or if the reference engine is needed.
    """
    m = at(worker, SCRATCH)
    count = 0
    for i in range(worker[STARTS]):
        if without_guides(state_verdict(at(starts, i * WORDS), m), archive) != WITHIN:
            return 0
        count = enqueue_new(at(starts, i * WORDS), -1, queue, count, table, mask)
    done = 0
    while done < count:
        here = at(queue, done * (WORDS + 1) + 1)
        entries = step(here, m, at(worker, STATES), at(worker, TAGS))
        if entries < 0 or 2 * count > mask or meter_reading() > limit:
            return 0
        for j in range(entries):
            tag = worker[TAGS + j]
            s = at(worker, STATES + j * WORDS)
            worker[ENTRY] = j
            if tag & KIND == FAILURE:
                return ~done
            archive[PRUNING] |= (tag & CUT) << ((tag >> NUMBER_AT) & 63)
            if tag & KIND == STATE:
                verdict = WITHIN if tag & SAME else state_verdict(s, m)
                if verdict & UNSURE:
                    return 0
                if is_violating(tag & ~archive[STEP_GUIDES], without_guides(verdict, archive)):
                    return ~done
                if verdict & WITHIN and tag & SAME == 0 and differ(s, here):
                    note_step(worker, archive, tag, verdict)
                    count = enqueue_new(s, done, queue, count, table, mask)
        done += 1
    return count


@kernel
def note_step(worker: Words, archive: Words, tag: Word, verdict: Word) -> Word:
    """Record what a later walk might have been the first to do: take this kind of step, or break a guide."""
    archive[STATE_GUIDES_BROKEN] |= verdict & archive[STATE_GUIDES]
    archive[STEP_GUIDES_BROKEN] |= tag & archive[STEP_GUIDES]
    counter = COUNTS + ((tag >> NUMBER_AT) & NUMBER)
    if worker[counter] == 0:
        worker[counter] = 1
    return 0


@kernel
def enqueue_new(s: Words, parent: Word, queue: Words, count: Word, table: Words, mask: Word) -> Word:
    """Append a state to `count` others, unless it is among them or they fill half the table. Return the new count."""
    if 2 * count > mask or insert(table, mask, quick_fingerprint(s)) == 0:
        return count
    queue[count * (WORDS + 1)] = parent
    copy(at(queue, count * (WORDS + 1) + 1), s, WORDS)
    return count + 1


KERNELS = exhaust, note_step, enqueue_new
