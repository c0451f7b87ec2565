"""A model that needs every phase of a check, and searches that return prepared outcomes in place of running."""

from __future__ import annotations

from dataclasses import replace
from functools import cache
from types import SimpleNamespace

from quorate.checker.core import Coverage, SearchResult, StopReason, Verdict, Violation
from quorate.checker.core.results.recovery import RecoveryResult
from quorate.checker.core.results.temporal import TemporalCoverage
from quorate.checker.frontend.caching import translations
from quorate.checker.pipeline import execute, reviews
from quorate.checker.pipeline.checks import automatic, goal_check, safety_check, temporal
from quorate.checker.pipeline.planning import plan
from quorate.checker.pipeline.results import building
from quorate.checker.reporting.formats import ReportCase
from quorate.checker.semantics import instance
from quorate.checker.strategies import problem
from quorate.checker.strategies.temporal import raising as temporal_bounds
from quorate.models.language import always_eventually, design_rule, invariant, recovery_goal

from ..budgets import nothing
from ..recovery import mirror

PHASES = ("safety", "deadlock", "remainder", "remainder-deadlock", "guarantees", "goal", "second-goal", "temporal")
STOPS = {"limit": StopReason.TIME, "interrupt": StopReason.INTERRUPTED, "lost": StopReason.WORKER_LOST}

_OWN_PROPERTY = {
    "deadlock": "deadlock",
    "remainder-deadlock": "deadlock",
    "goal": "catches_up",
    "second-goal": "is_written",
    "temporal": "settles",
}


class Staged(mirror.Mirroring):
    @invariant
    def known(self) -> bool:  # pragma: no cover
        return True

    @invariant
    def guarantee(self) -> bool:  # pragma: no cover
        return True

    @design_rule
    @invariant
    def rule(self) -> bool:  # pragma: no cover
        return True

    @recovery_goal()
    def is_written(self) -> bool:
        return True

    @always_eventually
    def settles(self) -> bool:
        return True


def violated_name(phase, outcome):
    """Return the property that an outcome violates, if any."""
    name = {"violated": "guarantee", "rule": "rule", "expected": "known"}.get(outcome)
    return name and _OWN_PROPERTY.get(phase, name)


class Stage:
    """The searches of a check. Each returns the outcome given for its phase, by default *holds*."""

    def __init__(self, monkeypatch):
        self.protocol, self.outcomes, self.ran = Staged(), {}, []
        # Reading the model again for each of several hundred checks would take a minute.
        for module, name in ((translations, "translation_of"), (instance, "Shape")):
            monkeypatch.setattr(module, name, cache(getattr(module, name)))
        monkeypatch.setattr(plan, "declared_retransmissions", lambda model: [])
        monkeypatch.setattr(problem, "model_caveats", lambda program: ())
        monkeypatch.setattr(temporal, "Bounds", SimpleNamespace(of=lambda *_, **__: None))
        monkeypatch.setattr(goal_check, "plan_schedule", lambda *_: None)
        monkeypatch.setattr(goal_check, "Ceiling", lambda *_: None)
        monkeypatch.setattr(goal_check, "recovery_bounds", lambda *_: ())
        monkeypatch.setattr(goal_check, "StuckSearch", self._recover)
        monkeypatch.setattr(automatic, "search_with_automatic_bounds", self._search)
        monkeypatch.setattr(temporal_bounds, "TemporalSearch", lambda *_: SimpleNamespace(run=self._check_temporal))
        monkeypatch.setattr(safety_check, "shrink_result", lambda result, *_: result)
        monkeypatch.setitem(reviews.REVIEWS, reviews.find_missing_progress, reviews.Occasion(0))
        for name in ("shrink_result", "describe_stuck"):
            monkeypatch.setattr(goal_check, name, lambda result, *_: result)
        monkeypatch.setattr(building, "diagnose", lambda *_: None)

    def check(self, request, outcomes):
        """Return the result of a check, and its outcome in `quorate ci`."""
        self.outcomes, self.ran = outcomes, []
        result = execute.run_check(self.protocol, request)
        return result, ReportCase("", "", result, 0.0, request.expected).outcome.label

    def _search(self, scheduler, compiled, query, *_, **__):
        if query.ignored:
            phase = "remainder-deadlock" if query.options.deadlock else "remainder"
        else:
            phase = "deadlock" if query.options.deadlock else "guarantees" if self.ran else "safety"
        names = [name for name in ("known", "guarantee", "rule") if name in (query.properties or [name])]
        coverage = Coverage({}, None, (), 1 + PHASES.index(phase), {}, {}, (), ())
        return replace(self._result(phase, names), coverage=coverage, design_rules=("rule",) * ("rule" in names))

    def _recover(self, runner):
        return SimpleNamespace(
            plan_after_safety=lambda log, safety: None,
            plan_until_deadline=lambda log: None,
            schedule=nothing,
            result=lambda log, follows_violation: self._recovered(runner.goal),
            find_shorter=lambda _: None,
        )

    def _recovered(self, goal):
        result = self._result("goal" if goal.name == "catches_up" else "second-goal", [goal.name])
        return replace(result, recovery=(RecoveryResult(goal.name, {}),), warnings=result.warnings if result else ())

    def _check_temporal(self, overtime):
        result = self._result("temporal", ["settles"])
        undecided = {"settles": result.reason} if result.verdict is Verdict.INCONCLUSIVE else {}
        return replace(result, temporal=TemporalCoverage(("settles",), (), {}, 1, undecided, not undecided))

    def _result(self, phase, names):
        """Return a result whose reason, warning and number of states identify the phase."""
        self.ran.append(phase)
        outcome = self.outcomes.get(phase, "holds")
        name = violated_name(phase, outcome)
        verdict = Verdict.VIOLATED if name else Verdict.INCONCLUSIVE if outcome in STOPS else Verdict.HOLDS
        verdicts = dict.fromkeys(names, Verdict.HOLDS if verdict is Verdict.HOLDS else Verdict.INCONCLUSIVE)
        return SearchResult(
            *("Staged", self.protocol.parameters, "reference", verdict, phase, PHASES.index(phase), 0, 0, {}, 1.0),
            properties=verdicts | ({name: verdict} if name else {}),
            violations=(Violation(name, "invariant", None),) if name else (),
            actions={},
            warnings=(phase,),
            interrupted=outcome in ("interrupt", "holds-so-far"),
            exhaustive=verdict is Verdict.HOLDS,
            stop_reason=STOPS.get(outcome, StopReason.VIOLATION if name else StopReason.COMPLETED),
        )
