"""Random walks in Python, for a first look at what a model does.

Unlike a simulation, a walk evaluates no property and computes only the successor that it takes.
"""

from __future__ import annotations

import math
from contextlib import suppress
from itertools import islice
from random import Random

from ....models.language import ModelError
from ....traces import Moment
from ...ir import Program
from ...semantics import Outcome, State, Step, System
from ...semantics.domains import SparseMap
from ...semantics.walks import advance, delivery_of, list_steps, shuffle_steps, swarm_weights
from ..bounds import adjust
from ..bounds.facts import Bounds

WALK_STEPS = 40

MAX_INITIAL_STATES = 100

REVIEW_STEPS = 4_000
"""The least `WalkAllowance` of one review. The models of processes need about half of that."""

STATES_PER_STEP = 500
"""A search earns its review one more step for so many generated states, which adds a few percent to its time."""

DELIVERY_RATES = (0.6, 0.85, 0.95)
"""The chance that a new message is delivered promptly. Each walk has its own."""


class WalkAllowance:
    """The work that some walks may do, counted in steps that are tried, whether they are enabled or not.

    A step that is taken also costs the members of the protocol's sets and dicts. A model in the global style tries
    dozens of steps for each one that it takes, so that a fixed number of walks would outlast its search.
    """

    def __init__(self, steps: float = math.inf) -> None:
        self._left = steps

    @property
    def is_used_up(self) -> bool:
        """Whether no further walk may start."""
        return self._left <= 0

    def spend(self, tried: int, reached: State | None = None) -> None:
        """Count some steps, and the state that the last one has led to."""
        self._left -= tried
        for value in reached.shared if reached else ():
            if isinstance(value, SparseMap | frozenset):
                self._left -= len(value.present if isinstance(value, SparseMap) else value)


def widen(program: Program, system: System) -> System | None:
    """Return the system at wider bounds, if the model has any. Something may happen only there, or after a fault."""
    protocol = system.protocol
    with suppress(ModelError):
        wider = type(protocol)(**adjust.widen(Bounds.of(program, protocol)))
        if wider.parameters != protocol.parameters:
            return System(wider, system.without)
    return None


def list_initial_moments(system: System, most: int = MAX_INITIAL_STATES) -> list[Moment]:
    """Return the starts of walks, from the first `most` choices of an initial state."""
    attempts = islice(system.attempts(None), most)
    return [Moment(step, (), tried.state) for step, tried in attempts if isinstance(tried, Outcome)]


def take_walk(system: System, initial: Moment, random: Random, allowance: WalkAllowance | None = None) -> list[Moment]:
    """Return a random execution, and charge the `allowance`. Steps that fail or break a constraint are not taken."""
    allowance = allowance or WalkAllowance()
    weights = swarm_weights(random, 5)
    rate = random.choice(DELIVERY_RATES)
    moments = [initial]
    prompt: list[Step] = []
    while len(moments) <= WALK_STEPS and (state := moments[-1].state):
        moment = None
        while prompt and moment is None:
            moment = _try_step(system, state, prompt.pop(0), allowance)
        if moment is None:
            for step in shuffle_steps(list(list_steps(system, state)), weights, random):
                if moment := _try_step(system, state, step, allowance):
                    break
        if moment is None:
            break
        moments.append(moment)
        sent = (envelope for envelope in moment.sent if random.random() < rate)
        prompt += [delivery_of(system, envelope) for envelope in sent]
    return moments


def _try_step(system: System, state: State, step: Step, allowance: WalkAllowance) -> Moment | None:
    outcome = advance(system, state, step) if system.takes(step.title) else None
    allowance.spend(1, outcome.state if outcome else None)
    return Moment.of(step, outcome) if outcome and system.within(outcome.state) else None
