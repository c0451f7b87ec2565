"""The paths that a call is about to change, as its audit event shows them.

`shutil`, `pathlib`, `tempfile` and `logging` all end in a few functions of `os`, so `os.rename("a", "../b")` stands for
many ways to change `a` and `../b`.

A harmless call that counts as a change costs an error message. A change that is missed may cost a file.
"""

from __future__ import annotations

import fcntl
import os
import sys
from typing import Any, NamedTuple
from urllib.parse import parse_qsl, unquote, urlsplit

WRITE = "quorate.write"
"""The event that `missing_events` adds. Its argument is a path."""

CHANGING_FLAGS = os.O_WRONLY | os.O_RDWR | os.O_CREAT | os.O_TRUNC
_SQLITE_SUFFIXES = ("", "-journal", "-wal", "-shm")


class _Operand(NamedTuple):
    """The positions of a path and its `dir_fd` in an event, and whether the call follows a link at the path's end."""

    verb: str
    path: int
    dir_fd: int | None
    follows_link: bool


_OPERANDS = {
    WRITE: [_Operand("writes", 0, None, True)],
    "open": [_Operand("writes", 0, None, True)],
    "os.truncate": [_Operand("truncates", 0, None, True)],
    "os.mkdir": [_Operand("creates", 0, 2, False)],
    "os.symlink": [_Operand("creates", 1, 2, False)],
    "os.link": [_Operand("makes a hard link to", 0, 2, True), _Operand("creates", 1, 3, False)],
    "os.remove": [_Operand("removes", 0, 1, False)],
    "os.rmdir": [_Operand("removes", 0, 1, False)],
    "os.rename": [_Operand("moves", 0, 2, False), _Operand("moves a file to", 1, 3, False)],
    "os.chmod": [_Operand("changes the mode of", 0, 2, True)],
    "os.chown": [_Operand("changes the owner of", 0, 3, True)],
    "os.utime": [_Operand("changes the times of", 0, 3, True)],
    "os.chflags": [_Operand("changes the flags of", 0, None, True)],
    "os.setxattr": [_Operand("changes an attribute of", 0, None, True)],
    "os.removexattr": [_Operand("changes an attribute of", 0, None, True)],
}

EVENTS = frozenset((*_OPERANDS, "sqlite3.connect"))
"""The audit events that `list_changes` takes."""


class Change(NamedTuple):
    """A change of an absolute `path`, which may still contain links and `..`."""

    verb: str
    path: str
    follows_link: bool = True

    def resolve(self) -> str:
        """Return the path that the system will change."""
        folder, name = os.path.split(self.path)
        if self.follows_link or name in ("", os.curdir, os.pardir):
            return os.path.realpath(self.path)
        return os.path.join(os.path.realpath(folder), name)


def list_changes(event: str, arguments: tuple[Any, ...]) -> list[Change]:
    """Return the changes that follow an audit event."""
    if event == "sqlite3.connect":
        return [Change("opens a database at", make_absolute(path)) for path in list_database_files(arguments[0])]
    if event == "open" and not arguments[2] & CHANGING_FLAGS:
        return []
    if event in ("open", "os.truncate") and isinstance(arguments[0], int):  # its opening has been checked
        return []
    changes = []
    for operand in _OPERANDS[event]:
        dir_fd = None if operand.dir_fd is None else arguments[operand.dir_fd]
        path = make_absolute(arguments[operand.path], dir_fd)
        if event == "os.mkdir" and os.path.lexists(path):  # it fails, as `exist_ok` expects
            continue
        changes.append(Change(operand.verb, path, operand.follows_link))
    return changes


def make_absolute(file: Any, dir_fd: int | None = None) -> str:
    """Return the path of a name or a descriptor. Unlike `abspath`, keep `..`, which may follow a link."""
    if isinstance(file, int):
        return _find_path(file)
    path = os.fsdecode(file)
    if os.path.isabs(path):
        return path
    if dir_fd is None or dir_fd < 0:
        return os.path.join(os.fsdecode(os.getcwdb()), path)  # `getcwd` would count as a call of the program
    return os.path.join(_find_path(dir_fd), path)


def is_within(path: str, folder: str) -> bool:
    """Return whether a normalised path is a folder, or lies below it."""
    return path == folder or path.startswith(folder + os.sep)


def _find_path(descriptor: int) -> str:
    os.fstat(descriptor)  # it fails for a closed file, as the call would
    if sys.platform == "darwin":
        return os.fsdecode(fcntl.fcntl(descriptor, fcntl.F_GETPATH, bytes(1024)).rstrip(b"\0"))
    return os.readlink(f"/proc/self/fd/{descriptor}")


def list_database_files(database: Any) -> list[str]:
    """Return the files that SQLite may change for a name or a URI."""
    path = os.fsdecode(database)
    if path.startswith("file:"):
        uri = urlsplit(path)
        query = dict(parse_qsl(uri.query))
        if query.get("mode") in ("ro", "memory") or query.get("immutable") == "1":
            return []
        path = unquote(uri.path)
    if path in ("", ":memory:"):
        return []
    return [path + suffix for suffix in _SQLITE_SUFFIXES]
