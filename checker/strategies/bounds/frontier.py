"""The bounds that could still add states to a finished search, and the reasons that others keep their values.

If a search at `terms=2 entries=2` pruned steps only at `terms`, its frontier is `terms=3`. Leaving a bound out of the
frontier tells the user that no higher value matters, so every doubt means that it is in.

A higher range or length of a field or message field, a higher capacity or a looser constraint can matter only if the
bound pruned a step or state. With any other use it always can: an argument's range, a guard, the keys of a `Map`, or a
number of faults or processes.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import replace
from functools import partial

from ....models.language.parameters import without_derived
from ...core import ANY, SearchResult
from ...core.runs import Frontier, Scope
from ...parameters import ParameterRole
from ...parameters.uses import Use
from .adjust import increase
from .facts import Bounds


def build_scope(bounds: Bounds) -> Scope:
    """Return the facts that turn the runs of a check into coverage."""
    scope = Scope(
        bounds.declared,
        bounds.fixed,
        partial(find_frontier, bounds),
        bounds.only_pruning,
        bounds.clusters,
        bounds.on_messages,
    )
    reasons = dict(_explain_kept(bounds))
    return replace(
        scope,
        literals=partial(_limiting_literals, bounds),
        reasons=reasons,
        roles=_name_roles(bounds),
        interchangeable=bounds.interchangeable,
        limiting=partial(_limiting_parameters, bounds),
    )


def _explain_kept(bounds: Bounds) -> Iterator[tuple[str, str]]:
    """Yield each parameter and cluster that keeps its value, with the reason."""
    for name in bounds.fixed:
        if name in bounds.reasons:
            yield name, bounds.reasons[name]
        elif name in bounds.times:
            yield name, "timing"
        elif name not in without_derived(type(bounds.protocol), bounds.declared):
            yield name, "derived"
        else:
            yield name, "a constant"
    for name in bounds.names_with_role(ParameterRole.CLUSTER):
        if bounds.declared[name] == 1 and bounds.is_single(name):
            yield name, "a single process"


def _limiting_parameters(bounds: Bounds, search: SearchResult) -> frozenset[str]:
    return bounds.uses.limiting([name for name, times in search.cut.items() if times])


def find_unmet(bounds: Bounds, search: SearchResult) -> frozenset[str]:
    """Return the bounds of which no higher value could add a state or a violation to an exhaustive search."""
    numbers = (name for name in bounds.only_pruning if type(search.parameters[name]) is int)
    return frozenset(numbers) - _limiting_parameters(bounds, search)


def _name_roles(bounds: Bounds) -> dict[str, tuple[str, ...]]:
    rounds = bounds.rounds or bounds.fixed_rounds
    return {
        "voters": tuple(name for name in bounds.roles if name in bounds.majorities and name in bounds.clusters),
        "rounds": (rounds,) if rounds else (),
        "items": tuple(bounds.items),
        "budgets": tuple(bounds.budgets),
        "messages": bounds.capacities,
        "faults": tuple(sorted(bounds.uses.used_as([Use.FAULTS]))),
        "actors": (*(cluster.name for cluster in bounds.program.clusters), *bounds.members),
    }


def _limiting_literals(bounds: Bounds, search: SearchResult) -> tuple[str, ...]:
    """Return the literal bounds of which a higher value could add states to an exhaustive search."""
    limiting = []
    for literal in bounds.literals:
        is_ignored = literal.is_ignored(search.network_level)
        is_roomy = literal.keyword == "capacity" and not search.cut.get("capacity")
        if not (is_ignored or is_roomy):
            limiting.append(str(literal))
    return tuple(limiting)


def find_frontier(bounds: Bounds, search: SearchResult, rejected: Collection[str] = ()) -> Frontier:
    """Return the next value of each bound that could add states to an exhaustive search, except the `rejected`."""
    on_network = replace(bounds, any_messages=search.any_messages)
    current = bounds.of_search(search)
    cut = [name for name, times in search.cut.items() if times]
    unlimited = [name for name, value in search.parameters.items() if value is ANY]
    names = (
        name for name in on_network.raisable if name not in (*unlimited, *rejected) and bounds.can_be_raised(name, cut)
    )
    raised = {name: increase(on_network, current, name) for name in names}
    higher = {name: parameters[name] for name, parameters in raised.items() if parameters != current}
    return Frontier(higher, on_network.left_unraised(cut, [*higher, *unlimited]))
