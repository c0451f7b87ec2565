"""The files of a working tree that differ from a revision, even if Git has been told not to look at them.

A file that is wrongly taken as unchanged makes a check be skipped, or compared with itself.
"""

from __future__ import annotations

import os
import shutil
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path

from .git import SUBMODULE, GitError, git
from .git_failures import copying_from_git, temporary_folder

# Git would skip a path such as `git~1/model.py`, and keep its mark. No file is ever written from the copy of the index.
_ANY_PATH = ("core.protectNTFS=false", "core.protectHFS=false")


def list_changed_files(top: Path, revision: str, *options: str, patterns: Sequence[str] = ()) -> dict[str, set[str]]:
    """Return the files and submodules of the working tree that differ from a revision, with their old and new modes.

    `options` of `git diff` and `patterns` select among them. Raises: `GitError`, `MachineFailure`.
    """
    is_sparse = _is_sparse_checkout(top)
    marked, submodules = [], []
    for line in git(top, "ls-files", "-z", "-v", "--stage"):
        tag, _, entry = line.partition(" ")
        mode, name = entry.partition(" ")[0], entry.partition("\t")[2]
        if tag.upper() == "S":
            if not is_sparse or os.path.lexists(top / name):  # a sparse checkout has not deleted the others
                marked.append(entry)
        elif tag.islower():
            marked.append(entry)
        if mode == SUBMODULE and os.path.exists(top / name / ".git"):
            submodules.append(name)
    with _unmarked_index(top, marked) as index:
        entries = git(top, "diff", "--raw", "-z", *options, revision, "--", patterns=patterns, index=index)
    changed = {name: set(raw[1:].split()[:2]) for raw, name in zip(entries[::2], entries[1::2], strict=True)}
    if not options and not patterns:
        # Git has asked each submodule, but under its own marks and `.gitmodules`.
        for name in submodules:
            with suppress(GitError):  # `safe.directory` may not cover it
                if name not in changed and list_changed_files(top / name, "HEAD"):
                    changed[name] = {SUBMODULE}
    return changed


def _is_sparse_checkout(top: Path) -> bool:
    is_enabled = git(top, "config", "--type=bool", "--default=false", "core.sparseCheckout") == ["true"]
    return is_enabled and _find_own_file(top, "info/sparse-checkout").exists()


def _find_own_file(top: Path, name: str) -> Path:
    """Return the path of one of Git's files, which a linked working tree keeps elsewhere."""
    return top / git(top, "rev-parse", "--git-path", name)[0]


@contextmanager
def _unmarked_index(top: Path, marked: Sequence[str]) -> Iterator[Path | None]:
    """Yield a copy of the index without the marks that keep Git from looking at some files, if there are any."""
    if not marked:
        yield None
        return
    with temporary_folder() as folder:
        index, own = folder / "index", _find_own_file(top, "index")
        with copying_from_git("the index", folder):
            shutil.copy2(own, index)  # Git compares its time with those of the files
            # A new entry has no size or time, so Git reads the file. Those of a marked entry cannot be trusted: Git
            # does not notice an edit of the same size in the second in which it recorded them.
            entries = os.fsencode("\0".join(marked))
            git(top, "update-index", "-z", "--index-info", given=entries, index=index, settings=_ANY_PATH)
        yield index
