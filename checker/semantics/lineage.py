"""Find the protocols that a candidate change is derived from."""

from __future__ import annotations

from types import FunctionType

from ...models.language import Network, Protocol
from ...models.language.hints import own_attributes
from ...models.language.inheritance import most_derived
from ...models.language.origins import Origin, is_bundled, origin_of
from ...models.language.protocol import cluster_classes, is_reassigned, source_class, substituted_processes
from ...models.language.sources import function_of


def is_bundled_class(cls: type) -> bool:
    """Return whether a class is of a bundled protocol or of the language. `ClientHistory` is no protocol to change."""
    return origin_of(cls) in Origin.MODELS


def is_bundled_protocol(model: type[Protocol]) -> bool:
    """Return whether a protocol and all processes substituted into it ship with quorate, and are not patched."""
    classes = source_class(model), *substituted_processes(model)
    return all(map(is_bundled_class, classes)) and not patched_methods(model) and not is_reassigned(model)


def patched_methods(model: type[Protocol]) -> list[FunctionType]:
    """Return the user's functions that were assigned to the bundled classes of a protocol or its processes."""
    owners = (cls for owner in (source_class(model), *cluster_classes(model).values()) for cls in owner.__mro__)
    members = (
        member for cls in dict.fromkeys(owners) if is_bundled_class(cls) for member in own_attributes(cls).values()
    )
    functions = filter(None, map(function_of, members))
    return [function for function in functions if not is_bundled(function)]


def before_network_change(model: type[Protocol]) -> type[Protocol]:
    """Return the protocol that `with_network` derived this one from, which has the same code, or else itself."""
    return next(base for base in model.__mro__ if not isinstance(vars(base).get("_change"), Network))


def baselines(model: type[Protocol]) -> list[type[Protocol]]:
    """Return the protocols that `model` changes: the bundled ones it extends, or else the one given `with_process`.

    The list is empty for a bundled protocol and for one written from scratch.
    """
    if is_bundled_protocol(model):
        return []
    bases = [base for base in model.__mro__ if issubclass(base, Protocol) and base is not Protocol]
    bundled = most_derived([base for base in bases if is_bundled_protocol(base)])
    return [base for base in bases if base in bundled] or (
        [source_class(model)] if substituted_processes(model) else []
    )
