"""Mutants of Raft single-server membership changes."""

from __future__ import annotations

from ..language import Ref, action, require
from ..raft import Index, Log, RequestVote, Server, Value
from ..raft._configurations import Members
from ..raft.learners import LearnerServer, LearnersRaft
from ..raft.membership import MembershipRaft, MembershipServer
from .mutant import mutant, source

THESIS = 'Ongaro, "Consensus: Bridging Theory and Practice", 2014'


@source(f"{THESIS}, section 4.1: one change at a time")
@mutant(
    "raft-membership-overlaps-changes-in-a-log",
    MembershipRaft,
    "one_configuration_in_flight",
    9,
    servers=3,
    terms=1,
    entries=3,
    requests=3,
    changes=2,
    messages=2,
)
# Four of the steps commit the leader's first entry, which must precede any change.
@mutant(
    "raft-membership-overlaps-changes",
    MembershipRaft,
    "leader_completeness",
    12,
    servers=3,
    terms=2,
    entries=3,
    requests=3,
    changes=2,
    messages=3,
)
class OverlapsChanges(MembershipServer):
    """A leader starts a change before the previous one is committed, so old and new majorities can be disjoint."""

    def change(self, members: Members, value: Value) -> None:
        require(self.leads() and self.is_established())
        self.appoint(members, value)


@source('Ongaro, "Bug in single-server membership changes", raft-dev mailing list, 2015')
@mutant(
    "raft-membership-changes-at-once",
    MembershipRaft,
    "leader_completeness",
    19,
    servers=4,
    terms=3,
    entries=1,
    requests=3,
    changes=1,
    messages=4,
)
class ChangesAtOnce(MembershipServer):
    """A new leader starts a change before committing in its term, while an earlier change may still commit."""

    def is_established(self) -> bool:
        return True


@source("Ongaro and Ousterhout 2014, figure 10: switching directly is unsafe")
@mutant(
    "raft-membership-replaces-all-with-disjoint",
    MembershipRaft,
    "active_configurations_overlap",
    8,
    servers=3,
    terms=1,
    entries=2,
    requests=2,
    changes=1,
    messages=2,
)
# Four of the steps commit the leader's first entry, which must precede any change.
@mutant(
    "raft-membership-replaces-all",
    MembershipRaft,
    "leader_completeness",
    11,
    servers=3,
    terms=2,
    entries=2,
    requests=2,
    changes=1,
    messages=3,
)
class ReplacesAll(MembershipServer):
    """A leader switches directly to any configuration, so old and new majorities can be disjoint."""

    @action
    def replace(self, members: Members, value: Value) -> None:
        """Append an arbitrary configuration."""
        require(len(members) > 0 and members != self.latest_members())
        self.change(members, value)


@source(f"{THESIS}, section 4.2.2: a leader that is removed does not count itself")
# Seven steps elect a leader and commit an entry. Losing an entry takes four servers and more than 22 steps.
@mutant(
    "raft-membership-counts-itself",
    MembershipRaft,
    "committed_by_members",
    8,
    servers=2,
    terms=1,
    entries=2,
    requests=2,
    changes=1,
    messages=2,
)
class CountsItself(MembershipServer):
    """A leader that has removed itself still counts itself towards a majority."""

    def is_quorum(self, members: frozenset[Ref[Server]]) -> bool:
        return all(2 * len((voters | {self.id}) & members) > len(voters) for voters in self.majorities())


@source(f"{THESIS}, section 4.1: majorities of the configuration in force")
@mutant(
    "raft-membership-counts-anybody",
    MembershipRaft,
    "elected_by_members",
    14,
    servers=3,
    terms=2,
    entries=2,
    requests=2,
    changes=1,
    messages=3,
)
class CountsAnybody(MembershipServer):
    """Removed servers still count towards a majority."""

    def is_quorum(self, members: frozenset[Ref[Server]]) -> bool:
        return all(2 * len(members) > len(voters) for voters in self.majorities())


@source(f"{THESIS}, section 4.1: a server must be prepared to go back to the previous configuration in its log")
@mutant(
    "raft-membership-keeps-lost-configuration",
    MembershipRaft,
    "configuration_matching",
    14,
    servers=3,
    terms=2,
    entries=2,
    requests=4,
    changes=1,
    messages=3,
)
class KeepsLostConfiguration(MembershipServer):
    """A server keeps using a configuration after its log entry is overwritten."""

    def replace_after(self, index: Index, entries: Log) -> None:
        self.log = self.log[:index] + entries


@source(f"{THESIS}, section 4.2.2: a leader that is removed steps down")
@mutant(
    "raft-membership-leads-on-after-removal",
    MembershipRaft,
    servers=3,
    terms=2,
    entries=2,
    requests=2,
    changes=1,
    messages=2,
)
class LeadsOnAfterRemoval(MembershipServer):
    """A removed leader does not step down, which is safe as long as it does not count itself."""

    def is_removed(self) -> bool:
        return False


@source("hashicorp/raft, issue 398")
# Three steps elect a leader and one adds the learner, which then acknowledges the only entry.
@mutant(
    "raft-learners-counts-learners",
    LearnersRaft,
    "leader_completeness",
    11,
    servers=4,
    founders=3,
    terms=2,
    entries=1,
    requests=1,
    changes=0,
    messages=5,
)
class CountsLearners(LearnerServer):
    """A leader counts learners towards a quorum, and commits an entry that no majority of voters has."""

    def is_quorum(self, members: frozenset[Ref[Server]]) -> bool:
        return all(2 * len((voters | self.learners) & members) > len(voters) for voters in self.majorities())


@source(f"{THESIS}, section 4.1: servers accept requests from servers that are not in their configuration")
@mutant(
    "raft-membership-ignores-strangers",
    MembershipRaft,
    servers=3,
    terms=2,
    entries=2,
    requests=2,
    changes=1,
    messages=2,
)
class IgnoresStrangers(MembershipServer):
    """A server ignores candidates outside its configuration, which can block elections but is safe."""

    def on_request_vote(self, m: RequestVote, sender: Ref[Server]) -> None:
        require(sender in self.latest_members())
        super().on_request_vote(m, sender)
