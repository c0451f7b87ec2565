"""Run Git so that neither a user's settings nor the variables of a hook change its answers.

Every call goes through here, and needs no options against them. What Git needs to read a repository stays as it is:
`safe.directory`, remotes and credentials, filters, line endings, and the lists of ignored files.
"""

from __future__ import annotations

import os
import re
import subprocess
from collections.abc import Sequence
from pathlib import Path

from ..runtime.machine_failure import MachineFailure

SYMLINK, SUBMODULE = "120000", "160000"
"""The modes of such entries."""

_DROPPED_VARIABLES = (
    # The folder alone decides which repository is meant. A hook has some of these, and they do not suit a submodule.
    *("GIT_DIR", "GIT_COMMON_DIR", "GIT_WORK_TREE", "GIT_IMPLICIT_WORK_TREE", "GIT_PREFIX", "GIT_INDEX_FILE"),
    *("GIT_OBJECT_DIRECTORY", "GIT_SHALLOW_FILE", "GIT_CEILING_DIRECTORIES", "GIT_ATTR_SOURCE"),
    *("GIT_GLOB_PATHSPECS", "GIT_NOGLOB_PATHSPECS", "GIT_ICASE_PATHSPECS", "GIT_DIFF_OPTS"),
)

_VARIABLES = {
    "GIT_GRAFT_FILE": "",
    "GIT_LFS_SKIP_SMUDGE": "1",
    "LANGUAGE": "en",  # errors are found by their prefix
}

_SETTINGS = (
    *("color.ui=never", "color.diff=never", "core.quotePath=false", "i18n.logOutputEncoding=UTF-8"),
    *("core.useReplaceRefs=false", f"core.hooksPath={os.devnull}", "submodule.recurse=false"),
    *("log.showSignature=false", "log.follow=false", "log.showRoot=true", "format.pretty=medium"),
    *("diff.relative=false", "diff.algorithm=myers", "diff.renameLimit=1000", f"diff.orderFile={os.devnull}"),
    # These decide whether Git looks at a file of the working tree.
    *("core.fsmonitor=", "core.ignoreStat=false", "core.trustctime=true", "core.checkStat=default"),
    *("diff.autoRefreshIndex=true", "status.showUntrackedFiles=normal"),
)

_OWN_INDEX_SETTINGS = ("core.sparseCheckout=false", "index.sparse=false", "core.splitIndex=false")

# Attributes and `.gitmodules` yield only to options.
_OPTIONS = {"diff": ("--ignore-submodules=none", "--no-renames", "--no-ext-diff", "--no-textconv", "--text")}


class GitError(Exception):
    """Git failed or is not installed. The message is its first error, if any.

    `advice` is set if Git cannot be used in the folder at all, so that another revision or file would not help.
    """

    def __init__(self, message: str, advice: str = "") -> None:
        super().__init__(message)
        self.advice = advice


def git(
    folder: Path,
    command: str,
    *words: str,
    patterns: Sequence[str] = (),
    given: bytes = b"",
    index: Path | None = None,
    settings: Sequence[str] = (),
) -> Sequence[str]:
    """Run a command in `folder`, and return its output split at NULs with `-z`, or else at newlines.

    The paths among `words` are literal, unless `patterns` follow them. `given` is the input, and `index` is used in
    place of the repository's own. `settings` are for this call only.

    Raises: `GitError` if Git fails or is not installed; `MachineFailure`.
    """
    variables = {name: value for name, value in os.environ.items() if name not in _DROPPED_VARIABLES}
    variables |= {**_VARIABLES, "GIT_LITERAL_PATHSPECS": "0" if patterns else "1"}
    applied = [*_SETTINGS, *settings]
    if index:
        variables["GIT_INDEX_FILE"] = str(index)
        applied += _OWN_INDEX_SETTINGS
    line = ["git", "-C", str(folder), *(word for setting in applied for word in ("-c", setting))]
    line += [command, *_OPTIONS.get(command, ()), *words, *patterns]
    what, advice = f"cannot run git {command} in {folder}", "check the disk, the memory and the limits of this machine"
    try:
        done = subprocess.run(line, input=given, capture_output=True, check=False, env=variables)
    except (FileNotFoundError, PermissionError) as error:
        raise GitError("git is not installed", "install Git, and put it on the PATH") from error
    except OSError as error:
        raise MachineFailure(what, str(error), advice) from error
    if done.returncode < 0:
        raise MachineFailure(what, f"signal {-done.returncode} ended it", advice)
    if done.returncode:
        raise _parse_error(os.fsdecode(done.stderr))
    separator = "\0" if "-z" in words else "\n"
    return [entry for entry in os.fsdecode(done.stdout).split(separator) if entry]


def find_top(folder: Path) -> Path:
    """Return the root of the working tree that has a folder. Raises: `GitError` if there is none."""
    return Path(git(folder, "rev-parse", "--show-toplevel")[0]).resolve()


def _parse_error(output: str) -> GitError:
    errors = re.findall(r"^(?:fatal|error): (.*)", output, re.MULTILINE) or output.strip().splitlines()
    trust = re.search(r"git config --global --add safe\.directory .*", output)
    return GitError(errors[0] if errors else "", f"if you trust its owner, run: {trust[0]}" if trust else "")
