"""A key-value store that a process shares with the workers that it forks later."""

from __future__ import annotations

import fcntl
import hashlib
import os
import struct
import time
import weakref
import zlib
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress

_HEADER = struct.Struct("<16sQI")
"""The digest of an entry's key, and the length and checksum of its value."""

_POLL_SECONDS = 0.005


class SharedStore:
    """Entries appended to a file that has no name, so no other process can reach it and nothing is left behind.

    If that file cannot be created or written, an entry is visible only to its writer and the writer's later forks.
    """

    def __init__(self) -> None:
        self._own: dict[bytes, bytes] = {}
        self._index: dict[bytes, tuple[int, int, int]] = {}
        self._scanned = 0
        self._file = _anonymous_file()
        if self._file is not None:
            weakref.finalize(self, os.close, self._file)

    def get(self, key: str) -> bytes | None:
        """Return the value that any process stored under a key, or None."""
        digest = _digest(key)
        if digest in self._own or self._file is None:
            return self._own.get(digest)
        while len(header := os.pread(self._file, _HEADER.size, self._scanned)) == _HEADER.size:
            name, size, checksum = _HEADER.unpack(header)
            start = self._scanned + _HEADER.size
            if start + size > os.fstat(self._file).st_size:
                break  # The entry is still being written.
            self._index[name], self._scanned = (size, start, checksum), start + size
        if digest not in self._index:
            return None
        size, start, checksum = self._index[digest]
        value = os.pread(self._file, size, start)
        return value if zlib.crc32(value) == checksum else None  # A writer may have been killed halfway.

    def put(self, key: str, value: bytes) -> None:
        """Store a value."""
        self._own[digest := _digest(key)] = value
        if self._file is not None:
            with suppress(OSError):
                os.write(self._file, _HEADER.pack(digest, len(value), zlib.crc32(value)) + value)

    @contextmanager
    def exclusive(self, key: str, poll: Callable[[], None]) -> Iterator[None]:
        """Wait until no other process works on a key, calling `poll` meanwhile. A process that dies releases it."""
        byte = int.from_bytes(_digest(key)[:4]) >> 1
        while not self._lock(fcntl.LOCK_EX | fcntl.LOCK_NB, byte):
            poll()
            time.sleep(_POLL_SECONDS)
        try:
            yield
        finally:
            self._lock(fcntl.LOCK_UN, byte)

    def _lock(self, operation: int, byte: int) -> bool:
        """Return False if another process holds the lock. Without locks, work is only repeated."""
        try:
            if self._file is not None:
                fcntl.lockf(self._file, operation, 1, byte)
        except OSError as error:
            return not isinstance(error, BlockingIOError | PermissionError)
        return True


def _digest(key: str) -> bytes:
    return hashlib.blake2b(key.encode(), digest_size=16).digest()


def _anonymous_file() -> int | None:
    import tempfile  # slow to import

    try:
        with tempfile.TemporaryFile() as file:
            fcntl.fcntl(file, fcntl.F_SETFL, os.O_APPEND)
            return os.dup(file.fileno())
    except OSError:
        return None
