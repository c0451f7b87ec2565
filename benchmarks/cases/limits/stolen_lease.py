"""Two writers take a lease from each other before either writes. Only the bound on epochs ends that."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import Protocol, Range, WeakFairness, action, eventually, require, search_bound, shared

Epoch = Annotated[int, Range(0, "epochs")]
Writer = Annotated[int, Range(1, 2)]


class Leasing(Protocol):
    epochs: int = search_bound(4)
    epoch: Epoch = shared(0)
    holder: Writer | None = shared(None)
    has_written: bool = shared(False)
    fairness = (WeakFairness("take"), WeakFairness("write", per="writer"))

    @action
    def take(self, writer: Writer) -> None:
        require(not self.has_written and self.holder != writer and self.epoch < self.epochs)
        self.epoch += 1
        self.holder = writer

    @action
    def write(self, writer: Writer) -> None:
        require(self.holder == writer)
        self.has_written = True

    @eventually
    def someone_writes(self) -> bool:
        return self.has_written
