"""A bug in Neon's log that needs four terms."""

from __future__ import annotations

from ..published.wal_keepers import WalKeepers, Writer


class CommitsOldTerm(WalKeepers):
    """A writer commits records of an earlier term before a majority has reached its own: figure 8 of the Raft paper."""

    def reaches_own_term(self, w: Writer, length: int) -> bool:
        return True
