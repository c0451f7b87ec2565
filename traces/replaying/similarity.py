"""Comparison of recorded values with those of a model that may have changed."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from difflib import SequenceMatcher
from typing import Any

from ...checker.semantics.timers.timing import declared_only
from ..display.encoded_values import format_encoded
from ..display.model_values import printable
from ..errors import Json
from ..stored.encoded import EncodedDict, EncodedDictPairs, EncodedSet, in_form_of

MAX_SUGGESTIONS = 5


def describe_missing_name(owner: str, noun: str, name: str, known: Iterable[str]) -> str:
    """Report that `owner` no longer has `name`, and list the most similar known names."""
    others = sorted(known, key=lambda other: SequenceMatcher(None, name, other).ratio(), reverse=True)
    shown = ", ".join(others[:MAX_SUGGESTIONS])
    if len(others) > MAX_SUGGESTIONS:
        shown += ", ..."
    return f"{owner} has no {noun} {printable(name)} any more" + (f"; it has {shown}" if others else "")


def agree(recorded: Json, now: Json) -> bool:
    """Return whether two states or messages are equal in all fields that they share."""
    if isinstance(recorded, dict) and isinstance(now, dict):
        return all(agree(recorded[name], now[name]) for name in recorded.keys() & declared_only(now))
    if isinstance(recorded, list) and isinstance(now, list):
        return len(recorded) == len(now) and all(map(agree, recorded, now, strict=True))
    return recorded == now and type(recorded) is type(now)


def has_value(recorded: Json, now: Json) -> bool:
    """Return whether a value from `encode` is the recorded one, apart from new fields of its records.

    Unlike `agree`, this compares the keys of a dict, and ignores the order of a set, which follows today's names.
    """
    if isinstance(recorded, dict) and isinstance(now, dict):
        if isinstance(now, EncodedDict) and recorded.keys() != now.keys():
            return False
        return all(has_value(recorded[name], now[name]) for name in recorded.keys() & now.keys())
    if isinstance(recorded, list) and isinstance(now, list):
        if isinstance(now, EncodedSet | EncodedDictPairs):
            has_all = all(any(has_value(member, other) for other in now) for member in recorded)
            return has_all and len(recorded) == len(now)
        return len(recorded) == len(now) and all(map(has_value, recorded, now, strict=True))
    return agree(recorded, now)


def is_as_recorded(recorded: Json, now: Json) -> bool:
    """Return whether every recorded value is still there. A field may have been added, removed or renamed."""
    if isinstance(recorded, dict) and isinstance(now, dict):
        added = [value for name, value in now.items() if name not in recorded]
        for name, value in recorded.items():
            counterparts = [now[name]] if name in now else added
            if counterparts and not any(is_as_recorded(value, other) for other in counterparts):
                return False
        return True
    if isinstance(recorded, list) and isinstance(now, list):
        return len(recorded) == len(now) and all(map(is_as_recorded, recorded, now, strict=True))
    return agree(recorded, now)


def find_closest_message(recorded: dict[str, Any], messages: Iterable[dict[str, Any]]) -> dict[str, Any] | None:
    """Return the closest match for a recorded message, ranked by type, then fields, then endpoints.

    Return None if no message has the same type or the same endpoints.
    """
    ends = recorded["src"], recorded["dst"]
    near = [m for m in messages if m["type"] == recorded["type"] or (m["src"], m["dst"]) == ends]
    return max(near, key=lambda m: (m["type"] == recorded["type"], _count_matches(recorded, m)), default=None)


def _count_matches(recorded: dict[str, Any], message: dict[str, Any]) -> tuple[int, int]:
    fields, others = recorded["fields"], message["fields"]
    said = sum(name in others and agree(value, others[name]) for name, value in fields.items())
    return said, sum(recorded[end] == message[end] for end in ("src", "dst"))


def describe_differences(recorded: dict[str, Any], now: dict[str, Any]) -> Iterator[str]:
    """Yield the differences between a recorded state and the current one, common fields first."""
    for owner, fields in {"": now["shared"], **now["processes"]}.items():
        old = recorded["processes"].get(owner, {}) if owner else recorded["shared"]
        for name in declared_only(fields):
            if name in old and not agree(old[name], fields[name]):
                path = f"{owner}.{name}" if owner else name
                was = in_form_of(old[name], fields[name])
                yield f"{path} is {format_encoded(fields[name])}, not {format_encoded(was)}"
    yield from (words for part, words in _REST.items() if not agree(recorded[part], now[part]))


_REST = {
    "network": "the messages in flight differ",
    "faults": "the fault budgets differ",
    "ever_sent": "the sent messages differ",
}
