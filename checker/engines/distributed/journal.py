"""Append-only log of a shard's states, level by level.

The last level is the frontier, and any prefix of levels is a checkpoint. Trace reconstruction reads the levels in
reverse. The file is a sequence of chunks, each a header followed by packed states.
"""

from __future__ import annotations

import os
import secrets
import struct
import threading
import zlib
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from ....models.language import ModelError
from ..native.base.memory import CELL
from .files import GrowingFile
from .rows import Rows, allocate_rows

NAMES = "shard-*.states"
_HEAD = struct.Struct("<HHI")
"""Chunk header: state count, count of leading states that satisfy the constraints, checksum."""


class Segment(NamedTuple):
    """The byte range that holds one shard's part of a level. `frontier` counts the states to expand."""

    file: str
    start: int
    end: int
    frontier: int
    shard: int
    shards: int


class Journal:
    """Writer of one journal and reader of all journals in its folder. The file is temporary unless `durable`."""

    def __init__(self, folder: Path | None, words: int, *, durable: bool) -> None:
        # Never reuse a name: a shard that is presumed lost may still be writing.
        self._name = NAMES.replace("*", secrets.token_hex(8)) if durable else ""
        self.file = GrowingFile(folder, self._name)
        self._words = words
        self._start = self._frontier = 0
        self._lock = threading.Lock()

    def append(self, states: Rows, within: int) -> None:
        """Append fewer than 2^16 states, the first `within` of them to be expanded. Raises: `ResourceExhausted`."""
        if len(states):
            offset = self.file.reserve(_HEAD.size + states.nbytes)
            self.file.write(offset, _HEAD.pack(len(states), within, _checksum(self._name, offset, within, states)))
            self.file.write(offset + _HEAD.size, states.data)
            with self._lock:
                self._frontier += within

    def seal(self, shard: int = 0, shards: int = 1) -> Segment:
        """Finish the current segment and return it, syncing a durable journal. Raises: `ResourceExhausted`."""
        if self._name and self.file.size > self._start:
            self.file.sync()
        segment = Segment(self._name, self._start, self.file.size, self._frontier, shard, shards)
        self._start, self._frontier = self.file.size, 0
        return segment

    def clear(self) -> None:
        """Discard all states. Raises: `ResourceExhausted`."""
        self.file.clear()
        self._start = self._frontier = 0

    def states(self, segment: Segment) -> Iterator[Rows]:
        """Yield all states of a segment. Raises: `ModelError` if it is damaged."""
        return (states for states, _ in self.chunks(segment))

    def frontier(self, segment: Segment) -> Iterator[Rows]:
        """Yield the states to expand. Raises: `ModelError` if the segment is damaged."""
        return (states[:within] for states, within in self.chunks(segment) if within)

    def chunks(self, segment: Segment, words: int = 0) -> Iterator[tuple[Rows, int]]:
        """Yield the chunks as they were appended. Give the `words` of their states if they have another layout.

        Raises: `ModelError` if the segment is damaged.
        """
        path = self.file.folder / segment.file
        try:
            with open(path if segment.file else os.dup(self.file.handle), "rb", buffering=0) as file:
                yield from self._read(file.fileno(), segment, words or self._words)
        except OSError as error:
            raise damage_error(path, f"it cannot be read: {error.strerror}") from error

    def _read(self, handle: int, segment: Segment, words: int) -> Iterator[tuple[Rows, int]]:
        offset, path = segment.start, self.file.folder / segment.file
        while offset < segment.end:
            count, within, checksum = _HEAD.unpack(os.pread(handle, _HEAD.size, offset).ljust(_HEAD.size, b"\0"))
            states, size = allocate_rows(count, words), count * words * CELL
            is_whole = count and os.preadv(handle, [states.data], offset + _HEAD.size) == size
            if not is_whole or checksum != _checksum(segment.file, offset, within, states):
                raise damage_error(path, f"the chunk at byte {offset:,} is truncated or corrupt")
            yield states, within
            offset += _HEAD.size + size


def _checksum(name: str, offset: int, within: int, states: Rows) -> int:
    """Checksum a chunk together with its location, to detect misplaced chunks."""
    return zlib.crc32(states.data, zlib.crc32(f"{name} {offset} {within}".encode()))


def damage_error(
    path: Path, why: str, instead: str = "restore it from a backup, or start again in another folder"
) -> ModelError:
    """Build the error for a damaged checkpoint file."""
    return ModelError("damaged-checkpoint", f"{path} is damaged", because=why, instead=instead)
