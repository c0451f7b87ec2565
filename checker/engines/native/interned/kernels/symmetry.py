"""The `canon` kernel on interned states.

The representative is the image with the least ids among those whose processes are sorted by signature. It differs from
the reference engine's, and between runs, because ids depend on the order of discovery.
"""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, cells, kernel, load, pointer, store
from ..cells import (
    FIRST_SORTING,
    ID,
    ID_WORDS,
    IMAGE,
    IMAGES,
    INDEX_BITS,
    IS_SORTED,
    LOCALS,
    LOW,
    MESSAGE_PART,
    MESSAGES,
    NEW_NUMBER,
    PACKED_WORDS,
    PART,
    PERMUTATIONS,
    PROCESSES,
    RESTS,
    SENT_IDS,
    SIGNATURE,
    SORTING,
    STATE_WORDS,
    TABLES,
    WEIGHT,
)
from .lanes import code_of, count_from, insert_lane, lane, lane_for, set_lane
from .records import (
    clear_cells,
    intern_local,
    intern_messages,
    intern_rest,
    permute_image,
    permute_record,
    write_message,
)


@kernel
def canon(s: Words, m: Words) -> Word:
    """Canonicalise a state in place."""
    return sort_state(s, m) if PERMUTATIONS > 1 else 0


@kernel
def sort_state(s: Words, m: Words) -> Word:
    """Replace a state by the least of its images with sorted signatures."""
    t = pointer(m[TABLES])
    signatures = cells(PROCESSES)
    for p in range(PROCESSES):
        signatures[p] = t[(t[LOCALS + lane(s, p)] & LOW) + SIGNATURE]
    pattern = 0
    for p in range(PROCESSES):
        for q in range(PROCESSES if IS_SORTED[p] else 0):
            pattern += WEIGHT[p * PROCESSES + q] * (signatures[q] < signatures[p])
    i = FIRST_SORTING[pattern]
    if SORTING[i] == 0 and SORTING[i + 1] < 0:
        return 0
    least = cells(STATE_WORDS)
    image = cells(STATE_WORDS)
    first = i
    while SORTING[i] >= 0:
        for w in range(STATE_WORDS):
            image[w] = s[w]
        if SORTING[i]:
            permute_ids(t, m, s, image, SORTING[i])
        order = -1 if i == first else 0
        for w in range(STATE_WORDS):
            if not order:
                order = (image[w] > least[w]) - (image[w] < least[w])
        if order < 0:
            for w in range(STATE_WORDS):
                least[w] = image[w]
        i += 1
    for w in range(STATE_WORDS):
        s[w] = least[w]
    return 0


@kernel
def permute_ids(t: Words, m: Words, s: Words, image: Words, r: Word) -> Word:
    """Write the image of a state under permutation `r`."""
    for w in range(STATE_WORDS):
        image[w] = 0
    for p in range(PROCESSES):
        set_lane(image, NEW_NUMBER[r * PROCESSES + p], image_of(t, m, t[LOCALS + lane(s, p)] & LOW, r))
    set_lane(image, PROCESSES, image_of(t, m, t[RESTS + lane(s, PROCESSES)], r))
    net = at(image, ID_WORDS)
    for i in range(count_from(at(s, ID_WORDS), 1)):
        message = image_of(t, m, t[MESSAGES + lane(at(s, ID_WORDS), i)], r)
        if message:
            insert_lane(net, lane_for(t, net, message), message)
    return 0


@kernel
def image_of(t: Words, m: Words, record: Word, r: Word) -> Word:
    """Return the id of the image of a local state, rest or message."""
    known = load(t, record + IMAGES + r)
    return known if known else tabulate_image(t, m, record, r)


@kernel
def tabulate_image(t: Words, m: Words, record: Word, r: Word) -> Word:
    """Compute and store the id of an image."""
    part = t[record + PART]
    if part == MESSAGE_PART:
        clear_cells(at(m, IMAGE), PACKED_WORDS)
        write_message(at(m, IMAGE), t[record + ID] >> INDEX_BITS, code_of(t, t[record + ID]))
        permute_image(t, m, r)
        found = m[SENT_IDS] if intern_messages(t, at(m, IMAGE), at(m, SENT_IDS)) else 0
    else:
        permute_record(t, m, record, r)
        if part == PROCESSES:
            found = intern_rest(t, m, at(m, IMAGE))
        else:
            found = intern_local(t, m, at(m, IMAGE), NEW_NUMBER[r * PROCESSES + part])
    store(t, record + IMAGES + r, found)
    return found
