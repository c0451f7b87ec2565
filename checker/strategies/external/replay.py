"""Replay on external nodes, whose messages may have been renamed or encoded differently since a trace was saved.

A message is opaque, so its absence alone is no evidence of a fix. The detours of a replay try the other messages that
give the nodes the recorded fields. Only if they fail has the behaviour changed. That change is a fix only if the nodes
still work.
"""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from ....models.language.diagnostics import Diagnostic
from ....traces import Recording, Replay, Replayed, stale
from ....traces import replay as follow
from ....traces.display.encoded_values import format_envelope, is_reset
from ....traces.errors import TraceError
from ....traces.replaying.matching import StepDisabled, match_step
from ....traces.replaying.similarity import may_have_value
from ....traces.stored.states import encode_sent, encode_state
from ....traces.stored.steps import RecordedStep
from ...semantics import Cut, Kind, Outcome, State, StepFailed, System
from ...semantics.node_protocol import DISCONNECT
from .probe import doubt_fix

Channel = tuple[str, str]


def replay_on_nodes(recording: Recording, system: System) -> Replayed:
    """Replay a trace on a system of external nodes. Raises: `TraceError`, `ModelError`."""
    if recording.header.assumes is not None:
        return stale(recording, "external nodes cannot start from an assumed state")
    detours = recording.header.kind != "stuck"  # each would need a test of recovery, which the probe has too
    replayed = follow(recording, system, detours=detours)
    if replayed.outcome is not Replay.FIXED:
        return replayed
    steps, doubt = _match_by_position(system, recording.steps)
    if steps != recording.steps:
        replayed = follow(replace(recording, steps=steps), system, detours=detours)
    if replayed.outcome is not Replay.FIXED:
        return replayed
    warnings: list[Diagnostic] = []
    doubt = doubt or _declined_input(system, recording)
    if not doubt:
        doubt, warnings = doubt_fix(system, recording)
    if doubt:
        return replace(replayed, outcome=Replay.STALE, reason=doubt, action="")
    return replace(replayed, warnings=tuple(warnings))


def _declined_input(system: System, recording: Recording) -> str:
    """Describe an optional input that the trace has and the nodes no longer accept."""
    nodes = system.nodes
    numbers = {repr(ref): number for number, ref in enumerate(system.refs)}
    assert nodes is not None
    for step in recording.steps:
        if step["message"] is not None and is_reset(step["message"]) and not nodes.has_connections:
            return f"the node no longer opts in to {DISCONNECT}"
        if step["kind"] == Kind.ACTION.value and step["process"] in numbers:
            declined = nodes.declined(numbers[step["process"]])
            if step["action"] in declined:
                return f"the node no longer opts in to {' or '.join(declined)}"
    return ""


def _take(system: System, state: State | None, recorded: RecordedStep) -> Outcome | Cut | StepFailed | None:
    try:
        return system.take(state, match_step(system, state, recorded))
    except StepDisabled, TraceError:
        return None
    except StepFailed as failed:
        return failed


def _has_recorded_fields(system: System, state: State, recorded: RecordedStep) -> bool:
    now = encode_state(system, state._replace(network=system.network_semantics.empty()))
    return recorded["state"] is not None and may_have_value(recorded["state"]["processes"], now["processes"])


def _by_channel(messages: list[Any]) -> dict[Channel, list[Any]]:
    grouped: dict[Channel, list[Any]] = {}
    for message in messages:
        grouped.setdefault((message["src"], message["dst"]), []).append(message)
    return grouped


def _match_by_position(system: System, steps: list[RecordedStep]) -> tuple[list[RecordedStep], str]:
    """Replace each missing message by the one that the same step now sends in its place.

    Also return a reason for doubt, if a message's type seems to have been renamed.
    """
    state = None
    matched = list[RecordedStep]()
    stand_ins = list[tuple[Any, Any]]()
    types = set[str]()
    changed = list[Any]()
    for step in steps:
        recorded = step["message"]
        if recorded is not None and _take(system, state, step) is None:
            step = {**step, "message": next((new for old, new in reversed(stand_ins) if old == recorded), recorded)}
        matched.append(step)
        if not isinstance(tried := _take(system, state, step), Outcome):
            break
        state = tried.state
        sent = _by_channel(encode_sent(system, tried.sent))
        types.update(message["type"] for messages in sent.values() for message in messages)
        for channel, old in _by_channel(step["sent"]).items():
            new = sent.get(channel, [])
            stand_ins += zip(old, new, strict=False)
            if new and _has_recorded_fields(system, state, step):
                changed += old
    known = {message["type"] for step in steps for message in step["sent"]}
    lost = [message for message in changed if message["type"] not in types]
    doubt = ""
    if lost and types - known:
        doubt = f"the nodes send other types of message in place of {format_envelope(lost[0])}; save the trace again"
    return [*matched, *steps[len(matched) :]], doubt
