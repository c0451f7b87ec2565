"""Run LLVM in a subprocess."""

from __future__ import annotations

import json
import os
import signal
import subprocess
from collections.abc import Callable
from contextlib import suppress
from selectors import EVENT_READ, EVENT_WRITE, DefaultSelector
from types import TracebackType
from typing import IO

from .....models.language import ModelError
from ....runtime.supervisor import SpawnedWorker, WorkerLost, describe_exit
from . import backend
from .backend import EXIT_INVALID_IR, EXIT_NO_LLVM, LENGTH_BYTES, Optimise
from .errors import missing_llvm_error

MIN_MEMORY_BYTES = 2**28
"""Lower bound on LLVM's memory limit, in bytes. It suffices for a small model."""
POLL_SECONDS = 0.05


class CompilerProcess:
    """Subprocess that compiles modules. It starts immediately, to overlap start-up with IR generation.

    A subprocess can be killed at any time and isolates LLVM's fatal errors. `memory` is its limit in bytes, and `poll`
    is called regularly during compilation.
    """

    def __init__(self, memory: int, poll: Callable[[], None] = lambda: None) -> None:
        self._poll = poll
        self._memory = max(memory, MIN_MEMORY_BYTES)
        pipe, quiet = subprocess.PIPE, subprocess.DEVNULL
        try:
            self._worker = SpawnedWorker(backend.__file__, isolated=True, stdin=pipe, stdout=pipe, stderr=quiet)
        except OSError as error:
            raise self._failed(f"cannot start the LLVM subprocess: {error.strerror}") from error
        self._process = self._worker.process

    def compile_ir(self, module: str, optimise: Optimise) -> bytes:
        """Compile LLVM IR to a relocatable object file for the host.

        Raises: `ModelError` if LLVM is missing or crashes; `RuntimeError` for invalid IR.
        """
        data = module.encode()
        request = {"size": len(data), "optimise": optimise, "memory": self._memory}
        self._send(json.dumps(request).encode() + b"\n" + data)
        length = int.from_bytes(self._receive(LENGTH_BYTES), signed=True)
        answer = self._receive(abs(length))
        if not answer or len(answer) != length:
            raise self._error(self._process.wait(), answer)
        return answer

    def end(self) -> None:
        """Kill the subprocess, unblocking any thread that waits for it."""
        self._worker.stop()

    def _error(self, status: int, answer: bytes) -> Exception:
        if status == EXIT_NO_LLVM:
            return missing_llvm_error(answer.decode())
        if status == EXIT_INVALID_IR:
            return RuntimeError(answer.decode())
        why = f"LLVM ended with {describe_exit(status)}"
        error = self._failed(why)
        error.__cause__ = WorkerLost(why) if -status in (signal.SIGKILL, signal.SIGTERM) else None
        return error

    def _receive(self, size: int) -> bytes:
        """Read `size` bytes, or fewer if the subprocess ends."""
        pipe, data = _pipe(self._process.stdout).fileno(), b""
        while len(data) < size:
            self._wait_for(pipe, EVENT_READ)
            if not (more := os.read(pipe, size - len(data))):
                break
            data += more
        return data

    def _send(self, data: bytes) -> None:
        """Write without blocking, so that limits and progress still work if the subprocess is slow to read."""
        pipe, rest = _pipe(self._process.stdin).fileno(), memoryview(data)
        os.set_blocking(pipe, False)
        with suppress(BrokenPipeError):  # the exit status gives the cause
            while rest:
                self._wait_for(pipe, EVENT_WRITE)
                rest = rest[os.write(pipe, rest) :]

    def _wait_for(self, pipe: int, event: int) -> None:
        with DefaultSelector() as selector:  # `select` refuses descriptors above 1023
            selector.register(pipe, event)
            while not selector.select(POLL_SECONDS):
                self._poll()

    def _failed(self, why: str) -> ModelError:
        return ModelError(
            "not-compiled",
            f"the model cannot be compiled: {why}",
            because=f"the generated code is too large for LLVM with a memory limit of {self._memory >> 20} MiB",
            instead="use smaller parameters, or check with --engine reference",
        )

    def __enter__(self) -> CompilerProcess:
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, at: TracebackType | None) -> None:
        self.end()
        with suppress(BrokenPipeError), self._process:
            pass


def _pipe(stream: IO[bytes] | None) -> IO[bytes]:
    assert stream is not None
    return stream
