"""The runs that a pass requires: the rows of the table, at the bounds of one model. No machine changes them.

Two rows may come to the same run, as many do in a model without rounds or faults. The run is then planned once,
unless the later row has a higher limit.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import count, takewhile
from typing import NamedTuple

from ....models.language import Byzantine, Fifo
from ....models.language.memo import once_per_check
from ....models.language.protocol import explicit_parameters
from ...core import Parameters
from ...core.focus import Focus
from ...core.run_kinds import Purpose, SearchKind, SearchNetwork, WalkEngine
from ...core.runs import MAX_MEMBERS, WALK_STEPS, Run, Search, Walks, covers, is_within
from ...ir import Program, walk
from ...ir.features import heard_classes
from ...parameters import ParameterRole
from ..bounds import adjust
from ..bounds.facts import Bounds
from ..query import SearchQuery
from ..schedules import perform_run
from ..unbounded_network import has_messages
from . import table
from .budget import Series
from .series import Known, descend
from .table import LONG_STEPS, STYLES, SearchRow, WalkRow
from .templates import (
    HIGH,
    MAX_WORDS,
    catch_up,
    high_value,
    list_starred,
    lower_until_cheap,
    resolve,
    shorten_until_small,
    with_room,
)

COSTLY_LIMIT = 1_200_000
"""The highest limit of a search whose steps are costly."""

NEAREST_RANGE_LIMIT = 8_000_000
NEAREST_LIMIT = 1_200_000
"""The limits of a search with one higher range, and with more faults or messages."""

BETWEEN_LIMIT = 600_000
"""The limit of a search at a size between those of a Byzantine cluster."""

SMALL_MODEL_NODES = 800
"""The IR nodes up to which a model compiles fast. Paxos has about 1,000."""

BYZANTINE_WALKS = 8192
"""The most long walks of a row for a Byzantine protocol with rounds. Gradual ones find the same bugs as soon."""

VIEW_WALKS = 14_336
"""The walks for which a run by views gets work. Half as much work finds a deep bug far less than half as often."""

STEPS_PER_RAISE = 25
"""The steps that a walk needs to use up one more round or entry."""


class Required(NamedTuple):
    """The runs besides the initial search. Those of `leader_change` are alternatives, from the best to the cheapest."""

    walks: Sequence[Walks]
    leader_change: Sequence[Run]
    series: Sequence[Sequence[Run]]
    together: Sequence[Run] = ()
    """The series that raises faults, rounds and lengths. It goes before the others, since it covers parts of them."""
    combinations: Sequence[Sequence[Run]] = ()
    """Further series, which go as far as the growth of the other searches allows."""
    nearest: Sequence[Run] = ()
    """The searches that raise one bound by one step. They go first."""

    @property
    def runs(self) -> list[Run]:
        """All of them."""
        groups = self.walks, self.nearest, self.leader_change, self.together, *self.series, *self.combinations
        return [run for runs in groups for run in runs]

    @property
    def repeats_leader_change(self) -> bool:
        """Whether a search of `together` has the bounds of one for a change of leader."""
        return any(_find_same_search(run, self.leader_change) for run in self.together)

    def left_by(self, attempts: Known) -> Required:
        """Return the searches that the unbounded attempts have not covered. The walks that stand in have run."""

        def is_open(run: Run) -> bool:
            return isinstance(run, Search) and not attempts.has_covered(run)

        def keep_open(runs: Sequence[Run]) -> list[Run]:
            return list(filter(is_open, runs))

        series = [keep_open(runs) for runs in self.series]
        combinations = [keep_open(runs) for runs in self.combinations]
        leader_change = list(takewhile(is_open, self.leader_change))
        return Required((), leader_change, series, keep_open(self.together), combinations, keep_open(self.nearest))


def plan_required(query: SearchQuery, bounds: Bounds, seed: int) -> Required:
    """Return the runs that a pass requires, each group by priority."""
    seeds = count(seed << 32)
    walks: dict[tuple[object, ...], Walks] = {}
    for batch in _walks(query, bounds):
        key = batch.focus, *batch.parameters.values()
        if key not in walks or walks[key].count < batch.count:
            walks[key] = batch
    seeded_walks = [replace(run, seed=next(seeds)) for run in walks.values()]
    nearest = list(_plan_nearest(query, bounds))
    planned: list[Run] = []
    by_purpose: dict[Purpose, list[list[Run]]] = {}
    for purpose, rows in table.SEARCHES:
        for starred in list_starred(bounds, rows[0].template):
            series: list[Run] = []
            for run in _series(query, bounds, purpose, rows, starred):
                if same := _find_same_search(run, nearest):
                    # The row can lead the result, so it takes the place and the limits of the other.
                    nearest.remove(same)
                    run = _with_limits_of(run, same)
                if run.purpose is Purpose.LEADER_CHANGE and (same := _find_same_search(run, series)):
                    # The cheaper way has come to the same bounds, so one attempt gets the higher limits.
                    series[series.index(same)] = _with_limits_of(same, run)
                elif not any(_repeats(run, earlier, has_costly_steps(query.program)) for earlier in planned):
                    series.append(replace(run, seed=next(seeds)) if isinstance(run, Walks) else run)
                    planned.append(run)
            by_purpose.setdefault(purpose, []).append(series)
    [leader_change] = by_purpose.pop(Purpose.LEADER_CHANGE)
    [together] = by_purpose.pop(Purpose.TOGETHER)
    combinations = [*by_purpose.pop(Purpose.ROUNDS_AND_ITEMS), *by_purpose.pop(Purpose.FIVE_VOTERS)]
    others = [series for group in by_purpose.values() for series in group if series]
    others += ([run] for run in _search_between(query, bounds))
    return Required(seeded_walks, leader_change, others, together, combinations, nearest)


def _find_same_search(run: Run, others: Iterable[Run]) -> Search | None:
    """Return the search among `others` that has the bounds of a leading one, if there is one."""
    if not isinstance(run, Search) or run.kind is not SearchKind.LEADING:
        return None
    searches = (other for other in others if isinstance(other, Search))
    return next((search for search in searches if search.parameters == run.parameters), None)


def _with_limits_of(run: Run, other: Run) -> Search:
    assert isinstance(run, Search)
    assert isinstance(other, Search)
    return replace(run, limit=max(run.limit, other.limit), bounded_limit=max(run.bounded_limit, other.bounded_limit))


def _plan_nearest(query: SearchQuery, bounds: Bounds) -> Iterator[Search]:
    """Yield a search for each bound. More processes or symbols are left to the rows, which lower the other bounds."""
    for name in bounds.raisable:
        parameters = adjust.increase(bounds, bounds.declared, name)
        if bounds.roles[name] in (ParameterRole.CLUSTER, ParameterRole.SYMBOLS) or parameters == bounds.declared:
            continue
        limit = NEAREST_RANGE_LIMIT if bounds.roles[name] is ParameterRole.BOUND else NEAREST_LIMIT
        yield Search(
            parameters,
            Purpose.NEAREST,
            kind=SearchKind.NEAREST,
            network=_first_network(query),
            is_thorough=True,
            limit=limit,
            bounded_limit=limit,
            raises=name,
        )


def _repeats(run: Run, earlier: Run, is_costly: bool) -> bool:
    """Return whether a run is needless because an `earlier` row comes to the same one.

    The searches for a change of leader are alternatives, and the later ones may never start. So they replace no run of
    another purpose.
    """
    if type(run) is not type(earlier) or run.parameters != earlier.parameters:
        return False
    if run.purpose is not earlier.purpose and earlier.purpose is Purpose.LEADER_CHANGE:
        return False
    if isinstance(run, Search) and isinstance(earlier, Search) and not is_costly:  # worth a retry with a higher limit
        return run.limit <= earlier.limit and run.bounded_limit <= earlier.bounded_limit
    return True


def _series(
    query: SearchQuery, bounds: Bounds, purpose: Purpose, rows: Sequence[SearchRow], starred: str
) -> Iterator[Run]:
    """Yield the searches of some rows that the initial one does not cover, and then the walks that stand in."""
    network = _first_network(query)
    is_unbounded = network is SearchNetwork.UNBOUNDED
    # Many protocols on a `Fifo` need it, and then its capacity is a bound like any other.
    ignores_capacity = is_unbounded and not isinstance(query.program.network, Fifo)
    ignored = {name: bounds.declared[name] for name in bounds.on_messages if ignores_capacity}
    is_leader_change = purpose is Purpose.LEADER_CHANGE
    has_voters = any(name in bounds.majorities for name in bounds.clusters)
    if is_leader_change and not (bounds.rounds or has_voters):
        return
    if is_leader_change and is_within(resolve(bounds, rows[0].template), bounds.declared):
        return
    if purpose is Purpose.NEXT_SIZES and not is_small(query.program):  # a search this small is not worth compiling
        return
    stand_ins = []
    for row in rows:
        parameters = resolve(bounds, row.template, starred)
        if covers(bounds.declared, {**parameters, **ignored}, bounds.only_pruning):
            continue
        limit = 1000 * (row.unbounded if is_unbounded else row.bounded)
        run = Search(
            parameters,
            purpose,
            kind=SearchKind.LEADING if purpose in (Purpose.LEADER_CHANGE, Purpose.TOGETHER) else SearchKind.SIDE,
            network=network,
            any_crashes=purpose is Purpose.TOGETHER and bounds.allows_any_crashes,
            is_thorough=purpose in (Purpose.LEADER_CHANGE, Purpose.NEXT_SIZES),
            limit=min(limit, COSTLY_LIMIT) if has_costly_steps(query.program) else limit,
            bounded_limit=1000 * row.bounded,
        )
        # One proposer or client can often play the parts of several, with far fewer states.
        if row.template.others == 1 and (declared := resolve(bounds, row.template._replace(others="."))) != parameters:
            if query.options.deadlock or query.options.go_on:  # these say nothing about a larger cluster
                continue
            run = replace(run, stands_for=declared)
        yield run
        if row.walks:
            if is_leader_change:  # walks can afford the declared lengths
                parameters = resolve(bounds, row.template._replace(items="."))
            roomy = lower_until_cheap(bounds, with_room(bounds, parameters, 0))
            # They bring a warning that no search had a second leader, which a model without voters may not have at all.
            stand_in = Purpose.TOGETHER if is_leader_change and not has_voters else purpose
            stand_ins.append(Walks(roomy, stand_in, count=row.walks, replaces=parameters))
    yield from stand_ins


def _walks(query: SearchQuery, bounds: Bounds) -> Iterator[Walks]:
    for number, row in enumerate(table.WALKS):
        if row.purpose is Purpose.BY_ROUNDS and not (has_messages(query.program) or bounds.members):
            continue
        for starred in list_starred(bounds, row.template):
            run = replace(plan_walks(bounds, row, starred), row=number)
            is_smaller = any(run.parameters[name] < bounds.declared[name] for name in bounds.clusters)
            if run.focus and bounds.round_counters and is_byzantine(query.program):
                run = replace(run, count=min(run.count, BYZANTINE_WALKS))
            if not (is_smaller and query.asks_reachability):
                yield run
        # A higher value of a bound that steps compute with, such as the size of a ring, covers no lower one.
        if row.template.ranges == HIGH:
            for kept in dict.fromkeys([*((name,) for name in bounds.computed), tuple(bounds.computed)]):
                yield replace(plan_walks(bounds.keeping(kept), row), row=number)
    # The rows leave a cluster with Byzantine members as it is.
    template = table.WALKS[1].template._replace(voters=".")
    usual = resolve(bounds, template)
    for name in filter(bounds.byzantine.__contains__, bounds.clusters):
        for size in (usual[name], *_list_sizes_between(bounds, name)):
            yield _walk_briefly(bounds, catch_up(bounds, adjust.pad(bounds, usual, name, size), template))
        yield _walk_briefly(bounds, catch_up(bounds, adjust.increase(bounds, usual, name), template))


def _walk_briefly(bounds: Bounds, wanted: Parameters) -> Walks:
    parameters, left_out = afford(bounds, wanted, 0)
    return Walks(parameters, Purpose.WIDER_BOUNDS, count=table.WALKS[0].walks, left_out=left_out)


def _list_sizes_between(bounds: Bounds, cluster: str) -> list[int]:
    return bounds.byzantine[cluster].list_between(bounds.declared, bounds.raisable_for_constraints)


def _search_between(query: SearchQuery, bounds: Bounds) -> Iterator[Search]:
    """Yield the searches with more correct processes. Quorums that do not intersect show within one round."""
    least = adjust.without_faults(bounds, adjust.lowest(bounds, 1))
    for name in filter(bounds.byzantine.__contains__, bounds.clusters):
        for size in _list_sizes_between(bounds, name):
            if size <= MAX_MEMBERS:
                run = Search(
                    adjust.pad(bounds, least, name, size),
                    Purpose.SIZES_BETWEEN,
                    network=_first_network(query),
                    is_thorough=True,
                )
                yield replace(run, limit=BETWEEN_LIMIT, bounded_limit=BETWEEN_LIMIT)


def _first_network(query: SearchQuery) -> SearchNetwork:
    if query.any_messages and has_messages(query.program):
        return SearchNetwork.UNBOUNDED
    return SearchNetwork.OWN


def afford(bounds: Bounds, parameters: Parameters, messages: int) -> tuple[Parameters, str]:
    """Return the parameters for walks with cheap steps and room for `messages` each, and what that leaves out."""
    wanted = with_room(bounds, parameters, messages)
    cheap = lower_until_cheap(bounds, wanted)
    return cheap, describe_lowered(bounds, wanted, cheap)


def describe_lowered(bounds: Bounds, wanted: Parameters, cheap: Parameters) -> str:
    """Return what walks leave out at `cheap` bounds, or "" if none is lower than `wanted`."""
    lowered = [name for name in bounds.raisable if cheap[name] < wanted[name]]
    return f"some walks at higher {', '.join(lowered)}, whose steps have too many choices" if lowered else ""


def plan_walks(bounds: Bounds, row: WalkRow, starred: str = "", base: Parameters | None = None) -> Walks:
    """Return the walks of a row, as high as their steps stay cheap. `base` has the cluster sizes, if not the row."""
    style = STYLES[row.purpose]
    parameters = resolve(bounds, row.template, starred)
    if base is not None:
        others = [name for name in bounds.raisable if name not in bounds.clusters]
        parameters = adjust.raise_to(bounds, base, {name: parameters[name] for name in others})
    elif row.template.faults != ".":
        for name in bounds.all_correct:
            parameters = catch_up(bounds, adjust.increase(bounds, parameters, name), row.template, starred)
    parameters, left_out = afford(bounds, parameters, style.messages)
    steps = style.steps
    walks = row.walks
    if row.purpose in (Purpose.LONG_WALKS, Purpose.HIGH_BOUNDS):
        parameters = shorten_until_small(
            bounds, parameters, MAX_WORDS if row.purpose is Purpose.LONG_WALKS else math.inf
        )
    if row.purpose is Purpose.HIGH_BOUNDS:
        steps = STEPS_PER_RAISE * high_value(bounds)
    # No timer expires within a round, so a model with timers gains more from its handovers.
    if row.purpose is Purpose.BY_ROUNDS and row.template.faults == "." and bounds.program.timing is not None:
        walks //= 8
    return Walks(parameters, row.purpose, count=walks, steps=steps, focus=style.focus, left_out=left_out)


def plan_views(parameters: Parameters, purpose: Purpose) -> Walks:
    """Return walks by views. They need machine code, and get no more room for messages than a search."""
    return Walks(
        parameters, purpose, engine=WalkEngine.NATIVE, count=VIEW_WALKS, steps=LONG_STEPS, focus=Focus(), has_views=True
    )


def list_unplanned(query: SearchQuery, bounds: Bounds) -> Iterator[str]:
    """Yield the usual work that an option removes from the schedule."""
    if query.begin is not None:
        yield "other cluster sizes and long walks, because the check starts from a trace"
        return
    explicit = explicit_parameters(bounds.protocol).difference(bounds.byzantine)
    if fixed := [name for name in bounds.clusters if name in explicit and bounds.declared[name] + 1 < 5]:
        yield f"the runs with five processes, because the size of {' and '.join(fixed)} is fixed"
    if query.asks_reachability and bounds.resizable:
        yield "clusters below the declared size, which --never does not try"


def change_leader(attempts: Sequence[Run]) -> Series:
    """Try each way to cover a change of leader until one does. Only the last search is worth a bounded network."""
    for number, run in enumerate(attempts):
        outcome = yield from perform_run(run)
        is_last_search = not any(isinstance(later, Search) for later in attempts[number + 1 :])
        if isinstance(run, Search):
            outcome = yield from descend(outcome, may_bound=is_last_search)
        if outcome.unfinished or (outcome.is_exhaustive and not (outcome.result is None or outcome.result.doubts)):
            return


def lowest_walks(bounds: Bounds, seed: int, turns: Iterable[int]) -> Iterator[Walks]:
    """Yield ever more walks at the initial bounds and below, for a model whose state space explodes.

    Most steps of such a model do not lead to its bug, so the walks are long and have as few choices as possible. Only
    bounds that merely prune are lowered, so the walks find nothing that the initial search would not.
    """
    lowest = {
        tuple(parameters.values()): parameters
        for parameters in (adjust.lowest(bounds, 0), adjust.lowest(bounds, 1), bounds.declared)
    }
    seeds = count((seed << 32) + 2**15)
    for turn in turns:
        for parameters in lowest.values():
            yield Walks(parameters, Purpose.LOWEST_BOUNDS, count=turn * 2048, steps=4 * WALK_STEPS, seed=next(seeds))


@once_per_check
def has_costly_steps(program: Program) -> bool:
    """Return whether steps call `heard` or take forged messages, which makes them several times slower."""
    return bool(heard_classes(program)) or is_byzantine(program)


def is_byzantine(program: Program) -> bool:
    """Return whether some processes may be Byzantine."""
    return any(isinstance(fault, Byzantine) for fault in program.faults)


@once_per_check
def count_nodes(program: Program) -> int:
    """Return the size of a program, with which the time to compile it grows."""
    return sum(1 for _ in walk(*program.functions.values()))


def is_small(program: Program) -> bool:
    """Return whether a model has so little code that further searches add little to a default check."""
    return count_nodes(program) <= SMALL_MODEL_NODES
