"""Load a model from a git revision: `main:protocol/raft.py`."""

from __future__ import annotations

import os
import re
import sys
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from ....models.language import ModelError
from ...loading.git import GitError, git
from ...loading.suggestions import did_you_mean


@dataclass(frozen=True)
class RevisionFile:
    """A Python file in a revision, relative to the current directory, with an optional `:Class` suffix."""

    revision: str
    file: str
    cls: str

    @property
    def now(self) -> str:
        """The name of the same model in the working tree."""
        return f"{self.file}{self.cls}"

    def check_out(self, folder: Path) -> str:
        """Copy the revision's Python files into `folder` and return the name of the model there.

        The working tree and the index are not touched. Raises: `ModelError` if there is no such revision or file.
        """
        try:
            top = Path(git(Path(), "rev-parse", "--show-toplevel")[0])
            names = copy_revision(top, self.revision, folder, "*.py")
        except GitError as refused:
            raise ModelError(
                "unknown-revision", f"there is no revision {self.revision}", because=str(refused)
            ) from refused
        name = os.path.relpath(Path(self.file).resolve(), top.resolve())
        if name not in names:
            raise ModelError("unknown-model", f"{self.revision} has no file {name}", instead=did_you_mean(name, names))
        return f"{folder / name}{self.cls}"

    def require_unchanged(self, inputs: Iterable[Path]) -> None:
        """Raise `ModelError` if the model was loaded with a working-tree file that differs from the revision."""
        top = Path(git(Path(), "rev-parse", "--show-toplevel")[0])
        if changed := list_changed_inputs(top, self.revision, inputs):
            raise ModelError(
                "mixed-revisions",
                f"{self.revision}:{self.file} reads {changed[0]} from the working tree, where it has changed",
                because="both versions would use the new content, and the change would not be compared",
                instead="define these values in a Python module in the model's own folder or package",
            )


_recordings: dict[object, list[Path]] = {}


@contextmanager
def record_opened_files() -> Iterator[list[Path]]:
    """Collect the paths that Python opens inside the block."""
    _install_hook()
    key = object()
    _recordings[key] = []
    try:
        yield _recordings[key]
    finally:
        del _recordings[key]


@cache
def _install_hook() -> None:
    """Add the audit hook once. It cannot be removed, and Python calls it for much else, such as each `id()`."""

    def record(event: str, arguments: tuple[object, ...]) -> None:
        if event == "open" and isinstance(arguments[0], str | bytes | os.PathLike):
            for opened in list(_recordings.values()):
                opened.append(Path(os.fsdecode(arguments[0])))

    sys.addaudithook(record)


def revised(model: str) -> RevisionFile | None:
    """Parse `REVISION:FILE[:CLASS]`; return None if the model name has no revision."""
    match = re.fullmatch(r"([^:-][^:]*):([^:]+\.py)((?::\w+)?)", model)
    return RevisionFile(match[1], match[2], match[3]) if match else None


def copy_revision(top: Path, revision: str, folder: Path, pattern: str) -> list[str]:
    """Write the matching files of a revision to `folder` and return their names. Raises: `GitError`."""
    # A temporary index protects the repository's own. `git archive` would omit files marked export-ignore.
    own = {"GIT_INDEX_FILE": str(folder / ".index"), "GIT_LFS_SKIP_SMUDGE": "1"}
    git(top, "read-tree", revision, environment=own)
    names = list(git(top, "ls-files", "-z", "--", pattern, environment=own))
    listed = os.fsencode("\0".join(names))
    git(top, "checkout-index", "-z", "--stdin", f"--prefix={folder}{os.sep}", given=listed, environment=own)
    return names


def list_changed_inputs(top: Path, revision: str, inputs: Iterable[Path]) -> list[str]:
    """Return the files and submodules of the working tree that are among `inputs`, and differ from a revision."""
    used = {file.resolve() for file in inputs}
    names = git(top, "diff", "--name-only", "--no-renames", "--no-relative", "-z", revision, "--")
    return [name for name in names if any(file.is_relative_to((top / name).resolve()) for file in used)]
