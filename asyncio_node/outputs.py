"""The files that a program opens only for writing while it is imported, such as a debug log or a write-ahead log.

The two look alike until the program reads one. So each node gets its own from a second import wherever that works.
Elsewhere the nodes share the file, which is harmless until one of them reads it, and that is a warning.
"""

from __future__ import annotations

import os
import sys
import traceback
from collections.abc import Callable
from dataclasses import dataclass

from . import reports

_FILE_KEEPERS = ("logging", "logging.handlers", f"{__package__}.files", f"{__package__}.early_paths")
"""The modules that look at a file, to rotate it or to simulate a fault, and pass nothing on to the program."""


@dataclass
class _Output:
    note_effect: Callable[[], None]
    """Treats the file as data, like one that is also open for reading."""
    is_of_library: bool


class Outputs:
    """The files, by normalised path. The first import runs in `folder`."""

    def __init__(self, folder: str) -> None:
        self._folder = folder + os.sep
        self._outputs: dict[str, _Output] = {}
        self._read_early: set[str] = set()
        self._own: set[str] = set()
        """The files that this node has opened in its own directory."""

    def __bool__(self) -> bool:
        return bool(self._outputs)

    def add(self, path: str, note_effect: Callable[[], None], *, is_of_library: bool) -> None:
        """Note a file that the first import opens."""
        self._outputs.setdefault(os.path.normpath(path), _Output(note_effect, is_of_library))

    def note_early_read(self, path: str) -> None:
        """Note that the first import looks at a path."""
        if is_called_by_program():
            self._read_early.add(os.path.normpath(path).removeprefix(self._folder))

    def end_first_run(self) -> bool:
        """Drop the files that the import has also read. Return whether a second one would give a node its own."""
        for path in list(self._outputs):
            if path.removeprefix(self._folder) in self._read_early:
                self._outputs.pop(path).note_effect()
        return any(_is_inside(path) and not output.is_of_library for path, output in self._outputs.items())

    def note_write(self, path: str) -> None:
        """Note that a node opens a file only for writing."""
        path = os.path.normpath(path)
        output = self._find(path)
        if output is not None and _is_inside(path) and not output.is_of_library:
            self._own.add(path)

    def is_log(self, path: str) -> bool:
        """Return whether a file that a node is changing is one of these, or one that `logging` opens or rotates."""
        return path in self._outputs or not is_called_by_program()

    def note_read(self, path: str) -> None:
        """Note that a node looks at a path, which is relative if it is in the node's directory."""
        path = os.path.normpath(path)
        output = self._find(path)
        if output is None or not is_called_by_program():
            return
        if path not in self._own:
            problem = "the program reads a file that it opened while it was imported, and that all nodes and runs share"
            advice = "open it inside main, with a relative path"
            reports.remark("warnings", f"{reports.current_line()}: {problem}; {advice}\n{path}")

    def _find(self, path: str) -> _Output | None:
        # `logging` makes a path absolute.
        return self._outputs.get(path) or self._outputs.get(os.path.join(self._folder, path))

    def share_all(self) -> None:
        """Note that this node goes on with the files of the first import."""
        self._own.clear()


def _is_inside(path: str) -> bool:
    """Return whether a normalised path is relative, and stays within the current directory."""
    return not path.startswith((os.sep, os.pardir + os.sep))


def is_called_by_program() -> bool:
    """Return whether the program may learn the result of the running call."""
    for frame, _ in traceback.walk_stack(sys._getframe()):
        if frame.f_globals.get("__name__") in _FILE_KEEPERS:
            return False
        if reports.is_program(frame.f_code.co_filename):
            return True
    return False
