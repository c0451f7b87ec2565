"""Layout of in-flight messages for each network type."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import groupby
from typing import Any

from ....models.language import Bag, Fifo, MessageSet
from ...semantics import Envelope, System
from .bitsets import bit_cells, bit_ranges, iter_set_bits, make_bit_set
from .envelopes import EnvelopeCodec
from .errors import NoLayout
from .reps import CellRange
from .slots import fill_slots, slot_ranges

MAX_BIT_STORE_SIZE = 512
"""Maximum number of possible envelopes for which a message set is stored as a bit set."""

BITS_PER_BROADCAST = 32
"""Further bits for each route of a broadcast that shares its bits. Its copies would fill about two slots."""

WIDE_SLOTS, MAX_WIDE_BIT_STORE_SIZE = 256, 8192
"""With that many slots, a set of that many possible envelopes is stored as bits too, which then need fewer cells."""

POOLED_QUEUES = 4
"""A `PooledFifoLayout` has as many slots as this many separate queues."""


@dataclass(frozen=True)
class EnvelopeStore(ABC):
    """Storage for a collection of envelopes, starting at cell `base`."""

    envelopes: EnvelopeCodec
    base: int

    @property
    def cells(self) -> int:
        """Number of cells."""
        return len(self.cell_ranges())

    @abstractmethod
    def cell_ranges(self) -> list[CellRange]:
        """Return the range of each cell."""

    @abstractmethod
    def flatten(self, contents: Iterable[Envelope]) -> list[int]:
        """Convert envelopes to cells. Raise `SlotOverflow` if they do not fit."""

    @abstractmethod
    def unflatten(self, cells: Sequence[int]) -> list[Envelope]:
        """Return the envelopes in storage order."""

    @abstractmethod
    def __str__(self) -> str: ...


@dataclass(frozen=True)
class BitStore(EnvelopeStore):
    """Bit set of envelopes. Envelope `i` is bit `i % 63` of cell `base + i // 63`."""

    @property
    def universe(self) -> int:
        """Number of possible envelopes."""
        return self.envelopes.universe or 0

    def cell_ranges(self) -> list[CellRange]:
        return bit_ranges(self.universe)

    def flatten(self, contents: Iterable[Envelope]) -> list[int]:
        places = Counter(map(self.envelopes.place, contents))
        if self.envelopes.shares_bits and any(len(self.envelopes.all_at(at)) != n for at, n in places.items()):
            raise NoLayout("a state has only some copies of a broadcast", "they share one bit")
        return make_bit_set(list(places), bit_cells(self.universe))

    def unflatten(self, cells: Sequence[int]) -> list[Envelope]:
        return [envelope for place in iter_set_bits(cells) for envelope in self.envelopes.all_at(place)]

    def __str__(self) -> str:
        return f"bit set of {self.universe}"


@dataclass(frozen=True)
class SlotStore(EnvelopeStore):
    """Length-prefixed sorted array of envelope codes. Unused slots are 0."""

    slots: int

    @property
    def count(self) -> int:
        """Address of the message count."""
        return self.base

    @property
    def first(self) -> int:
        """Address of the first slot."""
        return self.base + 1

    def cell_ranges(self) -> list[CellRange]:
        return slot_ranges(self.envelopes.highest, self.slots)

    def flatten(self, contents: Iterable[Envelope]) -> list[int]:
        return _fill_queue(self.envelopes, sorted(map(self.envelopes.pack, contents)), self.slots)

    def unflatten(self, cells: Sequence[int]) -> list[Envelope]:
        return _read_queue(self.envelopes, cells)

    def __str__(self) -> str:
        return f"{self.slots} slots of {self.envelopes.bits} bits"


@dataclass(frozen=True)
class NetworkLayout(ABC):
    """Layout of a network that starts at cell `base` and can carry `envelopes`."""

    envelopes: EnvelopeCodec
    base: int

    @property
    def cells(self) -> int:
        """Number of cells."""
        return len(self.cell_ranges())

    @abstractmethod
    def cell_ranges(self) -> list[CellRange]:
        """Return the range of each cell."""

    @abstractmethod
    def flatten(self, contents: Any) -> list[int]:
        """Convert the network's state to cells. Raise `SlotOverflow` if it does not fit."""

    @abstractmethod
    def unflatten(self, cells: Sequence[int]) -> Any:
        """Rebuild the network's state from cells."""

    @abstractmethod
    def __str__(self) -> str: ...


@dataclass(frozen=True)
class NoNetwork(NetworkLayout):
    """The layout for code whose caller keeps the messages."""

    def cell_ranges(self) -> list[CellRange]:
        return []

    def flatten(self, contents: Any) -> list[int]:
        return []

    def unflatten(self, cells: Sequence[int]) -> Any:
        return ()

    def __str__(self) -> str:
        return "no network"


@dataclass(frozen=True)
class SetLayout(NetworkLayout):
    """Layout of a `MessageSet`, as a bit set or a slot array."""

    posted: BitStore | SlotStore
    system: System

    def cell_ranges(self) -> list[CellRange]:
        return self.posted.cell_ranges()

    def flatten(self, contents: Any) -> list[int]:
        return self.posted.flatten(contents)

    def unflatten(self, cells: Sequence[int]) -> Any:
        return tuple(sorted(self.posted.unflatten(cells), key=self.system.key))

    def __str__(self) -> str:
        return str(self.posted)


@dataclass(frozen=True)
class BagLayout(NetworkLayout):
    """Layout of a `Bag`: the duplication budget, then a slot array in which equal codes are adjacent."""

    duplicates: int
    posted: SlotStore
    system: System

    @property
    def left(self) -> int:
        """Address of the remaining duplication budget."""
        return self.base

    def cell_ranges(self) -> list[CellRange]:
        return [(0, self.duplicates), *self.posted.cell_ranges()]

    def flatten(self, contents: Any) -> list[int]:
        left, items = contents
        return [left, *self.posted.flatten(items)]

    def unflatten(self, cells: Sequence[int]) -> Any:
        return cells[0], tuple(sorted(self.posted.unflatten(cells[1:]), key=self.system.key))

    def __str__(self) -> str:
        return str(self.posted)


@dataclass(frozen=True)
class ChannelLayout:
    """Layout of one FIFO channel: its length, then the codes, oldest first."""

    source: int
    target: int
    base: int

    @property
    def count(self) -> int:
        """Address of the message count."""
        return self.base

    @property
    def first(self) -> int:
        """Address of the first slot."""
        return self.base + 1


@dataclass(frozen=True)
class FifoLayout(NetworkLayout):
    """Layout of a `Fifo` network, with a count and `slots` slots per channel."""

    slots: int

    @property
    def queue_cells(self) -> int:
        """Number of cells per channel."""
        return 1 + self.slots * self.envelopes.words

    @cached_property
    def channels(self) -> tuple[ChannelLayout, ...]:
        """Channels that can carry a message, sorted by sender and receiver."""
        ends = self.envelopes.channels
        return tuple(ChannelLayout(*pair, self.base + number * self.queue_cells) for number, pair in enumerate(ends))

    def cell_ranges(self) -> list[CellRange]:
        return slot_ranges(self.envelopes.highest, self.slots) * len(self.channels)

    def flatten(self, contents: Any) -> list[int]:
        queues: dict[tuple[int, int], list[tuple[int, ...]]] = {(c.source, c.target): [] for c in self.channels}
        for queue in contents:
            block, _ = self.envelopes.parts(queue[0])
            queues[block.source, block.target] = list(map(self.envelopes.pack, queue))
        return [cell for codes in queues.values() for cell in _fill_queue(self.envelopes, codes, self.slots)]

    def unflatten(self, cells: Sequence[int]) -> Any:
        width = self.queue_cells
        queues = [cells[at : at + width] for at in range(0, len(cells), width)]
        return tuple(tuple(_read_queue(self.envelopes, queue)) for queue in queues if queue[0])

    def __str__(self) -> str:
        return f"{len(self.channels)} queues of {self.slots} slots of {self.envelopes.bits} bits"


@dataclass(frozen=True)
class PooledFifoLayout(NetworkLayout):
    """Layout of a `Fifo` network in one slot array, channel by channel and oldest first. Only walks can use it."""

    pool: SlotStore

    @property
    def span(self) -> int:
        """The number of consecutive values of a code's first word that belong to one channel."""
        return self.envelopes.kinds << self.envelopes.payload_bits

    def cell_ranges(self) -> list[CellRange]:
        return self.pool.cell_ranges()

    def flatten(self, contents: Any) -> list[int]:
        codes = [self.envelopes.pack(envelope) for queue in contents for envelope in queue]
        return _fill_queue(self.envelopes, sorted(codes, key=lambda code: code[0] // self.span), self.pool.slots)

    def unflatten(self, cells: Sequence[int]) -> Any:
        queues = groupby(_read_queue(self.envelopes, cells), lambda envelope: (envelope.source, envelope.target))
        return tuple(tuple(queue) for _, queue in queues)

    def __str__(self) -> str:
        return f"{len(self.envelopes.channels)} queues in {self.pool}"


def _fill_queue(envelopes: EnvelopeCodec, codes: Iterable[Sequence[int]], slots: int) -> list[int]:
    return fill_slots([word for code in codes for word in code], slots, envelopes.words)


def _read_queue(envelopes: EnvelopeCodec, cells: Sequence[int]) -> list[Envelope]:
    width = envelopes.words
    return [envelopes.envelope(*cells[at : at + width]) for at in range(1, 1 + cells[0] * width, width)]


def choose_store(envelopes: EnvelopeCodec, base: int, slots: int) -> BitStore | SlotStore:
    """Choose a bit set if the envelopes are few or listed, otherwise a slot array."""
    if envelopes.listed is not None:
        return BitStore(envelopes, base)
    most = MAX_BIT_STORE_SIZE + BITS_PER_BROADCAST * sum(block.is_broadcast for block in envelopes.blocks)
    if slots >= WIDE_SLOTS:
        most = max(most, MAX_WIDE_BIT_STORE_SIZE)
    few = envelopes.universe is not None and envelopes.universe <= most
    return BitStore(envelopes, base) if few and not envelopes.is_wide else SlotStore(envelopes, base, slots)


def network_layout(
    system: System, envelopes: EnvelopeCodec, base: int, slots: int, *, may_pool: bool = False
) -> NetworkLayout:
    """Lay out a system's network. `slots` applies only if the network declares no capacity.

    If it `may_pool`, the queues of a `Fifo` share their slots where that at least halves them.
    """
    count = system.shape.resolver.count
    network = type(system.protocol).network

    def room(capacity: int | str | None) -> int:
        if not envelopes.blocks:
            return 0
        return slots if capacity is None else count(capacity)[0]

    match network:
        case MessageSet():
            return SetLayout(envelopes, base, choose_store(envelopes, base, slots), system)
        case Bag(duplicates=duplicates, capacity=capacity):
            return BagLayout(
                envelopes, base, count(duplicates)[0], SlotStore(envelopes, base + 1, room(capacity)), system
            )
        case Fifo(capacity=None, loses=False) if may_pool and len(envelopes.channels) >= 2 * POOLED_QUEUES:
            return PooledFifoLayout(envelopes, base, SlotStore(envelopes, base, POOLED_QUEUES * slots))
        case Fifo(capacity=capacity):
            return FifoLayout(envelopes, base, room(capacity))
