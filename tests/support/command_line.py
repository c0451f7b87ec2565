"""Fixtures that run the command line in a temporary folder of test models."""

from __future__ import annotations

import re
import shutil
import signal
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from quorate.checker.cli import main, progress
from quorate.checker.cli.progress import ProgressMeter

Quorate = Callable[..., Result]
Spawn = Callable[..., "subprocess.Popen[str]"]

UNUSUAL_GIT = {
    "GIT_CONFIG_GLOBAL": str(Path(__file__).with_name("unusual.gitconfig")),
    **dict.fromkeys(["GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_PREFIX"], "of-another-repository"),
    **dict.fromkeys(["GIT_LITERAL_PATHSPECS", "GIT_GLOB_PATHSPECS", "GIT_ICASE_PATHSPECS"], "1"),
}
"""The settings of a user and the variables of a hook, none of which may change a result."""


def mentions(text: str, *parts: object) -> bool:
    """Return whether the text contains these codes, identifiers and numbers, in this order."""
    patterns = (rf"\b{part}\b" if isinstance(part, int) else re.escape(str(part)) for part in parts)
    return re.search(".*".join(patterns), text, re.DOTALL) is not None


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The working directory, containing only copies of the test models."""
    shutil.copytree(Path(__file__).parents[1] / "cli/models", tmp_path, dirs_exist_ok=True)
    monkeypatch.chdir(tmp_path)
    for name in ("NO_COLOR", "FORCE_COLOR", "CI", "PRE_COMMIT", "PYTHONUNBUFFERED"):
        monkeypatch.delenv(name, raising=False)
    return tmp_path


@pytest.fixture
def quorate(folder: Path, monkeypatch: pytest.MonkeyPatch) -> Quorate:
    """Run a command in this process: `quorate("check", "peterson")`."""
    # On a slow machine, progress lines would otherwise appear on stderr.
    monkeypatch.setattr(progress, "_meter", lambda style, name: ProgressMeter(name))

    def run(*arguments: object) -> Result:
        return CliRunner().invoke(main, [str(a) for a in arguments], prog_name="quorate", env=UNUSUAL_GIT)

    return run


def _restore_sigint() -> None:
    # Background jobs inherit an ignored SIGINT.
    signal.signal(signal.SIGINT, signal.default_int_handler)


TIMEOUT_SECONDS = 300
"""A subprocess is killed after this long, so that a hung test fails."""


@pytest.fixture
def spawn(folder: Path) -> Iterator[Spawn]:
    """Start a command in a subprocess with piped output."""
    guards = []

    def start(*arguments: object) -> subprocess.Popen[str]:
        command = [sys.executable, "-m", "quorate.checker", *map(str, arguments)]
        pipe = subprocess.PIPE
        process = subprocess.Popen(command, cwd=folder, stdout=pipe, stderr=pipe, text=True, preexec_fn=_restore_sigint)
        guards.append(threading.Timer(TIMEOUT_SECONDS, process.kill))
        guards[-1].start()
        return process

    yield start
    for guard in guards:
        guard.cancel()
        guard.join()
