"""A violation names the processes and items behind it, and a step shows the part of a field that changes."""

from __future__ import annotations

from dataclasses import replace
from typing import Annotated

import pytest

from quorate.checker import check
from quorate.models.language import (
    AtMost,
    Cluster,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    invariant,
    record,
    require,
)
from quorate.traces.display.changes import FieldChange
from quorate.traces.export.viewer_data import build_viewer_data
from quorate.traces.replaying.similarity import describe_differences
from quorate.traces.stored.encoded import EncodedRecord, EncodedSet, EncodedTuple

Small = Annotated[int, Range(0, 2)]


@record
class Entry:
    term: Small
    is_acked: bool


class Worker(Process):
    is_running: bool = durable(False)
    log: Annotated[list[Entry], AtMost(2)] = durable([Entry(1, False), Entry(2, False)])

    @action
    def start(self) -> None:
        require(not self.is_running)
        self.is_running = True
        self.log[1] = replace(self.log[1], is_acked=True)


class Pool(Protocol):
    workers: Cluster[Worker] = cluster(3)

    @invariant
    def summed(self) -> bool:
        """At most one worker runs. The rest of this text is left out."""
        return sum(worker.is_running for worker in self.workers) <= 1

    @invariant
    def listed(self) -> bool:
        running = [worker for worker in self.workers if worker.is_running]
        return len(running) <= 1

    @invariant
    def weighted(self) -> bool:
        load = sum(2 * worker.is_running for worker in self.workers)
        return load < 2

    @invariant
    def one_is_idle(self) -> bool:
        return any(not worker.is_running for worker in self.workers)

    @invariant
    def equal(self) -> bool:
        return all(a.log == b.log for a in self.workers for b in self.workers)

    @invariant
    def zipped(self) -> bool:
        return all(x == y for a in self.workers for b in self.workers for x, y in zip(a.log, b.log, strict=True))


def trace_of(name):
    return check(Pool(), properties=[name], engine="reference", exactly=True).violation.trace


RUNNING = ", ".join(f"workers[{number}] (is_running=True)" for number in range(3))


@pytest.mark.parametrize(
    ("name", "line"),
    [
        ("summed", "for worker in self.workers) = 2, from workers[0] and workers[1]"),
        ("listed", "len(running) = 2, from workers[0] and workers[1]"),
        ("weighted", "load = 2, from workers[0] (2)"),
        ("one_is_idle", f"self.workers = [{RUNNING}]"),
        ("equal", "first difference = index 1: Entry(term=2, is_acked=True) and Entry(term=2, is_acked=False)"),
        ("zipped", "index in zip = 1"),
        ("zipped", "log[1].is_acked  False -> True"),
    ],
)
def test_the_text_names_the_culprit(name, line):
    assert f"{line}\n" in trace_of(name).export("text")


def test_the_page_has_the_expected_sentence_and_the_bounds():
    data = build_viewer_data(trace_of("summed"))
    assert (data["why"][0], data["model"].split()[-1]) == (("expected", "At most one worker runs."), "workers=3")


LONG = [EncodedRecord({"term": term, "command": "a long command"}, "Entry") for term in range(3)]


@pytest.mark.parametrize(
    ("old", "new", "lines"),
    [
        ([0, 0, 0], [0, 1, 0], ["log[1]  0 -> 1"]),
        ([0, 0], [1, 1], ["log  [0, 0] -> [1, 1]"]),
        ([1], [1, 2], ["log  [1] -> [1, 2]"]),
        (LONG, LONG[:2], ["log[2:]  [Entry(term=2, command=a long command)] -> []"]),
        (EncodedSet([1, 2]), EncodedSet([1, 3]), ["log  gains 3; loses 2"]),
        (None, EncodedTuple(["read", "left"]), ["log  None -> (read, left)"]),
    ],
)
def test_a_change_leaves_out_what_stays(old, new, lines):
    assert [f"{part.path}  {part.describe()}" for part in FieldChange("", "log", old, new).narrowed()] == lines


def test_a_recorded_set_prints_as_a_set():
    rest = {"processes": {}, "network": [], "faults": [], "ever_sent": []}
    recorded, now = ({"shared": {"seen": value}, **rest} for value in ([1], EncodedSet()))
    assert list(describe_differences(recorded, now)) == ["seen is {}, not {1}"]
