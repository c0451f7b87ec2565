"""Bounds for random walks that are far above those of any exhaustive search.

A walk costs little more at high bounds, and a deep bug is much more likely where rounds and logs do not run out.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import reduce

from ....models.language import Fifo, ModelError
from ....models.semantics import System
from ...core import Parameters
from ...engines.native.layout.pack import Packing
from ...engines.native.layout.state import StateLayout
from ...engines.native.running import SLOTS
from ...ir import Program
from ...ir.roles import ParameterRole, history_only_bounds
from ..bounds.choices import Bounds
from .series import least_bounds

ROUNDS = 15
"""The highest round. It is the most that fits four bits."""

MANY_ROUNDS = 4
"""The declared rounds from which one decision seems to take several. Other protocols declare one or two."""

LENGTHS = (5, 3, 2, 1)
"""The lengths of sequences to try. Long ones may make states too large, or a message too wide for the native engine."""

MAX_WORDS = 48
"""The size of a state above which walks use shorter sequences, to fit more states in their archive."""

EVENTS = 15
"""The budget of events in a whole run, such as requests."""

MESSAGES_PER_PROCESS = 5
"""The room in a network without queues. Messages to a sleeping process pile up."""

COMBINED_ROUNDS, COMBINED_MESSAGES = 4, 3
"""The rounds, and the messages per process, of walks that seek values. A walk tends to waste one round."""


def deep_bounds(program: Program, bounds: Bounds, base: Parameters, *, is_varied: bool) -> Parameters:
    """Return bounds of at least `base` with its cluster sizes, that suit the native engine if any do.

    Unless `is_varied`, the faults, symbols and other ranges stay as they are, since more choices dilute the walks.
    """
    totals = history_only_bounds(program)
    increase = 1 if is_varied else 0

    def at_length(length: int) -> Parameters:
        def least(name: str) -> int:
            if name == bounds.rounds:
                return ROUNDS
            if name in bounds.lengths:
                return length
            if name in totals:
                return EVENTS
            return int(bounds.given[name]) + increase

        return _raise_all(program, bounds, base, {name: least(name) for name in _ranges(bounds)}, 2 * increase)

    found = None
    for length in LENGTHS:
        if (words := _count_words(program, bounds, parameters := at_length(length))) is not None:
            found = parameters
            if words <= MAX_WORDS or length <= 2:
                break
    return found or at_length(1)


def combined_bounds(program: Program, bounds: Bounds, base: Parameters, *, is_varied: bool) -> Parameters:
    """Return bounds of at least `base` just above those of the searches, with few enough values to seek them all.

    Only if `is_varied`, they have a third item, faults, a second symbol, and more of each other range.
    """
    increase = 1 if is_varied else 0
    ranges = {name: max(1, bounds.given[name]) + increase for name in _ranges(bounds)}
    ranges |= dict.fromkeys(bounds.raisable_lengths, 2 + increase)
    ranges |= dict.fromkeys(filter(None, (bounds.rounds, *bounds.budgets)), COMBINED_ROUNDS)
    if is_varied:
        base = bounds.raise_to(base, {name: 2 for name in bounds.order if bounds.roles[name] is ParameterRole.SYMBOLS})
    return _raise_all(program, bounds, base, ranges, int(is_varied), COMBINED_MESSAGES)


def round_bounds(program: Program, bounds: Bounds, base: Parameters) -> Parameters:
    """Return the bounds of walks by rounds on a large cluster: the combined ones without faults, with a third item."""
    third = bounds.raise_to(base, dict.fromkeys(bounds.raisable_lengths, 3))
    return combined_bounds(program, bounds, third, is_varied=False)


def many_round_bounds(program: Program, bounds: Bounds) -> Parameters:
    """Return the declared bounds with nearly twice the rounds, if they have many already.

    A protocol that commits only after several rounds in a row declares that many, and a conflict takes two such chains.
    """
    given = bounds.given
    names = [name for name in (bounds.rounds, *bounds.other_ranges) if name and given[name] >= MANY_ROUNDS]
    raised = {name: min(2 * given[name] - 1, ROUNDS) for name in names if given[name] < ROUNDS}
    return _raise_all(program, bounds, given, raised, 0, COMBINED_MESSAGES) if raised else given


def handover_bounds(program: Program, bounds: Bounds, faults: int) -> Parameters:
    """Return the least bounds at which two leaders each add an item, with one more of each other range."""
    ranges = {name: max(1, bounds.given[name]) + 1 for name in bounds.other_ranges}
    return _raise_all(program, bounds, least_bounds(bounds, 2, length=2), ranges, faults, COMBINED_MESSAGES)


def far_bounds(program: Program, bounds: Bounds, base: Parameters, by: int) -> Parameters:
    """Return `base` with every range and fault budget raised `by` that much, but sequences only as far as fits."""

    def at_length(length: int) -> Parameters:
        ranges = {name: bounds.given[name] + (length if name in bounds.lengths else by) for name in _ranges(bounds)}
        return _raise_all(program, bounds, base, ranges, by)

    fitting = (each for each in map(at_length, (by, *LENGTHS)) if _count_words(program, bounds, each))
    return next(fitting, None) or at_length(by)


def _ranges(bounds: Bounds) -> list[str]:
    return [name for name in bounds.order if bounds.roles[name] is ParameterRole.BOUND]


def _raise_all(
    program: Program,
    bounds: Bounds,
    base: Parameters,
    ranges: Mapping[str, int],
    faults: int,
    messages: int = MESSAGES_PER_PROCESS,
) -> Parameters:
    """Return `base` with at least these ranges and faults, as many symbols up to two, and room for their messages."""
    processes = sum(base[each.name] for each in program.clusters)
    least = dict(ranges)
    for name in bounds.order:
        if bounds.roles[name] is ParameterRole.CAPACITY:
            room = 0 if isinstance(program.network, Fifo) else messages * processes
            least[name] = max(room, 3 * bounds.given[name])
        elif bounds.roles[name] in (ParameterRole.FAULTS, ParameterRole.SYMBOLS):
            least[name] = faults if bounds.roles[name] is ParameterRole.FAULTS else min(2, faults)
    wanted = {name: value for name, value in least.items() if value > base[name]}

    def raise_one(current: Parameters, name: str) -> Parameters:
        tried = (bounds.update(current, {name: value}) for value in range(wanted[name], current[name], -1))
        return next((each for each in tried if each != current), current)

    together = bounds.update(base, wanted)
    return together if together != base else reduce(raise_one, (*wanted, *wanted), base)


def _count_words(program: Program, bounds: Bounds, parameters: Parameters) -> int | None:
    """Return the size of a packed state, or None if the native engine has no layout for it."""
    try:
        return Packing(StateLayout(System(type(bounds.protocol)(**parameters)), program, SLOTS)).words
    except ModelError:
        return None
