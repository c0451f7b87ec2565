"""A Bloom filter of the fields of the messages in a set's slots, for the code of walks.

A step whose argument may be any block asks `heard` for thousands of messages, nearly all of which are absent. The
filter answers those without a pass over the slots. `ready` fills it, so it is that of the state that a step starts in.
"""

from __future__ import annotations

from collections.abc import Iterator

from ..layout.network import SetLayout, SlotStore
from .kernel.cells import Cell
from .kernel.context import Context
from .kernel.frame import InlineFrame
from .kernel.values import Flat
from .operations.codes import load_code, payload_words
from .operations.words import pack_member

_INDEX_BITS = 12
_CELLS = 2**_INDEX_BITS // 64
_SPREAD = 0x2545F4914F6CDD1D


def reserve_filter(context: Context) -> None:
    """Make room for the filter, if steps hear messages that are in slots. No step may have been lowered yet."""
    network = context.layout.network
    if context.system.shape.hears and isinstance(network, SetLayout) and isinstance(network.posted, SlotStore):
        context.payload_filter = context.reserve(_CELLS)


def fill_filter(context: Context) -> Iterator[str]:
    """Generate the lines of `ready` that enter each stored message, if there is a filter."""
    if not context.payload_filter:
        return
    network = context.layout.network
    assert isinstance(network, SetLayout)
    assert isinstance(network.posted, SlotStore)
    payload = payload_words(context, load_code(context, network.posted.first, "i"))[0]
    yield f"    for i in range({_CELLS}):"
    yield f"        m[{context.payload_filter} + i] = 0"
    yield f"    for i in range(m[{network.posted.count}]):"
    yield f"        index = {_hash(payload)}"
    yield f"        m[{context.payload_filter} + (index >> 6)] |= 1 << (index & 63)"


def may_be_stored(f: InlineFrame, kind: int, message: Flat) -> Cell:
    """Build a test that holds at least if a slot has this well-typed message."""
    context = f.context
    if not context.payload_filter:
        return 1
    payload = pack_member(context.layout.envelopes.messages[kind].code, message.cells)[0]
    index = f.writer.variable(_hash(payload))
    return f"(lshr(m[{context.payload_filter} + ({index} >> 6)], {index} & 63) & 1)"


def _hash(payload: Cell) -> str:
    """Build the position in the filter for the first word of a payload."""
    return f"lshr(mul({payload}, {_SPREAD}), {64 - _INDEX_BITS})"
