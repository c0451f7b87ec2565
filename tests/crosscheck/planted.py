"""A model with code that runs in a single deep state, and a way to mistranslate it."""

from __future__ import annotations

from typing import Annotated

from quorate.checker import ir
from quorate.models.language import (
    Bag,
    Cluster,
    Network,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    invariant,
    message,
    receive,
    require,
)

SITES = {
    "action": 101,
    "handler": 102,
    "branch": 103,
    "conditional": 104,
    "loop": 105,
    "guard": 106,
    "handler guard": 107,
}
"""The literal that occurs only at each site."""


@message
class Ping:
    pass


class Node(Process):
    ticks: Annotated[int, Range(0, 46)] = durable(0)
    mark: Annotated[int, Range(0, 9)] = durable(0)

    @action
    def tick(self) -> None:
        require(self.ticks < 46 and self.mark == 0 and self.ticks != 36)
        self.ticks += 1

    @action
    def ping(self) -> None:
        require(self.ticks == 36 and self.mark == 0)
        self.send(self.id, Ping())

    @receive
    def on_ping(self, m: Ping) -> None:
        require(self.ticks == 36 and self.ticks + 107 == 143)
        self.ticks += 102 % 10

    @action
    def late(self) -> None:
        require(self.ticks == 35)
        self.mark = 101 % 10

    @action
    def guarded(self) -> None:
        require(self.ticks == 34 and self.ticks + 106 == 140 and self.mark == 0)
        self.mark = 1

    @action
    def always(self) -> None:
        require(self.mark == 0)
        self.mark = 104 % 10 if self.ticks == 39 else 0
        if self.ticks == 40:
            self.mark = 103 % 10
        for _ in tuple(n for n in range(2) if self.ticks == 41):
            self.mark = 105 % 10


class Deep(Protocol):
    nodes: Cluster[Node] = cluster(1)
    messages: int = 1
    network: Network = Bag(copies=1, capacity="messages")

    @invariant
    def safe(self) -> bool:
        return all(node.mark < 9 for node in self.nodes)


def mistranslate(monkeypatch, frame, site):
    """Make an engine's `Frame` translate one literal as its successor. The invariant still holds."""
    translate = frame.value

    def wrongly(self, expr):
        hit = isinstance(expr, ir.Literal) and expr.value == SITES[site]
        return translate(self, ir.Literal(expr.place, expr.type, expr.value + 1) if hit else expr)

    monkeypatch.setattr(frame, "value", wrongly)
