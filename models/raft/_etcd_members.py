"""Membership changes in etcd, where a configuration takes effect when it is applied.

In the dissertation (Ongaro 2014, chapter 4), a server uses the latest configuration in its log. In etcd/raft, the
application passes a committed change to `ApplyConfChange`. Until then, a leader starts no other change (`stepLeader`)
and the server does not campaign (`hasUnappliedConfChanges`). A single voter is added or removed directly. Larger
changes use a joint configuration (`EnterJoint`, `LeaveJoint`).

Configurations are stored by index in a separate field, and their entries also carry an ordinary command.
"""

from __future__ import annotations

from typing import Annotated

from ..language import AtMost, Ref, action, durable, in_phase, operator_action, record, require, volatile
from ._messages import Index, Log, Value
from .raft import Role, Server

Voters = frozenset[Ref[Server]]
"""Servers whose votes count."""

Majorities = Annotated[tuple[Voters, ...], AtMost(2)]
"""Voter sets. A quorum needs a majority of each."""


@record
class Configuration:
    """The voters from `index` on. `outgoing` is the old set in a joint configuration, and otherwise `voters`."""

    index: Index
    voters: Voters
    outgoing: Voters


Configurations = Annotated[tuple[Configuration, ...], AtMost("changes")]
"""The configurations in a log, in order."""


class AppliesChanges(Server):
    """A server that uses the configurations that it has applied; before the first, all servers are voters."""

    configurations: Configurations = durable(())
    configured: Index = volatile(0)

    def in_force(self) -> Configuration:
        """Return the active configuration: the last applied one for a leader, otherwise the last committed one."""
        return self.latest_until(self.configured if self.role is Role.LEADER else self.commit)

    def latest_until(self, index: Index) -> Configuration:
        """Return the last configuration up to an index of the log."""
        known = tuple(configuration for configuration in self.configurations if configuration.index <= index)
        return known[-1] if known else Configuration(0, self.members(Server), self.members(Server))

    def majorities(self) -> Majorities:
        """Return the voter sets of which a quorum needs a majority each."""
        return (self.in_force().voters, self.in_force().outgoing)

    def is_quorum(self, members: frozenset[Ref[Server]]) -> bool:
        """Return whether the servers form an election or commit quorum (`JointConfig`)."""
        return all(2 * len(voters & members) > len(voters) for voters in self.majorities())

    def audience(self) -> Voters:
        """Return the servers whose votes count."""
        now = self.in_force()
        return now.voters | now.outgoing

    @action
    @in_phase("vote")
    @operator_action
    def change(self, voters: Voters, joint: bool, value: Value) -> None:
        """Append a configuration. Changing more than one voter requires `joint`."""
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
        """Return whether this leader has applied every configuration in its log."""
        return self.leads() and all(configuration.index <= self.configured for configuration in self.configurations)

    def appoint(self, voters: Voters, outgoing: Voters, value: Value) -> None:
        """Append a configuration entry without applying it."""
        self.configurations += (Configuration(self.last_index() + 1, voters, outgoing),)
        self.client_request(value)

    @action
    def apply_change(self) -> None:
        """Apply the leader's next committed configuration, which may commit more entries (`switchToConfig`)."""
        ready = tuple(
            configuration
            for configuration in self.configurations
            if self.configured < configuration.index <= self.commit
        )
        require(self.leads() and len(ready) > 0)
        self.configured = ready[0].index
        if self.id in self.audience():
            self.advance_commit()

    def lead(self) -> None:
        """Become leader, keeping the configuration used in the election."""
        applied = self.in_force().index
        super().lead()
        self.configured = applied

    def follow(self) -> None:
        """Become a follower."""
        super().follow()
        self.configured = 0

    def carried(self, first: Index, last: Index) -> Configurations:
        """Return the configurations with indices from `first` to `last`, inclusive."""
        return tuple(configuration for configuration in self.configurations if first <= configuration.index <= last)

    def adopt(self, configurations: Configurations) -> None:
        """Record the configurations of newly accepted entries."""
        self.configurations += tuple(
            configuration for configuration in configurations if configuration not in self.configurations
        )

    def replace_after(self, index: Index, entries: Log) -> None:
        """Replace a log suffix and discard the configurations in it."""
        super().replace_after(index, entries)
        self.configurations = tuple(
            configuration for configuration in self.configurations if configuration.index <= index
        )
