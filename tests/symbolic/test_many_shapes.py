"""A key with very many shapes ends its encoding with an error or at the limit on work, and never in a long silence."""

from dataclasses import dataclass
from typing import Annotated

import pytest

from quorate.checker import prove
from quorate.checker.engines.symbolic.deadline import LimitReached, Work, limited
from quorate.checker.engines.symbolic.formulas import skeletons
from quorate.checker.engines.symbolic.formulas.fresh import VariableFactory
from quorate.checker.engines.symbolic.prove import ProofOptions, Prover
from quorate.checker.frontend import compile_model
from quorate.models.language import ModelError, Protocol, Range, Symbol, action, invariant, shared

Round = Annotated[int, Range(0, "rounds")]


class Node(Symbol, size=2):
    pass


@dataclass(frozen=True)
class Report:
    round: Round
    voters: frozenset[Node]
    learners: frozenset[Node]


class Reports(Protocol):
    rounds: int = 1
    seen: dict[Report, bool] = shared({})

    @action
    def report(self, number: Round) -> None:
        self.seen[Report(number, frozenset(), frozenset())] = True

    @invariant
    def has_no_voters(self) -> bool:
        return all(len(report.voters) == 0 for report in self.seen)


@pytest.mark.slow
def test_a_few_shapes_are_encoded():
    assert prove(Reports(), unbounded=["rounds"], infer=False)


def test_too_many_shapes_are_an_error(monkeypatch):
    monkeypatch.setattr(skeletons, "MAX_DOMAIN_SIZE", 15)
    with pytest.raises(ModelError, match="the type Report has more than") as raised:
        prove(Reports(), unbounded=["rounds"], infer=False)
    assert raised.value.code == "too-many-values"


def test_looking_up_a_key_ends_at_the_limit():
    context = Prover(Reports(), compile_model(Reports), ProofOptions(("rounds",))).context()
    (field,) = context.program.shared
    variables = VariableFactory(context)
    table = variables.value(field.type, "seen")
    key = variables.value(field.type.key, "report")
    assert table.at(key) is not None
    with limited(Work(0.0)), pytest.raises(LimitReached):
        table.at(key)
    with limited(Work(0.0)), pytest.raises(LimitReached):
        list(skeletons.skeletons(context, field.type.key))
