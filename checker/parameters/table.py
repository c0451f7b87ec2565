"""One record for each parameter of a program, with all that the analyses have decided about it."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable
from typing import NamedTuple

from ...models.language.limits import declared_limits
from ...models.language.memo import once_per_check
from ..ir.program import Program
from ..ir.type_bounds import parameters_read
from .durations import TimeRole, classify_time_parameters
from .kinds import ParameterKind, find_parameter_kinds
from .roles import (
    ParameterRole,
    byzantine_thresholds,
    constrained_parameters,
    explain_fixed,
    find_declared_roles,
    time_constants,
)


class ParameterFacts(NamedTuple):
    """The meaning of one parameter, or of the size of one cluster."""

    name: str
    role: ParameterRole | None = None
    """It decides whether and how a check raises the parameter. None if that is no integer."""
    fixed_because: str = ""
    """The reason, for users, that a cluster or a bound has the role of a protocol constant."""
    kind: ParameterKind | None = None
    """It decides whether a step beyond the parameter is a bug. None if that is undeclared and prunes nothing."""
    time_role: TimeRole | None = None
    """None unless a duration or the accuracy of clocks depends on the parameter."""
    is_constant: bool = False
    """Whether another value gives another protocol: it is no bound, and code reads it or it is a declared limit."""
    is_constrained: bool = False
    """Whether it is derived, or appears in a `@fits` method."""
    is_search_bound: bool = False
    """Whether it is declared as a bound of the search."""
    is_time: bool = False
    """Whether it is a duration or an accuracy, and neither a counter nor a length."""
    counts_byzantine: bool = False
    """Whether it is a number of Byzantine processes, or a threshold that is derived from one."""
    ends_runs: bool = False
    """Whether a guard compares it with a counter that never goes back, so that it only limits the length of a run."""


class ParameterTable:
    """The records of a program, in the order of its clusters and then of its parameters."""

    def __init__(self, records: Iterable[ParameterFacts]) -> None:
        self._records = {record.name: record for record in records}

    def __getitem__(self, name: str) -> ParameterFacts:
        return self._records[name]

    def select(self, test: Callable[[ParameterFacts], object]) -> list[str]:
        """Return the names of the parameters that pass a test."""
        return [name for name, record in self._records.items() if test(record)]

    def with_role(self, *roles: ParameterRole) -> list[str]:
        """Return the parameters that have one of these roles."""
        return self.select(lambda record: record.role in roles)

    @property
    def roles(self) -> dict[str, ParameterRole]:
        """The role of each integer parameter and cluster."""
        return {name: record.role for name, record in self._records.items() if record.role is not None}

    @property
    def kinds(self) -> dict[str, ParameterKind]:
        """The kind of each parameter that is declared, or that bounds a type or the network, in alphabetical order."""
        return {name: record.kind for name, record in sorted(self._records.items()) if record.kind is not None}

    @property
    def limits(self) -> frozenset[str]:
        """The limits of the design."""
        return self._with_kind(ParameterKind.LIMIT, ParameterKind.DECLARED_LIMIT)

    @property
    def enforced(self) -> frozenset[str]:
        """The undeclared parameters that steps read. A violation beyond one of them counts."""
        return self._with_kind(ParameterKind.ENFORCED, ParameterKind.LIMIT)

    @property
    def doubtful(self) -> frozenset[str]:
        """The undeclared parameters whose bounds are claims, since they may prune the very step that is a bug."""
        return self.enforced | self._with_kind(ParameterKind.OBSERVED)

    @property
    def search_bounds(self) -> frozenset[str]:
        """The parameters that are declared as bounds of the search."""
        return frozenset(self.select(lambda record: record.is_search_bound))

    @property
    def run_lengths(self) -> frozenset[str]:
        """The parameters that only end a run, whether or not a type names them."""
        return frozenset(self.select(lambda record: record.ends_runs))

    @property
    def constants(self) -> frozenset[str]:
        """The protocol constants, of any type."""
        return frozenset(self.select(lambda record: record.is_constant))

    @property
    def constrained(self) -> frozenset[str]:
        """The parameters that are derived, or appear in a `@fits` method."""
        return frozenset(self.select(lambda record: record.is_constrained))

    @property
    def times(self) -> frozenset[str]:
        """The durations of timers, and the accuracy of clocks."""
        return frozenset(self.select(lambda record: record.is_time))

    @property
    def byzantine(self) -> frozenset[str]:
        """The numbers of Byzantine processes, and the thresholds that are derived from them."""
        return frozenset(self.select(lambda record: record.counts_byzantine))

    def _with_kind(self, *kinds: ParameterKind) -> frozenset[str]:
        return frozenset(self.select(lambda record: record.kind in kinds))


@once_per_check
def describe_parameters(program: Program, indirect: Collection[str] = ()) -> ParameterTable:
    """Return the record of each parameter and cluster. Those in `indirect` count as bounds of a range."""
    reasons = explain_fixed(program, indirect)
    roles = find_declared_roles(program) | dict.fromkeys(indirect, ParameterRole.BOUND)
    roles |= dict.fromkeys(reasons, ParameterRole.RULE)
    kinds, time_roles = find_parameter_kinds(program), classify_time_parameters(program)
    constrained, times = constrained_parameters(program), time_constants(program)
    byzantine = byzantine_thresholds(program)
    parameters = [parameter.name for parameter in program.parameters]
    read = parameters_read(program.functions.values()) | declared_limits(program.cls)

    def describe(name: str) -> ParameterFacts:
        role = roles.get(name)
        return ParameterFacts(
            name,
            role,
            fixed_because=reasons.get(name, ""),
            kind=kinds.by_name.get(name),
            time_role=time_roles.get(name),
            is_constant=name in parameters and name in read and role in (None, ParameterRole.RULE),
            is_constrained=name in constrained,
            is_search_bound=name in kinds.search_bounds,
            is_time=name in times,
            counts_byzantine=name in byzantine,
            ends_runs=name in kinds.run_lengths,
        )

    return ParameterTable(map(describe, [*(cluster.name for cluster in program.clusters), *parameters]))
