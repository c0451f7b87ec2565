"""Work on a repository that can fail only through the machine: its disk, its network or a damaged clone."""

from __future__ import annotations

import os
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from ..runtime.machine_failure import MachineFailure
from .git import GitError


@contextmanager
def temporary_folder() -> Iterator[Path]:
    """Yield a new folder for copies from Git. Raises: `MachineFailure`."""
    with ExitStack() as stack:
        with copying_from_git("files from Git", Path(os.environ.get("TMPDIR", "/tmp"))):
            name = stack.enter_context(tempfile.TemporaryDirectory(prefix="quorate-"))
        yield Path(name).resolve()


@contextmanager
def copying_from_git(what: str, folder: Path) -> Iterator[None]:
    """Raise `MachineFailure` if something that a repository is known to have cannot be copied to a temporary folder."""
    try:
        yield
    except (GitError, OSError) as error:
        advice = "free some disk space, or set TMPDIR to a writable folder with room"
        if isinstance(error, GitError):
            advice = error.advice or f"{advice}; if Git lacks an object, fetch it, or run git fsck"
        raise MachineFailure(f"cannot copy {what} to {folder}", str(error), advice) from error


@contextmanager
def reading_repository(top: Path) -> Iterator[None]:
    """Raise `MachineFailure` if Git fails in a repository, and for revisions, that are known to exist."""
    try:
        yield
    except GitError as error:
        advice = error.advice or "if Git lacks an object, fetch it, or run git fsck"
        raise MachineFailure(f"Git cannot read the repository {top}", str(error), advice) from error
