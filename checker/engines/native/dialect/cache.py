"""On-disk cache of compiled objects."""

from __future__ import annotations

import contextlib
import hashlib
import os
import platform
import stat
import sys
import time
from collections.abc import Iterator
from functools import cache as once
from importlib.util import find_spec
from itertools import accumulate, takewhile
from pathlib import Path
from typing import NamedTuple

MAX_BYTES = 256 << 20
SUFFIX = ".native"
STALE_SECONDS = 3600  # age at which a temporary file counts as abandoned
_TEMPORARY_PREFIX, _TEMPORARY_SUFFIX = ".quorate-", ".partial"
_MAGIC = b"quorate native 2\n"
_DIGEST = 32


class Cache:
    """LRU cache of at most `most` bytes. It is always empty without a usable folder.

    Processes may share the folder. Entries are executed, so a file is trusted only if the current user owns it and no
    other user can write it. The folder may hold other files too: they are never deleted and do not count.
    """

    def __init__(self, folder: Path | None, most: int = MAX_BYTES) -> None:
        self.folder = folder
        self.most = most

    def get(self, key: str) -> bytes | None:
        """Return the cached object, or None. Delete a damaged entry."""
        if self.folder is None:
            return None
        path = self.folder / (key + SUFFIX)
        data = _read_trusted(path)
        if data is None:
            return None
        object_file = _unpack(key, data)
        with contextlib.suppress(OSError):
            if object_file is None:
                path.unlink()
            else:
                os.utime(path)  # record the access for LRU eviction
        return object_file

    def put(self, key: str, object_file: bytes) -> None:
        """Store an object; does nothing if the folder cannot be written."""
        if self.folder is None:
            return
        with contextlib.suppress(OSError):
            self.folder.mkdir(mode=0o700, parents=True, exist_ok=True)
            self._replace(self.folder, key, _pack(key, object_file))
            self._shrink(self.folder)

    def _replace(self, folder: Path, key: str, data: bytes) -> None:
        import tempfile  # slow to import

        handle, name = tempfile.mkstemp(_TEMPORARY_SUFFIX, _TEMPORARY_PREFIX, folder)  # private to this user
        try:
            with os.fdopen(handle, "wb") as file:
                file.write(data)
            os.replace(name, folder / (key + SUFFIX))
        except OSError:
            os.unlink(name)
            raise

    def _shrink(self, folder: Path) -> None:
        files = sorted(_files(folder), key=lambda f: f.used, reverse=True)
        entries = [file for file in files if file.path.suffix == SUFFIX]
        doomed = [file for file in files if _is_abandoned(file)]
        if sum(file.size for file in entries) > self.most:  # only then is it worth opening every file
            entries = [file for file in entries if _is_entry(file.path)]
            totals = accumulate(file.size for file in entries)
            doomed += [file for file, total in zip(entries, totals, strict=True) if total > self.most]
        for file in doomed:
            with contextlib.suppress(OSError):
                file.path.unlink()


class _File(NamedTuple):
    path: Path
    size: int
    used: float


def _files(folder: Path) -> Iterator[_File]:
    with os.scandir(folder) as entries:
        for entry in entries:
            with contextlib.suppress(OSError):  # another process may have removed it
                status = entry.stat(follow_symlinks=False)
                if stat.S_ISREG(status.st_mode):
                    yield _File(Path(entry.path), status.st_size, status.st_mtime)


def _is_entry(path: Path) -> bool:
    """Return whether a file has the header that `Cache.put` writes under its name."""
    key = os.fsencode(path.stem) + b"\n"
    header = _read_trusted(path, len(_MAGIC) + _DIGEST + len(key)) or b""
    return header.startswith(_MAGIC) and header.endswith(key)


def _is_abandoned(file: _File) -> bool:
    """Return whether a file is the start of an entry that a killed process left behind."""
    is_temporary = file.path.name.startswith(_TEMPORARY_PREFIX) and file.path.suffix == _TEMPORARY_SUFFIX
    if not is_temporary or file.used > time.time() - STALE_SECONDS:
        return False
    header = _read_trusted(file.path, len(_MAGIC))
    return header is not None and _MAGIC.startswith(header)


def _read_trusted(path: Path, size: int = -1) -> bytes | None:
    """Read a file, or its first `size` bytes, if only the current user can have written it."""
    try:
        with open(os.open(path, os.O_RDONLY | getattr(os, "O_NOFOLLOW", 0) | getattr(os, "O_BINARY", 0)), "rb") as file:
            return file.read(size) if _is_own(os.fstat(file.fileno())) else None
    except OSError:
        return None


def _is_own(status: os.stat_result) -> bool:
    if sys.platform == "win32":
        return True  # user folders are private on Windows
    others = stat.S_IWGRP | stat.S_IWOTH
    return stat.S_ISREG(status.st_mode) and status.st_uid == os.geteuid() and not status.st_mode & others


def _pack(key: str, object_file: bytes) -> bytes:
    content = key.encode() + b"\n" + object_file
    return _MAGIC + hashlib.blake2b(content, digest_size=_DIGEST).digest() + content


def _unpack(key: str, data: bytes) -> bytes | None:
    start = len(_MAGIC) + _DIGEST
    content = data[start:]
    if data[:start] != _MAGIC + hashlib.blake2b(content, digest_size=_DIGEST).digest():
        return None
    known, _, object_file = content.partition(b"\n")
    return object_file if known == key.encode() else None


def default_folder() -> Path | None:
    """Return $QUORATE_CACHE_DIR or the platform's cache folder."""
    chosen = os.environ.get("QUORATE_CACHE_DIR")
    if chosen:
        return Path(chosen)
    if sys.platform == "win32":
        local = os.environ.get("LOCALAPPDATA")
        return Path(local) / "quorate" if local else None
    caches = "Library/Caches" if sys.platform == "darwin" else ".cache"
    with contextlib.suppress(RuntimeError):  # no home directory
        base = os.environ.get("XDG_CACHE_HOME") if sys.platform != "darwin" else None
        return (Path(base) if base else Path.home() / caches) / "quorate"
    return None


def key_of(*parts: str | bytes) -> str:
    """Hash `parts` together with the processor, the llvmlite version and the engine's source."""
    digest = hashlib.blake2b(_environment_digest(), digest_size=20)
    for part in parts:
        data = part.encode() if isinstance(part, str) else part
        digest.update(len(data).to_bytes(8, "little") + data)
    return digest.hexdigest()


@once
def _environment_digest() -> bytes:
    known = [platform.machine(), sys.platform, _processor(), _version()]
    digest = hashlib.blake2b("\n".join(known).encode())
    root = Path(__file__).parent.parent
    for file in sorted(root.rglob("*.py")):
        digest.update(file.relative_to(root).as_posix().encode() + b"\0" + file.read_bytes() + b"\0")
    return digest.digest()


def _version() -> str:
    """Return text that identifies the llvmlite version."""
    spec = find_spec("llvmlite")
    if spec is None or spec.origin is None:
        return ""
    with contextlib.suppress(OSError):
        return Path(spec.origin).with_name("_version.py").read_text()
    from importlib import metadata  # slow to import

    return metadata.version("llvmlite")


_IDENTITY = ("vendor_id", "cpu family", "model", "stepping", "flags", "Features", "CPU ")


def _processor() -> str:
    """Return the processor's model and features."""
    try:
        with open("/proc/cpuinfo", encoding="utf-8", errors="replace") as lines:
            first = [line for line in takewhile(str.strip, lines) if line.startswith(_IDENTITY)]
    except OSError:
        return platform.processor()
    return "".join(first)
