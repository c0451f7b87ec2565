"""Random logs, and a brute-force oracle for them that tracks sets of reference states."""

from __future__ import annotations

import random
from dataclasses import replace
from functools import cache

from quorate.checker.semantics import Kind, System
from quorate.logs import Crashes, Looks, Receives, Takes
from quorate.models.language import (
    Bag,
    Cluster,
    Crash,
    Fifo,
    MessageSet,
    Process,
    Protocol,
    action,
    cluster,
    durable,
    invariant,
    message,
    receive,
    volatile,
)

from ..logs.generation import process_fields, random_walk, step_events

NETWORKS = [Bag(), Bag(duplicates=1), Bag(copies=1), MessageSet(), Fifo(), Fifo(loses=True)]


@message
class Bit:
    value: bool


class Node(Process):
    parity: bool = durable(False)
    last: bool = volatile(False)

    @action
    def emit(self, value: bool, pair: bool) -> None:
        self.broadcast(Bit(value))
        if pair:
            self.broadcast(Bit(self.parity))

    @receive
    def on_bit(self, m: Bit) -> None:
        if m.value and self.last:
            self.broadcast(Bit(self.parity))
        self.parity, self.last = self.parity != m.value, m.value


class ConnectedNode(Node):
    @action
    def reset(self, connection: bool) -> None:
        for peer in self.peers if connection else ():
            self.disconnect(peer)


class Bits(Protocol):
    nodes: Cluster[Node] = cluster(2)
    faults = (Crash(times=1),)

    @invariant
    def safe(self) -> bool:
        return not all(node.parity for node in self.nodes)


@cache
def reference(network):
    return System((Bits.with_process(ConnectedNode) if isinstance(network, Fifo) else Bits).with_network(network)())


@cache
def successors(system, state):
    """Return the event (None for a loss) and the target of each reference step that preserves the invariant."""
    return [
        (None if step.kind is Kind.LOSE else next(step_events(system, step, result)), result.state)
        for step, result in system.successors(state)
        if not all(parity for parity, _ in result.state.processes)
    ]


def details(event):
    return {} if isinstance(event, Crashes) else event.arguments if isinstance(event, Takes) else event.fields


def with_details(event, values):
    return (
        event
        if isinstance(event, Crashes)
        else replace(event, **{"arguments" if isinstance(event, Takes) else "fields": values})
    )


def oracle(system, events):
    """Return the index of the first event that no reference execution explains."""
    states = {result.state for _, result in system.initial()}
    for index, event in enumerate(events):
        if isinstance(event, Looks):
            states = {s for s in states if event.fields.items() <= process_fields(system, event.who, s).items()}
        else:
            while lossy := {t for s in states for full, t in successors(system, s) if full is None} - states:
                states |= lossy
            steps = [(full, t) for s in states for full, t in successors(system, s) if type(full) is type(event)]
            states = {t for full, t in steps if full == with_details(event, details(full) | details(event))}
        if not states:
            return index
    return None


def random_log(system, seed):
    """Return the log of a run with some values omitted or flipped, and some events dropped or repeated."""
    rng = random.Random(seed)
    events = []
    for step, result in random_walk(system, 9, seed, weight=lambda step: 8 if step.kind is Kind.RECEIVE else 1):
        for event in step_events(system, step, result):
            if isinstance(event, Takes | Receives | Crashes | Looks):
                values = {k: v != (rng.random() < 0.08) for k, v in details(event).items() if rng.random() < 0.5}
                events += [with_details(event, values)] * rng.choices([0, 1, 2], [1, 20, 1])[0]
    return events
