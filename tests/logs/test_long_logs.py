"""Freeing memory on long logs: it changes no verdict, and what remains does not grow."""

from __future__ import annotations

import gc
import random
import sqlite3
from collections import Counter

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from quorate.logs import (
    Begins,
    Crashes,
    Looks,
    Receives,
    Saves,
    Takes,
    follow,
    messages,
    network,
    validation,
    validator,
    witness,
)
from quorate.logs.messages import Packet
from quorate.logs.steps import LogStep
from quorate.logs.stream import EventStream
from quorate.logs.validator import LogValidator
from quorate.models.language import Bag, Fifo, MessageSet, invariant
from quorate.models.raft.etcd import EtcdRaft

from ..support.etcd_logs import BUGS, VALID, path
from ..support.log_oracle import NETWORKS, oracle, random_log, reference
from .helpers import first_rejected, outcome, validate
from .toys import FIRST, SECOND, SPEAKER, Talk, Tell

TELL = Takes(SPEAKER, "tell", {"to": FIRST})
BEGIN = [Begins(who, {}) for who in (SPEAKER, FIRST, SECOND)]
REPEATING = Talk.with_network(Bag(duplicates="times"))


def deliver(time):
    return Receives(FIRST, SPEAKER, Tell, {"time": time})


def free_at_once(patch):
    patch.setattr(validator, "RELEASE_STEPS", 1)
    patch.setattr(witness, "RECENT_SHARE", witness.WINDOW)
    patch.setattr(witness, "STEPS_PER_PROCESS", 1)
    patch.setattr(messages, "SWEEP_WEIGHT", 0)
    patch.setattr(messages, "KEPT_PER_CHANNEL", 1)


@pytest.fixture
def eager(monkeypatch):
    free_at_once(monkeypatch)


def with_invariant(protocol, holds):
    return type("Watched", (protocol,), {"watched": invariant(holds)})


@pytest.mark.parametrize("net", NETWORKS, ids=str)
@settings(max_examples=15, derandomize=True, deadline=None)
@given(seed=st.integers(0, 2**32))
def test_rejects_exactly_where_the_reference_engine_does(net, seed):
    system = reference(net)
    events = random_log(system, seed)
    with pytest.MonkeyPatch.context() as patch:
        free_at_once(patch)
        found = first_rejected(system.protocol, [*(Begins(who, {}) for who in system.refs), *events])
    assert (found and found - len(system.refs)) == oracle(system, events)


def talk_with_lost_writes(rng):
    """Return a log that is mostly valid, with late and repeated deliveries and crashes that lose unsaved sends."""
    events, times, saved = [*BEGIN, Saves(SPEAKER)], 0, 0
    for kind in rng.choices(["tell", "deliver", "save", "crash", "decide", "forget"], [6, 5, 4, 1, 1, 2], k=40):
        if kind == "tell":
            times += 1
            events.append(TELL)
        elif kind == "deliver" and saved:
            time = rng.randint(1, times + 1 if rng.random() < 0.1 else saved)
            word = {"word": False} if rng.random() < 0.3 else {}
            events += [Takes(FIRST, "forget"), Receives(FIRST, SPEAKER, Tell, {"time": time, **word})]
        elif kind == "save":
            saved = times
            events.append(Saves(SPEAKER))
        elif kind == "crash":
            saved = times = rng.randint(saved, times)
            events += [Crashes(SPEAKER), Looks(SPEAKER, {"times": times})]
        elif kind == "decide" and rng.random() < 0.3:
            events.append(Takes(SPEAKER, "decide"))
    return events


@pytest.mark.parametrize("net", [Bag(duplicates="times"), Bag(duplicates=3), MessageSet(), Fifo(loses=True)], ids=str)
def test_lost_writes_get_the_same_verdict(net):
    protocol, seen = Talk.with_network(net)(), set()
    for seed in range(12):
        events = talk_with_lost_writes(random.Random(seed))
        expected = outcome(protocol, events)
        with pytest.MonkeyPatch.context() as patch:
            free_at_once(patch)
            assert outcome(protocol, events) == expected, seed
        seen.add(expected)
    assert len(seen) > 2


@pytest.mark.slow
@pytest.mark.usefixtures("eager")
def test_etcd_logs_get_the_same_verdict():
    sizes = {"members": 5, "changes-at-once": 5}
    results = {name: follow([path(name)], EtcdRaft(servers=sizes.get(name, 3))) for name in (*VALID, *BUGS)}
    assert {name: result.refusal.line for name, result in results.items() if not result} == BUGS


def delivered(count):
    return [*BEGIN, *(event for time in range(1, count + 1) for event in (TELL, deliver(time)))]


@pytest.mark.usefixtures("eager")
def test_archived_messages_are_judged_like_recent_ones():
    log = delivered(30)
    assert (
        outcome(REPEATING(), [*log, deliver(1), Receives(FIRST, SPEAKER, Tell, {"word": False, "time": 2})])
        == "accepted"
    )
    assert outcome(REPEATING(), [*log, Receives(FIRST, SPEAKER, Tell, {"word": True})]) == ("delivery", 64)
    assert outcome(REPEATING(), [*log, deliver(31)]) == ("delivery", 64)
    assert outcome(Talk(), [*log, deliver(1)]) == ("delivery", 64)


@pytest.mark.usefixtures("eager")
def test_a_property_sees_archived_messages():
    protocol = with_invariant(Talk, lambda p: all(s.doubts == 0 or len(p.sent(Tell)) != 30 for s in p.speakers))()
    assert outcome(protocol, [*delivered(30), Takes(SPEAKER, "doubt")]) == ("property", 64)


@pytest.mark.usefixtures("eager")
def test_a_full_disk_is_inconclusive(monkeypatch):
    connect = sqlite3.connect

    def small(*given, **named):
        database = connect(*given, **named)
        database.execute("PRAGMA max_page_count = 3")
        return database

    monkeypatch.setattr(sqlite3, "connect", small)
    assert "cannot be kept on disk" in validate(Talk(), delivered(150)).reason


def test_a_live_run_keeps_no_more_as_the_log_grows(monkeypatch):
    monkeypatch.setattr(witness, "WINDOW", 64)
    monkeypatch.setattr(messages, "SWEEP_WEIGHT", 32)
    monkeypatch.setattr(network, "LIVE_PENDING", 8)
    run = LogValidator(REPEATING(), is_live=True)
    for time in range(1, 601):  # every other message is lost
        assert run.validate(TELL)
        assert time % 2 or run.validate(deliver(time))
    gc.collect()
    objects = Counter(type(each) for each in gc.get_objects())
    assert max(objects[Packet], objects[LogStep], run.search.state.network.sent.bit_length()) < 100
    assert run.validate(deliver(1))
    run.close()


def test_large_states_shorten_the_window(monkeypatch):
    monkeypatch.setattr(witness, "WINDOW_ELEMENTS", 3 * 40)  # a map has an item per server
    monkeypatch.setattr(witness, "MIN_WINDOW", 1)
    run, server = LogValidator(EtcdRaft(), properties=False), next(iter(LogValidator(EtcdRaft()).processes))
    assert all(run.validate(Takes(server, "timeout")) for _ in range(200))
    assert len(list(run.processes[server].history())) <= 40 + witness.STEPS_PER_PROCESS


def run_live(protocol, events):
    run = LogValidator(protocol, is_live=True)
    return run, all(map(run.validate, events))


def test_a_dropped_message_causes_doubt_and_no_refusal(monkeypatch):
    monkeypatch.setattr(network, "LIVE_PENDING_CONSUMED", 3)
    run, is_accepted = run_live(Talk(), [*[TELL] * 5, deliver(4), deliver(1)])
    assert (is_accepted, bool(run.mismatch.doubt)) == (False, True)
    run, is_accepted = run_live(Talk(), [*[TELL] * 5, deliver(6)])
    assert (is_accepted, run.mismatch) == (False, None)


def test_a_property_that_misses_dropped_messages_prevents_acceptance(monkeypatch):
    monkeypatch.setattr(network, "LIVE_PENDING", 3)
    monkeypatch.setattr(
        validation, "EventStream", lambda name, reader, check, _: EventStream(name, reader, check, False)
    )
    model = with_invariant(REPEATING, lambda p: len(p.under_way(Tell)) < 5)
    assert outcome(model(), [TELL] * 5, grows=True) == "inconclusive"
    assert outcome(model(), [TELL] * 5, grows=True, every_state=True) == ("property", 5)


def test_a_property_that_misses_dropped_messages_is_named(monkeypatch):
    monkeypatch.setattr(network, "LIVE_PENDING", 3)
    run, is_accepted = run_live(with_invariant(REPEATING, lambda p: len(p.under_way(Tell)) < 5)(), [TELL] * 5)
    assert (is_accepted, run.monitor.saw_part_of_network) == (True, {"watched"})
    counts = with_invariant(REPEATING, lambda p: all(len(p.under_way(Tell)) == s.times for s in p.speakers))
    run, is_accepted = run_live(counts(), [TELL] * 5)
    assert (is_accepted, bool(run.mismatch.doubt)) == (False, True)
