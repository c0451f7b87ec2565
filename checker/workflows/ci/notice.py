"""The stage of a configured check, in memory that its worker shares with the parent."""

from __future__ import annotations

import mmap

from ...core import Statistics

MAX_BYTES = 256

_HAS_VIOLATION, _TEXT = 0, 1


class StageNotice:
    """The latest stage and news that a check has reported. Create it before the fork."""

    def __init__(self) -> None:
        self._memory = mmap.mmap(-1, _TEXT + MAX_BYTES)
        self._topic = "", ""

    def update(self, statistics: Statistics) -> None:
        """Publish the progress of the check, in its worker."""
        topic = statistics.news, statistics.stage
        if topic != self._topic:
            self._topic = topic
            text = "; ".join(filter(None, topic)).encode(errors="replace")
            self._memory[_TEXT:] = text[:MAX_BYTES].ljust(MAX_BYTES)
            self._memory[_HAS_VIOLATION] = bool(statistics.news)

    @property
    def has_violation(self) -> bool:
        """Whether the check has confirmed a violation."""
        return bool(self._memory[_HAS_VIOLATION])

    def describe(self, name: str) -> str:
        """Return the name of the check, followed by its stage if that has one."""
        text = self._memory[_TEXT:].decode(errors="ignore").rstrip(" \0")
        return f"{name} ({text})" if text else name
