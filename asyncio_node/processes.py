"""A process for each live node, forked from the one that has imported the program.

Nodes therefore share no variable of a module, a class or a C library, and a crash loses all of them.
"""

from __future__ import annotations

import json
import os
import pickle
import shutil
import signal
from collections import deque
from collections.abc import Callable
from typing import Any, NoReturn

from . import disturbances, reports
from .claims import describe_claims
from .isolation import Isolation
from .machine import Machine
from .node import Node
from .remains import Remains
from .wire import Json, Wire

SLOTS = 64
"""The number of live nodes that quorate may ask for."""

BLOCKED_SECONDS = 6
"""The real time after which an input counts as blocked. quorate itself waits longer, but knows no line."""

_CRASHED = b"crashed "
"""The start of the last line of a process. The rest has its remains, and the inputs that it has not run."""

_encode = json.JSONEncoder(separators=(",", ":"), allow_nan=False).encode


class NodeEnded(Exception):
    """The process of a node has exited without a reply. The argument is its status."""


class LiveNode:
    """A node as the parent process sees it."""

    def __init__(self, cls: type[Node], isolation: Isolation, directory: str) -> None:
        self._cls = cls
        self._isolation = isolation
        self._directory = directory
        self._pid = 0
        os.mkdir(directory)
        isolation.script.paths.copy_to(directory)

    def start(self, events: list[Json]) -> bytes:
        """Run `start` and the inputs after it, and return the last reply. Raises: `NodeEnded`."""
        self._fork(Remains(Wire(events[0]["node"], events[0]["nodes"])), events[1:])
        return self._read_reply()

    def resume(self, request: bytes) -> bytes:
        """Run the inputs after the first of a request, and return the last reply. Raises: `NodeEnded`."""
        try:
            reports.write_line(self._requests, request)
        except BrokenPipeError:
            raise NodeEnded(self._reap()) from None
        return self._read_reply()

    def remove(self) -> None:
        """Kill the process, and delete its files."""
        if self._pid:
            os.kill(self._pid, signal.SIGKILL)
            self._reap()
        shutil.rmtree(self._directory, ignore_errors=True)

    def _fork(self, remains: Remains, events: list[Json]) -> None:
        (child_input, self._requests), (replies, child_output) = os.pipe(), os.pipe()
        self._pid = os.fork()
        if not self._pid:
            try:
                os.close(self._requests)
                os.close(replies)
                reports.reply_descriptor = child_output
                _run_node(self._cls, self._isolation, self._directory, remains, events, child_input)
            except BaseException as error:
                reports.panic(error)
        os.close(child_input)
        os.close(child_output)
        self._replies = open(replies, "rb")  # noqa: SIM115 - it lives as long as the process

    def _read_reply(self) -> bytes:
        while (line := self._replies.readline()).startswith(_CRASHED):
            self._reap()
            remains, events = json.loads(line.removeprefix(_CRASHED))
            self._fork(pickle.loads(bytes.fromhex(remains)), events)
        if not line:
            raise NodeEnded(self._reap())
        return line.rstrip()

    def _reap(self) -> int:
        os.close(self._requests)
        self._replies.close()
        _, status = os.waitpid(self._pid, 0)
        self._pid = 0
        return os.waitstatus_to_exitcode(status)


class _Watchdog:
    """A count of the seconds that one input takes. It counts signals, so that a suspension does not matter."""

    def __init__(self) -> None:
        self.seconds: int | None = 0
        signal.signal(signal.SIGALRM, self._tick)
        signal.setitimer(signal.ITIMER_REAL, 1, 1)

    def _tick(self, *_: Any) -> None:
        if self.seconds is None:
            return
        self.seconds += 1
        if self.seconds > BLOCKED_SECONDS:
            advice = "look for an endless loop, or a wait for a lock, a queue or a thread; jobs do not run concurrently"
            reports.refuse(f"the program has blocked the event loop for {BLOCKED_SECONDS} s", advice)


def _run_node(
    cls: type[Node], isolation: Isolation, directory: str, remains: Remains, events: list[Json], requests: int
) -> NoReturn:
    """Start the program in a new process, and answer requests until it crashes."""
    isolation.enter(remains, directory)
    isolation.script.load(cls, lambda loaded: _Run(loaded, isolation, remains, events, requests).answer_requests())


class _Run:
    """The inputs of one process. Of those in a request, only the last has its reply written."""

    def __init__(
        self, cls: type[Node], isolation: Isolation, remains: Remains, events: list[Json], requests: int
    ) -> None:
        self._offer: Json = {}
        if not remains.restarts:
            self._offer = {"version": 2, "resume": True, "slots": SLOTS, "inputs": ["wait", *cls.inputs]}
            self._offer |= describe_claims(cls)
        self._events = deque(events)
        self._lines = open(requests, "rb")  # noqa: SIM115 - it lives as long as the process
        self._watchdog = _Watchdog()
        self._machine = Machine(cls, isolation, remains, self._pause)

    def answer_requests(self) -> NoReturn:
        """Start the program, and give it inputs until it crashes."""
        reply = self._machine.start() | self._offer
        while True:
            if self._wait_for_input(reply) == "crash":
                self._crash()
            reply = self._machine.take(self._events.popleft())

    def _pause(self, reply: Json, before_crash: Callable[[], None]) -> None:
        while (name := self._wait_for_input(reply)) == disturbances.INPUT:
            reply = self._machine.take(self._events.popleft())
        if name == "crash":
            before_crash()
            self._crash()

    def _wait_for_input(self, reply: Json) -> str:
        """Return the name of the next input. If the request has no more, write the reply and read another."""
        while not self._events:
            self._watchdog.seconds = None
            reports.write_line(reports.reply_descriptor, _encode(reply).encode())
            if not (request := self._lines.readline()):
                os._exit(0)
            self._events.extend(json.loads(request)[1:])
        self._watchdog.seconds = 0
        return str(self._events[0]["input"])

    def _crash(self) -> NoReturn:
        try:
            remains = pickle.dumps(self._machine.crash())
        except (pickle.PicklingError, TypeError, AttributeError) as error:
            reports.end_with_error(f"a value in disk cannot be pickled: {error}", "store plain data, or use a file")
        later_events = list(self._events)[1:]
        reports.write_line(reports.reply_descriptor, _CRASHED + _encode([remains.hex(), later_events]).encode())
        os._exit(0)
