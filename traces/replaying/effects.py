"""The effect of a recorded step, by which a replay recognises other steps that do the same."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any

from ...checker.semantics import Kind, State, System
from ...checker.semantics.timers.timing import declared_only
from ..moments import Moment
from ..stored.states import encode_sent, encode_state
from .similarity import agree

Fields = dict[tuple[str, str], Any]
"""Encoded values by their process, or "" for the protocol, and their field."""

_RUNNING_TIMER = re.compile(r"Timer\(\d+\)")


class RecordedEffect:
    """The changes of fields and the messages of a recorded step, which the changed model is to take in `start`."""

    def __init__(self, system: System, start: State, earlier: Mapping[str, Any], recorded: Mapping[str, Any]) -> None:
        self._system = system
        self._recorded = recorded
        # History methods count the added steps too, so the protocol's fields matter only in its own steps.
        self._has_shared = recorded["process"] is None and recorded["message"] is None
        self._has_crash = recorded["kind"] == Kind.CRASH.value or "crash" in recorded
        self._start = self._fields_of(start)
        self._old = self._flatten(earlier["state"])
        self._new = self._flatten(recorded["state"] or earlier["state"])

    def is_reached(self, end: State | None, moments: Sequence[Moment]) -> bool:
        """Return whether some steps make at least the recorded changes and messages, and change no other process."""
        if end is None or self._recorded["state"] is None:  # a step that fails has no state
            return end is None and self._recorded["state"] is None
        if self._has_crash and not any(moment.step.is_crash for moment in moments):
            return False
        for key, value in self._fields_of(end).items():
            if key not in self._new or agree(self._new[key], value):
                continue
            if self._new[key] != self._old.get(key):
                return False
            if value != self._start[key] and key[0] != (self._recorded["process"] or ""):
                return False
        return self.is_sent(moments)

    def has_more(self, end: State | None) -> bool:
        """Return whether a step changes a field that the recorded one left alone."""
        fields = self._fields_of(end) if end else {}
        changed = [key for key, value in fields.items() if key in self._new and value != self._start[key]]
        return any(not agree(self._new[key], fields[key]) for key in changed)

    def is_sent(self, moments: Sequence[Moment]) -> bool:
        """Return whether some steps send all the recorded messages."""
        sent = [message for moment in moments for message in encode_sent(self._system, moment.sent)]
        return all(any(self._is_like(wanted, message) for message in sent) for wanted in self._recorded["sent"])

    def _is_like(self, wanted: Any, message: Any) -> bool:
        if self._system.nodes:  # a body is opaque, and may have been renamed or encoded differently
            return bool(wanted["src"] == message["src"] and wanted["dst"] == message["dst"])
        return agree(wanted, message)

    def _fields_of(self, state: State) -> Fields:
        without_messages = state._replace(network=self._system.network_semantics.empty(), sent=frozenset())
        return self._flatten(encode_state(self._system, without_messages))

    def _flatten(self, state: Mapping[str, Any]) -> Fields:
        owners = {"": state["shared"], **state["processes"]} if self._has_shared else state["processes"]
        flat: Fields = {}
        for owner, fields in owners.items():
            for name, value in declared_only(fields).items():
                flat[owner, name] = without_durations(value)
        return flat


def without_durations(value: Any) -> Any:
    """Return the value of a field, in which a timer only runs or not, since its duration may have changed."""
    if isinstance(value, dict) and any(map(_is_timer, value.values())):
        return {peer: without_durations(entry) for peer, entry in value.items()}
    return "running" if _is_timer(value) else value


def _is_timer(value: Any) -> bool:
    return isinstance(value, str) and bool(_RUNNING_TIMER.fullmatch(value))
