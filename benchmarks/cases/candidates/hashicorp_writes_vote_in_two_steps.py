"""A crash between the two writes of a vote pairs the new term with the candidate of an earlier term.

hashicorp/raft, issue 661: `persistVote` writes the term, then the candidate. No reply has been sent at that point, so
there is no double vote. But the stale candidate appears to hold the vote, and is granted it without a log check.
"""

from __future__ import annotations

from quorate.models.language import Ref, action, durable, require, volatile
from quorate.models.raft import RequestVote, Server, Term, Vote


class WritesVoteInTwoSteps(Server):
    """A server that persists a vote's term and candidate in separate steps."""

    vote_term: Term = durable(0)
    vote_candidate: Ref[Server] | None = durable(None)
    writing: Ref[Server] | None = volatile(None)

    def consider(self, m: RequestVote, sender: Ref[Server]) -> None:
        self.observe(m.term)
        require(self.writing is None)
        if m.term == self.term:
            if self.vote_term == self.term:
                if self.vote_candidate == sender:
                    self.voted_for = sender
                    self.send(sender, Vote(self.term, True))
            elif self.is_up_to_date(m):
                self.vote_term = self.term
                self.writing = sender

    @action
    def write_candidate(self) -> None:
        """Persist the candidate, then reply."""
        candidate = self.writing
        require(candidate is not None)
        self.writing = None
        if self.vote_term == self.term and candidate is not None:
            self.vote_candidate = candidate
            self.voted_for = candidate
            self.send(candidate, Vote(self.term, True))

    def stand(self) -> None:
        super().stand()
        self.writing = None
        self.vote_term = self.term
        self.vote_candidate = self.id
