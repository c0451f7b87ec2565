"""Observation of the lines that model code runs."""

from __future__ import annotations

import sys
from collections.abc import Callable
from types import FrameType
from typing import Any

TraceFunction = Callable[[FrameType, str, Any], Any]
"""A callback for `sys.settrace`. On a call, it returns the callback for that frame's lines, or None to skip them."""


class Tracing:
    """A context manager that reports each call inside it to a callback. Any debugger is suspended meanwhile.

    The callback also sees the frames of quorate and of Python, which `origin_of` tells from those of the model.
    It is a class because a generator would add the frames of `contextlib`.
    """

    def __init__(self, on_call: TraceFunction) -> None:
        self._on_call = on_call
        self._outer: Any = None

    def __enter__(self) -> None:
        self._outer = sys.gettrace()
        sys.settrace(self._on_call)

    def __exit__(self, *_: object) -> None:
        sys.settrace(self._outer)
