"""Results of introspection that are kept for the length of one check, which builds a `System` for many bounds.

Between checks a model may be edited in place, for example in a notebook, so nothing is kept for longer.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from functools import wraps
from typing import Any, ParamSpec, TypeVar

P = ParamSpec("P")
R = TypeVar("R")

_results: ContextVar[dict[object, tuple[Any, object]] | None] = ContextVar("results", default=None)


@contextmanager
def unchanging_models() -> Iterator[None]:
    """Promise that no model's classes change within a block. Workers that it forks inherit the results so far."""
    token = _results.set({})
    try:
        yield
    finally:
        _results.reset(token)


def once_per_check(function: Callable[P, R]) -> Callable[P, R]:
    """Memoise a function within `unchanging_models`, by the identity of its arguments. Do not change its result."""

    @wraps(function)
    def memoised(*arguments: P.args, **named: P.kwargs) -> R:
        if (results := _results.get()) is None:
            return function(*arguments, **named)
        key = function, *map(id, (*arguments, *named.values())), *named
        if key not in results:  # The entry holds the arguments, so that no other object gets their identity.
            results[key] = function(*arguments, **named), (arguments, named)
        result: R = results[key][0]
        return result

    return memoised
