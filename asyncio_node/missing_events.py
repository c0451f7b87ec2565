"""Audit events for the few functions of the standard library that change a file without naming it in one.

`dbm.gnu.open("/data/store", "n")` empties a database in C, and the event of `os.open` leaves out its `dir_fd`.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Callable
from contextlib import suppress
from importlib import import_module
from typing import Any

from . import reports
from .changes import CHANGING_FLAGS, WRITE, list_database_files, make_absolute

_DBM_SUFFIXES = ("", ".db", ".dir", ".pag")


def add_missing_events() -> None:
    """Wrap those functions in this process."""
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
        if dir_fd is not None and flags & CHANGING_FLAGS:
            return real(make_absolute(path, dir_fd), flags, mode)
        return real(path, flags, mode, dir_fd=dir_fd)

    return open_file


def _wrap_creation(real: Callable[..., None]) -> Callable[..., None]:
    def create(path: Any, *arguments: Any, **options: Any) -> None:
        sys.audit(WRITE, make_absolute(path, options.get("dir_fd")))
        real(path, *arguments, **options)

    return create


def _wrap_dbm(real: Callable[..., Any]) -> Callable[..., Any]:
    def open_database(path: Any, flags: str = "r", *arguments: Any) -> Any:
        if not flags.startswith("r"):
            for suffix in _DBM_SUFFIXES:
                sys.audit(WRITE, os.fsdecode(path) + suffix)
        return real(path, flags, *arguments)

    return open_database


def _wrap_connect(real: Callable[..., Any]) -> Callable[..., Any]:
    import sqlite3

    def authorize(action: int, database: str | None, *_: str | None) -> int:
        if action == sqlite3.SQLITE_ATTACH:  # `VACUUM INTO` attaches its target too
            if database is None:
                what = "the program attaches a database whose path cannot be checked"
                reports.refuse(what, "write the path in the statement, not as a parameter")
            for path in list_database_files(database):
                sys.audit(WRITE, path)
        return sqlite3.SQLITE_OK

    def connect(*arguments: Any, **options: Any) -> Any:
        connection = real(*arguments, **options)
        connection.set_authorizer(authorize)
        return connection

    return connect
