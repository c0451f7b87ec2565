"""The sizes between those of a Byzantine cluster are tried. A failure there counts only if `@fits` allows the size."""

import pytest

from quorate.checker import check_for
from quorate.checker.core.runs import Search, Walks
from quorate.checker.reporting.coverage_text import describe_walks
from quorate.models.language import (
    Byzantine,
    Cluster,
    MessageSet,
    Process,
    Protocol,
    action,
    cluster,
    derived,
    durable,
    fits,
    heard,
    invariant,
    is_faulty,
    message,
    parameter,
    require,
)

from ..tiers import thin
from .plans import keep_only, plan


@message
class Ballot:
    is_yes: bool


class Juror(Process):
    f: int = parameter("f")
    has_voted: bool = durable(False)
    verdict: bool | None = durable(None)

    def needed(self) -> int:
        return 2 * self.f + 1

    @action
    def vote(self, is_yes: bool) -> None:
        require(not self.has_voted)
        self.has_voted = True
        self.broadcast(Ballot(is_yes), to=Juror)

    @action
    def decide(self, is_yes: bool) -> None:
        require(self.verdict is None and len(heard(self, Ballot(is_yes))) >= self.needed())
        self.verdict = is_yes


class Jury(Protocol):
    jurors: Cluster[Juror] = cluster(4)
    f: int = derived("(jurors - 1) // 3")
    network = MessageSet()
    faults = (Byzantine(at_most="f", of=Juror),)

    @invariant
    def agreement(self) -> bool:
        return len({juror.verdict for juror in self.jurors if not is_faulty(juror)} - {None}) <= 1


class AnySize(Jury):
    @fits
    def is_resilient(self) -> bool:
        return len(self.jurors) > 3 * self.f


class ExactSizes(Jury):
    @fits
    def is_resilient(self) -> bool:
        return len(self.jurors) == 3 * self.f + 1


class CarefulJuror(Juror):
    def needed(self) -> int:
        return (len(self.members(Juror)) + self.f) // 2 + 1


class Careful(Jury):
    jurors: Cluster[CarefulJuror] = cluster(4)


def check_five(monkeypatch, model, kind=Search):
    keep_only(monkeypatch, lambda run: isinstance(run, kind) and run.parameters["jurors"] == 5)
    return check_for(model())


@thin("Search")
@pytest.mark.parametrize("kind", [Search, Walks], ids=lambda kind: kind.__name__)
def test_a_fork_with_five_is_an_open_run(kind, monkeypatch):
    result = check_five(monkeypatch, Jury, kind)
    [warning] = result.warnings
    assert (result.verdict, warning.code, warning.subject) == ("inconclusive", "skipped-bounds", "jurors:agreement")
    assert all(part in warning for part in ("jurors=5", "@fits"))
    steps = [moment.step for moment in result.unconfirmed.moments]
    assert {step.arguments for step in steps if step.name == "decide"} == {(True,), (False,)}


def test_it_is_a_violation_if_the_model_is_meant_for_five(monkeypatch):
    result = check_five(monkeypatch, AnySize)
    assert (result.verdict, result.parameters["jurors"]) == ("violated", 5)


def test_quorums_that_intersect_at_every_size_pass_without_a_warning(monkeypatch):
    result = check_five(monkeypatch, Careful)
    assert (result.verdict, result.warnings) == ("holds", ())
    assert any(run.parameters["jurors"] == 5 and run.outcome.startswith("all ") for run in result.coverage.runs)


@pytest.mark.parametrize(("model", "sizes"), [(Jury, {4, 5, 6, 7}), (AnySize, {4, 5, 6, 7}), (ExactSizes, {4, 7})])
def test_every_size_that_the_model_allows_is_walked(model, sizes):
    assert {run.parameters["jurors"] for run in plan(model()).walks} == sizes


def test_up_to_spans_no_size_that_did_not_run(monkeypatch):
    keep_only(monkeypatch, lambda run: isinstance(run, Walks) and run.parameters["jurors"] == 7)
    assert "up to jurors=4,7 " in describe_walks(check_for(ExactSizes()).coverage)
