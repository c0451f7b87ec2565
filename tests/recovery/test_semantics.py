"""The meaning of a recovery goal, on small models."""

from typing import Annotated

import networkx
import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.checker import Limits, check, simulate
from quorate.checker.semantics import State, System
from quorate.checker.semantics.recovery import RecoveryChecker
from quorate.models.language import (
    Cluster,
    ModelError,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    failure,
    recovery_goal,
    require,
    shared,
)
from quorate.models.language.recovery import recovery_goals

from . import mirror
from .mirror import Mirroring

changed = Mirroring.with_process


def recover(model, **options):
    return check(model(), recovery=True, exactly=True, **{"engine": "reference", **options})


@pytest.mark.parametrize(
    "model",
    [
        Mirroring,
        changed(mirror.Resuming),
        changed(mirror.OneAtATime),
        mirror.NeedsHeadroom,
        mirror.Ordered,
        mirror.Reliable,
    ],
    ids=lambda model: model.__name__,
)
def test_recovers(model):
    result = recover(model)
    (report,) = result.recovery
    assert (result.verdict, result.properties["catches_up"], report.exhaustive) == ("holds", "holds", True)
    assert result.distinct_states == check(model(), engine="reference", exactly=True).distinct_states


STUCK = {
    "operator": (changed(mirror.Pausing), 1, True, ()),
    "timer": (mirror.NeverResumes, 1, True, ()),
    "loss": (mirror.Lossy, 1, True, ()),
    "down": (mirror.NeedsEveryMirror, 0, True, ("mirrors[0]",)),
    "crashed": (mirror.StaysDown, 1, True, ("writers[0]",)),
    "endless": (changed(mirror.Counting), 1, False, ()),
    "shared": (mirror.Locks, 2, True, ()),
}


@pytest.mark.parametrize("name", STUCK)
@pytest.mark.parametrize("engine", ["reference", "native"])
def test_stuck_state_has_a_shortest_trace_and_its_certainty(engine, name):
    model, *expected = STUCK[name]
    result = recover(model, engine=engine)
    (report,) = result.recovery
    assert (result.verdict, result.violation.kind, result.engine) == ("violated", "stuck", engine)
    assert [result.violation.length, report.certain, report.down] == expected


@pytest.mark.parametrize("engine", ["reference", "native"])
def test_unbounded_network_gives_the_same_verdicts(engine):
    assert recover(Mirroring, engine=engine, any_messages=True)
    assert recover(mirror.Lossy, engine=engine, any_messages=True).violation.length == 1


def test_explanation_names_the_blocking_guard_and_the_unmet_part_of_the_goal():
    blocked = recover(changed(mirror.Pausing)).violation.trace.why
    assert any(r.expression == "self.paused" and ("blocks", "writers[0] write()") in r.bindings for r in blocked)
    lagging = recover(mirror.Lossy).violation.trace.why
    assert any("mirror.version == writer.version" in reason.expression for reason in lagging)


class Member(Process):
    suspects: set[Ref[Member]] = durable(set())

    @action
    @failure
    def suspect(self, peer: Ref[Member]) -> None:
        require(peer != self.id)
        self.suspects.add(peer)

    @action
    def forgive(self, peer: Ref[Member], reason: bool) -> None:
        require(peer != self.id and reason and len(self.suspects) > 1)
        self.suspects.discard(peer)

    @action
    def greet(self, peer: Ref[Member]) -> None:
        require(peer != self.id)


class Suspicious(Protocol):
    members: Cluster[Member] = cluster(2)

    @recovery_goal()
    def all_trusted(self) -> bool:
        return all(len(each.suspects) == 0 for each in self.members)


def test_explanation_has_the_arguments_that_get_furthest_and_no_guard_without_a_field():
    reasons = [each for each in recover(Suspicious).violation.trace.why if "blocks" in dict(each.bindings)]
    blocked = [(each.expression, dict(each.bindings)["blocks"]) for each in reasons]
    assert blocked == [("len(self.suspects) > 1", "members[0] forgive(members[1], True)")]


def test_exact_bounds_skip_recovery_and_say_so():
    result = check(mirror.Lossy(), engine="reference", exactly=True)
    assert (result.verdict, result.recovery, result.unchecked_goals) == ("holds", (), ("catches_up",))


def test_goal_can_be_selected_alone():
    assert check(mirror.Lossy(), properties=["catches_up"], engine="reference", exactly=True).properties == {
        "catches_up": "violated"
    }


def test_precondition_that_never_holds_is_inconclusive():
    assert recover(mirror.NeverApplies).verdict == "inconclusive"


def test_limit_in_the_recovery_search_is_inconclusive():
    result = check(Mirroring(), properties=["catches_up"], engine="reference", limits=Limits(states=2), exactly=True)
    assert (result.verdict, result.stop_reason) == ("inconclusive", "states")


@pytest.mark.parametrize(
    ("model", "code"),
    [
        (mirror.Raises, "failed-step"),
        (mirror.ReturnsNone, "recovery-goal"),
        (mirror.ReadsGhost, "recovery-goal"),
        (mirror.UnknownHeadroom, "recovery-goal"),
        (changed(mirror.ChangesState), "retransmission-changes-state"),
    ],
)
def test_mistake_is_reported_at_the_users_line(model, code):
    with pytest.raises(ModelError) as raised:
        recover(model)
    assert (raised.value.code, raised.value.place.file.endswith("mirror.py")) == (code, True)


def test_simulation_rejects_a_goal():
    with pytest.raises(ModelError) as raised:
        simulate(Mirroring(), properties=["catches_up"])
    assert raised.value.code == "conflicting-options"


Vertex = Annotated[int, Range(0, 7)]
vertices = st.integers(0, 7)


@given(st.sets(st.tuples(vertices, vertices), max_size=14), st.sets(vertices, max_size=2))
def test_stuck_states_are_those_without_a_path_to_the_goal(edges, goals):
    class Graph(Protocol):
        at: Vertex = shared(0)

        @action
        def move(self, to: Vertex) -> None:
            require((self.at, to) in edges)
            self.at = to

        @recovery_goal()
        def arrives(self) -> bool:
            return self.at in goals

    graph = networkx.DiGraph(list(edges))
    graph.add_nodes_from(range(8))
    recovering = goals.union(*(networkx.ancestors(graph, goal) for goal in goals))
    system = System(Graph())
    tested = RecoveryChecker(system, *recovery_goals(Graph))
    states = {at: State((at,), (), system.network_semantics.empty(), (), frozenset()) for at in graph}
    assert {at for at, state in states.items() if tested.find_stuck(state) is None} == recovering
