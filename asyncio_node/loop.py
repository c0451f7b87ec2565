"""An event loop that runs only when it is told to, on a virtual clock."""

from __future__ import annotations

import asyncio
import heapq
import socket
import weakref
from collections import deque
from collections.abc import Callable
from functools import partial
from itertools import count
from typing import Any, NoReturn, TypeVarTuple

from . import reports
from .network import Network
from .tcp import Listener
from .udp import Datagrams

START_TIME = 1000.0
"""The monotonic clock at each start. It is not zero, since programs use that value for "long ago"."""

LATENESS = 3e-7
"""The seconds by which a timer fires late. A program that sleeps for the rest of a period would else never end it."""

MAX_ROUNDS = 100
"""The iterations for one input. A program that polls with `sleep(0)` goes on in the next."""

SPIN_SLICES = 8
"""The number of times that such a program sees the clock move during one wait."""

PATIENT_INPUTS = 10
"""The inputs for which a failed task may wait to be awaited."""

MISTAKES = (AssertionError, AttributeError, ImportError, NameError, NotImplementedError, TypeError)
"""The exceptions that hardly any program raises on purpose."""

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


def _refusal(what: str, instead: str) -> Any:
    def refuse(*arguments: object, **options: object) -> NoReturn:
        reports.refuse(f"the program {what}, which cannot be simulated", instead)

    return refuse


USE_ENDPOINTS = "use asyncio's streams or endpoints with a host and a port, or replace the transport by call and answer"
REPLACE_SUBPROCESS = "replace that function in the adapter"


class Loop(asyncio.AbstractEventLoop):
    """Callbacks run in the order of asyncio's own loop. `network` is set once the process has become a node.

    Attributes:
        now: The monotonic clock.
        blocked_until: The end of the last `time.sleep` outside a job, which may be ahead of the other nodes' clocks.
        delays_jobs: Whether other inputs can come before a job of an executor.
    """

    network: Network

    def __init__(self) -> None:
        self.now = self.blocked_until = START_TIME
        self.delays_jobs = False
        self._ready: deque[asyncio.Handle] = deque()
        self._timers: list[tuple[float, int, asyncio.TimerHandle]] = []
        self._tasks: set[asyncio.Task[Any]] = set()
        self._failed: list[tuple[int, weakref.ref[asyncio.Task[Any]]]] = []
        self._executor: Any = None
        self._queues: dict[object, deque[Callable[[], None]]] = {}
        self._job_seconds: float | None = None
        self._exception_handler: Any = None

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
        if self._job_seconds is None:
            self.now = self.blocked_until = self.now + seconds
        else:
            self._job_seconds += seconds

    def report_failed_tasks(self) -> None:
        """Report the tasks whose exception nobody asks for. asyncio would only when it collects them, or never."""
        waiting = []
        for age, reference in self._failed:
            task: Any = reference()
            if task is None or not task._log_traceback:
                continue
            if age >= PATIENT_INPUTS or isinstance(task._exception, MISTAKES):
                self.default_exception_handler({"exception": task._exception, "future": task})
            else:
                waiting.append((age + 1, reference))
        self._failed = waiting

    def _forget(self, task: Any) -> None:
        self._tasks.discard(task)
        if task._log_traceback:
            self._failed.append((0, weakref.ref(task)))

    # The rest is the interface of an event loop.

    def time(self) -> float:
        return self.now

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
        options.pop("eager_start", None)
        task = Task(coro, loop=self, **options)
        self._tasks.add(task)
        task.add_done_callback(self._forget)
        return task

    def run_in_executor(
        self, executor: Any, func: Callable[[*Arguments], Any], *arguments: *Arguments
    ) -> asyncio.Future[Any]:
        """Run a job without a thread, when a message to the node itself arrives. A single worker keeps their order."""
        result, executor = self.create_future(), executor or self._executor
        job = partial(self._run_job, result, func, arguments)
        if not self.delays_jobs:
            self.call_soon(job)
        elif getattr(executor, "_max_workers", None) == 1:
            queue = self._queues.setdefault(executor, deque())
            queue.append(job)
            self.network.delay_job(_name_of(func), lambda: queue.popleft()())
        else:
            self.network.delay_job(_name_of(func), job)
        return result

    def _run_job(self, result: asyncio.Future[Any], function: Any, arguments: tuple[Any, ...]) -> None:
        self._job_seconds = 0.0
        try:
            finish = partial(result.set_result, function(*arguments))
        except Exception as error:
            finish = partial(result.set_exception, error)
        seconds, self._job_seconds = self._job_seconds, None
        self.call_later(seconds, lambda: result.done() or finish())

    def set_default_executor(self, executor: Any) -> None:
        self._executor = executor

    async def create_datagram_endpoint(self, protocol_factory: Any, *addresses: Any, **options: Any) -> Any:
        options |= dict(zip(("local_addr", "remote_addr"), addresses, strict=False))
        _refuse_socket(options)
        protocol = protocol_factory()
        transport = Datagrams(self.network.udp, protocol, options.get("local_addr"), options.get("remote_addr"))
        await asyncio.sleep(0)
        return transport, protocol

    async def create_server(self, protocol_factory: Any, host: Any = None, port: Any = None, **options: Any) -> Any:
        _refuse_socket(options)
        listener = Listener(self.network.tcp, protocol_factory, int(port or 0))
        if options.get("start_serving", True):
            await listener.start_serving()
        return listener

    async def create_connection(self, protocol_factory: Any, host: Any = None, port: Any = None, **options: Any) -> Any:
        _refuse_socket(options)
        protocol = protocol_factory()
        return self.network.tcp.connect(protocol, host, int(port)), protocol

    async def getaddrinfo(self, host: Any, port: Any, **options: Any) -> Any:
        return [(socket.AF_INET, options.get("type") or socket.SOCK_STREAM, 0, "", (host, int(port or 0)))]

    def call_exception_handler(self, context: dict[str, Any]) -> None:
        self.default_exception_handler(context)
        if self._exception_handler is not None:
            self._exception_handler(self, context)

    def default_exception_handler(self, context: dict[str, Any]) -> None:
        error = context.get("exception")
        if isinstance(error, AssertionError):
            reports.panic(error)
        if error is None:
            reports.remark("warnings", f"asyncio would only log this: {context['message']}")
        else:
            reports.remark("warnings", reports.describe_exception(error, "is not handled; asyncio would only log it"))

    def set_exception_handler(self, handler: Any) -> None:
        self._exception_handler = handler

    def get_exception_handler(self) -> Any:
        return self._exception_handler

    def get_task_factory(self) -> None:
        return None

    def add_signal_handler(self, sig: int, callback: Callable[[*Arguments], object], *arguments: *Arguments) -> None:
        pass

    def remove_signal_handler(self, sig: int) -> bool:
        return True

    def set_debug(self, enabled: bool) -> None:
        pass

    def get_debug(self) -> bool:
        return False

    def is_running(self) -> bool:
        return True

    def is_closed(self) -> bool:
        return False

    run_forever = run_until_complete = stop = close = _refusal(
        "runs or stops an event loop itself", "await its coroutine in main"
    )
    set_task_factory = _refusal("sets a task factory", "leave that call out")
    subprocess_exec = subprocess_shell = _refusal("starts a subprocess", REPLACE_SUBPROCESS)
    add_reader = add_writer = connect_read_pipe = connect_write_pipe = _refusal("waits for a real file", USE_ENDPOINTS)
    create_unix_connection = create_unix_server = _refusal("uses a Unix socket", USE_ENDPOINTS)
    sock_accept = sock_connect = sock_recv = sock_recv_into = sock_recvfrom = sock_sendall = sock_sendto = _refusal(
        "uses a real socket", USE_ENDPOINTS
    )
    sock_recvfrom_into = sock_sendfile = connect_accepted_socket = remove_reader = remove_writer = sock_recv
    getnameinfo = _refusal("looks up a real host", USE_ENDPOINTS)
    shutdown_asyncgens = shutdown_default_executor = stop
    start_tls = sendfile = _refusal("uses start_tls or sendfile", "turn that off in the adapter")


def _refuse_socket(options: dict[str, Any]) -> None:
    if options.get("sock") is not None:
        reports.refuse("the program passes a real socket to asyncio, which cannot be simulated", USE_ENDPOINTS)


def _name_of(function: Any) -> str:
    """Return the name of a job. `to_thread` wraps it in a call of `Context.run`."""
    while isinstance(function, partial):
        is_wrapper = getattr(function.func, "__qualname__", "") == "Context.run"
        function = function.args[0] if is_wrapper else function.func
    return str(getattr(function, "__name__", type(function).__name__))
