"""Suspension of workers. On Ctrl-Z a terminal stops only its foreground group, and each worker leads another."""

from __future__ import annotations

import os
import signal
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress

import psutil

_workers: set[int] = set()
os.register_at_fork(after_in_child=_workers.clear)


def add_worker(pid: int) -> None:
    """Suspend and continue the worker and its descendants with this process."""
    _workers.add(pid)
    forward_suspension()


def remove_worker(pid: int) -> None:
    """Forget a worker. After the last one, restore the default action of Ctrl-Z."""
    _workers.discard(pid)
    if not _workers and _is_main_thread() and signal.getsignal(signal.SIGTSTP) is _suspend:
        signal.signal(signal.SIGTSTP, signal.SIG_DFL)


def forward_suspension() -> None:
    """Handle Ctrl-Z, unless the program does. Only the main thread can, so call this before others start workers."""
    if _is_main_thread() and signal.getsignal(signal.SIGTSTP) is signal.SIG_DFL:
        signal.signal(signal.SIGTSTP, _suspend)


def _is_main_thread() -> bool:
    return threading.current_thread() is threading.main_thread()


@contextmanager
def suspended_workers() -> Iterator[None]:
    """Stop the present workers and their descendants until the block ends."""
    # This process signals all descendants itself: a worker that relayed the signal could be busy in Z3, or could stop
    # only after the signal to continue has arrived.
    stopped: set[int] = set()
    try:
        pending = set(_workers)
        while pending:
            stopped |= pending
            _signal_groups(pending, signal.SIGSTOP)
            pending = _child_groups(stopped) - stopped
        yield
    finally:
        _signal_groups(stopped, signal.SIGCONT)


def _suspend(number: int, frame: object) -> None:
    with suspended_workers():
        try:
            signal.signal(number, signal.SIG_DFL)
            signal.raise_signal(number)
        finally:
            signal.signal(number, _suspend)


def _child_groups(groups: set[int]) -> set[int]:
    """Return the process groups that members of `groups` have started."""
    started = set()
    for process in psutil.process_iter():
        with suppress(psutil.Error, OSError):  # it has ended, or runs as another user
            if process.ppid() and os.getpgid(process.ppid()) in groups:
                started.add(os.getpgid(process.pid))
    return started - {os.getpgrp()}


def _signal_groups(groups: set[int], number: int) -> None:
    for group in groups:
        with suppress(ProcessLookupError, PermissionError):
            os.killpg(group, number)
