"""A copy of a revision in which each file is empty until Python opens it.

A repository may be far larger than its models, and a partial clone would fetch each file that is read.
"""

from __future__ import annotations

import os
import shutil
from collections.abc import Callable, Iterable
from contextlib import suppress
from functools import partial
from pathlib import Path

from ...loading.git import GitError, git
from .opened_files import watch_opened_files

_SYMLINK, _SUBMODULE = "120000", "160000"


class RevisionCopy:
    """The files of a revision of the repository `top` in `folder`, and those of the working tree that Git ignores.

    `names` has the former. The working tree and the index are not touched. Raises: `GitError`.
    """

    def __init__(self, top: Path, revision: str, folder: Path) -> None:
        self._top, self._folder = top, folder.resolve()
        self._pending: dict[str, Callable[[], object]] = {}
        self._ignored: list[str] = []
        self._repositories = 0
        self.names = self._add_repository(top, revision, self._folder)
        self._add_ignored()
        self.close = watch_opened_files(self._fill)
        """A function that stops filling files."""

    def list_ignored(self, inputs: Iterable[Path]) -> list[str]:
        """Return the ignored files and folders that some paths lead to."""
        used = {file.resolve() for file in inputs}
        ignored = {name: (self._folder / name).resolve() for name in self._ignored}
        return [name for name, path in ignored.items() if any(file.is_relative_to(path) for file in used)]

    def _add_repository(self, top: Path, revision: str, folder: Path) -> list[str]:
        # A temporary index protects the repository's own. `git archive` would omit files marked export-ignore.
        self._repositories += 1
        own = {"GIT_INDEX_FILE": str(self._folder / f".index{self._repositories}"), "GIT_LFS_SKIP_SMUDGE": "1"}
        git(top, "read-tree", revision, environment=own)

        def check_out(name: str) -> None:
            words = "checkout-index", "-z", "--stdin", "--force", f"--prefix={folder}{os.sep}"
            git(top, *words, given=os.fsencode(name), environment=own)

        names = []
        for line in git(top, "ls-tree", "-r", "-z", "--full-tree", revision):
            entry, _, name = line.partition("\t")
            mode, _, commit = entry.split()
            if mode == _SUBMODULE:
                self._add_submodule(top / name, commit, folder / name)
            elif mode == _SYMLINK:
                check_out(name)
            else:
                self._add_file(folder / name, partial(check_out, name))
            names.append(name)
        return names

    def _add_submodule(self, working: Path, commit: str, folder: Path) -> None:
        """Add a submodule at its recorded commit. If that is missing, link to the one in the working tree."""
        if (working / ".git").exists():
            with suppress(GitError):
                self._add_repository(working, commit, folder)
                return
        if working.is_dir() and not folder.exists():  # a model that reads it is compared only if it is unchanged
            folder.parent.mkdir(parents=True, exist_ok=True)
            folder.symlink_to(working)

    def _add_ignored(self) -> None:
        """Add the files that a build has generated, such as a module with the version."""
        for entry in git(self._top, "ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory"):
            name = entry.removesuffix("/")
            source, target = self._top / name, self._folder / name
            is_linked = any(parent.is_symlink() for parent in target.parents if parent.is_relative_to(self._folder))
            if source.name == "__pycache__" or is_linked or os.path.lexists(target):
                continue
            if source.is_dir():
                target.parent.mkdir(parents=True, exist_ok=True)
                target.symlink_to(source)
            else:
                self._add_file(target, partial(shutil.copyfile, source, target))
            self._ignored.append(name)

    def _add_file(self, path: Path, fill: Callable[[], object]) -> None:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.touch()
        self._pending[str(path)] = fill

    def _fill(self, path: Path) -> None:
        """Give a file its content just before it is opened. Raises: `OSError` if Git cannot read it."""
        if not self._folder.exists():  # its owner has removed it
            self.close()
            return
        resolved = os.path.realpath(path)
        fill = self._pending.pop(resolved, None)
        if fill is None or os.path.getsize(resolved):  # a forked worker may have filled it
            return
        try:
            fill()
        except GitError as refused:
            self._pending[resolved] = fill
            raise OSError(f"Git cannot read {path.name}: {refused}") from refused
