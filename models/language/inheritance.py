"""The properties and witnesses that a protocol inherits from its base classes."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

PROPERTY_LISTS = ("invariants", "step_invariants", "lemmas")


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
