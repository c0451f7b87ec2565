"""Migration of stale traces."""

from __future__ import annotations

from dataclasses import replace

import pytest

from quorate.checker.semantics import System
from quorate.models.language import Protocol
from quorate.traces import open_recording, retrace, verify, write
from quorate.traces.replaying.migration import count_differences

from . import louder
from .toys import Election, Pings, SoundPings, TwoLeaders, find


@pytest.mark.parametrize(
    ("recorded", "candidate", "length"),
    [(TwoLeaders(), TwoLeaders(terms=2), 6), (TwoLeaders(), Election(), None), (Pings(), louder.Pings(), 4)],
    ids=["an invariant", "one that holds now", "an assertion, and a message with one more field"],
)
def test_migration_finds_the_violation_only_if_it_remains(
    recorded: Protocol, candidate: Protocol, length: int | None
) -> None:
    found = retrace(open_recording(write(find(recorded))), System(candidate))
    assert (found and found.length) == length
    if found:
        verify(found)


def test_deadlock_migrates_across_a_rename() -> None:
    recording = open_recording(write(find(SoundPings(limit=9), deadlock=True)))
    steps = [step | {"action": step["action"].replace("ping", "call")} for step in recording.steps]
    found = retrace(replace(recording, steps=steps), System(SoundPings(limit=9)))
    assert found
    assert (found.kind, found.length) == ("deadlock", recording.header.length)


def test_unmatched_members_are_compared_by_position() -> None:
    assert count_differences({"a": 1, "b": [2, 3], "c": 4}, {"x": 1, "b": [2, 5], "z": 4}) == 1
    assert count_differences({"a": 1}, {"a": 1, "b": 2}) == 1
    assert count_differences([1], []) == 1
