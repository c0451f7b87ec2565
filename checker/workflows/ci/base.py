"""The repository as it is at the merge base, against which the gate compares the working tree."""

from __future__ import annotations

import os
import sys
from collections.abc import Iterator
from contextlib import chdir, closing, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

from ....models.language import ModelError
from ...loading.git import git
from ...loading.git_failures import copying_from_git, reading_repository, temporary_folder
from ...loading.importing import list_import_path
from ...runtime.machine_failure import exposing_machine_failures
from ..compare.revision_copy import RevisionCopy
from .changes import find_merge_base
from .configuration import CONFIG_FILES, Configuration, find_documents, find_repository, load_configuration


@dataclass(frozen=True)
class BaseTree:
    """A temporary `copy` of the repository `top` at a `commit`, which is its merge base with `revision`."""

    revision: str
    commit: str
    top: Path
    copy: Path
    folder: Path
    """The counterpart of the working directory in the copy."""
    files: RevisionCopy

    @contextmanager
    def entered(self) -> Iterator[None]:
        """Make relative paths, and imports from anywhere in the repository, refer to the copy inside the block."""
        before = list(sys.path)
        folders = [entry.resolve() for entry in list_import_path()]
        copies = [self.copy / path.relative_to(self.top) for path in folders if path.is_relative_to(self.top)]
        # An ignored folder, such as a virtual environment, is a link to the one that is on the path already.
        sys.path[:0] = [str(path) for path in copies if path.resolve() not in folders]
        try:
            with chdir(self.folder), exposing_machine_failures(f"cannot load {self.revision} from {self.copy}"):
                yield
        finally:
            sys.path[:] = before

    def load_configuration(self, current: Path) -> Configuration | None:
        """Return the base's version of the configuration in the folder `current`, wherever it was, or None.

        One that the working tree still has elsewhere belongs to another project. Raises: `ModelError` if it is invalid.
        """
        own = self.copy / current.resolve().relative_to(self.top)
        names = [name for name in self.files.names if Path(name).name in CONFIG_FILES]
        folders = sorted({(self.copy / name).parent for name in names})
        nearest = [folder for folder in (self.folder, *self.folder.parents) if folder in folders]
        with self.entered():
            for folder in nearest:
                if (folder == own or self._has_moved(folder)) and find_documents(folder):
                    return load_configuration(folder, root=self.copy, is_current=False)
            for folder in folders:
                with suppress(ModelError):  # it may be an example or a test of another project
                    if self._has_moved(folder) and find_documents(folder):
                        return load_configuration(folder, root=self.copy, is_current=False)
        return None

    def _has_moved(self, folder: Path) -> bool:
        """Return whether the working tree has no configuration in a folder, other than by a sparse checkout."""
        working = self.top / folder.relative_to(self.copy)
        with reading_repository(self.top):
            entries = git(self.top, "ls-files", "-z", "-t", "--", *(str(working / name) for name in CONFIG_FILES))
        return not find_documents(working) and not any(entry.startswith("S") for entry in entries)

    def show(self, text: str) -> str:
        """Replace the paths of the copy in a text by `REVISION:FILE`."""
        return text.replace(f"{self.copy}{os.sep}", f"{self.revision}:")


@contextmanager
def check_out_base(revision: str, folder: Path) -> Iterator[BaseTree]:
    """Copy the merge base of `revision` and HEAD, for the repository of a folder.

    Raises: `ModelError` if there is none; `MachineFailure`, also from the block.
    """
    top = find_repository(folder)
    commit = find_merge_base(top, revision)
    with temporary_folder() as temporary:
        copy = temporary / "base"
        working = copy / Path.cwd().resolve().relative_to(top)
        with closing(RevisionCopy(top, commit, copy)) as files:
            with copying_from_git(revision, copy):
                working.mkdir(parents=True, exist_ok=True)
            yield BaseTree(revision, commit, top, copy, working, files)
