"""Tendermint at one height (Buchman, Kwon and Milosevic, "The latest gossip on BFT consensus", 2018).

Each step is an `upon` rule or a timeout of Algorithm 1, whose lines the docstrings give. Fewer than a third of the
validators are Byzantine. Every value is valid.
"""

from __future__ import annotations

from collections.abc import Iterator
from enum import IntEnum
from typing import Annotated

from ..language import (
    Byzantine,
    Cluster,
    Faults,
    MessageSet,
    Network,
    Process,
    Protocol,
    Range,
    Ref,
    Symbol,
    action,
    cluster,
    default_proof,
    derived,
    durable,
    explanation,
    heard,
    invariant,
    is_faulty,
    message,
    rank,
    receive,
    recovery_goal,
    require,
    search_bound,
    timer,
    vacuous_unless,
)

Round = Annotated[int, Range(0, "rounds - 1")]
"""A round, starting at 0."""

LastRound = Annotated[int, Range(-1, "rounds - 1")]
"""A round, or -1 for none."""


class Value(Symbol, size="values"):
    """A block."""


class Step(IntEnum):
    """A validator's progress in its round."""

    PROPOSE, PREVOTE, PRECOMMIT, DECIDED = range(4)


@message(signed=True)
class Proposal:
    """A round's value, and the earlier round in which a quorum prevoted for it."""

    round: Round
    value: Value
    valid_round: LastRound


@message(signed=True)
class Prevote:
    """The first vote of a round. None is the paper's nil."""

    round: Round
    value: Value | None


@message(signed=True)
class Precommit:
    """The second vote of a round."""

    round: Round
    value: Value | None


class Validator(Process):
    """A correct validator."""

    round: Round = durable(0)
    step: Step = durable(Step.PROPOSE)
    locked_value: Value | None = durable(None)
    locked_round: LastRound = durable(-1)
    valid_value: Value | None = durable(None)
    valid_round: LastRound = durable(-1)
    decision: Value | None = durable(None)

    def is_quorum(self, members: frozenset[Ref[Validator]]) -> bool:
        """Return whether the validators are more than two thirds: the paper's 2f + 1."""
        return 3 * len(members) > 2 * len(self.members(Validator))

    def includes_correct(self, members: frozenset[Ref[Validator]]) -> bool:
        """Return whether the validators are at least a third: the paper's f + 1."""
        return 3 * len(members) >= len(self.members(Validator))

    def is_proposer(self, validator: Ref[Validator]) -> bool:
        """Return whether a validator proposes in the current round. The role rotates."""
        return rank(validator) == self.round % len(self.members(Validator))

    @action
    def propose(self, fresh: Value) -> None:
        """Lines 14-19: propose the valid value, or else a fresh one, and prevote on that proposal."""
        require(self.step is Step.PROPOSE and self.is_proposer(self.id))
        proposal = Proposal(self.round, self.valid_value or fresh, self.valid_round)
        self.broadcast(proposal)
        self.prevote(proposal.value if self.lock_allows(proposal) else None)

    @receive
    def on_proposal(self, m: Proposal, sender: Ref[Validator]) -> None:
        """Lines 22-33: prevote for the proposal, or for nil if the lock forbids it."""
        require(self.step is Step.PROPOSE and m.round == self.round and self.is_proposer(sender))
        require(self.is_justified(m))
        self.prevote(m.value if self.lock_allows(m) else None)

    def is_justified(self, m: Proposal) -> bool:
        """Lines 22 and 28: return whether the value is fresh, or a quorum prevoted for it in the valid round."""
        if m.valid_round == -1:
            return True
        return m.valid_round < m.round and self.is_quorum(heard(self, Prevote(m.valid_round, m.value)))

    def lock_allows(self, m: Proposal) -> bool:
        """Lines 23 and 29: return whether the value is the locked one, or its valid round is as recent as the lock."""
        return self.locked_round <= m.valid_round or self.locked_value == m.value

    @action
    def upon_prevotes(self, value: Value) -> None:
        """Lines 36-43: with a quorum of prevotes, the value is valid. Lock it unless a precommit is already sent."""
        require(self.step is Step.PREVOTE or (self.step is Step.PRECOMMIT and self.valid_round < self.round))
        require(self.is_quorum(heard(self, Prevote(self.round, value))))
        if self.step is Step.PREVOTE:
            self.lock(value)
            self.precommit(value)
        self.valid_value, self.valid_round = value, self.round

    @action
    def upon_precommits(self, round: Round, value: Value) -> None:
        """Lines 49-54: decide a value that has a quorum of precommits in any round, and leave this height."""
        require(self.step is not Step.DECIDED and self.is_quorum(heard(self, Precommit(round, value))))
        self.decision, self.step = value, Step.DECIDED

    @action
    def skip_to(self, round: Round) -> None:
        """Lines 55-56: join a later round in which a correct validator has voted."""
        require(round > self.round and self.includes_correct(self.prevoters(round) | self.precommitters(round)))
        self.start_round(round)

    @action
    @timer
    def timeout_propose(self) -> None:
        """Lines 57-60: give up on the proposer."""
        require(self.step is Step.PROPOSE and not self.is_proposer(self.id))
        self.prevote(None)

    @action
    @timer
    def timeout_prevote(self) -> None:
        """Lines 34-35, 44-46 and 61-64: precommit nil after a quorum of any prevotes."""
        require(self.step is Step.PREVOTE and self.is_quorum(self.prevoters(self.round)))
        self.precommit(None)

    @action
    @timer
    def timeout_precommit(self) -> None:
        """Lines 47-48 and 65-67: start the next round after a quorum of any precommits."""
        require(self.is_quorum(self.precommitters(self.round)))
        self.start_round(self.round + 1)

    def start_round(self, round: Round) -> None:
        """Lines 11-13: enter a round."""
        require(self.step is not Step.DECIDED)
        self.round, self.step = round, Step.PROPOSE

    def lock(self, value: Value) -> None:
        """Lines 38-39: lock a value in the current round."""
        self.locked_value, self.locked_round = value, self.round

    def prevote(self, value: Value | None) -> None:
        """Cast the round's prevote."""
        self.broadcast(Prevote(self.round, value), to=Validator)
        self.step = Step.PREVOTE

    def precommit(self, value: Value | None) -> None:
        """Cast the round's precommit."""
        self.broadcast(Precommit(self.round, value), to=Validator)
        self.step = Step.PRECOMMIT

    def prevoters(self, round: Round) -> frozenset[Ref[Validator]]:
        """Return the validators that have prevoted in a round, for anything."""
        return heard(self, Prevote, where=lambda m: m.round == round)

    def precommitters(self, round: Round) -> frozenset[Ref[Validator]]:
        """Return the validators that have precommitted in a round, for anything."""
        return heard(self, Precommit, where=lambda m: m.round == round)


@default_proof("agreement", unbounded=("rounds", "values"))
class Tendermint(Protocol):
    """Tendermint with up to `f` Byzantine validators. Setting a higher `f` leaves the quorums as they are."""

    validators: Cluster[Validator] = cluster(4)
    f: int = derived("(validators - 1) // 3")
    rounds: int = search_bound(2)
    values: int = 2

    network: Network = MessageSet()
    faults: Faults = (Byzantine(at_most="f", of=Validator),)

    def decisions(self) -> frozenset[Value]:
        """Return the values that correct validators have decided."""
        return frozenset(v.decision for v in self.validators if not is_faulty(v) and v.decision is not None)

    def has_decision(self) -> bool:
        """Return whether a correct validator has decided."""
        return len(self.decisions()) > 0

    @invariant
    @vacuous_unless(has_decision, required=True)
    @explanation("correct validators have decided both {value} and {another}")
    def agreement(self) -> bool:
        """No two correct validators decide different values."""
        return all(value == another for value in self.decisions() for another in self.decisions())

    def gossip(self) -> Iterator[Prevote | Precommit]:
        """Yield the votes of which a correct validator may hold a quorum: for its round, valid value and decision."""
        for v in self.validators:
            if v.round > 0:
                yield Precommit(v.round - 1, None)
            if v.valid_value is not None:
                yield Prevote(v.valid_round, v.valid_value)
            if v.decision is not None:
                yield from (Precommit(round, v.decision) for round in self.domain(Round))

    @recovery_goal(reliable=True, forwarded=gossip, headroom=("rounds",))
    def decides(self) -> bool:
        """Once the Byzantine validators fall silent, every correct one decides."""
        return all(is_faulty(v) or v.decision is not None for v in self.validators)
