"""Slips in Neon's changes of membership."""

from __future__ import annotations

from quorate.models.language import present, require

from ..published.wal_keepers import Keeper
from ..published.wal_reconfig import Config, WalReconfig


class FinishesByMembers(WalReconfig):
    """A change checks the keepers' incoming members instead of their generation, so an aborted attempt counts."""

    def finish_change(self, old: frozenset[Keeper], new: frozenset[Keeper]) -> None:
        incoming = present(self.config.incoming)
        require(self.is_least_majority(old, self.config.members) and self.is_least_majority(new, incoming))
        require(all(self.keeper_config[k].incoming == self.config.incoming for k in old | new))
        require(all(self.has_caught_up(k, source) for k in new for source in old))
        self.config = Config(self.config.generation + 1, incoming, None)


class CatchesUpByCurrentTerm(WalReconfig):
    """A keeper's position has its current term, instead of the last term that its log has reached."""

    def position(self, k: Keeper) -> tuple[int, int]:
        return (self.keeper[k].term, len(self.keeper[k].wal))
