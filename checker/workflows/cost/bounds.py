"""Selection of the lowest bounds within which one request can be decided."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from itertools import combinations_with_replacement

from ....models.language import Crash, ModelError, Protocol
from ....models.language.arithmetic import names_in
from ...frontend import compile_model
from ...ir.callgraph import reachable_functions
from ...ir.expressions import Parameter
from ...ir.program import Program
from ...ir.walk import walk
from ...parameters import ParameterRole, describe_parameters
from ...parameters.subjects import history_only_bounds
from ...semantics import State, System

AMPLE_CAPACITY = 1000

MAX_TOTAL_INCREASE = 4

_BASE_VALUES = {
    ParameterRole.FAULTS: 0,
    ParameterRole.HARM: 0,
    ParameterRole.SYMBOLS: 1,
    ParameterRole.CAPACITY: AMPLE_CAPACITY,
}


class CostBounds:
    """Parameters for cost analysis: ample network capacity and one client value. Those in `fixed` are unchanged."""

    def __init__(self, protocol: Protocol, fixed: Collection[str] = ()) -> None:
        program = compile_model(protocol)
        self._protocol = protocol
        self.asymmetric = program.asymmetric
        parameters = describe_parameters(program)
        self._roles = {name: role for name, role in parameters.roles.items() if name not in fixed}
        counted = history_only_bounds(program) & self._roles.keys()
        self._raised = [
            name for name, role in self._roles.items() if role is ParameterRole.BOUND and name not in counted
        ]
        self._least = {name: _BASE_VALUES[role] for name, role in self._roles.items() if role in _BASE_VALUES}
        crashes = {name for fault in program.faults if isinstance(fault, Crash) for name in names_in(fault.times)}
        crashes -= parameters.byzantine
        self._counted = counted | (crashes & self._roles.keys())
        self._bounds = parameters.with_role(ParameterRole.BOUND)
        self._capacities = parameters.with_role(ParameterRole.CAPACITY)
        self._widened = [
            name for name in (*self._bounds, *sorted(crashes)) if name not in _find_semantic_parameters(program)
        ]

    def protocols(self, times: int = 1) -> Iterator[Protocol]:
        """Yield the protocol with increasing bounds, skipping invalid combinations.

        `times` is the budget for each kind of failure and for counters that only history variables use.
        """
        least = self._least | dict.fromkeys(self._counted, times)
        # Leave disabled features, such as membership changes, off: they only enlarge the search.
        lowest = {name: min(1, self._protocol.parameters[name]) for name in self._raised}
        for more in range(MAX_TOTAL_INCREASE + 1):
            for names in combinations_with_replacement(self._raised, more):
                yield from _try_parameters(
                    self._protocol, least | {name: n + names.count(name) for name, n in lowest.items()}
                )

    def bounds(self, protocol: Protocol) -> dict[str, int]:
        """Return the parameters that bound ranges and sequences."""
        return {name: protocol.parameters[name] for name in self._bounds}

    def widen(self, protocol: Protocol, more: int) -> Protocol:
        """Raise bounds and crash budgets by `more`, even fixed ones, where the parameter constraints allow."""
        higher = {name: protocol.parameters[name] + more for name in self._widened}
        higher |= dict.fromkeys(self._capacities, AMPLE_CAPACITY)
        for raised in (higher, *({name: value} for name, value in higher.items())):
            protocol = next(_try_parameters(protocol, raised), protocol)
        return protocol

    def fit_capacity(self, system: System, states: Collection[State]) -> Protocol:
        """Return the protocol with just enough network capacity for `states`."""
        limit = max(len(list(system.network_semantics.contents(state.network))) for state in states)
        capacities = [name for name, role in self._roles.items() if role is ParameterRole.CAPACITY]
        return system.protocol.with_parameters(**dict.fromkeys(capacities, max(1, limit)))


def _try_parameters(protocol: Protocol, parameters: Mapping[str, int]) -> Iterator[Protocol]:
    try:
        yield protocol.with_parameters(**parameters)
    except ModelError as error:
        if error.code != "does-not-fit":
            raise


def _find_semantic_parameters(program: Program) -> set[str]:
    """Return cluster sizes and parameters that steps read. Changing these changes the protocol."""
    nodes = walk(*reachable_functions(program, *program.steps))
    return {node.name for node in nodes if isinstance(node, Parameter)} | {cluster.name for cluster in program.clusters}
