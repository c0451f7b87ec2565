"""Generation of valid logs from random walks of the reference engine."""

from __future__ import annotations

import random
from collections.abc import Iterator
from dataclasses import fields
from typing import Any

from quorate.checker.semantics import Kind, Outcome, State, Step, System
from quorate.checker.semantics.evaluator import PropertyEvaluator
from quorate.logs import BacksUp, Crashes, Looks, Observation, Receives, Sent, Takes
from quorate.logs.events import DISK_FATES

Walk = list[tuple[Step, Outcome]]


def random_walk(system: System, steps: int, seed: int, weight=None) -> Walk:
    """Return a random walk from the first initial state."""
    rng = random.Random(seed)
    state = next(result.state for _, result in system.initial() if isinstance(result, Outcome))
    walk: Walk = []
    for _ in range(steps):
        enabled = [(step, result) for step, result in system.successors(state) if isinstance(result, Outcome)]
        if not enabled:
            break
        walk.append(rng.choices(enabled, [weight(step) for step, _ in enabled])[0] if weight else rng.choice(enabled))
        state = walk[-1][1].state
    return walk


def walk_events(system: System, walk: Walk) -> Iterator[Observation]:
    """Yield the complete log of a walk."""
    state = next(result.state for _, result in system.initial() if isinstance(result, Outcome))
    for step, outcome in walk:
        yield from step_events(system, step, outcome, state)
        state = outcome.state


def step_events(system: System, step: Step, outcome: Outcome, before: State | None = None) -> Iterator[Observation]:
    """Yield the event of a step, its sends and the resulting state. An interrupted step needs the state `before`."""
    who = step.process
    if who is None:
        return
    if step.kind is Kind.CRASH:
        yield crash_event(system, who, step.name, step.arguments)
    elif step.kind is Kind.BACKUP:
        yield BacksUp(who)
    elif step.envelope is not None:
        yield Receives(who, step.envelope.source, type(step.envelope.message), message_fields(step.envelope.message))
    else:
        method = next(m for m in system.shape.shapes[who.cluster].actions if m.name == step.name)
        yield Takes(who, step.name, dict(zip([p.name for p in method.parameters], step.arguments, strict=True)))
    sent = [(envelope.target, envelope.message) for envelope in outcome.sent]
    if step.crash:
        sent = system.sync_points(before, step._replace(crash=None))[step.crash.sync - 1].posted
    for target, message in sent:
        yield Sent(who, target, type(message), message_fields(message))
    if step.crash:
        yield crash_event(system, who, "crash", step.crash.arguments)
    yield Looks(who, process_fields(system, who, outcome.state))


def crash_event(system: System, who: Any, title: str, arguments: tuple[Any, ...]) -> Crashes:
    """Return the event of a crash. It names the disk's fate only if there are backups or restart arguments."""
    shape = system.shape.shapes[who.cluster]
    restart = dict(zip([p.name for p in shape.restart_parameters], arguments, strict=False))
    disk = next(fate for fate, fault in DISK_FATES.items() if fault == title)
    return Crashes(who, restart, disk if shape.disk.has_backup or restart else None)


def process_fields(system: System, who: Any, state: State) -> dict[str, Any]:
    """Return all fields of a process."""
    named = system.shape.shapes[who.cluster].fields
    return dict(zip([f.name for f in named], state.processes[system.number(who)], strict=True))


def message_fields(message: Any) -> dict[str, Any]:
    """Return all fields of a message."""
    return {field.name: getattr(message, field.name) for field in fields(message)}


def safe_prefix(system: System, walk: Walk) -> Walk:
    """Return the steps before the first property violation. Some bundled teaching models have deliberate bugs."""
    evaluator = PropertyEvaluator(system)
    state = next(system.initial())[1].state
    for index, (step, outcome) in enumerate(walk):
        if any(evaluator.of_step(state, step, outcome.state)) or any(evaluator.broken(outcome.state)):
            return walk[:index]
        state = outcome.state
    return walk
