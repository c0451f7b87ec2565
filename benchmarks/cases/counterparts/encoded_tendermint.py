"""The bundled Tendermint as a global specification, with quorum receive and Byzantine validators encoded by hand.

A guard counts the faulty validators and the correct ones that have voted. The states correspond one to one with
those of the bundled model.
"""

from __future__ import annotations

from typing import Annotated

from quorate.models.byzantine.tendermint import LastRound, Round, Step, Value
from quorate.models.language import (
    Map,
    Protocol,
    Range,
    action,
    derived,
    every,
    initial,
    invariant,
    record,
    require,
    shared,
)

Index = Annotated[int, Range(0, "validators - 1")]


@record
class Proposed:
    """The proposal of a round's correct proposer."""

    round: Round
    value: Value
    valid_round: LastRound


@record
class Cast:
    """A prevote or precommit, without its sender."""

    round: Round
    value: Value | None


Votes = Map[Index, frozenset[Cast]]


class EncodedTendermint(Protocol):
    """Tendermint without processes, messages or faults."""

    validators: int = 4
    f: int = derived("(validators - 1) // 3")
    rounds: int = 2
    values: int = 2

    faulty: frozenset[Index] = shared(frozenset())
    round: Map[Index, Round] = shared(every(0))
    step: Map[Index, Step] = shared(every(Step.PROPOSE))
    locked_value: Map[Index, Value | None] = shared(every(None))
    locked_round: Map[Index, LastRound] = shared(every(-1))
    valid_value: Map[Index, Value | None] = shared(every(None))
    valid_round: Map[Index, LastRound] = shared(every(-1))
    decision: Map[Index, Value | None] = shared(every(None))
    proposals: frozenset[Proposed] = shared(frozenset())
    prevotes: Votes = shared(every(frozenset()))
    precommits: Votes = shared(every(frozenset()))

    @initial
    def corrupt(self, faulty: frozenset[Index]) -> None:
        """Choose the Byzantine validators."""
        require(len(faulty) <= self.f)
        self.faulty = faulty

    def is_at(self, i: Index, step: Step) -> bool:
        """Return whether a validator is correct and in the step."""
        return i not in self.faulty and self.step[i] is step

    def is_active(self, i: Index) -> bool:
        """Return whether a validator is correct and undecided."""
        return i not in self.faulty and self.step[i] is not Step.DECIDED

    def proposer(self, i: Index) -> int:
        """Return the proposer of a validator's round."""
        return self.round[i] % self.validators

    def has_quorum(self, votes: Votes, round: Round, value: Value) -> bool:
        """Return whether more than two thirds may have cast the vote."""
        voters = sum(i in self.faulty or Cast(round, value) in votes[i] for i in self.domain(Index))
        return 3 * voters > 2 * self.validators

    def has_voted(self, votes: Votes, i: Index, round: Round) -> bool:
        """Return whether a validator may have cast any vote in the round."""
        return i in self.faulty or any(cast.round == round for cast in votes[i])

    def has_any_quorum(self, votes: Votes, round: Round) -> bool:
        """Return whether more than two thirds may have voted in the round."""
        return 3 * sum(self.has_voted(votes, i, round) for i in self.domain(Index)) > 2 * self.validators

    def prevote(self, i: Index, value: Value | None) -> None:
        """Cast a prevote."""
        self.prevotes[i] |= {Cast(self.round[i], value)}
        self.step[i] = Step.PREVOTE

    def precommit(self, i: Index, value: Value | None) -> None:
        """Cast a precommit."""
        self.precommits[i] |= {Cast(self.round[i], value)}
        self.step[i] = Step.PRECOMMIT

    def answer(self, i: Index, value: Value, valid_round: LastRound) -> None:
        """Prevote on a proposal."""
        is_free = self.locked_round[i] <= valid_round or self.locked_value[i] == value
        self.prevote(i, value if is_free else None)

    @action
    def propose(self, i: Index, fresh: Value) -> None:
        """Lines 14-19."""
        require(self.is_at(i, Step.PROPOSE) and self.proposer(i) == i)
        value = self.valid_value[i] or fresh
        self.proposals |= {Proposed(self.round[i], value, self.valid_round[i])}
        self.answer(i, value, self.valid_round[i])

    @action
    def on_proposal(self, i: Index, value: Value, valid_round: LastRound) -> None:
        """Lines 22-33."""
        require(self.is_at(i, Step.PROPOSE) and valid_round < self.round[i])
        require(self.proposer(i) in self.faulty or Proposed(self.round[i], value, valid_round) in self.proposals)
        require(valid_round == -1 or self.has_quorum(self.prevotes, valid_round, value))
        self.answer(i, value, valid_round)

    @action
    def upon_prevotes(self, i: Index, value: Value) -> None:
        """Lines 36-43."""
        is_late = self.is_at(i, Step.PRECOMMIT) and self.valid_round[i] < self.round[i]
        require((self.is_at(i, Step.PREVOTE) or is_late) and self.has_quorum(self.prevotes, self.round[i], value))
        if not is_late:
            self.locked_value[i], self.locked_round[i] = value, self.round[i]
            self.precommit(i, value)
        self.valid_value[i], self.valid_round[i] = value, self.round[i]

    @action
    def upon_precommits(self, i: Index, round: Round, value: Value) -> None:
        """Lines 49-54."""
        require(self.is_active(i) and self.has_quorum(self.precommits, round, value))
        self.decision[i], self.step[i] = value, Step.DECIDED

    @action
    def skip_to(self, i: Index, round: Round) -> None:
        """Lines 55-56."""
        require(self.is_active(i) and round > self.round[i])
        voters = sum(
            self.has_voted(self.prevotes, j, round) or self.has_voted(self.precommits, j, round)
            for j in self.domain(Index)
        )
        require(3 * voters >= self.validators)
        self.round[i], self.step[i] = round, Step.PROPOSE

    @action
    def timeout_propose(self, i: Index) -> None:
        """Lines 57-60."""
        require(self.is_at(i, Step.PROPOSE) and self.proposer(i) != i)
        self.prevote(i, None)

    @action
    def timeout_prevote(self, i: Index) -> None:
        """Lines 61-64."""
        require(self.is_at(i, Step.PREVOTE) and self.has_any_quorum(self.prevotes, self.round[i]))
        self.precommit(i, None)

    @action
    def timeout_precommit(self, i: Index) -> None:
        """Lines 65-67."""
        require(self.is_active(i) and self.has_any_quorum(self.precommits, self.round[i]))
        self.round[i], self.step[i] = self.round[i] + 1, Step.PROPOSE

    @invariant
    def agreement(self) -> bool:
        """No two correct validators decide different values."""
        return len({value for value in self.decision.values() if value is not None}) <= 1
