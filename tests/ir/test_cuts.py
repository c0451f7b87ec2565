"""The functions of cut steps, compared with the interrupted steps of the reference engine."""

from collections import Counter
from typing import Annotated

import pytest

from quorate.checker import ir
from quorate.checker.ir.callgraph import walk_reachable
from quorate.checker.ir.cuts import with_cut_steps
from quorate.checker.ir.verify import verify
from quorate.models.language import (
    AtMost,
    Cluster,
    Crash,
    LostDisk,
    Map,
    MessageSet,
    Process,
    Protocol,
    Range,
    RestoredDisk,
    action,
    cluster,
    durable,
    every,
    ghost,
    message,
    receive,
    require,
    restart,
    sync,
    volatile,
)
from quorate.models.semantics import System

from ..programs import compile_once
from .cut_steps import compare_cut_steps

Count = Annotated[int, Range(0, 3)]


@message
class Ack:
    count: Count


@message
class Nack:
    pass


def flush(process: "Base") -> None:
    process.store(3)


class Base(Process):
    saved: Count = durable(0)
    log: Annotated[list[Count], AtMost(2)] = durable([])
    cached: Map[bool, Count] = volatile(every(0))
    table: Map[bool, Count] = durable(every(0))
    tried: Count = ghost(0)

    def store(self, value: Count) -> Count | None:
        if value == self.saved:
            return None
        self.saved = self.tried = self.cached[True] = value
        sync(self)
        return value

    def swap(self, value: Count) -> Count:
        old = self.saved
        self.store(value)
        return old

    def changes(self, value: Count) -> bool:
        return self.store(value) is not None

    @action
    def write(self, value: Count) -> None:
        require(value > 0)
        self.store(value)
        self.send(self.id, Ack(value))


class Node(Base):
    @action
    def write(self, value: Count) -> None:
        super().write(value)
        Base.store(self, 1)
        self.saved = 0
        self.table[True] = value

    @action
    def operands(self, value: Count) -> None:
        self.tried = (self.saved + self.swap(value) + 2 * self.saved) % 4
        if value > 1 and self.changes(1) or self.changes(2):  # noqa: RUF021
            self.send(self.id, Ack(self.saved if self.changes(value) else 0))

    @action
    def append(self, count: Count) -> None:
        for index in range(count):
            if len(self.log) == 2:
                return
            if index == self.saved:
                continue
            self.log.append(index)
            self.send(self.id, Ack(index))
            sync(self)
        flush(self)

    @receive
    def on_reply(self, m: Ack | Nack) -> None:
        if isinstance(m, Ack):
            self.log = []
            self.store(m.count)

    @restart
    def recover(self, count: Annotated[int, Range(0, 1)]) -> None:
        require(count <= len(self.log))
        self.log = self.log[:count]
        self.send(self.id, Nack())


class Store(Protocol):
    nodes: Cluster[Node] = cluster(1)
    network = MessageSet()
    faults = (Crash(), LostDisk(), Crash(stays_down=True))


def test_cut_steps_are_ordinary_functions():
    program, cuts = with_cut_steps(compile_once(Store))
    verify(program)
    for cut in cuts:
        assert sum(isinstance(n, ir.Interrupt) for n in walk_reachable(program, program.functions[cut.function])) == 1
    assert Counter(cut.restarts for cut in cuts) == {True: 5, False: 5}
    points = {cut.step: cut.points for cut in cuts}
    assert (points["Node.write"], points["Node.operands"], points["Node.append"]) == (3, 5, None)


def test_a_disk_fault_cuts_no_step():
    program = compile_once(Store).replaced(faults=(LostDisk(), RestoredDisk()))
    assert with_cut_steps(program) == (program, ())


@pytest.mark.parametrize("limit", [2, 20])
def test_cut_steps_match_the_reference_engine(limit):
    system = System(Store())
    states = [next(system.initial())[1].state]
    for state in states:
        whole = (
            tried.state for step, tried in system.successors(state) if not step.is_crash and hasattr(tried, "state")
        )
        states += [each for each in dict.fromkeys(whole) if each not in states][: limit - len(states)]
    program, cuts = with_cut_steps(compile_once(Store))
    assert sum(compare_cut_steps(system, program, cuts, state) for state in states) > 50 * limit
