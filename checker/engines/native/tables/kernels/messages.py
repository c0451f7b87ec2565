"""Kernels that build the message set of a successor, at NEXT_AT, for the control state at MOVED_AT."""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, copy, ctz, kernel, load, lshr, prefetch
from ..cells import (
    CLASS_SHIFT,
    COLUMNS,
    COPIED,
    COUNTS,
    DEPTH,
    DOWN,
    FAULTY,
    FRAME,
    GUARDED,
    HAS_GUARDED_REPLIES,
    INBOX,
    INBOX_WORDS,
    IS_APART,
    IS_ORDERED,
    LEAST_AT,
    LETTERS,
    LIVE,
    MAX_COLUMNS,
    MAX_WAITING,
    MOVE_SHIFT,
    MOVED_AT,
    NEXT_AT,
    NOW_DOWN,
    NOW_OPEN,
    OBSERVED_COUNT,
    OPEN,
    PAYLOAD,
    PERMUTATION,
    PROCESSES,
    RANK,
    RANK_SHIFT,
    RECEIVER_SHIFT,
    RETIRES,
    ROW,
    SECOND_COPY,
    SEEN_SHIFT,
    SEEN_WORDS,
    SET_WORDS,
    SINGLE,
    SIZE_AT,
    SIZE_BITS,
    SLOTS,
    SOURCE_ITEM,
    STACK,
    STACK_AT,
    TAG,
    TARGETS,
    UNFORESEEN,
    WAITING,
    WAITING_BUCKET,
    WAITING_HASH,
    WAITING_KEY,
    WAITING_PARENT,
)
from .antichains import bucket_at, flush, home_slot, waiting_at
from .guards import passes_guard
from .images import build_frame, permutation_at
from .interning import clear, halt, hash_cells, process_at, slot_mask
from .rows import entry_of, ready_shared, row_of


@kernel
def note_faults(a: Words, w: Words, shared: Word) -> Word:
    """Note what the faults of a shared state block."""
    ready_shared(a, w, shared)
    w[NOW_OPEN] = load(a, shared + OPEN)
    w[NOW_DOWN] = a[shared + DOWN]
    return 0


@kernel
def refill(a: Words, w: Words, p: Word, replies: Word) -> Word:
    """Rebuild a process's inbox for its new local state, with the first of the class of each live message.

    If `replies`, stack its send-only steps.
    """
    words = a[INBOX_WORDS]
    local = w[a[MOVED_AT] + p]
    row = a[local + ROW]
    inbox = at(w, a[NEXT_AT] + p * words)
    stack = at(w, a[STACK_AT])
    height = w[STACK]
    passing = w[NOW_OPEN]
    for i in range(words):
        left = inbox[i]
        inbox[i] = 0  # The first of a class is never in a later word.
        while left != 0:
            entry = entry_of(a, w, local, row, i << 6 | ctz(left))
            left &= left - 1
            first = entry >> CLASS_SHIFT & MAX_COLUMNS - 1
            new = (entry >> 1 & 1) << (first & 63) & ~inbox[first >> 6]
            inbox[first >> 6] |= new
            if passing:
                new &= a[passing + p * words + (first >> 6)]
            stack[height] = lshr(entry, MOVE_SHIFT)
            height += (new != 0) & (entry & replies != 0)
    if lshr(w[NOW_DOWN], p & 63) & 1 == 0:
        own = at(a, row + 1 + a[process_at(a, p) + COLUMNS])
        for i in range(a[row]):
            stack[height] = lshr(own[2 * i], MOVE_SHIFT)
            height += own[2 * i] & replies != 0
    w[STACK] = height
    return 0


@kernel
def send_stacked(a: Words, w: Words, replies: Word) -> Word:
    """Send the messages of the stacked moves, and if `replies` those of every send-only step that they enable."""
    words = a[INBOX_WORDS]
    key = at(w, a[MOVED_AT])
    inboxes = at(w, a[NEXT_AT])
    seen = at(inboxes, a[SET_WORDS])
    stack = at(w, a[STACK_AT])
    height = w[STACK]
    passing = w[NOW_OPEN]
    while height != 0:
        height -= 1
        move = stack[height]
        for cell in range(move + LETTERS, move + PAYLOAD + (a[move + TAG] >> SIZE_AT)):
            letter = a[cell]
            bit = (letter >> SEEN_SHIFT & (1 << RECEIVER_SHIFT - SEEN_SHIFT) - 1) - 1
            seen[bit >> 6 if bit >= 0 else 0] |= (bit >= 0) << (bit & 63)
            p = letter >> RECEIVER_SHIFT
            entry = entry_of(a, w, key[p], a[key[p] + ROW], letter & MAX_COLUMNS - 1)
            first = entry >> CLASS_SHIFT & MAX_COLUMNS - 1
            word = p * words + (first >> 6)
            new = (entry >> 1 & 1) << (first & 63) & ~inboxes[word]
            if letter & SINGLE and new == 0 and entry & LIVE and lshr(w[NOW_DOWN], p & 63) & 1 == 0:
                a[COPIED] = a[a[process_at(a, p) + INBOX] + first]
                halt(a, SECOND_COPY)
            inboxes[word] |= new
            if passing:
                new &= a[passing + word]
            stack[height] = lshr(entry, MOVE_SHIFT)
            height += (new != 0) & (entry & replies != 0)
    w[STACK] = 0
    return 0


@kernel
def send_all(a: Words, w: Words, replies: Word) -> Word:
    """Do `send_stacked`, and if `replies` also take the send-only steps whose quorum guards pass."""
    send_stacked(a, w, replies)
    while replies and stack_guarded(a, w):
        send_stacked(a, w, replies)
    return 0


@kernel
def stack_guarded(a: Words, w: Words) -> Word:
    """Stack the send-only steps whose quorum guards pass and that send something new. Return how many."""
    words = a[INBOX_WORDS]
    key = at(w, a[MOVED_AT])
    for p in range(a[PROCESSES]):
        if a[key[p] + HAS_GUARDED_REPLIES] and lshr(w[NOW_DOWN], p & 63) & 1 == 0:
            row = a[key[p] + ROW]
            own = at(a, row + 1 + a[process_at(a, p) + COLUMNS])
            for i in range(a[row]):
                stack_if_enabled(a, w, p, own[2 * i])
            for i in range(words):
                left = w[a[NEXT_AT] + p * words + i] & (a[w[NOW_OPEN] + p * words + i] if w[NOW_OPEN] else -1)
                while left != 0:
                    stack_if_enabled(a, w, p, entry_of(a, w, key[p], row, i << 6 | ctz(left)))
                    left &= left - 1
    return w[STACK]


@kernel
def stack_if_enabled(a: Words, w: Words, p: Word, entry: Word) -> Word:
    """Stack a move of process `p` if it is one that `stack_guarded` looks for."""
    if entry & (GUARDED | COUNTS) != GUARDED | COUNTS:
        return 0
    key = at(w, a[MOVED_AT])
    inboxes = at(w, a[NEXT_AT])
    move = lshr(entry, MOVE_SHIFT)
    is_new = 0
    for cell in range(move + LETTERS, move + PAYLOAD + (a[move + TAG] >> SIZE_AT)):
        bit = (a[cell] >> SEEN_SHIFT & (1 << RECEIVER_SHIFT - SEEN_SHIFT) - 1) - 1
        if bit >= 0:
            is_new |= ~inboxes[a[SET_WORDS] + (bit >> 6)] & 1 << (bit & 63)
        q = a[cell] >> RECEIVER_SHIFT
        sent = entry_of(a, w, key[q], a[key[q] + ROW], a[cell] & MAX_COLUMNS - 1)
        first = sent >> CLASS_SHIFT & MAX_COLUMNS - 1
        is_new |= ~inboxes[q * a[INBOX_WORDS] + (first >> 6)] & (sent >> 1 & 1) << (first & 63)
    if is_new and passes_guard(a, w, entry, at(inboxes, p * a[INBOX_WORDS]), a[key[a[PROCESSES]] + FAULTY]):
        w[a[STACK_AT] + w[STACK]] = move
        w[STACK] += 1
    return 0


@kernel
def saturate(a: Words, w: Words, messages: Words, replies: Word) -> Word:
    """Rebuild all inboxes from `messages`. If `replies`, take every send-only step."""
    copy(at(w, a[NEXT_AT]), messages, a[SET_WORDS] + a[SEEN_WORDS])
    for p in range(a[PROCESSES]):
        refill(a, w, p, replies)
    return send_all(a, w, replies)


@kernel
def offer(a: Words, w: Words) -> Word:
    """Let the successor wait to be stored, with the key at LEAST_AT and its messages permuted to match."""
    if w[WAITING] == MAX_WAITING:
        flush(a, w)
    n = a[PROCESSES]
    if w[NOW_DOWN] and not a[IS_ORDERED] and (a[IS_APART] or a[OBSERVED_COUNT] == 0):
        for p in range(n):  # Nobody will read these messages.
            if lshr(w[NOW_DOWN], p & 63) & 1:
                clear(at(w, a[NEXT_AT] + p * a[INBOX_WORDS]), a[INBOX_WORDS])
    key = at(w, a[LEAST_AT])
    waiting = at(w, waiting_at(a, w[WAITING]))
    rank = a[ready_shared(a, w, key[n]) + DEPTH]
    for p in range(n):
        row_of(a, w, key[p])
        rank += a[key[p] + DEPTH] >> a[RANK_SHIFT]
    if a[RETIRES] and rank < a[RANK]:
        halt(a, UNFORESEEN)
    h = hash_cells(0, key, n + 1)
    bucket = bucket_at(a, rank, lshr(h, 32))
    table = load(a, bucket + SLOTS)
    prefetch(a, (table >> SIZE_BITS) + home_slot(h, slot_mask(table)))
    waiting[WAITING_BUCKET] = bucket
    waiting[WAITING_HASH] = h
    waiting[WAITING_PARENT] = w[SOURCE_ITEM]
    copy(at(waiting, WAITING_KEY), key, n + 1)
    if w[PERMUTATION] == 0:
        copy(at(waiting, WAITING_KEY + n + 1), at(w, a[NEXT_AT]), a[SET_WORDS] + a[SEEN_WORDS])
    else:
        permute_messages(a, w, at(waiting, WAITING_KEY + n + 1))
    w[WAITING] += 1
    return 0


@kernel
def permute_messages(a: Words, w: Words, image: Words) -> Word:
    """Write the image of the successor's messages. That of a class's first message need not be a first one."""
    n = a[PROCESSES]
    words = a[INBOX_WORDS]
    permutation = permutation_at(a, w[PERMUTATION])
    frame = load(a, permutation + FRAME)
    frame = frame if frame else build_frame(a, w, w[PERMUTATION])
    for p in range(n):
        target = a[permutation + TARGETS + p]
        old = at(w, a[NEXT_AT] + p * words)
        new = at(image, target * words)
        columns = a[frame + p]
        local = w[a[LEAST_AT] + target]
        row = a[local + ROW]
        for i in range(words):
            new[i] = 0 if columns else old[i]
        for i in range(words if columns else 0):
            left = old[i]
            while left != 0:
                entry = entry_of(a, w, local, row, a[columns + (i << 6 | ctz(left))])
                first = entry >> CLASS_SHIFT & MAX_COLUMNS - 1
                new[first >> 6] |= (entry >> 1 & 1) << (first & 63)
                left &= left - 1
    new = at(image, a[SET_WORDS])
    clear(new, a[SEEN_WORDS])
    bits = at(a, a[frame + n])
    for i in range(a[SEEN_WORDS]):
        left = w[a[NEXT_AT] + a[SET_WORDS] + i]
        while left != 0:
            bit = bits[i << 6 | ctz(left)]
            new[bit >> 6] |= 1 << (bit & 63)
            left &= left - 1
    return 0
