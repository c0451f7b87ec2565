"""The messages of a point: those in flight, and those that can be heard."""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, at, copy, kernel, pointer
from .....codegen.interfaces.recovery_steps import CONTENT_AT, KIND_AT, LISTENER_AT, RELAYS
from ..cells import (
    CHANNEL_AT,
    CLASS_CELLS,
    CLASSES,
    HEARD_ENTRY,
    HEARD_SET,
    HEARS,
    IS_DOWN,
    IS_ORDERED,
    IS_SIGNED,
    LOCALS,
    MAX_POINT,
    NEEDS_REFERENCE,
    ONLY_HEARD,
    QUEUE,
    SEEN,
    SIZE,
    SOURCE_AT,
    STATUS,
    TAG_BITS,
)
from .effects import content_of, handler_of, receiver_of
from .pool import intern, stop


@kernel
def is_absent(point: Words, number: Word) -> Word:
    """Return whether a process is down or faulty."""
    return point[LOCALS + number] & STATUS >= IS_DOWN


@kernel
def open_heard(c: Words, point: Words) -> Word:
    """Copy the heard set of a point to the buffer that `hear` changes."""
    if c[HEARS]:
        heard = at(pointer(c[SEEN]), point[HEARD_ENTRY])
        copy(at(c, c[HEARD_SET]), heard, heard[SIZE])
    return 0


@kernel
def close_heard(c: Words, point: Words) -> Word:
    """Make that buffer the heard set of a point."""
    if c[HEARS]:
        heard = at(c, c[HEARD_SET])
        point[HEARD_ENTRY] = intern(pointer(c[SEEN]), heard, heard[SIZE])
    return 0


@kernel
def hear(c: Words, message: Word) -> Word:
    """Add a message to the open heard set."""
    kind = c[content_of(message)] >> TAG_BITS
    listener = 0 if c[c[CLASSES] + kind * CLASS_CELLS + IS_SIGNED] else receiver_of(message) + 1
    key = content_of(message) << CONTENT_AT | kind << KIND_AT | listener << LISTENER_AT | message & RELAYS
    return add_heard(c, key, 1 << (message >> SOURCE_AT))


@kernel
def add_heard(c: Words, key: Word, senders: Word) -> Word:
    """Add senders under a key of the open heard set, which stays sorted."""
    heard = at(c, c[HEARD_SET])
    position = 1
    while position < heard[SIZE] and heard[position] < key:
        position += 2
    if position < heard[SIZE] and heard[position] == key:
        heard[position + 1] |= senders
        return 0
    if heard[SIZE] + 2 > MAX_POINT:
        return stop(c, NEEDS_REFERENCE)
    cell = heard[SIZE]
    while cell > position:
        cell -= 1
        heard[cell + 2] = heard[cell]
    heard[position] = key
    heard[position + 1] = senders
    heard[SIZE] += 2
    return 0


@kernel
def post(c: Words, point: Words, message: Word) -> Word:
    """Send a message, unless its receiver is absent. The heard set must be open."""
    if is_absent(point, receiver_of(message)):
        return 0
    if c[HEARS]:
        hear(c, message)
    if handler_of(c, message) == ONLY_HEARD:
        return 0
    if point[SIZE] == MAX_POINT:
        return stop(c, NEEDS_REFERENCE)
    point[point[SIZE]] = message
    point[SIZE] += 1
    return 0


@kernel
def remove_message(point: Words, position: Word) -> Word:
    """Take a message out of the network."""
    point[SIZE] -= 1
    for cell in range(position, point[SIZE]):
        point[cell] = point[cell + 1]
    return 0


@kernel
def disconnect_peers(c: Words, point: Words, number: Word, peers: Word) -> Word:
    """Drop the messages between a process and some others."""
    position = c[QUEUE]
    while position < point[SIZE]:
        source = point[position] >> SOURCE_AT
        target = receiver_of(point[position])
        if (source == number and peers >> target & 1) or (target == number and peers >> source & 1):
            remove_message(point, position)
        else:
            position += 1
    return 0


@kernel
def is_blocked(c: Words, point: Words, position: Word) -> Word:
    """Return whether a message has to wait for an earlier one in its channel."""
    if c[IS_ORDERED]:
        for earlier in range(c[QUEUE], position):
            if point[earlier] >> CHANNEL_AT == point[position] >> CHANNEL_AT:
                return 1
    return 0


@kernel
def normalise(c: Words, point: Words, copies: Word) -> Word:
    """Sort the messages in flight, keeping the order within a channel if that matters, and drop excess copies."""
    shift = CHANNEL_AT if c[IS_ORDERED] else 0
    size = c[QUEUE]
    for position in range(c[QUEUE], point[SIZE]):
        message = point[position]
        place = size
        while place > c[QUEUE] and point[place - 1] >> shift > message >> shift:
            place -= 1
        if copies == 0 or place - copies < c[QUEUE] or point[place - copies] != message:
            cell = size
            while cell > place:
                point[cell] = point[cell - 1]
                cell -= 1
            point[place] = message
            size += 1
    point[SIZE] = size
    return 0


KERNELS = (
    *(is_absent, open_heard, close_heard, hear, add_heard),
    *(post, remove_message, disconnect_peers, is_blocked, normalise),
)
