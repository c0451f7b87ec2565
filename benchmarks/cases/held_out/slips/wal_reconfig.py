"""Slips in Neon's changes of membership."""

from __future__ import annotations

from quorate.models.language import present, require

from ...published.wal_keepers import Keeper
from ...published.wal_reconfig import Config, WalReconfig


class WaitsForOneKeeper(WalReconfig):
    """A change finishes once any keeper of the new majority has caught up, instead of all of them."""

    def finish_change(self, old: frozenset[Keeper], new: frozenset[Keeper]) -> None:
        incoming = present(self.config.incoming)
        require(self.is_least_majority(old, self.config.members) and self.is_least_majority(new, incoming))
        require(all(self.keeper_config[k].generation == self.config.generation for k in old | new))
        require(any(all(self.has_caught_up(k, source) for source in old) for k in new))
        self.config = Config(self.config.generation + 1, incoming, None)


class AdoptsOlderGeneration(WalReconfig):
    """A keeper adopts any generation that differs from its own, so a writer that lags behind can take it back."""

    def keeper_learns(self, k: Keeper, config: Config) -> None:
        require(config == self.config or config in self.writer_config.values())
        require(config.generation != self.keeper_config[k].generation)
        self.keeper_config |= {k: config}
