"""The `@restart` method, which runs as part of a crash step."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker.semantics import (
    Cut,
    Kind,
    Outcome,
    OutOfDomainError,
    PropertyEvaluator,
    State,
    Step,
    StepFailed,
    System,
)
from quorate.models.language import (
    Bag,
    Cluster,
    Crash,
    Faults,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    ghost,
    history,
    message,
    receive,
    require,
    restart,
    step_invariant,
    volatile,
)

Small = Annotated[int, Range(0, 3)]


@message
class Back:
    """Announces a restart."""

    disk: Small


class Node(Process):
    """Writes to disk now and then, and reads it after a crash."""

    disk: Small = durable(0)
    memory: Small = volatile(0)
    starts: Annotated[int, Range(0, "starts")] = durable(0)

    @action
    def write(self, n: Small) -> None:
        """Update memory and disk."""
        require(n > 0)
        self.disk = n
        self.memory = 3

    @restart
    def recover(self) -> None:
        """Read the disk, unless it is damaged, and announce the restart."""
        require(self.disk != 2)
        assert self.memory == 0, "volatile memory was not reset"
        self.starts += 1
        self.memory = self.disk + self.disk // 3
        self.broadcast(Back(self.disk))

    @receive
    def on_back(self, m: Back) -> None:
        pass


class Derived(Node):
    """Overrides the restart method without repeating the decorator."""

    def recover(self) -> None:
        super().recover()
        self.send(self.id, Back(0))


class Rebooting(Protocol):
    """Three crashes, the third over the bound of `starts`."""

    nodes: Cluster[Node] = cluster(2)
    starts: int = 2
    seen: frozenset[Small] = ghost(frozenset())
    network = Bag(copies=1)
    faults: Faults = (Crash(times=3),)

    @history
    def remember(self, before: Rebooting) -> None:
        """Record the memory after each restart."""
        self.seen |= {n.memory for n in self.nodes if n.starts > before.nodes[n.id].starts}

    @step_invariant
    def known(self, after: Rebooting) -> bool:
        """No process restarts with data on disk."""
        return all(n.disk == 0 or after.nodes[n.id].starts == n.starts for n in self.nodes)


class Better(Rebooting):
    nodes: Cluster[Derived] = cluster(2)


class Halting(Rebooting):
    """Has both permanent and recoverable crashes."""

    faults: Faults = (Crash(stays_down=True), Crash())


ME, OTHER = Ref[Node]("nodes", 0), Ref[Node]("nodes", 1)
CRASH = Step(Kind.CRASH, "crash", ME)


def start(system: System) -> State:
    ((_, tried),) = system.initial()
    assert isinstance(tried, Outcome)
    return tried.state


def written(system: System, n: int) -> State:
    tried = system.take(start(system), Step(Kind.ACTION, "write", ME, (n,)))
    assert isinstance(tried, Outcome)
    return tried.state


def crashed(system: System, state: State) -> Outcome:
    tried = system.take(state, CRASH)
    assert isinstance(tried, Outcome)
    return tried


def test_a_crash_ends_with_the_restart() -> None:
    system = System(Rebooting())
    ended = crashed(system, written(system, 1))
    assert ended.state.processes == ((1, 1, 1), (0, 0, 0))
    assert [(e.source, e.target, e.message) for e in ended.sent] == [(ME, OTHER, Back(1))]
    assert list(system.network_semantics.contents(ended.state.network)) == list(ended.sent)
    assert ended.state.faults == ((2, frozenset()),)


def test_failed_restart_guard_disables_the_crash() -> None:
    system = System(Rebooting())
    state = written(system, 2)
    assert system.take(state, CRASH) is None
    assert [s.process for s, _ in system.successors(state) if s.kind is Kind.CRASH] == [OTHER]


def test_bound_exceeded_by_the_restart_prunes_the_crash() -> None:
    system = System(Rebooting())
    state = crashed(system, crashed(system, written(system, 1)).state).state
    assert system.take(state, CRASH) == Cut("starts")


def test_out_of_domain_value_in_the_restart_fails_the_crash_step() -> None:
    system = System(Rebooting())
    with pytest.raises(StepFailed) as raised:
        system.take(written(system, 3), CRASH)
    assert isinstance(raised.value.cause, OutOfDomainError)
    assert raised.value.cause.where == "nodes[0].memory"
    assert raised.value.step == CRASH


def test_history_and_step_invariants_see_the_crash_with_its_restart() -> None:
    system = System(Rebooting())
    before = written(system, 1)
    after = crashed(system, before).state
    assert after.shared == (frozenset((1,)),)
    assert [p.name for p in PropertyEvaluator(system).of_step(before, CRASH, after)] == ["known"]


def test_override_inherits_the_restart_role() -> None:
    system = System(Better())
    ended = crashed(system, start(system))
    assert [(e.target, e.message) for e in ended.sent] == [(ME, Back(0)), (OTHER, Back(0))]
    assert ended.state.processes[0] == (0, 0, 1)


def test_process_that_stays_down_does_not_restart() -> None:
    system = System(Halting())
    by_halt, by_crash = (o for s, o in system.successors(written(system, 1)) if s == CRASH)
    assert isinstance(by_halt, Outcome)
    assert isinstance(by_crash, Outcome)
    assert (by_halt.state.processes[0], by_halt.sent) == ((1, 0, 0), ())
    assert by_crash.state.processes[0] == (1, 1, 1)
