"""A proof names the properties that it leaves out, and searches the invariants among them."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker import ProofOutcome, prove
from quorate.checker.core import Stop, StopReason
from quorate.checker.core.runs import Log, Outcome, Run
from quorate.checker.reporting.proof_json import as_data
from quorate.checker.reporting.proof_text import ProofReport, report
from quorate.checker.strategies.auto_bounds.driver import AutomaticCheck
from quorate.models.language import (
    Protocol,
    Range,
    action,
    default_proof,
    eventually,
    invariant,
    recovery_goal,
    shared,
    step_invariant,
)


@default_proof("natural", unbounded=["top"])
class Counter(Protocol):
    top: int = 1
    count: Annotated[int, Range(0, "top")] = shared(0)

    @action
    def tick(self) -> None:
        self.count += 1

    @invariant
    def natural(self) -> bool:
        return self.count >= 0

    @invariant
    def low(self) -> bool:
        return self.count != -2

    @step_invariant
    def grows(self, after: Counter) -> bool:
        return after.count >= self.count

    @recovery_goal()
    def starts(self) -> bool:
        return self.count > 0

    @eventually
    def moves(self) -> bool:
        return self.count > 0


class Adds(Counter):
    @invariant
    def extra(self) -> bool:
        return self.count != 3


class AddsStep(Counter):
    @step_invariant
    def extra(self, after: Counter) -> bool:
        return after.count != 3


def extra(model: Counter) -> bool:
    return model.count != 3


class Lists(Counter):
    invariants = (extra,)


class Overrides(Counter):
    @invariant
    def low(self) -> bool:
        return self.count != 3


class Inherits(Adds):
    pass


class AddsTrue(Counter):
    @invariant
    def extra(self) -> bool:
        return self.count != -1


def test_report_names_every_property_that_is_left_out():
    found = prove(Counter(), jobs=1)
    assert found
    kinds = {"low": "invariant", "grows": "step invariant", "starts": "recovery goal", "moves": "temporal property"}
    expected = [{"name": name, "kind": kind, "searched": "invariant" in kind} for name, kind in kinds.items()]
    assert as_data(ProofReport(found))["left_out"] == expected
    (row,) = (line for line in report(ProofReport(found)).splitlines() if line.startswith("left out"))
    assert all(name in row for name in kinds)


@pytest.mark.parametrize("model", [Adds, AddsStep, Lists, Overrides, Inherits])
def test_false_invariant_of_a_subclass_is_violated(model):
    found = prove(model(), jobs=1)
    assert (found.outcome, found.violation.length, found.warnings) == (ProofOutcome.VIOLATED, 3, ())


def test_invariant_of_a_subclass_is_searched_within_the_users_bounds_unless_others_are_named():
    assert prove(Adds(top=3), jobs=1).violation.name == "extra"
    assert prove(Adds(top=3), unbounded=["top"], jobs=1).violation.takes == {"top": 3}
    assert prove(Adds(top=2), jobs=1)
    assert prove(Adds(), ["natural"], jobs=1)
    found = prove(AddsTrue(), jobs=1)
    assert found
    assert [each.name for each in found.left_out if each.searched] == ["low", "extra", "grows"]
    assert [warning.name for warning in found.warnings] == ["unproved-property:extra"]


@default_proof("natural", unbounded=["top"])
class OwnProof(Counter):
    @invariant
    def low(self) -> bool:
        return self.count < 2


@default_proof("natural", unbounded=["top"])
class FailsLate(Counter):
    @invariant
    def low(self) -> bool:
        return self.count < 20


@pytest.mark.parametrize(("model", "length"), [(OwnProof, 2), (FailsLate, 20)])
def test_false_invariant_beside_the_models_own_default_proof_is_violated(model, length):
    violation = prove(model(), jobs=1).violation
    assert (violation.name, violation.length) == ("low", length)


@pytest.mark.parametrize(
    ("reason", "outcome", "warnings"),
    [
        (StopReason.TIME, ProofOutcome.NOT_PROVED, []),
        (StopReason.STATES, ProofOutcome.PROVED, ["unfinished-search:invariants"]),
    ],
)
def test_unfinished_search_of_the_other_invariants_is_reported(reason, outcome, warnings, monkeypatch):
    stop = Stop("the limit was reached", reason)
    monkeypatch.setattr(AutomaticCheck, "run", lambda *_: Log([Outcome(Run({}, "all"), stop=stop)], stop))
    found = prove(Counter(), jobs=1)
    assert (found.outcome, [warning.name for warning in found.warnings]) == (outcome, warnings)
    assert "low, grows did not finish" in report(ProofReport(found))
