"""Time and memory measurement of subprocesses."""

from __future__ import annotations

import os
import signal
import subprocess
import tempfile
import threading
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class MeasuredProcess:
    """The output and resource use of a finished process.

    `seconds` is wall time, `cpu` is the CPU time of the process tree, and `memory` is the peak resident size of its
    largest process, in bytes.
    """

    status: int
    output: str
    errors: str
    seconds: float
    cpu: float
    memory: int


def run(
    command: Sequence[str], folder: Path, environment: Mapping[str, str] | None = None, limit: float | None = None
) -> MeasuredProcess:
    """Run and measure a command, which is killed after `limit` seconds. Raises: `OSError` if it cannot start."""
    with tempfile.TemporaryFile("w+") as output, tempfile.TemporaryFile("w+") as errors:
        start = time.perf_counter()
        process = subprocess.Popen(
            command, cwd=folder, env=environment, stdin=subprocess.DEVNULL, stdout=output, stderr=errors
        )
        # Popen.kill could reap the process, and so take its status from wait4.
        killer = threading.Timer(limit or 0, os.kill, (process.pid, signal.SIGKILL))
        if limit is not None:
            killer.start()
        try:
            _, status, usage = os.wait4(process.pid, 0)
        except BaseException:
            process.kill()
            raise
        finally:
            killer.cancel()
        seconds = time.perf_counter() - start
        process.returncode = os.waitstatus_to_exitcode(status)  # wait4 has already reaped it
        output.seek(0)
        errors.seek(0)
        cpu = usage.ru_utime + usage.ru_stime
        # Linux counts ru_maxrss in KiB
        return MeasuredProcess(process.returncode, output.read(), errors.read(), seconds, cpu, usage.ru_maxrss * 1024)


def run_build(command: Sequence[str], folder: Path, environment: Mapping[str, str] | None = None) -> str | None:
    """Run a build command, and return an error message or None."""
    try:
        done = subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True, check=False)
    except OSError as error:
        return str(error)
    return None if done.returncode == 0 else f"{command[0]} failed: {last_line(done.stderr or done.stdout)}"


def last_line(text: str) -> str:
    """Return the last non-blank line."""
    return next((line.strip() for line in reversed(text.splitlines()) if line.strip()), "no output")
