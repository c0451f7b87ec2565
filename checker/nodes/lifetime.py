"""The lifetime of node programs, which start on demand and end with the run that needed them."""

from __future__ import annotations

import threading
from collections.abc import Iterator
from contextlib import contextmanager

from ...models.language.external import Connection


class _Scopes(threading.local):
    def __init__(self) -> None:
        self.stack: list[list[Connection]] = []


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
