"""The messages in flight during a walk, and the choice of the next one."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Sequence
from typing import Any

from ...semantics import Kind
from .steering import Style
from .tables import Tables

NOTHING = -1


class Pool(ABC):
    """A network that changes in place. `snapshot` returns a value from which another pool can start."""

    @abstractmethod
    def restyle(self, style: Style) -> None:
        """Follow another style from now on."""

    @abstractmethod
    def pick(self) -> int:
        """Return an event of the network, or `NOTHING`."""

    @abstractmethod
    def put_back(self, event: int) -> None:
        """Keep the message of an event that is not taken now."""

    @abstractmethod
    def prepare(self, event: int, sent: Sequence[int]) -> bool:
        """Return whether the network has room for the messages of a step."""

    @abstractmethod
    def commit(self, sent: Sequence[int]) -> None:
        """Take the step that was prepared."""

    @abstractmethod
    def snapshot(self) -> Any:
        """Return the contents."""


class SetPool(Pool):
    """A `MessageSet`, with the messages not yet tried in order of sending, and the others apart."""

    def __init__(self, tables: Tables, random: Callable[[], float], snapshot: Any) -> None:
        self._channels = tables.channels
        self._random = random
        self._ready: list[int] = []
        self._waiting: list[int] = list(snapshot[0])
        self._old: list[int] = list(snapshot[1])

    def restyle(self, style: Style) -> None:
        self._style = style
        pending, self._ready, self._waiting = self._waiting + self._ready, [], []
        self.commit(pending)

    def pick(self) -> int:
        ready, old, random, style = self._ready, self._old, self._random, self._style
        if random() < style.repeats and old:
            return old[int(len(old) * (1 - random() ** 2)) - 1]
        if not ready:
            return NOTHING
        if random() < style.newest:
            event = ready.pop(-1 if random() < 0.5 or len(ready) < 2 else -2)
        else:
            event = ready.pop(0 if random() < style.oldest else int(len(ready) * random()))
        if random() < style.loses:
            self._waiting.append(event)
            return NOTHING
        old.append(event)
        return event

    def put_back(self, event: int) -> None:
        if self._old and self._old[-1] == event:
            self.commit([self._old.pop()])

    def prepare(self, event: int, sent: Sequence[int]) -> bool:
        return True

    def commit(self, sent: Sequence[int]) -> None:
        channels, blocked = self._channels, self._style.blocked
        for event in sent:
            into = self._waiting if channels[event] in blocked else self._ready
            if event not in into:
                into.append(event)

    def snapshot(self) -> Any:
        return (*self._waiting, *self._ready), tuple(self._old)


class ExactPool(Pool):
    """A `Bag` or a `Fifo`, which follows the network's own semantics."""

    def __init__(self, tables: Tables, random: Callable[[], float], snapshot: Any) -> None:
        self._tables = tables
        self._random = random
        self._network = self._next = snapshot

    def restyle(self, style: Style) -> None:
        self._style = style

    def pick(self) -> int:
        tables, style, random = self._tables, self._style, self._random
        if random() < style.loses or random() < style.repeats:  # a loss also makes room in a blocked channel
            events = tables.network_events(self._network)
            events = [event for event in events if tables.events[event].step.kind is not Kind.RECEIVE]
        else:
            heads: Sequence[Any] = tables.network.deliverable(self._network)
            events = [head.message for head in heads if tables.channels[head.message] not in style.blocked]
        return events[int(len(events) * random())] if events else NOTHING

    def put_back(self, event: int) -> None:
        pass

    def prepare(self, event: int, sent: Sequence[int]) -> bool:
        self._next = self._tables.send(self._tables.receive(self._network, event), sent)
        return self._next is not None

    def commit(self, sent: Sequence[int]) -> None:
        self._network = self._next

    def snapshot(self) -> Any:
        return self._network
