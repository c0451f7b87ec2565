"""Notice the files that Python opens, through an audit hook."""

from __future__ import annotations

import os
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import cache
from pathlib import Path

_watchers: list[Callable[[Path], None]] = []


def watch_opened_files(watcher: Callable[[Path], None]) -> Callable[[], None]:
    """Call `watcher` before each file is opened, until the returned function is called."""
    _install_hook()
    _watchers.append(watcher)

    def stop() -> None:
        if watcher in _watchers:
            _watchers.remove(watcher)

    return stop


@contextmanager
def record_opened_files() -> Iterator[list[Path]]:
    """Collect the paths that Python opens inside the block."""
    opened: list[Path] = []
    stop = watch_opened_files(opened.append)
    try:
        yield opened
    finally:
        stop()


@cache
def _install_hook() -> None:
    """Add the audit hook once. It cannot be removed, and Python calls it for much else, such as each `id()`."""

    def notify(event: str, arguments: tuple[object, ...]) -> None:
        if event in ("open", "sqlite3.connect") and _watchers and isinstance(arguments[0], str | bytes | os.PathLike):
            for watcher in list(_watchers):
                watcher(Path(os.fsdecode(arguments[0])))

    sys.addaudithook(notify)
