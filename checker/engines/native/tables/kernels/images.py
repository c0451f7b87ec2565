"""Kernels that permute interned values, and choose the canonical form of a control state.

Images are computed on first use. Every thread finds the same one, so they are cached without a lock.
"""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, copy, invoke, kernel, load, lshr, mul, store
from ..cells import (
    CODE_AT,
    COLUMN,
    COLUMNS,
    FRAME,
    GROUP,
    GROUP_CELLS,
    GROUP_TABLE,
    HASH,
    IMAGE_AT,
    IMAGE_SLOTS,
    IMAGES,
    INBOX,
    LEAST_AT,
    MOVED_AT,
    NOTE,
    OBSERVED_COUNT,
    ORBIT_FIRST,
    ORBIT_SIZE,
    PATTERN_SLOTS,
    PATTERN_TAG,
    PATTERNS_AT,
    PAYLOAD,
    PERMUTATION_BITS,
    PROCESSES,
    RENAME_CODE,
    RENAME_LOCAL,
    RENAME_SHARED,
    RENAMED_AT,
    SEEN_BIT,
    SHARED_IMAGE_SLOTS,
    SIGNATURE,
    STACK_AT,
    TARGETS,
    UNFORESEEN,
)
from .codes import shorten_codes, widen_codes
from .interning import (
    SPREAD,
    allocate,
    halt,
    intern,
    intern_letter,
    intern_local,
    intern_shared,
    process_at,
    process_of,
)


@kernel
def permutation_at(a: Words, r: Word) -> Word:
    """Return the address of a permutation's row."""
    return a[GROUP_TABLE] + r * a[GROUP_CELLS]


@kernel
def rename_letter(a: Words, w: Words, letter: Word, r: Word) -> Word:
    """Return the image of a letter."""
    own_form = at(a, permutation_at(a, r) + TARGETS + 2 * a[PROCESSES])
    echo = a[letter + PAYLOAD] >> 63
    code = at(w, a[CODE_AT])
    code[0] = a[letter + PAYLOAD] ^ echo
    widen_codes(a, code, 1)
    invoke(a[RENAME_CODE], code, own_form)
    shorten_codes(a, w, code, 1)
    return intern_letter(a, w, code[0] ^ echo)


@kernel
def image_of(a: Words, w: Words, value: Word, r: Word, slots: Word) -> Word:
    """Return the image of a local or shared state, whose cache of images has `slots` cells."""
    if r == 0:
        return value
    images = load(a, value + IMAGES)
    cached = load(a, images + (r & slots - 1)) if images else 0
    if cached & (1 << PERMUTATION_BITS) - 1 == r:
        return cached >> PERMUTATION_BITS
    return compute_image(a, w, value, r, slots)


@kernel
def compute_image(a: Words, w: Words, value: Word, r: Word, slots: Word) -> Word:
    """Permute a local or shared state with the model's code, and cache the result."""
    renamed = at(w, a[RENAMED_AT])
    targets = at(a, permutation_at(a, r) + TARGETS)
    p = process_of(a, value)
    if p < 0:
        invoke(a[RENAME_SHARED], at(a, value + PAYLOAD), renamed, at(targets, 2 * a[PROCESSES]))
        image = intern_shared(a, w, renamed)
    else:
        invoke(a[RENAME_LOCAL], at(a, value + PAYLOAD), renamed, at(targets, 2 * a[PROCESSES]), p)
        image = intern_local(a, w, targets[p], renamed)
    if load(a, value + IMAGES) == 0:
        store(a, value + IMAGES, allocate(a, w, slots))
    store(a, load(a, value + IMAGES) + (r & slots - 1), image << PERMUTATION_BITS | r)
    return image


@kernel
def build_frame(a: Words, w: Words, r: Word) -> Word:
    """Tabulate the images of all messages under a permutation, and return the frame."""
    n = a[PROCESSES]
    frame = allocate(a, w, n + 1)
    a[frame + n] = allocate(a, w, a[OBSERVED_COUNT])
    for p in range(n):
        process = process_at(a, p)
        columns = allocate(a, w, a[process + COLUMNS])
        for m in range(a[process + COLUMNS]):
            letter = a[a[process + INBOX] + m]
            image = rename_letter(a, w, letter, r)
            if a[image + COLUMN] == 0:
                halt(a, UNFORESEEN)
                continue
            a[columns + m] = a[image + COLUMN] - 1
            if a[columns + m] != m:
                a[frame + p] = columns
            if a[letter + SEEN_BIT]:
                a[a[frame + n] + a[letter + SEEN_BIT] - 1] = a[image + SEEN_BIT] - 1
    store(a, permutation_at(a, r) + FRAME, frame)
    return frame


@kernel
def sorting_permutations(a: Words, w: Words, key: Words) -> Word:
    """Return the list of the permutations that sort each orbit of processes by signature."""
    places = at(w, a[IMAGE_AT])
    pattern = 0
    for p in range(a[PROCESSES]):
        process = process_at(a, p)
        signature = a[key[p] + SIGNATURE]
        place = 0
        for q in range(a[process + ORBIT_FIRST], a[process + ORBIT_FIRST] + a[process + ORBIT_SIZE]):
            place += a[key[q] + SIGNATURE] < signature
        places[p] = place
        pattern = pattern * a[process + ORBIT_SIZE] + place
    recent = at(w, a[PATTERNS_AT] + 2 * (lshr(mul(pattern, SPREAD), 40) & PATTERN_SLOTS - 1))
    if recent[0] != pattern + 1:
        recent[0] = pattern + 1
        value = intern(a, w, PATTERN_TAG, recent, 1, 1)
        if load(a, value + NOTE) == 0:
            store(a, value + NOTE, list_sorting(a, w, places))
        recent[1] = load(a, value + NOTE)
    return recent[1]


@kernel
def list_sorting(a: Words, w: Words, places: Words) -> Word:
    """Build the list of the permutations that sort `places`: their number, then each."""
    found = at(w, a[STACK_AT])
    n = a[PROCESSES]
    count = 0
    for r in range(a[GROUP]):
        sources = at(a, permutation_at(a, r) + TARGETS + n)
        p = 1
        while p < n and (a[process_at(a, p) + ORBIT_FIRST] == p or places[sources[p - 1]] <= places[sources[p]]):
            p += 1
        if p == n:
            count += 1
            found[count] = r
    found[0] = count
    listed = allocate(a, w, count + 1)
    copy(at(a, listed), found, count + 1)
    return listed


@kernel
def canonicalise(a: Words, w: Words) -> Word:
    """Write the least image of the key at MOVED_AT to LEAST_AT, and return the permutation.

    Values are compared by hash, because their addresses depend on the timing of the threads.
    """
    n = a[PROCESSES]
    key = at(w, a[MOVED_AT])
    least = at(w, a[LEAST_AT])
    listed = sorting_permutations(a, w, key) if a[GROUP] > 1 else 0
    best = -1
    for i in range(a[listed] if listed else 1):
        r = a[listed + 1 + i] if listed else 0
        sources = at(a, permutation_at(a, r) + TARGETS + n)
        best = r if best < 0 else best
        for p in range(n + 1):
            if p < n:
                image = image_of(a, w, key[sources[p]], r, a[IMAGE_SLOTS])
            else:
                image = image_of(a, w, key[n], r, SHARED_IMAGE_SLOTS if a[GROUP] > 8 else a[IMAGE_SLOTS])
            if best != r and image != least[p]:
                mine = a[image + HASH]
                if mine > a[least[p] + HASH] or (mine == a[least[p] + HASH] and image > least[p]):
                    break
                best = r
            least[p] = image
    return best
