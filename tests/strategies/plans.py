"""Helpers that run a plan on prepared outcomes, or change what its workers do."""

import math
from dataclasses import replace
from types import SimpleNamespace

from quorate.checker.core import Options, Stop, StopReason
from quorate.checker.core.runs import Outcome, Walks
from quorate.checker.frontend import compile_model
from quorate.checker.strategies.auto_bounds import driver, higher_bounds, required
from quorate.checker.strategies.auto_bounds.budget import within
from quorate.checker.strategies.auto_bounds.lean import LeanRuns
from quorate.checker.strategies.auto_bounds.long_walks import LongWalks
from quorate.checker.strategies.bounds.facts import Bounds
from quorate.checker.strategies.perform import perform
from quorate.checker.strategies.query import SearchQuery
from quorate.checker.strategies.scheduler import Scheduler
from quorate.checker.strategies.schedules import Work

from ..budgets import nothing

NO_MEMORY = Stop("memory ran out", StopReason.MEMORY)


def query_of(protocol, any_messages=True):
    return SearchQuery(compile_model(protocol), protocol, None, (), True, Options(), any_messages=any_messages)


def bounds_of(protocol):
    return Bounds.of(compile_model(protocol), protocol)


def plan(protocol):
    """Return the required runs."""
    return required.plan_required(query_of(protocol), bounds_of(protocol), 0)


def ended(run, generated=1, *, exhaustive=True, cut=()):
    """Return the outcome of a run that found nothing."""
    reason = StopReason.COMPLETED if exhaustive else StopReason.STATES
    facts = {"parameters": run.parameters, "cut": dict.fromkeys(cut, 1), "any_messages": False, "stop_reason": reason}
    facts |= {"distinct_states": sum(run.parameters.values()), "network_level": "declared", "consumed": ()}
    return Outcome(
        run, SimpleNamespace(exhaustive=exhaustive, generated_states=generated, violations=(), doubts=(), **facts)
    )


def runs_of(series, answer):
    """Return the runs that a plan asks for, if `answer` gives their outcomes."""
    log = Scheduler(0).finish(Work(within(math.inf, series), lambda run, end: [answer(run)]))
    return [each.run for each in log.outcomes]


def intercept(monkeypatch, change):
    """Let `change(run, do)` give the outcome of each run of automatic bounds. `do` takes another run or end."""

    def intercepted(query, run, end):
        return change(run, lambda run=run, end=end: perform(query, run, end))

    monkeypatch.setattr(driver, "perform", intercepted)


def at_most_walks(monkeypatch, most):
    """Limit the number of walks in each run of automatic bounds."""
    intercept(
        monkeypatch, lambda run, do: do(replace(run, count=min(run.count, most)) if isinstance(run, Walks) else run)
    )


def perform_only(monkeypatch, keep):
    """Skip the runs that `keep` rejects, except the initial search. The other runs keep their seeds."""
    perform = driver.AutomaticCheck.perform

    def perform_or_skip(check, run, end):
        if keep(run) or run.purpose == "initial bounds":
            return perform(check, run, end)
        return iter([Outcome(run, share=0.0, is_skipped=True)])

    monkeypatch.setattr(driver.AutomaticCheck, "perform", perform_or_skip)


def keep_only(monkeypatch, keep, *, walks_far=False):
    """Restrict automatic bounds to the initial search and the required runs that `keep` accepts."""

    def kept(*given):
        walks, change, series, together, combinations, nearest = required.plan_required(*given)

        def only(runs):
            return list(filter(keep, runs))

        walks = [run for run in walks if (walks_far if run.focus else keep(run))]
        return required.Required(
            walks, only(change), list(map(only, series)), only(together), list(map(only, combinations)), only(nearest)
        )

    monkeypatch.setattr(driver, "plan_required", kept)
    monkeypatch.setattr(driver, "raise_bounds", nothing)
    monkeypatch.setattr(higher_bounds, "search_by_cost", nothing)
    if not walks_far:
        monkeypatch.setattr(LongWalks, "plan_exploration", lambda *_: [])
        monkeypatch.setattr(LongWalks, "pursue", nothing)
        monkeypatch.setattr(LeanRuns, "_go_deep", nothing)
        monkeypatch.setattr(LeanRuns, "is_needed", lambda *_: False)
