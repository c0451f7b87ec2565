"""Run the product's searches in this process, with lower limits."""

import math
import typing
from contextlib import contextmanager
from dataclasses import replace
from functools import cache, partial

import pytest

from quorate.checker.core.run_kinds import WalkEngine
from quorate.checker.core.runs import WALK_STEPS, Walks
from quorate.checker.pipeline import execute, reviews
from quorate.checker.pipeline.checks import goal_check, safety_check
from quorate.checker.pipeline.proving import goal as proof_goal
from quorate.checker.pipeline.proving import search as proof_search
from quorate.checker.pipeline.results import building
from quorate.checker.strategies import exhaustive, perform, problem
from quorate.checker.strategies.auto_bounds import driver
from quorate.checker.strategies.recovery import runs, schedule
from quorate.checker.strategies.vacuity import probes

from ...programs import compile_once

STATES, WALKS = 800, 4
"""The limits of one run. The plan and the decision are those of a user's check."""

GOAL_SECONDS = {"RECOVERY_RAISING_SECONDS": 0.8, "RECOVERY_WALKS_SECONDS": 0.0, "WALK_SECONDS": 0.12}
"""The nominal work for a goal above the declared bounds. Setting up a run counts as 0.1."""


def _perform_briefly(query, run, end):
    if isinstance(run, Walks):
        small = replace(run, count=math.ceil(WALKS * min(1, WALK_STEPS / run.steps)))
        if run.engine is WalkEngine.NATIVE:
            small = replace(small, engine=WalkEngine.EITHER)
    else:
        small = replace(run, limit=math.ceil(run.limit / 100))
        query = replace(query, options=replace(query.options, limits=replace(query.options.limits, states=STATES)))
    outcome = perform.perform(query, small, end)
    share = outcome.share * small.count / run.count if isinstance(run, Walks) else 1.0
    return replace(outcome, run=replace(run, parameters=outcome.run.parameters), share=share)


def _prefer_reference(run, engine, *arguments, **options):
    return run("reference" if engine == "auto" else engine, *arguments, **options)


def _remember_hints(get_type_hints):
    remembered = cache(get_type_hints)
    return lambda owner, *scopes, **options: (
        dict(remembered(owner, **options))
        if isinstance(owner, type) and not scopes
        else get_type_hints(owner, *scopes, **options)
    )


@contextmanager
def brief_goal_checks():
    """Check goals on the reference engine, with little work above the declared bounds."""
    plan_enumeration = goal_check.plan_enumeration

    def plan_on_reference(*arguments):
        plan = plan_enumeration(*arguments)
        return replace(plan, main=replace(plan.main, engine="reference"))

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(goal_check, "plan_enumeration", plan_on_reference)
        for name, seconds in GOAL_SECONDS.items():
            patch.setattr(schedule, name, seconds)
        patch.setattr(schedule, "spare_for_recovery", lambda spent: 0.0)
        patch.setattr(runs, "LEAST_STEPS", 0)
        yield


@contextmanager
def counted_work():
    """Make results independent of the machine, and avoid machine code unless a mode asks for it."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(execute, "count_workers", lambda options: 0)
        patch.setattr(proof_search, "count_workers", lambda options: 0)
        patch.setattr(driver, "perform", _perform_briefly)
        on_reference = partial(_prefer_reference, exhaustive.run_on_engine)
        for module in (exhaustive, perform, probes):
            patch.setattr(module, "run_on_engine", on_reference)
        # Shrinking changes no verdict. For a stuck state it would also change the bounds at which the oracle looks.
        for module in (safety_check, goal_check):
            patch.setattr(module, "shrink_result", lambda result, *_: result)
        patch.setattr(proof_search, "shrink_violation", lambda violation, *_: violation)
        patch.setattr(building, "diagnose", lambda *_: None)
        patch.setitem(reviews.REVIEWS, reviews.find_vacuous_properties, reviews.Occasion(0))  # it has a mode of its own
        # For a tiny model, reading its classes again in each mode would take most of the time.
        patch.setattr(typing, "get_type_hints", _remember_hints(typing.get_type_hints))
        for module in (problem, proof_goal):
            patch.setattr(module, "compile_model", compile_once)
        yield
