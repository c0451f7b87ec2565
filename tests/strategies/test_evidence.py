"""No run's violation is lost, no other design is checked, and a pass names what it left out."""

import math
from dataclasses import replace

import pytest

from quorate.checker import Scale, check, check_for
from quorate.checker.core import Stop, StopReason
from quorate.checker.core.results.omissions import list_gaps
from quorate.checker.core.runs import Log, Outcome, Search, is_within
from quorate.checker.reporting import brief
from quorate.checker.reporting.result_json import as_data
from quorate.checker.strategies.auto_bounds.combinations import search_affordable
from quorate.checker.strategies.auto_bounds.series import Known
from quorate.checker.strategies.bounds import adjust
from quorate.checker.strategies.bounds.frontier import build_scope
from quorate.checker.strategies.perform import perform

from ..codegen.lower.harness import load
from ..fuzz.verdicts.work import counted_work
from ..support.plan_sources import source_of
from .plans import bounds_of, ended, intercept, keep_only, plan, query_of, runs_of

HEADER = "from __future__ import annotations\nfrom typing import Annotated\nfrom quorate.models.language import *\n"


@pytest.fixture
def variant(tmp_path):
    """Return a function that loads a generated model with some of its text replaced."""

    def load_variant(trap, *changes):
        source = source_of(trap)
        for old, new in changes:
            assert old in source
            source = source.replace(old, new)
        return load(tmp_path, source).Model

    return load_variant


@pytest.fixture
def quickly():
    with counted_work():
        yield


COUNTS_BY_ASSERTION = (
    ("node.parts <= source.made", "True"),
    ("        self.opener = self", "        assert m.number != self.opener\n        self.opener = self"),
)


@pytest.mark.parametrize("changes", [(), COUNTS_BY_ASSERTION], ids=["invariant", "assertion"])
@pytest.mark.parametrize("go_on", [False, True])
def test_a_spurious_counterexample_hides_no_real_one(changes, go_on, variant):
    result = check(variant("overtaking", *changes)(), any_messages=True, go_on=go_on, exactly=True)
    assert [each.name for each in result.violations] == ["nodes_are_sound"]


def test_a_spurious_counterexample_hides_no_assertion(variant):
    late = "        self.parts = min(", "        assert self.opener < 7\n        self.parts = min("
    model = variant("overtaking", *COUNTS_BY_ASSERTION, late)
    result = check(model(), any_messages=True, engine="reference", exactly=True)
    assert (result.violation.name, result.violation.trace.violated, result.violation.length) == (
        "assertion",
        "assertion",
        8,
    )


def test_the_search_for_other_properties_leaves_the_checkpoint_alone(variant, tmp_path):
    for resume in (False, True):
        scale = Scale(checkpoint=tmp_path / "saved", resume=resume)
        assert (
            check(variant("overtaking")(), any_messages=True, scale=scale, exactly=True).violation.name
            == "nodes_are_sound"
        )


SHRUNK = f"""{HEADER}
@message
class Hello:
    pass

class Caller(Process):
    calls: Annotated[int, Range(0, 2)] = durable(0)

    @action
    def call(self) -> None:
        require(self.calls < 2)
        self.calls += 1
        self.broadcast(Hello())

    @receive
    def on_hello(self, m: Hello) -> None:
        pass

class Model(Protocol):
    callers: Cluster[Caller] = cluster(2)
    room: int = 1
    network = Bag(capacity="room")

    @invariant
    def calls_once(self) -> bool:
        return all(each.calls < 2 for each in self.callers)
"""


def test_a_counterexample_of_a_shrunk_cluster_gets_the_room_that_the_declared_one_needs(tmp_path, quickly):
    run = Search({"callers": 1, "room": 1}, "", stands_for={"callers": 2, "room": 1})
    outcome = perform(query_of(load(tmp_path, SHRUNK).Model()), run, math.inf)
    assert outcome.result.parameters == {"callers": 2, "room": 2}


@pytest.mark.parametrize("finishes", [True, False])
def test_the_declared_cluster_is_searched_if_such_a_counterexample_does_not_replay(finishes, tmp_path):
    bounds = bounds_of(load(tmp_path, SHRUNK).Model())
    shrunk = Search({"callers": 1, "room": 1}, "", limit=10, stands_for=bounds.declared)
    unconfirmed = Outcome(shrunk, invalid="skipped", needs_declared=True)
    _, declared = runs_of(
        search_affordable([shrunk], bounds, Known()), lambda run: unconfirmed if run.stands_for else ended(run)
    )
    assert (declared.parameters, declared.limit > shrunk.limit) == (bounds.declared, True)
    assert list(list_gaps(Log([unconfirmed, ended(declared, exhaustive=finishes)]), build_scope(bounds))) == (
        [] if finishes else ["skipped"]
    )


@pytest.mark.parametrize(
    ("network", "shown", "is_complete"),
    [
        ("Fifo(capacity=1)", ("Fifo(capacity=1)",), False),
        ("Fifo(capacity=4)", ("Fifo(capacity=4)",), True),
        ("Bag(capacity=1, copies=1)", (), True),
    ],
)
def test_a_literal_capacity_prevents_complete_only_if_it_prunes(network, shown, is_complete, tmp_path, quickly):
    source = SHRUNK.replace('    room: int = 1\n    network = Bag(capacity="room")', f"    network = {network}")
    if "Fifo" in network:  # this keeps the search on the queues
        source = source.replace("Hello) -> None:\n        pass", "Hello) -> None:\n        self.disconnect(self.id)")
    source = source.replace("calls < 2 for", "calls < 3 for").replace(
        "    @invariant",
        "    @fits\n    def pair(self) -> bool:\n        return len(self.callers) == 2\n\n    @invariant",
    )
    result = check_for(load(tmp_path, source).Model())
    assert (result.verdict, result.literals, result.coverage.literals == ()) == ("holds", shown, is_complete)
    assert as_data(result)["literals"] == list(shown)


def test_a_parameter_that_steps_compute_with_is_never_lowered(variant):
    bounds = bounds_of(variant("window")())
    assert adjust.lowest(bounds, 0) == bounds.declared
    assert all(is_within(bounds.declared, run.parameters) for run in plan(bounds.protocol).runs)


OVERFLOW = f"""{HEADER}
class Model(Protocol):
    requests: int = 1
    slots: int = 9
    made: Annotated[int, Range(0, "requests")] = shared(0)
    waiting: Annotated[int, Range(0, "slots")] = shared(0)
    has_dropped: bool = shared(False)

    @action
    def request(self) -> None:
        self.made += 1
        self.has_dropped = self.waiting == self.slots
        self.waiting = min(self.waiting + 1, self.slots)

    @action
    def serve(self) -> None:
        self.waiting = 0

    @invariant
    def drops_nothing(self) -> bool:
        return not self.has_dropped
"""


@pytest.mark.parametrize("is_literal", [False, True])
def test_walks_count_past_a_fixed_size(is_literal, tmp_path, monkeypatch):
    keep_only(monkeypatch, lambda run: False, walks_far=True)
    source = OVERFLOW
    if is_literal:
        source = source.replace("    slots: int = 9\n", "").replace('"slots"', "9").replace("self.slots", "9")
    assert check_for(load(tmp_path, source).Model()).violation.length == 10


@pytest.mark.slow
def test_a_step_that_only_a_single_node_takes_keeps_its_warning(variant, quickly):
    lonely = "    @action\n    def rule(self) -> None:\n        require(self.is_quorum({self.id}))\n"
    lonely += "        self.is_chosen = True\n\n    def is_sound"
    result = check_for(variant("rounds", ("    def is_sound", lonely), ("not self.has_old_answer", "True"))())
    assert "nodes.rule was never taken, except in a smaller cluster (nodes=1)" in result.warnings


WITNESSED = f"""{HEADER}
class Base(Protocol):
    is_open: bool = shared(False)
    is_used: bool = shared(False)

    @action
    def toggle(self) -> None:
        self.is_open = not self.is_open

    def was_used(self) -> bool:
        return self.is_used

    @invariant
    @vacuous_unless(was_used, required=True)
    def used_when_open(self) -> bool:
        return self.is_open or not self.is_used

def was_opened(model: Base) -> bool:
    return model.is_open

class Model(Base):
    DECORATORS
    def used_when_open(self) -> bool:
        return not self.is_used
"""


@pytest.mark.parametrize("engine", ["reference", "native"])
@pytest.mark.parametrize(
    ("decorators", "verdict"),
    [("@invariant", "inconclusive"), ("", "inconclusive"), ("@invariant\n    @vacuous_unless(was_opened)", "holds")],
)
def test_an_override_keeps_its_witness_unless_it_has_its_own(decorators, verdict, engine, tmp_path):
    assert (
        check(load(tmp_path, WITNESSED.replace("DECORATORS", decorators)).Model(), engine=engine, exactly=True).verdict
        == verdict
    )


@pytest.mark.slow
def test_a_pass_on_the_reference_engine_names_the_work_that_it_lost(variant, quickly):
    result = check_for(variant("rounds", ("not self.has_old_answer", "True"))(nodes=3))
    summary = brief.report(result, str)
    for part in (
        "% of the random walks",
        "gives up far sooner",
        "the size of nodes is fixed",
    ):
        assert any(part in each for each in as_data(result)["coverage"]["left_out"]), part
        assert part in summary
        assert part in str(result)


def test_a_pass_says_that_it_covered_no_second_round(variant, monkeypatch, quickly):
    keep_only(monkeypatch, lambda run: False)
    result = check_for(variant("rounds")())
    assert (result.verdict, result.coverage.left_out[0].startswith("a second round")) == ("holds", True)


def test_a_pass_lists_the_lowest_searches_that_had_too_many_states(variant, monkeypatch):
    def limit_epochs(run, do):
        return do(replace(run, limit=1)) if run.parameters["epochs"] > 2 or run.parameters["nodes"] > 4 else do()

    keep_only(monkeypatch, lambda run: isinstance(run, Search))
    intercept(monkeypatch, limit_epochs)
    result = check_for(variant("rounds", ("not self.has_old_answer", "True"))())
    assert result.coverage.left_out == ("exhaustive searches at epochs=3; nodes=5 epochs=2 (too large for this check)",)


def test_searches_that_a_lack_of_memory_ended_are_not_called_too_large(variant, monkeypatch):
    def run_out(run, do):
        return Outcome(run, stop=Stop("no memory", StopReason.MEMORY)) if run.parameters["epochs"] > 2 else do()

    keep_only(monkeypatch, lambda run: isinstance(run, Search))
    intercept(monkeypatch, run_out)
    result = check_for(variant("rounds", ("not self.has_old_answer", "True"))())
    assert result.verdict == "inconclusive"
    assert result.coverage.left_out[0].endswith("(the check stopped early)")


def test_a_property_that_fails_initially_at_higher_bounds_does_not_stop_the_others(variant, quickly):
    declared = "    @invariant\n    def is_declared(self) -> bool:\n        return self.crashes < 2\n\n    @invariant"
    model = variant("crashes", ("    @invariant", declared), ("0, 2)] = durable(2)", "0, 6)] = durable(6)"))
    assert check_for(model()).violation.name == "nodes_are_sound"
