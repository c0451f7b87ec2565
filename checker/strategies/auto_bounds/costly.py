"""The walks of a model whose steps are costly, which gets few rows with enough steps, and a short try of the others.

A step of etcd's specification costs four times one of the bundled Raft, and each cluster size needs a build. Divided
among thirty rows, its budget would give most of them a few thousand steps, which find nothing deep.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace

from ...core.runs import Outcome, Walks
from ..schedules import Schedule, in_parallel, perform_run
from .budget import Series, usual_allowance, within

COSTLY_STEP_SECONDS = 8e-6
"""The nominal seconds for a step of the first walks from which a model is costly. Raft takes about four millionths."""

LEAST_MEASURED_SECONDS = 0.6
"""The work below which those walks show only the cost of their set-up."""

BUILD_SECONDS = 1.5
"""The estimated nominal seconds to compile the model for one run."""

SHORT_TRY_SECONDS = 1.2
"""The allowance of a row for which the budget has no room."""


def has_costly_walks(first: Sequence[Outcome]) -> bool:
    """Return whether the steps of some walks were costly in machine code."""
    for outcome in first:
        result = outcome.result
        if result is not None and result.engine == "native" and outcome.cost.seconds >= LEAST_MEASURED_SECONDS:
            return outcome.cost.seconds >= COSTLY_STEP_SECONDS * result.generated_states
    return False


def take_affordable(runs: Sequence[Walks], walk: Callable[[Walks], Series], seconds: float) -> Schedule:
    """Give each run its whole allowance, if that still fits into the `seconds`.

    Otherwise it gets a short try, since a bug may be shallow at its bounds and absent at all others. One that only
    repeats another with a new seed is logged as skipped.
    """
    schedules: list[Schedule] = []
    tried = []
    for run in runs:
        kind = run.parameters, run.focus, run.has_views
        if usual_allowance(run) + BUILD_SECONDS <= seconds:
            seconds -= usual_allowance(run) + BUILD_SECONDS
            schedules.append(within(usual_allowance(run), walk(run)))
        elif kind in tried:
            schedules.append(perform_run(replace(run, allowance=0)))
        else:
            schedules.append(within(SHORT_TRY_SECONDS, walk(run), least_share=0))
        tried.append(kind)
    yield from in_parallel(schedules)
