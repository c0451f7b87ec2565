"""The effects of a model's methods on records, which are cached unless they depend on what is heard."""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, copy, invoke, kernel, pointer
from .....codegen.interfaces.packed_steps import LOCAL_DISABLED, LOCAL_DISABLED_LATE, LOCAL_DONE, LOCAL_FAILED
from .....codegen.interfaces.recovery_steps import ASKED, DISCONNECTED, HEARD, IGNORED, IS_NOVEL, RELAYS, SENT
from ..cells import (
    AFTER,
    ARGUMENTS,
    ASKS,
    BASE,
    BLANK,
    CANDIDATE_KEY,
    CHANGES,
    CHANNEL_AT,
    CHECK_STEP,
    CHECKED,
    CLASS_CELLS,
    CLASS_SIZE,
    CLASSES,
    CONTENT,
    CONTENT_MASK,
    EFFECT,
    EFFECT_KEY,
    GHOSTS,
    HANDLERS,
    HEARD_ENTRY,
    HEARS,
    KEY,
    KINDS,
    LENGTH,
    LIST,
    LOCALS,
    MARK,
    MESSAGES,
    METHOD,
    MOVE_CELLS,
    MOVE_COUNT,
    MOVES,
    NEW_RECORD,
    NOTES,
    OWNER_CELLS,
    OWNERS,
    PEERS,
    PROCESS_MASK,
    PROCESSES,
    RECEIPT,
    RECEIVERS,
    REPEAT_STEP,
    SCRATCH,
    SEEN,
    SOURCE_AT,
    SPARES_GHOSTS,
    STATUS_BITS,
    STEP,
    STOPPED,
    STRIDE,
    TAG_BITS,
    WORK,
)
from .pool import call_python, intern, is_stopped

STEP_WORK = 12
"""The work of running a method, in cells of a key."""


@kernel
def owner_cell(c: Words, number: Word, cell: Word) -> Word:
    """Return a cell of an owner's row."""
    return c[c[OWNERS] + number * OWNER_CELLS + cell]


@kernel
def content_of(message: Word) -> Word:
    """Return the content of a message."""
    return message >> 1 & CONTENT_MASK


@kernel
def receiver_of(message: Word) -> Word:
    """Return the receiver of a message."""
    return message >> CHANNEL_AT & PROCESS_MASK


@kernel
def handler_of(c: Words, message: Word) -> Word:
    """Return the cell of HANDLERS for a message."""
    return c[c[HANDLERS] + receiver_of(message) * c[KINDS] + (c[content_of(message)] >> TAG_BITS)]


@kernel
def run_step(c: Words, point: Words, record: Word, step: Word, ignored: Word) -> Word:
    """Run a move, or deliver the complement of `step`, with what a point can hear. Return an effect or a status."""
    if is_stopped(c):
        return LOCAL_DISABLED
    m = pointer(c[SCRATCH])
    notes = at(m, c[NOTES])
    number = c[record] >> TAG_BITS
    fields = at(m, c[AFTER])
    if number == c[PROCESSES]:
        for other in range(number):
            theirs = point[LOCALS + other] >> STATUS_BITS
            copy(at(fields, owner_cell(c, other, BASE)), at(c, theirs + 1), c[theirs + LENGTH] - 1)
        fields = at(fields, owner_cell(c, number, BASE))
    copy(fields, at(c, record + 1), c[record + LENGTH] - 1)
    notes[HEARD] = c[SEEN] + 8 * point[HEARD_ENTRY]
    notes[IGNORED] = ignored
    method = c[step + METHOD] if step > 0 else handler_of(c, ~step) >> 1
    given = c[step + ARGUMENTS] if step > 0 else content_of(~step) + 1
    c[WORK] += STEP_WORK
    status = invoke(c[STEP], m, number, method, at(c, given), ~step >> SOURCE_AT)
    if number == c[PROCESSES]:
        notes[ASKED] = 1
    if status == LOCAL_FAILED and c[SPARES_GHOSTS] and number < c[PROCESSES]:
        notes[ASKED] |= c[HEARS]
        repeated = call_python(c, REPEAT_STEP, point, record, step, 0)
        return LOCAL_DISABLED if c[STOPPED] else repeated
    if status != LOCAL_DONE:
        return LOCAL_DISABLED if status == LOCAL_DISABLED_LATE else status
    effect = intern_effect(c, record, fields, notes)
    if notes[IS_NOVEL] or c[c[CHECKED] + method] == 0:
        c[c[CHECKED] + method] = 1
        call_python(c, CHECK_STEP, point, record, step, effect)
    return effect


@kernel
def intern_effect(c: Words, record: Word, fields: Words, notes: Words) -> Word:
    """Return the effect of a step from a record that has left these fields and notes."""
    number = c[record] >> TAG_BITS
    ghosts = at(c, owner_cell(c, number, GHOSTS))
    blank = at(c, owner_cell(c, number, BLANK) + 1)
    key = at(c, c[KEY])
    effect = at(c, c[EFFECT_KEY])
    effect[0] = EFFECT
    effect[CHANGES] = 0
    key[0] = c[record]
    for cell in range(c[record + LENGTH] - 1):
        key[1 + cell] = fields[cell]
        if ghosts[cell] == 0:
            effect[CHANGES] |= fields[cell] != c[record + 1 + cell]
        elif number == c[PROCESSES]:
            key[1 + cell] = blank[cell]
    effect[NEW_RECORD] = intern(c, key, c[record + LENGTH])
    effect[RECEIVERS] = 0
    effect[PEERS] = notes[DISCONNECTED]
    for position in range(notes[SENT]):
        row = at(notes, SENT + 1 + position * c[STRIDE])
        size = c[c[CLASSES] + row[1] * CLASS_CELLS + CLASS_SIZE]
        key[0] = row[1] << TAG_BITS | CONTENT
        copy(at(key, 1), at(row, 2), size)
        effect[MESSAGES + position] = number << SOURCE_AT | row[0] << CHANNEL_AT | intern(c, key, 1 + size) << 1
        effect[RECEIVERS] |= 1 << row[0]
    return intern(c, effect, MESSAGES + notes[SENT])


@kernel
def cacheable_effect(c: Words, point: Words, record: Word, step: Word) -> Word:
    """Return the result of `run_step`, or ASKS if it could be another in another point."""
    effect = run_step(c, point, record, step, 0)
    notes = at(pointer(c[SCRATCH]), c[NOTES])
    return ASKS if notes[ASKED] else effect


@kernel
def list_candidates(c: Words, point: Words, record: Word) -> Word:
    """Return a list of pairs: each move that a record may enable, and its `cacheable_effect`."""
    if c[record + MARK]:
        return c[record + MARK]
    number = c[record] >> TAG_BITS
    key = at(c, c[CANDIDATE_KEY])
    key[0] = LIST
    length = 1
    for position in range(owner_cell(c, number, MOVE_COUNT)):
        move = owner_cell(c, number, MOVES) + position * MOVE_CELLS
        effect = ASKS if number == c[PROCESSES] else cacheable_effect(c, point, record, move)
        if effect != LOCAL_DISABLED:
            key[length] = move
            key[length + 1] = effect
            length += 2
    if is_stopped(c):
        return intern(c, key, 1)
    c[record + MARK] = intern(c, key, length)
    return c[record + MARK]


@kernel
def receipt_effect(c: Words, point: Words, record: Word, message: Word) -> Word:
    """Return the `cacheable_effect` of a delivery."""
    if handler_of(c, message) < 0:
        return LOCAL_DISABLED
    key = at(c, c[KEY])
    key[0] = record << TAG_BITS | RECEIPT
    key[1] = message & ~RELAYS
    entry = intern(c, key, 2)
    if c[entry + MARK] == 0:
        effect = cacheable_effect(c, point, record, ~message)
        if is_stopped(c):
            return LOCAL_DISABLED
        c[entry + MARK] = ~effect
    return ~c[entry + MARK]


KERNELS = (
    *(owner_cell, content_of, receiver_of, handler_of),
    *(run_step, intern_effect, cacheable_effect, list_candidates, receipt_effect),
)
