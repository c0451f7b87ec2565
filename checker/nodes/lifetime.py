"""The lifetime of node programs, which start on demand and end with the run that needed them."""

from __future__ import annotations

import threading
from collections.abc import Iterator
from contextlib import contextmanager

from ...models.language.external import Connection
from ..runtime.deadline import Deadline
from ..runtime.stop import LimitExceeded, Stop


class _Scopes(threading.local):
    def __init__(self) -> None:
        self.stack: list[list[Connection]] = []
        self.deadline: Deadline | None = None


_scopes = _Scopes()


def register(connection: Connection) -> None:
    """Note that a connection has started its program."""
    if _scopes.stack and connection not in _scopes.stack[-1]:
        _scopes.stack[-1].append(connection)


@contextmanager
def closing_nodes() -> Iterator[None]:
    """Stop the programs that start within the block when it ends, even if a result keeps their connections."""
    _scopes.stack.append([])
    try:
        yield
    finally:
        for connection in _scopes.stack.pop():
            connection.close()


@contextmanager
def asking_until(deadline: Deadline | None) -> Iterator[None]:
    """Let every request within the block raise `LimitExceeded` after a deadline, however slowly its node replies."""
    outer, _scopes.deadline = _scopes.deadline, deadline
    try:
        yield
    finally:
        _scopes.deadline = outer


def check_time() -> None:
    """Raise `LimitExceeded` if the deadline of `asking_until` has passed."""
    if _scopes.deadline and _scopes.deadline.is_over:
        raise LimitExceeded(Stop.at_time(_scopes.deadline.seconds))
