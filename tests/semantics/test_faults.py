"""Crashes, partitions, history methods and the message history."""

from __future__ import annotations

from typing import Annotated, Any

import pytest

from quorate.checker import Verdict, check
from quorate.checker.semantics import Kind, Outcome, State, Step, System
from quorate.models.language import (
    Bag,
    Cluster,
    Crash,
    Faults,
    LostDisk,
    MessageSet,
    Network,
    Partition,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    between_crashes,
    cluster,
    durable,
    ghost,
    history,
    invariant,
    message,
    receive,
    require,
    step_invariant,
    volatile,
)

from ..language.errors import mentions, raises_code

ONE, OTHER = Ref[Any]("nodes", 0), Ref[Any]("nodes", 1)
Count = Annotated[int, Range(0, 1)]


@message
class Ping:
    pass


class Node(Process):
    """Has a durable, a volatile and a ghost field."""

    kept: bool = durable(False)
    lost: bool = volatile(False)
    told: bool = ghost(False)

    @action
    def ping(self) -> None:
        """Ping everyone else, once."""
        require(not self.kept)
        self.kept = self.lost = True
        self.broadcast(Ping())

    @receive
    def on_ping(self, m: Ping) -> None:
        self.told = True
        self.lost = True


class Plain(Protocol):
    nodes: Cluster[Node] = cluster(2)
    network: Network = Bag(copies=1)


class Crashing(Plain):
    faults = (Crash(),)


class Halting(Plain):
    faults = (Crash(stays_down=True),)


class Replaced(Plain):
    faults: Faults = (LostDisk(),)


class Parted(Plain):
    faults = (Partition(),)


def steps(system: System, state: State) -> dict[str, Outcome]:
    found = {}
    for step, tried in system.successors(state):
        assert isinstance(tried, Outcome)
        found[f"{step.kind.value} {step.process}"] = tried
    return found


def start(system: System) -> State:
    (_, tried), *_ = system.initial()
    assert isinstance(tried, Outcome)
    return tried.state


def test_crash_resets_only_volatile_fields() -> None:
    system = System(Crashing())
    pinged = steps(system, start(system))["action nodes[0]"].state
    assert pinged.processes[0] == (True, True, False)
    crashed = steps(system, pinged)["crash nodes[0]"].state
    assert crashed.processes[0] == (True, False, False)
    assert "crash nodes[0]" not in steps(system, crashed)


def test_a_ghost_survives_a_crash() -> None:
    system = System(Crashing())
    told = steps(system, steps(system, start(system))["action nodes[0]"].state)["receive nodes[1]"].state
    assert told.processes[1] == (False, True, True)
    assert steps(system, told)["crash nodes[1]"].state.processes[1] == (False, False, True)


def test_lost_disk_resets_all_but_ghost_fields() -> None:
    system = System(Replaced())
    told = steps(system, steps(system, start(system))["action nodes[0]"].state)["receive nodes[1]"].state
    kept = steps(system, told)["action nodes[1]"].state
    assert kept.processes[1] == (True, True, True)
    lost = system.take(kept, Step(Kind.CRASH, "lost_disk", OTHER))
    assert isinstance(lost, Outcome)
    assert lost.state.processes == ((True, True, False), (False, False, True))
    assert system.take(lost.state, Step(Kind.CRASH, "lost_disk", ONE)) is None


class Pinging(Replaced):
    @step_invariant
    def kept(self, after: Pinging) -> bool:
        return all(after.nodes[n.id].kept or not n.kept for n in self.nodes)


class Surviving(Pinging):
    """Claims to tolerate a lost disk."""

    faults = (LostDisk(promised=True),)


def test_violation_caused_by_an_unpromised_fault_has_a_warning() -> None:
    found = check(Pinging(), exactly=True)
    assert found.violation.length == 2
    assert mentions(found.warnings[-1], "disk", "kept", "Pinging")
    survived = check(Surviving(), exactly=True)
    assert survived.violation
    assert not any("disk" in warning for warning in survived.warnings)


def test_a_process_that_stays_down_takes_no_step() -> None:
    system = System(Halting())
    pinged = steps(system, start(system))["action nodes[0]"].state
    down = steps(system, pinged)["crash nodes[1]"].state
    assert steps(system, down) == {}


def test_a_partition_holds_messages_back_until_it_heals() -> None:
    system = System(Parted())
    pinged = steps(system, start(system))["action nodes[0]"].state
    parted = steps(system, pinged)["partition None"].state
    assert set(steps(system, parted)) == {"action nodes[1]", "heal None"}
    healed = steps(system, parted)["heal None"].state
    assert "receive nodes[1]" in steps(system, healed)
    assert "partition None" not in steps(system, healed)


def test_there_is_a_partition_for_each_split() -> None:
    system = System(Parted(nodes=4))
    splits = [step for step, _ in system.successors(start(system)) if step.kind is Kind.PARTITION]
    assert len(splits) == len(set(splits)) == 2**3 - 1


class Told(Plain):
    """Reads the message history."""

    @invariant
    def nothing_was_sent(self) -> bool:
        """Broken by the first ping."""
        return len(self.sent(Ping)) == 0


class ToldSet(Told):
    """Reads the message history of a `MessageSet`."""

    network = MessageSet()


class Untold(Plain):
    """Never calls `sent`, so its states have no message history."""


@pytest.mark.parametrize("protocol", [Told(), ToldSet()])
def test_properties_can_read_sent_messages(protocol: Protocol) -> None:
    result = check(protocol, exactly=True)
    assert result.violation is not None
    assert result.violation.length == 1


def test_message_history_is_stored_only_when_needed() -> None:
    for protocol, kept in ((Told(), 1), (ToldSet(), 0), (Untold(), 0)):
        system = System(protocol)
        assert len(steps(system, start(system))["action nodes[0]"].state.sent) == kept


class Counting(Crashing):
    """Records whether any step changed a process."""

    changes: Annotated[int, Range(0, 1)] = ghost(0)

    @history
    def remember(self, before: Counting) -> None:
        """Saturates at one."""
        moved = any(old.lost != new.lost for old, new in zip(before.nodes, self.nodes, strict=True))
        self.changes = max(self.changes, 1 if moved else 0)

    @step_invariant
    @between_crashes
    def memory_stays(self, after: Counting) -> bool:
        return all(not n.lost or after.nodes[n.id].lost for n in self.nodes)


class Forgetting(Counting):
    """Does not exempt crashes."""

    @step_invariant
    def memory_stays_always(self, after: Forgetting) -> bool:
        return all(not n.lost or after.nodes[n.id].lost for n in self.nodes)


def test_history_sees_the_states_before_and_after_a_step() -> None:
    system = System(Counting())
    pinged = steps(system, start(system))["action nodes[0]"].state
    assert (start(system).shared, pinged.shared) == ((0,), (1,))


def test_between_crashes_exempts_crash_steps() -> None:
    assert check(Counting(), exactly=True).verdict is Verdict.HOLDS
    result = check(Forgetting(), exactly=True)
    assert result.violation is not None
    assert (result.violation.name, result.violation.length) == ("memory_stays_always", 2)


class BadDefault(Protocol):
    """Has an initial value outside its domain."""

    top: int = 0
    n: Annotated[int, Range(1, "top")] = ghost(1)


def test_a_default_outside_its_domain_is_a_model_error() -> None:
    with raises_code("default-domain", "BadDefault.n", "1 to 0"):
        System(BadDefault())


class Bystander(Process):
    """In no cluster."""


class CrashOfNobody(Counting):
    """A fault that would never happen."""

    faults = (Crash(of=Bystander),)


class Fewer(Counting):
    """Bounds that can become too small."""

    room: int = 1
    network: Network = Bag(copies="room", duplicates="room - 1")


def test_fault_that_applies_to_no_process_is_a_model_error() -> None:
    with raises_code("fault-of-nobody", "Bystander"):
        System(CrashOfNobody())


def test_count_below_its_minimum_is_a_model_error() -> None:
    System(Fewer())
    with raises_code("bad-bound", "'room'", "0", "1"):
        System(Fewer(room=0))


class HaltingTwice(Plain):
    """Has both permanent and recoverable crashes."""

    faults = (Crash(times=2, stays_down=True), Crash())


def test_process_that_stays_down_does_not_crash_again() -> None:
    system = System(HaltingTwice())
    down = system.take(start(system), Step(Kind.CRASH, "crash", ONE))
    assert isinstance(down, Outcome)
    crashes = [step.process for step, _ in system.successors(down.state) if step.kind is Kind.CRASH]
    assert crashes == [OTHER, OTHER]


class Losing(Counting):
    """Observes loss steps in a history method."""

    losses: Count = ghost(0)
    network: Network = Bag(copies=1, loses=True)

    @history
    def remember(self, before: Counting) -> None:
        """Record a step that changes no process."""
        pairs = zip(before.nodes, self.nodes, strict=True)
        moved = any(old.kept != new.kept or old.lost != new.lost for old, new in pairs)
        self.losses = self.losses if moved else 1


def test_history_sees_a_loss() -> None:
    system = System(Losing())
    pinged = steps(system, start(system))["action nodes[0]"].state
    lost = [o.state for step, o in system.successors(pinged) if step.kind is Kind.LOSE and isinstance(o, Outcome)]
    assert [state.shared[-1] for state in lost] == [1]


class Watching(Counting):
    """Has protocol actions that read process fields."""

    @action
    def watch(self) -> None:
        require(not any(n.kept for n in self.nodes))
        self.changes = 1

    @action
    def wait(self) -> None:
        require(any(n.told for n in self.nodes))
        self.changes = 1


def test_protocol_action_sees_unmodified_processes() -> None:
    system = System(Watching())
    state = start(system)
    assert list(system.successors(state)) == list(system.successors(state))


def test_history_sees_a_crash() -> None:
    system = System(Losing())
    ends = [o for step, o in system.successors(start(system)) if step.kind is Kind.CRASH]
    assert {end.state.shared[-1] for end in ends if isinstance(end, Outcome)} == {1}


def test_loading_a_state_discards_changes_to_the_view() -> None:
    system = System(Counting())
    state, view = start(system), system.new_view()
    view.load(state)
    vars(view.lend(0, state.processes[0]))["kept"] = True
    view.load(state)
    assert view.locals(0) == state.processes[0]


class Stuck(Counting):
    """Violates a `between_crashes` property in an ordinary step."""

    @step_invariant
    @between_crashes
    def nobody_learns(self, after: Stuck) -> bool:
        return all(n.lost or not after.nodes[n.id].lost for n in self.nodes)


def test_between_crashes_still_checks_other_steps() -> None:
    result = check(Stuck(), exactly=True)
    assert result.violation is not None
    assert (result.violation.name, result.violation.length) == ("nobody_learns", 1)


class Asking(Process):
    """Calls `is_quorum` with members of two clusters."""

    done: bool = durable(False)

    @action
    def ask(self) -> None:
        self.done = self.is_quorum(self.members(Process))


class Mistaken(Plain):
    askers: Cluster[Asking] = cluster(1)


def test_quorum_of_two_clusters_is_a_model_error() -> None:
    with raises_code("foreign-quorum", "askers, nodes"):
        check(Mistaken(), deadlock=True, exactly=True)
