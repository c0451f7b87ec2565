"""Other places for a recorded crash, in a model whose sync points have been moved, added or removed.

Sync points, faults and unsent messages are recorded by their numbers, which an edit can change. A trace is fixed only
if no place for its crash leads to the violation.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import NamedTuple

from ...checker.semantics.steps import Interruption
from ..stored.files import Recording

MAX_PLACEMENTS = 200
"""The number of variants of one trace that a replay tries."""


class Placement(NamedTuple):
    """A variant of a recording, in which the crashes up to step `decided` have their final places."""

    recording: Recording
    decided: int = 0


def list_placements(recording: Recording, number: int, others: Iterable[Interruption]) -> Iterator[Placement]:
    """Yield the recording with each of the `others` as the crash of a step, then with a crash after and before it."""
    step = recording.steps[number]
    whole = {name: value for name, value in step.items() if name != "crash"}
    crash = whole | {"kind": "crash", "action": "crash", "arguments": step["crash"]["arguments"], "message": None}
    places = ({"sync": other.sync, "fault": other.fault, "unsent": list(other.unsent)} for other in others)
    moved = [[step | {"crash": step["crash"] | place}] for place in places]
    for steps in (*moved, [whole, crash], [crash]):
        header, added = recording.header, len(steps) - 1
        loop = header.loop if header.loop is None or header.loop < number else header.loop + added
        header = replace(header, length=header.length + added, loop=loop)
        every = [*recording.steps[:number], *steps, *recording.steps[number + 1 :]]
        yield Placement(replace(recording, header=header, steps=every), number + added)
