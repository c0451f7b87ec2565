"""A slip in Elasticsearch's coordination."""

from __future__ import annotations

from ..published.zen import Node, Zen


class ElectsByNewVotersAlone(Zen):
    """A candidate needs a majority only of the voters that it has accepted, and not of the committed ones."""

    def has_enough_joins(self, n: Node) -> bool:
        return self.is_majority(self.joins[n], self.voters[n])
