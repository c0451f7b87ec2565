"""Kernels for the tables of local transitions: the effects of actions, deliveries and crashes on one process."""

from __future__ import annotations

from .....codegen.dialect.intrinsics import (
    Word,
    Words,
    at,
    cas,
    copy,
    fetch_add,
    invoke,
    kernel,
    load,
    lshr,
    mul,
    store,
)
from .....codegen.interfaces.interned_steps import DELIVERY, DUPLICATION, NO_STEP, UNSENT_AT, VARIANT_AT
from .....codegen.interfaces.packed_steps import KIND, STATE
from .....codegen.interfaces.table_steps import POINT_MASK, SENDS_AT
from ..cells import (
    ACTION_COUNT,
    ACTIONS,
    AFTER,
    BEFORE,
    CHANNELS,
    CLOSED,
    CRASH_AT,
    CRASHES,
    DELIVERIES,
    DELIVERY_BUCKETS,
    EFFECT_COUNT,
    EVENT_MOVE,
    HEAD,
    HIGH,
    ID,
    IS_INTERRUPTIBLE,
    ISOLATED_STEP,
    KEEPS,
    LINK,
    LOCALS,
    LOW,
    MODEL_SCRATCH,
    NO_EFFECT,
    PACKED_WORDS,
    PART,
    PLAIN_EFFECTS,
    SENT,
    SENT_AT,
    SENT_IDS,
    SPREAD,
    TARGET,
    VARIANT_EVENT,
    VARIANT_POINT,
    VARIANTS,
    VIEW_AT,
    WANTS_AUDIT,
)
from .lanes import code_of
from .records import allocate, clear_cells, intern_local, intern_messages, write_part


@kernel
def new_step(t: Words, m: Words, local: Word, move: Word, code: Word) -> Word:
    """Like `new_effect`, for an action or delivery together with its interrupted variants."""
    effect = new_effect(t, m, local, move, code, 0)
    points = m[AFTER + PACKED_WORDS + 2] if VARIANTS else 0
    if effect and points:
        t[effect + HEAD] |= IS_INTERRUPTIBLE
        link = effect + SENT + (t[effect + HEAD] >> SENT_AT & 255)
        for number in range(VARIANTS):
            event = VARIANT_EVENT[t[local + PART] * VARIANTS + number]
            if event and VARIANT_POINT[number] <= points & POINT_MASK:
                for unsent in range(1 << (points >> SENDS_AT)):
                    variant = new_effect(t, m, local, move, code, number + 1 | unsent << UNSENT_AT - VARIANT_AT)
                    if variant:
                        t[variant + HEAD] |= event << CRASH_AT
                        t[link] = variant
                        link = variant + LINK
    return effect


@kernel
def new_effect(t: Words, m: Words, local: Word, move: Word, code: Word, variant: Word) -> Word:
    """Run a move on the record of a local state. Return its effect's address, or 0 for a disabled action or variant."""
    m[WANTS_AUDIT] = 1
    p = t[local + PART]
    clear_cells(at(m, BEFORE), PACKED_WORDS)
    write_part(at(m, BEFORE), at(t, local))
    me = p | variant << VARIANT_AT
    tag = invoke(t[ISOLATED_STEP], at(m, BEFORE), at(m, MODEL_SCRATCH), at(m, AFTER), me, move, code)
    if tag == NO_STEP and (variant != 0 or (move >= 0 and move < ACTION_COUNT[p])):
        return 0
    count = intern_messages(t, at(m, AFTER), at(m, SENT_IDS)) if tag & KIND == STATE else 0
    effect = allocate(t, SENT + count + (VARIANTS != 0))
    if effect == 0:
        return 0
    fetch_add(t, EFFECT_COUNT, 1)
    t[effect + HEAD] = tag
    if tag & KIND == STATE:
        t[effect + HEAD] |= p << HIGH | count << SENT_AT | (KEEPS if m[AFTER + PACKED_WORDS + 1] else 0)
        copy(at(t, effect + SENT), at(m, SENT_IDS), count)
        for channel in range(CHANNELS):
            t[effect + CLOSED] |= (m[AFTER + PACKED_WORDS] >> channel & 1) << CHANNELS - channel
        target = intern_local(t, m, at(m, AFTER), p)
        view = t[LOCALS + target] >> HIGH
        t[effect + TARGET] = target | (0 if view == t[LOCALS + t[local + ID]] >> HIGH else view << HIGH + VIEW_AT)
    return effect


@kernel
def tabulate_actions(t: Words, m: Words, local: Word) -> Word:
    """List the effects of the enabled actions of a local state, and return the first."""
    first = NO_EFFECT
    move = ACTION_COUNT[t[local + PART]]
    while move > 0:
        move -= 1
        effect = new_step(t, m, local, move, 0)
        if effect:
            t[effect + LINK] = first
            first = effect
    store(t, local + ACTIONS, first)
    return first


@kernel
def tabulate_delivery(t: Words, m: Words, local: Word, key: Word, bucket: Word) -> Word:
    """Add the effect of a delivery to a bucket, and return it. Two threads may add the same, which is harmless."""
    effect = new_step(t, m, local, DUPLICATION if key & 1 else DELIVERY, code_of(t, key >> 1))
    if effect == 0:
        return PLAIN_EFFECTS
    first = -1
    while first < 0 or cas(t, bucket, first, effect) != first:
        first = load(t, bucket)
        t[effect + LINK] = first | key << HIGH
    return effect


@kernel
def delivery_effect(t: Words, m: Words, local: Word, key: Word) -> Word:
    """Return the effect of a delivery. `key` is twice the message, plus 1 to leave a duplicate in flight."""
    bucket = local + DELIVERIES + (lshr(mul(key, SPREAD), 58) & DELIVERY_BUCKETS - 1)
    effect = load(t, bucket)
    while effect != 0 and t[effect + LINK] >> HIGH != key:
        effect = t[effect + LINK] & LOW
    return effect if effect else tabulate_delivery(t, m, local, key, bucket)


@kernel
def crash_effect(t: Words, m: Words, local: Word, event: Word) -> Word:
    """Return the effect of a crash."""
    effect = load(t, local + CRASHES + event)
    if effect == 0:
        effect = new_effect(t, m, local, EVENT_MOVE[event], 0, 0)
        store(t, local + CRASHES + event, effect)
    return effect if effect else PLAIN_EFFECTS
