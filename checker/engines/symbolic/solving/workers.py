"""Solve obligations in parallel subprocesses."""

from __future__ import annotations

from collections.abc import Callable, Generator, Iterator, Sequence
from contextlib import closing
from typing import NamedTuple

from ....core.results.proof import Obligation
from ....runtime.pool import map_unordered
from .obligations import SolverDecision

Decide = Callable[[Obligation], SolverDecision]


class ProgressEvent(NamedTuple):
    """The number of finished obligations, their total and a pending one."""

    done: int
    total: int
    obligation: Obligation


class DecisionEvent(NamedTuple):
    """An obligation and its decision."""

    obligation: Obligation
    decision: SolverDecision


def decide_all(decide: Decide, work: Sequence[Obligation], jobs: int) -> Generator[ProgressEvent | DecisionEvent]:
    """Yield each decision as it completes, interleaved with progress events."""
    if jobs <= 1 or len(work) <= 1:
        yield from _decide_serially(decide, work)
    else:
        with closing(
            map_unordered(lambda obligation: DecisionEvent(obligation, decide(obligation)), work, jobs)
        ) as results:
            yield from _report_results(results, work)


def _decide_serially(decide: Decide, work: Sequence[Obligation]) -> Iterator[ProgressEvent | DecisionEvent]:
    for done, obligation in enumerate(work):
        yield ProgressEvent(done, len(work), obligation)
        yield DecisionEvent(obligation, decide(obligation))


def _report_results(
    results: Iterator[DecisionEvent], work: Sequence[Obligation]
) -> Iterator[ProgressEvent | DecisionEvent]:
    waiting = dict.fromkeys(work)
    while waiting:
        yield ProgressEvent(len(work) - len(waiting), len(work), next(iter(waiting)))
        outcome = next(results)
        del waiting[outcome.obligation]
        yield outcome
