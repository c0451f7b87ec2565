"""A bug in Neon's changes of membership that needs a change to be aborted and repeated."""

from __future__ import annotations

from ..published.wal_keepers import Keeper
from ..published.wal_reconfig import WalReconfig


class CatchesUpByLength(WalReconfig):
    """A change finishes once the new members have logs that are long enough, whatever their terms."""

    def position(self, k: Keeper) -> tuple[int, int]:
        return (0, len(self.keeper[k].wal))
