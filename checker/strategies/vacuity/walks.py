"""Random walks in Python, for a first look at what a model does.

Unlike a simulation, a walk evaluates no property and computes only the successor that it takes.
"""

from __future__ import annotations

from contextlib import suppress
from itertools import islice
from random import Random

from ....models.language import ModelError
from ....models.semantics import Outcome, State, Step, System
from ....models.semantics.walks import advance, delivery_of, list_steps, shuffle_steps, swarm_weights
from ....traces import Moment
from ...ir import Program
from ..bounds.choices import Bounds

WALK_STEPS = 40

MAX_INITIAL_STATES = 100

DELIVERY_RATES = (0.6, 0.85, 0.95)
"""The chance that a new message is delivered promptly. Each walk has its own."""


def widen(program: Program, system: System) -> System | None:
    """Return the system at wider bounds, if the model has any. Something may happen only there, or after a fault."""
    protocol = system.protocol
    with suppress(ModelError):
        wider = type(protocol)(**Bounds.of(program, protocol).widen())
        if wider.parameters != protocol.parameters:
            return System(wider, system.without)
    return None


def list_initial_moments(system: System, most: int = MAX_INITIAL_STATES) -> list[Moment]:
    """Return the starts of walks, from the first `most` choices of an initial state."""
    attempts = islice(system.attempts(None), most)
    return [Moment(step, (), tried.state) for step, tried in attempts if isinstance(tried, Outcome)]


def take_walk(system: System, initial: Moment, random: Random) -> list[Moment]:
    """Return a random execution. Steps that fail or break a constraint are not taken."""
    weights = swarm_weights(random, 5)
    rate = random.choice(DELIVERY_RATES)
    moments = [initial]
    prompt: list[Step] = []
    while len(moments) <= WALK_STEPS and (state := moments[-1].state):
        moment = None
        while prompt and moment is None:
            moment = _try_step(system, state, prompt.pop(0))
        if moment is None:
            for step in shuffle_steps(list(list_steps(system, state)), weights, random):
                if moment := _try_step(system, state, step):
                    break
        if moment is None:
            break
        moments.append(moment)
        sent = (envelope for envelope in moment.sent if random.random() < rate)
        prompt += [delivery_of(system, envelope) for envelope in sent]
    return moments


def _try_step(system: System, state: State, step: Step) -> Moment | None:
    outcome = advance(system, state, step) if system.takes(step.title) else None
    return Moment.of(step, outcome) if outcome and system.within(outcome.state) else None
