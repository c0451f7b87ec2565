"""Commands that run in the current folder."""

from __future__ import annotations

import shlex
import subprocess
from pathlib import Path

from click.testing import CliRunner

from quorate.checker.cli import main


def git(folder: Path, *words: str) -> None:
    identity = ["-c", "user.name=somebody", "-c", "user.email=somebody@example.org", "-c", "commit.gpgsign=false"]
    subprocess.run(["git", "-C", str(folder), *identity, *words], check=True, capture_output=True)


def quorate(command):
    return CliRunner().invoke(main, shlex.split(command), prog_name="quorate")


def failing(command):
    outcome = quorate(command)
    assert outcome.exit_code == 1, outcome.output
    return outcome.stdout
