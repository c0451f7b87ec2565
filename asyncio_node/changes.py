"""The paths that a call is about to change, as its audit event shows them.

`shutil`, `pathlib`, `tempfile` and `logging` all end in a few functions of `os`, so `os.rename("a", "../b")` stands for
many ways to change `a` and `../b`. The few functions whose event is missing or incomplete are wrapped.

A harmless call that counts as a change costs an error message. A change that is missed may cost a file.
"""

from __future__ import annotations

import fcntl
import os
import sys
from collections.abc import Callable
from contextlib import suppress
from importlib import import_module
from typing import Any, NamedTuple
from urllib.parse import parse_qsl, unquote, urlsplit

from . import reports

_WRITE = "quorate.write"
"""The event of the wrappers. Its argument is a path."""

_CHANGING_FLAGS = os.O_WRONLY | os.O_RDWR | os.O_CREAT | os.O_TRUNC
_SQLITE_SUFFIXES = ("", "-journal", "-wal", "-shm")
_DBM_SUFFIXES = ("", ".db", ".dir", ".pag")


class _Operand(NamedTuple):
    """The positions of a path and its `dir_fd` in an event, and whether the call follows a link at the path's end."""

    verb: str
    path: int
    dir_fd: int | None
    follows_link: bool


_OPERANDS = {
    _WRITE: [_Operand("writes", 0, None, True)],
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
        return [Change("opens the database", make_absolute(path)) for path in _list_database_files(arguments[0])]
    if event == "open" and (isinstance(arguments[0], int) or not arguments[2] & _CHANGING_FLAGS):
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


def _list_database_files(database: Any) -> list[str]:
    path = os.fsdecode(database)
    if path.startswith("file:"):
        uri = urlsplit(path)
        if dict(parse_qsl(uri.query)).get("mode") in ("ro", "memory"):
            return []
        path = unquote(uri.path)
    if path in ("", ":memory:"):
        return []
    return [path + suffix for suffix in _SQLITE_SUFFIXES]


def add_missing_events() -> None:
    """Wrap the functions of the standard library that change a file which no audit event names."""
    for name, wrap in (("open", _wrap_open), ("mkfifo", _wrap_creation), ("mknod", _wrap_creation)):
        real = getattr(os, name)
        setattr(os, name, staticmethod(wrap(real)))  # like a built-in function, it must not bind to an instance
        if real in os.supports_dir_fd:
            os.supports_dir_fd.add(getattr(os, name))
    for name in ("_dbm", "_gdbm"):
        with suppress(ImportError):
            members = vars(import_module(name))
            members["open"] = _wrap_dbm(members["open"])
    with suppress(ImportError):
        import sqlite3

        sqlite3.connect = sqlite3.dbapi2.connect = _wrap_connect(sqlite3.connect)


def _wrap_open(real: Callable[..., int]) -> Callable[..., int]:
    def open_file(path: Any, flags: int, mode: int = 0o777, *, dir_fd: int | None = None) -> int:
        if dir_fd is not None and flags & _CHANGING_FLAGS:  # the event leaves out `dir_fd`
            return real(make_absolute(path, dir_fd), flags, mode)
        return real(path, flags, mode, dir_fd=dir_fd)

    return open_file


def _wrap_creation(real: Callable[..., None]) -> Callable[..., None]:
    def create(path: Any, *arguments: Any, **options: Any) -> None:
        sys.audit(_WRITE, make_absolute(path, options.get("dir_fd")))
        real(path, *arguments, **options)

    return create


def _wrap_dbm(real: Callable[..., Any]) -> Callable[..., Any]:
    def open_database(path: Any, flags: str = "r", *arguments: Any) -> Any:
        if not flags.startswith("r"):
            for suffix in _DBM_SUFFIXES:
                sys.audit(_WRITE, os.fsdecode(path) + suffix)
        return real(path, flags, *arguments)

    return open_database


def _wrap_connect(real: Callable[..., Any]) -> Callable[..., Any]:
    import sqlite3

    def authorize(action: int, database: str | None, *_: str | None) -> int:
        if action == sqlite3.SQLITE_ATTACH:  # `VACUUM INTO` attaches its target too
            if database is None:
                what = "the program attaches a database whose path cannot be checked"
                reports.refuse(what, "write the path in the statement, not as a parameter")
            for path in _list_database_files(database):
                sys.audit(_WRITE, path)
        return sqlite3.SQLITE_OK

    def connect(*arguments: Any, **options: Any) -> Any:
        connection = real(*arguments, **options)
        connection.set_authorizer(authorize)
        return connection

    return connect
