"""A deposed leader discards entries that an earlier leader committed.

microsoft/CCF, issue 5674: a new leader forgot which entries of earlier terms were committable, and rolled them back
when it stepped down.
"""

from __future__ import annotations

from quorate.models.raft import Server


class RollsBackWhenDeposed(Server):
    """A server that truncates its log to its commit index when it steps down."""

    def follow(self) -> None:
        if self.leads():
            self.log = self.log[: self.commit]
        super().follow()
