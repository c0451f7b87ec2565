"""A static over-approximation of the messages that each pair of processes can exchange."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from ...models.language import Process, Ref
from ...models.language.faults import forging_faults
from ...models.language.memo import remember
from ...models.language.records import is_signed, union_order
from .callgraph import walk_reachable
from .expressions import Members, Peers
from .instance import Instance
from .program import ProcessClass, Program
from .statements import Broadcast, Send
from .types import ProcessT, RecordT, RefT, SetT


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
    """Yield the route of every possible in-flight message, ordered by receiver and then as in `accepted_messages`.

    A route exists if the sender can reach a send statement that may address the receiver, and the receiver accepts the
    message. Forged messages are not stored, so they need none.
    """
    program = instance.program
    sends = _sends_by_class(program)
    for target in instance.refs:
        receiver = instance.class_of(target)
        for message in accepted_messages(program, receiver):
            for source in instance.refs:
                statements = sends[instance.class_of(source).type].get(message.cls, ())
                if any(_may_reach(send, source, target, receiver.type.classes[0]) for send in statements):
                    yield Route(source, target, message)


def accepted_messages(program: Program, process: ProcessClass) -> tuple[RecordT, ...]:
    """Return the classes that a process can be sent: those of its handlers and, if the model `hears`, all sent ones."""
    handled = tuple(handler.message for handler in process.handlers)
    sends = _sends_by_class(program).values() if program.hears else ()
    sent = {statements[0].message.type for own in sends for statements in own.values()}
    others = (record for record in sent if isinstance(record, RecordT) and record not in handled)
    return (*handled, *sorted(others, key=lambda record: union_order(record.cls)))


def sending_clusters(program: Program, message: type, receiver: str) -> frozenset[str]:
    """Return the clusters from which a process of the cluster `receiver` may hear a message of a class."""
    (target,) = (cluster.process.classes[0] for cluster in program.clusters if cluster.name == receiver)
    liars = tuple(fault.of for fault in forging_faults(program.faults))
    return frozenset(
        cluster.name
        for cluster in program.clusters
        if issubclass(cluster.process.classes[0], liars)
        or any(
            is_signed(message) or _may_reach(send, Ref(cluster.name, 0), Ref(receiver, 1), target)
            for send in _sends_by_class(program)[cluster.process].get(message, ())
        )
    )


def _sends_by_class(program: Program) -> dict[ProcessT, dict[type, list[Send | Broadcast]]]:
    return remember(
        (_sends, program.functions, program.processes),
        lambda: {of.type: _sends(program, *of.steps) for of in program.processes},
    )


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
