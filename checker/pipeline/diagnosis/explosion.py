"""Diagnose state explosion after a limit has ended a search."""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace

from ....models.language import Bag, ModelError
from ...core import ANY, LimitExceeded, SearchResult, StopReason
from ...core.results.diagnosis import Diagnosis
from ...runtime.supervisor import ForkedWorker, WorkerLost
from ...semantics import PropertyFailed, System
from ...strategies.problem import CompiledProblem
from ..planning.plan import Plan
from .optimisations import find_disabled
from .value_counts import count_values

LIMITS = (StopReason.TIME, StopReason.MEMORY, StopReason.DISK, StopReason.STATES, StopReason.DEPTH)

MAX_TRANSITIONS = 12_000
"""The size of the largest sample."""

TRANSITIONS_PER_SECOND = 3_000
"""The size of the sample for each second that a search took."""

MAX_SECONDS = 1.5
"""The time after which the diagnosis so far is reported. It must end within the watchdog's grace period."""


def diagnose(plan: Plan, compiled: CompiledProblem, result: SearchResult) -> Diagnosis | None:
    """Return the diagnosis if a limit ended the search without a violation, and there is something to report.

    It runs in a worker, because a model that is too large to search may also be too slow or too large to sample.
    """
    is_unfinished = result.stop_reason in LIMITS and not (result.exhaustive or result.interrupted)
    if not is_unfinished or result.violations or plan.request.walks:
        return None
    latest = None
    with suppress(LimitExceeded):
        for diagnosis in _receive_diagnoses(plan, compiled, result):
            latest = diagnosis
    return latest if latest and str(latest) else None


def diagnose_early(plan: Plan, compiled: CompiledProblem, result: SearchResult) -> Diagnosis | None:
    """Return the diagnosis of a search while its check goes on. Raises: `LimitExceeded`, which must end that check."""
    diagnoses = list(_receive_diagnoses(plan, compiled, result))
    return diagnoses[-1] if diagnoses and str(diagnoses[-1]) else None


def _receive_diagnoses(plan: Plan, compiled: CompiledProblem, result: SearchResult) -> Iterator[Diagnosis]:
    deadline = time.monotonic() + MAX_SECONDS
    with suppress(WorkerLost, OSError), ForkedWorker(lambda: _refine(plan, compiled, result)) as worker:
        while worker.connection.poll(max(0.0, deadline - time.monotonic())) and (item := worker.receive()):
            yield item[0]


def _refine(plan: Plan, compiled: CompiledProblem, result: SearchResult) -> Iterator[Diagnosis]:
    """Yield increasingly complete diagnoses."""
    # Walks go further than the search did. A model error that they meet must not replace the result of the search.
    with suppress(ModelError, PropertyFailed, MemoryError):
        disabled = find_disabled(plan, compiled, result)
        yield Diagnosis(disabled)
        system = _searched_system(compiled.problem.system, result)
        for counts in count_values(compiled.program, system, _sample_size(plan, result)):
            yield replace(counts, disabled=disabled)


def _sample_size(plan: Plan, result: SearchResult) -> int:
    """Return a number of transitions in proportion to the work of the search, so that a short search stays short."""
    work = result.generated_states
    if result.stop_reason in (StopReason.TIME, StopReason.MEMORY) and plan.request.since:
        # the analysis of a large model can reach the limit before the first state
        work = max(work, int((time.monotonic() - plan.request.since) * TRANSITIONS_PER_SECOND))
    return min(work, MAX_TRANSITIONS)


def _searched_system(system: System, result: SearchResult) -> System:
    """Return the system at the bounds of the unfinished search."""
    if system.first is not None:  # the start state belongs to the given bounds
        return system
    model = type(system.protocol)
    given = system.protocol.parameters
    if result.any_messages and isinstance(model.network, Bag):
        model = model.with_network(replace(model.network, capacity=None, copies=1))
    parameters = {name: value for name, value in result.parameters.items() if value is not ANY}
    return System(model(**{**given, **parameters}), system.without)
