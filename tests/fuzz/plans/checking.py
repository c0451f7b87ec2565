"""Run `quorate check` in a subprocess, as a user would."""

import json
import os
import signal
import subprocess
import sys
import tempfile
import time
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

import psutil

from ..differential import MismatchError
from ..verdicts.command import HANG_SECONDS

THIS_BUILD = (sys.executable, "-m", "quorate.checker")


class Check(NamedTuple):
    """A model, the options to check it with, and the seconds for which to stop the check once it has begun."""

    source: str
    options: tuple = ()
    pause: float = 0


class Checked(NamedTuple):
    """The exit status, the summary and the JSON result of a check. A model error leaves no result."""

    status: int
    summary: str
    result: dict

    @property
    def has_open_run(self):
        return self.status == 3 and "to settle" in self.summary


def run(check, command=THIS_BUILD):
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        (folder / "model.py").write_text(check.source, "utf-8")
        arguments = [*command, "check", "model.py", *check.options, "--format", "json", "--output", "result.json"]
        pipe = subprocess.PIPE
        process = subprocess.Popen(arguments, cwd=folder, stdout=pipe, stderr=pipe, text=True, start_new_session=True)
        try:
            if check.pause:
                _pause(process, check.pause)
            summary, errors = process.communicate(timeout=HANG_SECONDS)
        finally:
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
        if process.returncode not in (0, 1, 2, 3):
            raise MismatchError(f"exit status {process.returncode}", errors)
        if process.returncode == 2:
            return Checked(2, errors, {})
        return Checked(process.returncode, summary, json.loads((folder / "result.json").read_text("utf-8")))


def _pause(process, seconds):
    """Stop a check and its workers as soon as it has any, as a busy machine might."""
    while process.poll() is None and not psutil.Process(process.pid).children():
        time.sleep(0.001)
    with suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGSTOP)
        time.sleep(seconds)
        os.killpg(process.pid, signal.SIGCONT)
