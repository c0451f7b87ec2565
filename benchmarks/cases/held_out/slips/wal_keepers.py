"""A slip in Neon's log."""

from __future__ import annotations

from quorate.models.language import require

from ...published.wal_keepers import Keeper, WalKeepers, Writer


class CountsUntruncatedKeeper(WalKeepers):
    """A writer counts the log of a keeper that is in its term, but that it has not truncated yet."""

    def stored_by(self, w: Writer, some: frozenset[Keeper]) -> int:
        require(all(self.follows(k, w) for k in some))
        length = min(len(self.keeper[k].wal) for k in some)
        require(self.reaches_own_term(w, length))
        return length
