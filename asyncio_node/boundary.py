"""The folders in which the program may change files. Any other change ends the check before it happens.

A program that saves `Path(__file__).parent / "backup"` would overwrite the real backup with simulated values. An
exception would not do, since the program may catch it.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import Any, NoReturn

from . import changes, reports
from .changes import is_within, make_absolute
from .mirror import Mirror

STREAMS = (os.devnull, "/dev/zero", "/dev/tty", "/dev/stderr")
"""The files that anyone may write. Standard output is the same file as standard error here."""

_ADVICE = "use a relative path that stays in the current directory, or replace that code in the adapter"


class Boundary:
    """The guard of one process. All its folders are in `scratch`.

    Attributes:
        folders: Those that the program may change. At first they are the mirror and `temporary`.
        temporary: The folder for the temporary files of the first import.
        diverted: The folder for bytecode and logs, each at its real path below it. Every process may change it.
        is_busy: Whether the calls that are running are quorate's own.
    """

    def __init__(self, scratch: str) -> None:
        self.scratch = scratch
        self.mirror = Mirror(os.path.join(scratch, "mirror"))
        self.temporary = os.path.join(scratch, "temporary")
        self.diverted = os.path.join(scratch, "diverted")
        self.folders = [self.mirror.directory, self.temporary]
        self.is_busy = False
        self._import_folders = tuple(self.folders)
        os.mkdir(self.temporary)

    def prepare(self, event: str, arguments: tuple[Any, ...], path: str | None) -> None:
        """Let the mirror take a call of the first import, which may also read a `path`."""
        with self.working(), suppress(OSError):  # the call itself will fail
            if path is not None:
                self.mirror.prepare(make_absolute(path))
                if event in ("os.listdir", "os.scandir"):
                    self.mirror.prepare_listing(make_absolute(path))
            if event not in changes.EVENTS:
                return
            for change in changes.list_changes(event, arguments):
                if event == "os.remove":  # removing a link needs no copy of its file
                    self.mirror.prepare(os.path.dirname(change.path))
                else:
                    self.mirror.prepare(change.path, is_changed=True)

    def check(self, event: str, arguments: tuple[Any, ...], is_log: Callable[[str], bool]) -> None:
        """End with a usage error if a call would change a file outside. Nodes may share a log of the first import."""
        with self.working():
            for change in changes.list_changes(event, arguments):
                path = change.resolve()
                if self.contains(path) or (change.verb == "writes" and is_stream(change.path)):
                    continue
                if any(is_within(path, folder) for folder in self._import_folders) and is_log(path):
                    continue
                self.refuse(change.verb, path)

    def contains(self, path: str) -> bool:
        """Return whether a normalised, absolute path is in a folder that this process may change."""
        return any(is_within(path, folder) for folder in (*self.folders, self.diverted))

    def find_original(self, path: str) -> str:
        """Return the real path for which a normalised, absolute one stands."""
        return path.removeprefix(self.diverted).removeprefix(self.mirror.root)

    def refuse(self, verb: str, path: str) -> NoReturn:
        """End with a usage error for what the program does to a path."""
        shown = self.find_original(path)
        if is_within(shown, self.scratch):  # the name of that folder would mean nothing to the user
            shown = os.path.relpath(shown, self.folders[0])
        reports.refuse(f"the program {verb} a path outside its directory", _ADVICE, detail=shown)

    @contextmanager
    def working(self) -> Iterator[None]:
        """Mark the calls within as quorate's own."""
        self.is_busy = True
        try:
            yield
        finally:
            self.is_busy = False


def is_stream(path: str) -> bool:
    """Return whether a path leads to one of the `STREAMS`."""
    for stream in STREAMS:
        with suppress(OSError):
            if os.path.samefile(path, stream):
                return True
    return False
