"""The `step` kernel on interned states. It yields the same entries, in the same order, as the packed one."""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, cells, copy, ctz, invoke, kernel, load, pointer
from .....codegen.interfaces.interned_steps import CRASH, DEFERRED, DUPLICATE, NO_STEP
from .....codegen.interfaces.packed_steps import KIND, STATE
from ..cells import (
    ACTIONS,
    AFTER,
    AUDIT_SCRATCH,
    AUDIT_STATES,
    AUDIT_TAGS,
    AUDITED,
    BEFORE,
    BLOCKED,
    CLOSED,
    CRASH_AT,
    DIFFERS,
    DOWN,
    DROPPED_AT,
    EVENT_AT,
    EVENT_COUNT,
    EVENT_KIND,
    EVENT_PROCESS,
    EVENTS,
    EXHAUSTED,
    HEAD,
    HIGH,
    ID_WORDS,
    INDEX_BITS,
    IS_FIFO,
    IS_INTERRUPTIBLE,
    KEEPS,
    LANE_AT,
    LANE_NUMBER,
    LINK,
    LOCALS,
    LOSES,
    LOW,
    MOVES,
    NO_EFFECT,
    OVERFULL,
    PACKED_STEP,
    PACKED_WORDS,
    PLAIN_EFFECTS,
    PROCESSES,
    RECEIVER,
    RESTS,
    SENT,
    SENT_AT,
    STATE_WORDS,
    TABLES,
    TARGET,
    VARIANTS,
    WANTS_AUDIT,
)
from .effects import crash_effect, delivery_effect, tabulate_actions
from .lanes import close_channels, count_from, lane, remove_lane, send_message, set_lane
from .outcomes import finish_move, read_views
from .records import inflate


@kernel
def step(s: Words, m: Words, out: Words, tags: Words) -> Word:
    """Write a state's entries and tags. Return their count, or -1 to defer to the reference engine."""
    t = pointer(m[TABLES])
    if t[EXHAUSTED]:
        return -1
    views = cells(ID_WORDS)
    seen = read_views(at(t, LOCALS), HIGH, s, lane(s, PROCESSES), views)
    n = 0
    for i in range(list_moves(t, m, s)):
        move = m[MOVES + i]
        effect = at(t, move & LOW)
        tag = effect[HEAD] & LOW
        if tag & KIND == STATE:
            o = at(out, n * STATE_WORDS)
            copy(o, s, ID_WORDS)
            if move_messages(t, at(s, ID_WORDS), at(o, ID_WORDS), effect, move):
                set_lane(o, effect[HEAD] >> HIGH & 255, effect[TARGET] & LOW)
                tag = finish_move(t, m, s, o, views, seen, effect[TARGET] >> HIGH | move >> EVENT_AT, tag)
            else:
                tag = t[OVERFULL]
        if effect[HEAD] & AUDITED << (tag & KIND) == 0:
            effect[HEAD] |= AUDITED << (tag & KIND)
            m[WANTS_AUDIT] = 1
        if tag == DEFERRED:
            return -1
        tags[n] = tag
        n += tag != NO_STEP
    if m[WANTS_AUDIT]:
        audit(t, m, s, out, tags, n)
    return -1 if t[EXHAUSTED] | t[DIFFERS] else n


@kernel
def list_moves(t: Words, m: Words, s: Words) -> Word:
    """List the moves that may be enabled: actions, deliveries, losses and faults. Return their number."""
    rest = at(t, t[RESTS + lane(s, PROCESSES)])
    n = 0
    for p in range(PROCESSES):
        local = t[LOCALS + lane(s, p)] & LOW
        effect = load(t, local + ACTIONS)
        if rest[DOWN] >> p & 1:
            effect = NO_EFFECT
        elif effect == 0:
            effect = tabulate_actions(t, m, local)
        while effect != NO_EFFECT:
            m[MOVES + n] = effect
            n = list_variants(t, m, rest, n, 0, 0) if VARIANTS else n + 1
            effect = t[effect + LINK]
    n = list_deliveries(t, m, s, rest, n)
    if LOSES:
        n = list_losses(m, at(s, ID_WORDS), n)
    events = rest[EVENTS] & ~(1 << DUPLICATE)
    while events:
        e = ctz(events)
        events &= events - 1
        effect = PLAIN_EFFECTS + e * SENT
        if EVENT_KIND[e] == CRASH:
            effect = crash_effect(t, m, t[LOCALS + lane(s, EVENT_PROCESS[e])] & LOW, e)
        m[MOVES + n] = effect | e << EVENT_AT
        n += 1
    return n


@kernel
def list_deliveries(t: Words, m: Words, s: Words, rest: Words, n: Word) -> Word:
    """List the delivery of each queue's first message, or of each distinct message in a bag, after `n` moves."""
    previous = 0
    for i in range(count_from(at(s, ID_WORDS), 1)):
        message = lane(at(s, ID_WORDS), i)
        rank = message >> INDEX_BITS
        group = rank if IS_FIFO else message
        if group != previous and rest[BLOCKED] >> rank & 1 == 0:
            local = t[LOCALS + lane(s, RECEIVER[rank])] & LOW
            effect = delivery_effect(t, m, local, 2 * message)
            m[MOVES + n] = effect | i << LANE_AT | (t[effect + HEAD] & KEEPS == 0) << DROPPED_AT
            n = list_variants(t, m, rest, n, i << LANE_AT | 1 << DROPPED_AT, 0) if VARIANTS else n + 1
            if IS_FIFO == 0 and rest[EVENTS] >> DUPLICATE & 1:
                m[MOVES + n] = delivery_effect(t, m, local, 2 * message + 1) | DUPLICATE << EVENT_AT
                n = list_variants(t, m, rest, n, 0, EVENT_COUNT) if VARIANTS else n + 1
        previous = group
    return n


@kernel
def list_variants(t: Words, m: Words, rest: Words, n: Word, taken: Word, shift: Word) -> Word:
    """List the interrupted variants of move `n`, and return the number of moves.

    `taken` has the bits of a move that remove the delivered message, and `shift` is added to each event.
    """
    whole = at(t, m[MOVES + n] & LOW)
    variant = whole[SENT + (whole[HEAD] >> SENT_AT & 255)] if whole[HEAD] & IS_INTERRUPTIBLE else 0
    while variant:
        e = t[variant + HEAD] >> CRASH_AT
        if rest[EVENTS] >> e & 1:
            n += 1
            m[MOVES + n] = variant | (0 if t[variant + HEAD] & KEEPS else taken) | e + shift << EVENT_AT
        variant = t[variant + LINK]
    return n + 1


@kernel
def list_losses(m: Words, net: Words, n: Word) -> Word:
    """List the loss of each distinct message in a bag, or of each suffix of a queue with the shortest first."""
    count = count_from(net, 1)
    first = 0
    while first < count:
        end = first + 1
        while end < count and (lane(net, first) ^ lane(net, end)) >> (INDEX_BITS if IS_FIFO else 0) == 0:
            end += 1
        for dropped in range(1, end - first + 1 if IS_FIFO else 2):
            m[MOVES + n] = PLAIN_EFFECTS | end - dropped << LANE_AT | dropped << DROPPED_AT
            n += 1
        first = end
    return n


@kernel
def move_messages(t: Words, old: Words, net: Words, effect: Words, move: Word) -> Word:
    """Write the messages that are in flight after a move to `net`. Return 0 if they do not fit."""
    dropped = move >> DROPPED_AT & LANE_NUMBER
    first = move >> LANE_AT & LANE_NUMBER
    remove_lane(old, first if dropped else LANE_NUMBER, net)  # without a branch: a lane past the end removes nothing
    for _ in range(1, dropped * LOSES):
        remove_lane(net, first, net)
    if IS_FIFO and effect[CLOSED]:
        close_channels(net, effect[CLOSED])
    for i in range(effect[HEAD] >> SENT_AT & 255):
        if send_message(t, net, effect[SENT + i]) == 0:
            return 0
    return 1


@kernel
def audit(t: Words, m: Words, s: Words, out: Words, tags: Words, n: Word) -> Word:
    """Compare a state's entries with those of the packed `step`, whose probes thereby see every branch."""
    m[WANTS_AUDIT] = 0
    inflate(s, m, at(m, BEFORE))
    wanted = invoke(t[PACKED_STEP], at(m, BEFORE), at(m, AUDIT_SCRATCH), at(m, AUDIT_STATES), at(m, AUDIT_TAGS))
    differs = wanted ^ n
    for j in range(n if wanted == n else 0):
        differs |= tags[j] ^ m[AUDIT_TAGS + j]
        if tags[j] & KIND == STATE:
            inflate(at(out, j * STATE_WORDS), m, at(m, AFTER))
            for w in range(PACKED_WORDS):
                differs |= m[AFTER + w] ^ m[AUDIT_STATES + j * PACKED_WORDS + w]
    if differs and wanted >= 0:
        t[DIFFERS] = 1
    return 0
