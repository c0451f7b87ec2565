"""Kernels that evaluate properties on interned states, through caches keyed by everything that they read.

Predicates that read messages have their own cache, so that a change of the network does not repeat the others.
"""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, cells, ctz, invoke, kernel, lshr, mul, pointer
from .....codegen.interfaces.packed_steps import WITHIN
from ..cells import (
    BEFORE,
    CACHE_BITS,
    HIGH,
    ID_WORDS,
    LANE_MASK,
    MODEL_SCRATCH,
    NET_WORDS,
    NETWORK_CACHE,
    NETWORK_READS_REST,
    NETWORK_WITNESSES,
    OBSERVES,
    ONES,
    PACKED_OUTSIDE,
    PACKED_VERDICT,
    PACKED_WITNESS,
    PROCESSES,
    SPREAD,
    STATE_CACHE,
    STATE_VIEWS,
    STATE_WORDS,
    TABLES,
)
from .lanes import lane, set_lane
from .outcomes import read_views
from .records import inflate


@kernel
def claim_entry(entry: Words, key: Words, words: Word) -> Word:
    """Give an entry a key. Its result is forgotten if it had another."""
    differs = 0
    for w in range(words):
        differs |= entry[1 + w] ^ key[w]
        entry[1 + w] = key[w]
    if differs:
        entry[0] = 0
    return 0


@kernel
def state_entry(t: Words, m: Words, s: Words) -> Word:
    """Return the address of a state's result for the predicates that read no messages."""
    key = cells(ID_WORDS)
    h = read_views(at(t, STATE_VIEWS), 0, s, lane(s, PROCESSES), key)
    entry = STATE_CACHE + lshr(mul(h, SPREAD), 64 - CACHE_BITS) * (1 + ID_WORDS)
    claim_entry(at(m, entry), key, ID_WORDS)
    return entry


@kernel
def network_entry(t: Words, m: Words, s: Words) -> Word:
    """Return the address of a state's result for the predicates that read messages."""
    key = cells(STATE_WORDS)
    h = read_views(at(t, STATE_VIEWS), HIGH, s, lane(s, PROCESSES) * NETWORK_READS_REST, key)
    for w in range(NET_WORDS):
        key[ID_WORDS + w] = 0
    count = 0
    for w in range(NET_WORDS):
        observed = s[ID_WORDS + w] & ONES
        while observed:
            message = lshr(s[ID_WORDS + w], ctz(observed)) & LANE_MASK
            observed &= observed - 1
            set_lane(at(key, ID_WORDS), count, message)
            count += 1
            h = mul(h, SPREAD) + message
    entry = NETWORK_CACHE + lshr(mul(h, SPREAD), 64 - CACHE_BITS) * (1 + STATE_WORDS)
    claim_entry(at(m, entry), key, STATE_WORDS)
    return entry


@kernel
def state_verdict(s: Words, m: Words) -> Word:
    """Evaluate the constraints and invariants, and return a verdict."""
    t = pointer(m[TABLES])
    one = state_entry(t, m, s)
    other = network_entry(t, m, s) if OBSERVES else one
    if m[one] & m[other] & 1:
        return WITHIN
    inflate(s, m, at(m, BEFORE))
    verdict = invoke(t[PACKED_VERDICT], at(m, BEFORE), at(m, MODEL_SCRATCH))
    m[one] |= verdict == WITHIN
    m[other] |= verdict == WITHIN
    return verdict


@kernel
def outside(s: Words, m: Words) -> Word:
    """Return the bound index of the first failing constraint."""
    t = pointer(m[TABLES])
    inflate(s, m, at(m, BEFORE))
    return invoke(t[PACKED_OUTSIDE], at(m, BEFORE), at(m, MODEL_SCRATCH))


@kernel
def witness(s: Words, m: Words, unseen: Word) -> Word:
    """Return the mask of the `unseen` witnesses that the state satisfies, or a negative status of `packed_steps`."""
    t = pointer(m[TABLES])
    one = state_entry(t, m, s)
    other = network_entry(t, m, s) if OBSERVES and NETWORK_WITNESSES else one
    if unseen & ~(lshr(m[one], 1) & ~NETWORK_WITNESSES | lshr(m[other], 1) & NETWORK_WITNESSES) == 0:
        return 0
    inflate(s, m, at(m, BEFORE))
    seen = invoke(t[PACKED_WITNESS], at(m, BEFORE), at(m, MODEL_SCRATCH), unseen)
    if seen >= 0:
        m[one] |= (unseen & ~seen) << 1
        m[other] |= (unseen & ~seen) << 1
    return seen
