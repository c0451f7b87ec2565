"""Declarations of temporal properties and fairness."""

from __future__ import annotations

import inspect
import sys
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from enum import Enum
from typing import Any, ClassVar, NamedTuple, overload

from .decorators import method_role
from .errors import ModelError, Place, place_of
from .inheritance import most_derived
from .sources import function_of

Predicate = Callable[..., bool]

_MARK = "__quorate_temporal__"


class Operator(Enum):
    """The temporal operator of a property. Each value is the name of its decorator."""

    EVENTUALLY = "eventually"
    LEADS_TO = "leads_to"
    ALWAYS_EVENTUALLY = "always_eventually"
    EVENTUALLY_ALWAYS = "eventually_always"


class TemporalDeclaration(NamedTuple):
    """The operator of a temporal property, and the name of the method that is its premise, if any."""

    operator: Operator
    premise: str = ""


def eventually[F: Predicate](method: F) -> F:
    """Declare a protocol method that must become true in every fair behaviour: `<>Q` in TLA+.

    If the method has parameters, the property must hold for each combination of arguments. This applies to all temporal
    properties.
    """
    return _declare(method, Operator.EVENTUALLY, None)


def leads_to[F: Predicate](*, whenever: Predicate) -> Callable[[F], F]:
    """Declare a protocol method that must be true at or after every state that satisfies `whenever`: `P ~> Q` in TLA+.

    `whenever` is a method of the protocol, with the same parameters or none.
    """
    return lambda method: _declare(method, Operator.LEADS_TO, whenever)


def always_eventually[F: Predicate](method: F) -> F:
    """Declare a protocol method that must be true infinitely often in every fair behaviour: `[]<>Q` in TLA+."""
    return _declare(method, Operator.ALWAYS_EVENTUALLY, None)


@overload
def eventually_always[F: Predicate](method: F, /) -> F: ...
@overload
def eventually_always[F: Predicate](*, whenever: Predicate) -> Callable[[F], F]: ...
def eventually_always[F: Predicate](
    method: F | None = None, /, *, whenever: Predicate | None = None
) -> F | Callable[[F], F]:
    """Declare a protocol method that must become true and stay true in every fair behaviour: `<>[]Q` in TLA+.

    With `whenever`, this is required only of behaviours in which that method is true at some point: `P ~> []Q`.
    """

    def declare(predicate: F) -> F:
        return _declare(predicate, Operator.EVENTUALLY_ALWAYS, whenever)

    return declare if method is None else declare(method)


def _declare[F: Predicate](method: F, operator: Operator, premise: Predicate | None) -> F:
    if _MARK in vars(method):
        raise ModelError(
            "temporal-signature",
            f"{method.__name__} has two temporal operators",
            place=place_of(method),
            instead="use one, such as @always_eventually, or write one method for each",
        )
    needs_premise = premise is not None or operator is Operator.LEADS_TO
    if needs_premise and not getattr(premise, "__name__", "").isidentifier():
        raise ModelError(
            "temporal-signature",
            f"the premise of {method.__name__} is not a method",
            place=place_of(method),
            instead="define a method above this one, and name it without quotes: whenever=is_waiting",
        )
    vars(method)[_MARK] = TemporalDeclaration(operator, premise.__name__ if premise else "")
    return method


def temporal_declarations(cls: type) -> dict[str, TemporalDeclaration]:
    """Return a class's temporal properties by name, base classes first. An undecorated override inherits the mark."""
    declarations: dict[str, TemporalDeclaration] = {}
    for base in reversed(cls.__mro__):
        for name, value in vars(base).items():
            # The wrapped function of a property or static method is included, so that the misuse can be reported.
            parts = value, function_of(value)
            marks = [mark for part in parts if isinstance(mark := getattr(part, _MARK, None), TemporalDeclaration)]
            if marks:
                declarations[name] = marks[0]
            elif method_role(value):
                declarations.pop(name, None)
    return declarations


def temporal_docstrings(cls: type) -> dict[str, str]:
    """Return the docstring of each temporal property, by name."""
    return {name: inspect.getdoc(getattr(cls, name)) or "" for name in temporal_declarations(cls)}


def temporal_predicates(cls: type) -> tuple[str, ...]:
    """Return the names of the methods that a class's temporal properties evaluate."""
    names = (method for name, declared in temporal_declarations(cls).items() for method in (name, declared.premise))
    return tuple(dict.fromkeys(filter(None, names)))


@dataclass(frozen=True, init=False)
class FairnessDeclaration:
    """The base class of `WeakFairness` and `StrongFairness`."""

    steps: tuple[str, ...]
    per: tuple[str, ...]
    place: Place = field(compare=False)
    strong: ClassVar[bool]

    def __init__(self, *steps: str, per: str | tuple[str, ...] = ()) -> None:
        caller = sys._getframe(1)
        place = Place(caller.f_code.co_filename, caller.f_lineno)
        per = per if isinstance(per, tuple) else (per,)
        if not steps or not all(isinstance(name, str) for name in (*steps, *per)):
            raise ModelError(
                "bad-fairness",
                f"{type(self).__name__} expects the names of actions or handlers",
                place=place,
                instead=f'write them in quotes: {type(self).__name__}("servers.timeout")',
            )
        vars(self).update(steps=steps, per=per, place=place)

    def __str__(self) -> str:
        per = f" per {' and '.join(self.per)}" if self.per else ""
        return f"{'strong' if self.strong else 'weak'} fairness of {' or '.join(self.steps)}{per}"


class WeakFairness(FairnessDeclaration):
    """The assumption that one of these steps is taken again if one stays enabled: `WeakFairness("servers.timeout")`.

    This is `WF_vars(A \\/ B)` in TLA+. A name is a protocol action, `cluster.method` for an action or handler, a
    cluster for all of its steps, or `heal`. It applies to each process separately. `per` names parameters of the
    actions, or `sender` or `message` for handlers, and applies it to each of their values separately too.
    """

    strong = False


class StrongFairness(FairnessDeclaration):
    """The assumption that one of these steps is taken again if one is enabled infinitely often: `SF_vars` in TLA+.

    The arguments are those of `WeakFairness`.
    """

    strong = True


Fairness = tuple[WeakFairness | StrongFairness, ...]
"""The type of a protocol's `fairness` attribute. Use this annotation to let subclasses declare other fairness."""


def is_fairness_setting(name: str, value: Any) -> bool:
    """Return whether a class attribute declares fairness. An integer or enum of that name is an ordinary parameter."""
    return name == "fairness" and isinstance(value, tuple | list | set | frozenset | str | FairnessDeclaration)


def fairness_settings(cls: type) -> Iterator[tuple[type, Any]]:
    """Yield the `fairness` attributes in effect with their classes. Those of unrelated base classes all apply."""
    owners = [base for base in cls.__mro__ if is_fairness_setting("fairness", vars(base).get("fairness"))]
    return ((owner, vars(owner)["fairness"]) for owner in most_derived(owners))
