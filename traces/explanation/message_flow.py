"""Tracking of each message from the step that sends it to the steps that receive or lose it."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass, field

from ...checker.semantics import Envelope, Kind, State, System
from ...models.language import Fifo
from ..moments import Evidence, Execution, Moment
from ..stored.states import sort_envelopes


@dataclass(eq=False)
class TrackedMessage:
    """A message with the numbers of the steps that `sent`, `received` and `lost` it.

    `merged` means that the network dropped it because it already held the maximum number of equal copies. `heard` lists
    the steps whose `heard` guards need it. No step sends a `forged` message; its `sent` is 0.
    """

    envelope: Envelope
    sent: int
    received: list[int] = field(default_factory=list)
    lost: int | None = None
    merged: bool = False
    heard: list[int] = field(default_factory=list)
    forged: bool = False

    @property
    def used(self) -> list[int]:
        """The steps that receive or hear it, in order."""
        return sorted({*self.received, *self.heard})


def track_messages(trace: Execution) -> list[TrackedMessage]:
    """Return every message of a trace, in order of sending.

    Messages in an assumed first state count as sent in step 0. Of equal messages, the oldest is received first. In a
    `MessageSet`, a resent message merges with the original. A forged message is listed where it is first used.
    """
    tracker = _InFlightMessages(trace.system)
    first = trace.moments[0].state
    if trace.from_anywhere and first is not None:
        tracker.begin(trace.system.network_semantics.contents(first.network))
    for number, moment in enumerate(trace.moments):
        tracker.step(number, moment, trace.evidence[number])
    return tracker.all


class _InFlightMessages:
    def __init__(self, system: System) -> None:
        self._system = system
        self._queues = isinstance(type(system.protocol).network, Fifo)
        self._in_flight: list[TrackedMessage] = []
        self._forged: dict[Envelope, TrackedMessage] = {}
        self.all: list[TrackedMessage] = []

    def begin(self, in_flight: Iterable[Envelope]) -> None:
        """Set the messages initially in flight, oldest first."""
        self.all = [TrackedMessage(envelope, 0) for envelope in in_flight]
        self._in_flight = list(self.all)

    def step(self, number: int, moment: Moment, evidence: Evidence) -> None:
        """Record what a step hears and receives, then its sends, then its losses."""
        kind, envelope = moment.step.kind, moment.step.envelope
        for forged in evidence.forged:
            if forged not in self._forged:
                self._forged[forged] = TrackedMessage(forged, 0, forged=True)
                self.all.append(self._forged[forged])
        for flight in filter(None, map(self._find, evidence.heard)):
            flight.heard.append(number)
        if envelope in evidence.forged:
            self._forged[envelope].received.append(number)
        elif envelope is not None and kind in (Kind.RECEIVE, Kind.DUPLICATE):
            self._deliver(number, envelope, leaves=kind is Kind.RECEIVE and not self._system.stays(envelope))
        started = [TrackedMessage(e, number) for e in sort_envelopes(self._system, moment.sent)]
        self.all += started
        self._in_flight += started
        if moment.state is not None:
            self._reconcile(number, moment.state, kind, has_sent=bool(started))

    def _find(self, envelope: Envelope) -> TrackedMessage | None:
        return next((f for f in self._in_flight if f.envelope == envelope), None) or self._forged.get(envelope)

    def _deliver(self, number: int, envelope: Envelope, leaves: bool) -> None:
        flight = self._find(envelope)
        if flight is not None:
            flight.received.append(number)
            if leaves:
                self._in_flight.remove(flight)

    def _reconcile(self, number: int, state: State, kind: Kind, *, has_sent: bool) -> None:
        """Mark messages that left the network as merged or lost, newest first.

        Queues never merge. Outside a loss step, only a disconnection empties them, and it precedes the step's sends.
        So does a loss between real nodes, which sends them notices.
        """
        held = Counter(self._system.network_semantics.contents(state.network))
        disconnected = self._queues and (kind is not Kind.LOSE or has_sent)
        for flight in _find_surplus(reversed(self._in_flight) if disconnected else self._in_flight, held):
            if disconnected or kind is Kind.LOSE:
                flight.lost = number
            else:
                flight.merged = True
            self._in_flight.remove(flight)


def _find_surplus(messages: Iterable[TrackedMessage], held: Counter[Envelope]) -> list[TrackedMessage]:
    seen: Counter[Envelope] = Counter()
    gone = []
    for flight in messages:
        seen[flight.envelope] += 1
        if seen[flight.envelope] > held[flight.envelope]:
            gone.append(flight)
    return gone
