"""Replacements for clocks, randomness and sockets, and guards against what cannot be replaced.

They are installed before the program is imported, so that `from time import monotonic` gets them too.
"""

from __future__ import annotations

import _posixsubprocess
import asyncio
import datetime
import multiprocessing.synchronize
import os
import random
import socket
import sys
import tempfile
import threading
import time
from collections.abc import Callable
from typing import Any, NoReturn

from . import changes, files, reports
from .boundary import STREAMS, Boundary
from .bytecode import divert_bytecode
from .clocks import Clocks, make_virtual_dates
from .diverted_logs import DivertedLogs
from .landlock import restrict_changes
from .loop import REPLACE_SUBPROCESS, Loop
from .missing_events import add_missing_events
from .remains import Remains
from .script import Script, is_probing_machine
from .sockets import USE_ENDPOINTS, Socket

_USE_JOBS = "use asyncio.to_thread or a task; if the thread is needless, turn it off in the adapter"
_SOCKET_EVENTS = ("socket.__new__", "socket.bind", "socket.connect", "socket.sendto", "socket.sendmsg")
_PROCESS_EVENTS = ("subprocess.Popen", "os.system", "os.fork", "os.forkpty", "os.exec", "os.posix_spawn", "os.spawn")
_REFUSALS = {
    **dict.fromkeys(_SOCKET_EVENTS, ("uses a real socket", USE_ENDPOINTS)),
    **dict.fromkeys(("socket.getaddrinfo", "socket.gethostbyaddr"), ("looks up a real host", USE_ENDPOINTS)),
    **dict.fromkeys(_PROCESS_EVENTS, ("starts a subprocess", REPLACE_SUBPROCESS)),
    **dict.fromkeys(("_thread.start_new_thread", "_thread.start_joinable_thread"), ("starts a thread", _USE_JOBS)),
}
_PATH_EVENTS = ("open", "stat", "os.listdir", "os.scandir", "os.mkdir", "sqlite3.connect")
_NAMING_EVENTS = ("os.rename", "os.link", "os.symlink")
"""The events after which the program can read a file under another name."""

_FILE_EVENTS = frozenset((*_PATH_EVENTS, *changes.EVENTS, *files.EVENTS))

_SILENT_READERS = {name: getattr(os, name) for name in ("stat", "lstat", "access")}
"""The functions that look at a file without an audit event."""


class Isolation:
    """The surroundings of the program: at first while it is imported, and after `enter` those of one node.

    `enter` sets `directory` and `files`.
    """

    def __init__(self, script: Script, boundary: Boundary) -> None:
        self.script = script
        self.boundary = boundary
        self.loop = Loop()
        self.directory = ""
        self.files: files.Files | None = None
        self.clocks = Clocks(self.loop, lambda: self._note_effect("reads the time", is_usual=True))
        self._logs = DivertedLogs(script, boundary)
        self._entropy = random.Random(0)
        self._unseeded: list[random.Random] = [random._inst]  # behind `random.random`

    def install(self) -> None:
        """Replace the event loop, the clocks, the sources of randomness and the current directory of this process."""
        self._guard_files()
        asyncio.set_event_loop(self.loop)
        replacements: dict[Any, dict[str, Any]] = {
            asyncio: {"new_event_loop": lambda: self.loop},
            os: {
                "urandom": self._draw_bytes,
                "fsync": self._sync,
                "fdatasync": self._sync,
                "sync": self._sync_all,
                "getcwd": self._watch_folder(os.getcwd),
                **{name: self._watch_reader(reader) for name, reader in _SILENT_READERS.items()},
            },
            tempfile: {"gettempdir": self._watch_folder(tempfile.gettempdir)},
            # `multiprocessing` starts a new interpreter with it, and has no audit event for that.
            _posixsubprocess: {"fork_exec": lambda *_: _refuse("os.fork")},
            random: {"_urandom": self._draw_bytes},
            threading.Thread: {"start": lambda thread: _refuse("_thread.start_new_thread")},
            time: self.clocks.list_functions(),
            datetime: make_virtual_dates(),
        }
        for owner, members in replacements.items():
            for name, member in members.items():
                setattr(owner, name, member)
        _keep_locks_local()
        self._seed_generators_from_entropy()
        random.seed(0)
        sys.addaudithook(self._audit)

    def _guard_files(self) -> None:
        os.chdir(self.boundary.mirror.directory)
        reports.mirror_root = self.boundary.mirror.root
        tempfile.tempdir = os.environ["TMPDIR"] = self.boundary.temporary  # SQLite reads the variable when it is loaded
        add_missing_events()
        divert_bytecode(self.boundary.diverted)
        self._logs.install()
        restrict_changes(self.boundary.scratch, STREAMS)

    def _note_effect(self, what: str, *, is_usual: bool = False) -> None:
        if self.script.is_first_run:
            self.script.note_effect(what, is_usual=is_usual)

    def _watch_folder(self, getter: Callable[[], str]) -> Callable[[], str]:
        def get() -> str:
            self._note_effect("reads the name of a directory", is_usual=True)
            return getter()

        return get

    def _watch_reader(self, reader: Any) -> Any:
        def read(path: Any, *arguments: Any, **options: Any) -> Any:
            if not isinstance(path, int):
                self._audit("stat", (path,))
            return reader(path, *arguments, **options)

        return read

    def _sync(self, file: Any) -> None:
        """Stand in for `os.fsync`. The real one would change nothing but the speed."""
        descriptor = file if isinstance(file, int) else file.fileno()
        os.fstat(descriptor)  # it fails for a closed file, as the real one does
        if self.files is not None:
            self.files.sync(descriptor)

    def _sync_all(self) -> None:
        if self.files is not None:
            self.files.sync_all()

    def _seed_generators_from_entropy(self) -> None:
        real_seed = random.Random.seed

        def seed(generator: random.Random, a: Any = None, version: int = 2) -> None:
            if a is None:
                a = self._entropy.getrandbits(64)
                if not self.directory:
                    self._unseeded.append(generator)
            real_seed(generator, a, version)

        random.Random.seed = seed  # type: ignore[assignment, method-assign]  # that is the purpose
        random.seed = self._unseeded[0].seed

    def _draw_bytes(self, size: int) -> bytes:
        self._note_effect("draws random bytes")
        return self._entropy.randbytes(size)

    def enter(self, remains: Remains, directory: str) -> None:
        """Make this process a node."""
        number, restarts = remains.wire.number, remains.restarts
        self.clocks.elapsed = remains.elapsed
        self.clocks.last_wall = remains.last_wall
        self.files = files.Files(directory, remains.synced, remains.wire)
        Socket.draw_port = remains.wire.draw_port
        self.directory = directory
        self.boundary.folders = [directory]
        if not (self.script.outputs or self._logs):
            vars(os).update(_SILENT_READERS)
        os.chdir(directory)
        tempfile.tempdir = os.environ["TMPDIR"] = directory
        os.getpid = lambda: 1000 + 100 * restarts + number
        host = f"node{number}"
        socket.gethostname = lambda: host
        socket.gethostbyname = str
        socket.socket = Socket  # type: ignore[assignment, misc]  # that is the purpose
        self._entropy.seed(number * 1_000_003 + restarts + 1)
        for generator in self._unseeded:
            generator.seed()
        self.loop.begin()

    def _audit(self, event: str, arguments: tuple[Any, ...]) -> None:
        if event in _REFUSALS:
            self._check_refusal(event)
        elif event in _FILE_EVENTS and not self.boundary.is_busy:
            self._follow_file(event, arguments)

    def _check_refusal(self, event: str) -> None:
        if self.directory:
            _refuse(event)
        if event == "os.fork":  # each node begins so, and the new process keeps this hook
            return
        # A library may probe the machine while it is imported. The program's own subprocess could change any file.
        if event in _PROCESS_EVENTS and not is_probing_machine():
            _refuse(event)

    def _follow_file(self, event: str, arguments: tuple[Any, ...]) -> None:
        path = None
        if event in _PATH_EVENTS and isinstance(arguments[0], str | bytes | os.PathLike):
            path = os.fsdecode(arguments[0])
        if self.script.is_first_run:
            self.boundary.prepare(event, arguments, path)
        if event in changes.EVENTS:
            self.boundary.check(event, arguments, self.script.outputs.is_log)
        if path is not None:
            self._note_path(event, path, arguments)
        elif event in _NAMING_EVENTS:
            self._note_read(os.fsdecode(arguments[0]))
        if self.files is not None and event in files.EVENTS:
            self.files.follow(event, arguments)

    def _note_path(self, event: str, path: str, arguments: tuple[Any, ...]) -> None:
        if path.startswith("/dev/") or "__pycache__" in path or path == ":memory:":
            return
        is_written = event == "sqlite3.connect" or (event == "open" and bool(arguments[2] & os.O_ACCMODE))
        # With `O_EXCL`, the program learns whether the file exists.
        is_output = event == "open" and arguments[2] & (os.O_ACCMODE | os.O_EXCL) == os.O_WRONLY
        if not is_output:
            self._note_read(path)
        if self.script.is_first_run:
            self.script.note_path(path, "write" if is_written else event)
            if is_written:
                self.script.note_writing(path, is_output=is_output)
        elif self.directory and is_output:
            self.script.outputs.note_write(path.removeprefix(self.directory + os.sep))

    def _note_read(self, path: str) -> None:
        self._logs.note_read(path)
        if self.script.is_first_run:
            self.script.outputs.note_early_read(path)
        elif self.directory:
            self.script.outputs.note_read(path.removeprefix(self.directory + os.sep))


def refuse_native_threads() -> None:
    """End with a usage error if a library has started a thread outside Python. Only Linux shows that."""
    if os.path.isdir("/proc/self/task") and len(os.listdir("/proc/self/task")) > 1:
        what = "a library such as gRPC has started a thread during main, which cannot be simulated"
        reports.end_with_error(what, "replace that transport by call and answer")


def _keep_locks_local() -> None:
    """Let a program make a `multiprocessing.Lock`. Python's default kind starts a subprocess that tracks it."""
    lock_class: Any = multiprocessing.synchronize.SemLock
    initialise = lock_class.__init__

    def initialise_locally(lock: Any, *arguments: Any, ctx: object) -> None:
        initialise(lock, *arguments, ctx=multiprocessing.get_context("fork"))

    lock_class.__init__ = initialise_locally


def _refuse(event: str) -> NoReturn:
    what, instead = _REFUSALS[event]
    reports.refuse(f"the program {what}, which cannot be simulated", instead)
