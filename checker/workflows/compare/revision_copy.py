"""A copy of a revision in which each file is empty until Python opens it.

A repository may be far larger than its models, and a partial clone would fetch each file that is read.
"""

from __future__ import annotations

import os
import shutil
from collections.abc import Callable, Iterable
from functools import partial
from pathlib import Path

from ...loading.git import SUBMODULE, SYMLINK, GitError, git
from ...loading.git_failures import copying_from_git
from ...runtime.machine_failure import MachineFailure
from .opened_files import watch_opened_files


class RevisionCopy:
    """The files of a revision of the repository `top` in `folder`, and those of the working tree that Git ignores.

    `names` has the former. The working tree and the index are not touched. The revision must exist.
    Raises: `MachineFailure`, also wherever a file of the copy is opened.
    """

    def __init__(self, top: Path, revision: str, folder: Path) -> None:
        self._top, self._folder = top, folder.resolve()
        self._pending: dict[str, Callable[[], object]] = {}
        self._ignored: list[str] = []
        self._repositories = 0
        self._failure: MachineFailure | None = None
        with copying_from_git(revision, self._folder):
            self._folder.mkdir(exist_ok=True)
            self.names = self._add_repository(top, revision, self._folder)
            self._add_ignored()
        self._stop_filling = watch_opened_files(self._fill)

    def close(self) -> None:
        """Stop filling files. Raises: an earlier `MachineFailure`, which a bare `except` may have hidden."""
        self._stop_filling()
        if self._failure:
            raise self._failure

    def list_ignored(self, inputs: Iterable[Path]) -> list[str]:
        """Return the ignored files and folders that some paths lead to."""
        used = {file.resolve() for file in inputs}
        ignored = {name: (self._folder / name).resolve() for name in self._ignored}
        return [name for name, path in ignored.items() if any(file.is_relative_to(path) for file in used)]

    def _add_repository(self, top: Path, revision: str, folder: Path) -> list[str]:
        # A temporary index protects the repository's own. `git archive` would omit files marked export-ignore.
        self._repositories += 1
        index = self._folder / f".index{self._repositories}"
        git(top, "read-tree", revision, index=index)

        def check_out(name: str) -> None:
            words = "-z", "--stdin", "--force", f"--prefix={folder}{os.sep}"
            git(top, "checkout-index", *words, given=os.fsencode(name), index=index)

        names = []
        for line in git(top, "ls-tree", "-r", "-z", "--full-tree", revision):
            entry, _, name = line.partition("\t")
            mode, _, commit = entry.split()
            if mode == SUBMODULE:
                if _can_copy_submodule(top, revision, name, commit):
                    self._add_repository(top / name, commit, folder / name)
                elif (top / name).is_dir():  # a model that reads it is compared only if it is unchanged
                    _link(folder / name, top / name)
            elif mode == SYMLINK:
                check_out(name)
            else:
                self._add_file(folder / name, partial(check_out, name))
            names.append(name)
        return names

    def _add_ignored(self) -> None:
        """Add the files that a build has generated, such as a module with the version."""
        for entry in git(self._top, "ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory"):
            name = entry.removesuffix("/")
            source, target = self._top / name, self._folder / name
            is_linked = any(parent.is_symlink() for parent in target.parents if parent.is_relative_to(self._folder))
            if source.name == "__pycache__" or is_linked or os.path.lexists(target) or not os.path.exists(source):
                continue
            if source.is_dir():
                _link(target, source)
            else:
                self._add_file(target, partial(shutil.copyfile, source, target))
            self._ignored.append(name)

    def _add_file(self, path: Path, fill: Callable[[], object]) -> None:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.touch()
        self._pending[str(path)] = fill

    def _fill(self, path: Path) -> None:
        """Give a file its content just before it is opened. Raises: `MachineFailure`."""
        if not self._folder.exists():  # its owner has removed it
            self._stop_filling()
            return
        resolved = Path(os.path.realpath(path))
        if self._failure and str(resolved) in self._pending:  # it may have a part of its content
            raise self._failure
        fill = self._pending.pop(str(resolved), None)
        if fill is None:
            return
        try:
            with copying_from_git(str(resolved.relative_to(self._folder)), self._folder):
                if not resolved.stat().st_size:  # a forked worker may have filled it
                    fill()
        except MachineFailure as failure:
            self._pending[str(resolved)] = fill
            self._failure = failure
            raise


def _can_copy_submodule(top: Path, revision: str, name: str, commit: str) -> bool:
    """Return whether a submodule has a commit. Raises: `GitError` if it has changed, and Git refuses to read it."""
    if not (top / name / ".git").exists():
        return False
    try:
        git(top / name, "cat-file", "-e", commit)
    except GitError as refused:
        if refused.advice and git(top, "diff", "--name-only", revision, "--", name):
            raise
        return False
    return True


def _link(path: Path, folder: Path) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.symlink_to(folder)
