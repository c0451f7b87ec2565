"""Mutants of Raft joint consensus."""

from __future__ import annotations

from ..language import Ref, require, volatile
from ..raft import Server, Value
from ..raft._configurations import Configurations, Majorities, Members
from ..raft.joint import JointRaft, JointServer
from .mutant import mutant, source

PAPER = 'Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", 2014'
THESIS = 'Ongaro, "Consensus: Bridging Theory and Practice", 2014'


@source(f"{PAPER}, section 6: agreement requires separate majorities from both")
@mutant(
    "raft-joint-asks-new-only",
    JointRaft,
    "leader_completeness",
    7,
    servers=3,
    terms=2,
    entries=1,
    requests=1,
    changes=1,
    messages=3,
)
class AsksNewOnly(JointServer):
    """During joint consensus, a quorum needs only a majority of the new configuration."""

    def majorities(self) -> Majorities:
        return (self.latest_members(),)


@source(f"{PAPER}, section 6: agreement requires separate majorities from both")
# Shrinking the configuration exposes this with three servers. Two three-member configurations that share one server
# would need five.
@mutant(
    "raft-joint-asks-union",
    JointRaft,
    "leader_completeness",
    11,
    servers=3,
    terms=2,
    entries=2,
    requests=2,
    changes=2,
    messages=3,
)
class AsksUnion(JointServer):
    """During joint consensus, a quorum is a majority of the union instead of a majority of each configuration."""

    def majorities(self) -> Majorities:
        return (self.earlier_members() | self.latest_members(),)


@source(f"{PAPER}, section 6: once C-old,new is committed, a leader may append C-new")
@mutant(
    "raft-joint-completes-early",
    JointRaft,
    "leader_completeness",
    8,
    servers=3,
    terms=2,
    entries=2,
    requests=2,
    changes=2,
    messages=3,
)
class CompletesEarly(JointServer):
    """A leader appends C-new before C-old,new is committed, so the new configuration decides alone."""

    def complete(self, value: Value) -> None:
        require(self.leads() and self.is_joint())
        self.appoint(self.latest_members(), value)


@source("canonical/raft, issue 386")
@mutant(
    "raft-joint-forgets-configurations",
    JointRaft,
    "leader_completeness",
    12,
    servers=3,
    terms=2,
    entries=2,
    requests=2,
    changes=2,
    messages=3,
    crashes=1,
)
class ForgetsConfigurations(JointServer):
    """Configurations are not durable, so a restarted server reverts to the initial one."""

    configurations: Configurations = volatile(())


@source(f"{THESIS}, section 4.1: a configuration is used as soon as it is in the log")
@mutant(
    "raft-joint-applies-on-commit",
    JointRaft,
    "leader_completeness",
    16,
    servers=3,
    terms=2,
    entries=3,
    requests=3,
    changes=2,
    messages=3,
    crashes=1,
)
class AppliesOnCommit(JointServer):
    """Configurations take effect on commit, so a restart that resets the commit index restores an old one."""

    def known(self) -> Configurations:
        """Return the configurations that are known to be committed."""
        return tuple(c for c in self.configurations if c.index <= self.commit)

    def latest_members(self) -> Members:
        return self.known()[-1].members if self.known() else self.initial_members()

    def earlier_members(self) -> Members:
        return self.known()[-2].members if len(self.known()) > 1 else self.initial_members()


@source(f"{PAPER}, section 6: a leader that is not in C-new does not count itself")
@mutant(
    "raft-joint-counts-itself",
    JointRaft,
    "leader_completeness",
    11,
    servers=3,
    terms=2,
    entries=2,
    requests=2,
    changes=2,
    messages=3,
)
class CountsItself(JointServer):
    """A leader that is being removed counts itself towards a majority of the new configuration."""

    def is_quorum(self, members: frozenset[Ref[Server]]) -> bool:
        return all(2 * len((voters | {self.id}) & members) > len(voters) for voters in self.majorities())


@source(f"{PAPER}, section 6: a change is over when C-new is committed")
# No other property fails: the second change starts from the new configuration of the first.
@mutant(
    "raft-joint-overlaps-changes",
    JointRaft,
    "one_configuration_in_flight",
    9,
    servers=3,
    terms=1,
    entries=3,
    requests=3,
    changes=3,
    messages=2,
)
class OverlapsChanges(JointServer):
    """A leader begins a change before the previous C-new is committed."""

    def reconfigure(self, members: Members, value: Value) -> None:
        require(self.leads() and not self.is_joint())
        require(len(members) > 0 and members != self.latest_members())
        self.appoint(members, value)
