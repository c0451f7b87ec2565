"""The answers to `heard` guards: senders of the messages in a log, and the faulty processes."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from functools import cache
from itertools import islice
from typing import Any

from ..checker.semantics import Domain
from ..checker.semantics.domains import RecordDomain
from ..checker.semantics.shape import Shape
from ..checker.semantics.state import freeze_value
from ..models.language import MessageSet, ModelError, Ref
from ..models.language.excuses import ExcusingModel
from ..models.language.process import Where
from ..models.language.records import is_signed
from .messages import MessageIndex, Packet
from .steps import StepCall
from .unbounded import MAX_SAMPLES, sample_values, unbounded

IsSent = Callable[[Packet], bool]


def may_be_sent(packet: Packet) -> bool:
    """Return whether some explanation of the events so far sends a packet."""
    return packet.since is not None


class Hearing:
    """Answers `heard` calls.

    Attributes:
        questions: The number of calls so far.
        doubt: If not empty, the reason why an answer may have lacked a faulty process.
    """

    def __init__(self, shape: Shape, messages: MessageIndex) -> None:
        self.questions = 0
        self.doubt = ""
        self._shape = shape
        self._messages = messages
        self._unbounded = cache(lambda kind: unbounded(shape.resolver.record(kind)))

    def ask(
        self, who: Ref[Any], call: StepCall, is_sent: IsSent, kind: type, message: Any, where: Where | None
    ) -> frozenset[Ref[Any]]:
        """Return the senders that a process hears during a call, counting the packets for which `is_sent` is true."""
        shape, converter = self._shape, self._shape.message_converter
        if not isinstance(type(shape.protocol).network, MessageSet):
            raise ModelError("heard-network", "heard(...) needs a MessageSet", instead="write network = MessageSet()")
        self.questions += 1
        domain, faulty = shape.resolver.record(kind), self._messages.faulty

        def matches(candidate: Any) -> bool:
            return where is None or bool(where(converter.thaw(candidate)))

        candidates: Iterable[Iterable[Packet]]
        channels = self._messages.channels_of(kind, None if is_signed(kind) else who, is_scanned=message is None)
        if message is None:
            candidates = (reversed(channel.packets.values()) for channel in channels)
            is_forged = bool(faulty) and self._can_forge(domain, matches, self._list_values(who, call))
        else:
            message = freeze_value(converter.freeze(message))
            fields = {name: getattr(message, name) for name in domain.field_names}
            candidates = (channel.find(fields) for channel in channels)
            is_forged = bool(faulty) and self._unbounded(kind).contains(message)
        found = (next((p.source for p in packets if matches(p.message) and is_sent(p)), None) for packets in candidates)
        return frozenset(filter(None, found)).union(faulty if is_forged else ())

    def _can_forge(self, domain: RecordDomain, matches: Callable[[Any], bool], known: list[tuple[Domain, Any]]) -> bool:
        """Return whether a well-typed message matches. A log ignores bounds, so a failure may be wrong."""
        tried = 0
        for message in islice(sample_values(domain, known), MAX_SAMPLES):
            tried += 1
            with ExcusingModel("trying a forged message"):  # A pattern need not be defined beyond the bounds.
                if matches(message):
                    return True
        if tried == MAX_SAMPLES or self._unbounded(domain.cls) != domain:
            self.doubt = f"a faulty process may have sent a {domain.cls.__name__} that was not tried"
        return False

    def _list_values(self, who: Ref[Any], call: StepCall) -> list[tuple[Domain, Any]]:
        """Return the values with which a pattern can compare a message, each with its domain."""
        shape = self._shape.shapes[who.cluster]
        values: Iterator[tuple[Domain, Any]] = zip((field.domain for field in shape.fields), call.fields, strict=True)
        if call.packet is not None:
            return [*values, (call.packet.handler.message, call.packet.message)]
        parameters = next(method.parameters for method in shape.actions if method.name == call.method)
        return [*values, *zip((parameter.domain for parameter in parameters), call.arguments, strict=True)]
