"""The semantics of each kind of network.

Network states are immutable and canonical: equal contents give equal values.
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from bisect import insort
from collections.abc import Callable, Collection, Container, Iterator, Sequence
from dataclasses import dataclass
from typing import Any, Protocol

from ...models.language import Bag, Fifo, MessageSet, ModelError, Ref
from ...models.language.domains import Bound
from ...models.language.networks import Network
from .state import Envelope

Key = Callable[[Envelope], Any]


@dataclass(frozen=True)
class StandIn(MessageSet):
    """A `MessageSet` that a search explores in place of a `Bag` or a `Fifo`, and in which `disconnect` drops nothing.

    A delivery removes a message of the `consumed` classes, which are given by name. Equal messages merge, as in any
    set. Unless the protocol's own network `merges` them too, a search must not rely on that for those classes.
    """

    consumed: frozenset[str] = frozenset()
    merges: bool = False

    def __repr__(self) -> str:
        # Caches of generated code know a network by this text, and that code is the same for every set.
        return "MessageSet()"


class NetworkFull(Exception):
    """A send would exceed the network capacity set by the parameter `bound`."""

    def __init__(self, bound: str) -> None:
        super().__init__(bound)
        self.bound = bound


class NetworkSemantics(ABC):
    """The semantics of a network. `held` is always the network's component of the state."""

    @abstractmethod
    def empty(self) -> Any:
        """Return the state with no messages in flight."""

    @abstractmethod
    def send(self, held: Any, envelopes: Sequence[Envelope]) -> Any:
        """Return the state after sending `envelopes` in order. Raise `NetworkFull` if they exceed the capacity."""

    @abstractmethod
    def deliverable(self, held: Any) -> tuple[Envelope, ...]:
        """Return the messages that can be received next, in a fixed order."""

    @abstractmethod
    def received(self, held: Any, envelope: Envelope) -> Any:
        """Return the state after delivering a message."""

    @abstractmethod
    def contents(self, held: Any) -> Iterator[Envelope]:
        """Yield every message in flight, once per copy."""

    def is_consumed(self, envelope: Envelope) -> bool:
        """Return whether the network is a `StandIn` that removes this message when it is received."""
        return False

    def kept(self, held: Any) -> Any | None:
        """Return the state after a duplicating delivery, or None if no duplicate is allowed."""
        return None

    def losses(self, held: Any) -> Iterator[tuple[Envelope, Any]]:
        """Yield each possible loss as the first dropped message and the resulting state."""
        yield from ()

    def disconnected(self, held: Any, process: Ref[Any], peers: Collection[Ref[Any]]) -> Any:
        """Drop the messages between `process` and `peers`. Raise `ModelError` if the network has no connections."""
        raise ModelError(
            "no-connections",
            f"{process} disconnects, and this network has no connections",
            instead="use Fifo(), whose queues are the two directions of a connection",
        )

    @abstractmethod
    def renamed(self, held: Any, rename: Callable[[Envelope], Envelope]) -> Any:
        """Apply a permutation to every envelope."""


def _merge(held: tuple[Envelope, ...], new: Sequence[Envelope], key: Key) -> tuple[Envelope, ...]:
    """Add envelopes to sorted ones. Looking up a key hashes the message, so this looks up few."""
    if len(new) * 4 > len(held):
        return tuple(sorted((*held, *new), key=key))
    merged = list(held)
    for envelope in new:
        insort(merged, envelope, key=key)
    return tuple(merged)


class MessageSetSemantics(NetworkSemantics):
    """The semantics of `MessageSet`. The state is a sorted tuple of distinct envelopes."""

    def __init__(self, key: Key, consumed: Container[str] = ()) -> None:
        self._key = key
        self._consumed = consumed

    def empty(self) -> Any:
        return ()

    def send(self, held: Any, envelopes: Sequence[Envelope]) -> Any:
        new = [envelope for envelope in set(envelopes) if envelope not in held]
        return _merge(held, new, self._key) if new else held

    def deliverable(self, held: Any) -> tuple[Envelope, ...]:
        return tuple(held)

    def received(self, held: Any, envelope: Envelope) -> Any:
        if self.is_consumed(envelope):
            return tuple(other for other in held if other != envelope)
        return held

    def is_consumed(self, envelope: Envelope) -> bool:
        return type(envelope.message).__name__ in self._consumed

    def contents(self, held: Any) -> Iterator[Envelope]:
        yield from held

    def renamed(self, held: Any, rename: Callable[[Envelope], Envelope]) -> Any:
        return tuple(sorted(map(rename, held), key=self._key))


class BagSemantics(NetworkSemantics):
    """The semantics of `Bag`. The state is the remaining duplicate budget and a sorted tuple of envelopes."""

    def __init__(
        self, key: Key, duplicates: int, copies: int | None, capacity: tuple[int, str] | None, loses: bool
    ) -> None:
        self._key = key
        self._duplicates = duplicates
        self._copies = copies
        self._capacity = capacity
        self._loses = loses

    def empty(self) -> Any:
        return (self._duplicates, ())

    def send(self, held: Any, envelopes: Sequence[Envelope]) -> Any:
        left, items = held
        new: list[Envelope] = []
        for envelope in envelopes:
            if self._copies is None or items.count(envelope) + new.count(envelope) < self._copies:
                new.append(envelope)
        if self._capacity and new and len(items) + len(new) > self._capacity[0]:
            raise NetworkFull(self._capacity[1])
        return (left, _merge(items, new, self._key)) if new else held

    def deliverable(self, held: Any) -> tuple[Envelope, ...]:
        return tuple(dict.fromkeys(held[1]))

    def received(self, held: Any, envelope: Envelope) -> Any:
        left, items = held
        at = items.index(envelope)
        return (left, items[:at] + items[at + 1 :])

    def contents(self, held: Any) -> Iterator[Envelope]:
        yield from held[1]

    def kept(self, held: Any) -> Any | None:
        left, items = held
        return (left - 1, items) if left else None

    def losses(self, held: Any) -> Iterator[tuple[Envelope, Any]]:
        if self._loses:
            for envelope in self.deliverable(held):
                yield envelope, self.received(held, envelope)

    def renamed(self, held: Any, rename: Callable[[Envelope], Envelope]) -> Any:
        left, items = held
        return (left, tuple(sorted(map(rename, items), key=self._key)))


class FifoSemantics(NetworkSemantics):
    """The semantics of `Fifo`. The state is a sorted tuple of non-empty queues, each with its oldest envelope first."""

    def __init__(self, key: Key, capacity: tuple[int, str] | None, loses: bool) -> None:
        self._key = key
        self._capacity = capacity
        self._loses = loses

    def empty(self) -> Any:
        return ()

    def _pack(self, queues: dict[Any, tuple[Envelope, ...]]) -> Any:
        # An envelope's key starts with its sender and receiver, so sorting by head sorts by channel.
        return tuple(sorted(filter(None, queues.values()), key=lambda queue: self._key(queue[0])))

    @staticmethod
    def behind(held: Any, skip: int) -> Any:
        """Return the state without the first `skip` messages of each queue."""
        return tuple(queue[skip:] for queue in held if len(queue) > skip)

    def _queues(self, held: Any) -> dict[Any, tuple[Envelope, ...]]:
        return {(queue[0].source, queue[0].target): queue for queue in held}

    def send(self, held: Any, envelopes: Sequence[Envelope]) -> Any:
        if not envelopes:
            return held
        queues = self._queues(held)
        for envelope in envelopes:
            ends = (envelope.source, envelope.target)
            queues[ends] = (*queues.get(ends, ()), envelope)
            if self._capacity and len(queues[ends]) > self._capacity[0]:
                raise NetworkFull(self._capacity[1])
        return self._pack(queues)

    def deliverable(self, held: Any) -> tuple[Envelope, ...]:
        return tuple(queue[0] for queue in held)

    def received(self, held: Any, envelope: Envelope) -> Any:
        queues = self._queues(held)
        ends = (envelope.source, envelope.target)
        queues[ends] = queues[ends][1:]
        return self._pack(queues)

    def contents(self, held: Any) -> Iterator[Envelope]:
        for queue in held:
            yield from queue

    def losses(self, held: Any) -> Iterator[tuple[Envelope, Any]]:
        if not self._loses:
            return
        for queue in held:
            for keep in range(len(queue) - 1, -1, -1):
                ends = (queue[0].source, queue[0].target)
                yield queue[keep], self._pack({**self._queues(held), ends: queue[:keep]})

    def disconnected(self, held: Any, process: Ref[Any], peers: Collection[Ref[Any]]) -> Any:
        broken = {frozenset((process, peer)) for peer in peers}
        return tuple(queue for queue in held if frozenset((queue[0].source, queue[0].target)) not in broken)

    def renamed(self, held: Any, rename: Callable[[Envelope], Envelope]) -> Any:
        queues = [tuple(map(rename, queue)) for queue in held]
        return tuple(sorted(queues, key=lambda queue: self._key(queue[0])))


class ConnectionSemantics(FifoSemantics):
    """A `Fifo` between external nodes, in which the messages in `resets` are notices of a broken connection.

    A notice takes no room. It empties both directions, but keeps its own if the same step has just sent on it. Until
    the notice arrives, its receiver still writes to the broken connection, so those messages are lost.
    """

    def __init__(self, key: Key, capacity: tuple[int, str] | None, loses: bool, resets: Container[Any]) -> None:
        super().__init__(key, capacity, loses)
        self._resets = resets

    def send(self, held: Any, envelopes: Sequence[Envelope]) -> Any:
        if not envelopes:
            return held
        queues, added = self._queues(held), dict[Any, list[Envelope]]()
        for envelope in envelopes:
            ends, back = envelope[:2], (envelope.target, envelope.source)
            if envelope.message in self._resets:
                queues.pop(back, None)
                if ends not in added:
                    queues.pop(ends, None)
            elif back in queues and any(queued.message in self._resets for queued in queues[back]):
                continue
            added.setdefault(ends, []).append(envelope)
        for ends, new in added.items():
            queue = queues[ends] = (*queues.get(ends, ()), *new)
            if (
                self._capacity
                and len([queued for queued in queue if queued.message not in self._resets]) > self._capacity[0]
            ):
                raise NetworkFull(self._capacity[1])
        return self._pack(queues)


class BoundEvaluator(Protocol):
    """A function that returns the value of a bound, which must be at least `least`, and its parameter."""

    def __call__(self, bound: Bound, least: int = 0) -> tuple[int, str | None]: ...


def build_network_semantics(
    network: Network, key: Key, count: BoundEvaluator, resets: Container[Any] | None = None
) -> NetworkSemantics:
    """Build a network's semantics, evaluating its bounds with `count`. Only external nodes have `resets`."""

    def capacity(declared: Any) -> tuple[int, str] | None:
        if declared is None:
            return None
        value, name = count(declared)
        return value, name or "capacity"

    match network:
        case StandIn(consumed):
            return MessageSetSemantics(key, consumed)
        case MessageSet():
            return MessageSetSemantics(key)
        case Bag(duplicates, loses, copies, limit):
            most = None if copies is None else count(copies, 1)[0]
            return BagSemantics(key, count(duplicates)[0], most, capacity(limit), loses)
        case Fifo(loses, limit):
            if resets is not None:
                return ConnectionSemantics(key, capacity(limit), loses, resets)
            return FifoSemantics(key, capacity(limit), loses)
