"""`@initial` methods that assign fields of processes, on each engine and in each command."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker import check, prove
from quorate.checker.frontend import compile_model
from quorate.checker.semantics import System
from quorate.logs import Begins, Looks, Receives, Takes
from quorate.logs.validator import LogValidator
from quorate.models.language import (
    Byzantine,
    Cluster,
    Crash,
    MessageSet,
    ModelError,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    initial,
    invariant,
    is_faulty,
    message,
    rank,
    receive,
    require,
    volatile,
)
from quorate.traces import Replay, replay, write

from ..support.differences import summarise


@message
class Retire:
    pass


class Node(Process):
    is_primary: bool = durable(False)
    is_warm: bool = volatile(False)
    has_heard: bool = durable(False)
    primary: Ref[Node] | None = durable(None)
    backups: set[Ref[Node]] = durable(set())
    term: Annotated[int, Range(0, "terms")] = durable(0)

    def lead(self) -> None:
        self.is_primary = self.is_warm = True

    @action
    def retire(self) -> None:
        require(self.is_primary)
        self.is_primary = False
        self.broadcast(Retire())

    @receive
    def on_retire(self, m: Retire) -> None:
        self.has_heard = True


class Failover(Protocol):
    nodes: Cluster[Node] = cluster(3)
    terms: int = 1
    network = MessageSet()

    @initial
    def start(self, first: Ref[Node]) -> None:
        self.nodes[first].lead()
        for node in self.nodes:
            node.primary = first
            if node.id != first:
                self.nodes[first].backups.add(node.id)

    @invariant
    def primary_is_known(self) -> bool:
        return all(not node.is_primary or node.primary == node.id for node in self.nodes)


class Silent(Failover):
    @invariant
    def nobody_hears(self) -> bool:
        return not any(node.has_heard for node in self.nodes)


class Uniform(Failover):
    def start(self, first: Ref[Node]) -> None:
        self.nodes[first].is_primary = True
        for node in self.nodes:
            node.primary = first


class Misinformed(Failover):
    def start(self, first: Ref[Node]) -> None:
        for node in self.nodes:
            node.primary, node.is_primary = first, True


@pytest.mark.parametrize("engine", ["reference", "native"])
def test_each_choice_is_an_initial_state_and_symmetry_merges_them(engine):
    assert check(Failover(), engine=engine, exactly=True).distinct_states == 3 * 5
    assert check(Failover(), engine=engine, symmetry=True, exactly=True).distinct_states == 4


@pytest.mark.parametrize("engine", ["reference", "native"])
def test_the_unbounded_network_knows_the_steps_that_only_an_initial_field_enables(engine):
    result = check(Silent(), engine=engine, any_messages=True, exactly=True)
    assert (result.any_messages, result.violation.name, result.violation.trace.length) == (True, "nobody_hears", 2)


def test_a_trace_shows_the_initial_fields_and_replays():
    trace = check(Silent(), exactly=True).violation.trace
    assert "nodes[0].backups     {nodes[1], nodes[2]}" in trace.export("text")
    assert replay(write(trace), System(Silent())).outcome is Replay.REPRODUCED


def test_a_crash_resets_a_volatile_field_to_its_default():
    class Crashing(Failover):
        faults = (Crash(times=1),)

        @invariant
        def primary_is_warm(self) -> bool:
            return all(node.is_warm for node in self.nodes if node.is_primary)

    assert check(Crashing(), exactly=True).violation.trace.length == 1


class ByRank(Failover):
    def start(self, first: Ref[Node]) -> None:
        for node in self.nodes:
            node.is_warm = rank(node.id) == 0


class ByBreak(Failover):
    def start(self, first: Ref[Node]) -> None:
        for node in self.nodes:
            node.is_warm = True
            break


class ByEarlierIteration(Failover):
    def start(self, first: Ref[Node]) -> None:
        for node in self.nodes:
            node.is_warm = not any(other.is_warm for other in self.nodes)


class ByLastWrite(Failover):
    def start(self, first: Ref[Node]) -> None:
        for node in self.nodes:
            self.nodes[first].primary = node.id


class Appointing(Node):
    def appoint(self, deputy: Node) -> None:
        for peer in self.peers:
            if not deputy.backups:
                self.backups.add(peer)


class ByOwnLoop(Protocol):
    """The deputy may be the process itself, and then the first iteration ends the loop's work."""

    nodes: Cluster[Appointing] = cluster(3)
    terms: int = 1
    network = MessageSet()

    @initial
    def start(self, first: Ref[Appointing], deputy: Ref[Appointing]) -> None:
        self.nodes[first].appoint(self.nodes[deputy])


@pytest.mark.parametrize("model", [ByRank, ByBreak, ByEarlierIteration, ByLastWrite])
def test_a_choice_by_position_turns_symmetry_off(model):
    assert compile_model(model).asymmetric == {"nodes"}


def test_a_value_beyond_a_bound_prunes_its_choice():
    class Late(Failover):
        def start(self, first: Ref[Node]) -> None:
            self.nodes[first].term = 2

    assert [type(tried).__name__ for _, tried in System(Late()).initial()] == ["Cut"] * 3
    assert [type(tried).__name__ for _, tried in System(Late(terms=2)).initial()] == ["Outcome"] * 3


class InAction(Failover):
    @action
    def depose(self, node: Ref[Node]) -> None:
        self.nodes[node].is_primary = False


class InSharedHelper(Failover):
    def demote(self, node: Node) -> None:
        node.is_primary = False

    def start(self, first: Ref[Node]) -> None:
        self.demote(self.nodes[first])

    @action
    def depose(self, node: Ref[Node]) -> None:
        self.demote(self.nodes[node])


class Sending(Failover):
    def start(self, first: Ref[Node]) -> None:
        self.nodes[first].lead()
        self.nodes[first].retire()


class SendingItself(Failover):
    def start(self, first: Ref[Node]) -> None:
        self.nodes[first].broadcast(Retire())


class Sharing(Failover):
    def start(self, first: Ref[Node]) -> None:
        nobody: set[Ref[Node]] = set()
        for node in self.nodes:
            node.backups = nobody
        self.nodes[first].backups.add(first)


@pytest.mark.parametrize(
    ("model", "code"),
    [
        (InAction, "foreign-field"),
        (InSharedHelper, "foreign-field"),
        (Sending, "initial-effect"),
        (SendingItself, "outside-subset"),
        (Sharing, "outside-subset"),
        (ByOwnLoop, "order-dependent"),
    ],
)
def test_other_changes_of_a_process_are_errors(model, code):
    with pytest.raises(ModelError) as caught:
        compile_model(model)
    assert caught.value.code == code


@pytest.mark.parametrize("any_size", [(), ("nodes",)])
def test_a_proof_starts_from_the_assigned_fields(any_size):
    assert prove(Uniform(), any=any_size, infer=False, jobs=1)
    assert not prove(Misinformed(), any=any_size, infer=False, jobs=1)


def test_a_proof_does_not_assume_that_a_faulty_process_has_its_defaults():
    class Lying(Uniform):
        faults = (Byzantine(at_most=1),)

        @invariant
        def nobody_hears_of_a_faulty_primary(self) -> bool:
            has_heard = any(node.has_heard for node in self.nodes)
            return not (has_heard and any(is_faulty(node) and node.is_primary for node in self.nodes))

    assert not prove(Lying(), infer=False, jobs=1)


def test_compare_tells_initial_states_apart():
    assert {difference[0] for difference in summarise(Failover(), Uniform())} == {"start"}
    assert summarise(Failover(), Failover()) == []


def follows(*events):
    validator = LogValidator(Failover())
    try:
        return all(map(validator.validate, events)) and validator.finish()
    finally:
        validator.close()


def test_a_log_may_begin_in_any_one_initial_state():
    a, b, c = System(Failover()).refs
    assert follows(Takes(c, "retire"), Receives(a, c, Retire), Looks(b, {"primary": c}))
    assert follows(Begins(b, {"is_primary": True}), Takes(b, "retire"), Looks(a, {"primary": b}))
    assert not follows(Takes(c, "retire"), Takes(b, "retire"))
    assert not follows(Looks(a, {"primary": b}), Looks(b, {"primary": c}))
