"""The files of a checkpoint folder that a search may replace or delete. All others are the user's."""

from __future__ import annotations

import os
import re
from collections.abc import Callable
from pathlib import Path

from ....models.language import ModelError
from . import journal, manifest

LOCK = "checkpoint.lock"
MIGRATION = "checkpoint.migration"
RESERVE = "checkpoint.reserve"
RESERVED_BYTES = 2**20
"""Bytes reserved so that the final manifest can be written on a full disk."""

_MANIFEST_START = b'{"sha256": "'


def require_own_files(folder: Path) -> None:
    """Raise `ModelError` if a search would overwrite or delete a file in `folder` that no search wrote."""
    tests = {LOCK: _is_lock, RESERVE: _is_reserve, MIGRATION: _is_manifest, manifest.PARTIAL: _is_manifest}
    foreign = [folder / name for name, test in tests.items() if not _is_absent_or(test, folder / name)]
    # Journals have no header, but a search takes the lock before it writes one.
    if not ((folder / LOCK).exists() or manifest.list_manifests(folder)):
        foreign += list_journals(folder)
    if foreign:
        raise ModelError(
            "unusable-folder",
            f"{foreign[0]} has the name of a checkpoint file, but quorate did not write it",
            instead="move that file, or choose another folder",
        )


def list_journals(folder: Path) -> list[Path]:
    """Return the journals in `folder`."""
    return sorted(folder.glob(journal.NAMES.replace("*", "[0-9a-f]" * 16)))


def list_own_manifests(folder: Path) -> list[Path]:
    """Return the manifests in `folder` that a search wrote, oldest first."""
    return [path for path in manifest.list_manifests(folder) if _is_absent_or(_is_manifest, path)]


def _is_absent_or(test: Callable[[bytes], bool], path: Path) -> bool:
    """Test the start of a file. Every test accepts a truncated file, which a killed search can leave."""
    if not os.path.lexists(path):
        return True
    if path.is_symlink() or not path.is_file():
        return False
    with path.open("rb") as file:
        return test(file.read(RESERVED_BYTES + 1))


def _is_lock(content: bytes) -> bool:
    return re.fullmatch(rb"\0*|process \d+ on .*\n[0-9a-f]{16}\n", content) is not None


def _is_reserve(content: bytes) -> bool:
    return content.count(0) == len(content) <= RESERVED_BYTES


def _is_manifest(content: bytes) -> bool:
    return _MANIFEST_START.startswith(content[: len(_MANIFEST_START)].rstrip(b"\0"))
