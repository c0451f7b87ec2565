"""Migration of stale traces."""

from __future__ import annotations

from dataclasses import replace

import pytest

from quorate.checker.semantics import System
from quorate.models.language import Protocol
from quorate.traces import open_recording, retrace, verify, write
from quorate.traces.replaying.similarity import count_differences, has_value, measure_distance
from quorate.traces.stored.encoded import EncodedDict, EncodedSet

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


def test_renamed_arguments_are_compared_by_position() -> None:
    assert measure_distance({"a": 1, "b": [2, 3], "c": 4}, {"x": 1, "b": [2, 5], "z": 4}) == 1
    assert measure_distance({"a": 1, "c": 4}, {"x": 4, "z": 1}) == 2


@pytest.mark.parametrize(
    ("recorded", "now", "differences", "is_alike"),
    [
        ({"a": 1}, {"a": 1, "b": 2}, 0, True),
        ({"a": 1}, EncodedDict(a=1, b=2), 1, True),
        ([1], [], 1, False),
        ([1, 2], [2, 1], 2, True),
        ([1, 2], EncodedSet([2, 1]), 0, True),
        ([1, 2], EncodedSet([1, 3]), 1, False),
        ("servers[0]", "nodes[0]", 1, True),
        ("servers[0]", "servers[1]", 1, False),
        (1, {"term": 1}, 1, True),
        (None, 0, 1, False),
    ],
)
def test_recorded_values_are_compared(recorded, now, differences, is_alike):
    assert count_differences(recorded, now) == differences
    assert has_value(recorded, now, under_any_names=True) is is_alike
