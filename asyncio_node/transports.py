"""What the transports of TCP and UDP have in common."""

from __future__ import annotations

from typing import Any

HIGH_WATER = 64 * 1024


class Unbuffered:
    """A transport that sends each write at once. It keeps the limits of a buffer only to report them."""

    _protocol: Any
    _limits = HIGH_WATER // 4, HIGH_WATER

    def get_protocol(self) -> Any:
        return self._protocol

    def set_protocol(self, protocol: Any) -> None:
        self._protocol = protocol

    def set_write_buffer_limits(self, high: int | None = None, low: int | None = None) -> None:
        if high is None:
            high = HIGH_WATER if low is None else 4 * low
        if low is None:
            low = high // 4
        if not high >= low >= 0:
            raise ValueError(f"the limits need high >= low >= 0, and are {high} and {low}")
        self._limits = low, high

    def get_write_buffer_limits(self) -> tuple[int, int]:
        return self._limits

    def get_write_buffer_size(self) -> int:
        return 0


def require_bytes(data: object) -> None:
    """Raise `TypeError` unless a transport can send a value."""
    if not isinstance(data, bytes | bytearray | memoryview):
        raise TypeError(f"data argument must be a bytes-like object, not {type(data).__name__!r}")
