"""Kernels that expand and evaluate states in a shard.

They are independent of state order and record a violation without stopping, so every partition yields the same level.
Transitions are not cached on an unbounded network, because their targets may belong to other shards.
"""

from __future__ import annotations

from ....codegen.dialect.intrinsics import Word, Words, at, cells, copy, ctz, kernel, lshr
from ....codegen.interfaces.packed_steps import (
    CUT,
    ERROR,
    FAILURE,
    KIND,
    NUMBER,
    NUMBER_AT,
    SAME,
    STATE,
    STATES_AT,
    STEP_ERROR,
    STEPS_AT,
    UNSURE,
    WITHIN,
    canon,
    outside,
    ready,
    receive,
    spare,
    state_verdict,
    step,
    still,
)
from ...native.base.cells import (
    ASK,
    BAD_STATE,
    BAD_STEP,
    BLOCK_FULL,
    CANDIDATE,
    CAPACITY,
    COUNTS,
    CUTS,
    DEADLOCKS,
    DISTINCT,
    DONE,
    END,
    ENTRIES,
    FILLED,
    GAVE_UP,
    HEARS,
    KEEP_GOING,
    KNOWN,
    KNOWN_STEPS,
    MAX_ENTRIES,
    MESSAGE_WORDS,
    MESSAGES_AT,
    NEW_CTRL,
    NOVELTY,
    OBSERVES,
    POSITION,
    RECENT,
    SCRATCH,
    STATES,
    SUSPECT,
    SUSPECT_KIND,
    TAGS,
    UNSEEN,
    VERDICT,
    WORDS,
)
from ...native.base.kernels import fingerprint, record_witnesses
from .duplicates import binary_search
from .message_sets import has_more, has_same_ctrl, permute_messages


@kernel
def expand_to_outbox(worker: Words, parents: Words, outbox: Words, recent: Words) -> Word:
    """Expand states into `outbox` until done or the driver is needed. Return a status code."""
    while worker[POSITION] < worker[END]:
        if worker[FILLED] + MAX_ENTRIES > worker[CAPACITY]:
            return BLOCK_FULL
        s = at(parents, worker[POSITION] * WORDS)
        code = generate_entries(worker, s)
        if code == ASK:
            return ASK
        if code != DONE:
            record_violation(worker, s, BAD_STEP)
        for j in range(worker[ENTRIES]):
            dispatch(worker, j, outbox, recent)
        worker[POSITION] += 1
    return DONE


@kernel
def dispatch(worker: Words, j: Word, outbox: Words, recent: Words) -> Word:
    """Count an entry and add its state to the outbox, unless it was sent recently."""
    tag = worker[TAGS + j]
    if tag & KIND != FAILURE:
        worker[(CUTS if tag & KIND == CUT else COUNTS) + ((tag >> NUMBER_AT) & NUMBER)] += 1
    if tag & (KIND | SAME) == STATE:
        s = at(worker, STATES + j * WORDS)
        f = normalise(worker, s)
        # Branch-free, because cache hits are unpredictable.
        copy(at(outbox, worker[FILLED] * WORDS), s, WORDS)
        worker[FILLED] += recent[f & (RECENT - 1)] != f
        recent[f & (RECENT - 1)] = f
    return 0


@kernel
def normalise(worker: Words, s: Words) -> Word:
    """Canonicalise a state in place, drop its dead messages, and return its fingerprint."""
    messages = cells(WORDS)
    for i in range(MESSAGE_WORDS):
        messages[i] = s[MESSAGES_AT + i]
        s[MESSAGES_AT + i] = 0
    r = canon(s, at(worker, SCRATCH))
    if MESSAGE_WORDS:
        permute_messages(messages, at(s, MESSAGES_AT), r)
        spare(s)
    return fingerprint(s)


@kernel
def generate_entries(worker: Words, parent: Words) -> Word:
    """Generate a state's entries. Return DONE, BAD_STEP or BAD_STATE, or ASK to defer to the reference engine."""
    bare = cells(WORDS)
    for i in range(WORDS):
        bare[i] = parent[i] if i < MESSAGES_AT or HEARS else 0
    worker[ENTRIES] = step(bare, at(worker, SCRATCH), at(worker, STATES), at(worker, TAGS))
    code = add_deliveries(worker, parent, bare) if MESSAGE_WORDS else DONE
    if worker[ENTRIES] < 0 or code == GAVE_UP:
        return ASK
    for j in range(worker[ENTRIES]):
        tag = worker[TAGS + j]
        if tag & KIND == FAILURE and worker[KEEP_GOING]:
            return ASK
        if tag & KIND == FAILURE or tag & STEP_ERROR or lshr(tag, STEPS_AT) & ~worker[KNOWN_STEPS]:
            code = BAD_STEP
    return BAD_STEP if worker[ENTRIES] == 0 and worker[DEADLOCKS] else code


@kernel
def add_deliveries(worker: Words, parent: Words, bare: Words) -> Word:
    """Add deliveries and messages to the entries of `bare`. Return DONE if the saturated state is safe."""
    s = cells(WORDS)
    copy(s, parent, WORDS)
    receive_all(worker, s, bare)
    for j in range(worker[ENTRIES]):
        for i in range(MESSAGES_AT, WORDS):
            worker[STATES + j * WORDS + i] |= s[i]
    if still(s, at(worker, SCRATCH)) == 0:
        return BAD_STEP
    return evaluate_state(worker, s) if OBSERVES else DONE


@kernel
def receive_all(worker: Words, s: Words, bare: Words) -> Word:
    """Add entries for every delivery, and saturate `s` with send-only steps."""
    tried = cells(WORDS)
    copy(tried, bare, WORDS)
    ready(bare, at(worker, SCRATCH))
    taken = take_sends(worker, s, 0)
    while has_more(at(s, MESSAGES_AT), at(tried, MESSAGES_AT)):
        for i in range(MESSAGE_WORDS):
            if not HEARS:
                receive_some(worker, bare, i, s[MESSAGES_AT + i] & ~tried[MESSAGES_AT + i])
            tried[MESSAGES_AT + i] = s[MESSAGES_AT + i]
        if HEARS and worker[ENTRIES] >= 0:  # A quorum guard reads all messages, so every step is taken again.
            worker[ENTRIES] = step(s, at(worker, SCRATCH), at(worker, STATES), at(worker, TAGS))
            taken = 0
        taken = take_sends(worker, s, taken)
    return 0


@kernel
def receive_some(worker: Words, bare: Words, i: Word, bits: Word) -> Word:
    """Add entries for delivering the messages `bits` of word `i`."""
    n = worker[ENTRIES]
    while bits != 0 and n >= 0:
        out = at(worker, STATES + n * WORDS)
        found = receive(bare, at(worker, SCRATCH), out, at(worker, TAGS + n), i * 64 + ctz(bits))
        n = -1 if found < 0 else n + found
        bits = bits & (bits - 1)
    worker[ENTRIES] = n
    return 0


@kernel
def take_sends(worker: Words, s: Words, first: Word) -> Word:
    """Apply the send-only entries from index `first`. Return the entry count."""
    for j in range(first, worker[ENTRIES]):
        after = at(worker, STATES + j * WORDS)
        if worker[TAGS + j] & (KIND | SAME) == STATE and has_same_ctrl(after, s):
            worker[TAGS + j] |= SAME
            for i in range(MESSAGES_AT, WORDS):
                s[i] |= after[i]
    spare(s)
    return worker[ENTRIES]


@kernel
def evaluate_state(worker: Words, s: Words) -> Word:
    """Evaluate properties and witnesses. Return DONE if there is no new violation."""
    verdict = state_verdict(s, at(worker, SCRATCH))
    worker[VERDICT] = verdict
    if verdict & (UNSURE | ERROR):
        return GAVE_UP if verdict & UNSURE else BAD_STATE
    code = record_witnesses(worker, s) if worker[UNSEEN] else DONE
    return BAD_STATE if code == DONE and lshr(verdict, STATES_AT) & ~worker[KNOWN] else code


@kernel
def record_violation(worker: Words, s: Words, code: Word) -> Word:
    """Save a state as evidence of a violation in this level."""
    worker[SUSPECT_KIND] = code
    copy(at(worker, SUSPECT), s, WORDS)
    return 0


@kernel
def evaluate_candidates(worker: Words, candidates: Words, n: Word, states: Words) -> Word:
    """Evaluate and count new states, placing those within the constraints first.

    Return the number of those, or -1 if a state cannot be evaluated.
    """
    inner = 0
    for j in range(n):
        candidate = at(candidates, j * (CANDIDATE + WORDS))
        s = at(candidate, CANDIDATE)
        code = evaluate_state(worker, s)
        if code == GAVE_UP:
            return -1
        if code != DONE:
            record_violation(worker, s, BAD_STATE)
        within = worker[VERDICT] & (WITHIN | ERROR) != 0
        if candidate[NOVELTY] == NEW_CTRL:
            worker[DISTINCT if within else CUTS + outside(s, at(worker, SCRATCH))] += 1
        copy(at(states, (inner if within else n - 1 - j + inner) * WORDS), s, WORDS)
        inner += within
    return inner


@kernel
def find_predecessors(worker: Words, parents: Words, predecessors: Words, targets: Words, n: Word) -> Word:
    """Write the fingerprints of the parents that lead to one of `n` targets, or to a violation if `n` is 0."""
    while worker[POSITION] < worker[END]:
        s = at(parents, worker[POSITION] * WORDS)
        code = generate_entries(worker, s)
        if code == ASK:
            return ASK
        if (n == 0 and code != DONE) or leads_to(worker, targets, n):
            predecessors[worker[FILLED]] = fingerprint(s)
            worker[FILLED] += 1
        worker[POSITION] += 1
    return DONE


@kernel
def leads_to(worker: Words, targets: Words, n: Word) -> Word:
    """Return whether a successor is among `n` sorted fingerprints, or violates a property if `n` is 0."""
    for j in range(worker[ENTRIES]):
        if worker[TAGS + j] & (KIND | SAME) == STATE:
            s = at(worker, STATES + j * WORDS)
            f = normalise(worker, s)
            if binary_search(targets, n, f) if n else evaluate_state(worker, s) == BAD_STATE:
                return 1
    return 0
