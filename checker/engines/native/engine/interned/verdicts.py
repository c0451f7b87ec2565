"""Kernels that evaluate properties on interned states, through a cache keyed by everything that they read."""

from __future__ import annotations

from ...dialect.intrinsics import Word, Words, at, cells, ctz, invoke, kernel, lshr, mul, pointer
from .control import (
    BEFORE,
    CACHE_BITS,
    ID_WORDS,
    LANE_MASK,
    MISSES,
    MODEL_SCRATCH,
    NET_WORDS,
    OBSERVES,
    ONES,
    PACKED_OUTSIDE,
    PACKED_VERDICT,
    PACKED_WITNESS,
    SPREAD,
    STATE_CACHE,
    STATE_VIEWS,
    TABLES,
)
from .lanes import set_lane
from .outcomes import read_views
from .records import inflate


@kernel
def verdict_entry(s: Words, m: Words) -> Word:
    """Return the address of a state's verdict in the cache. The mask of witnesses known to be false follows it."""
    t = pointer(m[TABLES])
    key = cells(ID_WORDS + NET_WORDS)
    h = read_views(at(t, STATE_VIEWS), 0, s, key)
    for w in range(NET_WORDS):
        key[ID_WORDS + w] = 0
    count = 0
    for w in range(NET_WORDS * OBSERVES):
        observed = s[ID_WORDS + w] & ONES
        while observed:
            message = lshr(s[ID_WORDS + w], ctz(observed)) & LANE_MASK
            observed &= observed - 1
            set_lane(at(key, ID_WORDS), count, message)
            count += 1
            h = mul(h, SPREAD) + message
    entry = STATE_CACHE + lshr(mul(h, SPREAD), 64 - CACHE_BITS) * (ID_WORDS + NET_WORDS * OBSERVES + 2)
    differs = 0
    for w in range(ID_WORDS + NET_WORDS * OBSERVES):
        differs |= m[entry + 2 + w] ^ key[w]
    if differs:
        for w in range(ID_WORDS + NET_WORDS * OBSERVES):
            m[entry + 2 + w] = key[w]
        m[MISSES] += 1
        inflate(s, m, at(m, BEFORE))
        m[entry] = invoke(t[PACKED_VERDICT], at(m, BEFORE), at(m, MODEL_SCRATCH))
        m[entry + 1] = 0
    return entry


@kernel
def state_verdict(s: Words, m: Words) -> Word:
    """Evaluate the constraints and invariants, and return a verdict."""
    return m[verdict_entry(s, m)]


@kernel
def outside(s: Words, m: Words) -> Word:
    """Return the bound index of the first failing constraint."""
    t = pointer(m[TABLES])
    inflate(s, m, at(m, BEFORE))
    return invoke(t[PACKED_OUTSIDE], at(m, BEFORE), at(m, MODEL_SCRATCH))


@kernel
def witness(s: Words, m: Words, unseen: Word) -> Word:
    """Return the mask of the `unseen` witnesses that the state satisfies, or a negative number as `contract` says."""
    entry = verdict_entry(s, m)
    if unseen & ~m[entry + 1] == 0:
        return 0
    t = pointer(m[TABLES])
    inflate(s, m, at(m, BEFORE))
    seen = invoke(t[PACKED_WITNESS], at(m, BEFORE), at(m, MODEL_SCRATCH), unseen)
    m[entry + 1] = unseen & ~seen if seen >= 0 else 0
    return seen
