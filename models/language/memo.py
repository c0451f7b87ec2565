"""Results of introspection that are kept for the length of one check, which builds a `System` for many bounds.

Between checks a model may be edited in place, for example in a notebook, so nothing is kept for longer.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from functools import wraps
from typing import Any

_results: ContextVar[dict[object, tuple[Any, object]] | None] = ContextVar("results", default=None)


@contextmanager
def unchanging_models() -> Iterator[None]:
    """Promise that no model's classes change within a block. Workers that it forks inherit the results so far."""
    known = _results.get()
    token = _results.set({} if known is None else known)
    try:
        yield
    finally:
        _results.reset(token)


def remember[R](subjects: tuple[object, ...], compute: Callable[[], R]) -> R:
    """Return `compute()`, memoised within `unchanging_models` by the identity of the subjects. Do not change it."""
    if (results := _results.get()) is None:
        return compute()
    key = tuple(map(id, subjects))
    if key not in results:  # The entry holds the subjects, so that no other object gets their identity.
        results[key] = compute(), subjects
    result: R = results[key][0]
    return result


def once_per_check[**P, R](function: Callable[P, R]) -> Callable[P, R]:
    """Apply `remember` to the calls of a function."""

    @wraps(function)
    def memoised(*arguments: P.args, **named: P.kwargs) -> R:
        return remember((function, *arguments, *named, *named.values()), lambda: function(*arguments, **named))

    return memoised
