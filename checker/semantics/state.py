"""The immutable global state."""

from __future__ import annotations

from typing import Any, NamedTuple, cast

from ...models.language import Map, Ref
from ...models.language.records import is_frozen_dataclass, record_fields
from .domains import SparseMap, present_entries

Locals = tuple[Any, ...]
"""The fields of one process, in the order of their declaration."""


class Envelope(NamedTuple):
    """A message with its sender and receiver."""

    source: Ref[Any]
    target: Ref[Any]
    message: Any


class State(NamedTuple):
    """A global state, compared by value.

    `shared` holds the protocol's fields and `processes` the fields of each process, in cluster order. `network` is the
    network's state, whose form depends on its kind. `faults` holds each fault's remaining budget and current effect.
    `sent` holds every envelope sent so far, if the model calls `sent`.
    """

    shared: Locals
    processes: tuple[Locals, ...]
    network: Any
    faults: tuple[Any, ...]
    sent: frozenset[Envelope]

    def with_shared(self, shared: Locals) -> State:
        """Return the state with other protocol fields. Searches do this too often for `_replace`."""
        return State(shared, self.processes, self.network, self.faults, self.sent)

    def with_network(self, network: Any) -> State:
        """Return the state with another network."""
        return State(self.shared, self.processes, network, self.faults, self.sent)


def pad_maps(value: Any, blank: Any) -> Any:
    """Give a map over a raised range the entries that `blank`, the field's default, has for its new keys."""
    if not (isinstance(value, Map) and isinstance(blank, Map)):
        return value
    if isinstance(blank, SparseMap):
        new = {key: item for key, item in blank.present.items() if key not in value}
        kept = {key: pad_maps(item, blank.present.get(key)) for key, item in present_entries(value).items()}
        return SparseMap(blank.index, new | kept)
    return Map({**blank, **{key: pad_maps(item, blank.get(key)) for key, item in value.items()}})


def share_unchanged(before: Locals, after: Locals) -> Locals:
    """Replace each copy of a collection that a step has left alone by the original, which needs no check."""
    pairs = zip(before, after, strict=True)
    return tuple([old if isinstance(new, Map | frozenset) and new == old else new for old, new in pairs])


def freeze_value[T](value: T) -> T:
    """Replace mutable sets in a value by frozensets. A hashable value is returned unchanged."""
    try:
        hash(value)
    except TypeError:
        return cast(T, _freeze_recursively(value))
    return value


def snapshot_value[T](value: T) -> T:
    """Return a frozen copy. Unlike `freeze_value` it copies each `Map`, which a running method may change in place."""
    return cast(T, _freeze_recursively(value))


def _freeze_recursively(value: Any) -> Any:
    match value:
        case set() | frozenset():
            return frozenset(map(_freeze_recursively, value))
        case SparseMap():
            return SparseMap(value.index, {key: _freeze_recursively(item) for key, item in value.present.items()})
        case Map():
            return Map({key: _freeze_recursively(item) for key, item in value.items()})
        case tuple():
            items = tuple(map(_freeze_recursively, value))
            return type(value)(*items) if hasattr(value, "_fields") else items
    if is_frozen_dataclass(type(value)):
        return type(value)(*(_freeze_recursively(getattr(value, name)) for name in record_fields(type(value))))
    return value
