"""Raft with arbitrary membership changes by joint consensus (section 6 of the paper).

The leader appends C-old,new, under which elections and commits need a majority of both configurations. Once that is
committed, it appends C-new. In the model, both entries list the new members and the last two configurations in the log
are active. They differ after C-old,new and are equal after C-new.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..language import Cluster, Figures, Size, Sizes, action, cluster, in_phase, operator_action, require
from ..language.protocol import ProcessesOf
from ._configurations import ConfiguredRaft, ConfiguredServer, Majorities, Members
from ._messages import Value
from .raft import Server


class JointServer(ConfiguredServer):
    """A server that, as leader, changes any number of members at once."""

    def majorities(self) -> Majorities:
        """Return the old and new voter sets, which are equal outside joint consensus."""
        return (self.earlier_members(), self.latest_members())

    def earlier_members(self) -> Members:
        """Return the configuration before the latest one in the log."""
        return self.configurations[-2].members if len(self.configurations) > 1 else self.initial_members()

    def is_joint(self) -> bool:
        """Return whether the latest configuration in the log is C-old,new."""
        return self.earlier_members() != self.latest_members()

    @action
    @in_phase("vote")
    @operator_action
    def reconfigure(self, members: Members, value: Value) -> None:
        """Append C-old,new if no change is in progress."""
        require(self.leads() and not self.is_joint() and self.is_settled())
        require(len(members) > 0 and members != self.latest_members())
        self.appoint(members, value)

    @action
    @in_phase("vote")
    def complete(self, value: Value) -> None:
        """Append C-new once C-old,new is committed."""
        require(self.leads() and self.is_joint() and self.is_settled())
        self.appoint(self.latest_members(), value)


class JointRaft(ConfiguredRaft):
    """Raft with joint consensus; a log has at most `changes` configurations, two for each change."""

    servers: Cluster[JointServer] = cluster(2)
    if TYPE_CHECKING:
        all_servers: ProcessesOf[JointServer]

    sizes: Sizes = (
        Size(
            "small",
            {"servers": 3, "terms": 2, "entries": 2, "requests": 2},
            Figures(2_446_735, 7_372_657, 41),
            symmetric=Figures(407_867, 1_229_106, 41),
        ),
        Size(
            "medium",
            {"servers": 3, "terms": 2, "entries": 2, "requests": 2, "crashes": 1},
            Figures(11_242_016, 38_474_515, 45),
            symmetric=Figures(1_874_532, 6_415_566, 45),
        ),
        Size(
            "large",
            {"servers": 3, "terms": 2, "entries": 2, "requests": 2, "messages": 3},
            symmetric=Figures(13_795_997, 55_542_774, 47),
        ),
    )

    def has_recovered_under(self, leader: Server) -> bool:
        """Also require that the leader has left the joint configuration."""
        return super().has_recovered_under(leader) and not self.all_servers[leader.id].is_joint()
