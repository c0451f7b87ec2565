"""Run the fastest pass that decides a problem on an unbounded network."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import AbstractContextManager, suppress
from dataclasses import replace
from functools import partial
from itertools import count

from ....core import Finding, Findings, LimitExceeded, Options, Statistics, Stop, StopSearch
from ....core.reduction.control_paths import follow_control_states
from ....core.stored_state import StoredState
from ....semantics import State
from ..base.memory import RegionAllocator
from .events import Imprecise
from .listing import Listing, Unlisted
from .model import TableModel
from .search import Mode, TableSearch, Unpredicted

MAX_SHORTEST_TRACE_STATES = 100_000
"""The states in which the breadth-first pass may look for a target once a listing has the path to one."""

Allocator = Callable[[], AbstractContextManager[RegionAllocator]]


def search_tables(
    model: TableModel,
    options: Options,
    allocator: Allocator,
    statistics: Statistics,
    findings: Findings,
    *,
    ordered: bool,
) -> None:
    """Search, with paths if `ordered`. Raises: as `TableSearch.search`, but never `Imprecise` or `Unpredicted`.

    A pass that over-approximates proves that properties hold, but not that one fails or that a witness is satisfied.
    """
    assert model.reduction is not None
    if options.listing is not None:
        _search_for_target(model, options, allocator, statistics, findings)
        return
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


def _search_for_target(
    model: TableModel, options: Options, allocator: Allocator, statistics: Statistics, findings: Findings
) -> None:
    """Test the states of a listing, and report the path to a target. If there are too many, test them breadth-first."""
    breadth_first = partial(search_tables, model, allocator=allocator, statistics=statistics, ordered=True)
    try:
        path = _list_and_test(model, options, allocator, statistics)
    except Unlisted:
        _reset(statistics)
        breadth_first(replace(options, listing=None), findings=findings)
        return
    if path is None:
        return
    # A shortest trace is easier to read, and less likely to need a duplicate that the protocol's own network forbids.
    _reset(statistics)
    with suppress(LimitExceeded):
        breadth_first(replace(options, listing=None, is_target=_for_first_states(options)), findings=findings)
    states = follow_control_states(model, path)
    findings.report(Finding("run", "run", states[-1], shortest=False), lambda: states)


def _list_and_test(
    model: TableModel, options: Options, allocator: Allocator, statistics: Statistics
) -> list[State] | None:
    """Return the control states on a path to a target, if there is one. Raises: `Unlisted`."""

    def attempt(*, keeps_heard: bool) -> list[State] | None:
        with allocator() as memory:
            return Listing(model, options, memory, statistics, keeps_heard=keeps_heard).find_target()

    with suppress(Unpredicted):
        return attempt(keeps_heard=False)
    _reset(statistics)
    return attempt(keeps_heard=True)


def _for_first_states(options: Options) -> Callable[[StoredState], bool]:
    """Return the test for a target that ends its search after `MAX_SHORTEST_TRACE_STATES`."""
    numbers = count(1)

    def is_target(state: StoredState) -> bool:
        assert options.is_target is not None
        if next(numbers) > MAX_SHORTEST_TRACE_STATES:
            raise LimitExceeded(Stop.at_states(MAX_SHORTEST_TRACE_STATES))
        return options.is_target(state)

    return is_target


def _reset(statistics: Statistics) -> None:
    vars(statistics).update(vars(Statistics(started=statistics.started)))
