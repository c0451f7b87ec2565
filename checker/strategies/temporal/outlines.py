"""The outline of a state: what remains of it without the counters and sequences that a bound limits."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Hashable, Iterable, Iterator
from functools import cache
from itertools import chain
from typing import Any

from ....models.language import Bag, Fifo
from ...semantics import Envelope, State
from ...semantics import domains as d
from ...semantics.shape import Shape

_Eraser = Callable[[Any], Hashable]


class Outlines:
    """Outlines of the states of `wide`, a system like `narrow` with higher bounds.

    Counters are the integers and sequences whose domain differs between the two, or is that of a `constrained` field.
    """

    def __init__(self, narrow: Shape, wide: Shape, constrained: Collection[str]) -> None:
        self._counters = _counters(_domains(wide)) - _counters(_domains(narrow))
        self._counters |= _counters(domain.domain for domain in _fields(wide) if domain.name in constrained)
        self._network = type(wide.protocol).network
        owners = [wide.fields, *(wide.shapes[ref.cluster].fields for ref in wide.refs)]
        self._fields = [[(field.name, cache(self._eraser(field.domain))) for field in fields] for fields in owners]
        self._messages = {message.cls: cache(self._eraser(message)) for message in wide.messages}

    def of(self, state: State, in_flight: Iterable[Envelope], kept: Collection[str], counts_copies: bool) -> Hashable:
        """Return an outline in which the `kept` fields are whole. Equal messages merge unless it `counts_copies`."""
        fields = tuple(
            value if name in kept else erase(value)
            for erasers, values in zip(self._fields, (state.shared, *state.processes), strict=True)
            for (name, erase), value in zip(erasers, values, strict=True)
        )
        messages = list(map(self._envelope, in_flight))
        network: Hashable
        if isinstance(self._network, Fifo):
            network = tuple(messages if counts_copies else dict.fromkeys(messages))
        else:
            network = frozenset(Counter(messages).items() if counts_copies else messages)
        duplicates = state.network[0] if isinstance(self._network, Bag) else 0
        return fields, network, duplicates, state.faults, frozenset(map(self._envelope, state.sent))

    def _envelope(self, envelope: Envelope) -> Hashable:
        return envelope.source, envelope.target, self._messages[type(envelope.message)](envelope.message)

    def _eraser(self, domain: d.Domain) -> _Eraser:
        if self._counters.isdisjoint(_counters([domain])):
            return lambda value: value
        parts = [self._eraser(part) for part in domain.parts]
        match domain:
            case d.OptionalDomain():
                return lambda value: None if value is None else (parts[0](value),)
            case d.TupleDomain():
                return lambda value: tuple(erase(item) for erase, item in zip(parts, value, strict=True))
            case d.RecordDomain(cls=cls, field_names=names):
                erasers = dict(zip(names, parts, strict=True))
                return lambda value: (cls, *(erase(getattr(value, name)) for name, erase in erasers.items()))
            case d.UnionDomain(items=items):
                return lambda value: parts[items.index(domain.of(value))](value)
            case d.DictDomain():
                return lambda value: frozenset(
                    (parts[0](key), parts[1](item)) for key, item in d.present_entries(value).items()
                )
            case d.MapDomain():
                return lambda value: frozenset((parts[0](key), parts[1](item)) for key, item in value.items())
            case d.SequenceDomain() if domain not in self._counters:
                return lambda value: tuple(map(parts[0], value))
            case d.SetDomain() | d.SequenceDomain():
                return lambda value: frozenset(map(parts[0], value))
        return lambda value: None


def _fields(shape: Shape) -> Iterator[d.NamedDomain]:
    return chain(shape.fields, *(process.fields for process in shape.shapes.values()))


def _domains(shape: Shape) -> list[d.Domain]:
    return [*(field.domain for field in _fields(shape)), *shape.messages]


def _counters(domains: Iterable[d.Domain]) -> set[d.Domain]:
    """Return the domains of the integers and sequences within these."""
    counters: set[d.Domain] = set()
    for domain in domains:
        counters |= _counters(domain.parts)
        if isinstance(domain, d.IntDomain | d.SequenceDomain):
            counters.add(domain)
    return counters
