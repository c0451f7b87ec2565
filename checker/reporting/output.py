"""Atomic file output."""

from __future__ import annotations

import os
from collections.abc import Iterable
from contextlib import suppress
from itertools import product
from pathlib import Path

from ...models.language import ModelError
from .console import print_stdout


def require_writable(*paths: Path | None) -> None:
    """Check output paths before a run. Raises: `ModelError` if one is unwritable, source code or given twice."""
    named = [path.resolve() for path in paths if path is not None]
    for path in named:
        if named.count(path) > 1:
            raise ModelError("unwritable", f"{path} cannot hold two outputs of one run")
        if path.suffix == ".py" and path.is_file():
            raise _overwrite_error(path, "it is Python source, and no output is")
        try:
            _probe(path)
        except OSError as error:
            raise _unwritable(path, error) from error


def require_not_input(inputs: Iterable[Path], *outputs: Path | None) -> None:
    """Raise `ModelError` if an output would replace one of the run's input files."""
    for path, output in product(inputs, filter(None, outputs)):
        if path.is_file() and output.is_file() and path.samefile(output):
            raise _overwrite_error(output, "it is an input of this command")


def _overwrite_error(path: Path, because: str) -> ModelError:
    return ModelError("unwritable", f"refusing to overwrite {path}", because=because, instead="choose another name")


def require_folder(folder: Path | None) -> None:
    """Check an output folder before a run. It need not exist yet. Raises: `ModelError` if it is unwritable."""
    if folder is None:
        return
    nearest = next(path for path in (folder, *folder.parents) if path.exists())
    try:
        if not nearest.is_dir():
            raise NotADirectoryError(None, f"{nearest} is a file")
        _probe(nearest / "trace.json")
    except OSError as error:
        raise _unwritable(folder, error) from error


def _probe(path: Path) -> None:
    if path.is_dir():
        raise IsADirectoryError(None, "it is a folder")
    if not _is_special(path):
        temporary = _temporary_path(path)
        os.close(_create(temporary))
        temporary.unlink()


def write(path: Path, text: str | bytes) -> None:
    """Write a file atomically, keeping the old content until the new content is on disk.

    Raises: `ModelError` if the write fails.
    """
    # A file name that is not valid UTF-8 can be part of the text.
    content = text.encode(errors="replace") if isinstance(text, str) else text
    try:
        if _is_special(path):
            path.write_bytes(content)
        else:
            _replace(path.resolve(), content)
    except OSError as error:
        raise _unwritable(path, error) from error


def append(path: Path, text: str, limit: int) -> None:
    """Append text to a shared file, rolling back a partial write.

    Raises: `ModelError` if the write fails or the file would exceed `limit` bytes.
    """
    added = text.encode("utf-8")
    try:
        with path.open("ab", buffering=0) as file:
            before = file.tell()
            if before + len(added) > limit:
                raise OSError(None, f"it would exceed {limit:,} bytes")
            if file.write(added) < len(added):
                file.truncate(before)
                raise OSError(None, "no space left on device")
    except OSError as error:
        raise _unwritable(path, error) from error


def write_into(folder: Path, name: str, text: str | bytes) -> Path:
    """Write a file into a folder, creating the folder if needed, and return its path. Raises: `ModelError`."""
    try:
        folder.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        raise _unwritable(folder, error) from error
    write(folder / name, text)
    return folder / name


def _replace(path: Path, content: bytes) -> None:
    temporary = _temporary_path(path)
    try:
        with open(_create(temporary), "wb") as file:
            file.write(content)
            file.flush()
            os.fsync(file.fileno())
        _keep_mode(path, temporary)
        temporary.replace(path)
    except BaseException:
        with suppress(OSError):
            temporary.unlink()
        raise


def _is_special(path: Path) -> bool:
    """Return whether the path is a device or pipe, which must be written in place."""
    return path.exists() and not path.is_file() and not path.is_dir()


def _temporary_path(path: Path) -> Path:
    # Use the same folder, because a rename is atomic only within one file system.
    return path.with_name(f".quorate.{os.urandom(4).hex()}.tmp")


def _create(temporary: Path) -> int:
    return os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o666)


def _keep_mode(path: Path, temporary: Path) -> None:
    if path.exists():
        temporary.chmod(path.stat().st_mode & 0o777)


def _unwritable(path: Path, error: OSError) -> ModelError:
    missing = isinstance(error, FileNotFoundError) and not path.parent.exists()
    because = f"there is no folder {path.parent}" if missing else f"{error.strerror}".lower()
    return ModelError("unwritable", f"cannot write {path}", because=because)


def write_output(text: str, path: Path | None) -> None:
    """Write text to a file, or to standard output if `path` is None. Raises: `ModelError`."""
    if path is None:
        print_stdout(text.rstrip("\n"))
    else:
        write(path, text.rstrip("\n") + "\n")
