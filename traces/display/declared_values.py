"""Format a value by its declared type, which tells a tuple from a list.

A state stores a list as a tuple, so `show` prints both as `[1, 1]`. With the type `tuple[Epoch, Length]`, that value is
`(1, 1)`, as in the changes of a step. A value of an unknown type prints as with `show`.
"""

from __future__ import annotations

from dataclasses import is_dataclass
from types import NoneType, UnionType
from typing import Any, Union, get_args, get_origin

from ...models.language import Map, Process, Protocol, Ref, Sent, Symbol
from ...models.language.hints import type_hints
from ...models.language.records import is_named_tuple, record_fields
from ...models.language.timers import RunningTimer
from .model_values import show, show_member

_OWN_FORM = (type, Process, Protocol, Ref, RunningTimer, Sent, Symbol)


def show_declared(value: Any, hint: Any) -> str:
    """Format a value whose type is `hint`, or None if that is unknown."""
    hint = _without_none(hint)
    if is_named_tuple(type(value)) or (is_dataclass(value) and not isinstance(value, _OWN_FORM)):
        names = record_fields(type(value))
        parts = (f"{name}={show_declared(getattr(value, name), member_hint(type(value), name))}" for name in names)
        return f"{type(value).__name__}({', '.join(parts)})"
    if type(value) in (tuple, list):
        items = ", ".join(show_declared(item, item_hint(hint, index)) for index, item in enumerate(value))
        return f"({items})" if _is_fixed_tuple(hint) else f"[{items}]"
    if isinstance(value, Map | dict):
        entries = (f"{show_member(key)}: {show_declared(item, item_hint(hint, key))}" for key, item in value.items())
        return "{" + ", ".join(entries) + "}"
    return show(value)


def member_hint(owner: Any, name: str) -> Any:
    """Return the type of a field of a class, or with `return` that of a function's result. None if it is unknown."""
    try:
        return type_hints(owner).get(name)
    except NameError, TypeError:  # only the annotations of fields and steps have to be valid
        return None


def item_hint(hint: Any, key: Any) -> Any:
    """Return the type of `container[key]`, given that of the container. None if it is unknown."""
    hint = _without_none(hint)
    arguments = get_args(hint)
    if _is_fixed_tuple(hint):
        return arguments[key] if isinstance(key, int) and -len(arguments) <= key < len(arguments) else None
    items = [argument for argument in arguments if argument is not Ellipsis]
    return items[-1] if items else None


def _is_fixed_tuple(hint: Any) -> bool:
    return get_origin(hint) is tuple and Ellipsis not in get_args(hint)


def _without_none(hint: Any) -> Any:
    if get_origin(hint) not in (Union, UnionType):
        return hint
    members = [member for member in get_args(hint) if member is not NoneType]
    return members[0] if len(members) == 1 else None
