"""Collect a protocol's properties and bind each one to the part of the state that it reads."""

from __future__ import annotations

import inspect
import typing
from bdb import BdbQuit
from collections.abc import Callable
from itertools import pairwise
from typing import Any, NamedTuple

from ...models.language import Has, ModelError, Place, Protocol
from ...models.language.decorators import MethodRole, is_design_rule, method_role, methods_with_role
from ...models.language.errors import place_of
from ...models.language.hints import annotated_names, type_hints
from ...models.language.inheritance import find_witness, most_derived
from ...models.language.memo import once_per_check
from ...models.language.orders import ORDERS, in_every_order
from .facts import facts_of
from .shape import Shape
from .steps import Step
from .views import View

Argument = Callable[[View], Any]
"""Extract a property's argument from a view of the state."""


class InterfaceMembers(NamedTuple):
    """Run-time value of `Has[I]`: the processes that implement the interface."""

    members: tuple[Any, ...]

    def _filled_domain(self, place: Place) -> Any:
        """Stand in for the protocol, for an `every(...)` in the property."""
        return self.members[0]._filled_domain(place)


class Property:
    """An invariant or a lemma (of one view), or a step invariant (of the views before and after a step)."""

    def __init__(
        self, name: str, function: Callable[..., bool], argument: Argument, on_step: bool = False, lemma: bool = False
    ) -> None:
        self.name = name
        self.function = function
        self.on_step = on_step
        self.lemma = lemma
        self.between_crashes = bool(getattr(function, "__quorate_between_crashes__", False))
        self.witness: Callable[[Any], bool] | None = None
        self.required = False
        self.is_rule = is_design_rule(function)
        self.argument = argument
        self.documentation = inspect.getdoc(function) or ""

    def exempts(self, step: Step) -> bool:
        """Return whether a step invariant does not apply to a step. A disk fault changes only the affected process."""
        return (self.between_crashes and step.is_crash) or (self.is_rule and step.is_disk_fault)


class Witness(NamedTuple):
    """A predicate that some reachable state must satisfy, or else its property is vacuous."""

    property: str
    function: Callable[[Any], bool]
    argument: Argument

    def seen(self, view: View) -> bool:
        """Return whether the state satisfies the witness."""
        return evaluate_predicate(self.property, self.function, self.argument(view))


class PropertyFailed(Exception):
    """Evaluating a property, its witness or a constraint raised `cause`: an error in the model."""

    def __init__(self, name: str, cause: Exception) -> None:
        super().__init__(f"{name}: {cause!r}")
        self.name = name
        self.cause = cause


def evaluate_predicate(name: str, function: Callable[..., bool], *arguments: Any) -> bool:
    """Evaluate a predicate of the model, wrapping any exception in `PropertyFailed`."""
    try:
        holds = function(*arguments)
        if ORDERS.sizes:  # only then is it worth the calls
            holds = in_every_order(function, *arguments)
        return bool(holds)
    except BdbQuit as quitting:
        raise KeyboardInterrupt from quitting
    except Exception as cause:
        raise PropertyFailed(name, cause) from cause


def properties(shape: Shape) -> tuple[Property, ...]:
    """Return the invariants, step invariants and lemmas, each kind in declaration order.

    Raises: `ModelError` if a property needs an interface that the protocol lacks, or hides another property.
    """
    protocol = type(shape.protocol)
    declared = [Property(name_of(f), f, _argument(f, shape)) for f in protocol.invariants]
    declared += [
        Property(n, getattr(protocol, n), _whole_protocol) for n in methods_with_role(protocol, MethodRole.INVARIANT)
    ]
    declared += [Property(name_of(f), f, _argument(f, shape), on_step=True) for f in protocol.step_invariants]
    declared += [
        Property(n, getattr(protocol, n), _whole_protocol, on_step=True)
        for n in methods_with_role(protocol, MethodRole.STEP_INVARIANT)
    ]
    declared += [Property(name_of(f), f, _argument(f, shape), lemma=True) for f in protocol.lemmas]
    declared += [
        Property(n, getattr(protocol, n), _whole_protocol, lemma=True)
        for n in methods_with_role(protocol, MethodRole.LEMMA)
    ]
    for checked in declared:
        _reject_hidden(protocol, checked)
        checked.witness, checked.required = find_witness(protocol, checked.function)
        checked.is_rule |= any(is_design_rule(vars(base).get(checked.name)) for base in protocol.__mro__)
    return tuple(declared)


def declares_invariants(protocol: type[Protocol]) -> bool:
    """Return whether a protocol has a property that is checked by default."""
    roles = MethodRole.INVARIANT, MethodRole.STEP_INVARIANT
    return bool(protocol.invariants or protocol.step_invariants or any(methods_with_role(protocol, r) for r in roles))


def _reject_hidden(protocol: type[Protocol], visible: Property) -> None:
    """Raise `ModelError` if a method of one base class hides a property that an unrelated base defines."""
    name = visible.name
    owners = most_derived([base for base in protocol.__mro__ if name in vars(base)])
    for first, second in pairwise(owners):
        hiding, hidden = vars(first)[name], vars(second)[name]
        is_hidden = method_role(hidden) and hiding is not hidden
        if is_hidden and (name, second.__name__) not in facts_of(protocol).overridden_calls:
            raise ModelError(
                "two-properties",
                f"{protocol.__name__} inherits {name} from both {first.__name__} and {second.__name__}",
                place=place_of(hidden),
                because=f"{second.__name__}.{name} would not be checked",
                instead=f"rename one of them, or define {name} in {protocol.__name__}",
            )


def witnesses(shape: Shape) -> tuple[Witness, ...]:
    """Return the witnesses declared with `vacuous_unless`."""
    return tuple(Witness(p.name, p.witness, _argument(p.witness, shape)) for p in properties(shape) if p.witness)


def name_of(function: Callable[..., Any]) -> str:
    """Return the name of a property that is a plain function."""
    return str(getattr(function, "__name__", function))


def _whole_protocol(view: View) -> Protocol:
    return view.protocol


@once_per_check
def _argument_type(function: Callable[..., Any]) -> Any:
    return next((hint for name, hint in type_hints(function).items() if name != "return"), Protocol)


def _argument(function: Callable[..., Any], shape: Shape) -> Argument:
    asked = _argument_type(function)
    if typing.get_origin(asked) is Has:
        return _members(function, typing.get_args(asked)[0], shape)
    missing = [name for name in interface(asked) if not hasattr(type(shape.protocol), name)]
    if missing:
        raise _missing_interface(function, asked, missing, type(shape.protocol).__name__)
    return _whole_protocol


def _members(function: Callable[..., Any], asked: type, shape: Shape) -> Argument:
    offering = {name for name, cls in shape.classes.items() if all(hasattr(cls, n) for n in interface(asked))}
    if not offering:
        raise _missing_interface(
            function, asked, list(interface(asked)), f"any process of {type(shape.protocol).__name__}"
        )
    numbers = [i for i, ref in enumerate(shape.refs) if ref.cluster in offering]
    if len(numbers) == len(shape.refs):
        return lambda view: InterfaceMembers(tuple(view.processes))
    return lambda view: InterfaceMembers(tuple([view.processes[i] for i in numbers]))


def _missing_interface(function: Callable[..., Any], asked: type, missing: list[str], whom: str) -> ModelError:
    return ModelError(
        "no-interface",
        f"the property {name_of(function)} requires {asked.__name__}, which is not implemented by {whom}",
        place=place_of(function),
        because=f"{asked.__name__} needs {', '.join(missing)}",
    )


@once_per_check
def interface(asked: type) -> tuple[str, ...]:
    """Return the member names of a structural interface; none for an ordinary class."""
    if not getattr(asked, "_is_protocol", False):
        return ()
    bases = [b for b in asked.__mro__ if getattr(b, "_is_protocol", False) and b is not typing.Protocol]
    names = [n for b in bases for n in (*vars(b), *annotated_names(b)) if not n.startswith("_")]
    return tuple(dict.fromkeys(names))
