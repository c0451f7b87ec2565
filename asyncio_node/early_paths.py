"""The relative paths that a program uses while it is imported, such as those of its settings and its saved state.

The first import happens in a mirror of the user's directory. Each node gets a copy of what it has found there, and the
result of that import is right for a node as long as the node has not changed any of it.
"""

from __future__ import annotations

import os
from pathlib import Path

MAX_BYTES = 2**20
"""The size of the largest file that is copied and compared. A larger one is taken to be no node's state."""

Content = bytes | tuple[str, ...] | None
"""The bytes of a file, the names in a directory that has been listed, or None if there is no such path."""


class EarlyPaths:
    """The paths, each with what it held after the first import."""

    def __init__(self) -> None:
        self._used: set[str] = set()
        self._written: set[str] = set()
        self._listed: set[str] = set()
        self._contents: dict[str, Content] = {}

    def note(self, path: str, use: str) -> None:
        """Note a `use` of a path, which is "write" or the name of an audit event."""
        path = os.path.normpath(path)
        if os.path.isabs(path) or path.startswith(os.pardir):
            return
        self._used.add(path)
        if use == "write":
            self._written.add(path)
            if folder := os.path.dirname(path):  # the program may count on it, as on `logs`
                self._used.add(folder)
        elif use in ("os.listdir", "os.scandir"):
            self._listed.add(path)

    def record(self) -> None:
        """Read the paths. A file that the import writes is each node's own from the start."""
        for path in sorted(self._used - self._written):
            if not os.path.isfile(path) or os.path.getsize(path) <= MAX_BYTES:
                self._contents[path] = self._read(path)

    def copy_to(self, directory: str) -> None:
        """Fill the directory of a new node."""
        for path, content in self._contents.items():
            target = Path(directory, path)
            if isinstance(content, bytes):
                target.parent.mkdir(parents=True, exist_ok=True)
                target.write_bytes(content)
            elif content is not None:
                target.mkdir(parents=True, exist_ok=True)

    def have_changed(self) -> bool:
        """Return whether an import in the current directory would find anything else."""
        return any(self._read(path) != content for path, content in self._contents.items())

    def _read(self, path: str) -> Content:
        try:
            if os.path.isdir(path):
                return tuple(sorted(os.listdir(path))) if path in self._listed else ()
            return Path(path).read_bytes() if os.path.isfile(path) else None
        except OSError:
            return None
