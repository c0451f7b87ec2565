"""The coverage of a log of runs, computed for `decide` from the engines' results and never from the request.

Suppose that `terms=3` has finished, `terms=4` gave up, and walks went up to `terms=9`. Then only `terms=3` is `seen`.
`terms=4` is `begun` and `terms=9` is `widest`, and neither promises anything about the states that were not visited.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace

from ....models.language.diagnostics import Code, drop_warnings, select_warnings
from ....traces.display.model_values import format_bounds
from ..focus import ALL_STATES
from ..run_kinds import Purpose, WalkEngine, WalkKind
from ..runs import Frontier, Log, Outcome, Run, Scope, Search, Walks, covers, is_within, reached_by
from .coverage import ANY, Coverage, NetworkLevel, Parameters, PartialSearch, RunSummary, SearchCost, includes
from .leading_search import main_search
from .omissions import list_left_out
from .search_result import SearchResult, Verdict
from .vacuity import describe_idle, describe_vacuous, idle_steps


def needs_own_network(main: SearchResult, log: Log) -> bool:
    """Return whether a pass rests in part on the protocol's own network, apart from the random walks."""
    if not main.any_messages or any(outcome.is_refuted for outcome in log.outcomes):
        return True
    others = main.coverage.also_explored if main.coverage else ()
    return any(search.network_level == "declared" for search in others)


def build_coverage(log: Log, scope: Scope) -> Coverage:
    """Return the coverage of the runs."""
    main = main_search(log.outcomes)
    level: NetworkLevel = "declared" if main is None else main.network_level
    if main is not None and not main.exhaustive:
        main = None  # an unfinished search covers nothing
    base = scope.declared if main is None else main.parameters
    frontier = Frontier({}, ()) if main is None else _frontier(main, log, scope)

    searches = [result for _, result in _list_results(log, Search)]
    explored = [search for search in searches if search.exhaustive and not search.violations]
    passing = [search for search in explored if search.verdict is Verdict.HOLDS]
    lower = [search for search in passing if is_below(search.parameters, scope.declared)]
    others = _uncovered(explored, [] if main is None else [main], scope)
    begun = _list_begun(searches, base)

    walks = _list_counted_walks(log)
    walked_bounds = [run.parameters for run, _ in walks]
    walked_beyond = 0
    for run, result in walks:
        if not any(covers(search.parameters, run.parameters, scope.only_pruning) for search in explored):
            walked_beyond += result.generated_states
    cluster_sizes = {}
    if walks:
        cluster_sizes = {name: tuple(sorted({bounds[name] for bounds in walked_bounds})) for name in scope.clusters}

    up_to = [name for name, value in base.items() if name in scope.only_pruning and type(value) is int]
    rejected = [name for name in frontier.unraised if name not in scope.reasons]
    return Coverage(
        given=scope.declared,
        seen=None if main is None else base,
        begun=tuple(begun),
        walked=sum(result.generated_states for _, result in walks),
        widest=highest([scope.declared, *walked_bounds]),
        next=frontier.next,
        untried=tuple(name for name in frontier.next if not any(name in search.changed for search in begun)),
        fixed=scope.fixed,
        on_cluster=sum(result.generated_states for run, result in walks if run.kind is WalkKind.ON_CLUSTER),
        cluster_sizes=cluster_sizes,
        minimum_met=main is not None and not log.shortfall,
        also_explored=tuple(_relative(search, base) for search in others),
        simulated_only=_find_simulated_leader_change(log, base),
        unraised=frontier.unraised,
        unlimited=tuple(name for name, value in base.items() if value is ANY and name not in scope.on_messages),
        reached=reached_by(log.outcomes, scope),
        samples=tuple(samples for result in log.results for samples in result.samples),
        up_to=() if main is None else tuple(up_to),
        runs=tuple(map(_summarise, log.outcomes)),
        literals=() if main is None else scope.literals(main),
        left_out=tuple(list_left_out(log, scope, is_final=main is not None and not frontier.next)),
        passes_with=max(reversed(lower), key=_count_states).parameters if main is None and lower else None,
        walked_beyond=walked_beyond,
        reasons={**scope.reasons, **dict.fromkeys(rejected, "the model does not support the next value")},
        network_level=level,
        roles=scope.roles,
        on_messages=tuple(scope.on_messages),
        passed=tuple((search.parameters, search.network_level) for search in explored),
        sparse=_find_sparse(walked_bounds, [search.parameters for search in explored], scope),
        is_found_by_walks=any(result.violations for _, result in _list_results(log, Walks)),
        has_extended_budget=any(outcome.run.purpose is Purpose.EXTENDED for outcome in log.outcomes),
        initial_cost=_find_initial_cost(log),
    )


def lead_with(coverage: Coverage, main: SearchResult, first: SearchResult) -> Coverage:
    """Return the coverage of a check with the search that came `first` in the place of its `main` one."""
    base = coverage.seen
    if base is None:
        return coverage

    def rebase(search: PartialSearch) -> PartialSearch:
        parameters = {**base, **search.changed}
        changed = {name: value for name, value in parameters.items() if value != first.parameters[name]}
        return replace(search, changed=changed)

    explored = PartialSearch({}, main.distinct_states, main.depth, coverage.network_level), *coverage.also_explored
    others = [
        search for search in map(rebase, explored) if search.changed or search.network_level != first.network_level
    ]
    unlimited = (name for name, value in first.parameters.items() if value is ANY and name not in coverage.on_messages)
    return replace(
        coverage,
        seen=first.parameters,
        network_level=first.network_level,
        unlimited=tuple(unlimited),
        also_explored=tuple(others),
        begun=tuple(map(rebase, coverage.begun)),
    )


def is_below(searched: Parameters, declared: Parameters) -> bool:
    """Return whether a search has no higher bound than the declared ones, apart from those that it has ignored."""
    return is_within({name: declared[name] if value is ANY else value for name, value in searched.items()}, declared)


def _count_states(search: SearchResult) -> int:
    return search.distinct_states


def _find_initial_cost(log: Log) -> SearchCost | None:
    for outcome in log.outcomes:
        is_initial = isinstance(outcome.run, Search) and outcome.run.is_initial
        result = outcome.result
        if is_initial and result is not None and result.exhaustive and result.network_level == "repeating":
            return SearchCost(outcome.cost.seconds, result.distinct_states)
    return None


def _list_results[R: Run](log: Log, kind: type[R]) -> list[tuple[R, SearchResult]]:
    """Return the searches or the walks that have a result, each with it."""
    results = []
    for outcome in log.outcomes:
        if isinstance(outcome.run, kind) and outcome.result is not None:
            results.append((outcome.run, outcome.result))
    return results


def _list_counted_walks(log: Log) -> list[tuple[Walks, SearchResult]]:
    """Return the walks that count as coverage. Those that are planned for the reference engine are too few."""
    started = [(run, result) for run, result in _list_results(log, Walks) if result.distinct_states]
    return [(run, result) for run, result in started if run.engine is not WalkEngine.REFERENCE]


def _list_begun(searches: Sequence[SearchResult], base: Parameters) -> list[PartialSearch]:
    """Return the last unfinished search at each set of bounds beyond the `base`."""
    stopped = {}
    for search in searches:
        if not search.exhaustive and search.distinct_states:
            stopped[str(search.parameters)] = search
    begun = []
    for search in stopped.values():
        relative = _relative(search, base)
        changed = _numbers(relative.changed, base)
        if changed and not is_within(search.parameters, base):
            begun.append(replace(relative, changed=changed))
    return begun


def _find_simulated_leader_change(log: Log, base: Parameters) -> Parameters | None:
    """Return the bounds that allow a change of leader, if only walks have covered them."""
    for search, result in _list_results(log, Search):
        if search.purpose is Purpose.LEADER_CHANGE and result.verdict is Verdict.HOLDS:
            return None  # it may have come later, on the protocol's own network
    for walks, _ in _list_counted_walks(log):
        if walks.purpose is Purpose.LEADER_CHANGE and walks.replaces and not is_within(walks.replaces, base):
            return walks.replaces
    return None


def merge_usage(result: SearchResult, log: Log, scope: Scope) -> SearchResult:
    """Count a step as taken if any run took it, and a property as exercised if any exhaustive search did.

    What only a smaller cluster than the declared one reached keeps its warning.
    """
    if not result.exhaustive or result.doubts:
        return result
    declared = [run for run in log.results if scope.has_declared_clusters(run.parameters)]
    smaller = [run for run in log.results if not scope.has_declared_clusters(run.parameters)]
    return _merge_witnesses(_merge_steps(result, declared, smaller, scope), declared, smaller, scope)


def _merge_steps(
    result: SearchResult, declared: Sequence[SearchResult], smaller: Sequence[SearchResult], scope: Scope
) -> SearchResult:
    taken = {name: times for run in reversed(declared) for name, times in run.actions.items() if times}
    # a fault may have a budget only in other runs
    counts = {name: 0 for run in (result, *declared) for name in run.actions} | taken
    idle = idle_steps(counts)
    known = {*result.actions, *(warning.subject for warning in select_warnings(result.warnings, Code.UNTAKEN_STEP))}
    unreported = [name for name in idle if name not in known and not result.beginning]
    warnings = drop_warnings(result.warnings, Code.UNTAKEN_STEP, counts.keys() - idle)
    warnings += tuple(map(describe_idle, unreported))
    for name in [warning.subject for warning in select_warnings(warnings, Code.UNTAKEN_STEP)]:
        if sizes := [_describe_smaller(run, scope) for run in smaller if run.actions.get(name)]:
            warnings = drop_warnings(warnings, Code.UNTAKEN_STEP, [name])
            warnings += (describe_idle(name, f"was never taken, except in a smaller cluster ({sizes[0]})"),)
    actions = {name: result.actions.get(name) or counts[name] for name in (*result.actions, *unreported)}
    return replace(result, actions=actions, warnings=warnings)


def _merge_witnesses(
    result: SearchResult, declared: Sequence[SearchResult], smaller: Sequence[SearchResult], scope: Scope
) -> SearchResult:
    properties = dict(result.properties)
    warnings = result.warnings
    for name, verdict in result.properties.items():
        exercising = [run for run in (*declared, *smaller) if run.properties.get(name) is Verdict.HOLDS]
        if verdict is not Verdict.INCONCLUSIVE or not exercising:
            continue
        properties[name] = Verdict.HOLDS
        warnings = drop_warnings(warnings, Code.VACUOUS_PROPERTY, [name])
        if sizes := _describe_smaller(exercising[0], scope):
            warnings += (describe_vacuous(name, f"may be vacuous: only a smaller cluster exercised it ({sizes})"),)
    return replace(result, properties=properties, warnings=warnings)


def _describe_smaller(result: SearchResult, scope: Scope) -> str:
    """Return the sizes of the clusters that are smaller than declared, if any."""
    sizes = {name: result.parameters[name] for name in scope.clusters}
    return format_bounds({name: size for name, size in sizes.items() if size < scope.declared[name]})


def highest(bounds: Sequence[Parameters]) -> Parameters:
    """Return the highest value of each number, and the first of any other parameter."""
    return {
        name: max(parameters[name] for parameters in bounds) if type(value) is int else value
        for name, value in bounds[0].items()
    }


def _find_sparse(
    walked: Sequence[Parameters], explored: Sequence[Parameters], scope: Scope
) -> dict[str, tuple[int, ...]]:
    """Return the values that ran, for each parameter that has skipped one on its way up."""
    sparse = {}
    for name, widest in highest([scope.declared, *walked]).items():
        if type(widest) is not int or name in scope.only_pruning or name in scope.on_messages:
            continue
        wanted = range(scope.declared[name], widest + 1)
        ran = {parameters[name] for parameters in (scope.declared, *walked, *explored)}
        if any(value not in ran for value in wanted):
            sparse[name] = tuple(value for value in wanted if value in ran)
    return sparse


def _frontier(main: SearchResult, log: Log, scope: Scope) -> Frontier:
    wanted = scope.frontier(main, ()).next
    rejected = []
    for outcome in log.outcomes:
        run = outcome.run
        if not (outcome.invalid and isinstance(run, Search) and run.raises in wanted):
            continue
        if run.parameters[run.raises] == wanted[run.raises]:
            rejected.append(run.raises)
    return scope.frontier(main, rejected)


def _uncovered(searches: Iterable[SearchResult], main: Sequence[SearchResult], scope: Scope) -> list[SearchResult]:
    """Return the searches that neither the main one nor any other covers."""
    distinct = {(*map(str, other.parameters.values()), other.network_level): other for other in searches}
    kept = []
    for _, search in sorted(distinct.items()):
        others = [*main, *(other for other in distinct.values() if other is not search)]
        wider = (other for other in others if includes(other.network_level, search.network_level))
        if not any(covers(other.parameters, search.parameters, scope.only_pruning) for other in wider):
            kept.append(search)
    return kept


def _relative(search: SearchResult, base: Parameters) -> PartialSearch:
    changed = {name: value for name, value in search.parameters.items() if value != base[name]}
    return PartialSearch(changed, search.distinct_states, search.depth, search.network_level)


def _numbers(changed: Parameters, base: Parameters) -> Parameters:
    return {name: value for name, value in changed.items() if ANY not in (value, base[name])}


def _next_network(outcome: Outcome) -> str:
    return "at-most-once delivery" if outcome.consumption else "a bounded network"


def _cause(outcome: Outcome) -> str:
    if outcome.consumption is None:
        return outcome.fallback.reason if outcome.fallback else ""
    return f"{' and '.join(sorted(outcome.consumption.needed))} must not be repeated"


def _summarise(outcome: Outcome) -> RunSummary:
    run = outcome.run
    result = outcome.result
    if outcome.lacks_native:
        ending = "the model cannot be compiled at these bounds"
    elif outcome.is_skipped:
        ending = "a step has too many choices" if run.left_out and isinstance(run, Search) else "the budget was used up"
    elif result is None:
        ending = str(outcome.stop or outcome.invalid or f"needs {_next_network(outcome)}: {_cause(outcome)}")
    elif result.violations:
        ending = f"{result.violations[0].name} is violated"
    elif outcome.unfinished:
        ending = str(outcome.unfinished)
    elif ALL_STATES in result.reached:
        ending = f"{result.generated_states:,} steps, then all {result.distinct_states:,} states"
    elif isinstance(run, Walks):
        ending = f"{result.generated_states:,} steps"
    else:
        ending = f"all {result.distinct_states:,} states" if result.exhaustive else "too many states"
    kind = "walks" if isinstance(run, Walks) else "search"
    parameters = run.parameters if result is None else result.parameters
    level: NetworkLevel = "declared"
    if isinstance(run, Search) and run.any_messages:
        level = "at-most-once" if run.consumption else "repeating"
    return RunSummary(kind, str(run.purpose), parameters, run.is_required, ending, level)
