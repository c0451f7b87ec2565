"""An event loop that runs only when it is told to, on a virtual clock."""

from __future__ import annotations

import asyncio
import heapq
import sys
import weakref
from collections import deque
from collections.abc import Callable
from itertools import count
from typing import Any, TypeVarTuple

from .endpoints import refusal
from .failures import Failures
from .jobs import Executors

START_TIME = 1000.0
"""The monotonic clock at each start. It is not zero, since programs use that value for "long ago"."""

LATENESS = 3e-7
"""The seconds by which a timer fires late. A program that sleeps for the rest of a period would else never end it."""

READING = 1e-9
"""The seconds by which each reading of the clock exceeds the last at least, so that no duration is zero."""

MAX_ROUNDS = 100
"""The iterations for one input. A program that polls with `sleep(0)` goes on in the next."""

SPIN_SLICES = 8
"""The number of times that such a program sees the clock move during one wait."""

Arguments = TypeVarTuple("Arguments")

_serials = count()


class Future(asyncio.Future[Any]):
    """A future whose place in a set, such as the result of `asyncio.wait`, does not depend on its address."""

    def __init__(self, *, loop: asyncio.AbstractEventLoop) -> None:
        self._serial = next(_serials)
        super().__init__(loop=loop)

    def __hash__(self) -> int:
        return self._serial


class Task(asyncio.Task[Any]):
    """A task with the same kind of hash."""

    def __init__(self, coroutine: Any, **options: Any) -> None:
        self._serial = next(_serials)
        super().__init__(coroutine, **options)

    def __hash__(self) -> int:
        return self._serial


REPLACE_SUBPROCESS = "replace that function in the adapter"


class Loop(Executors):
    """Callbacks run in the order of asyncio's own loop.

    Attributes:
        blocked_until: The end of the last `time.sleep` outside a job, which may be ahead of the other nodes' clocks.
        failures: The exceptions that asyncio would only log.
    """

    slow_callback_duration = 0.1

    def __init__(self) -> None:
        super().__init__()
        self.now = self.blocked_until = START_TIME
        self.failures = Failures()
        self._last_reading = 0.0
        self._ready: deque[asyncio.Handle] = deque()
        self._timers: list[tuple[float, int, asyncio.TimerHandle]] = []
        self._tasks: set[asyncio.Task[Any]] = set()
        self._generators: weakref.WeakKeyDictionary[Any, None] = weakref.WeakKeyDictionary()
        self._signals: set[int] = set()
        self._task_factory: Any = None
        self._exception_handler: Any = None

    def begin(self) -> None:
        """Become the running loop."""
        asyncio._set_running_loop(self)
        sys.set_asyncgen_hooks(self._generators.setdefault, self._close_generator)

    def _close_generator(self, generator: Any) -> None:
        self.call_soon(self.create_task, generator.aclose())

    def settle(self) -> None:
        """Run callbacks until none is ready, or for `MAX_ROUNDS`."""
        ready, timers = self._ready, self._timers
        for _ in range(MAX_ROUNDS):
            due = self.now
            while timers and timers[0][0] <= due:
                when, _, timer = heapq.heappop(timers)
                self.now = max(self.now, when + LATENESS)
                ready.append(timer)
            if not ready:
                return
            for _ in range(len(ready)):
                handle = ready.popleft()
                if not handle.cancelled():
                    handle._run()

    def next_timer(self) -> float | None:
        """Return the time at which a callback is due, if any is."""
        if self._ready:
            return self.now
        while self._timers and self._timers[0][2].cancelled():
            heapq.heappop(self._timers)
        return self._timers[0][0] if self._timers else None

    def run_until(self, end: float) -> None:
        """Move the clock to `end`, and run each timer on the way at its own time."""
        slice_seconds = (end - self.now) / SPIN_SLICES
        while self.now < end and (due := self.next_timer()) is not None:
            if self._ready:
                due = min(self.now + slice_seconds, self._timers[0][0] if self._timers else end)
            if due > end:
                break
            self.now = max(self.now, due)
            self.settle()
        self.now = max(self.now, end)
        self.settle()

    def sleep(self, seconds: float) -> None:
        """Stand in for `time.sleep`, which delays the result of a job, or else the whole node."""
        if seconds < 0:
            raise ValueError("sleep length must be non-negative")
        if self.job_seconds is None:
            self.now = self.blocked_until = self.now + seconds
        else:
            self.job_seconds += seconds

    def _forget(self, task: Any) -> None:
        self._tasks.discard(task)
        self.failures.note_end(task)

    # The rest is the interface of an event loop.

    def time(self) -> float:
        self._last_reading = max(self.now, self._last_reading + READING)
        return self._last_reading + (self.job_seconds or 0)

    def call_soon(
        self, callback: Callable[[*Arguments], object], *arguments: *Arguments, context: Any = None
    ) -> asyncio.Handle:
        handle = asyncio.Handle(callback, arguments, self, context)
        self._ready.append(handle)
        return handle

    call_soon_threadsafe = call_soon

    def call_later(
        self, delay: float, callback: Callable[[*Arguments], object], *arguments: *Arguments, context: Any = None
    ) -> asyncio.TimerHandle:
        return self.call_at(self.now + delay, callback, *arguments, context=context)

    def call_at(
        self, when: float, callback: Callable[[*Arguments], object], *arguments: *Arguments, context: Any = None
    ) -> asyncio.TimerHandle:
        timer = asyncio.TimerHandle(when, callback, arguments, self, context)
        if when != float("inf"):
            heapq.heappush(self._timers, (when, next(_serials), timer))
        return timer

    def _timer_handle_cancelled(self, handle: asyncio.TimerHandle) -> None:
        pass

    def create_future(self) -> asyncio.Future[Any]:
        return Future(loop=self)

    def create_task(self, coro: Any, **options: Any) -> asyncio.Task[Any]:
        task: asyncio.Task[Any]
        if self._task_factory is None:
            task = Task(coro, loop=self, **options)
        elif self._task_factory is asyncio.eager_task_factory:
            task = Task(coro, loop=self, **{**options, "eager_start": options.get("eager_start") is not False})
        else:
            task = self._call_task_factory(coro, options)
        if hasattr(self, "network") and self.network.tcp.is_accepting and hasattr(coro, "cr_code"):
            self.failures.handlers.add(coro.cr_code)
        self._tasks.add(task)
        task.add_done_callback(self._forget)
        return task

    def _call_task_factory(self, coro: Any, options: dict[str, Any]) -> Any:
        """Pass on only what every version of asyncio does, since a factory may accept no more."""
        name = options.pop("name", None)
        task = self._task_factory(self, coro, **{key: value for key, value in options.items() if value is not None})
        if name is not None:
            task.set_name(name)
        return task

    def set_task_factory(self, factory: Any) -> None:
        self._task_factory = factory

    def get_task_factory(self) -> Any:
        return self._task_factory

    async def shutdown_asyncgens(self) -> None:
        await asyncio.gather(*[generator.aclose() for generator in list(self._generators)], return_exceptions=True)

    def call_exception_handler(self, context: dict[str, Any]) -> None:
        self.default_exception_handler(context)
        if self._exception_handler is not None:
            self._exception_handler(self, context)

    def default_exception_handler(self, context: dict[str, Any]) -> None:
        has_met_reset = hasattr(self, "network") and self.network.wire.disturbances.has_met_reset
        self.failures.report(context, has_met_reset=has_met_reset)

    def set_exception_handler(self, handler: Any) -> None:
        self._exception_handler = handler

    def get_exception_handler(self) -> Any:
        return self._exception_handler

    def add_signal_handler(self, sig: int, callback: Callable[[*Arguments], object], *arguments: *Arguments) -> None:
        self._signals.add(sig)

    def remove_signal_handler(self, sig: int) -> bool:
        had_handler = sig in self._signals
        self._signals.discard(sig)
        return had_handler

    def set_debug(self, enabled: bool) -> None:
        pass

    def get_debug(self) -> bool:
        return False

    def is_running(self) -> bool:
        return True

    def is_closed(self) -> bool:
        return False

    run_forever = run_until_complete = stop = close = refusal(
        "runs or stops an event loop itself", "await its coroutine in main"
    )
    subprocess_exec = subprocess_shell = refusal("starts a subprocess", REPLACE_SUBPROCESS)
