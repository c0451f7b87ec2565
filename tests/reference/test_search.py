"""Breadth-first search on tiny state graphs."""

from __future__ import annotations

import re
from bdb import BdbQuit
from collections.abc import Callable
from functools import partial

import pytest

from quorate.checker import Limits, ModelFailed, Result, Verdict, bmc, simulate
from quorate.checker import check as check_by
from quorate.checker.semantics import State, System
from quorate.models.language import Protocol, action, constraint, initial, invariant, require, shared, vacuous_unless

from ..language.errors import mentions, raises_code
from ..support.penned import Penned
from ..zoo.agreement import check
from ..zoo.properties import EDGES, Broken, Claim, Counter, Fenced, Small, Stumbling, Walk


class FencedOff(Walk):
    """The constraint is false of the initial state."""

    @constraint
    def gone(self) -> bool:
        return self.at > 0


class NoStart(Walk):
    """The guard of the initial states is never met."""

    @initial
    def start(self, n: Small) -> None:
        require(n > 2)
        self.at = n


class Anywhere(Walk):
    """Every state is initial, as in an inductiveness check."""

    @initial
    def start(self, n: Small) -> None:
        self.at = n


class Down(Counter):
    """Counts down past the literal end of its range."""

    @action
    def down(self) -> None:
        self.n -= 1


def beyond(p: Counter) -> bool:
    return p.n > 99


class Empty(Counter):
    """Has a vacuous property."""

    @invariant
    @vacuous_unless(beyond)
    def fine(self) -> bool:
        return True


class Bare(Protocol):
    """Has no property."""

    done: bool = shared(False)

    @action
    def do(self) -> None:
        require(not self.done)
        self.done = True


class Idle(Protocol):
    """Lacks the `@action` decorator."""

    done: bool = shared(False)

    def do(self) -> None:
        self.done = True

    @invariant
    def not_done(self) -> bool:
        return not self.done


class AssertingDeep(Protocol):
    """An assertion fails in the second state, which is the last one."""

    n: Small = shared(0)

    @action
    def one(self) -> None:
        assert self.n == 0
        self.n = 1


class NoFence(Walk):
    """A constraint that cannot be evaluated at all."""

    @constraint
    def near(self) -> bool:
        return EDGES[self.at + 99][0] < 9


def path(result: Result) -> list[int]:
    assert result.violation is not None
    states = [m.state for m in result.violation.trace.moments]
    return [s.shared[0] for s in states if s is not None]


def test_distinct_and_generated_states_are_counted() -> None:
    result = check(Walk())
    assert result.verdict is Verdict.HOLDS
    assert (result.distinct_states, result.generated_states, result.depth) == (6, 8, 5)
    assert result.actions == {"go": 7}


def test_counterexample_is_the_first_of_the_shortest() -> None:
    result = check(Broken(), properties=["off_four"])
    assert result.verdict is Verdict.VIOLATED
    assert path(result) == [0, 1, 3, 4]
    assert result.violation is not None
    assert (result.violation.name, result.violation.length) == ("off_four", 3)


def test_the_run_stops_at_the_first_violation() -> None:
    result = check(Broken(), properties=["known", "off_three", "off_five"])
    others = {"known": Verdict.INCONCLUSIVE, "off_five": Verdict.INCONCLUSIVE}
    assert result.properties == others | {"off_three": Verdict.VIOLATED}
    assert len(result.violations) == 1


@pytest.mark.parametrize("engine", ["native", "reference"])
@pytest.mark.parametrize("run", [check_by, simulate])
def test_constraint_that_raises_in_the_initial_state_is_a_model_error(run: Callable[..., Result], engine: str) -> None:
    with pytest.raises(ModelFailed, match=r"near.*IndexError") as caught:
        run(NoFence(), engine=engine)
    assert caught.value.trace.length == 0


def test_only_the_named_properties_are_checked() -> None:
    result = check(Broken(), properties=["off_five"])
    assert result.properties == {"off_five": Verdict.VIOLATED}


def test_an_unknown_property_lists_near_matches() -> None:
    with raises_code("unknown-property", "Broken", "off_thre") as caught:
        check(Broken(), properties=["off_thre"])
    assert re.findall(r"off_\w+", caught.value.instead) == ["off_three", "off_zero", "off_four"]


def test_states_outside_a_constraint_are_not_counted_or_expanded() -> None:
    result = check(Fenced(), properties=["known"])
    assert (result.distinct_states, result.generated_states, result.depth) == (2, 4, 2)
    assert (result.verdict, result.cut) == (Verdict.HOLDS, {"near": 1, "odd": 1})
    assert mentions(result.reason, "near", "odd")


def test_runtime_error_has_a_location_and_a_trace() -> None:
    with pytest.raises(ModelFailed) as caught:
        check(Stumbling())
    assert mentions(caught.value.what, "stumble", "IndexError: tuple index out of range")
    assert caught.value.place is not None
    assert caught.value.place.source().strip() == "self.at = EDGES[self.at + 10][0]"
    assert [m.step.name for m in caught.value.trace.moments] == ["initial", "go", "go", "stumble"]


def test_leaving_a_literal_range_is_a_model_error() -> None:
    with pytest.raises(ModelFailed) as caught:
        check(Claim())
    assert caught.value.code == "outside-domain"


@pytest.mark.parametrize(
    ("limits", "reason"),
    [
        (Limits(depth=3), ("depth", "3")),
        (Limits(states=4), ("states", "4")),
        (Limits(seconds=0), ("time", "0 s")),
        (Limits(memory=2**20), ("memory", "1 MiB")),
    ],
)
def test_reaching_a_limit_is_inconclusive(limits: Limits, reason: tuple[str, str]) -> None:
    result = check(Walk(), limits=limits)
    assert (result.verdict, result.stop_reason) == (Verdict.INCONCLUSIVE, reason[0])
    assert reason[1] in result.reason
    assert result.distinct_states < 6 + 1


def test_depth_limit_that_excludes_no_state_is_conclusive() -> None:
    assert check(Walk(), limits=Limits(depth=5)).verdict is Verdict.HOLDS
    assert check(Walk(), limits=Limits(depth=4)).verdict is Verdict.INCONCLUSIVE


def test_a_violation_within_a_limit_counts() -> None:
    assert check(Broken(), properties=["off_four"], limits=Limits(depth=4)).verdict is Verdict.VIOLATED


def test_an_action_that_was_never_taken_is_a_warning(snapshot) -> None:
    assert check(Counter(), properties=["counts"]).warnings == snapshot


def test_vacuous_property_is_inconclusive_while_another_holds() -> None:
    result = check(Empty(), properties=["counts", "fine"])
    assert any(mentions(warning, "fine", "vacuous") for warning in result.warnings)
    assert (result.verdict, result.properties["counts"]) == (Verdict.HOLDS, Verdict.HOLDS)
    assert result.properties["fine"] is Verdict.INCONCLUSIVE


@pytest.mark.parametrize(
    ("protocol", "properties", "names"),
    [
        (Empty(), ["fine"], ["-p top=4"]),
        (Counter(top=0), None, ["top=0", "-p top=1"]),
        (Penned(), None, ["home"]),
        (Idle(), None, []),
    ],
    ids=lambda value: type(value).__name__,
)
def test_vacuous_check_is_inconclusive(
    protocol: Protocol, properties: list[str] | None, names: list[str], snapshot
) -> None:
    result = check(protocol, properties=properties)
    assert (result.verdict, result.exhaustive) == (Verdict.INCONCLUSIVE, True)
    assert mentions(result.reason, *names)
    assert result.covered == result.reason == snapshot
    assert Verdict.HOLDS not in result.properties.values()


def test_simulation_without_steps_suggests_a_larger_bound() -> None:
    for engine in ("native", "reference"):
        assert mentions(simulate(Counter(top=0), walks=2, engine=engine).reason, "top=0", "-p top=1")


def test_transitions_between_initial_states_count_as_progress() -> None:
    assert check(Anywhere()).verdict is Verdict.HOLDS


@pytest.mark.parametrize("run", [check, simulate, partial(bmc, depth=1)])
def test_model_without_a_property_is_rejected(run: Callable[[Protocol], Result]) -> None:
    with raises_code("no-property", "Bare") as caught:
        run(Bare())
    assert caught.value.place is not None
    assert caught.value.place.source() == "class Bare(Protocol):"
    assert "@invariant" in caught.value.instead


def test_deadlock_check_or_assertion_counts_as_a_property() -> None:
    assert check(Bare(), deadlock=True).violation is not None
    assert check(AssertingDeep()).violation is not None
    assert check(Empty(), properties=["fine"], deadlock=True).verdict is Verdict.HOLDS


def test_interrupted_search_keeps_its_statistics() -> None:
    def interrupt(statistics: object) -> None:
        if getattr(statistics, "distinct", 0) >= 4:
            raise KeyboardInterrupt

    result = check(Walk(), progress=interrupt)
    assert result.interrupted
    assert result.verdict is Verdict.INCONCLUSIVE
    assert result.distinct_states == 4


def test_the_state_graph_has_every_state_and_step() -> None:
    graph = check(Walk()).state_graph()
    assert (graph.number_of_nodes(), graph.number_of_edges()) == (6, 7)
    assert [n for n, data in graph.nodes(data=True) if data["initial"]] == [0]
    with raises_code("too-many-states", "3"):
        check(Walk()).state_graph(max_states=3)


@pytest.mark.parametrize("protocol", [Walk(), Broken(), Fenced(), Counter()])
def test_search_is_deterministic(protocol: Protocol) -> None:
    def states(result: Result) -> list[State | None]:
        return [m.state for v in result.violations for m in v.trace.moments]

    first, second = check(protocol), check(protocol)
    assert states(first) == states(second)
    assert first.generated_states == second.generated_states


def test_an_assertion_at_the_depth_limit_is_not_lost() -> None:
    result = check(AssertingDeep(), limits=Limits(depth=2))
    assert result.violation is not None
    assert (result.violation.name, result.violation.length) == ("assertion", 2)


@pytest.mark.parametrize("protocol", [NoStart(), FencedOff()])
def test_model_without_an_initial_state_is_rejected(protocol: Protocol) -> None:
    with raises_code("no-initial-state", type(protocol).__name__):
        check(protocol)


def test_crossing_the_literal_end_of_a_mixed_range_is_a_model_error() -> None:
    with pytest.raises(ModelFailed, match=r"outside-domain.*\bn\b.*-1.*0 to 3") as caught:
        check(Down())
    assert caught.value.place is not None
    assert caught.value.place.source().strip() == "self.n -= 1"


def test_leaving_the_debugger_interrupts_the_run(monkeypatch: pytest.MonkeyPatch) -> None:
    def quit_debugger(self: Walk, to: int) -> None:
        raise BdbQuit

    system = System(Walk())
    monkeypatch.setattr(Walk, "go", quit_debugger)
    with pytest.raises(KeyboardInterrupt):
        list(system.successors(State((0,), (), (0, ()), (), frozenset())))
