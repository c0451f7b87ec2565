"""Enumerate the arguments of an action, skipping those that can never pass its guard."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from typing import Any

from ...models.language import Protocol, Ref
from ...models.language.decorators import Disabled
from .domains import MAX_VALUES, Domain, NamedDomain, OptionalDomain, UnionDomain, combinations
from .draws import draw_arguments
from .shape import MethodShape, Shape
from .state import Locals
from .steps import Kind, Step

SAMPLE_SIZE = 10_000
"""The number of choices that may be drawn from a method that has too many to enumerate.

A proof represents initial states symbolically and samples only a few, so it works beyond the input limit.
"""


def _has_enumerable_parts(domain: Domain) -> bool:
    """Return whether a domain can be sampled. Listing even one set holds all possible members in memory."""
    if isinstance(domain, OptionalDomain | UnionDomain):
        return all(map(_has_enumerable_parts, domain.parts))
    return all(part.cardinality <= MAX_VALUES for part in domain.parts)


class _StateAccessed(BaseException):
    """Raised when a method reads the state of a stateless protocol."""


def choices(
    kind: Kind, method: MethodShape, protocol: Protocol, shape: Shape, unknown: Collection[str] = ()
) -> Iterator[Step]:
    """Yield a step for each choice of arguments, except those that a guard rejects before reading any state.

    A guard such as `require(len(quorum) == 2)` has the same result in every state. The attributes in `unknown` count
    as state.
    """
    stateless = _make_stateless(protocol, shape, unknown)
    domains = [p.domain for p in method.parameters]
    if not all(map(_has_enumerable_parts, domains)):
        method.require_enumerable()
    for count, arguments in enumerate(combinations(domains)):
        if count == SAMPLE_SIZE:
            method.require_enumerable()
        if not _is_always_disabled(stateless, method.name, shape.thaw_arguments(None, method.name, arguments)):
            yield Step(kind, method.name, None, arguments)


def list_all_steps(action: MethodShape, process: Ref[Any] | None = None) -> Iterator[Step]:
    """Yield an action with every choice of arguments, drawn or not. Raises: `ModelError` if they are too many."""
    action.require_enumerable(with_drawn=True)
    for arguments in combinations(action.arguments.items):
        yield Step(Kind.ACTION, action.name, process, arguments)


def draw_steps(
    action: MethodShape, declared: Sequence[NamedDomain], fields: Locals, process: Ref[Any] | None = None
) -> Iterator[Step]:
    """Yield an action with the arguments that the fields of its owner leave possible."""
    for arguments in draw_arguments(action.parameters, action.draws, declared, fields):
        yield Step(Kind.ACTION, action.name, process, arguments)


def _is_always_disabled(stateless: Protocol, name: str, arguments: tuple[Any, ...]) -> bool:
    try:
        getattr(stateless, name)(*arguments)
    except Disabled:
        return True
    except _StateAccessed, Exception:
        return False
    return False


def _make_stateless(protocol: Protocol, shape: Shape, unknown: Collection[str]) -> Protocol:
    """Return a copy of the protocol that raises `_StateAccessed` when its state is read."""
    hidden = {f.name for f in shape.fields} | set(shape.classes) | {"_sent", "_held", "members", *unknown}

    def get_attribute(self: Protocol, name: str) -> Any:
        if name in hidden:
            raise _StateAccessed
        return object.__getattribute__(self, name)

    cls = type(protocol)
    stateless: Protocol = object.__new__(type(cls.__name__, (cls,), {"__getattribute__": get_attribute}))
    object.__getattribute__(stateless, "__dict__").update(vars(protocol))
    return stateless
