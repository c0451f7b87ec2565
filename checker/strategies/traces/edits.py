"""The changes to the steps of a counterexample that shrinking tries."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import combinations
from random import Random
from typing import Any

from ....models.language import Crash
from ....traces import Trace
from ....traces.replaying.partial_replay import PlannedStep, plan_steps, rename_steps
from ...core.symmetry.orbits import list_members
from ...semantics import Kind, State, Step, System
from ...semantics.domains import Renaming

Plan = list[PlannedStep]

EDIT_WEIGHTS = {"move": 7, "replace": 8, "insert": 3, "swap processes": 2}
"""The relative frequency of each random edit."""

FEW_VALUES = 64
"""The most values of a parameter that are tried one by one. A duration or a counter may have billions."""

NEW_POSITION = -1
"""The position of a step that the trace does not have."""


def list_pair_deletions(plan: Plan, first: int) -> Iterator[Plan]:
    """Yield the plan without two steps from position `first` on, such as a request and the step that undoes it."""
    for one, other in combinations(plan[first:], 2):
        if not (one.origins and other.origins) or one.step.process == other.step.process:
            yield [planned for planned in plan if planned is not one and planned is not other]


def list_weaker_faults(plan: Plan) -> Iterator[Plan]:
    """Yield the plan with a faulty process, duplicate or unsent message less, or with half of an interrupted step."""
    for number, planned in enumerate(plan):
        for step in _weaken(planned.step):
            yield [*plan[:number], planned._replace(step=step), *plan[number + 1 :]]


def _weaken(step: Step) -> Iterator[Step]:
    for ref in sorted(step.faulty, key=repr, reverse=True):
        yield step._replace(faulty=step.faulty - {ref})
    if step.kind is Kind.DUPLICATE:
        yield step._replace(kind=Kind.RECEIVE)
    if step.crash:
        yield step._replace(crash=None)
        yield Step(Kind.CRASH, Crash.title, step.process, step.crash.arguments)
        for kept in step.crash.unsent:
            unsent = tuple(number for number in step.crash.unsent if number != kept)
            yield step._replace(crash=step.crash._replace(unsent=unsent))


def list_renamings(larger: System, smaller: System, parameter: str) -> Iterator[Renaming]:
    """Yield ways to do without the last processes, symbols or numbers, which a lower `parameter` takes away.

    Each member in turn moves to the end, and the others keep their order. The last one may also merge with another.
    """
    yield {}
    kept = list_members(smaller)
    groups = [members for name, members in list_members(larger).items() if members != kept.get(name, members)]
    for members in groups:
        for number, dropped in enumerate(members[:-1]):
            yield dict(zip((*members[:number], *members[number + 1 :], dropped), members, strict=True))
        yield from ({members[-1]: member} for member in members[:-1])
    last = larger.protocol.parameters[parameter]
    if not groups and last <= FEW_VALUES:
        for dropped in reversed(range(last)):
            later = {(parameter, value): value - 1 for value in range(dropped + 1, last + 1)}
            yield {**later, (parameter, dropped): last}


def move_to_cause(plan: Plan, number: int, first: int) -> Plan | None:
    """Return the plan in which a delivery follows its send, or its receiver's previous step, as soon as it can."""
    moved = plan[number]
    if not moved.origins:
        return None
    own = [earlier.position for earlier in plan[:number] if earlier.step.process in (moved.step.process, None)]
    place = max(first - 1, moved.origins[-1].position, *own) + 1
    if place >= number:
        return None
    return [*plan[:place], moved, *plan[place:number], *plan[number + 1 :]]


def edit_at_random(trace: Trace, first: int, random: Random) -> Plan | None:
    """Return the steps with one change from position `first` on, or None if the chosen one is not possible."""
    system = trace.system
    plan = plan_steps(trace)
    number = random.randrange(first, len(plan))
    process = plan[number].step.process
    before = trace.moments[number - 1].state
    assert before is not None
    [edit] = random.choices(list(EDIT_WEIGHTS), list(EDIT_WEIGHTS.values()))
    if edit == "move":
        moved = plan.pop(number)
        plan.insert(random.randrange(first, len(plan) + 1), moved)
        return plan
    if edit == "swap processes":
        peers: Sequence[Any] = [ref for ref in system.refs if process and ref.cluster == process.cluster]
        peers = [ref for ref in peers if ref is not process]
        if not peers:
            return None
        peer = random.choice(peers)
        return [*plan[:number], *rename_steps(system, plan[number:], {process: peer, peer: process})]
    others = [step for step in _list_rivals(system, before, plan[number].step) if step != plan[number].step]
    if not others:
        return None
    if edit == "replace":
        plan[number] = PlannedStep(number, random.choice(others))
    else:
        plan.insert(number, PlannedStep(NEW_POSITION, random.choice(others)))
    return plan


def _list_rivals(system: System, state: State, step: Step) -> list[Step]:
    """Return the actions and deliveries that the process of a step could take in its place."""
    if step.process is None:
        return system.protocol_steps_in(state.shared)
    number = system.number(step.process)
    actions = system.moves.actions(number, state.processes[number], system.inbox(state, step.process))
    envelopes = (envelope for envelope in system.deliverable(state) if envelope.target is step.process)
    deliveries = [system.moves.delivery_step(number, envelope) for envelope in envelopes]
    return [*(action for action, _ in actions), *deliveries]
