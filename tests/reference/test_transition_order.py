"""Transitions on which several of the step invariants, constraints and invariants raise."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker import ModelFailed, check, simulate
from quorate.models.language import Protocol, Range, action, constraint, invariant, shared, step_invariant


class BadConstraint(Protocol):
    at: Annotated[int, Range(0, 1)] = shared(0)

    @action
    def move(self) -> None:
        self.at = 1

    @constraint
    def near(self) -> bool:
        return (1,)[self.at] == 1


class BadInvariant(BadConstraint):
    @invariant
    def divides(self) -> bool:
        return 1 // (1 - self.at) == 1


class BadStepInvariant(BadConstraint):
    @step_invariant
    def divides(self, after: BadStepInvariant) -> bool:
        return 1 // (1 - after.at) == 1


@pytest.mark.parametrize("search", [check, simulate])
@pytest.mark.parametrize(
    ("model", "name", "raised"),
    [(BadInvariant, "near", "IndexError"), (BadStepInvariant, "divides", "ZeroDivisionError")],
)
def test_every_search_reports_and_explains_the_same_error(search, model, name, raised):
    with pytest.raises(ModelFailed) as caught:
        search(model(), engine="reference")
    trace = caught.value.found
    assert trace.violated == name
    assert raised in caught.value.what
    assert ("//" in trace.why[0].expression) == (name == "divides")
