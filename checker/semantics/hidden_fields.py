"""Objects that lack their fields, to find out which ones a predicate reads.

A predicate has the same value in all states that agree on the fields that it read, so one evaluation can stand for
many. That is wrong if a read goes unnoticed. `server.term` reaches the declaration in the class, which asks the
watcher. `vars(server).get("term", 0)` would silently give 0, so the object's `vars` ask the watcher too.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any, Protocol

from ...models.language.fields import FIELD_WATCHER, FieldDeclaration


class FieldWatcher(Protocol):
    """The owner of an object's hidden fields. Each method either supplies what is asked for, or raises."""

    def read_declared(self, declaration: FieldDeclaration) -> object:
        """Return the value of `object.field`."""

    def read_named(self, name: str) -> object:
        """Return the value of `vars(object)[name]`. Raises: `KeyError` if that is no field."""

    def read_all(self) -> None:
        """Put every field into `vars(object)`, which is about to be used as a whole."""


class WatchedVars(dict[str, Any]):
    """The `vars` of an object with hidden fields. To go round the watcher, write `dict.pop(watched, name)`."""

    __slots__ = ()

    def __missing__(self, name: str) -> object:
        return self[FIELD_WATCHER].read_named(name)


def watch_fields(owner: object, attributes: Mapping[str, Any], watcher: FieldWatcher) -> None:
    """Give an object these attributes, and let the watcher answer for the fields that are not among them."""
    watched = WatchedVars(attributes)
    watched[FIELD_WATCHER] = watcher
    owner.__dict__ = watched


_NARROW_METHODS = frozenset({"__getitem__", "__setitem__", "update"})
"""The methods of `dict` whose outcome does not depend on a hidden field, or which end in `__missing__`."""

_UNRELATED_METHODS = frozenset(
    {"__new__", "__init__", "__getattribute__", "__sizeof__", "__class_getitem__", "fromkeys"}
)


def _read_all_before(method: Callable[..., Any]) -> Callable[..., Any]:
    def call(*arguments: object) -> object:
        for argument in arguments:  # `==` and `|` have two
            if isinstance(argument, WatchedVars):
                argument[FIELD_WATCHER].read_all()
        return method(*arguments)

    return call


# Every other method counts as a read of all fields, so a method that a later Python adds cannot be missed.
for _name, _method in vars(dict).items():
    if callable(_method) and _name not in _NARROW_METHODS | _UNRELATED_METHODS:
        setattr(WatchedVars, _name, _read_all_before(_method))
