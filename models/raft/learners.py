"""Raft with non-voting learners that catch up before joining (section 4.2.1 of the dissertation).

A new voter with an empty log could stall commits, so it first replicates the whole log as a learner. The set of
learners is volatile leader state and is not in the log.

The initial configuration contains the first `founders` servers. The others start without a configuration.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..language import (
    Cluster,
    Figures,
    Ref,
    Size,
    Sizes,
    action,
    cluster,
    fits,
    is_down,
    operator_action,
    parameter,
    rank,
    require,
    volatile,
)
from ..language.protocol import ProcessesOf
from ._configurations import Members
from ._messages import Value
from .membership import MembershipRaft, MembershipServer
from .raft import Server


class LearnerServer(MembershipServer):
    """A server that, as leader, replicates to learners before promoting them."""

    founders: int = parameter("founders")
    learners: Members = volatile(frozenset())

    def initial_members(self) -> Members:
        """Return the initial members if this server is one of them, otherwise the empty set."""
        founders = frozenset(server for server in self.members(Server) if rank(server) < self.founders)
        return founders if self.id in founders else frozenset()

    def timeout(self) -> None:
        """Start an election if this server has a configuration."""
        require(len(self.latest_members()) > 0)
        super().timeout()

    @action
    @operator_action
    def teach(self, server: Ref[Server]) -> None:
        """Add a non-member as a learner."""
        require(self.leads() and server != self.id and server not in self.audience())
        self.learners |= {server}

    def audience(self) -> Members:
        """Return the members and learners."""
        return super().audience() | self.learners

    def add(self, server: Ref[Server], value: Value) -> None:
        """Promote a learner that has caught up."""
        require(server in self.learners and self.match_index[server] == self.last_index())
        self.learners -= {server}
        super().add(server, value)

    def follow(self) -> None:
        """Become a follower and forget the learners."""
        super().follow()
        self.learners = frozenset()


class LearnersRaft(MembershipRaft):
    """Raft with learners. The first `founders` servers form the initial configuration."""

    servers: Cluster[LearnerServer] = cluster(2)
    if TYPE_CHECKING:
        all_servers: ProcessesOf[LearnerServer]
    founders: int = 1

    sizes: Sizes = (
        Size("small", {"servers": 3, "terms": 2}, Figures(370_001, 1_107_098, 52)),
        Size("medium", {"servers": 3, "founders": 2, "terms": 2}, Figures(1_976_225, 6_192_279, 53)),
        Size("large", {"servers": 3, "founders": 2, "terms": 2, "crashes": 1}, Figures(17_110_472, 56_986_714, 61)),
    )

    @fits
    def founders_are_servers(self) -> bool:
        """The number of founders is between 1 and the number of servers, so that a leader can be elected."""
        return 1 <= self.founders <= len(self.servers)

    def has_recovered_under(self, leader: Server) -> bool:
        """Also require that the leader's live learners have caught up."""
        learners = [self.all_servers[learner] for learner in self.all_servers[leader.id].learners]
        return super().has_recovered_under(leader) and all(s.commit >= leader.commit or is_down(s) for s in learners)
