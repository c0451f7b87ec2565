"""Lean bounds: every bound is at its floor, but for the rounds and at most two others.

A vote that is counted two terms late needs four terms and two messages in flight, and nothing else. With a third entry
or a second change of membership beside them, no search gets that far, and walks spend their steps on those.

The *floor* has the least bounds that leave each feature of a model in use: one crash, one timeout, two requests.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import combinations_with_replacement
from typing import NamedTuple

from ....models.language import ModelError
from ....models.language.protocol import explicit_parameters
from ...core import Parameters
from ...ir import SymbolT
from ...ir.actors import find_actors, size_names
from ...parameters import ParameterRole
from ...parameters.subjects import counted_groups
from ...semantics import Outcome, PropertyFailed, System
from ..bounds import adjust
from ..bounds.facts import Bounds
from .templates import is_costly

DEEP_ROUNDS = 3, 4
"""The rounds of the rows that raise other bounds too. The rounds alone also take the values below."""

LEAST_ITEMS = 2
"""The floor of a count of items or of messages. With one, no two processes can differ, and no message can wait."""

EVENTS_PER_ROUND = 2

LEAST_VOTERS = 3
"""The size to which a row may raise the voters, so that a quorum can do without one."""

MANY = 5
"""The declared value from which a bound stays as it is, unless it has rounds or items. One round may need that many."""


class LeanRow(NamedTuple):
    """Some bounds, with the number of their `rounds` and the other bounds that they have `raised`.

    If they have shrunk a group, they stand for the same bounds with its declared size.
    """

    parameters: Parameters
    stands_for: Parameters | None
    rounds: int
    raised: tuple[str, ...]


def list_lean_rows(bounds: Bounds, *, may_shrink: bool) -> list[LeanRow]:
    """Return the rows, by the number of bounds that they raise.

    If it `may_shrink` the groups that do not vote, they have one member, which can often play the parts of all. To
    raise such a group gives it its declared size.
    """
    floor = find_floor(bounds)
    others = list(_list_others(bounds)) if may_shrink else []
    names = _list_raised(bounds, others)
    wanted: list[tuple[int, tuple[str, ...]]] = [(rounds, ()) for rounds in range(1, DEEP_ROUNDS[-1] + 1)]
    for count in 1, 2:
        wanted += [(rounds, some) for rounds in DEEP_ROUNDS for some in combinations_with_replacement(names, count)]
    rows: list[LeanRow] = []
    for rounds, raised in wanted:
        whole = adjust.raise_to(bounds, floor, dict.fromkeys(bounds.round_counters, rounds))
        for name in raised:
            if name not in others:
                whole = adjust.raise_to(bounds, whole, {name: _next_value(bounds, name, whole[name])})
        parameters = adjust.update(bounds, whole, {name: 1 for name in others if name not in raised})
        if all(parameters != row.parameters for row in rows) and not is_costly(bounds, parameters):
            rows.append(LeanRow(parameters, None if parameters == whole else whole, rounds, raised))
    return rows


def plan_ample_events(bounds: Bounds) -> LeanRow | None:
    """Return the row with the most rounds, and with so many faults and events that a walk can waste some, if any.

    A change of leader may take two crashes. A walk that spends one where it does no harm would end early.
    """
    names = *bounds.budgets, *bounds.names_with_role(ParameterRole.FAULTS)
    rounds = DEEP_ROUNDS[-1]
    lean = adjust.raise_to(bounds, find_floor(bounds), dict.fromkeys(bounds.round_counters, rounds))
    ample = adjust.raise_to(
        bounds, lean, {name: EVENTS_PER_ROUND * rounds for name in names if name not in bounds.item_counts}
    )
    if ample == lean or is_costly(bounds, ample):
        return None
    return LeanRow(ample, None, rounds, names)


def find_floor(bounds: Bounds) -> Parameters:
    """Return the floor. Each bound takes the least value that the model accepts, and that has an initial state."""
    floor = bounds.declared
    for name in bounds.raisable:
        declared = bounds.declared[name]
        if name in bounds.clusters or (declared >= MANY and name not in (*bounds.round_counters, *bounds.items)):
            continue
        least = LEAST_ITEMS if name in bounds.item_counts else 1
        if name in bounds.capacities:
            least = max(LEAST_ITEMS, declared)
        for value in range(least, max(least, declared) + 1):
            lower = adjust.set_to(bounds, floor, {name: value})
            if lower[name] == value and (value >= declared or _has_initial_state(bounds, lower)):
                floor = lower
                break
    return floor


def _has_initial_state(bounds: Bounds, parameters: Parameters) -> bool:
    with suppress(ModelError, PropertyFailed):
        system = System(type(bounds.protocol)(**parameters))
        return any(isinstance(tried, Outcome) and system.within(tried.state) for _, tried in system.attempts(None))
    return False


def _list_raised(bounds: Bounds, others: Sequence[str]) -> list[str]:
    """Return the bounds that a row may raise beside the rounds, those that most bugs need first."""
    voters = [name for name in bounds.resizable if bounds.declared[name] < LEAST_VOTERS]
    ordered = *bounds.items, *bounds.budgets, *bounds.other_ranges, *voters, *others, *bounds.raisable
    kept = {*bounds.round_counters, *bounds.clusters}.difference(voters, others)
    return [name for name in dict.fromkeys(ordered) if name not in kept]


def _next_value(bounds: Bounds, name: str, value: int) -> int:
    if name in bounds.clusters:
        return LEAST_VOTERS
    if name in bounds.capacities or value >= MANY:
        return value + max(2, value // 2)
    if name in bounds.other_ranges:  # Its first values are often used up before anything else can happen.
        return max(value + 2, min(bounds.declared[name] + 2, MANY))
    return value + 1


def _list_others(bounds: Bounds) -> Iterator[str]:
    """Yield the groups beside the voters whose members are alike, and whose number no step or property uses."""
    program = bounds.program
    if not (bounds.resizable and bounds.grows):
        return
    kept = {*bounds.majorities, *bounds.byzantine, *explicit_parameters(bounds.protocol), bounds.lone_client}
    kept |= counted_groups(program, program.functions)
    kept |= program.asymmetric
    for group in find_actors(program).groups:
        if not isinstance(group, SymbolT) or group.cls.__name__ in program.asymmetric:
            kept |= size_names(group)
    for name in bounds.raisable:
        is_group = name in bounds.clusters or (name in bounds.members and bounds.roles[name] is ParameterRole.SYMBOLS)
        if is_group and name not in kept:
            yield name
