"""Solve obligations in parallel subprocesses, and the events that those report."""

from __future__ import annotations

from collections.abc import Callable, Generator, Iterator, Sequence
from contextlib import closing
from dataclasses import dataclass
from typing import NamedTuple

from ....core.results.proof import Answer, Obligation
from ....runtime.pool import map_unordered
from .obligations import SolverDecision

Decide = Callable[[Obligation], SolverDecision]


class ProgressEvent(NamedTuple):
    """The number of finished obligations, their total and a pending one."""

    done: int
    total: int
    obligation: Obligation


class EncodingEvent(NamedTuple):
    """The title of the step that is being encoded, the number of finished moves, and their total."""

    title: str
    done: int
    total: int


class DecisionEvent(NamedTuple):
    """An obligation and its decision."""

    obligation: Obligation
    decision: SolverDecision


@dataclass(frozen=True)
class Agenda:
    """The ordered obligations, the assumed properties and the omitted guards and statements."""

    work: tuple[Obligation, ...] = ()
    assumed: tuple[str, ...] = ()
    weakened: tuple[str, ...] = ()
    omitted: tuple[str, ...] = ()
    is_costly: bool = False
    """As in `Proof`."""


@dataclass(frozen=True)
class HardSuspect:
    """A notice that an obligation of a suspect step has to wait for its full attempt."""

    postponed: DecisionEvent


Event = HardSuspect | Agenda | EncodingEvent | ProgressEvent | DecisionEvent
"""A message from the solver subprocess."""


def failed_obligation(event: Event) -> Obligation | None:
    """Return the obligation that an event reports as not proved, if there is one."""
    if isinstance(event, HardSuspect):
        return event.postponed.obligation
    is_failure = isinstance(event, DecisionEvent) and event.decision.answer is not Answer.PROVED
    return event.obligation if isinstance(event, DecisionEvent) and is_failure else None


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
