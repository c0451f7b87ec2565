"""Work in a process of its own, so that it can be ended whatever it is at: neither a solver nor a model listens."""

from __future__ import annotations

import multiprocessing
import os
import signal
import threading
import time
import traceback
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from multiprocessing.connection import Connection, wait
from typing import Any, Generic, TypeVar

T = TypeVar("T")

_CONTEXT: Any = multiprocessing.get_context("fork")
"""Neither formulas nor models can be sent to a process, so it begins with what is there."""

AWAKE = 0.5
"""Seconds between two looks whether the process that waits for the work is still there."""

HEARTBEAT = 0.1
"""Seconds between two signs of life."""


class Forked(Generic[T]):
    """Some work, begun in a process of its own. `connection` can be read from when there is something to take."""

    def __init__(self, work: Callable[[], Iterable[T]]) -> None:
        self.connection, speaking = _CONTEXT.Pipe(duplex=False)
        self._process = _CONTEXT.Process(target=_carry_out, args=(work, speaking))
        self._process.start()
        speaking.close()

    def take(self) -> tuple[T] | None:
        """The next thing that the work gives, None if it is done; waits for it.

        Errors: `MemoryError` if the system ended the work; what the work raises.
        """
        try:
            given, failure = self.connection.recv()
        except EOFError:
            raise MemoryError("the process that did the work was ended") from None
        if failure is not None:
            raise failure
        return given  # type: ignore[no-any-return]  # a pipe knows no types

    def interrupt(self) -> None:
        """Ask the work to come to an end; it hears a `KeyboardInterrupt` if it has not chosen otherwise."""
        if self._process.pid is not None:
            with suppress(ProcessLookupError):
                os.kill(self._process.pid, signal.SIGTERM)

    def end(self, after: float = 0.0) -> None:
        """End the work, whatever it is at, with all processes that it has started; so long `after` asking it to."""
        if after:
            self.interrupt()
            wait([self._process.sentinel], after)
        if self._process.pid is not None:
            _end(self._process.pid)
            self._process.join()
        self.connection.close()


def forked(work: Callable[[], Iterable[T]], heartbeat: Callable[[], None], seconds: float | None = None) -> Iterator[T]:
    """Whatever some work gives, as soon as it does. The work ends with the loop over it, with all its processes.

    `heartbeat` is called again and again while there is nothing new.
    Errors: `TimeoutError` after so many seconds; those of `Forked.take`.
    """
    ends = None if seconds is None else time.monotonic() + seconds
    process = Forked(work)
    try:
        while ends is None or time.monotonic() < ends:
            if not process.connection.poll(HEARTBEAT):
                heartbeat()
                continue
            given = process.take()
            if given is None:
                return
            yield given[0]
        raise TimeoutError
    finally:
        process.end()


def _end(group: int) -> None:
    """End a process and those that it started."""
    with suppress(ProcessLookupError, PermissionError):
        os.kill(group, signal.SIGKILL)
        os.killpg(group, signal.SIGKILL)


def _carry_out(work: Callable[[], Iterable[Any]], speaking: Connection) -> None:
    os.setpgid(0, 0)
    # Ctrl-C is for the process that waits for this one, and ends it
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    threading.Thread(target=_end_with, args=(os.getppid(),), daemon=True).start()
    try:
        for each in work():
            speaking.send(((each,), None))
        speaking.send((None, None))
    except KeyboardInterrupt:
        return
    except Exception as failure:
        failure.add_note("".join(traceback.format_exception(failure)))
        speaking.send((None, failure))


def _end_with(parent: int) -> None:
    """Nobody waits for the work of a process whose parent was killed."""
    while os.getppid() == parent:
        time.sleep(AWAKE)
    _end(os.getpgid(0))
