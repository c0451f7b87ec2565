"""The folders in which the program may change files. Any other change ends the check before it happens.

A program that saves `Path(__file__).parent / "backup"` would overwrite the real backup with simulated values. An
exception would not do, since the program may catch it.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import Any

from . import changes, reports
from .changes import Change, is_within, make_absolute
from .mirror import Mirror

_STREAMS = (os.devnull, "/dev/zero", "/dev/tty", 2)
"""The files that anyone may write. Standard output is the same file as standard error here."""

_ADVICE = "give it a relative path that stays in the current directory, or replace that code in the adapter"


class Boundary:
    """The guard of one process.

    Attributes:
        folders: Those that it may change. At first they are the mirror and `temporary`.
        temporary: The folder for the temporary files of the first import.
        is_busy: Whether the calls that are running are its own.
    """

    def __init__(self, scratch: str) -> None:
        self.mirror = Mirror(os.path.join(scratch, "mirror"))
        self.temporary = os.path.join(scratch, "temporary")
        self.folders = [self.mirror.directory, self.temporary]
        self.is_busy = False
        self._import_folders = tuple(self.folders)
        os.mkdir(self.temporary)

    def prepare(self, event: str, arguments: tuple[Any, ...], path: str | None) -> None:
        """Let the mirror take a call of the first import, which may also read a `path`."""
        with self._working(), suppress(OSError):  # the call itself will fail
            if path is not None:
                self.mirror.prepare(make_absolute(path))
                if event in ("os.listdir", "os.scandir"):
                    self.mirror.prepare_listing(make_absolute(path))
            if event in changes.EVENTS and event != "os.remove":  # removing a link needs no copy
                for change in changes.list_changes(event, arguments):
                    self.mirror.prepare(change.path, is_changed=True)

    def check(self, event: str, arguments: tuple[Any, ...], is_log: Callable[[str], bool]) -> None:
        """End with a usage error if a call would change a file outside. Nodes may share a log of the first import."""
        with self._working():
            for change in changes.list_changes(event, arguments):
                path = change.resolve()
                if any(is_within(path, folder) for folder in self.folders) or _is_harmless(change, path):
                    continue
                if any(is_within(path, folder) for folder in self._import_folders) and is_log(path):
                    continue
                shown = path.removeprefix(self.mirror.root)
                reports.refuse(f"the program {change.verb} a path outside its directory", _ADVICE, detail=shown)

    @contextmanager
    def _working(self) -> Iterator[None]:
        self.is_busy = True
        try:
            yield
        finally:
            self.is_busy = False


def _is_harmless(change: Change, path: str) -> bool:
    if "__pycache__" in path.split(os.sep):
        return True
    if sys.pycache_prefix and "importlib._bootstrap" in reports.find_caller():
        return True
    if change.verb == "writes":
        for stream in _STREAMS:
            with suppress(OSError):
                if os.path.samestat(os.stat(change.path), os.stat(stream)):
                    return True
    return False
