"""Load a model from a git revision: `main:protocol/raft.py`."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from ....models.language import ModelError
from ...loading.git import GitError, find_top, git
from ...loading.git_changes import list_changed_files
from ...loading.git_failures import reading_repository
from ...loading.suggestions import did_you_mean
from .revision_copy import RevisionCopy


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
        """Copy the revision into `folder` and return the name of the model there.

        The working tree and the index are not touched. Raises: `ModelError` if there is no such revision or file.
        """
        try:
            top = find_top(Path())
            git(top, "cat-file", "-t", self.revision)
        except GitError as refused:
            what = f"cannot read {self.revision}" if refused.advice else f"there is no revision {self.revision}"
            raise ModelError("unknown-revision", what, because=str(refused), instead=refused.advice) from refused
        names = [name for name in RevisionCopy(top, self.revision, folder).names if name.endswith(".py")]
        name = os.path.relpath(Path(self.file).resolve(), top)
        if name not in names:
            raise ModelError("unknown-model", f"{self.revision} has no file {name}", instead=did_you_mean(name, names))
        return f"{folder / name}{self.cls}"

    def require_unchanged(self, inputs: Iterable[Path]) -> None:
        """Raise `ModelError` if the model was loaded with a working-tree file that differs from the revision."""
        if changed := list_changed_inputs(find_top(Path()), self.revision, inputs):
            raise ModelError(
                "mixed-revisions",
                f"{self.revision}:{self.file} reads {changed[0]} from the working tree, where it has changed",
                because="both versions would use the new content, and the change would not be compared",
                instead="define these values in a Python module in the model's own folder or package",
            )


def revised(model: str) -> RevisionFile | None:
    """Parse `REVISION:FILE[:CLASS]`; return None if the model name has no revision."""
    match = re.fullmatch(r"([^:-][^:]*):([^:]+\.py)((?::\w+)?)", model)
    return RevisionFile(match[1], match[2], match[3]) if match else None


def list_changed_inputs(top: Path, revision: str, inputs: Iterable[Path]) -> list[str]:
    """Return the files and submodules of the working tree that are among `inputs`, and differ from a revision."""
    used = {file.resolve() for file in inputs}
    with reading_repository(top):
        names = list_changed_files(top, revision)
    return [name for name in names if any(file.is_relative_to((top / name).resolve()) for file in used)]
