"""Declare whether a parameter is a limit of the design or a bound of the search."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from typing import Any

from .arithmetic import names_in
from .domains import Bound
from .errors import ModelError, place_of_attribute
from .origins import is_bundled
from .parameters import Derived, parameter_type


@dataclass(frozen=True)
class KindDeclaration:
    """The default of a parameter with its kind, as created by `design_limit` and `search_bound`."""

    default: int | Derived
    is_limit: bool


def design_limit(default: int) -> Any:
    """Declare a parameter that the protocol must never exceed: `permits: int = design_limit(2)`.

    A value beyond `Range(0, "permits")` or `AtMost("permits")` then fails the check. No search raises the parameter.
    """
    return KindDeclaration(_checked(default, "design_limit"), is_limit=True)


def search_bound(default: int) -> Any:
    """Declare a parameter that only keeps a search finite, although the model reads it: `terms: int = search_bound(2)`.

    A step that exceeds it is pruned, and searches, recovery and replay may raise it.
    """
    return KindDeclaration(_checked(default, "search_bound"), is_limit=False)


def _checked(default: int, function: str) -> int:
    if parameter_type(default) is not int:
        what = f"{function}() expects an int or derived(...), got {default!r}"
        raise ModelError("parameter-kind", what, instead=f"give it the default value: name: int = {function}(2)")
    return default


def take_kind_declarations(model: type[Any]) -> None:
    """Replace each declaration in the body of a protocol by its default, and keep its kind. Raises: `ModelError`."""
    kinds = {}
    for name, value in list(vars(model).items()):
        if not isinstance(value, KindDeclaration):
            continue
        if name not in model._parameter_names:
            what, place = f"{model.__name__}.{name} is no parameter", place_of_attribute(model, name)
            raise ModelError("parameter-kind", what, place=place, instead=f"annotate it: {name}: int = ...")
        kinds[name] = value.is_limit
        setattr(model, name, value.default)
    if kinds:
        model._quorate_is_limit = kinds


def share_limits(spec: type[Any], model: type[Any]) -> None:
    """Make the limits of a specification those of a model that refines it, unless the model declares their kind."""
    shared = declared_limits(spec).intersection(model._parameter_names) - _declared_kinds(model).keys()
    if shared:
        model._quorate_is_limit = {**vars(model).get("_quorate_is_limit", {}), **dict.fromkeys(sorted(shared), True)}


def declared_limits(model: type[Any]) -> frozenset[str]:
    """Return the declared limits of the design, and the parameters that are derived from those alone."""
    return _declared(model, is_limit=True)


def declared_bounds(model: type[Any]) -> frozenset[str]:
    """Return the declared bounds of the search, and the parameters that are derived from those alone."""
    return _declared(model, is_limit=False)


def bundled_declarations(model: type[Any]) -> frozenset[str]:
    """Return the parameters whose kind only a bundled protocol declares."""
    own = {name for base in model.__mro__ if not is_bundled(base) for name in vars(base).get("_quorate_is_limit", {})}
    return frozenset(_declared_kinds(model).keys() - own)


def is_limit(bound: Bound, model: type[Any]) -> bool:
    """Return whether a bound such as `"permits + 1"` is a declared limit, so that exceeding it is a failure."""
    limits = declared_limits(model)
    return bool(limits) and depends_only_on(bound, limits, model._clusters)


def _declared(model: type[Any], *, is_limit: bool) -> frozenset[str]:
    kinds = _declared_kinds(model)
    names = frozenset[str]()
    added = {name for name in kinds if kinds[name] is is_limit}
    while added:
        names |= added
        added = set()
        for name, default in model._defaults.items():
            is_open = isinstance(default, Derived) and name not in kinds and name not in names
            if is_open and depends_only_on(default.rule, names, model._clusters):
                added.add(name)
    return names


def _declared_kinds(model: type[Any]) -> Mapping[str, bool]:
    """Return whether each declared parameter is a limit. A subclass that only changes the value keeps the kind."""
    kinds: dict[str, bool] = {}
    for base in reversed(model.__mro__):
        kinds |= vars(base).get("_quorate_is_limit", {})
    return kinds


def depends_only_on(bound: Bound, parameters: frozenset[str], clusters: Collection[str]) -> bool:
    """Return whether a bound names some of these parameters, and otherwise only clusters."""
    names = set(names_in(bound))
    return not names.isdisjoint(parameters) and names - parameters <= set(clusters)
