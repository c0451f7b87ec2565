"""Replacements for clocks and randomness, and guards against what cannot be replaced.

They are installed before the program is imported, so that `from time import monotonic` gets them too.
"""

from __future__ import annotations

import asyncio
import datetime
import os
import random
import socket
import sys
import tempfile
import threading
import time
from typing import Any, NoReturn

from . import reports
from .loop import REPLACE_SUBPROCESS, START_TIME, USE_ENDPOINTS, Loop
from .script import Script

EPOCH = 1_700_000_000.0
"""The wall clock of every node when the cluster starts."""

_USE_JOBS = "use asyncio.to_thread or a task; if the thread is needless, turn it off in the adapter"
_SOCKET_EVENTS = ("socket.__new__", "socket.bind", "socket.connect", "socket.sendto", "socket.sendmsg")
_PROCESS_EVENTS = ("subprocess.Popen", "os.system", "os.fork", "os.forkpty", "os.exec", "os.posix_spawn", "os.spawn")
_REFUSALS = {
    **dict.fromkeys(_SOCKET_EVENTS, ("uses a real socket", USE_ENDPOINTS)),
    **dict.fromkeys(("socket.getaddrinfo", "socket.gethostbyaddr"), ("looks up a real host", USE_ENDPOINTS)),
    **dict.fromkeys(_PROCESS_EVENTS, ("starts a subprocess", REPLACE_SUBPROCESS)),
    **dict.fromkeys(("_thread.start_new_thread", "_thread.start_joinable_thread"), ("starts a thread", _USE_JOBS)),
}


class Isolation:
    """The surroundings of the program: at first while it is imported, and after `enter` those of one node."""

    def __init__(self, script: Script) -> None:
        self.script = script
        self.loop = Loop()
        self._started = EPOCH
        self._directory = ""
        self._entropy = random.Random(0)
        self._unseeded: list[random.Random] = [random._inst]  # behind `random.random`

    def install(self) -> None:
        """Replace the event loop, the clocks and the sources of randomness in this process."""
        asyncio.set_event_loop(self.loop)
        replacements: dict[Any, dict[str, Any]] = {
            asyncio: {"new_event_loop": lambda: self.loop},
            # A crash kills the process and not the machine, so a sync would change nothing but the speed.
            os: {"urandom": self._draw_bytes, "fsync": lambda file: None, "fdatasync": lambda file: None},
            random: {"_urandom": self._draw_bytes},
            threading.Thread: {"start": lambda thread: _refuse("_thread.start_new_thread")},
            time: self._list_clocks(),
            datetime: {"datetime": _virtual_datetime()},
        }
        for owner, members in replacements.items():
            for name, member in members.items():
                setattr(owner, name, member)
        self._seed_generators_from_entropy()
        random.seed(0)
        real_getcwd = os.getcwd

        def getcwd() -> str:
            if not self._directory:
                self.script.note_effect("reads the current directory", is_usual=True)
            return real_getcwd()

        os.getcwd = getcwd
        sys.addaudithook(self._audit)

    def _list_clocks(self) -> dict[str, Any]:
        loop = self.loop

        def monotonic() -> float:
            return loop.now

        def wall() -> float:
            if not self._directory:
                self.script.note_effect("reads the time", is_usual=True)
            return self._started + (loop.now - START_TIME)

        # Built-in functions do not bind to an instance if a class has them as attributes, and neither do these.
        clocks: dict[str, Any] = {"sleep": loop.sleep}
        for name, clock in (("monotonic", monotonic), ("perf_counter", monotonic), ("time", wall)):
            clocks[name] = staticmethod(clock)
            clocks[f"{name}_ns"] = staticmethod(lambda clock=clock: round(clock() * 1e9))
        for name in ("gmtime", "localtime"):
            convert = getattr(time, name)
            clocks[name] = staticmethod(lambda at=None, convert=convert: convert(wall() if at is None else at))
        return clocks

    def _seed_generators_from_entropy(self) -> None:
        real_seed = random.Random.seed

        def seed(generator: random.Random, a: Any = None, version: int = 2) -> None:
            if a is None:
                a = self._entropy.getrandbits(64)
                if not self._directory:
                    self._unseeded.append(generator)
            real_seed(generator, a, version)

        random.Random.seed = seed  # type: ignore[assignment, method-assign]  # that is the purpose
        random.seed = self._unseeded[0].seed

    def _draw_bytes(self, size: int) -> bytes:
        if not self._directory:
            self.script.note_effect("draws random bytes")
        return self._entropy.randbytes(size)

    def enter(self, number: int, restarts: int, elapsed: float, directory: str) -> None:
        """Make this process a node that starts `elapsed` seconds after the cluster."""
        self._started, self._directory = EPOCH + elapsed, directory
        os.chdir(directory)
        tempfile.tempdir = directory
        os.getpid = lambda: 1000 + 100 * restarts + number
        host = f"node{number}"
        socket.gethostname = lambda: host
        socket.gethostbyname = str
        self._entropy.seed(number * 1_000_003 + restarts + 1)
        for generator in self._unseeded:
            generator.seed()
        asyncio._set_running_loop(self.loop)

    def _audit(self, event: str, arguments: tuple[Any, ...]) -> None:
        if event in _REFUSALS:
            if self._directory:  # a library may probe the machine while it is imported
                _refuse(event)
        elif event == "sqlite3.connect" or (event == "open" and arguments[2] & (os.O_WRONLY | os.O_RDWR)):
            self._check_written(arguments[0])

    def _check_written(self, file: Any) -> None:
        if isinstance(file, int):
            return
        path = os.fsdecode(file)
        if path.startswith("/dev/") or "__pycache__" in path or path == ":memory:":
            return
        if not self._directory:
            if not path.endswith(".log"):  # nodes can share a log
                self.script.note_effect("opens a file for writing")
        elif path.startswith((os.sep, os.pardir)) and not path.startswith(self._directory):
            problem = "the program writes outside its directory, where all nodes and runs share the file"
            reports.remark("warnings", f"{reports.current_line()}: {problem}; give it a relative path\n{path}")


def refuse_native_threads() -> None:
    """End with a usage error if a library has started a thread outside Python. Only Linux shows that."""
    if os.path.isdir("/proc/self/task") and len(os.listdir("/proc/self/task")) > 1:
        what = "a library such as gRPC has started a thread during main, which cannot be simulated"
        reports.end_with_error(what, "replace that transport by call and answer")


def _refuse(event: str) -> NoReturn:
    what, instead = _REFUSALS[event]
    reports.refuse(f"the program {what}, which cannot be simulated", instead)


def _virtual_datetime() -> type:
    """Return a class in place of `datetime`, whose C code reads the real clock. `date.today` asks `time.time`."""
    real = datetime.datetime

    class Alike(type):
        def __instancecheck__(cls, instance: object) -> bool:
            return isinstance(instance, real) if cls is Virtual else super().__instancecheck__(instance)

    class Virtual(real, metaclass=Alike):  # type: ignore[misc, valid-type]  # the class that it replaces
        @classmethod
        def now(cls, tz: Any = None) -> Any:
            return cls.fromtimestamp(time.time(), tz)

        @classmethod
        def utcnow(cls) -> Any:
            return cls.now(datetime.UTC).replace(tzinfo=None)

    Virtual.__name__ = Virtual.__qualname__ = Virtual.__module__ = "datetime"  # pickle looks it up by these
    return Virtual
