"""Raft with explicit sync points, so that a crash can fall between a write and the message that depends on it.

Figure 2 of the paper requires the term, the vote and the log to be "updated on stable storage before responding to
RPCs". Plain Raft gets that for free from its atomic steps. Here a server syncs before it requests votes and before it
replies, and a change can move or add sync points.
"""

from __future__ import annotations

from ...invariants.members import length_of
from ..language import Cluster, Figures, Ref, Size, Sizes, cluster, explanation, invariant, sync
from ._messages import AppendEntries, RequestVote, Vote
from .raft import Raft, Server


class FsyncServer(Server):
    """A server that syncs its writes before it sends what depends on them."""

    def stand(self) -> None:
        """Become a candidate, and sync the term and the vote."""
        super().stand()
        sync(self)

    def consider(self, m: RequestVote, sender: Ref[Server]) -> None:
        """Grant or deny a vote. Requests with a stale term get no reply."""
        self.observe(m.term)
        if self.answers(m.term):
            granted = self.grants(m, sender)
            if granted:
                self.voted_for = sender
            self.reply(sender, Vote(self.term, granted))

    def reply(self, candidate: Ref[Server], vote: Vote) -> None:
        """Sync the term and the vote, and then send it."""
        sync(self)
        self.send(candidate, vote)

    def confirm(self, m: AppendEntries, leader: Ref[Server]) -> None:
        """Sync the term and the entries, and then acknowledge them."""
        sync(self)
        super().confirm(m, leader)

    def refuse(self, m: AppendEntries, leader: Ref[Server]) -> None:
        """Sync the term, and then reject the request."""
        sync(self)
        super().refuse(m, leader)


class FsyncRaft(Raft):
    """Raft whose servers can crash in the middle of a step."""

    servers: Cluster[FsyncServer] = cluster(3)
    crashes: int = 1
    sizes: Sizes = (Size("small", {"messages": 3}, symmetric=Figures(905_856, 4_474_930, 42)),)

    @invariant
    @explanation("{server} has commit index {server.commit}, but its log ends at index {length_of(server)}")
    def commit_within_log(self) -> bool:
        """A server has every entry up to its commit index, also after a restart."""
        return all(server.commit <= length_of(server) for server in self.all_servers)
