"""Lamport's specification of Paxos refines voting, as the last theorem of `Paxos.tla` says."""

from __future__ import annotations

from typing import Any

from ..classic.voting import Vote, Voting
from ..language import Map, refines
from ..paxos.paxos_sets import Acceptor, PaxosSets, Value


class RefinedPaxosSets(PaxosSets):
    """Module Paxos, with the phase 2b messages as the votes."""

    @refines(Voting, Acceptor=Acceptor, Value=Value)
    def is_voting(self, spec: Any) -> None:
        """The acceptors promise and vote as if each could see the votes of the others."""
        spec.max_bal = self.max_bal
        spec.votes = Map({acceptor: self.abstract_votes(acceptor) for acceptor in self.domain(Acceptor)})

    def abstract_votes(self, acceptor: Acceptor) -> frozenset[Vote]:
        """Return the votes that an acceptor has sent."""
        return frozenset(Vote(sent.bal, sent.val) for sent in self.votes if sent.acc == acceptor)  # type: ignore[arg-type]  # the mapping replaces Value
