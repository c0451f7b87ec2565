"""Random states from a model's domains, not necessarily reachable."""

from __future__ import annotations

import contextlib
import random
from typing import Any

from quorate.checker.semantics import Domain, Envelope, Outcome, State, System
from quorate.checker.semantics.domains import (
    MapDomain,
    OptionalDomain,
    RecordDomain,
    SequenceDomain,
    SetDomain,
    TupleDomain,
)
from quorate.checker.semantics.network import NetworkFull
from quorate.models.language import Map
from quorate.traces import ASSUMED, Moment, Trace


def draw_value(domain: Domain, choose: random.Random) -> Any:
    """Draw a value from a domain, keeping collections small."""
    match domain:
        case OptionalDomain(item):
            return choose.choice((None, draw_value(item, choose)))
        case TupleDomain(items):
            return tuple(draw_value(item, choose) for item in items)
        case RecordDomain(cls, items):
            return cls(*(draw_value(item, choose) for item in items))
        case SequenceDomain(item, most):
            return tuple(draw_value(item, choose) for _ in range(choose.randint(0, min(most, 2))))
        case SetDomain(item):
            return frozenset(draw_value(item, choose) for _ in range(choose.randint(0, 3)))
        case MapDomain(item=item):
            return Map({key: draw_value(item, choose) for key in domain.keys})
    return choose.choice(tuple(domain.values()))


def draw_state(system: System, choose: random.Random) -> State:
    """Draw a state with a few messages in flight and possibly a fault."""
    shape = system.shape
    shared = tuple(draw_value(f.domain, choose) for f in shape.fields)
    shapes = [shape.shapes[ref.cluster] for ref in system.refs]
    processes = tuple(tuple(draw_value(f.domain, choose) for f in one.fields) for one in shapes)
    network = system.network_semantics.empty()
    for target in choose.choices(system.refs, k=6) if system.refs else ():
        handlers = tuple(shape.shapes[target.cluster].handlers.values())
        message = draw_value(choose.choice(handlers).message, choose) if handlers else None
        if message is not None:
            with contextlib.suppress(NetworkFull):
                network = system.network_semantics.send(
                    network, [Envelope(choose.choice(system.refs), target, message)]
                )
    faults = tuple(choose.choice([b.fresh(), *(c.kept for _, c in b.steps(b.fresh()))]) for b in system.fault_semantics)
    return State(shared, processes, network, faults, frozenset())


def walk_from_random_state(system: System, seed: int, steps: int = 2) -> Trace:
    """Take random steps from a random state."""
    choose = random.Random(seed)
    moments = [Moment(ASSUMED, (), draw_state(system, choose))]
    for _ in range(steps):
        before = moments[-1].state
        tries = [(step, tried) for step, tried in system.attempts(before) if isinstance(tried, Outcome)]
        if tries:
            step, outcome = choose.choice(tries)
            moments.append(Moment(step, outcome.sent, outcome.state))
    return Trace(system, tuple(moments))
