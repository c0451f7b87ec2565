"""The effects of a recorded step, and how closely some steps of today's model have them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from difflib import SequenceMatcher
from typing import Any, NamedTuple

from ....checker.semantics import Kind, State, Step, System
from ....checker.semantics.timers.timing import declared_only
from ...moments import Moment
from ...stored.states import encode_envelope, encode_state
from ...stored.steps import encode_step, identify_faults
from ..effects import without_durations
from ..migration import count_differences
from ..similarity import has_value
from .translation import RecordedStep, fields_by_owner, list_messages

Moments = tuple[Moment, ...]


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

    `altered` counts those of the missing ones for which they set the field, or send the message, with another value.
    """

    found: int
    missing: int
    extra: int
    altered: int = 0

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
        added_extra: The extra effects of the steps other than the recorded one.
        false_guards: The guards of the `blocked` step that are false today.
    """

    moments: Moments
    difference: Difference
    added_extra: int = 0
    false_guards: int = 0
    blocked: Step | None = None

    @property
    def is_local(self) -> bool:
        """Whether all steps are of one process, so that a replay can find them as a detour."""
        return len({moment.step.process for moment in self.moments}) == 1


class Target:
    """A translated step, and what it did to the state of the `earlier` one.

    `name` is that of its action today, or empty if that is not known.
    """

    def __init__(
        self, system: System, vocabulary: Vocabulary, earlier: RecordedStep | None, recorded: RecordedStep, name: str
    ) -> None:
        self.system, self.vocabulary, self.recorded, self.name = system, vocabulary, recorded, name
        self._old = _flatten(earlier["state"]) if earlier else {}
        self._new = _flatten(recorded["state"]) if recorded["state"] else self._old

    def compare(self, start: State | None, moments: Moments) -> Difference:
        """Compare the effects of some steps, or of none, with the recorded ones."""
        end = moments[-1].state if moments else start
        if start is None and not moments:
            return Difference(0, len(self._new), 0)
        if self.recorded["state"] is None:  # the recorded effect is a failure
            return Difference(1, 0, 0) if moments and end is None else Difference(0, 1, 0)
        if end is None:
            return Difference(0, self.compare(start, ()).missing, 1)
        without_messages = end._replace(network=self.system.network_semantics.empty(), sent=frozenset())
        now = _flatten(encode_state(self.system, without_messages))
        found, missing, extra, altered = self.compare_messages(moments)
        for key, value in self._new.items():
            # History methods count added steps too.
            if key not in now or (len(moments) > 1 and not key[0] and self.recorded["process"]):
                continue
            is_written = key not in self._old or self._old[key] != value
            if has_value(value, now[key]):
                found += is_written
            elif is_written:
                missing += 1
                altered += key in self._old and not has_value(self._old[key], now[key])
            else:
                extra += 1
        if "crash" in self.recorded and not any(moment.step.crash for moment in moments):
            missing += 1
        return Difference(found, missing, extra, altered)

    def compare_messages(self, moments: Moments) -> Difference:
        """Compare only what is sent."""
        sent = [encode_envelope(self.system, envelope) for moment in moments for envelope in moment.sent]
        missing = _remove_matches(self.recorded["sent"], sent)
        untouched = _remove_matches([{**message, "fields": {}} for message in missing], sent)
        found, extra = len(self.recorded["sent"]) - len(missing), sum(map(self.vocabulary.knows, sent))
        return Difference(found, len(missing), extra, len(missing) - len(untouched))

    def list_other_changes(self, start: State | None, stand_in: StandIn) -> list[tuple[str, str]]:
        """Return the changed fields that the translated recording does not have, each with its process."""
        end = stand_in.moments[-1].state
        if start is None or end is None:
            return []
        old, new = (_flatten(encode_state(self.system, state)) for state in (start, end))
        return [key for key, value in new.items() if key not in self._new and value != old[key]]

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
        encoded = encode_step(self.system, last.step)
        distance = count_differences(self.recorded["arguments"], encoded["arguments"])
        distance += count_differences(identify_faults(self.recorded), identify_faults(encoded))
        if last.state and self.recorded["state"]:  # a loss or a crash may have several results
            now = encode_state(self.system, last.state)
            distance += sum(not has_value(self.recorded["state"][part], now[part]) for part in ("network", "faults"))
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


def _flatten(state: Mapping[str, Any]) -> dict[tuple[str, str], Any]:
    return {
        (owner, name): without_durations(value)
        for owner, fields in fields_by_owner(state).items()
        for name, value in declared_only(fields).items()
    }
