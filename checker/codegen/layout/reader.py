"""Reading the parts of a packed state without decoding it."""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Sequence

from ...core.stored_state import FieldPosition, StateReader
from ...semantics import Envelope, State
from .network import BitStore, FifoLayout, SlotStore
from .pack import WORD_BITS, Packing
from .reps import CELL_BITS

PACKET_BITS = 16
"""The bits of a message set in one packet. More would make most packets new, and fewer would make them many."""


class PackedReader(StateReader):
    """The reader of packed states, each given as one integer with the first word lowest."""

    def __init__(self, packing: Packing) -> None:
        layout, network = packing.layout, packing.layout.network
        self._packing, self._envelopes = packing, layout.envelopes
        self._part_masks = []
        for number, ref in enumerate(layout.system.refs):
            base = layout.base(number)
            self._part_masks.append(self._mask(range(base, base + layout.stride(ref.cluster))))
        self._part_masks.append(self._mask(layout.list_lasting_cells()))
        self._control_mask = sum(self._part_masks)
        self._whole_mask = self._control_mask
        self._bit_masks: list[int] = []
        self._indices: dict[int, int] = {}
        self._queues: list[list[tuple[int, int]]] = []
        store = getattr(network, "posted", None)
        if isinstance(store, BitStore):
            self._add_bits(store)
        elif isinstance(store, SlotStore):
            self._add_queue(store.count, store.slots)
        elif isinstance(network, FifoLayout):
            for channel in network.channels:
                self._add_queue(channel.count, network.slots)

    def _offset(self, cell: int) -> int:
        place = self._packing.places[cell]
        return WORD_BITS * place.word + place.shift

    def _mask(self, cells: Iterable[int]) -> int:
        return sum(self._packing.places[cell].mask << self._offset(cell) for cell in cells)

    def _add_bits(self, store: BitStore) -> None:
        self._whole_mask |= self._mask(range(store.base, store.base + store.cells))
        for index in range(store.universe):
            self._indices[self._offset(store.base + index // CELL_BITS) + index % CELL_BITS] = index
        bits = list(self._indices)
        for first in range(0, len(bits), PACKET_BITS):
            self._bit_masks.append(sum(1 << bit for bit in bits[first : first + PACKET_BITS]))

    def _add_queue(self, count: int, slots: int) -> None:
        cells = range(count, count + 1 + slots * self._envelopes.words)
        self._whole_mask |= self._mask(cells)
        self._queues.append([(self._offset(cell), self._packing.places[cell].mask) for cell in cells])

    def _split(self, stored: int) -> list[int]:
        return [stored >> WORD_BITS * word & (1 << WORD_BITS) - 1 for word in range(self._packing.words)]

    def mask_field(self, field: FieldPosition) -> list[int]:
        """Return, for each word of a state, the bits that belong to a field."""
        layout = self._packing.layout
        if field.process is None:
            base, owner = layout.shared, ""
        else:
            base, owner = layout.base(field.process), layout.system.refs[field.process].cluster
        offset, rep = list(layout.records[owner].fields.values())[field.position]
        return self._split(self._mask(range(base + offset, base + offset + rep.cells)))

    def decode(self, stored: int) -> State:
        return self._packing.decode(self._split(stored))

    def identify(self, stored: int, *, with_messages: bool) -> Hashable:
        return stored & (self._whole_mask if with_messages else self._control_mask)

    def parts(self, stored: int) -> Sequence[Hashable]:
        return [stored & mask for mask in self._part_masks]

    def packets(self, stored: int) -> Sequence[Hashable]:
        """Return some bits of a message set, or else the words of each message's code."""
        width = self._envelopes.words
        packets: list[Hashable] = [bits for mask in self._bit_masks if (bits := stored & mask)]
        for queue in self._queues:
            count = stored >> queue[0][0] & queue[0][1]
            words = [stored >> offset & mask for offset, mask in queue[1 : 1 + count * width]]
            packets += zip(*(words[word::width] for word in range(width)), strict=True)
        return packets

    def messages(self, packet: int | tuple[int, ...]) -> Iterable[Envelope]:
        if isinstance(packet, tuple):
            yield self._envelopes.envelope(*packet)
            return
        while packet:
            bit = packet.bit_length() - 1
            packet ^= 1 << bit
            yield from self._envelopes.all_at(self._indices[bit])
