"""Line input from files, pipes and standard input, with decompression, decoding and a length limit.

Each stage is a generator that passes on None while a live log has no new data.
"""

from __future__ import annotations

import codecs
import json
import os
import select
import stat
import sys
import zlib
from collections.abc import Callable, Generator, Iterator
from contextlib import nullcontext, suppress
from io import IncrementalNewlineDecoder
from itertools import chain
from typing import IO, Any

from ..models.language import ModelError

STANDARD_INPUT = "-"

MAX_LINE = 4 * 2**20
"""Maximum number of characters in a line, after decompression."""

_CHUNK = 2**16
_GZIP_MAGIC = b"\x1f\x8b"

Chunks = Iterator[bytes | None]


def read_lines(name: str, is_live: Callable[[], bool] = lambda: False) -> Generator[str | None]:
    """Yield the lines of a log with their terminators, and None when a live log has no complete line yet.

    Once `is_live` returns False, the log ends after the data written so far. A pipe also ends when it is closed.

    Raises:
        ModelError: The log is unreadable, has an overlong line or was replaced.
    """
    try:
        if name == STANDARD_INPUT and sys.stdin is None:
            raise OSError("standard input is closed")
        stdin = getattr(sys.stdin, "buffer", sys.stdin)
        with nullcontext(stdin) if name == STANDARD_INPUT else open(name, "rb") as file:
            yield from _split(name, _decode(_decompress(_read(name, file, is_live))))
    except (OSError, EOFError, UnicodeError, zlib.error) as error:
        reason = error.strerror if isinstance(error, OSError) and error.strerror else str(error)
        raise ModelError(
            "unreadable-log",
            f"cannot read {name}: {reason.lower()}",
            instead="give a UTF-8 text file, optionally compressed with gzip, or - for standard input",
        ) from error


def _read(name: str, file: IO[Any], is_live: Callable[[], bool]) -> Chunks:
    read = getattr(file, "read1", file.read)
    polls = is_live()
    can_grow = polls and name != STANDARD_INPUT and stat.S_ISREG(os.fstat(file.fileno()).st_mode)
    while True:
        # Sample the flag before reading, so that everything written before a stop request is read.
        keep_waiting = is_live()
        if not polls or _is_ready(file):
            if chunk := read(_CHUNK):
                yield chunk.encode() if isinstance(chunk, str) else chunk
                continue
            if not can_grow:
                return
            _check_not_replaced(name, file.fileno())
        if not keep_waiting:
            return
        yield None


def _is_ready(file: IO[Any]) -> bool:
    with suppress(OSError, ValueError):  # In-memory streams have no descriptor and never block.
        poller = select.poll()  # `select` rejects descriptors above 1023.
        poller.register(file, select.POLLIN)
        return bool(poller.poll(0))
    return True


def _check_not_replaced(name: str, descriptor: int) -> None:
    status = os.fstat(descriptor)
    if status.st_size < os.lseek(descriptor, 0, os.SEEK_CUR) or not os.path.samestat(status, os.stat(name)):
        raise ModelError(
            "replaced-log",
            f"{name} was truncated or replaced during validation",
            because="lines may have been lost",
            instead="append to a single file, and validate each run separately",
        )


def _read_magic(chunks: Chunks) -> Generator[None, None, bytes]:
    """Consume and return at least two bytes, unless the input is shorter."""
    head = b""
    for chunk in chunks:
        if chunk is None:
            yield None
        elif len(head := head + chunk) >= 2:
            break
    return head


def _decompress(chunks: Chunks) -> Chunks:
    # GzipFile cannot resume after reaching the end of a file that is still being written.
    head = yield from _read_magic(chunks)
    if not head.startswith(_GZIP_MAGIC):
        yield from chain([head], chunks)
        return
    member = zlib.decompressobj(16 + zlib.MAX_WBITS)
    for chunk in chain([head], chunks):
        if chunk is None:
            yield None
        while chunk := chunk.lstrip(b"\0") if chunk and member.eof else chunk:
            if member.eof:
                member = zlib.decompressobj(16 + zlib.MAX_WBITS)
            yield member.decompress(chunk, _CHUNK)
            chunk = member.unused_data if member.eof else member.unconsumed_tail
    if not member.eof:
        raise EOFError("the compressed data is truncated")


def _decode(chunks: Chunks) -> Iterator[str | None]:
    head = yield from _read_magic(chunks)
    encoding = json.detect_encoding(head)
    decoder = IncrementalNewlineDecoder(codecs.getincrementaldecoder(encoding)(), translate=True)
    for chunk in chain([head], chunks):
        yield None if chunk is None else decoder.decode(chunk)
    yield decoder.decode(b"", final=True)


def _split(name: str, texts: Iterator[str | None]) -> Iterator[str | None]:
    partial, count = "", 0
    for text in texts:
        if text is None:
            yield None
            continue
        lines = text.split("\n")
        lines[0] = partial + lines[0]
        if len(lines[0]) > MAX_LINE:
            raise ModelError(
                "bad-log",
                f"{name}:{count + 1}: the line is longer than {MAX_LINE:,} characters",
                instead="write one event per line, and log the size of a large collection instead of its contents",
            )
        partial = lines.pop()
        count += len(lines)
        # Concatenated files can have a byte order mark at the start of any line.
        yield from (line.removeprefix("\ufeff") + "\n" for line in lines)
    if partial := partial.removeprefix("\ufeff"):
        yield partial
