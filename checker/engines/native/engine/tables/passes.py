"""Run the fastest pass that decides a problem on an unbounded network."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import AbstractContextManager, suppress

from .....core import Findings, Options, Statistics, StopSearch
from ..memory import RegionAllocator
from .events import Imprecise
from .model import TableModel
from .search import Mode, TableSearch


def search_tables(
    model: TableModel,
    options: Options,
    allocator: Callable[[], AbstractContextManager[RegionAllocator]],
    statistics: Statistics,
    findings: Findings,
    *,
    ordered: bool,
) -> None:
    """Search, with paths if `ordered`. Raises: as `TableSearch.search`, but never `Imprecise`.

    A pass that over-approximates proves that properties hold, but not that one fails or that a witness is satisfied.
    """
    assert model.reduction is not None
    modes = [Mode.ORDERED] if ordered else [Mode.UNION] * bool(model.reduction.observed) + [Mode.SWEEP, Mode.ORDERED]

    def run(mode: Mode, counted: Statistics, goals: frozenset[str] | None = None) -> frozenset[str]:
        with allocator() as memory:
            search = TableSearch(model, options, memory, counted, findings, mode, goals)
            with suppress(*[StopSearch] * bool(goals)):
                search.search()
            return frozenset(search.events.unsure).intersection(model.evaluator.vacuous())

    unsure = None
    for mode in modes:
        if unsure is None:
            try:
                unsure = run(mode, statistics)
            except Imprecise:
                vars(statistics).update(vars(Statistics(started=statistics.started)))
        elif unsure:
            with suppress(Imprecise):
                unsure = run(mode, Statistics(started=statistics.started), unsure)
