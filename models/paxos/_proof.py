"""Lemmas for agreement in single-decree Paxos, for any ballots, values, crashes and number of acceptors."""

from __future__ import annotations

from ...invariants import agreement
from ..language import Ref, follows_from, ghost, history, lemma, proof_of, uses
from .paxos import Accept, Accepted, Acceptor, Paxos, Phase, Promise, Vote


@proof_of("agreement")
class AgreementProof(Paxos):
    """Paxos with the lemmas for agreement."""

    offered: frozenset[Vote] = ghost(frozenset())
    """The ballot and value of every phase 2 so far."""

    @history
    def record_offers(self, before: Paxos) -> None:
        """Record the proposal of a proposer that has entered phase 2."""
        for old, new in zip(before.proposers, self.proposers, strict=True):
            if old.phase != new.phase and new.phase is Phase.ACCEPT and new.value is not None:
                self.offered |= {Vote(new.ballot, new.value)}

    @lemma
    def accepts_were_offered(self) -> bool:
        """Every Accept carries a recorded proposal."""
        return all(Vote(m.message.ballot, m.message.value) in self.offered for m in self.under_way(Accept))

    @lemma
    def votes_were_offered(self) -> bool:
        """Every vote is for a recorded proposal."""
        return all(vote in self.offered for a in self.acceptors for vote in a.cast)

    @lemma
    def last_vote_is_highest(self) -> bool:
        """An acceptor's stored vote is the highest that it has cast, and is not above its promise."""
        return all(
            (a.vote is None or a.vote in a.cast)
            and a.last_vote() <= a.promised
            and all(vote.ballot <= a.last_vote() for vote in a.cast)
            for a in self.acceptors
        )

    @lemma
    def offers_come_from_the_owner(self) -> bool:
        """The owner of a proposal's ballot has finished phase 1 of that ballot."""
        return all(
            vote.ballot < p.ballot or (vote.ballot == p.ballot and p.phase is not Phase.PREPARE)
            for vote in self.offered
            for p in self.proposers
            if p.owns(vote.ballot)
        )

    @lemma
    def one_offer_per_ballot(self) -> bool:
        """A ballot has at most one proposed value."""
        return all(one == other for one in self.offered for other in self.offered if one.ballot == other.ballot)

    @lemma
    def promises_report_the_last_vote(self) -> bool:
        """A Promise binds its sender, and reports the sender's highest vote below the promised ballot."""
        return all(
            m.message.ballot <= a.promised
            and (m.message.vote is None or (m.message.vote in a.cast and m.message.vote.ballot < m.message.ballot))
            and all(
                m.message.vote is not None and vote.ballot <= m.message.vote.ballot
                for vote in a.cast
                if vote.ballot < m.message.ballot
            )
            for m in self.under_way(Promise)
            for a in self.acceptors
            if a.id == m.sender
        )

    @lemma
    def adopted_values_were_offered(self) -> bool:
        """A proposer in phase 1 owns its ballot, and a value that it has adopted was proposed in ballot `newest`."""
        return all(
            p.owns(p.ballot)
            and p.newest < p.ballot
            and p.value is not None
            and (p.newest == -1 or Vote(p.newest, p.value) in self.offered)
            for p in self.proposers
            if p.phase is Phase.PREPARE
        )

    @lemma
    def counted_promises_hold(self) -> bool:
        """An acceptor whose promise was counted has no vote between `newest` and the proposer's ballot."""
        return all(
            a.promised >= p.ballot and not any(p.newest < vote.ballot < p.ballot for vote in a.cast)
            for p in self.proposers
            for a in self.acceptors
            if p.phase is Phase.PREPARE and a.id in p.promises
        )

    @lemma
    def offers_had_a_quorum(self) -> bool:
        """A quorum has promised the ballot of every proposal, or a higher one."""
        return all(
            self.is_phase_1_quorum(frozenset(a.id for a in self.acceptors if a.promised >= offer.ballot))
            for offer in self.offered
        )

    @lemma
    @uses(
        "votes_were_offered",
        "offers_come_from_the_owner",
        "one_offer_per_ballot",
        "promises_report_the_last_vote",
        "adopted_values_were_offered",
        "counted_promises_hold",
        "offers_had_a_quorum",
    )
    def overruled_offers_are_blocked(self) -> bool:
        """If a higher ballot proposes another value, a quorum has not voted for a proposal and never will."""
        return all(
            self.is_phase_1_quorum(
                frozenset(a.id for a in self.acceptors if a.promised > lower.ballot and lower not in a.cast)
            )
            for lower in self.offered
            for higher in self.offered
            if lower.ballot < higher.ballot and lower.value != higher.value
        )

    @lemma
    def learners_hear_real_votes(self) -> bool:
        """Every vote that is sent to a learner, or counted by one, was cast."""
        return all(
            Vote(m.message.ballot, m.message.value) in self.acceptors[m.sender].cast for m in self.under_way(Accepted)
        ) and all(
            Vote(heard.ballot, heard.value) in self.acceptors[heard.acceptor].cast
            for learner in self.learners
            for heard in learner.heard
        )

    @lemma
    @follows_from("votes_were_offered", "one_offer_per_ballot", "overruled_offers_are_blocked")
    def chosen_values_agree(self) -> bool:
        """At most one value is chosen."""
        return agreement(self)

    def is_phase_1_quorum(self, acceptors: frozenset[Ref[Acceptor]]) -> bool:
        """Return whether the promises of these acceptors suffice for some proposer."""
        return any(proposer.is_quorum(acceptors) for proposer in self.proposers)
