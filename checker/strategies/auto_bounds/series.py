"""Series of searches that raise one bound at a time, while the others stay at their least.

Deep bugs need many rounds, a long log or a fourth voter, but rarely all at once: figure 8 of the Raft paper needs four
terms and only one entry. The limits were tuned on the bundled bugs, with `benchmarks.bounds`.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple, TypeVar

from ...core import Parameters
from ...core.runs import Outcome, Run, Search, Walks, covers, is_within
from ...ir.roles import ParameterRole
from ..bounds.choices import Bounds
from ..unbounded_network import CAPACITY_FACTOR
from .budget import Series
from .overtime import OVERTIME_SECONDS, persist

R = TypeVar("R", bound=Run)

GROWTH = 12
"""The factor by which the next bounds multiply the work on an unbounded network. For Raft it is 8 to 17."""

CONFIRMING_LIMIT = 30_000_000
"""The limit of the search that settles a spurious counterexample. It is high, since giving up is inconclusive."""


class Point(NamedTuple):
    """The bounds of one search or, if `walks` is set, of the simulation that stands in for it."""

    parameters: Parameters
    unbounded: int = 600_000
    """The generated states after which the search gives up on an unbounded network."""
    bounded: int = 300_000
    """The same for a bounded network, on which a state takes longer."""
    walks: bool = False
    covers: Parameters | None = None
    """The bounds whose complete search makes the walks needless, if they differ from `parameters`."""
    stands_for: Parameters | None = None
    """As in `Search`."""


def balanced_series(bounds: Bounds) -> list[Point]:
    """Return bounds that combine faults, rounds and lengths. A pass reports the highest that was explored."""
    if bounds.rounds is None:
        return []
    second, third = _balanced(bounds, 2), _balanced(bounds, 3)
    return [
        Point(bounds.add_faults(bounds.shorten(bounds.allow_rounds(1), 1))),
        Point(second, bounded=1_500_000),
        Point(third, 10_000_000),
        Point(bounds.with_faults(least_bounds(bounds, 2))),
        Point(least_bounds(bounds, 2, length=2), 1_800_000, 600_000),
        Point(least_bounds(bounds, 3, length=2), 1_800_000, 1_500_000),
        Point(bounds.widen(), walks=True, covers=third),
    ]


def single_series(bounds: Bounds) -> Iterator[list[Point]]:
    """Yield a series for the rounds, the lengths, the voters, each other counter, the symbols and the faults."""
    if bounds.rounds is not None:
        four = least_bounds(bounds, 4)
        yield [Point(least_bounds(bounds, 3), 1_200_000, 750_000), Point(four, 3_000_000), Point(four, walks=True)]
    if bounds.raisable_lengths:
        # a bound that no run uses up, such as the size of a batch, matters only for longer sequences
        sizes = {name: 2 for name in bounds.other_ranges if name not in bounds.counters}
        long = bounds.with_faults(least_bounds(bounds, 1, length=3))
        events = {name: max(1, bounds.given[name]) for name in bounds.budgets if name not in bounds.item_counts}
        two_rounds = bounds.raise_to(least_bounds(bounds, 2, length=3), sizes)
        fewer_events = bounds.set_to(long, events)
        yield [Point(long, 3_600_000), Point(fewer_events), Point(two_rounds), Point(long, walks=True)]
    if bounds.resizable:
        second, third = (bounds.resize(least_bounds(bounds, rounds), bounds.resizable, 4) for rounds in (2, 3))
        if any(second[name] > bounds.given[name] and second[name] == 4 for name in bounds.resizable):
            points = [Point(second), Point(third)]
            if third != second:
                points.append(Point(third, walks=True))
            yield points
    for name in bounds.other_ranges:
        if name in bounds.counters or not bounds.raisable_lengths:
            once, twice = ({name: max(1, bounds.given[name]) + by} for by in (1, 2))
            yield [
                Point(bounds.raise_to(least_bounds(bounds, 2, length=2), once), 1_800_000),
                Point(bounds.raise_to(least_bounds(bounds, 2), twice)),
            ]
    symbols = {name: 2 for name in bounds.order if bounds.roles[name] is ParameterRole.SYMBOLS}
    if bounds.rounds is not None and any(bounds.given[name] < 2 for name in symbols):
        third = bounds.raise_to(least_bounds(bounds, 3), symbols)
        yield [Point(third), Point(third, walks=True)]
    if bounds.rounds is not None:
        yield [Point(_balanced(bounds, 2), 5_000_000, 1_500_000)]
        # the other series have three voters and short logs, although a bug may need the declared ones
        if any(bounds.allow_rounds(2)[name] > bounds.given[name] for name in bounds.clusters):
            yield [Point(bounds.raise_to(bounds.given, {bounds.rounds: rounds}), 1_200_000) for rounds in (2, 3, 4)]


def _balanced(bounds: Bounds, rounds: int) -> Parameters:
    """Return bounds with faults, two items in each sequence, and these many rounds."""
    return bounds.with_faults(bounds.shorten(bounds.raise_to(bounds.allow_rounds(2), _levels(bounds, rounds, 2)), 2))


def least_bounds(bounds: Bounds, rounds: int, length: int = 1) -> Parameters:
    """Return bounds with three voters, no faults, and these many rounds and items in each sequence."""
    return bounds.set_to(bounds.without_faults(bounds.allow_rounds(2)), _levels(bounds, rounds, length))


def _levels(bounds: Bounds, rounds: int, length: int) -> Mapping[str, int]:
    """Return the rounds, the lengths, and the least budgets that let a run use them up.

    Each change of leader may need an event, such as a timeout. Sequences of one item need an item more than one process
    holds, so that two processes can differ. A budget of unknown purpose gets enough for both.
    """
    events = max(1, rounds - 1)
    items = length if length > 1 else len(bounds.raisable_lengths) + 1
    levels = dict.fromkeys(bounds.raisable_lengths, length)
    for name in bounds.budgets:
        if name in bounds.item_counts:
            levels[name] = items
        elif bounds.item_counts:
            levels[name] = events
        else:
            levels[name] = max(events, items)
    if bounds.rounds is not None:
        levels[bounds.rounds] = rounds
    return levels


class Known(NamedTuple):
    """The outcomes of earlier runs, and the parameters of which a higher value covers a lower one."""

    outcomes: Sequence[Outcome] = ()
    only_pruning: Collection[str] = ()

    def answer(self, run: Search) -> Outcome | None:
        """Return the outcome of a search that covers this one, or of the same search if that had too many states."""
        for outcome in self.outcomes:
            done, result = outcome.run, outcome.result
            if not isinstance(done, Search) or result is None or outcome.unfinished:
                continue
            if (done.any_messages, done.capacity) != (run.any_messages, run.capacity):
                continue
            own_crashes, wanted_crashes = (each.any_crashes and each.any_messages for each in (done, run))
            if result.exhaustive and not result.doubts:
                if own_crashes >= wanted_crashes and covers(result.parameters, run.parameters, self.only_pruning):
                    return outcome
            elif own_crashes == wanted_crashes and done.parameters == run.parameters and 0 < run.limit <= done.limit:
                return outcome
        return None

    def rules_out(self, run: Run) -> bool:
        """Return whether a search on the unbounded network has a limit far below what a part of it needed."""
        if not isinstance(run, Search) or not run.any_messages or self.answer(run):
            return False
        # Another value of a parameter that does not only prune may show a bug within the first states.
        unbounded = filter(_is_unbounded, self.outcomes)
        parts = (each.result for each in unbounded if covers(run.parameters, each.run.parameters, self.only_pruning))
        return any(each is not None and each.exhaustive and each.generated_states > 2 * run.limit for each in parts)


NOTHING_KNOWN = Known()


def search(run: Search, known: Known = NOTHING_KNOWN) -> Series:
    """Run a search, on a bounded network if the unbounded one cannot decide it. Return the last outcome."""
    if earlier := known.answer(run):
        return earlier
    outcome: Outcome = yield run
    if outcome.bounded:
        outcome = yield from search_bounded(outcome)
    return outcome


def search_bounded(first: Outcome) -> Series:
    """Repeat a search on the protocol's own network, with room for a spurious counterexample. Return the outcome."""
    assert isinstance(first.run, Search)
    limit = first.run.bounded_limit
    run = replace(first.run, any_messages=False, limit=limit, share=1.0, capacity=first.needs)
    if run.is_initial:
        outcome: Outcome = yield from persist(run)
    elif first.unconfirmed is None:
        outcome = yield run
    else:
        outcome = yield confirming(run)
    if outcome.is_exhaustive and first.needs:
        # A longer counterexample may have more messages in flight.
        roomier = replace(run, capacity=CAPACITY_FACTOR * first.needs, is_initial=False, may_be_main=False)
        yield replace(roomier, limit=limit or CONFIRMING_LIMIT // 10, is_decisive=False)
    return outcome


def confirming(run: Search) -> Search:
    """Return a search with the limits for settling a counterexample that may be spurious."""
    if not run.limit:  # only the user's time limits it
        return run
    limit = CONFIRMING_LIMIT
    return replace(run, limit=limit, bounded_limit=limit, allowance=OVERTIME_SECONDS, is_decisive=True)


def follow(runs: Sequence[Run], bounds: Bounds, earlier: Outcome | None = None, known: Known = NOTHING_KNOWN) -> Series:
    """Do the runs of a series in order, except those that an earlier search covers or shows to be too large."""
    only_pruning, rest = bounds.only_pruning, [each for each in runs if not known.rules_out(each)]
    while rest := [each for each in rest if earlier is None or _is_open(each, earlier, only_pruning)]:
        run = rest.pop(0)
        earlier = (yield from search(run, known)) if isinstance(run, Search) else (yield run)
        if isinstance(run, Search) and run.any_messages and not _is_unbounded(earlier):
            rest = [
                on_network_of(earlier, each) if is_within(run.parameters, each.parameters) else each for each in rest
            ]


def on_network_of(earlier: Outcome, run: R) -> R:
    """Return a run that does not try the unbounded network again, if an earlier search had to leave it."""
    if not isinstance(run, Search) or not isinstance(earlier.run, Search) or earlier.run.any_messages:
        return run
    return replace(run, any_messages=False, limit=run.bounded_limit, capacity=earlier.run.capacity)


def _is_unbounded(outcome: Outcome) -> bool:
    return isinstance(outcome.run, Search) and outcome.run.any_messages


def _is_open(run: Run, earlier: Outcome, only_pruning: Collection[str]) -> bool:
    """Return whether a run is still worth its time after an earlier one of its series."""
    if isinstance(earlier.run, Walks) or earlier.invalid:
        return True
    result, done = earlier.result, earlier.run.parameters
    # walks have more room for messages than a search on a bounded network
    own = run.replaces if isinstance(run, Walks) and run.replaces and _is_unbounded(earlier) else run.parameters
    if earlier.is_exhaustive and covers(done, own, only_pruning):
        return False
    if not isinstance(run, Search) or not is_within(done, own):
        return True
    if result is None or not result.exhaustive:
        return False
    # only a bounded network is searched breadth-first, so that even an unfinished search covers all short runs
    return not _is_unbounded(earlier) or GROWTH * result.generated_states <= run.limit
