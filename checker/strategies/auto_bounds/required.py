"""The searches and seeded walks that a pass requires. They depend on the model, and not on the machine."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import count, product
from typing import NamedTuple

from ....models.language import Byzantine, Fifo
from ....models.language.memo import once_per_check
from ....models.language.protocol import explicit_parameters
from ...core import Parameters
from ...core.results.claims import LEADER_CHANGE
from ...core.runs import WALK_STEPS, Outcome, Run, Search, Walks, covers
from ...ir import Program, walk
from ...ir.features import heard_classes
from ..bounds.choices import Bounds
from ..query import SearchQuery
from ..unbounded_network import has_messages
from .budget import Series
from .combinations import LARGE_CLUSTER, combinations
from .raising import keeps_majorities
from .series import Point, balanced_series, search_bounded, single_series

LEADER_CHANGE_LIMIT = 1_200_000
"""Generated states after which the search for a change of leader gives up: about a second on an unbounded network."""

BOUNDED_FACTOR = 8
"""The factor on that limit for a bounded network, which needs more states for the same bounds."""

NEXT_SIZE_LIMIT = 50_000
"""The limit for a small model one or two sizes up. There are many such searches, so each costs about a compilation."""

SMALL_MODEL_NODES = 800
"""The IR nodes up to which a model compiles fast enough to afford those searches. Paxos has about 1,000."""

WALKS = 16_384
"""The number of random walks at the bounds that find most bugs. Other bounds get a half or a quarter of it.

A quarter is the number of walks over which the native engine learns which events are rare.
"""


class Required(NamedTuple):
    """The runs besides the initial search. Those of `leader_change` are alternatives, from the best to the cheapest."""

    walks: Sequence[Run]
    leader_change: Sequence[Run]
    series: Sequence[Sequence[Run]]
    together: Sequence[Run] = ()
    """The series that raises faults, rounds and lengths. It goes before the others, since it covers parts of them."""
    combinations: Sequence[Sequence[Run]] = ()
    """Further series, which go as far as the growth of the other searches allows."""

    @property
    def runs(self) -> list[Run]:
        """All of them."""
        groups = self.walks, self.leader_change, self.together, *self.series, *self.combinations
        return [run for runs in groups for run in runs]


def plan_required(query: SearchQuery, bounds: Bounds, seed: int) -> Required:
    """Return the runs that a pass requires, each group by priority."""
    is_costly = has_costly_steps(query.program)
    walks: dict[tuple[object, ...], Run] = {}
    for run in _walks_at_sizes(query, bounds):
        walks.setdefault(tuple(run.parameters.values()), run)
    series = [_series(query, bounds, balanced_series(bounds), may_be_main=True)]
    if is_small(query.program) and not is_costly:
        series += ([each] for each in _next_sizes(query, bounds))
    series += (_series(query, bounds, points, may_be_main=False) for points in single_series(bounds))
    seeds = count(seed << 32)

    def finish(runs: Sequence[Run]) -> list[Run]:
        number = next(seeds) if runs else 0
        seeded = [replace(each, seed=number) if isinstance(each, Walks) else each for each in runs]
        return list(map(_cheaper, seeded)) if is_costly else seeded

    seeded_walks = [run for each in walks.values() for run in finish([each])]
    leader_change = finish(list(_leader_change(query, bounds)))
    together, *others = map(finish, _without_repeats(series) if is_costly else series)
    # A deadlock, or a search past a violation, says nothing about a larger cluster.
    may_shrink = not (query.options.deadlock or query.options.go_on)
    combined = [finish(_combination(query, bounds, each)) for each in combinations(bounds, may_shrink=may_shrink)]
    return Required(seeded_walks, leader_change, list(filter(None, others)), together, combined)


def list_unplanned(query: SearchQuery, bounds: Bounds) -> Iterator[str]:
    """Yield the usual work that a fixed parameter or an option removes from the schedule."""
    if query.begin is not None:
        yield "other cluster sizes and long walks, because the check starts from a trace"
        return
    voters = [name for name in bounds.majorities if name in bounds.given and name not in bounds.byzantine]
    if fixed := sorted(name for name in voters if name not in bounds.resizable and bounds.given[name] < LARGE_CLUSTER):
        yield f"the runs with up to five voters, because the size of {' and '.join(fixed)} is fixed"
    if query.asks_reachability and bounds.resizable:
        yield "clusters below the declared size, which --never does not try"


def change_leader(attempts: Sequence[Run]) -> Series:
    """Try each way to cover a change of leader until one does. Only the last search is worth a bounded network."""
    for number, run in enumerate(attempts):
        outcome: Outcome = yield run
        if outcome.unconfirmed or (outcome.bounded and isinstance(attempts[number + 1], Walks)):
            outcome = yield from search_bounded(outcome)
        if outcome.unfinished or (outcome.is_exhaustive and not (outcome.result is None or outcome.result.doubts)):
            return


def lowest_walks(bounds: Bounds, seed: int, turns: Iterable[int]) -> Iterator[Walks]:
    """Yield ever more walks at the initial bounds and below, for a model whose state space explodes.

    Most steps of such a model do not lead to its bug, so the walks are long and have as few choices as possible. Only
    bounds that merely prune are lowered, so the walks find nothing that the initial search would not.
    """
    lowest = {tuple(each.values()): each for each in (bounds.lowest(0), bounds.lowest(1), bounds.given)}
    seeds = count((seed << 32) + 2**15)
    for turn in turns:
        for parameters in lowest.values():
            run = Walks(parameters, "lowest bounds", is_trial=parameters != bounds.given)
            yield replace(run, count=turn * WALKS // 8, steps=4 * WALK_STEPS, seed=next(seeds))


@once_per_check
def has_costly_steps(program: Program) -> bool:
    """Return whether steps call `heard` or take forged messages, which makes them several times slower."""
    return bool(heard_classes(program)) or any(isinstance(fault, Byzantine) for fault in program.faults)


@once_per_check
def count_nodes(program: Program) -> int:
    """Return the size of a program, with which the time to compile it grows."""
    return sum(1 for _ in walk(*program.functions.values()))


def is_small(program: Program) -> bool:
    """Return whether a model has so little code that further searches add little to a default check."""
    return count_nodes(program) <= SMALL_MODEL_NODES


def _cheaper(run: Run) -> Run:
    return replace(run, limit=min(run.limit, LEADER_CHANGE_LIMIT)) if isinstance(run, Search) else run


def _without_repeats(series: Iterable[Sequence[Run]]) -> Iterator[Sequence[Run]]:
    """Leave only the walks of a series that repeats a search, since its later searches are larger still."""
    searched: list[Parameters] = []
    for runs in series:
        own = [each.parameters for each in runs if isinstance(each, Search)]
        if any(each in searched for each in own):
            yield [each for each in runs if isinstance(each, Walks)]
        else:
            searched += own
            yield runs


def _walks_at_sizes(query: SearchQuery, bounds: Bounds) -> Iterator[Walks]:
    wide, narrow = bounds.widen(), bounds.widen_slightly()

    def walks(parameters: Parameters, number: int) -> Walks:
        return Walks(parameters, "wider bounds", count=number)

    def at_size(base: Parameters, size: int, number: int) -> list[Walks]:
        resized = bounds.resize(base, bounds.resizable, size)
        if not any(resized[name] == size for name in bounds.resizable):  # the model or the user rules it out
            return []
        return [replace(walks(resized, number), is_trial=_is_unusual(bounds, size))]

    yield walks(wide, WALKS if bounds.rounds is None else WALKS // 4)  # the balanced series has the rest
    four = at_size(narrow, 4, WALKS // 2)
    yield from four
    if not four or bounds.resizable != bounds.clusters:
        even = narrow
        for name in (name for name in bounds.clusters if name not in bounds.byzantine):
            even = bounds.resize(even, [name], even[name] + even[name] % 2)
        yield walks(even, WALKS // 2)
    yield walks(bounds.widen(by=2), WALKS)
    for size in (1, 2, 3):
        if not query.asks_reachability or all(size >= bounds.given[name] for name in bounds.resizable):
            yield from at_size(wide, size, WALKS // 4)
    yield from at_size(narrow, 5, WALKS // 4)
    for name in filter(bounds.byzantine.__contains__, bounds.clusters):
        padded = bounds.byzantine[name].padded(type(bounds.protocol), narrow)
        for larger in (padded, bounds.increase(narrow, name)):
            yield replace(walks(larger, WALKS // 4), is_trial=larger[name] > bounds.given[name] + 1)


def _leader_change(query: SearchQuery, bounds: Bounds) -> Iterator[Run]:
    """Yield a search with three voters and a second round, the same with shorter logs, and walks."""
    wanted = bounds.allow_rounds(2)
    if wanted == bounds.given:
        return
    short, shortest = bounds.shorten(wanted, 2), bounds.without_faults(bounds.shorten(wanted, 1))
    attempts = [short]
    if shortest != short:
        attempts.append(shortest)
    for parameters in attempts:
        run = _search(query, parameters, LEADER_CHANGE, LEADER_CHANGE_LIMIT, BOUNDED_FACTOR * LEADER_CHANGE_LIMIT)
        yield replace(run, may_be_main=True, is_thorough=True)
    yield Walks(bounds.add_capacity(wanted), LEADER_CHANGE, count=WALKS // 2, replaces=wanted)


def _series(query: SearchQuery, bounds: Bounds, points: Iterable[Point], *, may_be_main: bool) -> list[Run]:
    """Return the runs at the points that the initial search does not cover."""
    purpose, only_pruning = "bounds together" if may_be_main else "one bound at a time", bounds.only_pruning
    runs: dict[tuple[object, ...], Run] = {}
    for point in points:
        run: Run = replace(
            search := _search(query, point.parameters, purpose, point.unbounded, point.bounded),
            may_be_main=may_be_main,
            any_crashes=may_be_main,
        )
        ignored = {name: bounds.given[name] for name in bounds.on_messages if search.any_messages}
        if covers(bounds.given, {**point.parameters, **ignored}, only_pruning):
            continue
        if point.covers is not None:
            run = Walks(point.parameters, purpose, count=3 * WALKS // 4, replaces=point.covers)
        elif point.walks:
            run = Walks(bounds.add_capacity(point.parameters), purpose, count=WALKS // 2, replaces=point.parameters)
        is_resized = any(point.parameters[name] > max(3, bounds.given[name]) for name in bounds.resizable)
        run = replace(run, is_trial=is_resized and _is_unusual(bounds, 4))
        runs.setdefault((type(run), *point.parameters.values()), run)
    return list(runs.values())


def _combination(query: SearchQuery, bounds: Bounds, points: Iterable[Point]) -> list[Run]:
    runs: dict[tuple[object, ...], Run] = {}
    for point in points:
        run = _search(query, point.parameters, "combination", point.unbounded, point.bounded)
        is_large = any(bounds.given[name] < point.parameters[name] == LARGE_CLUSTER for name in bounds.resizable)
        is_trial = point.stands_for is not None or (is_large and _is_unusual(bounds, LARGE_CLUSTER))
        runs[*point.parameters.values()] = replace(run, is_trial=is_trial, stands_for=point.stands_for)
    return list(runs.values())


def _next_sizes(query: SearchQuery, bounds: Bounds) -> Iterable[Search]:
    """Return searches one and two sizes up: of all ranges at once, and of each parameter that limits silently."""
    explicit = explicit_parameters(bounds.protocol)
    names = [name for name in bounds.order if name not in bounds.clusters or name not in {*explicit, *bounds.byzantine}]
    names += bounds.all_correct
    groups = [[name for name in names if not bounds.is_size(name)]]
    groups += [[name] for name in names if bounds.can_be_raised(name, ())]
    runs: dict[tuple[object, ...], Search] = {}
    for group, by in product(groups, (1, 2)):
        run = _search(query, bounds.given, "next sizes", NEXT_SIZE_LIMIT, BOUNDED_FACTOR * NEXT_SIZE_LIMIT)
        parameters = replace(bounds, any_messages=run.any_messages).extend(group, by)
        is_unusual = by > 1 and any(name in bounds.clusters for name in group)  # the model may not be meant for it
        if parameters != bounds.given and not is_unusual:
            run = replace(run, parameters=parameters, may_be_main=keeps_majorities(bounds, bounds.given, parameters))
            runs.setdefault(tuple(parameters.values()), replace(run, is_thorough=True))
    return runs.values()


def _is_unusual(bounds: Bounds, size: int) -> bool:
    """Return whether the model may not be meant for that many voters."""
    return not all(0 <= size - bounds.given[name] <= 1 for name in bounds.resizable)


def _search(query: SearchQuery, parameters: Parameters, purpose: str, unbounded: int, bounded: int) -> Search:
    is_unbounded = query.any_messages and has_messages(query.program) and not isinstance(query.program.network, Fifo)
    limit = unbounded if is_unbounded else bounded
    return Search(parameters, purpose, any_messages=is_unbounded, limit=limit, bounded_limit=bounded)
