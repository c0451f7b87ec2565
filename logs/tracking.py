"""A view of a global state that records which parts a property reads."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import cache
from itertools import islice
from typing import Any, NamedTuple

from ..models.language import Process
from ..models.language.protocol import Sent
from ..models.semantics import Domain, View
from ..models.semantics.shape import Shape
from .budget import FREE_SIZE, OverBudget, size_of
from .global_state import GlobalState
from .messages import MessageIndex, Packet
from .network import LogNetwork
from .unbounded import widen

MAX_DOMAIN = 100_000

DROPPED: Any = object()
"""The value of a history variable that has become too expensive to maintain."""


class Dependency(NamedTuple):
    """A value that an evaluation read, and a function that returns its current value.

    `is_history` marks protocol fields and messages, which `Begins` cannot set.
    """

    get: Callable[[], Any]
    value: Any
    is_history: bool


class _LazyField:
    """A non-data descriptor: the first read is recorded, and later ones hit the instance dictionary at full speed."""

    def __init__(self, view: TrackingView, name: str, get: Callable[[], Any], is_history: bool) -> None:
        self._view = view
        self._name = name
        self._get = get
        self._is_history = is_history

    def __get__(self, instance: object, owner: type) -> Any:
        if instance is None:
            return self
        attributes = vars(instance)
        value = attributes[self._name] = self._view.read(self._get, self._is_history)
        self._view.loaded.append((attributes, self._name))
        return value


class TrackingView(View):
    """Protocol and process objects that load their fields from `state` on demand.

    `largest` is the size of the largest collection read since the last reset.
    """

    state: GlobalState
    allows_large = True
    largest = 0

    def __init__(self, shape: Shape, network: LogNetwork, messages: MessageIndex) -> None:
        super().__init__(shape, lambda state: frozenset(), lambda state: frozenset())
        self.loaded: list[tuple[dict[str, Any], str]] = []
        self._dependencies: list[Dependency] = []
        self._network = network
        self._messages = messages
        self._resolve = cache(shape.resolver.domain)
        for number, process in enumerate(self.processes):
            fields = shape.shapes[process.id.cluster].fields
            _override(process, {f.name: self._process_field(f.name, number, i) for i, f in enumerate(fields)})
        _override(self.protocol, {f.name: self._shared_field(f.name, i) for i, f in enumerate(shape.fields)})
        vars(self.protocol).update(sent=self._read_sent, under_way=self._read_in_flight, domain=self._read_domain)

    def read(self, get: Callable[[], Any], is_history: bool = False) -> Any:
        """Return a part of the state and record the dependency. Raises `OverBudget` if it is unavailable."""
        value = get()
        if type(value) is not int:
            self._admit(size_of(value))
        self._dependencies.append(Dependency(get, value, is_history))
        if value is DROPPED:
            raise OverBudget
        return value

    def _admit(self, size: int) -> None:
        if size > FREE_SIZE:
            if not self.allows_large:
                raise OverBudget
            self.largest = max(self.largest, size)

    def reset(self) -> list[Dependency]:
        """Unload all fields, and return the dependencies recorded since the last reset."""
        for attributes, name in self.loaded:
            attributes.pop(name, None)
        dependencies = self._dependencies
        self.loaded, self._dependencies, self.largest = [], [], 0
        return dependencies

    def _typed_values(self) -> Iterator[tuple[Domain, Any]]:
        """Yield every field value and message in flight, with its declared domain."""
        shape, state = self._shape, self.state
        if DROPPED in state.shared:
            raise OverBudget
        yield from zip((field.domain for field in shape.fields), state.shared, strict=True)
        for who, values in zip(shape.refs, state.processes, strict=True):
            yield from zip((field.domain for field in shape.shapes[who.cluster].fields), values, strict=True)
        for packet in self._network.in_flight(state.network, object):
            yield packet.handler.message, packet.message

    def _process_field(self, name: str, number: int, index: int) -> _LazyField:
        return _LazyField(self, name, lambda: self.state.processes[number][index], is_history=False)

    def _shared_field(self, name: str, index: int) -> _LazyField:
        return _LazyField(self, name, lambda: self.state.shared[index], is_history=True)

    def _read_sent(self, kind: type) -> frozenset[Any]:
        def get() -> list[Packet]:
            classes = (packets for cls, packets in self._messages.by_class.items() if issubclass(cls, kind))
            return [packet for packets in classes for packet in packets if self.state.network.was_sent(packet)]

        return self._read_packets(get)

    def _read_in_flight(self, kind: type, *, skip: int = 0) -> frozenset[Any]:
        def get() -> tuple[Packet, ...]:
            if not skip:
                return self._network.in_flight(self.state.network, kind)
            queues = ([packet for batch in queue for packet in batch] for queue in self.state.network.pending.values())
            return tuple(packet for queue in queues for packet in queue[skip:] if isinstance(packet.message, kind))

        return self._read_packets(get)

    def _read_packets(self, get: Callable[[], Any]) -> frozenset[Any]:
        return frozenset([Sent(p.source, p.target, p.message) for p in self.read(get, is_history=True)])

    def _read_domain(self, of: Any) -> tuple[Any, ...]:
        """Enumerate a type, including the values by which the log has exceeded the model's bounds."""
        if isinstance(of, type) and issubclass(of, Process):
            return self._shape.members(of)

        def get() -> Any:
            try:
                return widen(self._resolve(of), self._typed_values)
            except OverBudget:
                return DROPPED

        domain = self.read(get)
        values = tuple(islice(domain.values(), MAX_DOMAIN + 1))
        if len(values) > MAX_DOMAIN:
            raise OverflowError(f"a domain has more than {MAX_DOMAIN:,} values")
        self._admit(len(values))
        return values


def _override(instance: object, attributes: dict[str, _LazyField]) -> None:
    subclass = type(type(instance).__name__, (type(instance),), {"__module__": type(instance).__module__})
    # Set afterwards, because the language validates class bodies.
    for name, attribute in attributes.items():
        setattr(subclass, name, attribute)
    instance.__class__ = subclass
