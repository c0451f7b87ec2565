"""Cancellation of background work."""

from __future__ import annotations

import signal
import threading
import time
from collections.abc import Callable, Iterator

import pytest

from quorate.checker.core import Limits, Options, Statistics
from quorate.checker.engines.native.base.cancellation import run_cancellable

PATIENCE = 60.0
"""Timeout in seconds, in case the interrupt is missed."""


@pytest.fixture(autouse=True)
def interruptible() -> Iterator[None]:
    """Restore the default SIGINT handler, which other tests may have changed."""
    before = signal.signal(signal.SIGINT, signal.default_int_handler)
    yield
    signal.signal(signal.SIGINT, before)


class Slow:
    """A task that keeps running briefly after cancellation."""

    def __init__(self) -> None:
        self.stopping = threading.Event()
        self.is_over = False

    def begin(self, poll: Callable[[], None]) -> None: ...

    def count(self) -> None: ...

    def stop(self, why: BaseException) -> None:
        self.stopping.set()

    def run(self) -> None:
        main = threading.main_thread().ident
        assert main
        signal.pthread_kill(main, signal.SIGINT)
        self.stopping.wait(PATIENCE)
        for _ in range(3):
            time.sleep(0.05)
            signal.pthread_kill(main, signal.SIGINT)
        time.sleep(0.05)
        self.is_over = True


def test_repeated_interrupts_still_wait_for_worker() -> None:
    work = Slow()
    with pytest.raises(KeyboardInterrupt):
        run_cancellable(work, Options(Limits()), Statistics())
    assert work.is_over
