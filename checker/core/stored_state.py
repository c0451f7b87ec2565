"""States as a search stores them, for a caller that has no time to decode each one."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Hashable, Iterable, Sequence
from functools import cached_property
from typing import Any, NamedTuple

from ...models.language.fields import StorageClass
from ..semantics import Envelope, State, System


class FieldPosition(NamedTuple):
    """The place of a field in a state. `process` is None for a shared field."""

    process: int | None
    position: int

    def read(self, state: State) -> Any:
        """Return the value of the field."""
        values = state.shared if self.process is None else state.processes[self.process]
        return values[self.position]


class StateReader(ABC):
    """The parts of one search's states that matter once faults stop. Equal keys stand for equal parts."""

    is_listing = False
    """Whether its states come from `Options.listing`, and so lack their messages and are not in breadth-first order."""

    @abstractmethod
    def decode(self, stored: Any) -> State:
        """Return the whole state."""

    @abstractmethod
    def parts(self, stored: Any) -> Sequence[Hashable]:
        """Return a key for each process, and one for the shared fields that are no ghosts and the absent processes."""

    @abstractmethod
    def packets(self, stored: Any) -> Sequence[Hashable]:
        """Return keys that together stand for the messages in flight, in the order of each channel."""

    @abstractmethod
    def messages(self, packet: Any) -> Iterable[Envelope]:
        """Return the messages of a packet."""

    def identify(self, stored: Any, *, with_messages: bool) -> Hashable:
        """Return one key for all parts."""
        if with_messages:
            return *self.parts(stored), *self.packets(stored)
        return tuple(self.parts(stored))


class StoredState(NamedTuple):
    """A state in the form that its `reader` understands."""

    reader: StateReader
    stored: Any

    def decode(self) -> State:
        """Return the whole state."""
        return self.reader.decode(self.stored)


class PlainReader(StateReader):
    """The reader of states that are Python values."""

    def __init__(self, system: System) -> None:
        self._system = system

    @cached_property
    def _real_fields(self) -> list[int]:
        return list_real_shared_fields(self._system)

    def decode(self, stored: State) -> State:
        return stored

    def parts(self, stored: State) -> Sequence[Hashable]:
        system = self._system
        down = [system.is_down(stored, ref) for ref in system.refs]
        shared = [stored.shared[position] for position in self._real_fields]
        return *stored.processes, (*shared, *down, system.faulty(stored))

    def packets(self, stored: State) -> Sequence[Hashable]:
        return tuple(self._system.network_semantics.contents(stored.network))

    def messages(self, packet: Envelope) -> Iterable[Envelope]:
        return (packet,)


def list_real_shared_fields(system: System) -> list[int]:
    """Return the positions of the protocol's fields that are no ghosts."""
    declared = type(system.protocol)._declared
    ghosts = {name for name, field in declared.items() if field.keeping is StorageClass.GHOST}
    return [position for position, field in enumerate(system.shape.fields) if field.name not in ghosts]
