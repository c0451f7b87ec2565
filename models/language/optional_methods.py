"""Helpers of reusable properties that use a method of a process or protocol only if its class has one.

    @if_defined("logged_entries", otherwise=_log)
    def entries_of(process): return process.logged_entries()

The compiler translates only the function that applies to a class, so the other may read what that class lacks.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, cast

_CHOICE = "__quorate_choice__"


def if_defined[F: Callable[..., Any]](*names: str, otherwise: Callable[..., Any]) -> Callable[[F], F]:
    """Call the decorated function if the class of its first argument has all these members, and else `otherwise`.

    Both functions must take the same parameters.
    """

    def decorate(function: F) -> F:
        def choose(cls: type) -> Callable[..., Any]:
            for name in names:
                if not hasattr(cls, name):
                    return otherwise
            return function

        def call(owner: object, *arguments: object) -> Any:
            return choose(type(owner))(owner, *arguments)

        vars(call)[_CHOICE] = choose
        return cast("F", call)

    return decorate


def choice_of(function: object) -> Callable[[type], Any] | None:
    """Return the map from a class to the function that runs for it, or None for a function without `@if_defined`."""
    return getattr(function, _CHOICE, None)
