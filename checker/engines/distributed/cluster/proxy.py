"""Control Ray shards through a subprocess.

When Ray loses its head node, it exits the process with the status that quorate uses for a violation. It also takes over
signals, and some calls cannot be interrupted. In a subprocess, such an exit only counts as a lost shard.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Callable
from contextlib import suppress
from multiprocessing.connection import Connection, Pipe
from operator import methodcaller
from typing import Any, Concatenate, cast

from ....codegen.interfaces.packed_steps import FallbackRequired
from ....runtime.supervisor import SpawnedWorker
from ...native.base.linker import NativeProgram
from .. import Shard, ShardConfig, ShardLost, ShardStatus
from ..rows import Rows
from .connection import POLL_SECONDS, Placement, ray_connection

SHUTDOWN_SECONDS = 10.0
"""Time allowed for releasing the shards and stopping a local cluster."""


class RayProxy:
    """A `ShardGroup` that forwards calls to a subprocess. Also raises `ModelError` if the cluster is unusable."""

    def __init__(self, placement: Placement, config: ShardConfig, _: NativeProgram, poll: Callable[[], None]) -> None:
        self._poll = poll
        self._line, theirs = Pipe()
        with theirs:
            handle = theirs.fileno()
            self._worker = SpawnedWorker(f"{__name__}:serve", str(handle), grace=SHUTDOWN_SECONDS, pass_fds=[handle])
        try:
            self._ask((placement, config))
        except BaseException:
            self.close()
            raise

    def each[**P, T](self, method: Callable[Concatenate[Shard, P], T], /, *given: P.args, **named: P.kwargs) -> list[T]:
        return cast(list[T], self._ask(methodcaller("each", method, *given, **named)))

    def exchange(self, given: Rows) -> list[ShardStatus]:
        return cast(list[ShardStatus], self._ask(methodcaller("exchange", given)))

    def shuffle[T](self, send: Callable[[Shard], list[Any]], receive: Callable[..., T]) -> list[T]:
        return cast(list[T], self._ask(methodcaller("shuffle", send, receive)))

    def reload(self, config: ShardConfig, program: NativeProgram) -> None:
        self._ask(methodcaller("reload", config))

    def _ask(self, order: object) -> object:
        try:
            self._line.send(order)
            while not self._line.poll(POLL_SECONDS):
                self._poll()
            answer = self._line.recv()
        except EOFError, OSError:
            raise ShardLost("the connection to the cluster broke") from None
        if isinstance(answer, Exception):
            raise answer
        return answer

    def close(self) -> None:
        self._line.close()
        self._worker.stop(SHUTDOWN_SECONDS)


def serve() -> None:
    """Serve requests until the connection closes or a request fails."""
    handle = int(sys.argv[1])
    os.set_inheritable(handle, False)
    line: Connection[Any, Any] = Connection(handle)
    try:
        _serve_requests(line, *line.recv())
    except Exception as failure:
        with suppress(OSError):
            line.send(failure)


def _serve_requests(line: Connection[Any, Any], placement: Placement, config: ShardConfig) -> None:
    def poll() -> None:
        if line.poll():  # requests never overlap, so this means end of file
            raise EOFError

    with ray_connection(placement.address):
        from .group import RayShardGroup

        group = RayShardGroup(placement, config, poll)
        line.send(None)
        while True:
            try:
                line.send(line.recv()(group))
            except FallbackRequired as unsure:  # more slots may help, so the shards keep their states
                line.send(unsure)
