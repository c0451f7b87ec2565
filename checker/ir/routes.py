"""A static over-approximation of the messages that each pair of processes can exchange."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from ...models.language import Process, Ref
from ...models.language.memo import remember
from .callgraph import walk_reachable
from .expressions import Members, Peers
from .instance import Instance
from .program import Program
from .statements import Broadcast, Send
from .types import RecordT, RefT, SetT


@dataclass(frozen=True)
class Route:
    """A sender, a receiver and a message class."""

    source: Ref[Any]
    target: Ref[Any]
    message: RecordT

    @property
    def ends(self) -> tuple[Ref[Any], Ref[Any]]:
        """The sender and the receiver."""
        return self.source, self.target

    def __str__(self) -> str:
        cls = self.message.cls
        return f"{cls.__module__}.{cls.__qualname__} {self.source!r}>{self.target!r}"


def find_routes(instance: Instance) -> Iterator[Route]:
    """Yield the route of every possible in-flight message, ordered by receiver and then by handler.

    A route exists if the sender can reach a send statement that may address the receiver, and the receiver has a
    handler for the message.
    """
    program = instance.program
    sends = remember(
        (_sends, program.functions, program.processes),
        lambda: {of.type: _sends(program, *of.steps) for of in program.processes},
    )
    for target in instance.refs:
        receiver = instance.class_of(target)
        for handler in receiver.handlers:
            for source in instance.refs:
                statements = sends[instance.class_of(source).type].get(handler.message.cls, ())
                if any(_may_reach(send, source, target, receiver.type.classes[0]) for send in statements):
                    yield Route(source, target, handler.message)


def _sends(program: Program, *functions: str) -> dict[type, list[Send | Broadcast]]:
    """Group the send statements reachable from these functions by message class."""
    sends: dict[type, list[Send | Broadcast]] = {}
    for node in walk_reachable(program, *(program.functions[name] for name in functions)):
        if isinstance(node, Send | Broadcast) and isinstance(node.message.type, RecordT):
            sends.setdefault(node.message.type.cls, []).append(node)
    return sends


def _may_reach(send: Send | Broadcast, source: Ref[Any], target: Ref[Any], receiver: type[Process]) -> bool:
    # The type of a single receiver is not reliable: the front end lets a Ref be used as one of a subclass.
    match send:
        case Broadcast(to=Peers()):
            return source != target and source.cluster == target.cluster
        case Broadcast(to=Members(type=SetT(item=RefT(cls=cls)))):
            return issubclass(receiver, cls)
    return True
