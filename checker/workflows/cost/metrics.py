"""Counts of message delays, messages and disk writes in a trace."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass
from itertools import pairwise
from typing import Any

from ....models.language import Ref
from ....traces import Trace
from ....traces.explanation.message_flow import track_messages
from ...semantics import Envelope
from ...semantics.inbox import Inbox, audible


def count_delays(trace: Trace, since: int) -> int:
    """Return the length of the longest causal chain of messages sent after step `since`."""
    sent_in: dict[int, list[int]] = {}
    flights = track_messages(trace)
    for flight in flights:
        for received in flight.received:
            sent_in.setdefault(received, []).append(flight.sent)
    chains, last = [0] * len(trace.moments), dict[Ref[Any] | None, int]()
    for number, moment in enumerate(trace.moments[since + 1 :], since + 1):
        process = moment.step.process
        chains[number] = max(
            last.get(process, 0), *(chains[sent] + 1 for sent in sent_in.get(number, ()) if sent > since), 0
        )
        if trace.evidence[number].heard:
            sent = (message for message in flights if message.sent < number)
            arrivals = [(message.envelope, chains[message.sent] + 1 if message.sent > since else 0) for message in sent]
            chains[number] = _count_until_heard(trace, number, arrivals, chains[number])
        last[process] = chains[number]
    return max(chains)


def _count_until_heard(trace: Trace, number: int, arrivals: list[tuple[Envelope, int]], delays: int) -> int:
    """Return the fewest delays, from `delays` on, after which the arrived messages satisfy the guards of a step."""
    state, step = trace.moments[number - 1].state, trace.moments[number].step
    assert state is not None
    assert step.process is not None
    at = trace.system.number(step.process)
    while True:
        inbox = Inbox(audible((envelope for envelope, arrival in arrivals if arrival <= delays), step.process))
        if trace.system.moves.execute(step, at, state.processes[at], inbox=inbox) is not None:
            return delays
        delays += 1


@dataclass(frozen=True)
class Traffic:
    """Total `messages`, those `sent` and `received` by the busiest process, and total disk `writes`."""

    messages: int
    sent: int
    received: int
    writes: int


def count_traffic(trace: Trace, since: int) -> Traffic:
    """Count the messages and disk writes after step `since`."""
    envelopes = [envelope for moment in trace.moments[since + 1 :] for envelope in moment.sent]
    sent, received = Counter(e.source for e in envelopes), Counter(e.target for e in envelopes)
    busiest = max(trace.system.refs, key=lambda ref: sent[ref] + received[ref])
    return Traffic(len(envelopes), sent[busiest], received[busiest], _count_writes(trace, since))


def _count_writes(trace: Trace, since: int) -> int:
    """Count the steps that change a disk. In a step with sync points, count each one that has something to write."""
    disks = [_read_durable_fields(trace, number) for number in range(since, len(trace.moments))]
    writes = 0
    for (before, moment), (old, new) in zip(pairwise(trace.moments[since:]), pairwise(disks), strict=True):
        points = trace.system.sync_points(before.state, moment.step) if before.state else ()
        writes += sum(point.written != point.saved for point in points) if points else old != new
    return writes


def _read_durable_fields(trace: Trace, number: int) -> tuple[Any, ...]:
    """Return the durable fields of all processes, excluding history variables."""
    state, shape = trace.moments[number].state, trace.system.shape
    assert state is not None, "no step of such a run fails"
    return tuple(
        value
        for ref, fields in zip(trace.system.refs, state.processes, strict=True)
        for value, lost, disk in zip(
            fields, shape.shapes[ref.cluster].lost(False), shape.shapes[ref.cluster].lost(True), strict=True
        )
        if disk and not lost
    )
