"""A wrapper for running git."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Mapping, Sequence
from pathlib import Path


class GitError(Exception):
    """Git failed or is not installed. The message is the first line of its error output, if any."""


def git(folder: Path, *words: str, given: bytes = b"", environment: Mapping[str, str] | None = None) -> Sequence[str]:
    """Run git in `folder` with `given` as input, and return its output split at NULs with `-z`, or else at newlines.

    Raises: `GitError` if git fails or is not installed.
    """
    command, variables = ["git", "-C", str(folder), *words], {**os.environ, **(environment or {})}
    try:
        done = subprocess.run(command, input=given, capture_output=True, check=False, env=variables)
    except FileNotFoundError as error:
        raise GitError("git is not installed") from error
    if done.returncode:
        message = os.fsdecode(done.stderr).strip().removeprefix("fatal: ").splitlines()
        raise GitError(message[0] if message else "")
    separator = "\0" if "-z" in words else "\n"
    return [entry for entry in os.fsdecode(done.stdout).split(separator) if entry]
