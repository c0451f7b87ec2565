"""Paxos refines voting."""

from __future__ import annotations

from typing import Any

from ..classic.voting import Vote, Voting
from ..language import Map, Ref, refines
from ..paxos.paxos import Acceptor, Paxos, Value


class RefinedPaxos(Paxos):
    """Paxos, with the promises of the acceptors and all the votes that they have cast."""

    # An acceptor keeps only its latest vote, so the earlier ones must come from a ghost.
    @refines(Voting, Acceptor=Ref[Acceptor], Value=Value, from_ghosts=["votes"])
    def is_voting(self, spec: Any) -> None:
        """The acceptors promise and vote as if each could see the votes of the others."""
        spec.max_bal = Map({acceptor.id: acceptor.promised for acceptor in self.acceptors})
        spec.votes = Map({acceptor.id: self.abstract_votes(acceptor) for acceptor in self.acceptors})

    def abstract_votes(self, acceptor: Acceptor) -> frozenset[Vote]:
        """Return the votes that an acceptor has cast."""
        return frozenset(Vote(vote.ballot, vote.value) for vote in acceptor.cast)  # type: ignore[arg-type]  # the mapping replaces Value
