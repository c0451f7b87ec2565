"""An index of the messages that processes may have sent, searchable by the fields that a log records.

Messages to which no retained step or state refers move to an archive on disk, and return when a search finds them.
"""

from __future__ import annotations

import weakref
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence, Sized
from dataclasses import dataclass
from itertools import count
from typing import TYPE_CHECKING, Any

from ..checker.semantics.shape import HandlerShape
from ..checker.semantics.state import freeze_value
from ..models.language import Ref
from .events import Receives, Size
from .signature import ProcessSignature
from .unbounded import is_collection, unbounded

if TYPE_CHECKING:
    from .archive import Archive

SWEEP_WEIGHT = 4096
"""Number of new messages after which old ones are archived. `ELEMENTS_PER_WEIGHT` elements count as one more."""

ELEMENTS_PER_WEIGHT = 64

KEPT_PER_CHANNEL = 16
"""Number of a channel's latest messages that are never archived."""

_BATCH = 32

_Record = tuple[Any, int | None, bool]
"""An archived packet's `message`, `since` and `is_settled`."""


def matches(logged: Any, value: Any) -> bool:
    """Return whether a value equals the logged one, or has the logged `Size`."""
    if type(logged) is Size:
        return value is not None and len(value) == logged.members
    return bool(logged == value)


@dataclass(slots=True, weakref_slot=True, eq=False)
class Packet:
    """An interned message with its endpoints.

    Attributes:
        serial: Its position in the bit sets of sent packets.
        since: The first step that may have sent it, or None if no remaining explanation does.
        is_settled: Whether a step that can no longer be revised has sent it. It then needs no bit.
        was_enqueued: Whether any execution has put it in the network.
    """

    source: Ref[Any]
    target: Ref[Any]
    message: Any
    handler: HandlerShape
    serial: int
    since: int | None = None
    is_settled: bool = False
    was_enqueued: bool = False

    def has_fields(self, logged: Mapping[str, Any]) -> bool:
        """Return whether the message matches every logged field."""
        message = self.message
        for name, expected in logged.items():
            value = getattr(message, name)
            if value is not expected and not matches(expected, value):
                return False
        return True


class Channel:
    """The distinct messages of one class from one sender to one receiver. `packets` has those in memory, in order."""

    def __init__(self, source: Ref[Any], target: Ref[Any], handler: HandlerShape, owner: MessageIndex) -> None:
        self.handler = handler
        self.packets: dict[Any, Packet] = {}
        self._ends = source, target
        self._owner = owner
        domains = zip(handler.message.field_names, handler.message.items, strict=True)
        self._collections = frozenset(name for name, domain in domains if is_collection(domain))
        self._indexes: dict[tuple[str, ...], dict[tuple[Any, ...], list[Packet]]] = {}
        self._has_archived = False

    def intern(self, message: Any) -> Packet:
        """Return the unique packet for a message."""
        packet = self.packets.get(message)
        if packet is None and self._has_archived:
            self._recall(hash(message), lambda other: other == message)
            packet = self.packets.get(message)
        return packet or self._create(message)

    def find(self, logged: Mapping[str, Any], archived: bool = True) -> list[Packet]:
        """Return the packets that may have been sent and match the logged fields."""
        names, key = tuple(logged), self._key(logged.items())
        archived = archived and self._has_archived
        if names not in self._indexes:
            self._add_index(names)
        # Without collections, all fields identify one message.
        is_unique = len(names) == len(self.handler.message.items) and not self._collections
        if archived and not (is_unique and key in self._indexes[names]):
            self._recall(hash((names, key)), lambda other: self._key_of(names, other) == key)
        bucket = self._indexes[names].get(key, ())
        return [packet for packet in bucket if packet.since is not None and packet.has_fields(logged)]

    def recall_all(self) -> None:
        """Load every archived message."""
        if self._has_archived:
            self._recall(None, lambda other: True)
            self._has_archived = False

    def sweep(self) -> None:
        """Archive the older packets to which nothing else refers. Those are the ones that die with the indexes."""
        kept = list(self.packets.values())[-KEPT_PER_CHANNEL:]
        known = [(weakref.ref(p), (p.message, p.since, p.is_settled)) for p in self.packets.values()]
        self.packets = {}
        self._indexes = {names: {} for names in self._indexes}
        records: list[_Record] = []
        for reference, record in known:
            if packet := reference():
                self._add(packet)
            else:
                records.append(record)
        del kept
        for first in range(0, len(records), _BATCH):
            batch = records[first : first + _BATCH]
            hashes = [hash(record[0]) for record in batch] + self._index_hashes(self._indexes, batch)
            self._owner.archive.store(id(self), batch, hashes)
            self._has_archived = True

    def _recall(self, key_hash: int | None, is_wanted: Callable[[Any], bool]) -> None:
        found: dict[Any, _Record] = {}
        for _, batch in self._owner.archive.find(id(self), key_hash):
            # Of several records of one message, the latest is valid.
            found |= {record[0]: record for record in batch if is_wanted(record[0])}
        for message, record in found.items():
            if message not in self.packets:
                self._create(*record)

    def _create(self, message: Any, since: int | None = None, is_settled: bool = False) -> Packet:
        packet = Packet(*self._ends, message, self.handler, next(self._owner.serials), since, is_settled)
        self._owner.weight += 1
        for name in self._collections:
            self._owner.weight += (_size(getattr(message, name)) or 0) // ELEMENTS_PER_WEIGHT
        self._add(packet)
        return packet

    def _add(self, packet: Packet) -> None:
        self.packets[packet.message] = packet
        for names, index in self._indexes.items():
            index.setdefault(self._key_of(names, packet.message), []).append(packet)

    def _add_index(self, names: tuple[str, ...]) -> None:
        index = self._indexes[names] = {}
        for packet in self.packets.values():
            index.setdefault(self._key_of(names, packet.message), []).append(packet)
        if self._has_archived:
            for number, batch in self._owner.archive.find(id(self), None):
                self._owner.archive.add_hashes(id(self), number, self._index_hashes([names], batch))

    def _index_hashes(self, indexes: Iterable[tuple[str, ...]], batch: Sequence[_Record]) -> list[int]:
        return [hash((names, self._key_of(names, record[0]))) for names in indexes for record in batch]

    def _key_of(self, names: tuple[str, ...], message: Any) -> tuple[Any, ...]:
        return self._key([(name, getattr(message, name)) for name in names])

    def _key(self, fields: Iterable[tuple[str, Any]]) -> tuple[Any, ...]:
        # Collections are indexed by size, since a log may record nothing else.
        return tuple([_size(value) if name in self._collections else value for name, value in fields])


def _size(value: Size | Sized | None) -> int | None:
    if isinstance(value, Size):
        return value.members
    return None if value is None else len(value)


class MessageIndex:
    """The channels between all processes. A sweep is due when `weight` is not negative.

    The `faulty` processes count as having sent every well-typed message.
    """

    def __init__(self, signatures: Mapping[Ref[Any], ProcessSignature], faulty: frozenset[Ref[Any]]) -> None:
        self.faulty = faulty
        self.serials = count()
        self.weight = -SWEEP_WEIGHT
        self._signatures = signatures
        self._channels: dict[tuple[Ref[Any], Ref[Any], type], Channel] = {}
        self._resident: set[type] = set()
        self._archive: Archive | None = None

    @property
    def archive(self) -> Archive:
        """The archive, which is created on first use."""
        if self._archive is None:
            from .archive import Archive  # Short logs need no SQLite.

            self._archive = Archive()
        return self._archive

    def intern(self, source: Ref[Any], target: Ref[Any], message: Any) -> Packet:
        """Return the unique packet for a message. Raises `ModelError` if the target has no handler for it."""
        return self._channel(source, target, type(message)).intern(message)

    def find(self, event: Receives, archived: bool = True) -> list[Packet]:
        """Return the packets that an event may refer to."""
        channel = self._channel(event.source, event.who, event.message)
        if event.source not in self.faulty:
            return channel.find(event.fields, archived)
        known = {name: freeze_value(value) for name, value in event.fields.items() if type(value) is not Size}
        messages = self._signatures[event.who].complete_message(event.message, known)
        typed = filter(unbounded(channel.handler.message).contains, messages)
        packets = map(channel.intern, typed if channel.handler.accepts(event.source) else ())
        return [packet for packet in packets if packet.has_fields(event.fields)]

    def channels_of(self, kind: type, target: Ref[Any] | None, is_scanned: bool) -> list[Channel]:
        """Return the channels of exactly this class, to one target or to all. Scanned ones stay wholly in memory."""
        channels = [
            matching for (_, to, cls), matching in self._channels.items() if cls is kind and target in (None, to)
        ]
        if is_scanned:
            self._resident.add(kind)
            for channel in channels:
                channel.recall_all()
        return channels

    def incoming(self, target: Ref[Any]) -> list[Channel]:
        """Return the channels that lead to a process."""
        return [channel for (_, to, _), channel in self._channels.items() if to is target]

    def all_of(self, kind: type) -> Iterator[Packet]:
        """Yield every packet of a message class and its subclasses. They stay in memory from now on."""
        self._resident.add(kind)
        for (_, _, cls), channel in self._channels.items():
            if issubclass(cls, kind):
                channel.recall_all()
                yield from channel.packets.values()

    def settle(self, was_sent: Callable[[Packet], bool], revisable: Iterable[Packet]) -> int:
        """Settle the packets that were sent for good, and return the lowest serial number that is still in use.

        `revisable` has the packets that the retained steps may send.
        """
        packets = [packet for channel in self._channels.values() for packet in channel.packets.values()]
        for packet in packets:
            packet.is_settled = was_sent(packet)
        lowest = min((packet.serial for packet in revisable if not packet.is_settled), default=next(self.serials))
        for packet in packets:
            if packet.serial < lowest and not packet.is_settled:
                packet.serial = next(self.serials)
        return lowest

    def sweep(self) -> None:
        """Archive old packets. Call `settle` first."""
        for (_, _, cls), channel in self._channels.items():
            if not issubclass(cls, tuple(self._resident)):
                channel.sweep()
        # The more packets stay, the later the next sweep, so that sweeping takes linear time.
        self.weight = -max(SWEEP_WEIGHT, sum(len(channel.packets) for channel in self._channels.values()) // 2)

    def close(self) -> None:
        """Delete the archive."""
        if self._archive is not None:
            self._archive.close()

    def _channel(self, source: Ref[Any], target: Ref[Any], message: type) -> Channel:
        channel = self._channels.get((source, target, message))
        if channel is None:
            handler = self._signatures[target].handler(message)
            channel = self._channels[source, target, message] = Channel(source, target, handler, self)
        return channel
