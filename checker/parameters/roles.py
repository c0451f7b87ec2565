"""Classify a protocol's parameters, to decide which ones automatic bounds may raise.

    terms: int = 2     # in `Range(0, "terms")`: a `BOUND`, and a higher one is the same protocol
    quorum: int = 2    # in `len(self.votes) >= self.quorum`: a `RULE`, which also fixes the size of the cluster

Both errors have a price. Raising a rule checks another protocol, and can report a violation that the user's does not
have. Fixing a bound can miss a bug behind a pass, which is worse. So a parameter that sizes a type is raised unless
`explain_fixed` has a reason, and the result prints that reason.
"""

from __future__ import annotations

import os
from collections.abc import Collection, Iterator, Mapping
from enum import Enum

from ...models.language import Bag, Fifo
from ...models.language.domains import Bound
from ...models.language.faults import byzantine_parameters, counted_faults
from ...models.language.limits import declared_limits
from ...models.language.memo import once_per_check
from ...models.language.parameters import Derived, dependent_parameters
from ..ir.callgraph import reachable_functions
from ..ir.program import Program
from ..ir.quorums import halved_groups
from ..ir.type_bounds import (
    bounds_of,
    names_in_bounds,
    parameters_read,
    state_types,
)
from ..ir.types import Int
from .durations import TimeRole, classify_time_parameters
from .kinds import find_parameter_kinds
from .subjects import counted_groups, length_bounds, symbol_classes
from .thresholds import Threshold, find_thresholds
from .uses import IN_STEPS, ParameterUses, Use


class ParameterRole(Enum):
    """The purpose of a parameter.

    A `RULE` is a protocol constant, such as a quorum size. Another value gives a different protocol, not a larger
    instance of the same one.
    """

    FAULTS = "budget of tolerated faults"
    HARM = "budget of faults that the protocol does not claim to tolerate"
    CAPACITY = "limit on messages in flight"
    BOUND = "bound of a range or sequence"
    SYMBOLS = "number of symbols"
    CLUSTER = "number of processes"
    RULE = "protocol constant"


@once_per_check
def find_declared_roles(program: Program) -> dict[str, ParameterRole]:
    """Return the role that the declarations give each integer parameter and cluster, before `explain_fixed`."""
    types = set(state_types(program))
    symbols = {cls.size for cls in symbol_classes(program)}
    ranges = names_in_bounds(bound for type_ in types for bound in bounds_of(type_))
    ranges |= find_parameter_kinds(program).search_bounds
    named = {
        ParameterRole.RULE: byzantine_thresholds(program),
        ParameterRole.CLUSTER: {cluster.name for cluster in program.clusters},
        ParameterRole.FAULTS: names_in_bounds(_faults(program, promised=True)),
        ParameterRole.HARM: names_in_bounds(_faults(program, promised=False)),
        ParameterRole.CAPACITY: names_in_bounds(
            [program.network.capacity] if isinstance(program.network, Bag | Fifo) else []
        ),
        ParameterRole.SYMBOLS: names_in_bounds(symbols),
        ParameterRole.BOUND: ranges - time_constants(program),
    }
    numbers = [p.name for p in program.parameters if isinstance(p.type, Int)]
    known = (*(cluster.name for cluster in program.clusters), *numbers)
    return {name: next((role for role, names in named.items() if name in names), ParameterRole.RULE) for name in known}


def _faults(program: Program, *, promised: bool) -> Iterator[Bound]:
    yield from (fault.times for fault in counted_faults(program.faults) if fault.promised is promised)
    if promised and isinstance(program.network, Bag):
        yield program.network.duplicates


def explain_fixed(program: Program, indirect: Collection[str] = ()) -> dict[str, str]:
    """Return the clusters and bounds that are part of the design all the same, each with the reason for users."""
    roles = find_declared_roles(program) | dict.fromkeys(indirect, ParameterRole.BOUND)
    reasons: dict[str, str] = {}
    resized = _resized_by_presets(program, roles)
    for group, constant, place, is_position in loose_thresholds(program, tuple(indirect)):
        if group not in resized:
            where = f"{os.path.basename(place.file)}:{place.line}"
            compared = "the position of one" if is_position else "a count"
            reasons.setdefault(group, f"{where} compares {compared} of them with the constant {constant}")
    for limit in program.limits:
        if limit.most is not None:
            reasons[limit.parameter] = limit.because
    for name in sorted(find_parameter_kinds(program).fixed):
        if name in declared_limits(program.cls):
            reasons[name] = "a declared limit"
        elif roles.get(name) in (ParameterRole.BOUND, ParameterRole.CAPACITY, ParameterRole.FAULTS):
            reasons.setdefault(name, "a limit that the steps enforce")
    return reasons


@once_per_check
def loose_thresholds(program: Program, indirect: tuple[str, ...] = ()) -> list[Threshold]:
    """Return where a count or position of voters meets a constant that neither `derived` nor `@fits` relates to them.

    Voters are processes, or the members of a range or symbol whose number no step halves.
    """
    roles = find_declared_roles(program) | dict.fromkeys(indirect, ParameterRole.BOUND)
    related = constrained_parameters(program) | time_constants(program)
    constants = {name for name, role in roles.items() if role is ParameterRole.RULE} - related
    if not constants:
        return []
    voters = {cluster.name for cluster in program.clusters}
    for name in counted_groups(program, program.steps) - halved_groups(program):
        if roles.get(name) in (ParameterRole.BOUND, ParameterRole.SYMBOLS):
            voters.add(name)
    bounds = [name for name, role in roles.items() if role is ParameterRole.BOUND]
    return [threshold for threshold in find_thresholds(program, constants, bounds) if threshold.group in voters]


def _resized_by_presets(program: Program, roles: Mapping[str, ParameterRole]) -> set[str]:
    """Return the parameters and clusters that have another value in a preset that sets no protocol constant."""
    presets = [
        size.parameters
        for size in program.cls.sizes
        if all(roles.get(name) is not ParameterRole.RULE for name in size.parameters)
    ]
    defaults = {**program.cls._defaults, **{cluster.name: cluster.size for cluster in program.clusters}}
    return {name for preset in presets for name, value in preset.items() if value != defaults.get(name)}


def indirect_bounds(program: Program, uses: ParameterUses) -> set[str]:
    """Return the parameters that no range names, but that a constraint alone reads or that a bound is derived from."""
    roles = find_declared_roles(program)

    def is_indirect(name: str) -> bool:
        derived = dependent_parameters(program.cls, [name]) - {name}
        is_source = any(roles.get(parameter) is ParameterRole.BOUND for parameter in derived)
        return is_source or uses.of(name) - {Use.FITS, Use.DERIVED} == {Use.CONSTRAINT}

    found = {name for name, role in roles.items() if role is ParameterRole.RULE and is_indirect(name)}
    return found - byzantine_thresholds(program) - time_constants(program)


@once_per_check
def time_constants(program: Program) -> frozenset[str]:
    """Return the parameters of durations and clocks, except counters such as the attempts of a backoff."""
    roles = classify_time_parameters(program)
    return frozenset(name for name, role in roles.items() if role is not TimeRole.COUNTER) - length_bounds(program)


@once_per_check
def byzantine_thresholds(program: Program) -> frozenset[str]:
    """Return the numbers of Byzantine processes, and the parameters derived from them that steps compute with."""
    counts = byzantine_parameters(program.cls)
    derived = dependent_parameters(program.cls, counts) - counts
    if not derived:
        return counts
    computed = {use.parameter for use in ParameterUses(program).all if use.use in IN_STEPS and not use.widens}
    return counts | (derived & computed & parameters_read(reachable_functions(program, *program.steps)))


def constrained_parameters(program: Program) -> set[str]:
    """Return the parameters that are derived or appear in a `@fits` constraint."""
    derived = {parameter.name for parameter in program.parameters if isinstance(parameter.default, Derived)}
    return derived | parameters_read(program.functions[name] for name in program.rules)
