"""Raft with a witness: a member that votes and acknowledges like a server, but keeps only the term of each entry.

The witness counts in every quorum, so three members store each command at most twice. It has no commands to replicate,
and never stands for election. If it and the leader commit an entry that the other server lacks, it refuses that server
its vote, and the cluster waits for the leader to return.
"""

from __future__ import annotations

from typing import Annotated

from ..language import (
    AtMost,
    Cluster,
    Figures,
    Ref,
    Size,
    Sizes,
    cluster,
    durable,
    explanation,
    initial,
    invariant,
    is_down,
    require,
    vacuous_unless,
)
from ._messages import Index, Log, Term
from .raft import Raft, Server

Terms = Annotated[tuple[Term, ...], AtMost("entries")]


class WitnessServer(Server):
    """A server that may be the witness, whose `log` stays empty."""

    is_witness: bool = durable(False)
    entry_terms: Terms = durable(())  # empty unless it is the witness

    def timeout(self) -> None:
        """Start an election, unless this is the witness."""
        require(not self.is_witness)
        super().timeout()

    def last_index(self) -> Index:
        """Return the index of the last entry, 0 if there is none."""
        return len(self.entry_terms) if self.is_witness else super().last_index()

    def term_at(self, index: Index) -> Term:
        """Return the term of the entry at an index, 0 before the first."""
        if self.is_witness and index > 0:
            return self.entry_terms[index - 1]
        return super().term_at(index)

    def replace_after(self, index: Index, entries: Log) -> None:
        """Replace the log suffix after `index`. The witness drops the commands."""
        if self.is_witness:
            self.entry_terms = self.entry_terms[:index] + tuple(entry.term for entry in entries)
        else:
            super().replace_after(index, entries)

    def logged_terms(self) -> Terms:
        """Return the term of each entry, for the properties."""
        return self.entry_terms if self.is_witness else tuple(entry.term for entry in self.log)

    def stored_terms(self) -> Terms:
        """Return the terms that are on disk, for the properties."""
        return self.entry_terms if self.is_witness else tuple(entry.term for entry in self.stored())


def _something_committed(p: WitnessRaft) -> bool:
    return len(p.committed) > 0


class WitnessRaft(Raft):
    """Raft in which one server is a witness, and keeps no commands."""

    servers: Cluster[WitnessServer] = cluster(3)
    sizes: Sizes = (Size("small", {"messages": 3, "crashes": 1}, symmetric=Figures(490_621, 2_088_598, 42)),)

    @initial
    def appoint(self, witness: Ref[Server]) -> None:
        """Make any one server the witness."""
        self.servers[witness].is_witness = True

    @invariant
    @vacuous_unless(_something_committed)
    @explanation("no disk has {committed.entry}, which was committed at index {committed.index}")
    def committed_commands_survive(self) -> bool:
        """Some server has stored the command of every committed entry, which a quorum of terms cannot restore."""
        return all(
            any(
                committed.entry in self.stored_by(server.id)[committed.index - 1 : committed.index]
                for server in self.servers
            )
            for committed in self.committed
        )

    def has_live_quorum(self) -> bool:
        """Return whether a quorum is up, and at most the witness is down. Any other may have a command's only copy."""
        return super().has_live_quorum() and all(server.is_witness for server in self.servers if is_down(server))
