"""Convert the levels of a search to the layout of code with more slots.

A state that is converted wrongly could hide a reachable one. So the moves of bits must first agree with decoding and
encoding on a sample of the stored states. If there are none, or they do not, the levels are computed again, which is
far faster than decoding every state.

Bits can be moved only if nothing but the number of slots changes. That is not so if:

- a collection becomes a bit set or a table, or the slots of a `MessageSet` become bits;
- the collection is part of a message, or of a member of another sparse collection;
- one field has several collections that grow together, and their slots differ in width.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from itertools import chain

import numpy as np

from ...codegen.layout.growth import find_bit_moves
from ...codegen.lower.packed_code import Code
from ..native.base.memory import signed
from ..native.base.model import NativeModel
from .group import ShardGroup
from .history import CompletedLevel, SearchHistory
from .oracle import ReferenceOracle
from .shard import Shard
from .widening import Widening


def convert_levels(
    group: ShardGroup, ledger: SearchHistory, old: NativeModel, oracle: ReferenceOracle, poll: Callable[[], None]
) -> list[CompletedLevel]:
    """Write the levels of `old` to the journals of a group that has the oracle's code, and return them.

    Return no levels if they cannot be converted. Raises: shard errors; anything from `poll`.
    """
    new = oracle.model
    assert isinstance(old.code, Code)
    assert isinstance(new.code, Code)
    moves = find_bit_moves(old.code.packing, new.code.packing)
    if moves is None:
        return []
    widening = Widening(old.code.words, new.code.words, moves)
    samples = list(chain.from_iterable(group.each(Shard.sample_outgrown, ledger.segments, old.code.words)))
    converted = widening.apply(np.array(samples, np.int64).reshape(-1, old.code.words))
    for before, after in zip(samples, converted, strict=True):
        poll()
        expected = list(map(signed, new.code.encode(old.code.decode(before))))
        if after.tolist() != expected or not oracle.is_canonical(after):
            return []
    return [_convert_level(group, level, widening, poll) for level in ledger.levels]


def _convert_level(
    group: ShardGroup, level: CompletedLevel, widening: Widening, poll: Callable[[], None]
) -> CompletedLevel:
    poll()
    group.each(Shard.begin_conversion, level.segments, widening)
    while not all(group.shuffle(Shard.send_converted, Shard.store_converted)):
        poll()
    segments = tuple(segment for segment in group.each(Shard.seal) if segment.end > segment.start)
    witnesses = {name: widening.apply_to(words) for name, words in level.tally.witnesses.items()}
    suspect = level.tally.suspect
    if suspect:
        suspect = suspect._replace(words=widening.apply_to(suspect.words))
    return CompletedLevel(segments, replace(level.tally, witnesses=witnesses, suspect=suspect), level.elapsed)
