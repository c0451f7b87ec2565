"""The repository as it is at the merge base, against which the gate compares the working tree."""

from __future__ import annotations

import os
import sys
import tempfile
from collections.abc import Iterator
from contextlib import chdir, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

from ....models.language import ModelError
from ...loading.git import GitError, git
from ..compare.revision import copy_revision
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

    @contextmanager
    def entered(self) -> Iterator[None]:
        """Make relative paths, and imports from anywhere in the repository, refer to the copy inside the block."""
        before = list(sys.path)
        folders = [Path(entry).resolve() for entry in before]
        sys.path[:0] = [
            str(self.copy / path.relative_to(self.top)) for path in folders if path.is_relative_to(self.top)
        ]
        try:
            with chdir(self.folder):
                yield
        finally:
            sys.path[:] = before

    def load_configuration(self) -> Configuration | None:
        """Return the configuration of the base, wherever it was, or None. Raises: `ModelError` if it is invalid."""
        with self.entered():
            try:
                return load_configuration(Path(), root=self.copy, with_nodes=False)
            except ModelError as error:
                if error.code != "no-configuration":
                    raise
            for file in sorted(file for name in CONFIG_FILES for file in self.copy.rglob(name)):
                was_here = self.top / file.parent.relative_to(self.copy)
                with suppress(ModelError):  # it may be an example or a test of another project
                    if find_documents(file.parent) and not find_documents(was_here):
                        return load_configuration(file.parent, root=self.copy, with_nodes=False)
        return None

    def show(self, text: str) -> str:
        """Replace the paths of the copy in a text by `REVISION:FILE`."""
        return text.replace(f"{self.copy}{os.sep}", f"{self.revision}:")


@contextmanager
def check_out_base(revision: str, configuration: Configuration) -> Iterator[BaseTree]:
    """Copy the merge base of `revision` and HEAD for the block. Raises: `ModelError` if there is none."""
    top = find_repository(configuration.file.parent)
    commit = find_merge_base(top, revision)
    with tempfile.TemporaryDirectory(prefix="quorate-") as temporary:
        copy = Path(temporary).resolve() / "base"
        copy.mkdir()
        try:
            copy_revision(top, commit, copy, "*")
            _link_submodules(top, commit, copy)
        except GitError as refused:
            raise ModelError("unknown-revision", f"cannot read {revision}", because=str(refused)) from refused
        folder = copy / Path.cwd().resolve().relative_to(top)
        folder.mkdir(parents=True, exist_ok=True)
        yield BaseTree(revision, commit, top, copy, folder)


def _link_submodules(top: Path, commit: str, copy: Path) -> None:
    """Let the copy use the submodules of the working tree. One that has changed is reported if a model reads it."""
    for line in git(top, "ls-tree", "-r", "-z", commit):
        mode, name = line.partition(" ")[0], line.partition("\t")[2]
        if mode == "160000" and (top / name).is_dir():
            with suppress(OSError):
                (copy / name).rmdir()
            (copy / name).parent.mkdir(parents=True, exist_ok=True)
            (copy / name).symlink_to(top / name)
