"""A worker connects only if the size is still the one that it noted."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import Map, Protocol, Range, Symbol, action, every, invariant, require, shared

Size = Annotated[int, Range(0, "max_open")]


class Worker(Symbol, size="workers"):
    pass


class Pool(Protocol):
    workers: int = 2
    max_open: int = 2
    opened: Size = shared(0)
    noted: Map[Worker, Size | None] = shared(every(None))

    @action
    def inspect(self, worker: Worker) -> None:
        require(self.opened < self.max_open)
        self.noted[worker] = self.opened

    @action
    def connect(self, worker: Worker) -> None:
        require(self.noted[worker] == self.opened)
        self.noted[worker] = None
        self.opened += 1

    @invariant
    def within_the_pool(self) -> bool:
        return self.opened <= self.max_open
