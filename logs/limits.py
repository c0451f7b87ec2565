"""The error that makes trace validation inconclusive.

The search for an execution gives up if a process has too many possible states (`validator.py`) or unsaved steps
(`process.py`), if too many steps in a row are unlogged (`unlogged.py`), or if it would have to go too far back or retry
too many steps for one event (`witness.py`). Each of those modules has the number.
"""

from __future__ import annotations


class SearchLimitError(Exception):
    """The search for an execution gave up, so the log is neither accepted nor rejected."""

    def __init__(self, reason: str, advice: str) -> None:
        super().__init__(reason)
        self.reason = reason
        self.advice = advice


LOG_MORE = "log more detail: action arguments, message fields or process state"
