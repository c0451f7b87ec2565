"""A chain with several owners, who drive the validators. A locked validator never validates another block.

Source: https://github.com/linera-io/linera-protocol/pull/891
"""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Bag,
    Cluster,
    Process,
    Protocol,
    Range,
    Ref,
    Symbol,
    action,
    cluster,
    durable,
    invariant,
    is_down,
    message,
    present,
    receive,
    record,
    recovery_goal,
    require,
    retransmission,
    timer,
    volatile,
)

Round = Annotated[int, Range(0, "rounds")]


class Block(Symbol, size="blocks"):
    """A candidate for the next height."""


@record
class Certificate:
    """A quorum has validated this block in this round."""

    round: Round
    block: Block


@message
class Proposal:
    round: Round
    block: Block
    justification: Certificate | None


@message
class ValidateVote:
    round: Round


@message
class Validated:
    certificate: Certificate


@message
class ConfirmVote:
    certificate: Certificate


@message
class Locked:
    """The answer to a proposal that a lock forbids."""

    certificate: Certificate


class Validator(Process):
    round: Round = durable(0)
    locked: Certificate | None = durable(None)

    @receive
    def on_proposal(self, m: Proposal, sender: Ref[Owner]) -> None:
        if m.round <= self.round:
            return
        if self.locked is not None and not self.allows(self.locked, m):
            self.send(sender, Locked(self.locked))
            return
        self.round = m.round
        self.send(sender, ValidateVote(m.round))

    def allows(self, locked: Certificate, m: Proposal) -> bool:
        return locked.block == m.block

    @receive
    def on_validated(self, m: Validated, sender: Ref[Owner]) -> None:
        if m.certificate.round >= self.round:
            self.round = m.certificate.round
            self.locked = m.certificate
            self.send(sender, ConfirmVote(m.certificate))


class Owner(Process):
    round: Round = durable(0)
    block: Block | None = durable(None)
    highest: Certificate | None = durable(None)
    validations: set[Ref[Validator]] = volatile(set())
    confirmations: set[Ref[Validator]] = volatile(set())
    decided: Block | None = durable(None)

    def is_enough(self, votes: set[Ref[Validator]]) -> bool:
        return 3 * len(votes) > 2 * len(self.members(Validator))

    @action
    @timer
    def propose(self, block: Block) -> None:
        require(self.decided is None)
        require(self.highest is None or self.highest.block == block)
        self.round += 1
        self.block = block
        self.validations = set()
        self.broadcast(Proposal(self.round, block, self.highest), to=Validator)

    @receive
    def on_validate_vote(self, m: ValidateVote, sender: Ref[Validator]) -> None:
        if m.round == self.round:
            self.validations.add(sender)
            if self.is_enough(self.validations):
                self.adopt(Certificate(self.round, present(self.block)))

    @receive
    def on_locked(self, m: Locked) -> None:
        self.adopt(m.certificate)

    def adopt(self, certificate: Certificate) -> None:
        if self.highest is None or certificate.round > self.highest.round:
            self.highest = certificate
            self.confirmations = set()
            self.send_certificate()

    @retransmission
    def send_certificate(self) -> None:
        self.broadcast(Validated(present(self.highest)), to=Validator)

    @receive
    def on_confirm_vote(self, m: ConfirmVote, sender: Ref[Validator]) -> None:
        if m.certificate == self.highest:
            self.confirmations.add(sender)
            if self.is_enough(self.confirmations):
                self.decided = m.certificate.block


class Chain(Protocol):
    validators: Cluster[Validator] = cluster(4)
    owners: Cluster[Owner] = cluster(2)
    rounds: int = 2
    blocks: int = 2
    network = Bag(copies=1)

    @invariant
    def agreement(self) -> bool:
        """At most one block is confirmed."""
        return len({owner.decided for owner in self.owners} - {None}) <= 1

    def has_owner(self) -> bool:
        return not all(is_down(owner) for owner in self.owners)

    @recovery_goal(when=has_owner, down=1)
    def confirms_a_block(self) -> bool:
        """With one process offline, some owner gets a block confirmed."""
        return any(owner.decided is not None for owner in self.owners)
