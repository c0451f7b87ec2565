"""Reading the states of an ordered table search or a listing, each given by the address of its item."""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Sequence

from ....core.stored_state import StateReader
from ....semantics import Envelope, State
from . import cells
from .arena import Cells, payload
from .model import TableModel


class ItemReader(StateReader):
    """The reader of the items in one arena."""

    def __init__(self, model: TableModel, memory: Cells) -> None:
        self._model, self._memory = model, memory
        layout = model.linked.layout
        self._lasting = [address - layout.shared for address in layout.list_lasting_cells()]
        self._shared_parts: dict[int, Hashable] = {}

    def _key(self, item: int) -> list[int]:
        first = self._memory[item + cells.CONTROL] + cells.KEY
        return self._memory[first : first + self._memory[cells.PROCESSES] + 1].tolist()

    def decode(self, stored: int) -> State:
        first = stored + cells.MESSAGES
        words = self._memory[first : first + self._memory[cells.SET_WORDS]].tolist()
        return self._model.state(self._memory, self._key(stored), words)

    def parts(self, stored: int) -> Sequence[Hashable]:
        *processes, shared = self._key(stored)
        if shared not in self._shared_parts:
            values = payload(self._memory, shared)
            self._shared_parts[shared] = tuple([values[cell] for cell in self._lasting])
        return *processes, self._shared_parts[shared]

    def packets(self, stored: int) -> Sequence[Hashable]:
        return tuple(self.decode(stored).network)

    def messages(self, packet: Envelope) -> Iterable[Envelope]:
        return (packet,)


class ListingReader(ItemReader):
    """The reader of the items of a listing, whose states have no messages."""

    is_listing = True

    def decode(self, stored: int) -> State:
        return self._model.control_state(self._memory, self._key(stored))
