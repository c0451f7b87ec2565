"""Run the fastest pass that decides a problem on an unbounded network."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import AbstractContextManager, suppress

from ....core import Findings, Options, Statistics, StopSearch
from ..base.memory import RegionAllocator
from .events import Imprecise
from .model import TableModel
from .search import Mode, TableSearch, Unpredicted


def search_tables(
    model: TableModel,
    options: Options,
    allocator: Callable[[], AbstractContextManager[RegionAllocator]],
    statistics: Statistics,
    findings: Findings,
    *,
    ordered: bool,
) -> None:
    """Search, with paths if `ordered`. Raises: as `TableSearch.search`, but never `Imprecise` or `Unpredicted`.

    A pass that over-approximates proves that properties hold, but not that one fails or that a witness is satisfied.
    """
    assert model.reduction is not None
    if ordered:
        modes = [Mode.ORDERED]
    elif model.reduction.observed:
        modes = [Mode.UNION, Mode.SWEEP, Mode.ORDERED]
    else:
        modes = [Mode.SWEEP, Mode.ORDERED]

    def run(mode: Mode, counted: Statistics, goals: frozenset[str] | None = None) -> frozenset[str]:
        with suppress(Unpredicted):
            return attempt(mode, counted, goals, keeps_heard=False)
        _reset(counted)
        return attempt(mode, counted, goals, keeps_heard=True)

    def attempt(mode: Mode, counted: Statistics, goals: frozenset[str] | None, *, keeps_heard: bool) -> frozenset[str]:
        with allocator() as memory:
            search = TableSearch(model, options, memory, counted, findings, mode, goals, keeps_heard=keeps_heard)
            try:
                search.search()
            except StopSearch:
                if not goals:
                    raise
            return frozenset(search.events.unsure).intersection(model.evaluator.vacuous())

    unsure = None
    for mode in modes:
        if unsure is None:
            try:
                unsure = run(mode, statistics)
            except Imprecise:
                _reset(statistics)
        elif unsure:
            with suppress(Imprecise):
                unsure = run(mode, Statistics(started=statistics.started), unsure)


def _reset(statistics: Statistics) -> None:
    vars(statistics).update(vars(Statistics(started=statistics.started)))
