"""Changed models on which recorded traces are replayed."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import Range, Ref, receive, volatile

from ..traces.toys import Ask, Generous, Grant, Voter


class Watched(Generous):
    asked: Annotated[int, Range(0, 9)] = volatile(0)

    @receive
    def on_ask(self, m: Ask, sender: Ref[Voter]) -> None:
        self.asked += 1
        super().on_ask(m, sender)


class Humble(Generous):
    @receive
    def on_grant(self, m: Grant, sender: Ref[Voter]) -> None:
        self.votes |= {sender}
