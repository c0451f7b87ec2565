"""A model's generated code together with its state encoding."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from ...core.stored_state import FieldPosition
from ...semantics import State
from ..interfaces.packed_steps import PortableCode
from ..layout.pack import Packing
from ..layout.reader import PackedReader
from .kernel.sites import FallbackSite


@dataclass(frozen=True)
class Code(PortableCode):
    """Generated kernels and state packing of a model. Implements `ModelCode`."""

    packing: Packing
    sites: tuple[FallbackSite, ...] = ()

    def encode(self, state: State) -> list[int]:
        """Pack a state into unsigned words. Raise `SlotOverflow` if its messages exceed the slots."""
        return self.packing.encode(state)

    def decode(self, words: list[int]) -> State:
        """Rebuild a state from packed words."""
        return self.packing.decode(words)

    def make_reader(self) -> PackedReader:
        """Return a reader of packed states."""
        return PackedReader(self.packing)

    def mask_fields(self, fields: Iterable[FieldPosition]) -> list[list[int]]:
        """Return the bits of each field in the words of a state."""
        return list(map(self.make_reader().mask_field, fields))
