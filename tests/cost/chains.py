"""Exhaustive oracle for the latency of small protocols."""

from __future__ import annotations

from typing import Any

from quorate.checker.semantics import Envelope, Kind, Outcome, State, System
from quorate.checker.workflows.cost.analysis import Delay
from quorate.checker.workflows.cost.roles import RequestRoles
from quorate.models.language.decorators import CostRole

Clocks = tuple[tuple[Any, int], ...]
"""Length of the causal message chain behind each process and each message in flight."""


def is_reached_within(delay: Delay, limit: int) -> bool:
    """Return whether any run from the start of the measurement decides within `limit` delays."""
    system = System(delay.trace.system.protocol)
    parts, start = RequestRoles(system), delay.trace.moments[delay.since].state
    assert start is not None
    seen: set[tuple[State, Clocks]] = set()
    waiting: list[tuple[State, Clocks]] = [(start, ())]
    while waiting:
        state, clocks = waiting.pop()
        holds = parts.in_state(state)
        if any(holds(CostRole.DECISION, ref) for ref in parts.learners):
            return True
        for after in _after(system, state, dict(clocks), limit):
            if after not in seen:
                seen.add(after)
                waiting.append(after)
    return False


def _after(system: System, state: State, clocks: dict[Any, int], limit: int) -> list[tuple[State, Clocks]]:
    found = []
    for step, tried in system.successors(state):
        if isinstance(tried, Outcome) and step.kind in (Kind.ACTION, Kind.RECEIVE):
            chain = max(clocks.get(step.process, 0), clocks.get(step.envelope, 0))
            now = {key: value for key, value in clocks.items() if key != step.envelope} | {step.process: chain}
            now |= {envelope: min(chain + 1, now.get(envelope, limit + 1)) for envelope in tried.sent}
            there = system.under_way(tried.state)
            kept = {key: value for key, value in now.items() if not isinstance(key, Envelope) or key in there}
            if all(value <= limit for key, value in kept.items() if not isinstance(key, Envelope)):
                found.append((tried.state, tuple(sorted(kept.items(), key=str))))
    return found
