"""A bug in Elasticsearch's coordination that needs three terms. Like its model, it is not for tuning the search."""

from __future__ import annotations

from quorate.models.language import require

from ..published.zen import Join, Zen


class JoinsByVersion(Zen):
    """A candidate compares only versions, so it counts a node that has accepted a lower version in a later term."""

    def on_join(self, m: Join) -> None:
        require(m in self.msgs)
        n = m.dest
        own = self.accepted[n]
        require(m.term == self.term[n] and self.has_joined[n] and len(self.voters[n]) > 0)
        require(m.accepted.version <= own.version)
        self.joins |= {n: self.joins[n] | {m.source}}
        has_won = self.has_enough_joins(n)
        if has_won and not self.is_master[n]:
            self.published |= {n: own.version}
        self.is_master |= {n: has_won}
