"""The images of points under permutations of processes. Python renames each record and content once."""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, copy, kernel, pointer
from .....codegen.interfaces.recovery_steps import CONTENT_AT, KIND, KIND_AT, LISTENER, LISTENER_AT, RELAYS
from ..cells import (
    BEST_POINT,
    CHANNEL_AT,
    GROUP,
    HEARD_ENTRY,
    HEARD_SET,
    HEARS,
    IMAGE,
    IMAGE_POINT,
    KEY,
    LENGTH,
    LOCALS,
    MARK,
    MODE,
    POOLED,
    PROCESSES,
    QUEUE,
    RENAME,
    SEEN,
    SIZE,
    SOURCE_AT,
    STATUS,
    STATUS_BITS,
    TAG_BITS,
)
from .effects import content_of, receiver_of
from .network import add_heard, close_heard, normalise
from .pool import call_python, compare, intern, is_stopped
from .questions import is_goal


@kernel
def rename_entry(c: Words, permutation: Word, entry: Word) -> Word:
    """Return the image of a record or a content."""
    if is_stopped(c):
        return entry
    key = at(c, c[KEY])
    key[0] = permutation << TAG_BITS | IMAGE
    key[1] = entry
    image = intern(c, key, 2)
    if c[image + MARK] == 0:
        c[image + MARK] = call_python(c, RENAME, key, permutation, entry, 0)
    return c[image + MARK] if c[image + MARK] else entry


@kernel
def rename_locals(c: Words, permutation: Word, point: Words, image: Words) -> Word:
    """Write the local states of an image."""
    for number in range(c[PROCESSES] + 1):
        local = point[LOCALS + number]
        record = rename_entry(c, permutation, local >> STATUS_BITS)
        image[LOCALS + c[permutation + 1 + number]] = record << STATUS_BITS | local & STATUS
    return 0


@kernel
def rename_messages(c: Words, permutation: Word, point: Words, image: Words) -> Word:
    """Write the rest of an image."""
    numbers = at(c, permutation + 1)
    image[SIZE] = point[SIZE]
    for position in range(c[QUEUE], point[SIZE]):
        message = point[position]
        channel = numbers[message >> SOURCE_AT] << SOURCE_AT | numbers[receiver_of(message)] << CHANNEL_AT
        image[position] = channel | rename_entry(c, permutation, content_of(message)) << 1 | message & RELAYS
    normalise(c, image, 0)
    image[HEARD_ENTRY] = 0
    if c[HEARS] == 0:
        return 0
    heard = at(pointer(c[SEEN]), point[HEARD_ENTRY])
    c[c[HEARD_SET] + SIZE] = 1
    for item in range(heard[SIZE] >> 1):
        key = heard[1 + 2 * item]
        listener = key >> LISTENER_AT & LISTENER
        if listener:
            listener = numbers[listener - 1] + 1
        senders = 0
        for number in range(c[PROCESSES]):
            senders |= (heard[2 + 2 * item] >> number & 1) << numbers[number]
        content = rename_entry(c, permutation, key >> CONTENT_AT)
        add_heard(c, content << CONTENT_AT | listener << LISTENER_AT | key & (KIND << KIND_AT | RELAYS), senders)
    return close_heard(c, image)


@kernel
def is_fixed_by(c: Words, point: Words, permutation: Word) -> Word:
    """Return whether a point is its own image."""
    image = at(c, c[IMAGE_POINT])
    rename_locals(c, permutation, point, image)
    if compare(at(image, LOCALS), at(point, LOCALS), c[PROCESSES] + 1) != 0:
        return 0
    rename_messages(c, permutation, point, image)
    return compare(image, point, point[SIZE]) == 0


@kernel
def canonicalise(c: Words, point: Words) -> Word:
    """Replace a point by its least image under the GROUP. A pooled search does not compare the messages in flight."""
    if c[c[GROUP] + LENGTH] == 1:
        return 0
    image = at(c, c[IMAGE_POINT])
    best = at(c, c[BEST_POINT])
    copy(best, point, point[SIZE])
    for position in range(1, c[c[GROUP] + LENGTH]):
        permutation = c[c[GROUP] + position]
        rename_locals(c, permutation, point, image)
        order = compare(at(image, LOCALS), at(best, LOCALS), c[PROCESSES] + 1)
        if order <= 0:
            rename_messages(c, permutation, point, image)
            if order < 0 or compare(image, best, c[QUEUE] if c[MODE] == POOLED else point[SIZE]) < 0:
                copy(best, image, point[SIZE])
    return copy(point, best, point[SIZE])


@kernel
def has_goal_among_images(c: Words, point: Words) -> Word:
    """Return whether a point or an image meets the goal. All are reachable, and the goal may tell them apart."""
    image = at(c, c[IMAGE_POINT])
    for position in range(1, c[c[GROUP] + LENGTH]):
        rename_locals(c, c[c[GROUP] + position], point, image)
        if is_goal(c, image):
            return 1
    return is_goal(c, point)


KERNELS = (rename_entry, rename_locals, rename_messages, is_fixed_by, canonicalise, has_goal_among_images)
