"""A time limit on encoding. Z3 has its own, but building formulas in Python can take longer than solving them."""

from __future__ import annotations

import math
import time
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar

_DEADLINE = ContextVar("deadline", default=math.inf)


class EncodingTimeout(Exception):
    """Raised by the encoder when the time limit is reached."""


@contextmanager
def encoding_limit(seconds: float | None) -> Iterator[None]:
    """Limit the time within the block. An enclosing limit stays in force."""
    token = _DEADLINE.set(min(_DEADLINE.get(), math.inf if seconds is None else time.monotonic() + seconds))
    try:
        yield
    finally:
        _DEADLINE.reset(token)


def check_deadline() -> None:
    """Raise `EncodingTimeout` if the limit has been reached."""
    if time.monotonic() > _DEADLINE.get():
        raise EncodingTimeout
