"""Kernels for the features of walks that seek new values.

A field's *digest* is a hash of its values in all processes, whatever their order. A feature is a pair of digests, such
as "these three logs, with these commit indices" (Lipovetzky and Geffner, Width and Serialization, 2012). It tells apart
runs that have the same kinds of step, such as two ways to overwrite a log.
"""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, ctz, kernel
from .....codegen.interfaces.packed_steps import changed_fields, field_digest, stale_digests
from ..cells import (
    DIGEST_COUNT,
    DIGESTS,
    HITS_AT,
    SHORTEST,
    VALUE_FEATURES,
)


@kernel
def count_feature(archive: Words, feature: Word, length: Word, otherwise: Word) -> Word:
    """Count a hit. Return the feature's address if it is new or came sooner than before, else `otherwise`."""
    cell = archive[feature]
    if cell == 0 or length < cell & SHORTEST:
        archive[feature] = (cell & ~SHORTEST | length) + (1 << HITS_AT)
        return feature
    archive[feature] = cell + (1 << HITS_AT)
    return otherwise


@kernel
def update_digests(archive: Words, before: Words, after: Words) -> Word:
    """Compute the digests of the later of two states, and return the mask of the fields in which they differ."""
    changed = changed_fields(before, after)
    stale = stale_digests(changed) if archive[DIGEST_COUNT] else -1
    while stale != 0:
        field = ctz(stale)
        archive[DIGESTS + field] = field_digest(after, field)
        stale &= stale - 1
        if archive[DIGESTS + field] == 0:
            archive[DIGEST_COUNT] = field
            stale = 0
    return changed


@kernel
def count_values(archive: Words, table: Word, changed: Word, length: Word) -> Word:
    """Count the pairs with a field that has changed. Return the address of one that is new or sooner, or -1."""
    new = -1
    while changed != 0:
        own = archive[DIGESTS + ctz(changed)]
        for other in range(archive[DIGEST_COUNT]):
            new = count_feature(archive, table + (own + archive[DIGESTS + other] & (VALUE_FEATURES - 1)), length, new)
        changed &= changed - 1
    return new
