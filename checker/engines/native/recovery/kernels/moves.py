"""The steps from a point, with the rules for requests and timers. They follow `RecoverySystem`, method by method."""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, copy, kernel, lshr, mul, urem
from .....codegen.interfaces.packed_steps import HASH_TWO, LOCAL_DISABLED, LOCAL_UNSURE
from .....codegen.interfaces.recovery_steps import RELAYS
from ..cells import (
    ASKS,
    CANDIDATE,
    CHANGES,
    COPIES,
    FIRST_ENTRY,
    FIRST_TIMER,
    FRESH,
    HAS_IDLE_REQUEST,
    HAS_SILENT_BOUNDS,
    HAS_TIMER_RULE,
    HEARS,
    IS_RESET,
    KEEPS_MESSAGES,
    KEY,
    LENGTH,
    LIST_SILENCED,
    LOCALS,
    LOG,
    LOG_LENGTH,
    LOSSES,
    LUCK,
    MARK,
    MAX_DELIVERIES,
    MAY_FIRE,
    MESSAGES,
    MODE,
    NEEDS_PROBE,
    NEEDS_REFERENCE,
    NEW_RECORD,
    NEXT_TIMER,
    PEERS,
    POOLED,
    PROBE,
    PROBED,
    PROCESSES,
    PRUNED,
    QUESTION,
    QUEUE,
    RECEIVERS,
    RELAYED,
    RESETS_TIMER,
    RETRANSMISSION,
    ROLES,
    SERVED,
    SIZE,
    STATUS,
    STATUS_BITS,
    STOPPED,
    TAG_BITS,
    TIMER,
    TIMERS,
    TURN,
)
from .effects import list_candidates, receipt_effect, receiver_of, run_step
from .network import close_heard, disconnect_peers, is_absent, is_blocked, normalise, open_heard, post, remove_message
from .pool import call_python, intern, is_stopped, stop
from .questions import ask, has_accepted

MAX_LOG = 2**15


@kernel
def is_busy(status: Word) -> Word:
    """Return whether an owner gets no further request."""
    return status >= RELAYED and status <= PROBED


@kernel
def resolve(c: Words, point: Words, record: Word, step: Word, cached: Word) -> Word:
    """Return the effect or status of a step in a point."""
    effect = run_step(c, point, record, step, 0) if cached == ASKS else cached
    # To leave such a step out could let a timer fire, or release a process for another request.
    if effect == LOCAL_UNSURE:
        stop(c, NEEDS_REFERENCE)
    return effect


@kernel
def is_taken(c: Words, effect: Word) -> Word:
    """Return whether a step has an effect. Otherwise note its status."""
    if effect < FIRST_ENTRY:
        c[PRUNED + effect] = 1
    return effect >= FIRST_ENTRY


@kernel
def takes_requests(c: Words, point: Words, record: Word) -> Word:
    """Return whether a record would react to a request."""
    candidates = list_candidates(c, point, record)
    for pair in range(c[candidates + LENGTH] >> 1):
        move = c[candidates + 1 + 2 * pair]
        if c[move + ROLES] & PROBE:
            effect = resolve(c, point, record, move, c[candidates + 2 + 2 * pair])
            if effect < FIRST_ENTRY:
                if effect != LOCAL_DISABLED:
                    return 1
            elif c[effect + CHANGES] or c[effect + RECEIVERS]:
                return 1
    return 0


@kernel
def apply_effect(c: Words, point: Words, number: Word, effect: Word, status: Word, relays: Word) -> Word:
    """Change a point in place. Return 1."""
    if is_busy(status) and takes_requests(c, point, c[effect + NEW_RECORD]) == 0:
        status = SERVED if status == PROBED else FRESH
    if c[effect + PEERS]:
        disconnect_peers(c, point, number, c[effect + PEERS])
    point[LOCALS + number] = c[effect + NEW_RECORD] << STATUS_BITS | status
    if c[effect + RECEIVERS]:
        open_heard(c, point)
        for position in range(MESSAGES, c[effect + LENGTH]):
            post(c, point, c[effect + position] | relays)
        close_heard(c, point)
    return 1


@kernel
def continue_step(c: Words, point: Words, number: Word, step: Word, effect: Word, relays: Word) -> Word:
    """Apply a step that is no request. It `relays` one if it receives or must hear a message that does."""
    record = point[LOCALS + number] >> STATUS_BITS
    status = point[LOCALS + number] & STATUS
    if c[NEEDS_PROBE] and c[HEARS] and relays == 0 and number < c[PROCESSES]:
        plain = run_step(c, point, record, step, RELAYS)
        if plain == LOCAL_UNSURE:
            stop(c, NEEDS_REFERENCE)
        relays = plain == LOCAL_DISABLED
    if relays and c[effect + CHANGES]:
        relays = 0
        if status == FRESH:
            status = SERVED
        elif status == RELAYED:
            status = PROBED
    return apply_effect(c, point, number, effect, status, relays)


@kernel
def take_action(c: Words, point: Words, number: Word, candidate: Words, after: Words) -> Word:
    """Write the result of a candidate to `after`, and return whether it has one."""
    record = point[LOCALS + number] >> STATUS_BITS
    status = point[LOCALS + number] & STATUS
    roles = c[candidate[0] + ROLES]
    if roles & PROBE and is_busy(status):
        return 0
    effect = resolve(c, point, record, candidate[0], candidate[1])
    if is_taken(c, effect) == 0:
        return 0
    if roles & RETRANSMISSION and c[effect + NEW_RECORD] != record:
        return stop(c, NEEDS_REFERENCE)
    copy(after, point, point[SIZE])
    if roles & PROBE == 0:
        return continue_step(c, after, number, candidate[0], effect, 0)
    if c[effect + CHANGES]:
        return apply_effect(c, after, number, effect, PROBED if number < c[PROCESSES] else SERVED, 0)
    c[HAS_IDLE_REQUEST] = 1
    if c[effect + RECEIVERS] == 0:
        return 0
    return apply_effect(c, after, number, effect, PROBED if has_accepted(status) else RELAYED, RELAYS)


@kernel
def sends_to(c: Words, point: Words, sender: Word, receiver: Word) -> Word:
    """Return whether a process has an enabled action that sends to another."""
    record = point[LOCALS + sender] >> STATUS_BITS
    candidates = list_candidates(c, point, record)
    for pair in range(c[candidates + LENGTH] >> 1):
        move = c[candidates + 1 + 2 * pair]
        if c[move + ROLES] & PROBE == 0 or is_busy(point[LOCALS + sender] & STATUS) == 0:
            effect = resolve(c, point, record, move, c[candidates + 2 + 2 * pair])
            if effect >= FIRST_ENTRY and c[effect + RECEIVERS] >> receiver & 1:
                return 1
    return 0


@kernel
def has_pruned_action(c: Words, point: Words, number: Word) -> Word:
    """Return whether an action of a process exceeds a bound or fails."""
    record = point[LOCALS + number] >> STATUS_BITS
    candidates = list_candidates(c, point, record)
    for pair in range(c[candidates + LENGTH] >> 1):
        move = c[candidates + 1 + 2 * pair]
        if c[move + ROLES] & PROBE == 0 or is_busy(point[LOCALS + number] & STATUS) == 0:
            effect = resolve(c, point, record, move, c[candidates + 2 + 2 * pair])
            if effect < FIRST_ENTRY and effect != LOCAL_DISABLED:
                return 1
    return 0


@kernel
def silenced_receivers(c: Words, point: Words, number: Word) -> Word:
    """Return the mask of the processes to which one would send, were it not for a bound."""
    if (c[HAS_SILENT_BOUNDS] == 0 and has_pruned_action(c, point, number) == 0) or is_stopped(c):
        return 0
    if c[HEARS]:
        return call_python(c, LIST_SILENCED, point, number, 0, 0)
    key = at(c, c[KEY])
    key[0] = point[LOCALS + number] >> STATUS_BITS << TAG_BITS | QUESTION
    key[1] = is_busy(point[LOCALS + number] & STATUS)
    entry = intern(c, key, 2)
    if c[entry + MARK] == 0:
        receivers = call_python(c, LIST_SILENCED, point, number, 0, 0)
        if is_stopped(c):
            return 0
        c[entry + MARK] = ~receivers
    return ~c[entry + MARK]


@kernel
def is_timer_reset(c: Words, point: Words, number: Word) -> Word:
    """Return whether the timer rule disables the timers of a process."""
    if c[HAS_TIMER_RULE] == 0 or number == c[PROCESSES]:
        return 0
    senders = 0
    for other in range(c[PROCESSES]):
        if other != number and is_absent(point, other) == 0 and sends_to(c, point, other, number):
            senders |= 1 << other
    some = senders
    while ask(c, point, RESETS_TIMER + number, some):
        # A pooled search hears more than a run might, and so has to allow for fewer senders.
        if some == 0 or c[MODE] != POOLED or c[HEARS] == 0:
            return 1
        some = some - 1 & senders
    if c[MODE] == POOLED and c[HEARS]:
        return 0
    silenced = 0
    for other in range(c[PROCESSES]):
        if other != number and is_absent(point, other) == 0 and senders >> other & 1 == 0:
            silenced |= (silenced_receivers(c, point, other) >> number & 1) << other
    return silenced != 0 and ask(c, point, RESETS_TIMER + number, senders | silenced) != 0


@kernel
def log_step(c: Words, step: Word) -> Word:
    """Append a move, or the complement of a message, to the steps of the current dive."""
    if c[LOG_LENGTH] < MAX_LOG:
        c[c[LOG] + c[LOG_LENGTH]] = step
        c[LOG_LENGTH] += 1
    return 0


@kernel
def begin_frame(frame: Words, luck: Word, first_timer: Word) -> Word:
    """Let `next_action` start again. Without `luck`, the order is fixed and has timers last."""
    frame[TURN] = 0
    frame[CANDIDATE] = 0
    frame[TIMERS] = 0
    frame[LUCK] = luck
    frame[FIRST_TIMER] = first_timer
    return 0


@kernel
def next_action(c: Words, point: Words, frame: Words, after: Words) -> Word:
    """Write the result of the next enabled action to `after`, and return whether there is one.

    Each owner has two turns: one for its timers, and one for its other actions. Timers fire in rotation, since one
    process that runs ahead of the others would miss the messages of each round.
    """
    owners = c[PROCESSES] + 1
    while frame[TURN] < 2 * owners and is_stopped(c) == 0:
        wanted = TIMER if (frame[TURN] >= owners) != (frame[LUCK] & 3 == 3) else 0
        number = urem(frame[TURN] + (frame[FIRST_TIMER] if wanted else frame[LUCK] >> 2 & 0xFFF), owners)
        count = 0
        candidates = 0
        if is_absent(point, number) == 0:
            candidates = list_candidates(c, point, point[LOCALS + number] >> STATUS_BITS)
            count = c[candidates + LENGTH] >> 1
        while frame[CANDIDATE] < count and frame[TIMERS] != IS_RESET:
            candidate = at(c, candidates + 1 + 2 * urem(frame[CANDIDATE] + (frame[LUCK] >> 14), count))
            frame[CANDIDATE] += 1
            if c[candidate[0] + ROLES] & TIMER == wanted:
                if wanted and frame[TIMERS] == 0:
                    frame[TIMERS] = IS_RESET if is_timer_reset(c, point, number) else MAY_FIRE
                if frame[TIMERS] != IS_RESET and take_action(c, point, number, candidate, after):
                    log_step(c, candidate[0])
                    frame[NEXT_TIMER] = number + 1 if wanted else frame[FIRST_TIMER]
                    return c[STOPPED] == 0
        frame[TURN] += 1
        frame[CANDIDATE] = 0
        frame[TIMERS] = 0
    return 0


@kernel
def deliver(c: Words, point: Words, position: Word, after: Words, stays: Word) -> Word:
    """Write the result of a delivery to `after`, which may be the point itself. Return whether it is enabled."""
    message = point[position]
    number = receiver_of(message)
    if is_stopped(c) or is_blocked(c, point, position):
        return 0
    record = point[LOCALS + number] >> STATUS_BITS
    effect = resolve(c, point, record, ~message, receipt_effect(c, point, record, message))
    if is_taken(c, effect) == 0:
        return 0
    copy(after, point, point[SIZE])
    if stays == 0:
        remove_message(after, position)
    log_step(c, ~message)
    return continue_step(c, after, number, ~message, effect, message & RELAYS)


@kernel
def deliver_all(c: Words, point: Words) -> Word:
    """Deliver the messages in flight and their replies, in place."""
    deliveries = 0
    before = -1
    while before < deliveries:
        before = deliveries
        position = c[QUEUE]
        while position < point[SIZE] and deliveries < MAX_DELIVERIES:
            is_held = c[LOSSES] != 0 and lshr(mul(point[position] ^ c[LOSSES], HASH_TWO), 61) <= (c[LOSSES] & 3)
            if is_held == 0 and deliver(c, point, position, point, 0):
                deliveries += 1
            else:
                position += 1
    c[LOSSES] = 0
    if c[KEEPS_MESSAGES]:
        normalise(c, point, c[COPIES])
    else:
        point[SIZE] = c[QUEUE]
    return 0


KERNELS = (
    *(is_busy, resolve, is_taken, takes_requests, apply_effect, continue_step, take_action),
    *(sends_to, has_pruned_action, silenced_receivers, is_timer_reset),
    *(log_step, begin_frame, next_action, deliver, deliver_all),
)
