"""The properties and witnesses that a protocol inherits from its base classes."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable
from typing import Any

from .errors import ModelError
from .hints import own_attributes

PROPERTY_LISTS = ("invariants", "step_invariants", "lemmas")

_OBJECTION = "__quorate_objection__"


class DeferredMember(ABC):
    """A member of a class body that needs the whole class, with its parameters, to take effect."""

    @abstractmethod
    def expand(self, cls: Any, name: str) -> None:
        """Replace this member in a class that has or inherits it."""


def expand_members(cls: type) -> None:
    """Expand the deferred members of a class, including those of a plain base class."""
    members = {name: member for base in reversed(cls.__mro__) for name, member in own_attributes(base).items()}
    for name, member in members.items():
        if DeferredMember in type(member).__mro__:  # `isinstance` is slow for an abstract class
            member.expand(cls, name)


def merge_property_lists(cls: type) -> None:
    """Give `cls` the properties of all its bases; Python alone would use the first base's list.

    A list that `cls` defines itself is left as it is.
    """
    for name in PROPERTY_LISTS:
        owners = most_derived([base for base in cls.__mro__ if name in vars(base)])
        # The front end reports a list that is not a tuple, with its line.
        if len(owners) > 1 and all(isinstance(vars(owner)[name], tuple) for owner in owners):
            excluded = [
                function for owner in owners for base in owner.__mro__ for function in _excluded(base, owner, name)
            ]
            merged = {
                id(function): function for owner in owners for function in vars(owner)[name] if function not in excluded
            }
            setattr(cls, name, tuple(merged.values()))


def objects_to[F: Callable[..., Any]](objection: Callable[[Any], ModelError | None]) -> Callable[[F], F]:
    """Give a reusable property a function that returns the error for a protocol class that it cannot check."""

    def mark(function: F) -> F:
        vars(function)[_OBJECTION] = objection
        return function

    return mark


def reject_unsuited_properties(cls: Any) -> None:
    """Raise `ModelError` if a protocol lists an invariant that objects to it."""
    for function in cls.invariants if isinstance(cls.invariants, tuple) else ():
        objection = getattr(function, _OBJECTION, None)
        if objection and (error := objection(cls)):
            raise error


def most_derived(classes: list[type]) -> list[type]:
    """Return the classes that no other class in the list extends."""
    return [cls for cls in classes if not any(cls in other.__mro__[1:] for other in classes)]


def _excluded(base: type, extension: type, name: str) -> list[object]:
    """Return the properties that an extension filters out of a base's list, because they do not hold for it.

    Replacing the whole list only selects what to check, and excludes nothing.
    """
    inherited, own = vars(base).get(name), vars(extension)[name]
    if not isinstance(inherited, tuple) or not any(function in own for function in inherited):
        return []
    return [function for function in inherited if function not in own]


def find_witness(cls: type, function: Callable[..., Any]) -> tuple[Callable[[Any], bool] | None, bool]:
    """Return the witness of a protocol's property and whether it is required. An override without one inherits it."""
    name = getattr(function, "__name__", "")
    definitions: list[object] = [function]
    for base in cls.__mro__:
        definitions.append(vars(base).get(name))
        for kind in PROPERTY_LISTS:
            if isinstance(listed := vars(base).get(kind), tuple):
                definitions += [
                    listed_function for listed_function in listed if getattr(listed_function, "__name__", None) == name
                ]
    for definition in definitions:
        if witness := getattr(definition, "__quorate_witness__", None):
            return witness, bool(getattr(definition, "__quorate_required__", False))
    return None, False
