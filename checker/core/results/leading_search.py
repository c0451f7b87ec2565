"""The choice of the search with which a result leads, and from which the bounds are raised further.

It is the search on the `exhaustive` line. Suppose that these have finished, in this order:

    terms=2 crashes=0       the initial bounds
    terms=3 crashes=0       higher, so it takes the lead
    terms=3 crashes=2       higher again, but only `terms` prunes a step: the second crash adds no state
    terms=4 crashes=1       lower in `crashes`, which did not matter. It leads if it has more states

A search that allows a change of leader takes the lead even if it had to lower another bound. And if the protocol turns
out to need its own network at higher bounds, a search of that network leads instead of one on the unbounded network.

The choice is never the evidence for a pass. The result lists every finished search that the leading one does not cover.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from ..run_kinds import Purpose, SearchKind
from ..runs import Outcome, Search, is_within
from .coverage import Parameters
from .search_result import SearchResult, Verdict


class _Searched(NamedTuple):
    run: Search
    result: SearchResult


def main_search(outcomes: Sequence[Outcome]) -> SearchResult | None:
    """Return the `highest_search`, unless the protocol's own network has got further than the unbounded attempts."""
    highest = highest_search(outcomes)
    searches = _list_searches(outcomes)
    attempts = [searched for searched in searches if searched.run.is_unbounded_attempt]
    if highest is None or not highest.exhaustive or not any(attempt.result is highest for attempt in attempts):
        return highest
    refuted = [outcome.run.parameters for outcome in outcomes if outcome.is_refuted]

    def is_further(own: Parameters) -> bool:
        # Bounds at which the protocol relies on its network say more than lower ones at which it does not.
        if any(is_within(parameters, own) for parameters in refuted):
            return is_within(attempts[0].run.parameters, own)
        is_raised = any(own[name] != value for name, value in _pruning(highest).items())
        return is_raised and is_within(highest.parameters, own)

    bounded = [search for search in searches if not search.run.any_messages]
    passed = [search for search in bounded if search.result.verdict is Verdict.HOLDS]
    rivals = [each for each in passed if each.run.kind is not SearchKind.DOUBLED and is_further(each.result.parameters)]
    if not rivals:
        return highest
    return max(rivals, key=lambda rival: (rival.run.kind is SearchKind.LEADING, rival.result.distinct_states)).result


def highest_search(outcomes: Iterable[Outcome]) -> SearchResult | None:
    """Return the exhaustive search that covers most, or else the last one at the initial bounds.

    Unbounded attempts are not compared with other searches. The first initial search that finished selects the kind.
    """
    searches = _list_searches(outcomes)
    last = None
    for number, (run, result) in enumerate(searches):
        if run.is_initial and result.exhaustive:
            return _choose(
                result,
                [
                    later
                    for later in searches[number + 1 :]
                    if later.run.is_unbounded_attempt == run.is_unbounded_attempt
                ],
            )
        if run.is_initial:
            last = result
    return last


def _list_searches(outcomes: Iterable[Outcome]) -> list[_Searched]:
    searches = []
    for outcome in outcomes:
        if isinstance(outcome.run, Search) and outcome.result is not None:
            searches.append(_Searched(outcome.run, outcome.result))
    return searches


def _choose(initial: SearchResult, later: Sequence[_Searched]) -> SearchResult:
    highest = initial
    passed = [initial]
    for run, result in later:
        if not result.exhaustive or result.verdict is Verdict.INCONCLUSIVE:
            continue
        passed.append(result)
        is_preferred = run.purpose is Purpose.LEADER_CHANGE and result.any_messages == highest.any_messages
        if run.kind is SearchKind.LEADING and (is_preferred or is_within(highest.parameters, result.parameters)):
            highest = result
    return _with_most_states(highest, passed)


def _with_most_states(highest: SearchResult, passed: Sequence[SearchResult]) -> SearchResult:
    """Return the search with the most states, of those that raise only bounds that have pruned the `highest` one.

    Such a search may be lower in the bounds that added no state to that one.
    """
    alike = [result for result in passed if result.network_level == highest.network_level]
    equal = (result for result in alike if result.distinct_states == highest.distinct_states)
    lowest = next(result.parameters for result in equal if is_within(result.parameters, highest.parameters))
    candidates = [highest]
    pruning = _pruning(highest)
    for result in alike:
        if is_within(lowest, result.parameters) and is_within({**result.parameters, **pruning}, highest.parameters):
            candidates.append(result)
    return max(candidates, key=lambda result: result.distinct_states)


def _pruning(search: SearchResult) -> Parameters:
    """Return the parameters that have pruned a step of a search."""
    return {name: value for name, value in search.parameters.items() if search.cut.get(name)}
