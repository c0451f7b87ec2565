"""Observation of the lines that model code runs."""

from __future__ import annotations

import sys
import threading
from collections.abc import Callable, Collection, Iterator
from contextlib import contextmanager
from functools import cache
from sys import monitoring
from types import CodeType, FrameType
from typing import Any

TraceFunction = Callable[[FrameType, str, Any], Any]
"""A callback for `sys.settrace`. On a call, it returns the callback for that frame's lines, or None to skip them."""

_TOOL_IDS = (4, 3, 5, 2, 1, 0)
"""The ids of `sys.monitoring`. Python reserves the first two for no kind of tool."""

_TOOL_LOCK = threading.Lock()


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


@contextmanager
def watch_lines(codes: Collection[CodeType], on_line: Callable[[FrameType, int | None], None]) -> Iterator[None]:
    """Report each line that this thread runs in some functions, and None for each return.

    Use it for a context that is entered very often. Each `Tracing` makes Python instrument all code again, which takes
    far longer than a step.
    """
    thread = threading.get_ident()

    def note_line(_: CodeType, line: int) -> None:
        if threading.get_ident() == thread:
            on_line(sys._getframe(1), line)

    def note_return(*_: object) -> None:
        if threading.get_ident() == thread:
            on_line(sys._getframe(1), None)

    events = monitoring.events
    with _TOOL_LOCK:
        tool = _claim_tool()
        monitoring.register_callback(tool, events.LINE, note_line)
        monitoring.register_callback(tool, events.PY_RETURN, note_return)
        try:
            for code in codes:
                monitoring.set_local_events(tool, code, events.LINE | events.PY_RETURN)
            yield
        finally:
            for code in codes:
                monitoring.set_local_events(tool, code, events.NO_EVENTS)


@cache
def _claim_tool() -> int:
    """Return an id for this process to keep, since freeing it would instrument all code again."""
    tool = next(tool for tool in _TOOL_IDS if monitoring.get_tool(tool) is None)
    monitoring.use_tool_id(tool, "quorate")
    return tool
