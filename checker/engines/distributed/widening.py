"""A shard's part in converting stored states to a layout with more slots."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

import numpy as np

from ...codegen.layout.growth import BitMove
from ..native.base.linker import NativeProgram
from ..native.base.memory import CELL
from .budget import ShardBudget
from .journal import Journal
from .rows import Rows, allocate_rows, by_owner, concatenate_rows, pieces

_BLOCK_STATES = 4096
"""The states to convert at once. They should fit in the processor's cache."""

_ROUND_BYTES = 2**24

Parcel = tuple[Rows, Rows]
"""Converted states for one shard: those that satisfy the constraints, and the others."""


class Widening(NamedTuple):
    """The conversion of states from `old_words` to `words` words."""

    old_words: int
    words: int
    moves: Sequence[BitMove]

    def apply(self, states: Rows) -> Rows:
        """Return the converted states."""
        converted = allocate_rows(len(states), self.words)
        for first in range(0, len(states), _BLOCK_STATES):
            block = slice(first, first + _BLOCK_STATES)
            old = states[block].T.copy().view(np.uint64)
            new = np.zeros((self.words, old.shape[1]), np.uint64)
            for source, target, shift, mask in self.moves:
                bits = old[source] & np.uint64(mask)
                new[target] |= bits << np.uint64(shift) if shift >= 0 else bits >> np.uint64(-shift)
            converted[block] = new.view(np.int64).T
        return converted

    def apply_to(self, words: list[int]) -> list[int]:
        """Convert one state, given as signed or unsigned words."""
        state = np.array([[word % 2**64 for word in words]], np.uint64).view(np.int64)
        return list(self.apply(state)[0].tolist())


class LevelConversion:
    """Converts the `chunks` of a level. A state's owner depends on its words, so most go to another shard's journal."""

    def __init__(
        self,
        chunks: Iterator[tuple[Rows, int]],
        widening: Widening,
        program: NativeProgram,
        shards: int,
        budget: ShardBudget,
    ) -> None:
        self._chunks = chunks
        self._widening = widening
        self._program = program
        self._shards = shards
        self._budget = budget
        self._is_sent = False

    def send(self) -> list[Parcel]:
        """Convert more states, and return them by owner."""
        inside: list[Rows] = []
        outside: list[Rows] = []
        room = min(_ROUND_BYTES, self._budget.batch // 2)
        for states, within in self._chunks:
            inside.append(states[:within])
            outside.append(states[within:])
            room -= len(states) * self._widening.words * CELL
            if room <= 0:
                break
        else:
            self._is_sent = True
        return list(zip(self._convert(inside), self._convert(outside), strict=True))

    def _convert(self, batches: list[Rows]) -> Sequence[Rows]:
        states = self._widening.apply(concatenate_rows(batches, self._widening.old_words))
        return by_owner(self._program, states, self._shards)

    def store(self, journal: Journal, parcels: Iterable[Parcel]) -> bool:
        """Append received states to `journal`. Return whether this shard has sent all of its own."""
        for inside, outside in parcels:
            for piece in pieces([inside], self._budget.piece):
                journal.append(piece, len(piece))
            for piece in pieces([outside], self._budget.piece):
                journal.append(piece, 0)
        return self._is_sent


def pick_samples(batches: Iterable[Rows], words: int) -> Iterator[list[int]]:
    """Yield states such that each bit that is set in any state is set in one of them."""
    seen = np.zeros(words, np.int64)
    for batch in batches:
        if not (np.bitwise_or.reduce(batch) & ~seen).any():
            continue
        states = batch
        while len(states := states[(states & ~seen).any(axis=1)]):
            seen |= states[-1]
            yield states[-1].tolist()
