"""The logs that a program opens outside its directory while it is imported. They go to the scratch folder instead.

`logging.basicConfig(filename="/var/log/store.log")` is no reason to refuse a program, but the real log must not get
simulated lines. A program that reads such a file would miss what it has written, so that is refused.
"""

from __future__ import annotations

import builtins
import io
import logging
import os
from typing import Any

from .boundary import Boundary, is_stream
from .changes import make_absolute
from .outputs import is_called_by_program
from .script import Script


class DivertedLogs:
    """The files that the first import opens only for writing, with `open` or a handler of `logging`."""

    def __init__(self, script: Script, boundary: Boundary) -> None:
        self._script = script
        self._boundary = boundary
        self._logs: set[str] = set()
        self._read_early: set[str] = set()

    def __bool__(self) -> bool:
        return bool(self._logs)

    def install(self) -> None:
        """Wrap `open` and `logging.FileHandler` in this process."""
        real_open = io.open
        real_init = logging.FileHandler.__init__

        def open_file(file: Any, mode: str = "r", *arguments: Any, **options: Any) -> Any:
            if mode.strip("bt") in ("w", "a") and not options.get("opener"):
                file = self._divert(file)
            return real_open(file, mode, *arguments, **options)

        def init_handler(handler: logging.FileHandler, filename: Any, *arguments: Any, **options: Any) -> None:
            real_init(handler, self._divert(filename), *arguments, **options)  # it also rotates by that name

        for module in (builtins, io):
            vars(module)["open"] = staticmethod(open_file)  # like a built-in function, it must not bind to an instance
        logging.FileHandler.__init__ = init_handler  # type: ignore[assignment, method-assign]  # that is the purpose

    def note_read(self, file: str) -> None:
        """Note that a path is looked at, and end with a usage error if the program does that to a log."""
        if not (self._script.is_first_run or self._logs) or not is_called_by_program():
            return
        path = os.path.normpath(make_absolute(file))
        original = self._boundary.find_original(path)
        if original in self._logs:
            self._boundary.refuse("writes and reads", original)
        if self._script.is_first_run:
            self._read_early.add(original)

    def _divert(self, file: Any) -> Any:
        if isinstance(file, int) or self._boundary.is_busy or not (self._script.is_first_run or self._logs):
            return file
        path = os.path.normpath(make_absolute(file))
        original = self._boundary.find_original(path)
        with self._boundary.working():
            if self._boundary.contains(path) or is_stream(path) or original in self._read_early:
                return file
            if self._script.is_first_run:
                self._logs.add(original)
            if original not in self._logs:
                return file
            log = self._boundary.diverted + original
            os.makedirs(os.path.dirname(log), exist_ok=True)
            return log
