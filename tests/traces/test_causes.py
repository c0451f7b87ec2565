"""A trace shows the tests that mattered."""

from __future__ import annotations

import gc
import re
from dataclasses import replace
from typing import Annotated

import pytest

from quorate.checker import check
from quorate.models.language import (
    Bag,
    Cluster,
    Crash,
    Fifo,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    invariant,
    message,
    receive,
    require,
    volatile,
)
from quorate.traces.explanation import causes
from quorate.traces.explanation.dependence import Slice
from quorate.traces.export.text import format_decisions, format_steps
from quorate.traces.export.viewer_data import build_viewer_data

Small = Annotated[int, Range(0, 3)]


@message
class Write:
    version: Small
    epoch: Small


@message
class Done:
    pass


@message
class Reply:
    accepted: bool


class Writer(Process):
    ticks: Annotated[int, Range(0, 6)] = durable(0)
    version: Small = durable(0)
    is_done: bool = durable(False)

    @action
    def tick(self) -> None:
        require(self.ticks < 6)
        self.ticks += 1

    @action
    def write(self) -> None:
        require(self.ticks == 6 and self.version == 0)
        self.version = 2
        self.broadcast(Write(self.version, 0), to=Store)

    @receive
    def on_done(self, m: Done) -> None:
        self.is_done = True

    @receive
    def on_reply(self, m: Reply) -> None:
        self.is_done = True


class Store(Process):
    version: Small = durable(0)
    epoch: Small = durable(1)
    has_heard: bool = durable(False)

    def is_current(self, m: Write) -> bool:
        return m.version > self.version and m.epoch >= self.epoch

    @receive
    def on_write(self, m: Write, sender: Ref[Writer]) -> None:
        self.send(sender, Done())
        if not self.is_current(m):
            return
        self.version = m.version


class Replication(Protocol):
    writers: Cluster[Writer] = cluster(1)
    stores: Cluster[Store] = cluster(1)
    network = Bag()

    @invariant
    def is_stored(self) -> bool:
        return all(not w.is_done or s.version == w.version for w in self.writers for s in self.stores)


class SkipsOneField(Store):
    def on_write(self, m: Write, sender: Ref[Writer]) -> None:
        self.has_heard = True
        if self.is_current(m):
            self.version = m.version
        self.send(sender, Done())


class SkipsInElse(Store):
    def on_write(self, m: Write, sender: Ref[Writer]) -> None:
        self.send(sender, Done())
        if m.epoch < self.epoch:
            self.has_heard = True
        else:
            self.version = m.version


class ForgetsField(Store):
    def on_write(self, m: Write, sender: Ref[Writer]) -> None:
        self.has_heard = True
        self.send(sender, Done())


class TakesLower(Store):
    def on_write(self, m: Write, sender: Ref[Writer]) -> None:
        self.version = min(self.version, m.epoch)
        self.send(sender, Done())


class Refuses(Store):
    def on_write(self, m: Write, sender: Ref[Writer]) -> None:
        accepted = m.epoch >= self.epoch
        self.has_heard = True
        self.send(sender, Reply(accepted))


class RefusesInBranch(Store):
    def on_write(self, m: Write, sender: Ref[Writer]) -> None:
        self.has_heard = True
        if m.epoch < self.epoch:
            self.send(sender, Reply(False))


class ChangesTested(Store):
    def on_write(self, m: Write, sender: Ref[Writer]) -> None:
        if m.epoch >= self.epoch:
            self.version = m.version
        self.epoch = m.epoch
        self.send(sender, Done())


def counterexample(model):
    return check(model(), exactly=True, engine="reference").violation.trace


def notes_of(trace, number, **options):
    return [
        re.sub(r"  \(\S+:\d+\)$", "", line) for line in format_decisions(causes.analyse_steps(trace), number, **options)
    ]


STALE = "m.epoch >= self.epoch is false"
VALUES = "  m.epoch = 0, self.epoch = 1"
NOT_COPIED = "keeps its own version=0; copying Write.version=2 would avoid this violation"


@pytest.mark.parametrize(
    ("store", "notes"),
    [
        (Store, [f"changes no field, because {STALE}", VALUES]),
        (SkipsOneField, [f"keeps version, because {STALE}", VALUES]),
        (SkipsInElse, ["keeps version, because m.epoch < self.epoch is true", VALUES]),
        (ChangesTested, [f"keeps version, because {STALE}", VALUES]),
        (ForgetsField, [NOT_COPIED]),
        (
            TakesLower,
            [
                "changes no field by self.version = min(self.version, m.epoch)",
                NOT_COPIED,
            ],
        ),
        (Refuses, [f"answers accepted=False, because {STALE}", VALUES, NOT_COPIED]),
        (
            RefusesInBranch,
            [
                "sends Reply, because m.epoch < self.epoch is true",
                VALUES,
                NOT_COPIED,
            ],
        ),
    ],
)
def test_a_step_shows_the_test_behind_what_it_did_not_do(store, notes):
    trace = counterexample(Replication if store is Store else Replication.with_process(store))
    assert notes_of(trace, 8) == notes
    assert not any(notes_of(trace, number) for number in range(1, 8))


class IndexesByVersion(Store):
    seen: frozenset[Annotated[int, Range(0, 9)]] = durable(frozenset())

    def on_write(self, m: Write, sender: Ref[Writer]) -> None:
        seen = set(self.seen)
        seen.add(m.version)
        self.seen = frozenset(seen)
        self.send(sender, Done())


def test_a_field_that_only_shares_its_name_with_a_key_in_the_message_is_no_lead():
    trace = counterexample(Replication.with_process(IndexesByVersion))
    assert trace.moments[8].step.name == "on_write"
    assert notes_of(trace, 8) == []


def test_code_that_the_garbage_collector_runs_is_no_part_of_a_step():
    trace = counterexample(Replication.with_process(SkipsOneField))
    thresholds, phases = gc.get_threshold(), set()

    def note_phase(phase, info):
        phases.add(phase)

    gc.callbacks.append(note_phase)
    try:
        for threshold in range(2, 10):
            gc.set_threshold(threshold, 1000, 1000)
            assert notes_of(replace(trace), 8) == [f"keeps version, because {STALE}", VALUES]
    finally:
        gc.set_threshold(*thresholds)
        gc.callbacks.remove(note_phase)
    assert phases == {"start", "stop"}


def test_no_step_is_singled_out():
    lines = format_steps(counterexample(Replication.with_process(SkipsOneField))).splitlines()
    assert not any(line.startswith("*") for line in lines)
    assert "   6  writers[0] tick()" in lines


def test_the_other_tests_come_on_request():
    trace = counterexample(Replication)
    guard = "tests (self.ticks == 6 and self.version == 0) is true"
    assert notes_of(trace, 7, all_tests=True) == [guard, "  self.ticks = 6, self.version = 0"]
    assert notes_of(trace, 8, all_tests=True)[::2] == [
        "changes no field, because self.is_current(m) is false",
        f"  where {STALE}",
    ]
    assert guard in trace.export("tests")
    assert guard not in trace.export("text")
    assert any(guard in note for note in build_viewer_data(trace)["steps"][7]["notes"])


def test_the_diagram_has_the_test():
    picture = counterexample(Replication).export("svg")
    assert "changes no field, because" in picture


class Asserting(Writer):
    def on_done(self, m: Done) -> None:
        assert self.version < 2


def list_needed(trace, number):
    """Return the names of the fields whose values after a step matter to the violation."""
    return {field.name for field in Slice(trace, causes.analyse_steps(trace).analyses).needed[number]}


def test_a_failed_assertion_depends_on_what_it_reads():
    assert "version" in list_needed(counterexample(Replication.with_process(Asserting)), 7)


class Queued(Replication):
    network = Fifo()


def test_the_network_makes_no_difference():
    assert list_needed(counterexample(Queued), 7) == list_needed(counterexample(Replication), 7)


class Lockable(Store):
    is_locked: bool = volatile(False)
    was_locked: bool = durable(False)

    @action
    def lock(self) -> None:
        require(self.version == 0)
        self.is_locked = self.was_locked = True

    def on_write(self, m: Write, sender: Ref[Writer]) -> None:
        if not self.is_locked:
            self.version = m.version


class Locking(Replication):
    stores: Cluster[Lockable] = cluster(1)
    faults = (Crash(times=1, of=Lockable),)

    @invariant
    def lock_holds(self) -> bool:
        return not any(store.was_locked and store.version for store in self.stores)


def test_a_field_that_only_changes_the_outcome_of_a_test_matters():
    trace = counterexample(Locking)
    crash = next(number for number, moment in enumerate(trace.moments) if moment.step.is_crash)
    assert "is_locked" in list_needed(trace, crash)


def test_a_failure_of_the_analysis_leaves_the_trace_readable(monkeypatch):
    trace = replace(counterexample(Replication))
    monkeypatch.setattr(causes, "Slice", lambda *_, **__: 1 / 0)
    assert "   9  writers[0] receives Done() from stores[0]" in format_steps(trace).splitlines()
