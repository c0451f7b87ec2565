"""Every kind of property is tried at the initial bounds before the safety search raises them."""

import signal

import pytest

from quorate.checker.core.runs import Search
from quorate.checker.frontend import compile as front_end
from quorate.checker.pipeline import execute
from quorate.checker.pipeline.checks import goal_check
from quorate.checker.pipeline.planning.phases import PhaseResult
from quorate.checker.pipeline.planning.plan import plan_searches
from quorate.checker.pipeline.requests.request import CheckRequest
from quorate.checker.strategies import scheduler
from quorate.models.language import Cluster, always_eventually, cluster, invariant, require

from ..budgets import AMPLE
from ..recovery import mirror
from ..strategies.plans import intercept, keep_only
from ..tiers import thin


class Single(mirror.Writer):
    def write(self) -> None:
        require(self.version == 0)
        super().write()


class Stops(mirror.Mirroring):
    writers: Cluster[Single] = cluster(1)


class Unfair(mirror.Mirroring):
    @always_eventually
    def is_written(self) -> bool:
        return all(writer.version > 0 for writer in self.writers)


class AlsoUnsafe(mirror.Lossy):
    @invariant
    def is_unwritten(self) -> bool:
        return all(writer.version == 0 for writer in self.writers)


class UnsafeHigher(Unfair):
    @invariant
    def is_low(self) -> bool:
        return all(writer.version < 2 for writer in self.writers)


@pytest.fixture
def endless_higher_bounds(monkeypatch):
    intercept(monkeypatch, lambda run, do: do() if getattr(run, "is_initial", False) else signal.pause())


@thin(sample=3)
@pytest.mark.parametrize("seconds", [None, AMPLE])
@pytest.mark.parametrize(
    ("model", "options", "name"),
    [
        (mirror.Lossy, {}, "catches_up"),
        (Unfair, {}, "is_written"),
        (Stops, {"deadlock": True}, "deadlock"),
        (AlsoUnsafe, {}, "is_unwritten"),
    ],
)
def test_a_shallow_failure_does_not_wait_for_higher_bounds(endless_higher_bounds, model, options, name, seconds):
    result = execute.run_check(model(), CheckRequest(seconds=seconds, threads=2, **options))
    assert (result.verdict, result.violation.name) == ("violated", name)
    assert result.properties.get("never_ahead") != "holds"


@pytest.mark.parametrize("options", [{"keep_going": True}, {"expected": "is_written"}])
def test_a_failure_that_does_not_end_the_check_hides_no_deeper_one(monkeypatch, options):
    keep_only(monkeypatch, lambda run: isinstance(run, Search))
    result = execute.run_check(UnsafeHigher(), CheckRequest(no_recovery=True, **options))
    assert "is_low" in [each.name for each in result.violations]


@pytest.mark.parametrize("seconds", [None, AMPLE])
def test_an_early_failure_that_its_phase_does_not_repeat_is_no_pass(endless_higher_bounds, monkeypatch, seconds):
    holds = execute.run_check(mirror.Mirroring(), CheckRequest(exactly=True, recovery=True, engine="reference"))
    assert holds.verdict == "holds"
    finished = PhaseResult(None, holds, plan_searches(mirror.Mirroring(), CheckRequest()))
    monkeypatch.setattr(goal_check.GoalCheck, "finish", lambda self, follows_violation, safety: finished)
    assert execute.run_check(mirror.Lossy(), CheckRequest(seconds=seconds)).verdict == "inconclusive"


def test_the_phases_share_one_translation_of_a_model_that_cannot_be_cached(monkeypatch):
    translated, translate = [], front_end.translate
    monkeypatch.setattr(front_end, "translate", lambda cls: translated.append(cls) or translate(cls))
    execute.run_check(Unfair(), CheckRequest(exactly=True, recovery=True, engine="reference"))
    assert translated.count(Unfair) == 1


@pytest.mark.usefixtures("with_recovery")
def test_a_stall_does_not_wait_for_an_endless_search_of_the_declared_bounds(monkeypatch):
    monkeypatch.setattr(scheduler, "INITIAL_WAIT_SECONDS", 0.0)
    monkeypatch.setattr(scheduler, "STALLED_AFTER_RUNS", 1)
    intercept(monkeypatch, lambda run, do: signal.pause() if getattr(run, "is_initial", False) else do())
    assert execute.run_check(mirror.Lossy(), CheckRequest()).violation.name == "catches_up"
