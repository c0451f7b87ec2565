"""Slips in Elasticsearch's coordination."""

from __future__ import annotations

from quorate.models.language import require

from ...published.zen import Commit, Publish, Published, Zen


class AppliesLateCommit(Zen):
    """A node does not compare the version of a commit, so a late one commits the voters of a later publication."""

    def on_commit(self, m: Commit) -> None:
        require(m in self.msgs)
        n = m.dest
        require(m.stamp.term == self.term[n] and m.stamp.term == self.accepted[n].term)
        require(not self.is_master[n] or self.published[n] == m.stamp.version)
        self.committed_voters |= {n: self.voters[n]}


class AcceptsOlderVersion(Zen):
    """A node refuses only the version that it already has, so a late publication replaces a newer one."""

    def on_publish(self, m: Publish) -> None:
        require(m in self.msgs)
        n = m.dest
        require(m.stamp.term == self.term[n])
        require(m.stamp != self.accepted[n])
        self.accepted |= {n: m.stamp}
        self.value |= {n: m.value}
        self.voters |= {n: m.voters}
        self.committed_voters |= {n: m.committed_voters}
        self.msgs |= {Published(n, m.source, m.stamp)}
