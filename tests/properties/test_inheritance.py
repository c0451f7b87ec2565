"""Subclassing a protocol does not lose or weaken a property silently."""

import pytest

from quorate.checker.semantics import PropertyEvaluator, System
from quorate.checker.strategies.problem import compile_problem
from quorate.invariants import at_most_once, quorum_log, read_confirmed, read_current
from quorate.models.language import Cluster, ModelError, Process, Protocol, cluster, durable, invariant
from quorate.models.raft import Raft, RequestVote, Server
from quorate.models.raft.clients import ClientsRaft
from quorate.models.raft.membership import MembershipRaft
from quorate.models.raft.reads import ReadIndexRaft
from quorate.models.raft.sessions import SessionRaft


@pytest.mark.parametrize("order", [1, -1])
def test_combined_extensions_keep_the_properties_of_both(order):
    combined = type("Combined", (ReadIndexRaft, SessionRaft)[::order], {})
    assert {*Raft.invariants, at_most_once, read_current} <= set(combined.invariants)
    assert len(set(combined.invariants)) == len(combined.invariants)
    assert read_confirmed in combined.step_invariants


@pytest.mark.parametrize("order", [1, -1])
def test_property_that_an_extension_filters_out_stays_out(order):
    combined = type("Combined", (MembershipRaft, SessionRaft)[::order], {})
    assert at_most_once in combined.invariants
    assert quorum_log not in combined.invariants


def test_extension_with_an_unrelated_list_removes_nothing():
    combined = type("Combined", (ClientsRaft, SessionRaft), {})
    assert set(combined.invariants) == {*ClientsRaft.invariants, *SessionRaft.invariants}


def test_explicit_list_is_not_merged():
    assert type("Combined", (ReadIndexRaft, SessionRaft), {"invariants": (quorum_log,)}).invariants == (quorum_log,)


class Lenient(Protocol):
    @invariant
    def safe(self) -> bool:
        return True


class Strict(Protocol):
    @invariant
    def safe(self) -> bool:
        return False


def test_two_inherited_properties_of_one_name_are_an_error():
    with pytest.raises(ModelError) as raised:
        PropertyEvaluator(System(type("Combined", (Lenient, Strict), {})()))
    assert raised.value.code == "two-properties"


class Extending(Protocol):
    @invariant
    def safe(self) -> bool:
        return super().safe()


class Flagged(Process):
    safe: bool = durable(True)


class Base(Protocol):
    nodes: Cluster[Flagged] = cluster(1)

    def is_ready(self) -> bool:
        return True


class Mentioning(Base):
    @invariant
    def safe(self) -> bool:
        return super().is_ready() and all(node.safe for node in self.nodes)


class Extended(Extending, Strict, Base):
    pass


class Hiding(Mentioning, Strict):
    pass


def test_inherited_property_must_really_be_called():
    assert [each.name for each in PropertyEvaluator(System(Extended())).properties] == ["safe"]
    with pytest.raises(ModelError) as raised:
        PropertyEvaluator(System(Hiding()))
    assert raised.value.code == "two-properties"


class Weakened(Server):
    def is_up_to_date(self, m: RequestVote) -> bool:
        return not self.stands()

    def stands(self) -> bool:
        return False


class WithoutQuorumLog(Raft):
    invariants = tuple(each for each in Raft.invariants if each is not quorum_log)


@pytest.mark.parametrize(
    ("model", "names"),
    [(Raft.with_process(Weakened), ["Weakened.stands", "election_restriction"]), (WithoutQuorumLog, ["quorum_log"])],
)
def test_overridden_helper_and_dropped_property_are_warnings(model, names):
    (warning,) = (each for each in compile_problem(model(), None).warnings if "cluster" not in each)
    assert all(name in warning for name in names)
