"""Tell from its types alone that a model is huge, and what to lower.

With `flags: Map[Key, bool]` and `keys=1000000`, every stage takes seconds, and the first state may never come. So this
builds no value and lists no step. It only gives advice: such a model is still checked.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from contextlib import suppress
from typing import Any

from ....models.language import ModelError, Process, Protocol, Ref
from ....models.language.external import is_external
from ....models.language.hints import is_admitted
from ....models.language.protocol import cluster_classes
from ....traces.display.model_values import format_bounds
from ...semantics.domains import (
    DictDomain,
    Domain,
    MapDomain,
    SequenceDomain,
    SetDomain,
    TupleDomain,
    UnionDomain,
)
from ...semantics.facts import facts_of
from ...semantics.resolve import Resolver
from ...semantics.shape import action_names, fields_of, parameters_of

MANY_VALUES = 50_000
MANY_STEPS = 100_000
MANY_PROCESSES = 100
"""The sizes from which it takes many seconds to prepare a search."""

LEAST_GAIN = 0.2
"""The part of the size that half the value of a parameter must save, for that to be named."""


class _Sizes:
    """The sizes of a model's parts at some parameters, by name. Raises: `ModelError` for an invalid type."""

    def __init__(self, model: type[Protocol], parameters: Mapping[str, Any]) -> None:
        self._model = model
        self._parameters = parameters
        self._clusters = cluster_classes(model)
        self._resolver = Resolver(parameters, self._list_members, model)

    def _list_members(self, of: type[Process]) -> tuple[Ref[Any], ...]:
        clusters = [name for name, process in self._clusters.items() if is_admitted(process, of)]
        return tuple(Ref[Any](name, index) for name in clusters for index in range(self._parameters[name]))

    def _list_owners(self) -> Iterable[tuple[str, type[Process | Protocol], int]]:
        """Yield the name, class and number of copies of the protocol, whose name is empty, and of each cluster."""
        yield "", self._model, 1
        for name, process in self._clusters.items():
            yield name, process, self._parameters[name]

    def count_values(self) -> Counter[str]:
        """Return the values that each field adds to a state."""
        counts: Counter[str] = Counter()
        for owner, cls, copies in self._list_owners():
            for field in fields_of(cls, cls._declared, self._resolver):
                counts[_qualify(owner, field.name)] = copies * _count_values(field.domain)
        return counts

    def count_steps(self) -> Counter[str]:
        """Return the steps of each action that a search tries in every state."""
        counts: Counter[str] = Counter()
        for owner, cls, copies in self._list_owners():
            for action in action_names(cls, retransmits=False):
                arguments = TupleDomain(tuple(p.domain for p in parameters_of(cls, action, self._resolver)))
                counts[_qualify(owner, action)] = copies * arguments.cardinality
        if counts.total() >= MANY_STEPS:  # only the translation knows which arguments come from a collection
            for owner, action, _ in facts_of(self._model).draws:
                del counts[_qualify(owner, action)]
        return counts

    def count_processes(self) -> Counter[str]:
        """Return the size of each cluster."""
        return Counter({name: self._parameters[name] for name in self._clusters})


def _qualify(owner: str, name: str) -> str:
    return f"{owner}.{name}" if owner else name


def _count_values(domain: Domain) -> int:
    """Return the numbers, flags and identities that a value has room for. A set or dict stores only its members."""
    match domain:
        case SetDomain() | DictDomain():
            return 1
        case MapDomain():
            return domain.index.cardinality * _count_values(domain.item)
        case SequenceDomain():
            return domain.most * _count_values(domain.item)
        case UnionDomain():
            return max(map(_count_values, domain.parts))
    return max(1, sum(map(_count_values, domain.parts)))


_MEASURES: tuple[tuple[Callable[[_Sizes], Counter[str]], int, str], ...] = (
    (_Sizes.count_values, MANY_VALUES, "a state has {total:,} values, the most in {largest}"),
    (_Sizes.count_processes, MANY_PROCESSES, "a state has {total:,} processes"),
    (_Sizes.count_steps, MANY_STEPS, "a state has {total:,} steps to try, the most in {largest}"),
)


def describe_huge_model(protocol: Protocol) -> str:
    """Return what is huge about a model and what to lower, or "" if nothing is."""
    if is_external(protocol):
        return ""
    with suppress(ModelError, NameError):  # the check reports those, the latter in an annotation
        sizes = _Sizes(type(protocol), protocol.parameters)
        for measure, many, text in _MEASURES:
            counts = measure(sizes)
            if counts.total() >= many:
                [(largest, _)] = counts.most_common(1)
                what = text.format(total=counts.total(), largest=largest)
                if causes := _find_causes(protocol, measure, counts.total()):
                    return f"{what}: lower {format_bounds(causes)} with -p"
                return f"{what}: lower the numbers in its types"
    return ""


def _find_causes(protocol: Protocol, measure: Callable[[_Sizes], Counter[str]], total: int) -> dict[str, int]:
    """Return the parameters on which a size depends most."""
    causes = {}
    for name, value in protocol.parameters.items():
        if type(value) is not int or value < 2:
            continue
        with suppress(ModelError):  # a range may have become empty
            lower = _Sizes(type(protocol), {**protocol.parameters, name: value // 2})
            if measure(lower).total() <= (1 - LEAST_GAIN) * total:
                causes[name] = value
    return causes
