"""Test helpers for protocols: `from quorate.testing import assert_holds, replay`.

Names load lazily, because pytest imports this package at start-up and only `ModelMachine` needs Hypothesis.

The pytest plugin must be named, because discovery would make pytest rewrite the library's assertions.
"""

from __future__ import annotations

from importlib import import_module
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from .assertions import assert_holds, replay
    from .machine import ModelMachine
else:
    _FILES = {"ModelMachine": "machine", "assert_holds": "assertions", "replay": "assertions"}

    def __getattr__(name):
        if name not in _FILES:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        return getattr(import_module(f".{_FILES[name]}", __name__), name)


__all__ = ["ModelMachine", "assert_holds", "replay"]
