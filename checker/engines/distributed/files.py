"""Append-only files with concurrent readers and writers."""

from __future__ import annotations

import errno
import os
import tempfile
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from ...runtime.stop import Stop, StopReason
from .messages import ResourceExhausted


@contextmanager
def translate_io_errors(folder: Path) -> Iterator[None]:
    """Convert an `OSError` into `ResourceExhausted` for `folder`."""
    try:
        yield
    except OSError as error:
        is_full = error.errno in (errno.ENOSPC, errno.EDQUOT, errno.EFBIG)
        why = "is full" if is_full else f"cannot be used: {error.strerror}"
        raise ResourceExhausted(Stop(f"the disk of {folder} {why}", StopReason.DISK)) from error


def sync_folder(folder: Path) -> None:
    """Make a folder's entries durable. Raises: `OSError`."""
    handle = os.open(folder, os.O_RDONLY)
    try:
        os.fsync(handle)
    finally:
        os.close(handle)


class GrowingFile:
    """A new file, currently `size` bytes long. An unnamed file is deleted when the process exits.

    I/O errors raise `ResourceExhausted`.
    """

    def __init__(self, folder: Path | None, name: str = "") -> None:
        self.folder = folder or Path(tempfile.gettempdir())
        self.size = 0
        self._lock = threading.Lock()
        with translate_io_errors(self.folder):
            self.folder.mkdir(parents=True, exist_ok=True)
            self._file = (self.folder / name).open("xb+") if name else tempfile.TemporaryFile(dir=folder)  # noqa: SIM115 (open for the life of this object)
            if name:
                sync_folder(self.folder)
        self.handle = self._file.fileno()

    def reserve(self, size: int) -> int:
        """Reserve `size` bytes and return their offset."""
        with self._lock:
            self.size += size
            return self.size - size

    def write(self, offset: int, data: bytes | memoryview) -> None:
        """Write to a reserved range."""
        left = memoryview(data).cast("B")
        with translate_io_errors(self.folder):
            while left:
                written = os.pwrite(self.handle, left, offset)
                left, offset = left[written:], offset + written

    def read(self, offset: int, into: memoryview) -> None:
        """Fill `into` with the bytes at `offset`."""
        with translate_io_errors(self.folder):
            if os.preadv(self.handle, [into], offset) != into.nbytes:
                raise OSError(errno.EIO, os.strerror(errno.EIO))

    def clear(self) -> None:
        """Truncate the file. No other thread may be using it."""
        with translate_io_errors(self.folder):
            os.ftruncate(self.handle, 0)
        self.size = 0

    def sync(self) -> None:
        """Make all writes durable."""
        with translate_io_errors(self.folder):
            os.fsync(self.handle)

    def close(self) -> None:
        """Close the file."""
        self._file.close()
