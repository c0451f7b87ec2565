"""A view of a global state that records which parts a property reads."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterator, Sequence
from functools import cache, partial
from itertools import count, islice
from typing import Any, NamedTuple

from ..checker.semantics import Domain, View
from ..checker.semantics.domains import NamedDomain
from ..checker.semantics.hidden_fields import watch_fields
from ..checker.semantics.mutable import Converter
from ..checker.semantics.shape import Shape
from ..checker.semantics.state import Locals
from ..models.language import Process, Ref
from ..models.language.fields import FieldDeclaration
from ..models.language.protocol import Sent
from .budget import FREE_SIZE, OverBudget, size_of
from .global_state import GlobalState
from .messages import MessageIndex, Packet
from .network import LogNetwork
from .unbounded import widen

MAX_DOMAIN = 100_000

DROPPED: Any = object()
"""The value of a history variable that has become too expensive to maintain."""

_UNSEEN = object()


class Query(NamedTuple):
    """A value that an evaluation computed from a state, and a function that returns its current value.

    `is_history` marks messages, which `Begins` cannot set.
    """

    get: Callable[[], Any]
    value: Any
    is_history: bool


class _LazyField:
    """A non-data descriptor: the first read is recorded, and later ones hit the instance dictionary at full speed."""

    __slots__ = ("_bit", "_converter", "_index", "_place", "_row", "_size", "_value", "_view")

    def __init__(self, view: TrackingView, owner: object, field: NamedDomain, row: int, index: int, bit: int) -> None:
        self._view = view
        self._place = vars(owner), field.name
        # A history method may change the protocol's maps in place, and must not change the state with them.
        converter = Converter([field], maps=not isinstance(owner, Process))
        self._converter = converter if converter.is_needed else None
        self._row = row
        self._index = index
        self._bit = bit
        self._value: object = None
        self._size = 0

    def __get__(self, instance: object, owner: type) -> Any:
        if instance is None:
            return self
        view = self._view
        value = view.rows[self._row][self._index]
        if value is not self._value:
            self._value, self._size = value, size_of(value)
        if self._size > FREE_SIZE:
            view.admit(self._size)
        view.fields_read |= self._bit
        if value is DROPPED:
            raise OverBudget
        if self._converter:
            (value,) = self._converter.thaw((value,))
        attributes, name = place = self._place
        attributes[name] = value
        view.loaded.append(place)
        return value


class _Watcher:
    """The reads of an object's fields through `vars`, which would go round its `_LazyField`s."""

    def __init__(self, owner: object, fields: Sequence[NamedDomain]) -> None:
        self._owner = owner
        self._names = [field.name for field in fields]

    def read_declared(self, declaration: FieldDeclaration) -> object:
        return declaration  # only `super()` gets past a `_LazyField`

    def read_named(self, name: str) -> object:
        if name not in self._names:
            raise KeyError(name)
        return getattr(self._owner, name)

    def read_all(self) -> None:
        for name in self._names:
            getattr(self._owner, name)


class TrackingView(View):
    """Protocol and process objects that load their fields from a state on demand.

    Sets of fields are bit sets, in which this view has the bits from `first_bit` to before `end_bit`.

    Attributes:
        rows: The fields of each process, and then those of the protocol.
        shared_fields: The protocol's fields.
        fields_read: The fields read since the last reset.
        queries: The other parts of the state that were read since then.
        largest: The size of the largest collection among them.
        saw_part_of_network: Whether they lack messages that a live run has dropped.
    """

    state: GlobalState

    def __init__(self, shape: Shape, network: LogNetwork, messages: MessageIndex, first_bit: int = 0) -> None:
        super().__init__(shape, lambda state: frozenset(), lambda state: frozenset())
        for process in self.processes:
            process._seat.is_faulty = partial(messages.faulty.__contains__, process.id)
            process._seat.is_down = partial(self._read_down, process.id)
        self.loaded: list[tuple[dict[str, Any], str]] = []
        self.queries: list[Query] = []
        self.fields_read = self.largest = 0
        self.allows_large = True
        self.saw_part_of_network = False
        self._network = network
        self._messages = messages
        self._packets: dict[Hashable, tuple[set[Packet], frozenset[Any]]] = {}
        self._resolve = cache(shape.resolver.domain)
        owners = [*self.processes, self.protocol]
        declared = [*(shape.shapes[process.id.cluster].fields for process in self.processes), shape.fields]
        bits = count(first_bit)
        self._bits = [[1 << next(bits) for _ in fields] for fields in declared]
        self.end_bit, self.shared_fields = next(bits), sum(self._bits[-1])
        self.rows: tuple[Locals, ...] = tuple((_UNSEEN,) * len(fields) for fields in declared)
        for row, (owner, fields) in enumerate(zip(owners, declared, strict=True)):
            watch_fields(owner, vars(owner), _Watcher(owner, fields))
            lazy = {f.name: _LazyField(self, owner, f, row, i, self._bits[row][i]) for i, f in enumerate(fields)}
            _override(owner, lazy | ({"id": owner.id} if isinstance(owner, Process) else {}))
        vars(self.protocol).update(sent=self._read_sent, under_way=self._read_in_flight, domain=self._read_domain)

    def show(self, state: GlobalState) -> int:
        """Switch to a state, and return the fields that changed."""
        earlier, changed = self.rows, 0
        self.state = state
        self.rows = rows = (*state.processes, state.shared)
        for row, fields in enumerate(rows):
            if fields is not earlier[row]:
                for bit, old, new in zip(self._bits[row], earlier[row], fields, strict=True):
                    # Tuples of different lengths are still compared item by item.
                    if old is not new and ((type(old) is tuple is type(new) and len(old) != len(new)) or old != new):
                        changed |= bit
        return changed

    def admit(self, size: int) -> None:
        """Account for reading a collection. Raises `OverBudget` if it is too large."""
        if size > FREE_SIZE:
            if not self.allows_large:
                raise OverBudget
            if size > self.largest:
                self.largest = size

    @property
    def has_read_history(self) -> bool:
        """Whether the protocol's fields or the messages were read since the last reset."""
        return bool(self.fields_read & self.shared_fields) or any(query.is_history for query in self.queries)

    def reset(self) -> None:
        """Unload all fields, and forget what was read."""
        for attributes, name in self.loaded:
            dict.pop(attributes, name, None)
        self.loaded.clear()
        self.queries.clear()
        self.fields_read = self.largest = 0
        self.saw_part_of_network = False

    def take_shared(self) -> dict[int, Any]:
        """Unload the protocol's fields that a method has read or assigned, and return their values by position."""
        attributes = vars(self.protocol)
        taken = {}
        for position, field in enumerate(self._shape.fields):
            value = dict.pop(attributes, field.name, _UNSEEN)
            if value is not _UNSEEN:
                taken[position] = value
        return taken

    def _query(self, get: Callable[[], Any], is_history: bool = False) -> Any:
        """Return a part of the state and record the dependency. Raises `OverBudget` if it is unavailable."""
        value = get()
        self.admit(size_of(value))
        self.queries.append(Query(get, value, is_history))
        if value is DROPPED:
            raise OverBudget
        return value

    def _typed_values(self) -> Iterator[tuple[Domain, Any]]:
        """Yield every field value and message in flight, with its declared domain."""
        shape, state = self._shape, self.state
        if DROPPED in state.shared:
            raise OverBudget
        yield from zip((field.domain for field in shape.fields), state.shared, strict=True)
        for who, values in zip(shape.refs, state.processes, strict=True):
            yield from zip((field.domain for field in shape.shapes[who.cluster].fields), values, strict=True)
        self.saw_part_of_network |= bool(self._network.forgotten)
        for packet in self._network.in_flight(state.network, object):
            yield packet.handler.message, packet.message

    def _read_down(self, who: Ref[Any]) -> bool:
        return bool(self._query(lambda: who in self.state.down))

    def _read_sent(self, kind: type, *, correct_only: bool = False) -> frozenset[Any]:
        return self._read_packets(kind, lambda: list(filter(self.state.network.was_sent, self._messages.all_of(kind))))

    def _read_in_flight(self, kind: type, *, skip: int = 0, correct_only: bool = False) -> frozenset[Any]:
        def get() -> tuple[Packet, ...]:
            if not skip:
                return self._network.in_flight(self.state.network, kind)
            queues = ([packet for batch in queue for packet in batch] for queue in self.state.network.pending.values())
            return tuple(packet for queue in queues for packet in queue[skip:] if isinstance(packet.message, kind))

        self.saw_part_of_network |= any(issubclass(cls, kind) for cls in self._network.forgotten)
        return self._read_packets((kind, skip), get)

    def _read_packets(self, query: Hashable, get: Callable[[], Any]) -> frozenset[Any]:
        """Return packets as `Sent` values. Hashing messages is slow, so this updates the previous result."""
        packets = set(self._query(get, is_history=True))
        earlier, sent = self._packets.get(query, (set(), frozenset()))
        if packets != earlier:
            sent = sent.difference(map(self._as_sent, earlier - packets)).union(map(self._as_sent, packets - earlier))
            self._packets[query] = packets, sent
        return sent

    def _as_sent(self, packet: Packet) -> Sent[Any]:
        return Sent(packet.source, packet.target, self._shape.message_converter.thaw_hashable(packet.message))

    def _read_domain(self, of: Any) -> tuple[Any, ...]:
        """Enumerate a type, including the values by which the log has exceeded the model's bounds."""
        if isinstance(of, type) and issubclass(of, Process):
            return self._shape.members(of)

        def get() -> Any:
            try:
                return widen(self._resolve(of), self._typed_values)
            except OverBudget:
                return DROPPED

        domain = self._query(get)
        values = tuple(islice(domain.values(), MAX_DOMAIN + 1))
        if len(values) > MAX_DOMAIN:
            raise OverflowError(f"a domain has more than {MAX_DOMAIN:,} values")
        self.admit(len(values))
        return values


def _override(instance: object, attributes: dict[str, Any]) -> None:
    subclass = type(type(instance).__name__, (type(instance),), {"__module__": type(instance).__module__})
    # Set afterwards, because the language validates class bodies.
    for name, attribute in attributes.items():
        setattr(subclass, name, attribute)
    instance.__class__ = subclass
