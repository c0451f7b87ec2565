"""The few sizes that the inner loops of the kernels depend on."""

from __future__ import annotations

from itertools import accumulate
from typing import NamedTuple

from . import cells


class Shape(NamedTuple):
    """The number of processes, and the words of an inbox and of a set of observed messages."""

    processes: int
    inbox_words: int = 0
    seen_words: int = 0

    @property
    def header(self) -> dict[str, int]:
        """The header cells that the shape determines, by name. The arrays of other sizes start at STACK_AT."""
        key, words = self.processes + 1, self.processes * self.inbox_words + self.seen_words
        sizes = {
            **dict.fromkeys(("KEY_AT", "MOVED_AT", "IMAGE_AT", "LEAST_AT"), key),
            "LOADED_AT": 2 * key,
            "TRIED_AT": words,
            "NEXT_AT": words + 1,
            "TODO_AT": cells.MAX_TODO * words,
            "WAITING_AT": cells.MAX_WAITING * (cells.WAITING_KEY + key + words),
            "PATTERNS_AT": 2 * cells.PATTERN_SLOTS,
            "COUNTERS_AT": cells.MAX_COUNTERS,
        }
        return {
            "PROCESSES": self.processes,
            "INBOX_WORDS": self.inbox_words,
            "SET_WORDS": self.processes * self.inbox_words,
            "SEEN_WORDS": self.seen_words,
            **dict(zip((*sizes, "STACK_AT"), accumulate(sizes.values(), initial=cells.WORKER_HEAD), strict=True)),
        }
