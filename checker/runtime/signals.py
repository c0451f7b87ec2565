"""Temporary signal handlers."""

from __future__ import annotations

import signal
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from types import FrameType

STOP_SIGNALS = (signal.SIGINT, signal.SIGTERM)

Handler = Callable[[int, FrameType | None], object]


@contextmanager
def interruptible() -> Iterator[None]:
    """Treat SIGTERM, which `timeout` and CI runners send, like Ctrl-C."""
    with handle_signals(dict.fromkeys(STOP_SIGNALS, signal.default_int_handler)):
        yield


@contextmanager
def ignoring_first_stop() -> Iterator[None]:
    """Let a block go on after one stop signal. A second one interrupts it."""
    received: list[int] = []

    def handle(number: int, frame: FrameType | None) -> None:
        received.append(number)
        if len(received) > 1:
            raise KeyboardInterrupt

    with handle_signals(dict.fromkeys(STOP_SIGNALS, handle)):
        yield


@contextmanager
def postponing_stops() -> Iterator[None]:
    """Deliver the signals that would end the process only after a short block, whose writes belong together."""
    received: list[int] = []
    try:
        with handle_signals(dict.fromkeys((*STOP_SIGNALS, signal.SIGHUP), lambda number, _: received.append(number))):
            yield
    finally:
        if received:
            signal.raise_signal(received[0])


@contextmanager
def handle_signals(handlers: Mapping[signal.Signals, Handler]) -> Iterator[None]:
    """Install signal handlers temporarily.

    Signals that the parent process ignores stay ignored, so Ctrl-C does not reach background jobs.
    """
    before = {number: signal.getsignal(number) for number in handlers}
    for number, handler in handlers.items():
        if before[number] is not signal.SIG_IGN:
            signal.signal(number, handler)
    try:
        yield
    finally:
        for number, earlier in before.items():
            signal.signal(number, earlier)
