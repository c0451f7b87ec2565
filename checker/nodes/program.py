"""A node program in a child process, with limits on its time and output."""

from __future__ import annotations

import codecs
import math
import os
import re
import select
import shlex
import shutil
import subprocess
import tempfile
import time
import weakref
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import IO

from ...models.language import ModelError
from ...models.language.external import Connection, NodePanicked
from ..runtime.supervisor import SpawnedWorker, describe_exit
from ..semantics.node_protocol import ONE_REPLY, describe_request, excerpt
from .early_isolation import isolate_early
from .lifetime import check_time, register

REPLY_SECONDS = 10.0
"""The time in which a node must reply."""

START_SECONDS = 20.0
"""The time for its first reply, which includes the start of a runtime."""

CLEANUP_SECONDS = 3.0
"""The time for the launcher to kill a node's descendants, after which it is killed itself."""

MAX_REPLY_BYTES = 2**20

KEPT_ERROR_BYTES = 2**16
SHOWN_LINES = 12
"""The number of lines that are shown from each end of a node's standard error."""

_LAUNCHER = str(Path(__file__).with_name("launcher.py"))


class ProgramConnection(Connection):
    """A connection to a command, which runs in `folder` and never through a shell."""

    def __init__(self, command: Sequence[str], folder: str) -> None:
        self._command = command
        self._folder = folder
        self._program: _Program | None = None

    def ask(self, requests: Sequence[str]) -> list[bytes | NodePanicked]:
        if self._program is None or self._program.owner != os.getpid():  # a forked worker needs its own
            register(self)
            self._program = _Program(self._command, self._folder)
        try:
            replies: list[bytes | NodePanicked] = [*self._program.exchange(requests)]
            if len(replies) < len(requests):
                replies.append(self._program.panic())
                self.close()
        except BaseException:  # replies may be under way, and would be taken for those to later requests
            self.close()
            raise
        return replies

    def read_log(self) -> str:
        return self._program.read_log() if self._program else ""

    def close(self) -> None:
        program, self._program = self._program, None
        if program is not None:
            program.stop()


class _Program:
    def __init__(self, command: Sequence[str], folder: str) -> None:
        self.owner = os.getpid()
        self._name = shlex.join(command)
        self._report, report = os.pipe()
        pipe = subprocess.PIPE
        scratch = os.path.join(tempfile.gettempdir(), f"quorate-node-{os.urandom(8).hex()}")
        try:
            arguments = (str(self.owner), str(report), scratch, folder, *isolate_early(command, folder))
            worker = SpawnedWorker(
                _LAUNCHER,
                *arguments,
                isolated=True,
                grace=CLEANUP_SECONDS,
                stdin=pipe,
                stdout=pipe,
                stderr=pipe,
                pass_fds=[report],
            )
        finally:
            os.close(report)
        self.stop = weakref.finalize(self, _stop, worker, self._report, self.owner, scratch)
        self._input, self._output, self._errors = (stream.fileno() for stream in _streams(worker) if stream)
        self._poll = select.poll()
        for descriptor in (self._input, self._output, self._errors):
            os.set_blocking(descriptor, False)
        for descriptor in (self._output, self._errors):
            self._poll.register(descriptor, select.POLLIN)
        self._logged = b""
        self._earlier_log = b""
        self._unfinished = b""
        self._seconds = START_SECONDS

    def exchange(self, requests: Sequence[str]) -> list[bytes]:
        """Write the requests while reading the replies, since either pipe may fill. Stop early if the program ends."""
        unsent, replies = self._write(("\n".join(requests) + "\n").encode()), list[bytes]()
        if self._logged:
            self._earlier_log = (self._earlier_log + self._logged)[-KEPT_ERROR_BYTES:]
        self._logged, left = b"", self._seconds
        while len(replies) < len(requests):
            check_time()
            if left <= 0:
                raise self._silence(requests[len(replies)])
            if unsent:
                self._poll.register(self._input, select.POLLOUT)
            # Short waits, so that the time for which the run was suspended does not count against the node.
            since, ready = time.monotonic(), dict(self._poll.poll(math.ceil(250 * min(left, 1))))
            left -= min(time.monotonic() - since, 0.5)
            if unsent:
                self._poll.unregister(self._input)
                unsent = self._write(unsent)
            if self._errors in ready:
                self._read_errors()
            if self._output in ready:
                if not (data := os.read(self._output, 2**16)):
                    return replies
                *lines, self._unfinished = (self._unfinished + data).split(b"\n")
                if max(len(self._unfinished), len(lines[0]) if lines else 0) > MAX_REPLY_BYTES:
                    raise _oversized(requests[len(replies)])
                if lines := [stripped for line in lines if (stripped := line.removeprefix(codecs.BOM_UTF8).strip())]:
                    replies += lines
                    left = self._seconds = REPLY_SECONDS
        if len(replies) > len(requests) or self._unfinished.strip():
            raise _surplus([*replies, self._unfinished], requests[-1])
        return replies

    def _write(self, data: bytes) -> bytes:
        try:
            return data[os.write(self._input, data) :]
        except BlockingIOError:
            return data
        except BrokenPipeError:  # the end of its output follows
            return b""

    def _read_errors(self) -> bool:
        """Read some of the standard error, and return whether there was any."""
        with suppress(BlockingIOError):
            if data := os.read(self._errors, 2**16):
                self._logged = (self._logged + data)[-KEPT_ERROR_BYTES:]
                return True
            with suppress(KeyError):
                self._poll.unregister(self._errors)
        return False

    def read_log(self) -> str:
        """Return the end of the standard error, which may come from earlier requests."""
        self._read_errors()
        return (self._earlier_log + self._logged).decode(errors="replace")

    def panic(self) -> NodePanicked:
        """Describe the end of a program that has closed its output. Raises: `ModelError` if it never ran."""
        outcome, deadline = "", time.monotonic() + REPLY_SECONDS
        self._poll.unregister(self._output)
        self._poll.register(self._report, select.POLLIN)
        while time.monotonic() < deadline:
            check_time()
            ready = dict(self._poll.poll(250))
            if not self._read_errors() and self._report in ready:
                outcome = os.read(self._report, 1000).decode()
                break
        if outcome and not re.fullmatch(r"-?\d+", outcome):
            advice = "build it first, and write a program in this folder as ./NAME; there is no shell"
            raise ModelError("node-command", f"cannot run {self._name}: {outcome}", instead=advice)
        ended = f"the node ended with {describe_exit(int(outcome))}" if outcome else "the node closed its output"
        return NodePanicked(with_log(ended, self._logged.decode(errors="replace")))

    def _silence(self, request: str) -> ModelError:
        partial = f", after writing {excerpt(self._unfinished)}" if self._unfinished else ""
        what = f"the node did not reply within {self._seconds:g} s{partial}"
        return ModelError(
            "node-silent",
            with_log(what, self._logged.decode(errors="replace")),
            because=describe_request(request),
            instead="end each reply with a newline and flush standard output; look for a wait or an endless loop",
        )


def with_log(headline: str, log: str) -> str:
    """Append both ends of a node's log to a line. The cause comes before the stack in Go, and after it in Python."""
    lines = [excerpt(line.expandtabs(1)) for line in log.splitlines() if line.strip()]
    if len(lines) > 2 * SHOWN_LINES + 1:
        lines[SHOWN_LINES:-SHOWN_LINES] = [f"({len(lines) - 2 * SHOWN_LINES} more lines)"]
    if not lines:
        return headline
    return "\n    ".join([f"{headline}:", *lines])


def _oversized(request: str) -> ModelError:
    what = f"the node wrote a line of more than {MAX_REPLY_BYTES // 2**20} MiB"
    advice = "report less, for example a hash as `hidden`, and end each reply with a newline"
    return ModelError("oversized-reply", what, because=describe_request(request), instead=advice)


def _surplus(lines: Sequence[bytes], request: str) -> ModelError:
    stray = next((line for line in lines if line and b'"fields"' not in line), None)
    what = "the node wrote more lines than it got requests" + (f", such as: {excerpt(stray)}" if stray else "")
    advice = f"send logs to standard error, and {ONE_REPLY}"
    return ModelError("stray-output", what, because=describe_request(request), instead=advice)


def _streams(worker: SpawnedWorker) -> tuple[IO[bytes] | None, ...]:
    return worker.process.stdin, worker.process.stdout, worker.process.stderr


def _stop(worker: SpawnedWorker, report: int, owner: int, scratch: str) -> None:
    if owner == os.getpid():
        worker.interrupt()
        worker.stop(CLEANUP_SECONDS)
        shutil.rmtree(scratch, ignore_errors=True)  # a launcher that had to be killed has left it
        os.close(report)
        for stream in filter(None, _streams(worker)):
            stream.close()
