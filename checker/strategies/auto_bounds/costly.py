"""The walks of a model whose steps are costly, which gets few rows with enough steps each.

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
"""What a run is expected to pay for its machine code."""


def has_costly_walks(first: Sequence[Outcome]) -> bool:
    """Return whether the steps of some walks were costly in machine code."""
    for outcome in first:
        result = outcome.result
        if result is not None and result.engine == "native" and outcome.cost.seconds >= LEAST_MEASURED_SECONDS:
            return outcome.cost.seconds >= COSTLY_STEP_SECONDS * result.generated_states
    return False


def take_affordable(runs: Sequence[Walks], walk: Callable[[Walks], Series], seconds: float) -> Schedule:
    """Take each run whose whole allowance still fits into the `seconds`. The others are logged as skipped."""
    schedules: list[Schedule] = []
    for run in runs:
        if usual_allowance(run) + BUILD_SECONDS <= seconds:
            seconds -= usual_allowance(run) + BUILD_SECONDS
            schedules.append(within(usual_allowance(run), walk(run)))
        else:
            schedules.append(perform_run(replace(run, allowance=0)))
    yield from in_parallel(schedules)
