"""Run the product's searches in this process, and limit them by work instead of time."""

import typing
from contextlib import contextmanager
from dataclasses import replace
from functools import cache, partial

import pytest

from quorate.checker.pipeline import budget, execute
from quorate.checker.pipeline.proving import goal as proof_goal
from quorate.checker.strategies import exhaustive, problem, shrinking
from quorate.checker.strategies.auto_bounds import jobs, search
from quorate.models.semantics import shape

from ...budgets import AMPLE
from ...programs import compile_once

JOBS = 10
"""The searches and simulations of a check with automatic bounds."""

STATES, WALKS = 800, 4
"""The limits of one job."""


class _InlinePool:
    """A worker pool that runs jobs in turn, and after `JOBS` of them acts as if the deadline had passed."""

    def __init__(self, _):
        self._jobs, self._left = {}, JOBS

    def __class_getitem__(cls, _):
        return cls

    def __enter__(self):
        return self

    def __exit__(self, *_):
        pass

    @property
    def idle(self):
        return [slot for slot in (0, 1) if slot not in self._jobs]

    def submit(self, slot, job, lost):
        self._jobs[slot] = job

    def collect(self, deadline, heartbeat):
        self._left -= 1
        return [self._jobs.pop(next(iter(self._jobs)))()] if self._jobs and self._left >= 0 else []


def _run_counted(run_job, query, job, deadline):
    count = WALKS * jobs.REFERENCE_WALK_SLOWDOWN if job.walks else STATES * jobs.REFERENCE_SLOWDOWN
    return replace(run_job(query, replace(job, count=count), deadline), job=job)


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
def counted_work():
    """Make results independent of the machine, and avoid machine code unless a mode asks for it."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(search, "WorkerPool", _InlinePool)
        patch.setattr(search, "run_job", partial(_run_counted, search.run_job))
        patch.setattr(exhaustive, "_run_with_fallback", partial(_prefer_reference, exhaustive._run_with_fallback))
        # Shrinking changes no verdict. For a stuck state it would also change the bounds at which the oracle looks.
        patch.setattr(shrinking._Shrinker, "run", lambda self: None)
        patch.setattr(execute, "diagnose", lambda *_: None)
        patch.setattr(budget, "RECOVERY_SECONDS", AMPLE)
        # For a tiny model, reading its classes again in each mode would take most of the time.
        patch.setattr(typing, "get_type_hints", _remember_hints(typing.get_type_hints))
        patch.setattr(shape, "_mark", cache(shape._mark))
        for module in (problem, proof_goal):
            patch.setattr(module, "compile_model", compile_once)
        yield
