"""Configurations take effect when applied, so lagging servers elect a leader under an old one.

etcd-io/etcd, issue 11284 (and 7280): a leader removes the other two servers in turn, while both still use the
three-server configuration.
"""

from __future__ import annotations

from quorate.models.language import Ref, action, require, volatile
from quorate.models.raft import Index, Server
from quorate.models.raft.membership import MembershipServer


class AppliesChangesLate(MembershipServer):
    """A server that uses its latest applied configuration, and starts no change until the previous one is applied."""

    applied: Index = volatile(0)

    @action
    def apply(self) -> None:
        """Apply the committed entries."""
        require(self.applied < self.commit)
        self.applied = self.commit

    def latest_members(self) -> frozenset[Ref[Server]]:
        known = tuple(configuration for configuration in self.configurations if configuration.index <= self.applied)
        return known[-1].members if known else self.initial_members()

    def is_settled(self) -> bool:
        return not self.configurations or self.configurations[-1].index <= self.applied
