"""Evaluation and explanation of a trace that ends in a stuck state."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import lru_cache
from importlib import import_module

from ...checker.semantics import Property, State, System
from ...checker.semantics.node_recovery import Silence
from ...checker.semantics.recovery import RecoveryChecker, RecoveryScope, Stuck
from ...checker.semantics.recovery.stall import Stall, find_stall
from ...checker.semantics.recovery.stuck import Certainty
from ...checker.semantics.timers.timing import declared_only
from ...models.language import ModelError
from ...models.language.errors import suggest_names
from ...models.language.recovery import recovery_goals
from ..display.encoded_values import format_encoded, format_encoded_step
from ..explanation.stalls.attempt import build_attempt
from ..explanation.stalls.obstacles import list_obstacles
from ..explanation.why import explain
from ..moments import Reason, StallPart
from ..stored.steps import encode_step
from ..stored.values import encode

MAX_STALL_STEPS = 16

PROVIDER = "...checker.strategies.recovery.machine_code"
"""The module whose `MachineSearches` continue in machine code where the reference engine would be too slow."""


@lru_cache(maxsize=4)  # verifying and explaining a trace ask about the same state
def recovery_checker(system: System, name: str, scope: RecoveryScope) -> RecoveryChecker:
    """Return the checker of a goal. Raises: `ModelError` if the model lacks it."""
    goals = {goal.name: goal for goal in recovery_goals(type(system.protocol))}
    if name not in goals:
        what = f"{type(system.protocol).__name__} has no recovery goal {name}"
        raise ModelError("unknown-property", what, instead=suggest_names(name, list(goals)))
    searches = import_module(PROVIDER, __package__).MachineSearches(system.protocol)
    return RecoveryChecker(system, goals[name], scope, searches.make)


def find_silence(system: System, state: State) -> Silence | None:
    """Test whether real nodes answer again after a state. One that was read from a file has no inputs to go on from."""
    nodes = system.nodes
    assert nodes is not None
    histories = [nodes.history_of(number, fields) for number, fields in enumerate(state.processes)]
    if not all(histories) or nodes.recovery is None or any(system.is_down(state, ref) for ref in system.refs):
        return None
    envelopes = system.network_semantics.deliverable(state.network)
    sent = [(system.number(source), system.number(target), str(packet.body)) for source, target, packet in envelopes]
    return nodes.recovery.find_silence(tuple(tuple(history or ()) for history in histories), sent)


def explain_stuck(system: System, name: str, scope: RecoveryScope, state: State) -> tuple[Reason, ...]:
    """Explain under which conditions a state is stuck, which part of the goal stays false, and what blocks it."""
    if system.nodes:
        silence = find_silence(system, state)
        return () if silence is None else (Reason(silence.text, "", 0),)
    checker = recovery_checker(system, name, scope)
    stuck = checker.find_stuck(state)
    if stuck is None:
        return ()
    has_lost_messages = bool(system.under_way(state)) and not stuck.search.system.keeps_messages
    summary = _summarise(stuck, needs_loss=has_lost_messages and not checker.is_stuck_with_messages(state, stuck.down))
    stall = find_stall(stuck.search, stuck.start)
    unmet = (replace(reason, part=StallPart.GOAL) for reason in _explain_goal(stuck, stall))
    return summary, *_describe_stall(stuck, stall), *unmet, *list_obstacles(stuck, stall)


def _summarise(stuck: Stuck, *, needs_loss: bool) -> Reason:
    """Describe a stall. The text mentions lost messages unless the state is known to be stuck with them too."""
    recovery = stuck.search.system
    conditions = [f"{ref} stays down" for ref in stuck.down]
    faulty = recovery.system.faulty(recovery.decode(stuck.start[0]))
    conditions += [f"the faulty {ref} stays silent" for ref in recovery.system.refs if ref in faulty]
    if needs_loss:
        conditions.append("the messages in flight are lost")
    provided = f" if {' and '.join(conditions)}" if conditions else ""
    provided += f", without {' and '.join(recovery.system.without)}" if recovery.system.without else ""
    certainty = _describe_certainty(stuck.certainty)
    return Reason(f"no recovery is possible after the last step{provided} ({certainty})", "", 0)


def _describe_certainty(certainty: Certainty) -> str:
    if certainty.is_certain:
        return "certain: no bound limited the search"
    doubts = []
    if certainty.bounds:
        raised = " and ".join(certainty.bounds)
        doubts.append(f"raising {raised} by {certainty.headroom} does not help, and higher values were not tried")
    if certainty.doubts:
        doubts.append(f"{', '.join(certainty.doubts)} may have limited the search")
    return f"suspected, not certain: {'; '.join(doubts) or 'a bound may have limited the search'}"


def _describe_stall(stuck: Stuck, stall: Stall) -> Iterator[Reason]:
    system = stuck.search.system.system
    fields = list_changed_fields(system, stuck.search.system.decode(stall.ends[0]), stuck.down)
    if not stall.moves:
        yield Reason("recovery stalls in this state", "", 0, fields, part=StallPart.STATE)
        return
    steps = [format_encoded_step(encode_step(system, move.step)) for move in stall.moves]
    rows = [(f"+{number}", step) for number, step in enumerate(steps, 1)]
    if len(rows) > MAX_STALL_STEPS:
        half = MAX_STALL_STEPS // 2
        rows[half:-half] = [(f"+{half + 1} to +{len(rows) - half}", "...")]
    text = "the attempt that gets furthest takes these steps"
    attempt = build_attempt(stuck.search.system, stuck.start, stall)
    yield Reason(text, "", 0, tuple(rows), part=StallPart.ATTEMPT, attempt=attempt)
    yield Reason("it stalls in this state", "", 0, fields, part=StallPart.STATE)


def list_changed_fields(system: System, state: State, down: Sequence[object]) -> tuple[tuple[str, str], ...]:
    """List the fields of the live processes that differ from their initial values."""
    owners = [("shared", system.shape.fields, state.shared, system.shape.initial)]
    for ref, values in zip(system.refs, state.processes, strict=True):
        shape = system.shape.shapes[ref.cluster]
        if ref not in down and ref not in system.faulty(state):
            owners.append((str(ref), shape.fields, values, shape.initial))
    changed = {}
    for name, *parts in owners:
        shown = {}
        for field, value, initial in zip(*parts, strict=True):
            if value != initial:
                shown[field.name] = f"{field.name}={format_encoded(encode(field.domain, value))}"
        changed[name] = ", ".join(declared_only(shown).values())
    return tuple((name, text or "its initial state") for name, text in changed.items() if text or name != "shared")


def _explain_goal(stuck: Stuck, stall: Stall) -> Iterator[Reason]:
    system, node = stuck.search.system, stall.ends[0]
    if system.lacks_probe(node):
        yield Reason("no process accepts a new request", "", 0)
    else:
        view = system.predicates.load(system.decode(node), stuck.down)
        yield from explain(Property(system.goal.name, system.goal.method, lambda seen: seen.protocol), view)
