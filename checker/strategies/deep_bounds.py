"""Bounds for random walks that are far above those of any exhaustive search.

A walk costs little more at high bounds, and a deep bug is much more likely where rounds and logs do not run out.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from functools import reduce

from ...models.language import Fifo, ModelError
from ...models.semantics import System
from ..core import Parameters
from ..engines.native.layout.state import StateLayout
from ..engines.native.running import SLOTS
from ..ir import Program
from ..ir.roles import ParameterRole, history_only_bounds
from .bounds import Bounds

ROUNDS = 8
LENGTHS = (4, 2, 1)
"""The lengths of sequences to try. A message that carries a long one may not fit the native engine."""

EVENTS = 12
"""The budget of events in a whole run, such as requests."""

MESSAGES_PER_PROCESS = 5
"""The room in a network without queues. Messages to a sleeping process pile up."""


def deep_bounds(program: Program, bounds: Bounds, base: Parameters) -> Parameters | None:
    """Return bounds of at least `base` with its cluster sizes, or None if none suit the native engine."""
    totals = history_only_bounds(program)

    def at_length(length: int) -> Parameters:
        def least(name: str) -> int:
            if name == bounds.rounds:
                return ROUNDS
            return length if name in bounds.lengths else EVENTS if name in totals else bounds.given[name] + length // 2

        return _raise_all(program, bounds, base, {name: least(name) for name in _ranges(bounds)}, faults=2)

    return _first_native(program, bounds, map(at_length, LENGTHS))


def far_bounds(program: Program, bounds: Bounds, base: Parameters, by: int) -> Parameters:
    """Return `base` with every range and fault budget raised `by` that much, but sequences only as far as fits."""

    def at_length(length: int) -> Parameters:
        ranges = {name: bounds.given[name] + (length if name in bounds.lengths else by) for name in _ranges(bounds)}
        return _raise_all(program, bounds, base, ranges, faults=by)

    return _first_native(program, bounds, map(at_length, (by, *LENGTHS))) or at_length(by)


def _ranges(bounds: Bounds) -> list[str]:
    return [name for name in bounds.order if bounds.roles[name] is ParameterRole.BOUND]


def _raise_all(
    program: Program, bounds: Bounds, base: Parameters, ranges: Mapping[str, int], faults: int
) -> Parameters:
    """Return `base` with at least these ranges and faults, two of each symbol, and room for their messages."""
    processes = sum(base[each.name] for each in program.clusters)
    least = dict(ranges)
    for name in bounds.order:
        if bounds.roles[name] is ParameterRole.CAPACITY:
            room = 0 if isinstance(program.network, Fifo) else MESSAGES_PER_PROCESS * processes
            least[name] = max(room, 3 * bounds.given[name])
        elif bounds.roles[name] in (ParameterRole.FAULTS, ParameterRole.SYMBOLS):
            least[name] = faults if bounds.roles[name] is ParameterRole.FAULTS else 2
    wanted = {name: value for name, value in least.items() if value > base[name]}

    def raise_one(current: Parameters, name: str) -> Parameters:
        tried = (bounds.update(current, {name: value}) for value in range(wanted[name], current[name], -1))
        return next((each for each in tried if each != current), current)

    together = bounds.update(base, wanted)
    return together if together != base else reduce(raise_one, (*wanted, *wanted), base)


def _first_native(program: Program, bounds: Bounds, candidates: Iterable[Parameters]) -> Parameters | None:
    for parameters in candidates:
        try:
            StateLayout(System(type(bounds.protocol)(**parameters)), program, SLOTS)
        except ModelError:
            continue
        return parameters
    return None
