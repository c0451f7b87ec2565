"""The parts that all random walks share. Each walk has its own tuned rule for choosing a step."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator
from itertools import chain
from random import Random

from .state import Envelope, State
from .steps import Outcome, Step, StepFailed
from .system import System


def swarm_weights(random: Random, levels: int) -> defaultdict[str, int]:
    """Return the weights of steps for one walk: powers of two below `2**levels`, each drawn when it is first read.

    With equal weights, common steps would always crowd out the rare ones that a bug needs (Holzmann, Joshi and Groce,
    Swarm Verification Techniques, 2011).
    """
    return defaultdict(lambda: 1 << random.randrange(levels))


def candidate_steps(system: System, state: State, network_steps: Iterable[Step]) -> Iterator[Step]:
    """Yield the actions, `network_steps`, forged deliveries and faults, without computing successors.

    Each step is followed by its interrupted variants. Some steps may be disabled.
    """
    yield from system.protocol_steps_in(state.shared)
    own = zip(system.refs, state.processes, strict=True)
    moves = (system.moves.actions(system.number(ref), fields, system.inbox(state, ref)) for ref, fields in own)
    actions = (step for enabled in moves for step, _ in enabled)
    for step in chain(actions, network_steps, (step for _, (step, _) in system.forged_deliveries(state))):
        yield step
        if system.shape.syncs and step.process is not None and step.name:
            yield from (variant for _, _, (variant, _) in system.interruptions(state, step))
    for fault, kept in zip(system.fault_semantics, state.faults, strict=True):
        yield from (step for step, _ in fault.steps(kept))


def delivery_of(system: System, envelope: Envelope) -> Step:
    """Return the step that delivers an envelope."""
    return system.moves.delivery_step(system.number(envelope.target), envelope)


def list_steps(system: System, state: State) -> Iterator[Step]:
    """Yield the steps that may be possible in a state, without taking them."""
    deliveries = (delivery_of(system, envelope) for envelope in system.deliverable(state))
    return candidate_steps(system, state, deliveries)


def shuffle_steps(steps: list[Step], weights: defaultdict[str, int], random: Random) -> list[Step]:
    """Order steps by weighted sampling without replacement."""
    return sorted(steps, key=lambda step: random.expovariate(weights[step.name]))


def advance(system: System, state: State | None, step: Step) -> Outcome | None:
    """Take a step. Return None if it is disabled, is pruned, fails or leaves the state unchanged."""
    try:
        tried = system.take(state, step)
    except StepFailed:  # a search reports it
        return None
    return tried if isinstance(tried, Outcome) and tried.state != state else None
