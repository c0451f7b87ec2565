"""Replay on external nodes, whose messages may have been renamed or encoded differently since a trace was saved.

A message is opaque, so its absence alone is no evidence of a fix. Replay first looks for any choice of messages on the
recorded channels that gives the nodes the recorded fields. Only if there is none has their behaviour changed. That
change is a fix only if the nodes still work.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from typing import Any

from ....models.semantics import Cut, Envelope, Kind, Outcome, State, StepFailed, System
from ....models.semantics.local_transitions import Effect
from ....traces import Recording, Replay, Replayed, stale
from ....traces import replay as follow
from ....traces.errors import TraceError
from ....traces.formatting import format_envelope
from ....traces.matching import StepDisabled, match_step
from ....traces.similarity import agree
from ....traces.states import encode_envelope, encode_sent, encode_state
from .probe import doubt_fix

MAX_ATTEMPTS = 3000
"""The number of steps after which the search for other messages gives up, and the trace is stale."""

RecordedStep = dict[str, Any]
Channel = tuple[str, str]


def replay_on_nodes(recording: Recording, system: System) -> Replayed:
    """Replay a trace on a system of external nodes. Raises: `TraceError`, `ModelError`."""
    if recording.header.assumes is not None:
        return stale(recording, "external nodes cannot start from an assumed state")
    exact = follow(recording, system)
    if exact.outcome is not Replay.FIXED:
        return exact
    search = _Renaming(system, recording.steps)
    for steps in search.same_behaviour():
        if (replayed := follow(replace(recording, steps=steps), system)).outcome is not Replay.FIXED:
            return replayed
    if search.attempts > MAX_ATTEMPTS:
        return stale(recording, "its messages have changed, and too many others could stand in for them")
    steps, doubt = _match_by_position(system, recording.steps)
    replayed = follow(replace(recording, steps=steps), system)
    if replayed.outcome is not Replay.FIXED:
        return replayed
    doubt = doubt or _declined_input(system, replayed, recording) or doubt_fix(system, recording)
    if doubt := doubt or _postponed_message(system, replayed, recording):
        return replace(replayed, outcome=Replay.STALE, reason=doubt, action="")
    return replayed


def _postponed_message(system: System, replayed: Replayed, recording: Recording) -> str:
    """Describe a message that stops the replay although its sender may only send it later.

    That is so if the sender still has the recorded fields, and one of its actions then sends such a message.
    """
    message = recording.steps[replayed.step]["message"]
    if not replayed.reason or message is None or replayed.trace is None:
        return ""

    def is_among(sent: Iterable[Envelope]) -> bool:
        encoded = (encode_envelope(system, each) for each in sent)
        return any(all(each[part] == message[part] for part in ("src", "dst", "type")) for each in encoded)

    for moment, recorded in zip(replayed.trace.moments, recording.steps, strict=False):
        state, sender = moment.state, moment.step.process
        if state is None or sender is None or message not in recorded["sent"] or is_among(moment.sent):
            continue
        number = system.number(sender)
        later = (done for _, done in system.moves.actions(number, state.processes[number]) if isinstance(done, Effect))
        if _has_recorded_fields(system, state, recorded) and any(is_among(each.sent) for each in later):
            return f"{format_envelope(message)} is now sent later than step {recorded['number']}; save the trace again"
    return ""


def _declined_input(system: System, replayed: Replayed, recording: Recording) -> str:
    """Describe an optional input that the trace needs and the nodes no longer accept."""
    assert system.nodes is not None
    state = replayed.trace.moments[-1].state if replayed.trace else None
    recorded = recording.steps[replayed.step]
    if not replayed.reason or state is None or recorded["kind"] != Kind.ACTION.value:
        return ""
    step = match_step(system, state, recorded)
    number = system.number(step.process) if step.process else 0
    declined = system.nodes.declined(number)
    return f"the node no longer opts in to {' or '.join(declined)}" if step.name in declined else ""


def _take(system: System, state: State | None, recorded: RecordedStep) -> Outcome | Cut | StepFailed | None:
    try:
        return system.take(state, match_step(system, state, recorded))
    except (StepDisabled, TraceError):
        return None
    except StepFailed as failed:
        return failed


def _has_recorded_fields(system: System, state: State, recorded: RecordedStep) -> bool:
    now = encode_state(system, state._replace(network=system.network_semantics.empty()))
    return recorded["state"] is not None and agree(recorded["state"]["processes"], now["processes"])


@dataclass
class _Renaming:
    """A depth-first search for the messages that stand in for the recorded ones."""

    system: System
    steps: list[RecordedStep]
    attempts: int = 0

    def same_behaviour(self) -> Iterator[list[RecordedStep]]:
        """Yield versions of the steps that keep the recorded fields until the last one."""
        pending: list[tuple[State | None, list[RecordedStep], frozenset[Channel]]] = [(None, [], frozenset())]
        while pending and self.attempts <= MAX_ATTEMPTS:
            state, taken, changed = pending.pop()
            is_last = len(taken) + 1 == len(self.steps)
            for step in self._candidates(state, self.steps[len(taken)], changed):
                self.attempts += 1
                tried = _take(self.system, state, step)
                if isinstance(tried, Outcome) and not is_last:
                    if _has_recorded_fields(self.system, tried.state, step):
                        old, new = _by_channel(step["sent"]), _by_channel(encode_sent(self.system, tried.sent))
                        differing = {channel for channel in old | new if old.get(channel) != new.get(channel)}
                        pending.append((tried.state, [*taken, step], changed | differing))
                elif isinstance(tried, Outcome) or (isinstance(tried, StepFailed) and step["state"] is None):
                    yield [*taken, step]

    def _candidates(self, state: State | None, step: RecordedStep, changed: frozenset[Channel]) -> list[RecordedStep]:
        """Return the step with each message on its channel, if that has `changed`. The recorded one comes last."""
        recorded = step["message"]
        if state is None or recorded is None or (channel := (recorded["src"], recorded["dst"])) not in changed:
            return [step]
        in_flight = dict.fromkeys(self.system.network_semantics.contents(state.network))
        messages = _by_channel([encode_envelope(self.system, each) for each in in_flight]).get(channel, [])
        return [{**step, "message": each} for each in sorted(messages, key=lambda each: each == recorded)]


def _by_channel(messages: list[Any]) -> dict[Channel, list[Any]]:
    grouped: dict[Channel, list[Any]] = {}
    for each in messages:
        grouped.setdefault((each["src"], each["dst"]), []).append(each)
    return grouped


def _match_by_position(system: System, steps: list[RecordedStep]) -> tuple[list[RecordedStep], str]:
    """Replace each missing message by the one that the same step now sends in its place.

    Also return a reason for doubt, if a message's type seems to have been renamed.
    """
    state, matched, stand_ins = None, list[RecordedStep](), list[tuple[Any, Any]]()
    types, changed = set[str](), list[Any]()
    for step in steps:
        recorded = step["message"]
        if recorded is not None and _take(system, state, step) is None:
            step = {**step, "message": next((new for old, new in reversed(stand_ins) if old == recorded), recorded)}
        matched.append(step)
        if not isinstance(tried := _take(system, state, step), Outcome):
            break
        state, sent = tried.state, _by_channel(encode_sent(system, tried.sent))
        types.update(each["type"] for messages in sent.values() for each in messages)
        for channel, old in _by_channel(step["sent"]).items():
            new = sent.get(channel, [])
            stand_ins += zip(old, new, strict=False)
            if new and _has_recorded_fields(system, state, step):
                changed += old
    known = {each["type"] for step in steps for each in step["sent"]}
    lost = next((each for each in changed if each["type"] not in types), None) if types - known else None
    doubt = lost and f"the nodes send other types of message in place of {format_envelope(lost)}; save the trace again"
    return [*matched, *steps[len(matched) :]], doubt or ""
