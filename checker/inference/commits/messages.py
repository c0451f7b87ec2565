"""The messages of a model, each with its route and the round that it belongs to."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from ... import ir
from ..subjects import Subjects
from .argument import Argument
from .carriers import Carrier, Part
from .roles import Party


@dataclass(frozen=True)
class Message:
    """One case of a message class. Its `carrier` calls it `m`, and its `twin` calls it `o`."""

    record: ir.RecordT
    carrier: Carrier
    twin: Carrier
    senders: frozenset[str]
    receivers: frozenset[str]
    round: str
    """The source of its greatest round, or "" if it has none."""
    other_rounds: tuple[Part, ...]

    @property
    def title(self) -> str:
        """The class and the values of its flags."""
        return self.carrier.title + self.carrier.case

    def goes(self, sender: Party, receiver: Party) -> bool:
        """Return whether it belongs to a round, comes only from one party, and may go to another."""
        return bool(self.round) and self.senders == {sender.cluster.name} and receiver.cluster.name in self.receivers


def of_twin(text: str) -> str:
    """Return the source of the same part of the message `o`."""
    return "o" + text.removeprefix("m")


def find_messages(argument: Argument) -> Iterator[Message]:
    """Yield each case of each message class that is sent."""
    routes = argument.grammar.context.routes
    for record in dict.fromkeys(route.message for route in routes):
        senders = frozenset(route.ends[0].cluster for route in routes if route.message == record)
        receivers = frozenset(route.ends[1].cluster for route in routes if route.message == record)
        cases = argument.carriers.of_message(record)
        for carrier, twin in zip(cases, argument.carriers.of_message(record, "o"), strict=True):
            rounds = carrier.like(argument.ghosts.round_type)
            greatest = next((part.text for part in rounds if _is_greatest(argument, carrier, part, rounds)), "")
            others = tuple(part for part in rounds if part.text != greatest)
            yield Message(record, carrier, twin, senders, receivers, greatest, others)


def _is_greatest(argument: Argument, carrier: Carrier, part: Part, rounds: list[Part]) -> bool:
    return all(argument.holds(carrier.always(f"{other.text} <= {part.text}")) for other in rounds if other != part)


def is_answered_by(argument: Argument, request: Message, reply: Message) -> bool:
    """Return whether a replica's handler of one message may send another."""
    return Subjects(argument.grammar, argument.roles.replicas.cluster).answers(request.record, reply.record)
