"""The faults of a node's files: a crash between two changes, and the loss of what has not been synced."""

from __future__ import annotations

import os
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from typing import Any

from .disturbances import POWER_LOSS
from .wire import Wire

EVENTS = frozenset(("open", "os.rename", "os.remove", "os.truncate", "mmap.__new__"))
"""The audit events that `Files.follow` takes."""


class Files:
    """The files that Python code writes in the node's directory. A C library such as SQLite syncs its own.

    `synced` outlives a crash. It has what a loss of power would leave of each file, whose name counts as durable.
    """

    def __init__(self, directory: str, synced: dict[str, bytes], wire: Wire) -> None:
        self.offer_crash: Callable[[str, Callable[[], None]], None] = lambda effect, before_crash: None
        """The place for a crash. It takes a description, and the change to make first if the node does crash."""
        self._directory = directory + os.sep
        self._synced = synced
        self._wire = wire
        self._is_own_write = False

    def follow(self, event: str, arguments: tuple[Any, ...]) -> None:
        """Take an audit event, which comes before the change."""
        if event == "mmap.__new__":  # nothing shows when a map is flushed
            for mapped in self._list_paths_of(arguments[0]):
                del self._synced[mapped]
            return
        if self._is_own_write or (event == "open" and not arguments[2] & os.O_ACCMODE):
            return
        path = self._resolve(arguments[0])
        if path is None:
            return
        if event == "open":
            self._open(path, arguments[2])
            return
        self._offer_crash(f"before {event.removeprefix('os.')} of", path)
        if event == "os.rename":
            self._rename(path, self._resolve(arguments[1]))
        elif event == "os.remove":
            self._synced.pop(path, None)

    def _resolve(self, file: Any) -> str | None:
        if isinstance(file, int):
            return None
        path = os.path.abspath(os.fsdecode(file))
        return path if path.startswith(self._directory) else None

    def _open(self, path: str, flags: int) -> None:
        is_new = not os.path.exists(path)
        if os.path.isdir(path) or (is_new and not flags & os.O_CREAT) or (flags & os.O_EXCL and not is_new):
            return
        if flags & os.O_DSYNC:
            self._synced.pop(path, None)
        elif is_new:
            self._synced[path] = b""
        elif path not in self._synced:
            self._synced[path] = _read(path)
        if is_new or flags & os.O_TRUNC:
            effect = "after creating" if is_new else "after emptying"
            self._offer_crash(effect, path, partial(self._write, path, b""))
        else:
            self._offer_crash("before opening", path)

    def _rename(self, source: str, target: str | None) -> None:
        if target is not None:
            self._synced.pop(target, None)
        for path in list(self._synced):
            if path == source or path.startswith(source + os.sep):
                content = self._synced.pop(path)
                if target is not None:
                    self._synced[target + path.removeprefix(source)] = content

    def sync(self, descriptor: int) -> None:
        """Stand in for `os.fsync`."""
        for path in self._list_paths_of(descriptor):
            self._offer_crash("before fsync of", path)
            self._synced[path] = _read(path)

    def sync_all(self) -> None:
        """Stand in for `os.sync`."""
        for path in self._synced:
            self._synced[path] = _read(path)

    def _list_paths_of(self, descriptor: int) -> list[str]:
        paths = []
        for path in self._synced:
            with suppress(OSError):
                if os.path.samestat(os.fstat(descriptor), os.stat(path)):
                    paths.append(path)
        return paths

    def _offer_crash(self, moment: str, path: str, before_crash: Callable[[], None] = lambda: None) -> None:
        self.offer_crash(f"stops {moment} {self._name(path)}", before_crash)

    def crash(self) -> None:
        """Lose the writes that have not been synced, if this crash is a loss of power."""
        for path in list(self._synced):
            if not os.path.realpath(path).startswith(self._directory):  # a link has taken its place
                del self._synced[path]
        unsynced = [path for path, content in self._synced.items() if os.path.isfile(path) and _read(path) != content]
        names = ", ".join(map(self._name, unsynced))
        if unsynced and self._wire.strikes(POWER_LOSS, f"loses the unsynced writes to {names}"):
            for path in unsynced:
                self._write(path, self._synced[path])
        for path in list(self._synced):
            if not os.path.isfile(path) or _read(path) == self._synced[path]:
                del self._synced[path]

    def _name(self, path: str) -> str:
        return path.removeprefix(self._directory)

    def _write(self, path: str, content: bytes) -> None:
        self._is_own_write = True
        with suppress(OSError), open(path, "wb") as file:  # the program's own call would have failed too
            file.write(content)
        self._is_own_write = False


def _read(path: str) -> bytes:
    try:
        with open(path, "rb") as file:
            return file.read()
    except OSError:
        return b""
