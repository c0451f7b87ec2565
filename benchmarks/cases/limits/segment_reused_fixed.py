"""A reservation is void once the head has moved."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import Map, Protocol, Range, Symbol, action, every, invariant, require, shared

Position = Annotated[int, Range(0, "segments")]
Segment = Annotated[int, Range(0, "segments - 1")]


class Appender(Symbol, size="appenders"):
    pass


class Journal(Protocol):
    appenders: int = 2
    segments: int = 3
    head: Position = shared(0)
    reserved: Map[Appender, Position | None] = shared(every(None))
    in_use: frozenset[Segment] = shared(frozenset())
    has_erased: bool = shared(False)

    @action
    def reserve(self, appender: Appender) -> None:
        require(self.head < self.segments)
        self.reserved[appender] = self.head

    @action
    def append(self, appender: Appender) -> None:
        require(self.reserved[appender] == self.head)
        segment = self.head % self.segments
        if segment in self.in_use:
            self.has_erased = True
        self.in_use |= {segment}
        self.reserved[appender] = None
        self.head += 1

    @invariant
    def erases_nothing(self) -> bool:
        return not self.has_erased
