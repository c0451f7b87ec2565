"""The kernels that the searches share: fingerprints, the lock-free visited set, and witnesses."""

from __future__ import annotations

from ....codegen.dialect.intrinsics import Word, Words, at, cas, copy, ctz, fetch_add, kernel, load, lshr, mul
from ....codegen.interfaces.packed_steps import HASH_ONE, HASH_START, HASH_TWO, witness
from .cells import BAD_STATE, DONE, GAVE_UP, LINE_SLOTS, LOAD, OCCUPIED, ONE, SCRATCH, SEEN, TWO, UNSEEN, VERDICT, WORDS


@kernel
def mix(h: Word) -> Word:
    """Apply the SplitMix64 finalizer, a bijection in which every output bit depends on every input bit."""
    h = mul(h ^ lshr(h, 30), ONE)
    h = mul(h ^ lshr(h, 27), TWO)
    return h ^ lshr(h, 31)


@kernel
def hash_word(h: Word, word: Word) -> Word:
    """Add a word to a hash.

    It needs two multiplications. A difference in the top bit passes through one unchanged, so after the shift two bits
    of the next word could cancel it in any state.
    """
    h = mul(h ^ word, HASH_ONE)
    h = mul(h ^ lshr(h, 32), HASH_TWO)
    return h ^ lshr(h, 29)


@kernel
def fingerprint(s: Words) -> Word:
    """Return a nonzero 64-bit hash of a state. Checkpoints depend on it."""
    h = HASH_START
    for i in range(WORDS):
        h = hash_word(h, s[i])
    return h if h != 0 else 1


@kernel
def quick_fingerprint(s: Words) -> Word:
    """The same for a table in memory. A wide state goes through four hashes, whose multiplications overlap."""
    if WORDS < 16:
        return fingerprint(s)
    a = HASH_START
    b = HASH_START
    c = HASH_START
    d = HASH_START
    for i in range(WORDS >> 2):
        a = hash_word(a, s[4 * i])
        b = hash_word(b, s[4 * i + 1])
        c = hash_word(c, s[4 * i + 2])
        d = hash_word(d, s[4 * i + 3])
    for i in range(WORDS & ~3, WORDS):
        a = hash_word(a, s[i])
    h = hash_word(hash_word(hash_word(hash_word(HASH_START, a), b), c), d)
    return h if h != 0 else 1


@kernel
def insert(table: Words, mask: Word, f: Word) -> Word:
    """Insert a fingerprint and return 1 if it is new. The table must have a free slot."""
    i = f & mask
    stored = load(table, i)
    while stored != f:
        if stored == 0:
            stored = cas(table, i, 0, f)
            if stored == 0:
                return 1
        else:
            i = (i + 1) & mask
            stored = load(table, i)
    return 0


@kernel
def contains(table: Words, mask: Word, f: Word) -> Word:
    """Return whether a fingerprint is in the table."""
    i = f & mask
    while table[i] != 0 and table[i] != f:
        i = (i + 1) & mask
    return 1 if table[i] == f else 0


@kernel
def is_near_slot(table: Words, mask: Word, f: Word) -> Word:
    """Return 1 if a fingerprint is in one of its first three slots, wrapping within their cache line.

    0 does not mean that it is new.
    """
    i = f & mask
    line = i & -LINE_SLOTS
    second = line | (i + 1) & (LINE_SLOTS - 1)
    third = line | (i + 2) & (LINE_SLOTS - 1)
    return (load(table, i) == f) | (load(table, second & mask) == f) | (load(table, third & mask) == f)


@kernel
def rehash(old: Words, first: Word, last: Word, table: Words, mask: Word) -> Word:
    """Rehash a range of slots into a new table."""
    for i in range(first, last):
        if old[i] != 0:
            insert(table, mask, old[i])
    return 0


@kernel
def reserve(shared: Words, n: Word) -> Word:
    """Reserve `n` slots. Return 0 and reserve none if that would exceed the load limit."""
    if fetch_add(shared, OCCUPIED, n) + n > shared[LOAD]:
        fetch_add(shared, OCCUPIED, -n)
        return 0
    return 1


@kernel
def differ(s: Words, t: Words) -> Word:
    """Return whether two states differ."""
    difference = 0
    for i in range(WORDS):
        difference = difference | (s[i] ^ t[i])
    return difference != 0


@kernel
def record_witnesses(worker: Words, s: Words) -> Word:
    """Save the state for each vacuity witness that it is the first to satisfy."""
    seen = witness(s, at(worker, SCRATCH), worker[UNSEEN])
    if seen == -1:
        return BAD_STATE
    if seen < 0:
        worker[VERDICT] = -seen
        return GAVE_UP
    worker[UNSEEN] = worker[UNSEEN] & ~seen
    while seen != 0:
        copy(at(worker, SEEN + ctz(seen) * WORDS), s, WORDS)
        seen = seen & (seen - 1)
    return DONE
