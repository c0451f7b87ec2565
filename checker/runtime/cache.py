"""On-disk cache of what the compiler derives from a model: IR, kernel source and machine code.

- The key of the IR is the model's fingerprint, the checker's source and the Python version.
- That of kernel source adds the parameters, properties and options, and the engine's source.
- That of machine code is the kernel source, the processor's name and features, the LLVM version and the source of the
  kernel compiler.
"""

from __future__ import annotations

import contextlib
import hashlib
import os
import stat
import time
from collections.abc import Iterator
from functools import cache as once
from itertools import accumulate, islice
from pathlib import Path
from typing import NamedTuple

import platformdirs

from ...models.language import ModelError

MAX_BYTES = 256 << 20
LISTINGS = 64
"""The mean number of checks of a cache's size while as much is written as it holds. Each reads thousands of files."""
FEW_FILES = 64
SUFFIX = ".native"
STALE_SECONDS = 3600  # age at which a temporary file counts as abandoned
_TEMPORARY_PREFIX, _TEMPORARY_SUFFIX = ".quorate-", ".partial"
_MAGIC = b"quorate native 2\n"
_DIGEST = 32
_ROOT = str(Path(__file__).parents[2])
_IMPORTED_AT = time.time()
_hashed: list[str] = []
_disabling: list[None] = []
"""An item for each block that has turned the cache off. A context variable would not reach the block's threads."""


class Cache:
    """LRU cache of about `most` bytes. It is always empty without a usable folder.

    Processes may share the folder. Entries are executed, so a file is trusted only if the current user owns it and no
    other user can write it. The folder may hold other files too: they are never deleted and do not count.
    """

    def __init__(self, folder: Path | None, most: int | None = None) -> None:
        self.folder = folder
        self.most = default_limit() if most is None else most

    def get(self, key: str) -> bytes | None:
        """Return an entry, or None. Delete a damaged entry."""
        if self.folder is None:
            return None
        path = self.folder / (key + SUFFIX)
        data = _read_trusted(path)
        if data is None:
            return None
        content = _unpack(key, data)
        with contextlib.suppress(OSError):
            if content is None:
                path.unlink()
            else:
                os.utime(path)  # record the access for LRU eviction
        return content

    def put(self, key: str, content: bytes) -> None:
        """Store an entry; does nothing if the folder cannot be written."""
        if self.folder is None:
            return
        with contextlib.suppress(OSError):
            self.folder.mkdir(mode=0o700, parents=True, exist_ok=True)
            data = _pack(key, content)
            self._replace(self.folder, key, data)
            if self._is_small(self.folder) or self._is_due(data):
                self._shrink(self.folder)

    def _is_small(self, folder: Path) -> bool:
        """Return whether a folder is cheap enough to list after every write."""
        with os.scandir(folder) as entries:
            return next(islice(entries, FEW_FILES, None), None) is None

    def _is_due(self, data: bytes) -> bool:
        """Draw whether to list the folder, with a chance that grows with the entry. The digest is the random number."""
        draw = int.from_bytes(data[len(_MAGIC) : len(_MAGIC) + _DIGEST])
        return draw % self.most < LISTINGS * len(data)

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
        with open(os.open(path, os.O_RDONLY | os.O_NOFOLLOW), "rb") as file:
            return file.read(size) if _is_own(os.fstat(file.fileno())) else None
    except OSError:
        return None


def _is_own(status: os.stat_result) -> bool:
    others = stat.S_IWGRP | stat.S_IWOTH
    return stat.S_ISREG(status.st_mode) and status.st_uid == os.geteuid() and not status.st_mode & others


def _pack(key: str, content: bytes) -> bytes:
    keyed = key.encode() + b"\n" + content
    return _MAGIC + hashlib.blake2b(keyed, digest_size=_DIGEST).digest() + keyed


def _unpack(key: str, data: bytes) -> bytes | None:
    start = len(_MAGIC) + _DIGEST
    keyed = data[start:]
    if data[:start] != _MAGIC + hashlib.blake2b(keyed, digest_size=_DIGEST).digest():
        return None
    known, _, content = keyed.partition(b"\n")
    return content if known == key.encode() else None


@contextlib.contextmanager
def caching_on_disk(is_allowed: bool) -> Iterator[None]:
    """Turn the on-disk cache off within this block, unless it is allowed. An inner block cannot turn it on again."""
    if is_allowed:
        yield
        return
    _disabling.append(None)
    try:
        yield
    finally:
        _disabling.pop()


def is_caching_on_disk() -> bool:
    """Return whether the on-disk cache may be used."""
    return not _disabling


def default_folder() -> Path | None:
    """Return $QUORATE_CACHE_DIR or the platform's cache folder, or None if the cache is off."""
    if not is_caching_on_disk():
        return None
    try:
        return Path(os.environ.get("QUORATE_CACHE_DIR") or platformdirs.user_cache_dir("quorate"))
    except RuntimeError:  # the user has no home directory
        return None


def default_limit() -> int:
    """Return the bytes that the cache may take. Raises: `ModelError` if $QUORATE_CACHE_MIB is no positive number."""
    chosen = os.environ.get("QUORATE_CACHE_MIB", "").strip()
    if not chosen:
        return MAX_BYTES
    if not chosen.isdecimal() or int(chosen) == 0:
        what = f"QUORATE_CACHE_MIB is {chosen!r}, which is not a positive whole number"
        raise ModelError("bad-option", what, instead="give the size of the cache in MiB, such as 1024, or unset it")
    return int(chosen) << 20


@once
def source_digest(folder: str) -> bytes:
    """Hash the Python files under one of quorate's own folders, such as `checker/ir`."""
    digest = hashlib.blake2b()
    for file in sorted(_python_files(os.path.join(_ROOT, folder))):
        _hashed.append(file)
        with open(file, "rb", buffering=0) as source:
            digest.update(os.fsencode(file.removeprefix(_ROOT)) + b"\0" + source.read() + b"\0")
    return digest.digest()


def sources_are_current() -> bool:
    """Return whether `source_digest` describes the running code, which an upgrade during this process would end."""
    try:
        return all(os.stat(file).st_ctime < _IMPORTED_AT for file in _hashed)
    except OSError:
        return False


def _python_files(root: str) -> Iterator[str]:
    for folder, inner, names in os.walk(root):
        inner[:] = [name for name in inner if name != "__pycache__"]
        yield from (os.path.join(folder, name) for name in names if name.endswith(".py"))
