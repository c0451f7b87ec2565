"""Findings as a CI server shows them: on a file of the repository, and to a reader who is at its root.

GitHub and GitLab drop a finding on any other path. So one in the library, or with no line at all, goes to the line of
its check in the configuration.
"""

from __future__ import annotations

import os
import re
import shlex
from dataclasses import replace
from pathlib import Path

from ....models.language import Place
from ...core import Result
from ...loading.git import GitError, git
from ...loading.model import WITH
from .attribution import find_root, repository_path
from .case import ReportCase

_RUNNING_FILES = ("quorate.toml", "pyproject.toml", ".gitlab-ci.yml", ".github/workflows/*.y*ml")
"""The files that may run a check, for one that has neither a configuration nor a file of its own."""


def as_seen_from_root(case: ReportCase) -> ReportCase:
    """Return a case with a `place` in the repository if there is any, and a next step that runs from its root."""
    step = case.next_step._replace(command=run_from_root(case.next_step.command))
    return replace(case, remedy=step, place=_find_default_place(case))


def run_from_root(command: str) -> str:
    """Return a command for the working directory as one for the root of the repository."""
    folder = os.path.relpath(Path.cwd(), find_root())
    if folder == os.curdir:
        return command
    return f"(cd {shlex.quote(os.path.join(os.curdir, folder))} && {command})"


def locate_finding(place: Place | None, default: Place | None) -> Place | None:
    """Return a place, which is relative to the root, if the repository has its file. Otherwise prefer the default."""
    if place and (default is None or is_in_repository(place.file)):
        return place
    return default


def is_in_repository(file: str) -> bool:
    """Return whether a path from the root is a file that Git has or would add: not ignored, nor in a submodule."""
    root = find_root()
    if os.path.isabs(file) or not os.path.isfile(root / file):
        return False
    try:
        return bool(git(root, "ls-files", "--cached", "--others", "--exclude-standard", "--", file))
    except GitError:  # without a repository, the working directory stands for it
        return True


def _find_default_place(case: ReportCase) -> Place | None:
    model = case.found.model if isinstance(case.found, Result) else case.name
    places = [case.place] if case.place else []
    places += [Place(re.sub(r":\w+$", "", name), 1) for name in reversed(model.split(WITH))]
    for folder in (Path.cwd(), find_root()):
        places += [Place(str(file), 1) for pattern in _RUNNING_FILES for file in sorted(folder.glob(pattern))]
    from_root = (replace(place, file=repository_path(place.file)) for place in places if os.path.isfile(place.file))
    return next((place for place in from_root if is_in_repository(place.file)), None)
