"""A read heartbeat carries the commit index, so a follower commits entries of a divergent log.

scylladb/scylladb, issue 10578: `read_quorum` advanced the commit index without the consistency check of AppendEntries.
"""

from __future__ import annotations

from quorate.models.language import Ref, message, receive, require
from quorate.models.raft import Index, Server, Term
from quorate.models.raft.reads import Confirmed, Number, Read, ReadIndexServer


@message
class ReadQuorum:
    """A request to confirm leadership, with the sender's commit index."""

    term: Term
    number: Number
    commit: Index


class CommitsOnRead(ReadIndexServer):
    """A server that takes its commit index from read heartbeats."""

    def read(self) -> None:
        require(self.leads() and self.knows_commit())
        self.asked += 1
        self.reads |= {Read(self.asked, self.commit)}
        self.broadcast(ReadQuorum(self.term, self.asked, self.commit))
        self.answer_confirmed()

    @receive
    def on_read_quorum(self, m: ReadQuorum, sender: Ref[Server]) -> None:
        """Confirm the sender's leadership and adopt its commit index."""
        self.observe(m.term)
        if m.term == self.term:
            self.recognise_leader()
            self.commit = max(self.commit, min(m.commit, self.last_index()))
            self.send(sender, Confirmed(self.term, m.number))
