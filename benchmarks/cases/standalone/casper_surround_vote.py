"""Casper FFG without its second slashing condition: a validator may cast a vote that surrounds an earlier one.

The checkpoints above genesis lie on branches that never meet (Buterin and Griffith, "Casper the Friendly Finality
Gadget", 2017).
"""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Byzantine,
    Cluster,
    MessageSet,
    Process,
    Protocol,
    Range,
    Symbol,
    action,
    cluster,
    derived,
    durable,
    heard,
    invariant,
    is_faulty,
    message,
    record,
    require,
)

Height = Annotated[int, Range(0, "heights")]


class Branch(Symbol, size="branches"):
    pass


@record
class Checkpoint:
    height: Height
    branch: Branch


@message(signed=True)
class Vote:
    source: Height
    target: Checkpoint


class Validator(Process):
    last_source: Height = durable(0)
    last_target: Height = durable(0)
    justified: frozenset[Checkpoint] = durable(frozenset())
    finalized: Checkpoint | None = durable(None)

    def is_justified(self, height: Height, branch: Branch) -> bool:
        return height == 0 or Checkpoint(height, branch) in self.justified

    def may_vote_from(self, source: Height) -> bool:
        return True

    @action
    def vote(self, source: Height, target: Checkpoint) -> None:
        require(max(source, self.last_target) < target.height and self.is_justified(source, target.branch))
        require(self.may_vote_from(source))
        self.last_source, self.last_target = source, target.height
        self.broadcast(Vote(source, target), to=Validator)

    @action
    def justify(self, source: Height, target: Checkpoint) -> None:
        require(source < target.height and self.is_justified(source, target.branch))
        require(3 * len(heard(self, Vote(source, target))) > 2 * len(self.members(Validator)))
        self.justified |= {target}
        if source > 0 and target.height == source + 1 and self.finalized is None:
            self.finalized = Checkpoint(source, target.branch)


class Casper(Protocol):
    validators: Cluster[Validator] = cluster(4)
    f: int = derived("(validators - 1) // 3")
    heights: int = 2
    branches: int = 2
    network = MessageSet()
    faults = (Byzantine(at_most="f", of=Validator),)

    @invariant
    def one_branch_is_final(self) -> bool:
        """Correct validators finalize checkpoints of one branch."""
        checkpoints = [validator.finalized for validator in self.validators if not is_faulty(validator)]
        return len({checkpoint.branch for checkpoint in checkpoints if checkpoint is not None}) <= 1
