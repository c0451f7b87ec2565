"""How etcd changes the members of a cluster: a configuration counts when it is applied, not when it is written.

In the dissertation (Ongaro 2014, chapter 4) a server uses the latest configuration in its log. In etcd/raft the
application gives a committed change back to `ApplyConfChange`. Until then a leader begins no other one (`stepLeader`),
and nobody stands for election who has not applied all that it knows to be committed (`hasUnappliedConfChanges`). One
voter is added or removed at once; for more, the old and the new configuration are in force together (`EnterJoint`),
until the leader leaves the old one (`LeaveJoint`).

As elsewhere in these models, an entry that has a configuration has a command as well, and stands in the log like any
other; the configurations are kept beside it.
"""

from __future__ import annotations

from typing import Annotated

from ..language import AtMost, Ref, action, durable, in_phase, record, require, volatile
from ._messages import Index, Log, Value
from .raft import Role, Server

Voters = frozenset[Ref[Server]]
"""Servers whose votes count."""

Majorities = Annotated[tuple[Voters, ...], AtMost(2)]
"""Sets of servers: a quorum has a majority of each."""


@record
class Configuration:
    """Who counts from the entry at this index on; `outgoing` are the old voters while they count too, or the same."""

    index: Index
    voters: Voters
    outgoing: Voters


Configurations = Annotated[tuple[Configuration, ...], AtMost("changes")]
"""The configurations in a log, in order."""


class AppliesChanges(Server):
    """A server that uses the configurations that it has applied; before the first, all servers are voters."""

    configurations: Configurations = durable(())
    configured: Index = volatile(0)

    # -- the configuration in force ------------------------------------------------------------------------------------

    def in_force(self) -> Configuration:
        """What a leader has applied; whoever else acts on a configuration has applied all that is committed."""
        return self.latest_until(self.configured if self.role is Role.LEADER else self.commit)

    def latest_until(self, index: Index) -> Configuration:
        """The last configuration up to an index of the log."""
        known = tuple(each for each in self.configurations if each.index <= index)
        return known[-1] if known else Configuration(0, self.members(Server), self.members(Server))

    def majorities(self) -> Majorities:
        """The sets of voters that must agree."""
        return (self.in_force().voters, self.in_force().outgoing)

    def is_quorum(self, members: frozenset[Ref[Server]]) -> bool:
        """Whether these are enough to win an election or to commit an entry (`JointConfig`)."""
        return all(2 * len(each & members) > len(each) for each in self.majorities())

    def audience(self) -> Voters:
        """The servers whose votes count."""
        now = self.in_force()
        return now.voters | now.outgoing

    # -- a change ------------------------------------------------------------------------------------------------------

    @action
    @in_phase("vote")
    def change(self, voters: Voters, joint: bool, value: Value) -> None:
        """Append a configuration: at most one voter more or less, or any others by way of a joint one."""
        require(self.may_change())
        now = self.in_force()
        require(now.voters == now.outgoing and len(voters) > 0)
        require(joint or len(voters - now.voters) + len(now.voters - voters) <= 1)
        self.appoint(voters, now.voters if joint else voters, value)

    @action
    @in_phase("vote")
    def leave_joint(self, value: Value) -> None:
        """Append the latest configuration without its outgoing voters, if it has any."""
        require(self.may_change())
        self.appoint(self.in_force().voters, self.in_force().voters, value)

    def may_change(self) -> bool:
        """Whether this leader has applied every configuration in its log."""
        return self.leads() and all(each.index <= self.configured for each in self.configurations)

    def appoint(self, voters: Voters, outgoing: Voters, value: Value) -> None:
        """Append an entry with a configuration, which is not in force yet."""
        self.configurations += (Configuration(self.last_index() + 1, voters, outgoing),)
        self.client_request(value)

    @action
    def apply_change(self) -> None:
        """As leader, go over to the next committed configuration, which may commit more (`switchToConfig`)."""
        ready = tuple(each for each in self.configurations if self.configured < each.index <= self.commit)
        require(self.leads() and len(ready) > 0)
        self.configured = ready[0].index
        if self.id in self.audience():
            self.advance_commit()

    def lead(self) -> None:
        """Become leader by the configuration that the votes were counted by."""
        applied = self.in_force().index
        super().lead()
        self.configured = applied

    def follow(self) -> None:
        """Become a follower."""
        super().follow()
        self.configured = 0

    # -- configurations come and go with their entries -----------------------------------------------------------------

    def carried(self, first: Index, last: Index) -> Configurations:
        """The configurations that the entries from one index to another have."""
        return tuple(each for each in self.configurations if first <= each.index <= last)

    def adopt(self, configurations: Configurations) -> None:
        """Take over the configurations of entries that are now in the log."""
        self.configurations += tuple(each for each in configurations if each not in self.configurations)

    def replace_after(self, index: Index, entries: Log) -> None:
        """With the entries that go, go their configurations."""
        super().replace_after(index, entries)
        self.configurations = tuple(each for each in self.configurations if each.index <= index)
