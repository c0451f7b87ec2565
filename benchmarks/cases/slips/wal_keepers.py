"""Slips in Neon's log."""

from __future__ import annotations

from dataclasses import replace

from ..published.wal_keepers import Ballot, Keeper, WalKeepers, Writer


class VotesWithUnreachedTerms(WalKeepers):
    """A keeper's ballot has all the term starts that it was told, including those that its log has not reached."""

    def vote(self, w: Writer, k: Keeper) -> None:
        super().vote(w, k)
        me, ballot = self.writer[w], Ballot(self.keeper[k].starts, len(self.keeper[k].wal))
        self.writer |= {w: replace(me, ballots=me.ballots | {k: ballot})}


class TruncatesAtKeepersEnd(WalKeepers):
    """A keeper keeps all its records of the last common term, even if that term ends earlier in the writer's log."""

    def shared_length(self, w: Writer, k: Keeper) -> int:
        ours, theirs = self.writer[w].starts, self.reached_starts(k)
        last = max(i for i in range(min(len(ours), len(theirs))) if ours[i].term == theirs[i].term)
        return theirs[last + 1].offset if last + 1 < len(theirs) else len(self.keeper[k].wal)
