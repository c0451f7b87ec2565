"""The effects of a recorded step, and how closely some steps of today's model have them."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from difflib import SequenceMatcher
from typing import Any, NamedTuple

from ...checker.semantics import Kind, State, Step, System
from ...checker.semantics.timers.timing import declared_only
from ..moments import Moment
from ..stored.states import encode_envelope, encode_state, fields_by_owner
from ..stored.steps import RecordedStep, encode_step, identify_faults, list_messages
from .similarity import count_differences, has_value, may_have_value, measure_distance

Moments = tuple[Moment, ...]

Fields = dict[tuple[str, str], Any]
"""Encoded values by their process, or "" for the protocol, and their field."""

_RUNNING_TIMER = re.compile(r"Timer\(\d+\)")


class Vocabulary:
    """The processes and classes of messages that a recording knows. It says nothing about others."""

    def __init__(self, steps: Sequence[RecordedStep]) -> None:
        self.processes = {name for step in steps if step["state"] for name in step["state"]["processes"]}
        self._types = {message["type"] for step in steps for message in (*list_messages(step), *step.get("heard", ()))}

    def knows(self, message: Mapping[str, Any]) -> bool:
        """Return whether the recording would show such a message."""
        return message["type"] in self._types and {message["src"], message["dst"]} <= self.processes


class Difference(NamedTuple):
    """The numbers of recorded effects that some steps have and lack, and of their `extra` effects.

    Attributes:
        altered: The missing effects for which they set the field, or send the message, with another value.
        extra_fields: The extra effects that are changes of fields.
        has_all: Whether they make at least the recorded changes and messages, and change no other process.
            Like `extra_fields`, it ignores the keys that a dict has gained or lost.
    """

    found: int
    missing: int
    extra: int
    altered: int = 0
    extra_fields: int = 0
    has_all: bool = False

    @property
    def untouched(self) -> int:
        """The recorded effects that have no counterpart at all."""
        return self.missing - self.altered

    @property
    def size(self) -> int:
        """Zero if the effects are exactly the recorded ones."""
        return self.missing + self.extra


class StandIn(NamedTuple):
    """Some steps that may take the place of a recorded one.

    Attributes:
        end: The state after them, or None if the last one fails.
        added_extra: The extra effects of the steps other than the recorded one.
        false_guards: The guards of the `blocked` step that are false today.
    """

    moments: Moments
    end: State | None
    difference: Difference
    added_extra: int = 0
    false_guards: int = 0
    blocked: Step | None = None

    @property
    def is_local(self) -> bool:
        """Whether all steps are of one process, so that a replay can find them as a detour."""
        return len({moment.step.process for moment in self.moments}) == 1


class Target:
    """A recorded step, and what it did to the state of the `earlier` one. Today's model is to do that in `start`.

    `name` is that of its action today, or empty if that is not known. The protocol's fields count if it `has_shared`.
    """

    def __init__(
        self,
        system: System,
        vocabulary: Vocabulary,
        start: State | None,
        earlier: RecordedStep | None,
        recorded: RecordedStep,
        name: str,
        *,
        has_shared: bool = True,
    ) -> None:
        self.system, self.vocabulary, self.start, self.recorded, self.name = system, vocabulary, start, recorded, name
        self._has_shared = has_shared
        self._start = self._read_fields(start) if start else {}
        self._old = _flatten(earlier["state"]) if earlier else {}
        self._new = _flatten(recorded["state"]) if recorded["state"] else self._old

    def compare(self, moments: Moments) -> Difference:
        """Compare the effects of some steps, or of none, with the recorded ones."""
        end = moments[-1].state if moments else self.start
        if self.start is None and not moments:
            return Difference(0, len(self._new), 0)
        if self.recorded["state"] is None:  # the recorded effect is a failure
            return Difference(1, 0, 0, has_all=True) if end is None else Difference(0, 1, 0)
        if end is None:
            return Difference(0, self.compare(()).missing, 1)
        now = self._read_fields(end) if moments else self._start
        # History methods count added steps too.
        has_shared = self._has_shared and not (len(moments) > 1 and self.recorded["process"])
        found, missing, altered = 0, 0, 0
        extra, has_fields, extra_owners = 0, True, []
        for key, value in self._new.items():
            owner = key[0]
            if key not in now or not (owner or has_shared):
                continue
            is_written = key not in self._old or self._old[key] != value
            if has_value(value, now[key]):
                found += is_written
            elif is_written:
                missing += 1
                altered += key in self._old and not has_value(self._old[key], now[key])
                has_fields = has_fields and may_have_value(value, now[key])
            elif now[key] != self._start[key]:
                extra += 1
                if not may_have_value(value, now[key]):
                    extra_owners.append(owner)
        has_crash = self.recorded["kind"] == Kind.CRASH.value or "crash" in self.recorded
        if has_crash and not any(moment.step.is_crash for moment in moments):
            missing += 1
            has_fields = False
        is_contained = set(extra_owners) <= {self.recorded["process"] or ""}
        messages = self.compare_messages(moments)
        return Difference(
            found + messages.found,
            missing + messages.missing,
            extra + messages.extra,
            altered + messages.altered,
            len(extra_owners),
            has_fields and is_contained and messages.has_all,
        )

    def compare_messages(self, moments: Moments) -> Difference:
        """Compare only what is sent."""
        wanted = self.recorded["sent"]
        if self.system.nodes:  # a body is opaque, and may have been renamed or encoded differently
            wanted = [{"src": message["src"], "dst": message["dst"]} for message in wanted]
        sent = [encode_envelope(self.system, envelope) for moment in moments for envelope in moment.sent]
        has_all = all(any(may_have_value(message, other) for other in sent) for message in wanted)
        missing = _remove_matches(wanted, sent)
        untouched = _remove_matches([{**message, "fields": {}} for message in missing], sent)
        extra = sum(map(self.vocabulary.knows, sent))
        return Difference(len(wanted) - len(missing), len(missing), extra, len(missing) - len(untouched), 0, has_all)

    def compare_environment(self, end: State | None) -> int:
        """Count which of the network and the faults are not as recorded. A loss or a crash may have several results."""
        if end is None or self.recorded["state"] is None:
            return 0
        now = encode_state(self.system, end)
        return sum(not may_have_value(self.recorded["state"][part], now[part]) for part in ("network", "faults"))

    def list_other_changes(self, stand_in: StandIn) -> list[tuple[str, str]]:
        """Return the changed fields that the recording does not have, each with its process."""
        if self.start is None or stand_in.end is None:
            return []
        now = self._read_fields(stand_in.end)
        return [key for key, value in now.items() if key not in self._new and value != self._start[key]]

    def _read_fields(self, state: State) -> Fields:
        without_messages = state._replace(network=self.system.network_semantics.empty(), sent=frozenset())
        return _flatten(encode_state(self.system, without_messages))

    def is_own(self, step: Step) -> bool:
        """Return whether a step is the recorded one, apart from arguments and message fields that came or went."""
        recorded = self.recorded
        if step.kind.value != recorded["kind"] or bool(step.crash) != ("crash" in recorded):
            return False
        if step.envelope is not None:
            return has_value(recorded["message"], encode_envelope(self.system, step.envelope))
        if step.kind is Kind.INITIAL:
            return sorted(map(repr, step.faulty)) == sorted(recorded.get("faulty", ()))
        if step.kind is Kind.PARTITION:
            side = {repr(ref) for ref in step.arguments[0]} & self.vocabulary.processes
            return set(recorded["arguments"].get("side", ())) in (side, self.vocabulary.processes - side)
        is_same_action = (step.name, step.process and repr(step.process)) == (self.name, recorded["process"])
        return is_same_action and self.keeps_arguments(step)

    def keeps_arguments(self, step: Step) -> bool:
        """Return whether the arguments have their recorded values, as far as their names and types are the same.

        Other values may have the recorded effects only because of the fix.
        """
        arguments: Any = encode_step(self.system, step)["arguments"]
        for name, value in self.recorded["arguments"].items():
            now = arguments.get(name)
            is_comparable = name in arguments and isinstance(now, type(value)) and not isinstance(value, str)
            is_ref = (
                isinstance(now, str) and isinstance(value, str) and now.partition("[")[0] == value.partition("[")[0]
            )
            if (is_comparable or is_ref) and not has_value(value, now):
                return False
        return True

    def rank(self, stand_in: StandIn) -> tuple[float, ...]:
        """Return a key by which the best stand-in comes first."""
        last = stand_in.moments[-1]
        has_own = any(self.is_own(moment.step) for moment in stand_in.moments)
        encoded: Any = encode_step(self.system, last.step)
        distance = measure_distance(self.recorded["arguments"], encoded["arguments"])
        distance += count_differences(identify_faults(self.recorded), identify_faults(encoded))
        distance += self.compare_environment(stand_in.end)
        similarity = SequenceMatcher(None, self.recorded["action"], last.step.name).ratio()
        counts = stand_in.difference.untouched, stand_in.difference.size, stand_in.false_guards, len(stand_in.moments)
        return *counts, not has_own, distance, -similarity


def _remove_matches(wanted: Sequence[Any], sent: list[Any]) -> list[Any]:
    """Take one message out of `sent` for each wanted one, and return those that have none."""
    missing = []
    for message in wanted:
        if equal := next((other for other in sent if has_value(message, other)), None):
            sent.remove(equal)
        else:
            missing.append(message)
    return missing


def _flatten(state: Mapping[str, Any]) -> Fields:
    return {
        (owner, name): without_durations(value)
        for owner, fields in fields_by_owner(state).items()
        for name, value in declared_only(fields).items()
    }


def without_durations(value: Any) -> Any:
    """Return the value of a field, in which a timer only runs or not, since its duration may have changed."""
    if isinstance(value, dict) and any(map(_is_timer, value.values())):
        return {peer: without_durations(entry) for peer, entry in value.items()}
    return "running" if _is_timer(value) else value


def _is_timer(value: Any) -> bool:
    return isinstance(value, str) and bool(_RUNNING_TIMER.fullmatch(value))
