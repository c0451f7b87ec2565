"""Stalls in which processes keep retrying, stalls at raised bounds, and their explanation."""

import re
from textwrap import dedent

import pytest

from quorate.checker import check, check_for, replay
from quorate.checker.reporting import brief
from quorate.checker.semantics.recovery import search, separate
from quorate.checker.strategies.recovery import machine_code, schedule

from ..codegen.lower.harness import load
from ..tiers import thin
from . import mirror

HEAD = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *
"""

LOCKS = """
Attempt = Annotated[int, Range(0, "attempts")]

@message
class Lock:
    attempt: Attempt

@message
class Locked:
    attempt: Attempt

@message
class Unlock:
    attempt: Attempt

class Shard(Process):
    holder: Ref[Client] | None = durable(None)
    attempt: Attempt = durable(0)

    @receive
    def on_lock(self, m: Lock, sender: Ref[Client]) -> None:
        if self.holder is None or (self.holder == sender and m.attempt > self.attempt):
            self.holder, self.attempt = sender, m.attempt
            self.send(sender, Locked(m.attempt))

    @receive
    def on_unlock(self, m: Unlock, sender: Ref[Client]) -> None:
        if {unlocks} and self.holder == sender and m.attempt == self.attempt:
            self.holder, self.attempt = None, 0

class Client(Process):
    attempt: Attempt = durable(0)
    locks: set[Ref[Shard]] = durable(set())

    def has_all(self) -> bool:
        return len(self.locks) == len(self.members(Shard))

    @action
    @timer
    def retry(self) -> None:
        require(not self.has_all())
        for shard in self.locks:
            self.send(shard, Unlock(self.attempt))
        self.attempt += 1
        self.locks = set()
        self.broadcast(Lock(self.attempt), to=Shard)

    @receive
    def on_locked(self, m: Locked, sender: Ref[Shard]) -> None:
        if m.attempt == self.attempt:
            self.locks.add(sender)

class Model(Protocol):
    shards: Cluster[Shard] = cluster({shards})
    clients: Cluster[Client] = cluster(2)
    attempts: int = 1
    network = Bag(copies=1)

    @recovery_goal()
    def commits(self) -> bool:
        return any(client.has_all() for client in self.clients)
"""


def locks(folder, unlocks, shards):
    return load(folder, HEAD + LOCKS.format(unlocks=unlocks, shards=shards)).Model


def recover(model, **options):
    return check(model(), recovery=True, exactly=True, symmetry=True, **options)


def reasons(result):
    return {reason.expression: dict(reason.bindings) for reason in result.violation.trace.why}


@pytest.fixture
def small_reference_searches(monkeypatch):
    monkeypatch.setattr(search, "SMALL_BUDGET", 20)
    monkeypatch.setattr(search, "LARGE_BUDGET", 20)


@thin(sample=1)
@pytest.mark.parametrize("engine", ["auto", "reference"])
def test_stall_with_retries_is_confirmed_on_six_processes(engine, small_reference_searches, tmp_path):
    result = recover(locks(tmp_path, False, 4), engine=engine)
    assert (result.violation.kind, result.violation.length) == ("stuck", 4)
    assert len(reasons(result).get("the attempt that gets furthest takes these steps", ())) < 12


def test_tie_that_only_a_late_message_breaks_is_no_stall(tmp_path):
    assert recover(locks(tmp_path, True, 3)).verdict == "holds"


def test_stall_that_only_machine_code_decides_replays(small_reference_searches, monkeypatch, tmp_path):
    monkeypatch.setattr(separate, "MAX_STEPS", 0)
    model = locks(tmp_path, False, 2)
    assert recover(model, engine="reference").verdict == "inconclusive"
    monkeypatch.setattr(machine_code, "REFERENCE_WORK", 50)
    assert replay(recover(model).violation.trace.export("json"), model).outcome == "reproduced"


def test_undecided_state_has_a_trace_and_no_advice_to_lower_bounds(small_reference_searches, monkeypatch, tmp_path):
    monkeypatch.setattr(separate, "MAX_STEPS", 0)
    result = recover(locks(tmp_path, False, 2), engine="reference")
    assert (result.verdict, result.unconfirmed.length, result.recovery[0].undecided > 0) == ("inconclusive", 4, True)
    assert any("undecided in this state" in warning for warning in result.warnings)
    text = brief.report(result, lambda _: "")
    assert "to a state from which no recovery was found" in text
    assert "-p " not in text


BEHIND = """
class Model(Protocol):
    releases: int = 1
    canary: Annotated[int, Range(0, "releases")] = shared(0)
    fleet: Annotated[int, Range(0, "releases")] = shared(0)

    @action
    def upgrade_canary(self) -> None:
        self.canary += 1

    @action
    def upgrade_fleet(self) -> None:
        require(0 < self.canary - self.fleet <= {gap})
        self.fleet += 1

    @invariant
    def canary_is_first(self) -> bool:
        return self.fleet <= self.canary

    @recovery_goal()
    def catches_up(self) -> bool:
        return self.fleet == self.canary
"""


def test_all_states_are_checked_at_raised_bounds(monkeypatch, tmp_path):
    monkeypatch.setattr(schedule, "WALKS", ())
    result = check_for(load(tmp_path, HEAD + BEHIND.format(gap=3)).Model(), properties=["catches_up"])
    assert (result.violation.length, result.parameters) == (4, {"releases": 4})


@pytest.mark.slow
def test_summary_says_that_safety_was_searched_higher(monkeypatch, tmp_path):
    monkeypatch.setattr(schedule, "WALKS", ())
    result = check_for(load(tmp_path, HEAD + BEHIND.format(gap=1000)).Model())
    assert result.recovery[0].parameters == {"releases": 5}
    assert re.search(r"recovery +catches_up, only up to releases=5: all 21 states", brief.report(result, lambda _: ""))


def test_any_process_may_stay_down_without_a_precondition(tmp_path):
    source = HEAD + dedent("""
        class Worker(Process):
            is_done: bool = durable(False)

            @action
            def finish(self) -> None:
                self.is_done = True

        class Model(Protocol):
            workers: Cluster[Worker] = cluster(2)

            @recovery_goal(down=1)
            def one_finishes(self) -> bool:
                return any(worker.is_done for worker in self.workers)

            @recovery_goal(down=2)
            def one_survives(self) -> bool:
                return self.one_finishes()
        """)
    result = recover(load(tmp_path, source).Model, engine="reference")
    assert [report.down for report in result.recovery] == [(), ("workers[0]", "workers[1]")]


RESTARTS = """
class Node(Process):
    starts: Annotated[int, Range(0, 2)] = durable(0)
    is_serving: bool = volatile(False)

    @action
    def start(self) -> None:
        require(not self.is_serving)
        self.starts += 1
        self.is_serving = True

class Model(Protocol):
    nodes: Cluster[Node] = cluster(3)
    crashes: int = 1
    faults = (Crash(times="crashes", stays_down={stays_down}),)

    @recovery_goal()
    def serves(self) -> bool:
        serving = sum(node.is_serving for node in self.nodes)
        return 2 * serving > len(self.nodes) and all(node.is_serving or is_down(node) for node in self.nodes)
"""


@thin("majority down")
@pytest.mark.parametrize(("stays_down", "warnings"), [(True, 0), (False, 1)], ids=["majority down", "literal range"])
def test_raised_bounds_give_no_false_alarm(stays_down, warnings, tmp_path):
    result = check_for(load(tmp_path, HEAD + RESTARTS.format(stays_down=stays_down)).Model())
    assert result.verdict == ("inconclusive" if warnings else "holds")
    assert sum("literal range" in run.finding for run in result.open_runs) == warnings


VIEWS = """
@message
class Join:
    pass

@message
class Joined:
    pass

class Server(Process):
    @receive
    def on_join(self, m: Join, sender: Ref[Manager]) -> None:
        self.send(sender, Joined())

class Manager(Process):
    chosen: Ref[Server] | None = durable(None)
    has_backup: bool = durable(False)
    is_serving: bool = durable(False)
    is_licensed: bool = durable(False)

    @action
    def choose(self, server: Ref[Server]) -> None:
        require(self.chosen is None)
        self.chosen = server
        self.send(server, Join())

    @receive
    def on_joined(self, m: Joined) -> None:
        self.has_backup = True

    @action
    def serve(self) -> None:
        require(self.has_backup)
        require(self.is_licensed)
        self.is_serving = True

class Model(Protocol):
    managers: Cluster[Manager] = cluster(1)
    servers: Cluster[Server] = cluster(2)
    network = Bag(copies=1)

    def has_lost_the_first(self) -> bool:
        return is_down(list(self.servers)[0])

    @recovery_goal(when=has_lost_the_first, down=1)
    def serves(self) -> bool:
        return all(manager.is_serving for manager in self.managers)
"""


def test_explanation_avoids_a_needless_dead_end_and_shows_the_steps(tmp_path):
    why = reasons(check(load(tmp_path, HEAD + VIEWS).Model(), recovery=True, exactly=True, engine="reference"))
    assert list(why["the attempt that gets furthest takes these steps"].values()) == [
        "managers[0] choose(server=servers[1])",
        "servers[1] receives Join() from managers[0]",
        "managers[0] receives Joined() from servers[1]",
    ]
    assert why["self.is_licensed"]["blocks"] == "managers[0] serve()"


class WritesOnce(mirror.Lossy):
    def is_current(self, each):
        return all(writer.version == 0 for writer in self.writers)


@pytest.mark.parametrize(("model", "matters"), [(mirror.Lossy, True), (WritesOnce, False)])
def test_lost_messages_are_mentioned_only_if_the_loss_matters(model, matters):
    trace = recover(model, engine="reference").violation.trace
    assert trace.system.under_way(trace.moments[-1].state)
    assert ("the messages in flight are lost" in trace.why[0].expression) == matters
