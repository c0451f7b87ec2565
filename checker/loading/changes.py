"""Find the files that a model reads, and notice when they change.

A model has a handful of files, so they are polled. A library for file events would need a thread in a process that
forks, and would miss saves on a network drive or in a container's mount.
"""

from __future__ import annotations

import os
import sys
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from typing import Any

from ...models.language.origins import is_bundled_file
from ..core.source_files import is_model_file

POLL_SECONDS = 0.02

Stamps = dict[str, tuple[int, ...] | None]
"""For each absolute path, numbers that a save changes, or None if it does not exist."""

_SYSTEM_FOLDERS = ("/proc/", "/sys/", "/dev/")


def stamps_of(paths: Iterable[str]) -> Stamps:
    """Return the present stamps of files and folders."""
    return {path: _stamp(path) for path in paths}


def _stamp(path: str) -> tuple[int, ...] | None:
    try:
        status = os.stat(path)
    except OSError:
        return None
    # An editor that saves by renaming changes the inode, even if it keeps the size and the time.
    return status.st_mtime_ns, status.st_ctime_ns, status.st_size, status.st_ino


def have_changed(stamps: Stamps) -> bool:
    """Return whether a file has been saved, deleted or created since it got its stamp."""
    return stamps_of(stamps) != stamps


def wait_for_change(stamps: Stamps) -> str:
    """Wait until a file has changed and all are at rest, since a save takes several writes. Return its path."""
    while (present := stamps_of(stamps)) == stamps:
        time.sleep(POLL_SECONDS)
    changed = [path for path in stamps if present[path] != stamps[path]]
    time.sleep(POLL_SECONDS)
    while have_changed(present):
        present = stamps_of(stamps)
        time.sleep(POLL_SECONDS)
    return min(changed, key=os.path.isdir)


@contextmanager
def files_read(report: Callable[[Stamps], None]) -> Iterator[None]:
    """Report each of the user's files that the block opens for reading, with its stamp from just before.

    That covers a module with a syntax error, and a data file with constants. Python cannot remove an audit hook, so
    use this only in a worker.
    """
    is_recording = True

    def record(event: str, arguments: tuple[Any, ...]) -> None:
        if is_recording and event == "open" and not isinstance(arguments[0], int):
            path, _, flags = arguments
            path = os.path.abspath(os.fsdecode(path))
            if flags & os.O_ACCMODE == os.O_RDONLY and _is_users(path):
                report(stamps_of([path]))

    sys.addaudithook(record)
    try:
        yield
    finally:
        is_recording = False


def list_searched_folders() -> list[str]:
    """Return the user's folders in which Python has looked for a module, such as a package without `__init__.py`."""
    folders = [os.path.abspath(folder) for folder in sys.path_importer_cache]
    return [folder for folder in folders if _is_users(os.path.join(folder, "module.py"))]


def _is_users(path: str) -> bool:
    is_installed = "site-packages" in path or is_bundled_file(path)
    is_generated = path.endswith(".pyc") or os.path.basename(path).startswith("<")
    return is_model_file(path) and not (is_installed or is_generated or path.startswith(_SYSTEM_FOLDERS))
