"""Configurations in the Raft log, shared by single-server changes and joint consensus.

A configuration is the set of voting servers. A server uses the latest one in its log, committed or not (section 6 of
the paper; Ongaro, "Consensus: Bridging Theory and Practice", 2014, chapter 4). Truncating an entry also removes its
configuration. The initial configuration contains all servers.

Configurations are stored by index in a separate field. Their entries also carry an ordinary command, so the rules and
properties of core Raft apply unchanged.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Annotated

from ...invariants.configurations import (
    active_configurations_overlap,
    committed_by_members,
    configuration_matching,
    elected_by_members,
    one_configuration_in_flight,
)
from ...invariants.elections import elected_by_quorum
from ...invariants.logs import committed_is_durable, quorum_log
from ..language import (
    AtMost,
    Cluster,
    Invariants,
    Ref,
    StepInvariants,
    cluster,
    durable,
    message,
    receive,
    record,
    require,
    search_bound,
)
from ..language.protocol import ProcessesOf
from ._lemmas import leaders_are_remembered, one_vote_in_a_term, votes_bind
from ._messages import AppendEntries, Entry, Index, Log, RequestVote, Value
from .raft import Raft, Server

Members = frozenset[Ref[Server]]
"""A set of servers."""

Majorities = Annotated[tuple[Members, ...], AtMost(2)]
"""Voter sets. A quorum needs a majority of each."""


@record
class Configuration:
    """The membership set by the log entry at `index`."""

    index: Index
    members: Members


Configurations = Annotated[tuple[Configuration, ...], AtMost("changes")]


@message
class AppendConfigurations:
    """An AppendEntries request that includes configuration entries."""

    configurations: Configurations
    append: AppendEntries


class ConfiguredServer(Server):
    """A server that has configurations in its log."""

    configurations: Configurations = durable(())

    def initial_members(self) -> Members:
        """Return the configuration used while the log contains none."""
        return self.members(Server)

    def latest_members(self) -> Members:
        """Return the latest configuration in the log."""
        return self.configurations[-1].members if self.configurations else self.initial_members()

    def majorities(self) -> Majorities:
        """Return the voter sets of which a quorum needs a majority each."""
        return (self.latest_members(),)

    def is_quorum(self, members: frozenset[Ref[Server]]) -> bool:
        """Return whether the servers form an election or commit quorum. Non-members do not count."""
        return all(2 * len(voters & members) > len(voters) for voters in self.majorities())

    def is_member(self) -> bool:
        """Return whether this server is in an active configuration."""
        return any(self.id in voters for voters in self.majorities())

    def audience(self) -> Members:
        """Return the recipients of vote requests and log entries."""
        return frozenset(
            server for server in self.members(Server) if any(server in voters for voters in self.majorities())
        )

    def appoint(self, members: Members, value: Value) -> None:
        """Append a configuration entry, which takes effect immediately."""
        self.configurations += (Configuration(self.last_index() + 1, members),)
        self.client_request(value)

    def is_settled(self) -> bool:
        """Return whether the latest configuration is known to be committed."""
        return not self.configurations or self.configurations[-1].index <= self.commit

    def advance_commit(self) -> None:
        """Advance the commit index, and step down once this server's removal is committed."""
        super().advance_commit()
        if self.is_removed():
            self.follow()

    def is_removed(self) -> bool:
        """Return whether this server's removal is committed."""
        return self.is_settled() and not self.is_member()

    def campaign(self) -> None:
        """Request votes from the members. A non-member may campaign, but its vote does not count (section 4.2.2)."""
        self.stand()
        for server in self.audience() - {self.id}:
            self.send(server, RequestVote(self.term, self.last_index(), self.last_term()))
        self.count_votes()

    def send_entries(self, to: Ref[Server], count: int) -> None:
        """Send a member entries, with their configurations if they have any."""
        require(to in self.audience())
        previous = self.next_index[to] - 1
        carried = tuple(c for c in self.configurations if previous < c.index <= previous + count)
        if carried:
            entries = self.entries_after(previous)[:count]
            append = AppendEntries(self.term, previous, self.term_at(previous), entries, self.commit)
            self.send(to, AppendConfigurations(carried, append))
        else:
            super().send_entries(to, count)

    @receive
    def on_append_configurations(self, m: AppendConfigurations, sender: Ref[Server]) -> None:
        """Handle the AppendEntries, then adopt the configurations of the accepted entries."""
        self.on_append_entries(m.append, sender)
        for configuration in m.configurations:
            if self.has(configuration.index, m.append.entries[configuration.index - m.append.previous - 1]):
                self.adopt(configuration)

    def adopt(self, configuration: Configuration) -> None:
        """Use a leader's configuration from now on."""
        if configuration not in self.configurations:
            self.configurations += (configuration,)

    def replace_after(self, index: Index, entries: Log) -> None:
        """Replace a log suffix and discard the configurations in it."""
        super().replace_after(index, entries)
        self.configurations = tuple(c for c in self.configurations if c.index <= index)


class ConfiguredRaft(Raft):
    """Raft whose servers have configurations in their logs, at most `changes` in each.

    A configuration comes with a command, so `requests` bounds all entries that leaders append.
    """

    servers: Cluster[ConfiguredServer] = cluster(2)
    if TYPE_CHECKING:
        all_servers: ProcessesOf[ConfiguredServer]
    terms: int = 1
    entries: int = 3
    requests: int = 3
    changes: int = search_bound(2)
    # A committed entry is on a quorum of the configuration that committed it, but not necessarily of the latest.
    invariants: Invariants = (
        *(invariant for invariant in Raft.invariants if invariant not in (quorum_log, committed_is_durable)),
        configuration_matching,
        one_configuration_in_flight,
        active_configurations_overlap,
    )
    step_invariants: StepInvariants = (
        *(invariant for invariant in Raft.step_invariants if invariant is not elected_by_quorum),
        elected_by_members,
        committed_by_members,
    )
    # A leader's voters need not form a quorum of its later configurations.
    lemmas: Invariants = (votes_bind, one_vote_in_a_term, leaders_are_remembered)

    def leader_configurations(self) -> tuple[tuple[tuple[Index, Entry], ...], ...]:
        """Return (index, entry) for each configuration in each leader's log."""
        return tuple(
            tuple((configuration.index, server.log[configuration.index - 1]) for configuration in server.configurations)
            for server in self.all_servers
            if server.leads()
        )
