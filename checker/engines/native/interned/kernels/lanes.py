"""Kernels for ids that are packed into the lanes of words, and for the list of messages in flight."""

from __future__ import annotations

from .....codegen.dialect.intrinsics import Word, Words, kernel, lshr, mul, popcount, udiv, urem
from ..cells import (
    COPIES,
    EXHAUSTED,
    INDEX_BITS,
    IS_FIFO,
    KEY,
    LANE_BITS,
    LANE_MASK,
    LANES,
    MESSAGES,
    NET_WORDS,
    ONES,
    OUT_OF_LANES,
    ROOM,
    TOPS,
)


@kernel
def lane(words: Words, i: Word) -> Word:
    """Return the id in lane `i`."""
    return lshr(words[udiv(i, LANES)], urem(i, LANES) * LANE_BITS) & LANE_MASK


@kernel
def set_lane(words: Words, i: Word, value: Word) -> Word:
    """Replace the id in lane `i`."""
    shift = urem(i, LANES) * LANE_BITS
    words[udiv(i, LANES)] = words[udiv(i, LANES)] & ~(LANE_MASK << shift) | value << shift
    return 0


@kernel
def lanes_below(i: Word) -> Word:
    """Return the mask of the lanes of a word whose number is less than `i`, which may lie outside the word."""
    if i < 0:
        i = 0
    half = (LANES if i > LANES else i) * (LANE_BITS >> 1)
    return (1 << half << half) - 1


@kernel
def count_from(net: Words, least: Word) -> Word:
    """Count the messages whose id is at least `least`. No id uses the top bit of its lane, so no lane borrows."""
    count = 0
    for w in range(NET_WORDS):
        count += popcount(((net[w] | TOPS) - mul(least, ONES)) & TOPS)
    return count


@kernel
def remove_lane(net: Words, i: Word, left: Words) -> Word:
    """Write the messages other than that in lane `i` to `left`, which may be `net`."""
    for w in range(NET_WORDS):
        below = lanes_below(i - w * LANES)
        following = net[w + 1] << 64 - LANE_BITS if w + 1 < NET_WORDS else 0
        left[w] = net[w] & below | (lshr(net[w], LANE_BITS) | following) & ~below
    return 0


@kernel
def insert_lane(net: Words, i: Word, message: Word) -> Word:
    """Insert a message at lane `i`. The last lane must be empty."""
    carry = 0
    for w in range(NET_WORDS):
        below = lanes_below(i - w * LANES)
        through = lanes_below(i + 1 - w * LANES)
        old = net[w]
        net[w] = old & below | mul(message, ONES) & through & ~below | (old << LANE_BITS | carry) & ~through
        carry = lshr(old, 64 - LANE_BITS)
    return 0


@kernel
def code_of(t: Words, message: Word) -> Word:
    """Return the envelope code of a message."""
    return t[t[MESSAGES + message] + KEY]


@kernel
def lane_for(t: Words, net: Words, message: Word) -> Word:
    """Return where a message belongs: at the end of its queue, or in a bag behind the codes that are not larger."""
    start = message >> INDEX_BITS << INDEX_BITS
    i = count_from(net, start)
    if IS_FIFO == 0:
        first = count_from(net, start + (1 << INDEX_BITS))
        while i > first and code_of(t, lane(net, i - 1)) > code_of(t, message):
            i -= 1
    return i


@kernel
def send_message(t: Words, net: Words, message: Word) -> Word:
    """Add a message to the network. Return 0 if that is full."""
    i = lane_for(t, net, message)
    if IS_FIFO:
        held = i - count_from(net, (message >> INDEX_BITS) + 1 << INDEX_BITS)
    else:
        if i >= t[COPIES] and lane(net, i - t[COPIES]) == message:
            return 1
        held = count_from(net, 1)
    if held >= t[ROOM]:
        return 0
    if lshr(net[NET_WORDS - 1], 64 - LANE_BITS):
        t[EXHAUSTED] |= OUT_OF_LANES
    else:
        insert_lane(net, i, message)
    return 1


@kernel
def close_channels(net: Words, ranks: Word) -> Word:
    """Remove the messages of the channels in a mask."""
    i = count_from(net, 1)
    while i > 0:
        i -= 1
        if ranks >> (lane(net, i) >> INDEX_BITS) & 1:
            remove_lane(net, i, net)
    return 0
