"""Mutants of Raft with a witness."""

from __future__ import annotations

from ..language import volatile
from ..raft import Log, RequestVote
from ..raft.witness import Terms, WitnessRaft, WitnessServer
from .mutant import mutant, source


@source("Ongaro and Ousterhout 2014, section 5.4.1: a voter denies its vote if its own log is more up to date")
@mutant("raft-witness-votes-for-any-log", WitnessRaft, "leader_completeness", 10, messages=3)
class VotesForAnyLog(WitnessServer):
    """A witness compares no logs, since it has no commands, and elects a server that lacks a committed entry."""

    def is_up_to_date(self, m: RequestVote) -> bool:
        return self.is_witness or super().is_up_to_date(m)


@source("Ongaro and Ousterhout 2014, figure 2: the log is persistent state")
@mutant("raft-witness-forgets-terms", WitnessRaft, "leader_completeness", 11, messages=3, crashes=1)
class ForgetsTerms(WitnessServer):
    """A witness keeps its terms in memory, and after a restart elects a server that lacks a committed entry."""

    entry_terms: Terms = volatile(())


@source("Ongaro and Ousterhout 2014, figure 2: the log is persistent state")
@mutant("raft-witness-leaves-one-copy", WitnessRaft, "committed_commands_survive", 8, terms=1, messages=3, crashes=1)
class KeepsCommandsInMemory(WitnessServer):
    """A leader commits an entry with the witness alone, and its crash erases the only copy of the command."""

    log: Log = volatile(())
