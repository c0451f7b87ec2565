"""Run LLVM in a subprocess."""

from __future__ import annotations

import json
import os
import signal
import subprocess
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from selectors import EVENT_READ, EVENT_WRITE, DefaultSelector
from types import TracebackType
from typing import IO

from ....models.language import ModelError
from ...runtime.supervisor import SpawnedWorker, WorkerLost, describe_exit
from . import backend
from .backend import EXIT_INVALID_IR, EXIT_NO_LLVM, LENGTH_BYTES, Optimise
from .errors import missing_llvm_error

MIN_MEMORY_BYTES = 2**28
"""Lower bound on LLVM's memory limit, in bytes. It suffices for a small model."""
POLL_SECONDS = 0.05

REUSE_BYTES = 4 << 20
"""The amount of IR after which a subprocess is not used again. What LLVM leaks would count against its next limit."""


class CompilerProcess:
    """Subprocess that compiles modules. It starts immediately, to overlap start-up with IR generation.

    A subprocess can be killed at any time and isolates LLVM's fatal errors. `memory` is its limit in bytes, and `poll`
    is called regularly during compilation.
    """

    def __init__(self, memory: int, poll: Callable[[], None] = lambda: None) -> None:
        self.assign(memory, poll)
        self._compiled_bytes = 0
        pipe, quiet = subprocess.PIPE, subprocess.DEVNULL
        try:
            self._worker = SpawnedWorker(backend.__file__, isolated=True, stdin=pipe, stdout=pipe, stderr=quiet)
        except OSError as error:
            raise self._failed(f"cannot start the LLVM subprocess: {error.strerror}") from error
        self._process = self._worker.process

    def assign(self, memory: int, poll: Callable[[], None]) -> None:
        """Set the limit and the callback for the next modules."""
        self._poll = poll
        self._memory = max(memory, MIN_MEMORY_BYTES)

    @property
    def is_reusable(self) -> bool:
        """Whether the subprocess is still running, and has compiled little."""
        return self._compiled_bytes < REUSE_BYTES and self._process.poll() is None

    def compile_ir(self, module: str, optimise: Optimise) -> bytes:
        """Compile LLVM IR to a relocatable object file for the host.

        Raises: `ModelError` if LLVM is missing or crashes; `RuntimeError` for invalid IR.
        """
        data = module.encode()
        self._compiled_bytes += len(data)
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

    def close(self) -> None:
        """Kill the subprocess and close its pipes."""
        self.end()
        with suppress(BrokenPipeError), self._process:
            pass

    def _error(self, status: int, answer: bytes) -> Exception:
        if status == EXIT_NO_LLVM:
            return missing_llvm_error(answer.decode())
        if status == EXIT_INVALID_IR:
            return RuntimeError(answer.decode())
        why = f"LLVM ended with {describe_exit(status)}"
        error = self._failed(why)
        # LLVM aborts when an allocation fails, and that looks like any other crash.
        error.__cause__ = WorkerLost(why) if -status in (signal.SIGKILL, signal.SIGTERM) else MemoryError(why)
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
        self.close()


_idle: dict[int, list[CompilerProcess]] = {}
"""The idle compilers of each process that is within `reusing_compiler`. A forked worker cannot use its parent's."""


@contextmanager
def reusing_compiler() -> Iterator[None]:
    """Keep LLVM's subprocess between the compilations in this block. It takes as long to start as a small one."""
    process, idle = os.getpid(), list[CompilerProcess]()
    if _idle.setdefault(process, idle) is not idle:  # an enclosing block ends it
        yield
        return
    try:
        yield
    finally:
        del _idle[process]
        while idle:
            idle.pop().close()


def start_compiler_early() -> None:
    """Within `reusing_compiler`, let LLVM's subprocess start up while this process generates the code for it."""
    idle = _idle.get(os.getpid())
    if idle == []:
        with suppress(ModelError):  # `borrow_compiler` reports it, if the code is not in the cache after all
            idle.append(CompilerProcess(0))


@contextmanager
def borrow_compiler(memory: int, poll: Callable[[], None]) -> Iterator[CompilerProcess]:
    """Provide the idle compiler, or else a new one. After an exception it is killed, since it may be busy."""
    compiler = _take_idle()
    if compiler is None:
        compiler = CompilerProcess(memory, poll)
    else:
        compiler.assign(memory, poll)
    try:
        yield compiler
    except BaseException:
        compiler.close()
        raise
    idle = _idle.get(os.getpid())
    if idle == [] and compiler.is_reusable:
        idle.append(compiler)
    else:
        compiler.close()


def _take_idle() -> CompilerProcess | None:
    try:
        compiler = _idle[os.getpid()].pop()
    except LookupError:
        return None
    if compiler.is_reusable:
        return compiler
    compiler.close()
    return None


def _pipe(stream: IO[bytes] | None) -> IO[bytes]:
    assert stream is not None
    return stream
