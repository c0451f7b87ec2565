"""Network semantics for trace validation.

A log records neither loss nor duplication, so both are inferred when a delivery needs them. Capacities and limits set
by parameters only bound a model check and are ignored.
"""

from __future__ import annotations

import math
from abc import ABC, abstractmethod
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ..checker.semantics.shape import Shape
from ..models.language import Bag, Fifo, MessageSet, ModelError
from ..models.language.arithmetic import names_in
from ..models.language.domains import Bound
from .messages import Packet
from .steps import LocalMove

LIVE_PENDING = 1024
"""Number of undelivered messages per class that a live run keeps in an unordered network."""

LIVE_PENDING_CONSUMED = 16_384
"""The same if duplicates are limited, so that deliveries depend on those messages, and not only properties."""

_RECENT = 8


def literal_limit(bound: Bound | None, shape: Shape) -> float:
    """Return the value of a literal limit, or infinity if it is absent or depends on a parameter."""
    return math.inf if bound is None or names_in(bound) else shape.resolver.count(bound)[0]


@dataclass(slots=True, eq=False)
class NetworkState:
    """A network state. It is never changed.

    Attributes:
        pending: Undelivered packets, in a layout that depends on the network type.
        duplicates: Number of repeated deliveries.
        discarded: Number of packets removed by a disconnection or by the limit on copies.
        sent: A bit set of the serial numbers of the packets sent so far, except settled ones.
        first_serial: The serial number of its lowest bit.
    """

    pending: Mapping[Any, tuple[Any, ...]]
    duplicates: int = 0
    discarded: int = 0
    sent: int = 0
    first_serial: int = 0

    def was_sent(self, packet: Packet) -> bool:
        """Return whether the packet was ever sent."""
        return packet.is_settled or bool(self.sent >> (packet.serial - self.first_serial) & 1)

    def after_delivery(self, pending: Mapping[Any, tuple[Any, ...]], duplicates: int = 0) -> NetworkState:
        """Return the state with other pending packets, and more repeated deliveries."""
        return NetworkState(pending, self.duplicates + duplicates, self.discarded, self.sent, self.first_serial)


class LogNetwork(ABC):
    """Delivery rules of a network type.

    Attributes:
        consumes: False if any sent message can be delivered at any time.
        has_branched: Whether some delivery has had more than one possible result.
        first_serial: The lowest serial number of a packet that is not settled.
        forgotten: The message classes of which a live run has dropped the oldest undelivered packets.
    """

    consumes = True
    has_branched = False
    first_serial = 0
    forgotten: frozenset[type] = frozenset()

    def send(self, state: NetworkState, move: LocalMove) -> NetworkState:
        """Apply the disconnections and sends of a move."""
        if not move.sent and not move.disconnected:
            return state
        first = self.first_serial
        sent, pending = state.sent >> (first - state.first_serial), dict(state.pending)
        for packet in move.sent:
            if not packet.is_settled:
                sent |= 1 << (packet.serial - first)
        discarded = self._enqueue(pending, move)
        return NetworkState(pending, state.duplicates, state.discarded + discarded, sent, first)

    @abstractmethod
    def _enqueue(self, pending: dict[Any, tuple[Any, ...]], move: LocalMove) -> int:
        """Update `pending` in place and return the number of discarded packets."""

    @abstractmethod
    def deliver(self, state: NetworkState, packet: Packet) -> Iterator[NetworkState]:
        """Yield the possible states after a delivery; nothing if the network forbids it."""

    @abstractmethod
    def in_flight(self, state: NetworkState, kind: type) -> tuple[Packet, ...]:
        """Return the pending packets of a message class and its subclasses."""

    @abstractmethod
    def interferes(self, move: LocalMove, packet: Packet) -> bool:
        """Return whether a move can change whether a packet is deliverable later."""


class UnorderedNetwork(LogNetwork):
    """A `Bag` or `MessageSet`. Pending packets are grouped by message class."""

    def __init__(self, duplicates: float, copies: float, retains: bool, is_live: bool) -> None:
        self.consumes = duplicates < math.inf
        self._duplicates = duplicates
        self._copies = copies
        self._retains = retains
        self._most = math.inf
        if is_live:
            self._most = LIVE_PENDING_CONSUMED if self.consumes else LIVE_PENDING

    def _enqueue(self, pending: dict[Any, tuple[Any, ...]], move: LocalMove) -> int:
        if move.disconnected:
            raise ModelError(
                "no-connections", f"{move.who!r} disconnects, but the network has no connections", instead="use Fifo()"
            )
        discarded = 0
        for packet in move.sent:
            cls = type(packet.message)
            packets = pending.get(cls, ())
            if self._copies < math.inf and (packet.was_enqueued and packets.count(packet)) >= self._copies:
                discarded += 1
                continue
            if len(packets) >= self._most:
                packets = packets[1:]
                self.forgotten |= {cls}
            pending[cls], packet.was_enqueued = (*packets, packet), True
        return discarded

    def deliver(self, state: NetworkState, packet: Packet) -> Iterator[NetworkState]:
        if not state.was_sent(packet):
            return
        cls = type(packet.message)
        packets = state.pending[cls]
        if self._retains or packet.handler.keeps:
            yield state
        elif (index := _find(packet, packets)) is not None:
            yield state.after_delivery({**state.pending, cls: packets[:index] + packets[index + 1 :]})
        elif state.duplicates < self._duplicates:
            yield state.after_delivery(state.pending, duplicates=1)

    def in_flight(self, state: NetworkState, kind: type) -> tuple[Packet, ...]:
        found: tuple[Packet, ...] = ()
        for cls, packets in state.pending.items():
            if issubclass(cls, kind):
                found += packets
        return found

    def interferes(self, move: LocalMove, packet: Packet) -> bool:
        shares_budget = self.consumes and self._duplicates > 0
        return shares_budget or packet in move.sent or (self.consumes and move.call.packet is packet)


def _find(packet: Packet, packets: tuple[Packet, ...]) -> int | None:
    """Return an index of a packet. Recent packets come first, since the old ones are mostly lost."""
    for start in (max(0, len(packets) - _RECENT), 0):
        if packet in packets[start:]:
            return packets.index(packet, start)
    return None


class FifoNetwork(LogNetwork):
    """A `Fifo`. Each ordered pair of processes has a queue of batches, one per sending move.

    A lossy queue drops suffixes between moves, so it can lose the end of a batch but not just its start.
    """

    def __init__(self, loses: bool) -> None:
        self._loses = loses

    def _enqueue(self, pending: dict[Any, tuple[Any, ...]], move: LocalMove) -> int:
        closed = [ends for peer in move.disconnected for ends in ((move.who, peer), (peer, move.who))]
        discarded = sum(len(batch) for ends in closed for batch in pending.pop(ends, ()))
        for target in dict.fromkeys(packet.target for packet in move.sent):
            batch = tuple(packet for packet in move.sent if packet.target is target)
            pending[move.who, target] = (*pending.get((move.who, target), ()), batch)
        return discarded

    def deliver(self, state: NetworkState, packet: Packet) -> Iterator[NetworkState]:
        ends = packet.source, packet.target
        queue = state.pending.get(ends, ())
        # Among equal batches, the first one leaves the most options.
        batches = dict.fromkeys(batch for batch in (queue if self._loses else queue[:1]) if batch[0] is packet)
        self.has_branched |= len(batches) > 1
        for batch in batches:
            rest = (batch[1:],) if len(batch) > 1 else ()
            yield state.after_delivery({**state.pending, ends: rest + queue[queue.index(batch) + 1 :]})

    def in_flight(self, state: NetworkState, kind: type) -> tuple[Packet, ...]:
        batches = (batch for queue in state.pending.values() for batch in queue)
        return tuple(packet for batch in batches for packet in batch if isinstance(packet.message, kind))

    def interferes(self, move: LocalMove, packet: Packet) -> bool:
        ends = packet.source, packet.target
        uses_queue = any(p and (p.source, p.target) == ends for p in (move.call.packet, *move.sent))
        return uses_queue or (move.who in ends and bool(move.disconnected))


def create_network(shape: Shape, is_live: bool = False) -> LogNetwork:
    """Return the delivery rules for a protocol's network."""
    match type(shape.protocol).network:
        case MessageSet():
            return UnorderedNetwork(math.inf, 1, True, is_live)
        case Bag(duplicates=duplicates, copies=copies):
            return UnorderedNetwork(literal_limit(duplicates, shape), literal_limit(copies, shape), False, is_live)
        case Fifo(loses=loses):
            return FifoNetwork(loses)
