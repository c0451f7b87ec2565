"""Optional work on model code that may fail, without hiding an error of ours.

An explanation runs parts of a model in states that they were not written for, so `self.log[-1]` may raise. That only
means less explanation. An `IndexError` in our own formatting looks the same to `except Exception`, but is a bug.

No verdict may depend on such work, since both kinds of failure end it early.
"""

from __future__ import annotations

import traceback
import warnings
from pathlib import Path
from types import TracebackType

from .origins import Origin, origin_of


class InternalErrorWarning(RuntimeWarning):
    """An error of quorate's in work that the result can do without."""


class ExcusingModel:
    """A context manager that ends its block silently if the model fails, and with a warning if quorate does.

    `activity` completes "while", as in "explaining a guard". The `expected` exceptions are silent too.
    """

    def __init__(self, activity: str, *expected: type[BaseException]) -> None:
        self._activity = activity
        self._expected = expected

    def __enter__(self) -> None:
        pass

    def __exit__(self, kind: object, error: BaseException | None, _: TracebackType | None) -> bool:
        if isinstance(error, self._expected):
            return True
        if not isinstance(error, Exception) or isinstance(error, InternalErrorWarning):
            return False
        if not is_caused_by_model(error):
            warnings.warn(describe_internal_error(error, f" while {self._activity}"), InternalErrorWarning, 2)
        return True


def is_caused_by_model(error: Exception) -> bool:
    """Return whether model code has raised an error, or the language on its behalf."""
    if isinstance(error, MemoryError | RecursionError):
        return True
    if any(origin_of(cls) is Origin.LANGUAGE for cls in type(error).__mro__):  # `ModelError`, `Disabled` and the like
        return True
    # The language and Python raise for whoever has called them.
    for frame, _ in reversed(list(traceback.walk_tb(error.__traceback__))):
        origin = origin_of(frame)
        if origin not in Origin.LANGUAGE | Origin.STANDARD_LIBRARY:
            return origin in Origin.MODEL_CODE
    return False


def describe_internal_error(error: BaseException, where: str) -> str:
    """Return the warning for an error of ours that comes after a violation was confirmed."""
    frames = traceback.extract_tb(error.__traceback__)
    line = f" at {Path(frames[-1].filename).name}:{frames[-1].lineno}" if frames else ""
    what = f"{type(error).__name__}: {error}{line}"
    return f"quorate had an internal error{where} ({what}); report it with the model and the command line"
