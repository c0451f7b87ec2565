"""A server whose log is empty keeps neither its term nor its vote on disk, and votes twice in a term.

tikv/tikv, issue 8381 (and 3572): the hard state of a peer that is not initialised was not saved.
"""

from __future__ import annotations

from quorate.models.language import restart
from quorate.models.raft import Server


class ForgetsBeforeFirstEntry(Server):
    """A server that persists its term and vote only once its log has an entry."""

    @restart
    def recover(self) -> None:
        if len(self.log) == 0:
            self.term = 0
            self.voted_for = None
