"""Comparison of recorded values with those of a model that may have changed."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from difflib import SequenceMatcher
from functools import partial
from typing import Any

from ...checker.semantics.timers.timing import declared_only
from ..display.encoded_values import format_encoded
from ..display.model_values import printable
from ..errors import Json
from ..stored.encoded import EncodedDict, EncodedDictPairs, EncodedSet, in_form_of
from ..stored.states import fields_by_owner

MAX_SUGGESTIONS = 5


def describe_missing_name(owner: str, noun: str, name: str, known: Iterable[str]) -> str:
    """Report that `owner` no longer has `name`, and list the most similar known names."""
    others = sorted(known, key=lambda other: SequenceMatcher(None, name, other).ratio(), reverse=True)
    shown = ", ".join(others[:MAX_SUGGESTIONS])
    if len(others) > MAX_SUGGESTIONS:
        shown += ", ..."
    return f"{owner} has no {noun} {printable(name)} any more" + (f"; it has {shown}" if others else "")


def has_value(recorded: Json, now: Json, *, under_any_names: bool = False) -> bool:
    """Return whether a value from `encode` is the recorded one, as far as `count_differences` can tell."""
    return not count_differences(recorded, now, under_any_names=under_any_names)


def may_have_value(recorded: Json, now: Json) -> bool:
    """Return the same, but allow a dict to have gained or lost keys.

    A replay asks this, since each step that it fails to recognise brings it closer to calling the bug fixed.
    """
    return not count_differences(recorded, now, with_keys=False)


def count_differences(recorded: Json, now: Json, *, with_keys: bool = True, under_any_names: bool = False) -> int:
    """Count the parts in which a value from `encode` differs from a recorded one.

    A field that only one of them has does not count, and nor does the order of a set, which follows today's names. Such
    a key of a dict counts `with_keys`. `under_any_names` is for a value of another recording, whose model may have been
    rewritten: any name may have changed, any list may be a set, and values of different types cannot be compared.
    """
    if recorded == now:
        return 0
    count = partial(count_differences, with_keys=with_keys, under_any_names=under_any_names)
    if isinstance(recorded, dict) and isinstance(now, dict):
        differences = sum(count(recorded[name], now[name]) for name in recorded.keys() & declared_only(now))
        if isinstance(now, EncodedDict) and with_keys and not under_any_names:
            differences += len(recorded.keys() ^ now.keys())
        return differences
    if isinstance(recorded, list) and isinstance(now, list):
        differences = abs(len(recorded) - len(now))
        if under_any_names or isinstance(now, EncodedSet | EncodedDictPairs):
            return differences + sum(all(count(member, other) for other in now) for member in recorded)
        return differences + sum(map(count, recorded, now, strict=False))
    if not under_any_names or recorded is None or now is None:
        return 1
    if isinstance(recorded, str) and isinstance(now, str):  # only the index of `servers[0]` is no name
        return int(recorded.partition("[")[2] != now.partition("[")[2])
    return int(type(recorded) is type(now))


def pair_names(recorded: Collection[str], now: Collection[str]) -> dict[str, str]:
    """Pair the names that are gone with the new ones by position, if there are as many."""
    gone = [name for name in recorded if name not in now]
    added = [name for name in now if name not in recorded]
    return dict(zip(gone, added, strict=True)) if len(gone) == len(added) else {}


def measure_distance(recorded: Mapping[str, Json], now: dict[str, Json]) -> int:
    """Count the differences in the arguments of a step or the fields of a message, which may have been renamed."""
    renamed = pair_names(recorded, now)
    return count_differences({renamed.get(name, name): value for name, value in recorded.items()}, now)


def find_closest_message(recorded: dict[str, Any], messages: Iterable[dict[str, Any]]) -> dict[str, Any] | None:
    """Return the closest match for a recorded message, ranked by type, then fields, then endpoints.

    Return None if no message has the same type or the same endpoints.
    """
    ends = recorded["src"], recorded["dst"]
    near = [m for m in messages if m["type"] == recorded["type"] or (m["src"], m["dst"]) == ends]
    return max(near, key=lambda m: (m["type"] == recorded["type"], _count_matches(recorded, m)), default=None)


def _count_matches(recorded: dict[str, Any], message: dict[str, Any]) -> tuple[int, int]:
    fields, others = recorded["fields"], message["fields"]
    said = sum(name in others and has_value(value, others[name]) for name, value in fields.items())
    return said, sum(recorded[end] == message[end] for end in ("src", "dst"))


def describe_differences(recorded: dict[str, Any], now: dict[str, Any]) -> Iterator[str]:
    """Yield the differences between a recorded state and the current one, common fields first."""
    for owner, fields in fields_by_owner(now).items():
        old = fields_by_owner(recorded).get(owner, {})
        for name in declared_only(fields):
            if name in old and not may_have_value(old[name], fields[name]):
                path = f"{owner}.{name}" if owner else name
                was = in_form_of(old[name], fields[name])
                yield f"{path} is {format_encoded(fields[name])}, not {format_encoded(was)}"
    yield from (words for part, words in _REST.items() if not may_have_value(recorded[part], now[part]))


_REST = {
    "network": "the messages in flight differ",
    "faults": "the fault budgets differ",
    "ever_sent": "the sent messages differ",
}
