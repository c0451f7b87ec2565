"""Mutants of Raft with a state machine."""

from __future__ import annotations

from ..language import durable
from ..raft import Index
from ..raft.compaction import Commands, InstallSnapshot
from ..raft.state_machine import MachineRaft, MachineServer
from .mutant import mutant, source

DISSERTATION = 'Ongaro, "Consensus: Bridging Theory and Practice", 2014'


@source(f"{DISSERTATION}, section 3.8: a persistent state machine needs a persistent last applied index")
@mutant("raft-applies-again", MachineRaft, "applied_once", 9, servers=2, terms=1)
class AppliesAgain(MachineServer):
    """A state machine survives a restart but its last applied index does not, so it applies entries again."""

    machine: Commands = durable(())

    def recover(self) -> None:
        self.commit = self.last_applied = self.snapshot


@source(f"{DISSERTATION}, figure 5.3: a follower resets its state machine with the contents of the snapshot")
@mutant("raft-keeps-old-machine", MachineRaft, "applied_once", 12, servers=3, terms=1, crashes=0)
class KeepsOldMachine(MachineServer):
    """A follower stores a snapshot without loading it, so its state machine skips the discarded entries."""

    def load_snapshot(self) -> None:
        pass


@source("camunda/camunda, issue 3573")
@mutant("raft-spare-snapshot-gap", MachineRaft, "applied_once", 22, servers=3, terms=1, entries=2, requests=2)
class KeepsSpareSnapshot(MachineServer):
    """A follower keeps its old snapshot after installing the leader's, and falls back to it across a gap in its log."""

    spare: Commands = durable(())

    def compact(self, index: Index) -> None:
        self.spare, discarded = self.saved, max(self.discarded, self.snapshot)
        super().compact(index)
        self.discarded = discarded  # the log reaches back to the spare

    def install(self, m: InstallSnapshot) -> None:
        self.spare = self.saved
        super().install(m)

    def recover(self, is_damaged: bool = False) -> None:
        super().recover()
        if is_damaged and self.spare:
            self.machine, self.last_applied = self.spare, len(self.spare)
