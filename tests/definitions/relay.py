"""A small model with messages, sync points and a fault, and the edits that tests make to it."""

from ..compare.pairs import edited
from ..support.edited_models import models

RELAY = """\
from __future__ import annotations
from typing import Annotated, NamedTuple
from quorate.models.language import *

Count = Annotated[int, Range(0, "top")]

class Stamp(NamedTuple):
    first: Count
    second: Count

@message
class Ping:
    count: Count
    limit: Count

@message
class Pong:
    pass

class Node(Process):
    needed: int = parameter("needed")
    count: Count = durable(0)
    cached: Count = volatile(0)
    is_late: bool = durable(False)

    @action
    def tick(self, by: Annotated[int, Range(1, 2)]) -> None:
        require(self.count + by >= self.needed)
        self.count += by
        self.broadcast(Ping(self.count, self.cached))

    @receive
    def on_ping(self, m: Ping, sender: Ref[Node]) -> None:
        self.cached = m.count
        self.is_late = Stamp(first=m.count, second=m.limit) > Stamp(first=1, second=0)
        self.send(sender, Pong())

    @receive
    def on_pong(self, m: Pong) -> None:
        self.count = self.cached
        self.broadcast(Ping(0, 0))
        sync(self)
        self.is_late = True
        self.broadcast(Ping(1, 1))

    @action
    @failure
    def forget(self) -> None:
        self.count = 0

class Model(Protocol):
    nodes: Cluster[Node] = cluster(2)
    top: int = 2
    needed: int = derived("nodes // 2")
    network = Bag(copies=2)
    faults = (Crash(times=1),)

    @invariant
    def is_safe(self) -> bool:
        return all(node.count != 99 for node in self.nodes)
"""

GUARD = "        require(self.count + by >= self.needed)\n"
ADD = "        self.count += by\n"
PING = "        self.broadcast(Ping(self.count, self.cached))\n"
PONG = "        self.send(sender, Pong())\n"
SYNC = "        sync(self)\n"
LATE = "        self.is_late = True\n"
BEFORE_FORGET = "    @action\n    @failure"
NOTE = (
    *("class Node", "@message\nclass Note:\n    pass\n\nclass Node"),
    *(BEFORE_FORGET, f"    @receive\n    def on_note(self, m: Note) -> None:\n        pass\n\n{BEFORE_FORGET}"),
)
SENDS_NOTE = *NOTE, PONG, f"{PONG}        self.send(sender, Note())\n"
FIFO = "Bag(copies=2)", "Fifo(capacity=2)"
INITIAL = "    @invariant", "    @initial\n    def start(self, late: bool) -> None:\n        BODY\n\n    @invariant"
SOME_LATE = "for node in self.nodes:\n            node.is_late = late"


def with_field(declaration):
    return "    is_late: bool", f"    {declaration}\n    is_late: bool"


def with_restart(body):
    return BEFORE_FORGET, f"    @restart\n    def reboot(self) -> None:\n        {body}\n\n{BEFORE_FORGET}"


def compare(folder, changes, setting=()):
    base = edited(RELAY, *setting)
    return models(folder, base, edited(base, *changes))
