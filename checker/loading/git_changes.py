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


def list_changed_files(top: Path, revision: str, *options: str, patterns: Sequence[str] = ()) -> dict[str, set[str]]:
    """Return the files and submodules of the working tree that differ from a revision, with their old and new modes.

    `options` of `git diff` and `patterns` select among them. Raises: `GitError`, `MachineFailure`.
    """
    assumed, skipped, submodules = [], [], []
    for entry in git(top, "ls-files", "-z", "-v", "--stage"):
        details, _, name = entry.partition("\t")
        tag, mode = details.split()[:2]
        if tag.islower():
            assumed.append(name)
        if tag.upper() == "S" and os.path.lexists(top / name):  # a sparse checkout has not deleted the others
            skipped.append(name)
        if mode == SUBMODULE and os.path.exists(top / name / ".git"):
            submodules.append(name)
    with _unmarked_index(top, assumed, skipped) as index:
        entries = git(top, "diff", "--raw", "-z", *options, revision, "--", patterns=patterns, index=index)
    changed = {name: set(raw[1:].split()[:2]) for raw, name in zip(entries[::2], entries[1::2], strict=True)}
    if not options and not patterns:
        # Git has asked each submodule, but under its own marks and `.gitmodules`.
        for name in submodules:
            with suppress(GitError):  # `safe.directory` may not cover it
                if name not in changed and list_changed_files(top / name, "HEAD"):
                    changed[name] = {SUBMODULE}
    return changed


@contextmanager
def _unmarked_index(top: Path, assumed: Sequence[str], skipped: Sequence[str]) -> Iterator[Path | None]:
    """Yield a copy of the index without the marks that keep Git from looking at some files, if there are any."""
    if not assumed and not skipped:
        yield None
        return
    with temporary_folder() as folder:
        index, own = folder / "index", top / git(top, "rev-parse", "--git-path", "index")[0]
        with copying_from_git("the index", folder):
            shutil.copy2(own, index)  # Git compares its time with those of the files
            for option, names in (("--no-assume-unchanged", assumed), ("--no-skip-worktree", skipped)):
                git(top, "update-index", option, "-z", "--stdin", given=os.fsencode("\0".join(names)), index=index)
        yield index
