"""Estimate the slots of sparse collections from a few random walks, before any code is generated.

Only the speed depends on the result. With too few slots a search overflows, and starts again with new code.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import suppress
from itertools import islice
from random import Random

from ....models.language import ModelError
from ... import ir
from ...semantics import Outcome, PropertyFailed, State, StepFailed, System
from ...semantics.walks import advance, list_steps, shuffle_steps, swarm_weights
from .ceiling import CeilingSystem
from .room import slots_for
from .slots import SlotOverflow
from .state import StateLayout

MAX_ATTEMPTS = 2_500
"""The steps that all walks together may try."""

MAX_WALKS = 12
MAX_WALK_STEPS = 250
MAX_INITIAL_STATES = 8

SPARE_SLOTS = 8
GENEROUS_SLOTS = 96
"""A generous estimate is twice the count and the spare slots, up to this many."""


def estimate_slots(
    program: ir.Program, system: System, room: Mapping[str, int], *, is_generous: bool = False
) -> dict[str, int]:
    """Return the slots of each sparse collection of a state for which the `room` has none. Raises: `NoLayout`.

    An estimate for random walks `is_generous`. They reach fuller states than these few do, and store hardly any.
    """
    layout = StateLayout(system, program, listed=(), has_network=False)
    if layout.reps.room.slots_in_use.keys() <= room.keys():
        return {}
    counts = {need: 1 for need in layout.reps.room.slots_in_use if need not in room}
    measured = CeilingSystem(system, {**room, **counts}, {}, ())
    layout = StateLayout(measured, program, listed=(), has_network=False)
    # The last states of a walk tend to be the largest, and each larger one costs a new layout.
    pending = list(_visit_states(System(system.protocol, system.without)))
    while pending:
        try:
            layout.flatten_fields(pending[-1])
        except SlotOverflow as overflow:
            if overflow.need in counts:
                counts[overflow.need] = overflow.count
                measured.room = {**room, **counts}
                layout = StateLayout(measured, program, listed=(), has_network=False)
                continue
        pending.pop()
    if is_generous:
        return {
            need: slots_for(min(2 * count + SPARE_SLOTS, max(count, GENEROUS_SLOTS))) for need, count in counts.items()
        }
    return {need: slots_for(count + max(1 + count // 4, count // 2)) for need, count in counts.items()}


def _visit_states(system: System) -> Iterator[State]:
    # The search reports an error of the model, if its own bounds have it too.
    with suppress(ModelError, StepFailed, PropertyFailed):
        first = (tried for _, tried in islice(system.attempts(None), MAX_INITIAL_STATES))
        starts = [tried.state for tried in first if isinstance(tried, Outcome)]
        yield from starts
        attempts = (state for seed in range(MAX_WALKS) for state in _walk(system, starts, Random(seed)))
        yield from filter(None, islice(attempts, MAX_ATTEMPTS))


def _walk(system: System, starts: list[State], random: Random) -> Iterator[State | None]:
    """Yield the state after each step that is tried, or None if it leads nowhere."""
    if not starts:
        return
    state, weights = random.choice(starts), swarm_weights(random, 3)
    seen = {state}
    for _ in range(MAX_WALK_STEPS):
        for step in shuffle_steps(list(list_steps(system, state)), weights, random):
            outcome = advance(system, state, step) if system.takes(step.title) else None
            if outcome and outcome.state not in seen and system.within(outcome.state):
                state = outcome.state
                break
            yield None
        else:
            return
        seen.add(state)
        yield state
