"""The steps of external nodes as numbered events, and their effect on the network and the faults."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Sequence
from typing import Any, NamedTuple

from ....models.language import Crash, External, MessageSet
from ....models.language.external import RESET, WAIT, Opaque, Packet
from ...semantics import Envelope, Interruption, Kind, Step, System
from ...semantics.external import wait_step
from ...semantics.faults import FaultEffect
from ...semantics.network import NetworkFull, build_network_semantics
from ...semantics.node_faults import disturb_line, disturb_step, fault_of
from ...semantics.node_protocol import receive_line, wait_line
from ...semantics.steps import INTERRUPTED
from .numbering import Numbering
from .observations import severity

UNTRACKED = object()
"""The network of a walk that keeps the messages of a `MessageSet` itself, and delivers only those."""


class Event(NamedTuple):
    """A step that a state may offer. `target` is the node that acts, or -1 for a loss or a wait.

    `envelope` stands for a message in the network: its sender, its receiver and the event that delivers it. `line` is
    the input, if it does not depend on the state. `effect` is set for a fault. `label` is shared by similar events.
    `fault` is the event whose budget it spends, and `whole` the one that it interrupts; either may be -1.
    A wait has `parts`, which are its events on each node.
    """

    step: Step
    target: int
    label: str
    envelope: Any = None
    line: str | None = None
    effect: FaultEffect | None = None
    severity: int = 0
    fault: int = -1
    whole: int = -1
    parts: tuple[int, ...] = ()


class Faults(NamedTuple):
    """A state of the faults: the next state after each event that it allows, and the nodes that are down."""

    steps: dict[int, int]
    down: frozenset[int]

    def allows(self, event: Event) -> bool:
        """Return whether an event's node is up, and its fault has budget left."""
        return event.target not in self.down and (event.fault < 0 or event.fault in self.steps)


class Events:
    """The `events` so far. `actions` has those of each node, and `breaks` the notices of each broken connection."""

    def __init__(self, system: System) -> None:
        self.system = system
        assert system.nodes is not None
        self._external, count = system.nodes, len(system.refs)
        self._shapes = [system.shape.shapes[ref.cluster] for ref in system.refs]
        self.cut: Counter[str] = Counter()
        self.events: list[Event] = []
        self.channels: list[int] = []
        """For each event with a message, `sender * nodes + receiver`."""
        self.is_set = isinstance(type(system.protocol).network, MessageSet)
        self.has_clocks = system.nodes.has_clocks
        self._resets: set[int] = set()
        resets = self._resets if system.nodes.has_connections else None
        self.network = build_network_semantics(
            type(system.protocol).network, tuple, system.shape.resolver.count, resets
        )
        self._deliveries: dict[tuple[int, int, str], int] = {}
        self._variants: dict[tuple[int, Kind], int] = {}
        self._interruptions: dict[tuple[int, tuple[int, ...]], int] = {}
        self._waits: dict[int, int] = {}
        self._disturbances: dict[Step, int] = {}
        self._fault_states: Numbering[tuple[Any, ...]] = Numbering()
        self._faults: dict[int, Faults] = {}
        self.actions = [
            [self._add(Event(step, number, step.title)) for step in steps if system.takes(step.title)]
            for number, steps in enumerate(map(system.moves.actions_of, range(count)))
        ]
        fresh = tuple(semantics.fresh() for semantics in system.fault_semantics)
        self.fault_events = {
            step: self._add_fault(step, system.number(step.process), effect)
            for semantics, kept in zip(system.fault_semantics, fresh, strict=True)
            for step, effect in semantics.steps(kept)
            if step.process and system.takes(step.title)
        }
        self.breaks = {
            self._add(Event(step, -1, step.title)): tuple(map(self._delivery_of, notices))
            for step, notices in system.nodes.breaks
            if system.takes(step.title)
        }
        self._first_faults = self._fault_states[fresh]

    def _add(self, event: Event) -> int:
        self.events.append(event)
        self.channels.append(
            event.envelope.source * len(self._shapes) + event.envelope.target if event.envelope else -1
        )
        return len(self.events) - 1

    def _add_fault(self, step: Step, number: int, effect: FaultEffect) -> int:
        shape = self._shapes[number]
        is_plain = effect.restarts and getattr(shape.cls, str(shape.restart)) is External.recover
        line = '{"input":"crash"}' if is_plain else None
        return self._add(Event(step, number, step.title, None, line, effect, severity(step), len(self.events)))

    def _delivery(self, source: int, target: int, body: str) -> int:
        event = self._deliveries.get((source, target, body))
        if event is None:
            refs = self.system.refs
            step = self._external.delivery_step(target, Envelope(refs[source], refs[target], Packet(Opaque(body))))
            is_plain = getattr(self._shapes[target].cls, step.name) is External.deliver and self.system.takes(
                step.title
            )
            if body == RESET.body:
                self._resets.add(len(self.events))
                is_plain = False
            line = receive_line(source, body) if is_plain else None
            # The number of the delivery event stands in for the opaque message.
            envelope = Envelope(source, target, len(self.events))  # type: ignore[arg-type]  # numbers, not Refs
            event = self._add(Event(step, target, _label(json.loads(body)), envelope, line))
            self._deliveries[source, target, body] = event
        return event

    def _delivery_of(self, envelope: Envelope) -> int:
        source, target, packet = envelope
        return self._delivery(self.system.number(source), self.system.number(target), str(packet.body))

    def _crash_of(self, event: int) -> int | None:
        return self.fault_events.get(Step(Kind.CRASH, Crash.title, self.events[event].step.process))

    def _interrupted(self, event: int, unsent: tuple[int, ...]) -> int:
        """Return the event in which a crash keeps some of an event's unsynced messages from leaving."""
        if (event, unsent) not in self._interruptions:
            given, crash = self.events[event], self._crash_of(event)
            assert crash is not None
            position = [fault.title for fault in self.system.faults].index(Crash.title)
            step = given.step._replace(crash=Interruption(1, position, (), unsent))
            variant = self.events[crash]._replace(step=step, envelope=given.envelope, whole=event)
            self._interruptions[event, unsent] = self._add(variant._replace(label=given.label + INTERRUPTED))
        return self._interruptions[event, unsent]

    def variant(self, delivery: int, kind: Kind) -> int:
        """Return the event that duplicates or loses a message."""
        if (delivery, kind) not in self._variants:
            event = self.events[delivery]
            other = event._replace(step=event.step._replace(kind=kind))
            if kind is Kind.LOSE:
                other = Event(Step(kind, "lose", None, (), event.step.envelope), -1, "lose", event.envelope)
            self._variants[delivery, kind] = self._add(other)
        return self._variants[delivery, kind]

    def wait(self, milliseconds: int) -> int:
        """Return the event in which time passes."""
        if milliseconds not in self._waits:
            step = wait_step(milliseconds)
            parts = [
                self._add(Event(step, number, WAIT, line=wait_line(milliseconds)))
                for number in range(len(self._shapes))
            ]
            self._waits[milliseconds] = self._add(Event(step, -1, WAIT, parts=tuple(parts)))
        return self._waits[milliseconds]

    def disturbance(self, number: int, fault: str, at: int) -> int:
        """Return the event that chooses a fault for the next input of a node."""
        step = disturb_step(self.system.refs[number], fault, at)
        if step not in self._disturbances:
            self._disturbances[step] = self._add(Event(step, number, fault, line=disturb_line(step)))
        return self._disturbances[step]

    def event_of(self, step: Step) -> int:
        """Return the event of a step that the system offers."""
        if step.crash:
            return self._interrupted(self.event_of(step._replace(crash=None)), step.crash.unsent)
        if fault := fault_of(step):
            return self.disturbance(self.system.number(step.arguments[0]), fault, step.arguments[2])
        if step.kind is Kind.ACTION and step.process is None:
            return self.wait(*step.arguments)
        if step.envelope is None or (step.kind is Kind.LOSE and self.breaks):
            return next(number for number, event in enumerate(self.events) if event.step == step)
        delivery = self._delivery_of(step.envelope)
        return delivery if step.kind is Kind.RECEIVE else self.variant(delivery, step.kind)

    def faults(self, number: int) -> Faults:
        """Return a state of the faults."""
        if number not in self._faults:
            system, state = self.system, self._fault_states.listed[number]
            down = frozenset(system.number(ref) for _, refs in state for ref in refs)
            steps = {
                event: self._fault_states[(*state[:at], effect.kept, *state[at + 1 :])]
                for at, semantics in enumerate(system.fault_semantics)
                for step, effect in semantics.steps(state[at])
                if (event := self.fault_events.get(step)) is not None and self.events[event].target not in down
            }
            self._faults[number] = Faults(steps, down)
        return self._faults[number]

    def send(self, network: Any, sent: Sequence[int]) -> Any:
        """Return the network with more messages, or None if they exceed its capacity."""
        try:
            if not sent or network is UNTRACKED:
                return network
            return self.network.send(network, [self.events[message].envelope for message in sent])
        except NetworkFull as full:
            self.cut[full.bound] += 1
            return None

    def receive(self, network: Any, event: int) -> Any:
        """Return the network after an event has taken its message, if any, or None if that is not possible."""
        given = self.events[event]
        if given.envelope is None or network is UNTRACKED:
            return self.send(network, self.breaks.get(event, ()))
        if given.step.kind is Kind.LOSE:
            return next((left for lost, left in self.network.losses(network) if lost == given.envelope), None)
        if given.envelope not in self.network.deliverable(network):
            return None
        is_copy = given.step.kind is Kind.DUPLICATE
        return self.network.kept(network) if is_copy else self.network.received(network, given.envelope)

    def network_events(self, network: Any) -> list[int]:
        """Return the deliveries, duplications and losses that a network offers."""
        events = [envelope.message for envelope in self.network.deliverable(network)]
        if self.network.kept(network) is not None:
            events += [self.variant(event, Kind.DUPLICATE) for event in events]
        events += self.breaks or [self.variant(lost.message, Kind.LOSE) for lost, _ in self.network.losses(network)]
        if self.system.without:
            return [event for event in events if self.system.takes(self.events[event].step.title)]
        return events


def _label(body: Any) -> str:
    """Return a guess at the kind of a message. It only steers walks and shrinking."""
    if isinstance(body, dict):
        kind = body.get("type")
        return str(kind) if isinstance(kind, str | int) else ",".join(body)
    return body[0] if isinstance(body, list) and body and isinstance(body[0], str) else ""
