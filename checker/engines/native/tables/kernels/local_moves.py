"""Kernels that run one move of a process, whole or cut short by a crash. Its effects stay in local scratch memory."""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, copy, invoke, kernel, udiv, urem
from .....codegen.interfaces.packed_steps import LOCAL_DISABLED, LOCAL_DISABLED_LATE, LOCAL_DONE, LOCAL_UNSURE
from .....codegen.interfaces.table_steps import CRASH, POINT, POINT_MASK, SENDS_AT
from ..cells import (
    AFTER,
    CODE_AT,
    CODE_WORDS,
    COVERED_AT,
    DECIDE,
    FIRST_PROBE,
    KIND_TABLE,
    KINDS,
    LOCAL_MOVE,
    LOCAL_SCRATCH_AT,
    NOTES,
    OUTBOX,
    OVERHEARD,
    OWN_NUMBER,
    PAYLOAD,
    PAYLOAD_BITS,
    PROBES,
    PROBES_END,
    PROCESSES,
    SENT,
    SIZE_AT,
    TAG,
)
from .codes import shorten_codes, widen_codes
from .interning import ask, differ, process_of


@kernel
def notes_at(a: Words) -> Word:
    """Return the offset in a worker's region of the cells of `table_steps`."""
    return a[LOCAL_SCRATCH_AT] + a[NOTES]


@kernel
def shorten_sent(a: Words, w: Words, status: Word) -> Word:
    """Convert the codes that a move with this status has sent to those of the tables, and return the status."""
    sent = at(w, a[LOCAL_SCRATCH_AT] + a[SENT])
    if status == LOCAL_DONE and a[CODE_WORDS] > 1:
        shorten_codes(a, w, at(sent, 1), sent[0])
    return status


@kernel
def run_model(a: Words, w: Words, local: Word, move: Word, code: Word) -> Word:
    """Run a move, or for -1 deliver `code`, and return the status that the model's code gives."""
    m = at(w, a[LOCAL_SCRATCH_AT])
    copy(at(m, a[AFTER]), at(a, local + PAYLOAD), a[local + TAG] >> SIZE_AT)
    m[a[OUTBOX]] = 0
    m[a[SENT]] = 0
    if code < 0:
        return LOCAL_DISABLED
    delivered = at(w, a[CODE_AT])
    delivered[0] = code
    widen_codes(a, delivered, move < 0)
    status = shorten_sent(a, w, invoke(a[LOCAL_MOVE], m, process_of(a, local), move, delivered))
    return LOCAL_DISABLED if status == LOCAL_DISABLED_LATE else status


@kernel
def run_locally(a: Words, w: Words, local: Word, move: Word, code: Word) -> Word:
    """Run a move as if everyone had been heard, and return the status. The driver decides one that overflows."""
    status = run_model(a, w, local, move, code)
    return shorten_sent(a, w, ask(a, w, DECIDE, local, move, code)) if status == LOCAL_UNSURE else status


@kernel
def changes_fields(a: Words, w: Words, local: Word) -> Word:
    """Return nonzero if the last move has changed the fields of its local state."""
    return differ(at(w, a[LOCAL_SCRATCH_AT] + a[AFTER]), at(a, local + PAYLOAD), a[local + TAG] >> SIZE_AT)


@kernel
def took_new_branch(a: Words, m: Words, status: Word, is_checked: Word) -> Word:
    """Return whether the last step in `m` completed on a branch that is new. If `is_checked`, it no longer is."""
    if m[a[PROBES]] == 0:
        return 0
    m[a[PROBES]] = 0
    mask = a[FIRST_PROBE]
    while mask < a[PROBES_END]:
        if is_checked and status == LOCAL_DONE:
            m[mask] |= m[mask + 1]
        m[mask + 1] = 0
        mask += 2
    return status == LOCAL_DONE


@kernel
def is_listed(values: Words, count: Word, value: Word) -> Word:
    """Return whether an array has a value."""
    found = 0
    for i in range(count):
        found |= values[i] == value
    return found


@kernel
def add_echoes(a: Words, codes: Words, count: Word) -> Word:
    """Append an echo of each signed message for each process that it is not addressed to. Return how many."""
    end = count
    for i in range(count):
        head = codes[i] >> a[PAYLOAD_BITS]
        if a[a[KIND_TABLE] + urem(head, a[KINDS])] == OVERHEARD:
            target = urem(udiv(head, a[KINDS]), a[PROCESSES])
            for p in range(a[PROCESSES]):
                code = codes[i] + ((p - target) * a[KINDS] << a[PAYLOAD_BITS])
                if not is_listed(codes, count, code) and not is_listed(codes, end, ~code):
                    codes[end] = ~code
                    end += 1
    return end - count


@kernel
def count_cuts(points: Word) -> Word:
    """Return the number of values of the note POINT that the note POINTS allows."""
    return (points & POINT_MASK) << (points >> SENDS_AT)


@kernel
def nth_cut(points: Word, number: Word) -> Word:
    """Return one of them, counting from 0."""
    sends = points >> SENDS_AT
    return (number >> sends) + 1 | (number & (1 << sends) - 1) << SENDS_AT


@kernel
def run_cut(a: Words, w: Words, local: Word, move: Word, code: Word, point: Word, crash: Word) -> Word:
    """Run a move up to a sync point, and then the crash with that row. The caller must clear the note POINT.

    The result counts as disabled if the crash alone gives it, perhaps after the whole move as a send-only step.
    """
    m = at(w, a[LOCAL_SCRATCH_AT])
    notes = at(w, notes_at(a))
    notes[CRASH] = a[crash + OWN_NUMBER]
    notes[POINT] = point
    status = run_locally(a, w, local, move, code)
    if status != LOCAL_DONE:
        return status
    size = a[local + TAG] >> SIZE_AT
    fields = at(w, a[COVERED_AT])
    sent = at(fields, size)
    copy(fields, at(m, a[AFTER]), size)
    copy(sent, at(m, a[SENT]), 1 + m[a[SENT]])
    notes[POINT] = 0
    is_covered = run_locally(a, w, local, notes[CRASH], 0) == LOCAL_DONE and not differ(fields, at(m, a[AFTER]), size)
    if is_covered and strike_sent(a, m, sent):
        is_covered = run_locally(a, w, local, move, code) == LOCAL_DONE and not changes_fields(a, w, local)
        is_covered = is_covered and strike_sent(a, m, sent) == 0
    took_new_branch(a, m, LOCAL_DISABLED, 0)
    notes[POINT] = point
    return LOCAL_DISABLED if is_covered else run_locally(a, w, local, move, code)


@kernel
def strike_sent(a: Words, m: Words, codes: Words) -> Word:
    """Remove what the last move has sent from a count and that many codes. Return the new count."""
    count = codes[0]
    codes[0] = 0
    for i in range(1, count + 1):
        if not is_listed(at(m, a[SENT] + 1), m[a[SENT]], codes[i]):
            codes[0] += 1
            codes[codes[0]] = codes[i]
    return codes[0]
