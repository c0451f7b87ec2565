"""Small timed models on which a wrong rule would give a wrong verdict."""

from textwrap import dedent, indent

import pytest

from quorate.checker import bmc, check, check_for, prove, replay, simulate
from quorate.checker.core import ModelFailed
from quorate.checker.pipeline.checks import real_time
from quorate.checker.strategies.traces import shrinking
from quorate.models.language import ModelError
from quorate.traces import read
from quorate.traces.replaying.partial_replay import PartialReplayer

from ..codegen.lower.harness import load
from ..tiers import thin

MODEL = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

class Node(Process):
    stage: Annotated[int, Range(0, 9)] = durable(0)
    long: Timer | None = durable(None)
    short: Timer | None = durable(None)
{process}

class Model(Protocol):
    nodes: Cluster[Node] = cluster(1)
    faults = ({faults},)
{protocol}
"""
LONG_ENDS_FIRST = "n.stage == {} and n.long is None and n.short is not None"
TWO_WAITS = "self.long = Timer({})", "self.short = Timer(5)", "require(self.short is None); self.short = Timer(5)"
OUTLIVES_BOTH = "n.stage == 3 and n.short is None and n.long is not None"
ENGINES = pytest.mark.parametrize("engine", ["reference", "native"])


@pytest.fixture
def build(tmp_path):
    """Return a function for a model whose node takes some steps in order, and must never meet a condition."""

    def model(*steps, never="", faults="Clocks(0)", process="", protocol=""):
        process, protocol = dedent(process), dedent(protocol)
        for n, body in enumerate(steps):
            process += f"\n@action\ndef step{n}(self) -> None:\n    require(self.stage == {n}); {body}; self.stage += 1"
        if never:
            protocol += f"\n@invariant\ndef avoided(self) -> bool:\n    return not any({never} for n in self.nodes)"
        source = MODEL.format(process=indent(process, "    "), protocol=indent(protocol, "    "), faults=faults)
        return load(tmp_path, source).Model()

    return model


def verdict(model, engine="reference", **options):
    return check(model, exactly=True, engine=engine, **options).verdict


def two_waits(build, duration, *more, **options):
    return build(*(each.format(duration) for each in TWO_WAITS), *more, **options)


@pytest.mark.parametrize(
    ("steps", "expected"),
    [
        (["self.short = Timer(5)", "self.long = Timer(5)"], "holds"),
        (["self.short = Timer(5); self.long = Timer(5)"], "violated"),
        (["self.short = Timer(5); self.long = self.short"], "holds"),
        (["self.short = self.long = Timer(5)"], "holds"),
        (["self.short = Timer(4); self.long = Timer(5)"], "holds"),
        (["self.short = Timer(4); self.long = Timer(5)", "present(self.short); self.short = Timer(4)"], "violated"),
        (["self.short = Timer(4); self.long = Timer(8)", "present(self.short); self.short = Timer(4)"], "holds"),
        (["self.short = Timer(4); self.long = Timer(8)", "self.long = None"], "violated"),
        (["self.short = Timer(4); self.long = Timer(8)", "present(self.short); self.long = Timer(1)"], "violated"),
        (["self.short = Timer(4); self.long = Timer(8)", "self.long, self.short = self.short, self.long"], "violated"),
    ],
)
def test_ties_restarts_and_stops(steps, expected, build):
    steps = [each.replace("present(self.short)", "require(self.short is not None)") for each in steps]
    assert verdict(build(*steps, never=LONG_ENDS_FIRST.format(len(steps)))) == expected


@thin(sample=1)
@ENGINES
@pytest.mark.parametrize("duration", ["2 * self.tries", "min(self.tries * 2, 100)", "(2, 4, 6, 8)[self.tries - 1]"])
def test_backoff_is_safe_until_it_exceeds_the_other_timer(duration, engine, build):
    process = f"""
        tries: Annotated[int, Range(0, "tries")] = durable(0)
        @action
        def retry(self) -> None:
            self.tries += 1
            self.short, self.long = Timer({duration}), Timer(5)
    """
    model = build(never=LONG_ENDS_FIRST.format(0), process=process, protocol="tries: int = 2")
    assert [verdict(model.with_parameters(tries=n), engine) for n in (2, 3)] == ["holds", "violated"]
    if engine == "native":
        assert check_for(model).violation.takes == {"tries": 3}


@pytest.mark.slow
def test_automatic_bounds_raise_the_cluster_but_no_duration(build):
    options = {
        "process": 'wait: int = parameter("wait")',
        "protocol": "wait: int = 4\nnodes: Cluster[Node] = cluster(2)",
    }
    step = "self.short, self.long = Timer(self.wait), Timer(5)"
    assert check_for(build(step, never=LONG_ENDS_FIRST.format(1), **options)).coverage.fixed == ("wait",)
    crowded = build(step, never="sum(other.short is not None for other in self.nodes) > 2", **options)
    assert check_for(crowded).violation.takes == {"nodes": 3}


@ENGINES
@pytest.mark.parametrize("duration", ["0", "self.stage", "self.stage - 1", "10_000_000_000_000"])
def test_invalid_duration_is_an_error(duration, engine, build):
    with pytest.raises(ModelFailed) as raised:
        verdict(build(f"self.long = Timer({duration})", never="n.stage > 1"), engine)
    assert (raised.value.code, raised.value.place.line) == ("timer-duration", 12)


@pytest.mark.slow
@ENGINES
def test_class_in_two_clusters(engine, build):
    protocol = """
        others: Cluster[Node] = cluster(1)
        @invariant
        def ordered(self) -> bool:
            return all(outlasts(n.long, n.short) for n in self.others if n.short is not None)
    """
    step = "self.short, self.long = Timer(4), Timer(5)"
    assert verdict(build(step, protocol=protocol), engine) == "holds"
    # With this drift there is no margin, but on one clock the order still holds.
    assert verdict(build(step, protocol=protocol, faults="Clocks(30)"), engine) == "inconclusive"
    assert verdict(build(step.replace("Timer(5)", "Timer(3)"), protocol=protocol), engine) == "violated"


def test_counterexample_without_times_is_no_violation(build, monkeypatch):
    model = two_waits(build, 9, never=OUTLIVES_BOTH)
    assert [check(model, engine=each, exactly=True).verdict for each in ("auto", "reference")] == ["holds", "holds"]
    with monkeypatch.context() as patch:
        patch.setattr(real_time, "EXACT_STATES", 2)
        unfinished = check(model, engine="reference", exactly=True)
    assert "with exact time, the limit of 2 states" in unfinished.reason
    for result in (unfinished, bmc(model, 6), simulate(model, walks=200)):
        assert (result.verdict, result.violations, result.properties["avoided"]) == ("inconclusive", (), "inconclusive")
        assert result.unconfirmed.is_impossible
        assert "one timer for the sum" in result.reason
    proof = prove(model, infer=False, jobs=1)
    assert (proof.outcome.value, proof.violation) == ("not proved", None)


def test_error_without_times_is_ruled_out_by_exact_time(build):
    fails = "require(self.short is None and self.long is not None); self.stage = 10"
    assert verdict(two_waits(build, 9, fails, never="n.stage > 9")) == "holds"
    with pytest.raises(ModelFailed):
        verdict(two_waits(build, 11, fails, never="n.stage > 9"))


DETOURS = """
waits: Annotated[int, Range(0, 4)] = durable(0)

@action
def wait(self) -> None:
    require(self.short is None and self.long is not None and self.waits < 2 * min(self.stage, 2))
    self.short, self.waits = Timer(5), self.waits + 1
"""


def test_shrinking_removes_several_detours_without_times(build, monkeypatch):
    for search in ("_search_lower", "_search_shorter"):  # as in a model that is too large for it
        monkeypatch.setattr(shrinking._Shrinker, search, lambda self: False)
    restart = "require(self.short is None); self.long = Timer(9)"
    model = build(restart, restart, restart, never="n.stage == 3", process=DETOURS)
    direct = check(model, engine="reference", exactly=True).violation.trace
    start, first, second, last = (each.step for each in direct.moments)
    detour = [first._replace(name=name) for name in 2 * ("wait", "expire_short")]
    walked = PartialReplayer(direct.system, direct).take(direct, [start, first, *detour, second, *detour, last])
    assert (walked.length, walked.is_impossible) == (11, True)
    assert shrinking.shrink(walked).trace.moments == direct.moments


@thin(sample=1)
@pytest.mark.parametrize("search", [check, check_for])
def test_search_goes_on_to_a_longer_counterexample_with_times(search, build):
    model = two_waits(build, 9, "pass", "pass", "pass", never=f"({OUTLIVES_BOTH}) or n.stage == 6")
    trace = search(model).violation.trace
    assert (trace.steps[-1]["action"], type(trace.system.protocol)) == ("step5", type(model))
    assert read(trace.export("json"), trace.system).moments == trace.moments
    assert len(trace.times) == trace.length + 1
    assert replay(trace.export("json"), type(model)).outcome == "reproduced"


def test_replay_without_times_is_fixed(build):
    trace = check(two_waits(build, 11, never=OUTLIVES_BOTH), engine="reference", exactly=True).violation.trace
    replayed = replay(trace.export("json"), type(two_waits(build, 9, never=OUTLIVES_BOTH)))
    assert (replayed.outcome, "no real times" in replayed.reason) == ("fixed", True)


RENEWS = """
    @action
    def renew(self) -> None:
        require(self.long is not None)
        self.long = Timer(5)
"""


@thin(sample=3)
@ENGINES
@pytest.mark.parametrize(
    ("options", "expected"),
    [({}, "holds"), ({"process": RENEWS}, "violated"), ({"faults": "Clocks(0, faulty=1)"}, "violated")],
    ids=["left alone", "renewed forever", "faulty clock"],
)
def test_only_a_timer_that_is_left_alone_must_expire(options, expected, engine, build):
    protocol = """
        fairness = (WeakFairness("nodes"), StrongFairness("nodes.expire_long"))
        @eventually
        def ends(self) -> bool:
            return all(n.stage == 1 and n.long is None for n in self.nodes)
    """
    assert (
        verdict(build("self.short, self.long = Timer(1), Timer(5)", protocol=protocol, **options), engine) == expected
    )


def test_recovery_says_that_it_ignores_durations(build):
    protocol = """
        @recovery_goal()
        def is_idle(self) -> bool:
            return all(n.long is None for n in self.nodes)
    """
    result = check(build("self.short, self.long = Timer(1), Timer(5)", protocol=protocol), recovery=True, exactly=True)
    assert result.verdict == "holds"
    assert any("ignores durations" in each for each in result.warnings)


@pytest.mark.slow
def test_lemma_about_deadlines_is_inferred(build):
    proof = prove(build("self.short, self.long = Timer(4), Timer(5)", never=LONG_ENDS_FIRST.format(1)), jobs=1)
    assert proof
    assert "outlasts(" in proof.inferred


def test_model_keeps_its_own_names(build):
    process = "@action\ndef expire_long(self) -> None:\n    require(self.stage == 1)\n    self.stage = 2"
    result = check(
        build("self.long = Timer(5)", never="n.stage == 2 and n.long is None", process=process), exactly=True
    )
    assert [each["action"] for each in result.violation.trace.steps[2:]] == ["expire_long", "expire_long_"]


def test_exact_counterexample_may_stop_a_timer(build):
    stops = "self.short, self.long = Timer(1), Timer(9)", "self.short = None", "pass"
    model = two_waits(build, 9, *stops, never=f"({OUTLIVES_BOTH}) or n.stage == 6", faults="Clocks(1)")
    assert check(model, engine="reference", exactly=True).violation.trace.steps[-1]["action"] == "step5"


def test_tables_agree_after_a_crash_without_a_restart(build):
    options = {"process": "lost: Timer | None = volatile(None)", "protocol": "network = MessageSet()"}
    steps = "self.short, self.long, self.lost = Timer(1), Timer(2), Timer(3)", "pass"
    model = build(*steps, never=LONG_ENDS_FIRST.format(2), faults="Clocks(0), Crash(stays_down=True)", **options)
    assert verdict(model, "native", any_messages=True) == "holds"


@ENGINES
def test_isinstance_tests_whether_a_timer_runs(engine, build):
    steps = "self.long = Timer(1); require(isinstance(self.long, Timer))", "require(isinstance(self.long, Timer))"
    assert verdict(build(*steps, never="n.stage == 2 and isinstance(n.long, Timer)"), engine) == "violated"


@pytest.mark.parametrize("scope", [{"any": ["nodes"]}, {"unbounded": ["wait"]}])
def test_proof_for_any_size_or_duration_is_rejected_at_its_declaration(scope, build):
    options = {"process": 'wait: int = parameter("wait")', "protocol": "wait: int = 4"}
    with pytest.raises(ModelError, match="cannot cover all values") as raised:
        prove(build("self.long = Timer(self.wait)", never="n.stage > 1", **options), **scope)
    assert raised.value.place.file.endswith(".py")


@pytest.mark.parametrize(("body", "warns"), [("self.short = Timer(1)", True), ("self.stage = 0", False)])
def test_restart_within_a_step_is_reported_if_it_uses_timers(body, warns, build):
    options = {"process": f"@restart\ndef recover(self) -> None:\n    {body}", "faults": "Clocks(0), Crash()"}
    result = check(
        build("self.long = Timer(5); sync(self)", never="n.stage > 1", **options), engine="reference", exactly=True
    )
    assert any("downtime" in each for each in result.warnings) == warns
