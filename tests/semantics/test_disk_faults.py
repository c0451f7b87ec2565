"""The reference semantics of sync points, restart parameters, conditional faults and backups."""

from typing import Annotated

import pytest

from quorate.checker.semantics import Interruption, Kind, PropertyEvaluator, Step, System
from quorate.models.language import (
    Cluster,
    Crash,
    LostDisk,
    MessageSet,
    ModelError,
    Process,
    Protocol,
    Range,
    Ref,
    RestoredDisk,
    action,
    between_crashes,
    cluster,
    design_rule,
    durable,
    ghost,
    has_lost_writes,
    message,
    receive,
    require,
    restart,
    step_invariant,
    sync,
    volatile,
)

Count = Annotated[int, Range(0, 2)]
A = Ref("nodes", 0)
WRITE = Step(Kind.ACTION, "write", A)


@message
class Ack:
    count: Count


class Node(Process):
    saved: Count = durable(0)
    cached: Count = volatile(0)
    tried: Count = ghost(0)

    @action
    def write(self) -> None:
        require(self.saved == 0)
        self.saved = self.cached = self.tried = 1
        sync(self)
        self.saved = self.cached = self.tried = 2
        self.send(self.id, Ack(2))

    @receive
    def on_ack(self, m: Ack) -> None:
        require(False)


class Store(Protocol):
    nodes: Cluster[Node] = cluster(1)
    network = MessageSet()
    faults = (Crash(),)

    def is_written(self, node: Node) -> bool:
        return node.saved > 0

    @step_invariant
    @design_rule
    def rule(self, after: Store) -> bool:
        return after.nodes[A].saved >= self.nodes[A].saved

    @step_invariant
    def guarantee(self, after: Store) -> bool:
        return after.nodes[A].saved >= self.nodes[A].saved

    @step_invariant
    @between_crashes
    def cache_is_current(self, after: Store) -> bool:
        return after.nodes[A].cached == after.nodes[A].tried


class Torn(Node):
    @restart
    def recover(self, kept: Count = 0) -> None:
        require(kept <= self.saved)
        self.saved = kept
        self.send(self.id, Ack(kept))


def start(*faults, process=None):
    model = type("Store", (Store,), {"faults": faults})
    system = System((model.with_process(process) if process else model)())
    return system, next(system.initial())[1].state


def interrupted(system, state):
    taken = [(step.crash, tried) for step, tried in system.successors(state) if step.crash]
    return [(crash, tried.state.processes[0], [each.message.count for each in tried.sent]) for crash, tried in taken]


def test_a_crash_keeps_the_previous_sync_and_some_of_the_messages_since():
    system, state = start(Crash())
    assert interrupted(system, state) == [
        (Interruption(1, 0), (0, 0, 1), []),
        (Interruption(2, 0), (1, 0, 2), [2]),
        (Interruption(2, 0, unsent=(1,)), (1, 0, 2), []),
    ]
    first, last = system.sync_points(state, WRITE)
    assert (first.place.source().strip(), last.place) == ("sync(self)", None)
    after = system.take(state, WRITE._replace(crash=Interruption(1, 0))).state
    assert after.faults == ((0, frozenset()),)
    assert interrupted(system, after) == []


def test_only_a_crash_interrupts_a_step():
    assert interrupted(*start(LostDisk(), RestoredDisk())) == []
    system, state = start(Crash(stays_down=True), process=Torn)
    assert [sent for _, _, sent in interrupted(system, state)] == [[], [2], []]
    assert system.is_down(system.take(state, WRITE._replace(crash=Interruption(2, 0))).state, A)


def test_each_choice_of_restart_arguments_is_a_crash():
    system, state = start(Crash(), process=Torn)
    assert [(crash.sync, crash.arguments, sent) for crash, _, sent in interrupted(system, state)] == [
        (1, (0,), [0]),
        (2, (0,), [2, 0]),
        (2, (0,), [0]),
        (2, (1,), [2, 1]),
        (2, (1,), [1]),
    ]
    crashes = system.successors(system.take(state, WRITE).state)
    assert [(step.arguments, tried.state.processes[0][0]) for step, tried in crashes] == [((n,), n) for n in range(3)]


def test_excluding_crashes_excludes_interruptions():
    system, state = start(Crash())
    assert [step for step, _ in System(system.protocol, ["crash"]).successors(state)] == [WRITE]


def test_a_guard_cannot_fail_after_a_sync_point():
    class Late(Node):
        def write(self) -> None:
            sync(self)
            require(False)

    with pytest.raises(ModelError, match="guard-after-sync"):
        start(process=Late)


@pytest.mark.parametrize("when", ["is_written", Store.is_written])
def test_a_disk_is_lost_only_under_its_condition(when):
    system, state = start(LostDisk(when=when))
    step, written = Step(Kind.CRASH, "lost_disk", A), system.take(state, WRITE).state
    assert system.take(state, step) is None
    after = system.take(written, step).state
    assert [has_lost_writes(system.filled_view(each).processes[0]) for each in (written, after)] == [False, True]
    assert [each.name for each in PropertyEvaluator(system).of_step(written, step, after)] == ["guarantee"]


@pytest.mark.parametrize("when", ["missing", "rule_of_thumb", "nodes", lambda protocol, node: True])
def test_a_condition_must_be_a_method(when):
    with pytest.raises(ModelError, match="fault-condition"):
        start(LostDisk(when=when))


def test_a_plain_lost_disk_adds_no_field():
    assert start(LostDisk())[1].processes == ((0, 0, 0),)


def test_a_restore_puts_back_the_durable_fields_once():
    system, state = start(Crash(), RestoredDisk())
    backup, restore = Step(Kind.BACKUP, "backup", A), Step(Kind.CRASH, "restored_disk", A)
    assert system.take(state, restore) is None
    for step in WRITE._replace(crash=Interruption(2, 0)), backup:
        state = system.take(state, step).state
    changed = state._replace(processes=((2, 2, *state.processes[0][2:]),))
    after = system.take(changed, restore).state
    names = [each.name for each in system.shape.shapes["nodes"].fields]
    assert dict(zip(names, after.processes[0], strict=True)) == {
        **{"saved": 1, "cached": 0, "tried": 2},
        **{"backup_saved": 0, "has_backup": False, "lost_writes": True},
    }
    assert system.take(after, restore) is system.take(after, backup) is None


def test_an_interrupted_step_is_a_crash_for_step_invariants():
    system, state = start(Crash())
    step = WRITE._replace(crash=Interruption(1, 0))
    assert list(PropertyEvaluator(system).of_step(state, step, system.take(state, step).state)) == []
