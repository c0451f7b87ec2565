"""Temporal properties in the pipeline: fairness of processes and messages, bounds, options and errors."""

import json
import shlex
import shutil
import time
from pathlib import Path
from unittest.mock import Mock

import pytest
from click.testing import CliRunner

from quorate.checker import Limits, StopReason, Verdict, bmc, check, check_for, prove, simulate
from quorate.checker.cli import main
from quorate.checker.codegen.lower.errors import NotNative
from quorate.checker.core import SelfCheckFailed
from quorate.checker.engines.native.cycles import linking, state_graph
from quorate.checker.runtime.deadline import Deadline
from quorate.checker.strategies.temporal import raising as temporal_bounds
from quorate.models.language import ModelError
from quorate.testing import assert_holds

from . import toys

VERDICTS = {
    toys.Dial: "violated",
    toys.LoopingDial: "violated",
    toys.Counter: "inconclusive",
    toys.Pinging: "holds",
    toys.Lossy: "violated",
    toys.Resending: "violated",
    toys.StronglyResending: "holds",
    toys.ResendingInOrder: "holds",
    toys.Partitioned: "violated",
    toys.Healing: "holds",
    toys.Dying: "violated",
    toys.Blinkers: "holds",
    toys.Flooding: "holds",
    toys.Cycling: "violated",
}


def name(model):
    return model.__name__


@pytest.fixture
def folder(tmp_path, monkeypatch):
    shutil.copy(toys.__file__, tmp_path)
    monkeypatch.chdir(tmp_path)


def quorate(command):
    return CliRunner().invoke(main, shlex.split(command), prog_name="quorate")


@pytest.mark.parametrize("model", VERDICTS, ids=name)
def test_verdict(model):
    assert check(model(), engine="reference", exactly=True).verdict == VERDICTS[model]


@pytest.mark.parametrize("model", VERDICTS, ids=name)
def test_engines_agree(model):
    native, reference = (check(model(), engine=engine, exactly=True) for engine in ("native", "reference"))
    for field in ("verdict", "properties", "temporal", "generated_states", "cut", "actions", "warnings"):
        assert getattr(native, field) == getattr(reference, field)
    assert [each.trace.moments for each in native.violations] == [each.trace.moments for each in reference.violations]


def test_reductions_apply_only_to_the_safety_search():
    result = check(toys.Blinkers(), symmetry=True, engine="reference", exactly=True)
    assert (result.verdict, result.distinct_states, result.temporal.distinct_states) == (Verdict.HOLDS, 3, 4)
    result = check(toys.Pinging(), any_messages=True, engine="reference", exactly=True)
    assert (result.verdict, result.any_messages) == (Verdict.HOLDS, False)


def test_properties_are_selected_by_name():
    assert check(toys.Dial(), properties=["is_small"], engine="reference", exactly=True).temporal is None
    assert check(toys.Dial(), properties=["reaches_two"], engine="reference", exactly=True).properties == {
        "reaches_two": "violated"
    }
    assert check(toys.Dial(), engine="reference", exactly=True).properties == {
        "is_small": "holds",
        "reaches_two": "violated",
    }


def test_a_safety_violation_comes_first():
    options = {"never": "self.position == 2", "properties": ["reaches_two"], "engine": "reference"}
    result = check(toys.Dial(), exactly=True, **options)
    assert [each.kind for each in result.violations] == ["invariant"]
    assert result.properties["reaches_two"] == "inconclusive"
    assert [each.kind for each in check(toys.Dial(), go_on=True, exactly=True, **options).violations] == [
        "invariant",
        "temporal",
    ]


def test_bounds_that_cut_off_every_fair_behaviour_are_inconclusive():
    for limit in (2, 5):  # also if the goal is within the bounds
        result = check(toys.Counter(limit=limit), engine="reference", exactly=True)
        assert (result.verdict, result.exhaustive) == (Verdict.INCONCLUSIVE, True)
        assert list(result.temporal.undecided) == ["passes_three"]


@pytest.mark.parametrize(
    ("limits", "reason"), [(Limits(states=2), StopReason.STATES), (Limits(depth=2), StopReason.DEPTH)]
)
def test_a_limit_is_inconclusive(limits, reason):
    result = check(toys.Pinging(), limits=limits, engine="reference", exactly=True)
    assert (result.verdict, result.stop_reason, result.exhaustive) == (Verdict.INCONCLUSIVE, reason, False)
    assert (result.properties, result.temporal.finished) == ({"is_heard": "inconclusive"}, False)


def test_a_start_state_keeps_the_obligations_of_its_prefix():
    def after(position):
        return check(
            toys.Dial(), never=f"self.position == {position}", engine="reference", exactly=True
        ).violation.trace

    assert check(toys.Dial(), begin=after(2), engine="reference", exactly=True).verdict is Verdict.HOLDS
    lasso = check(toys.LoopingDial(), begin=after(1), without=["reset"], engine="reference", exactly=True)
    assert lasso.verdict is Verdict.HOLDS
    trace = check(toys.Dial(), begin=after(1), engine="reference", exactly=True).violation.trace
    assert (trace.length, trace.loop) == (1, 1)


def test_disabling_a_fair_step_skips_the_temporal_properties():
    result = check(toys.LoopingDial(), without=["turn"], engine="reference", exactly=True)
    assert result.temporal is None
    assert any("reaches_two" in warning for warning in result.warnings)


@pytest.mark.parametrize(
    "run",
    [
        lambda: check(toys.LoopingDial(), without=["turn"], properties=["reaches_two"], exactly=True),
        lambda: simulate(toys.Dial(), properties=["reaches_two"]),
        lambda: simulate(toys.Counter()),
        lambda: bmc(toys.Dial(), 2, properties=["reaches_two"]),
        lambda: prove(toys.Dial(), ["reaches_two"]),
    ],
)
def test_other_searches_refuse_a_temporal_property(run):
    with pytest.raises(ModelError) as raised:
        run()
    assert raised.value.code == "temporal-property"


def test_automatic_bounds_find_a_violation_that_needs_a_crash():
    assert check(toys.Forgetting(), engine="reference", exactly=True).verdict is Verdict.HOLDS
    result = check_for(toys.Forgetting())
    assert (result.violation.name, result.parameters["crashes"]) == ("remembers", 1)
    assert result.follow_up == ("-p", "crashes=1", "--property", "remembers")


def test_automatic_bounds_report_the_highest_complete_graph(monkeypatch):
    monkeypatch.setattr(temporal_bounds, "FIRST_ROUND_STATES", 5)
    result = check_for(toys.Blinkers(), properties=["lights_up"])
    assert (result.verdict, result.temporal.parameters, result.coverage.next) == ("holds", {"lamps": 2}, {"lamps": 3})


def test_the_first_crash_gets_a_second_try_with_more_states(monkeypatch):
    monkeypatch.setattr(temporal_bounds, "FIRST_ROUND_STATES", 1)
    result = check_for(toys.Forgetting())
    assert (result.violation.name, result.parameters["crashes"]) == ("remembers", 1)


def test_automatic_bounds_warn_if_no_fault_was_affordable(monkeypatch):
    monkeypatch.setattr(temporal_bounds, "FIRST_ROUND_STATES", 1)
    monkeypatch.setattr(temporal_bounds, "FIRST_FAULT_STATES", 1)
    result = check_for(toys.Forgetting())
    assert result.verdict is Verdict.HOLDS
    assert any("-p crashes=1" in warning for warning in result.warnings)


def test_a_model_that_cannot_be_compiled_falls_back_to_the_reference_engine(monkeypatch):
    monkeypatch.setattr(linking, "lower_model", Mock(side_effect=NotNative("too deep", None)))
    result = check(toys.Pinging(), exactly=True)
    assert (result.verdict, result.engine, len(result.warnings)) == (Verdict.HOLDS, "reference", 1)
    with pytest.raises(NotNative):
        check(toys.Pinging(), engine="native", exactly=True)


@pytest.mark.parametrize(("method", "wrong"), [("_evaluate", False), ("edges_of", [])])
def test_a_mistranslated_step_or_predicate_is_an_internal_error(monkeypatch, method, wrong):
    monkeypatch.setattr(state_graph.NativeGraph, method, lambda *arguments: wrong)
    with pytest.raises(SelfCheckFailed):
        check(toys.Pinging(), engine="native", exactly=True)


def test_every_entry_point_reports_the_lasso(folder):
    with pytest.raises(AssertionError, match="reaches_two"):
        assert_holds(toys.LoopingDial(), exactly=True)
    outcome = quorate("check toys.py:LoopingDial --exactly --format json")
    violation = json.loads(outcome.stdout)["violation"]
    assert (outcome.exit_code, violation["kind"], violation["trace"]["loop"]) == (1, "temporal", 0)
    Path("quorate.toml").write_text('[[check]]\nname = "it"\nmodel = "toys.py:LoopingDial"\nexactly = true\n')
    assert quorate("ci --report sarif=out.sarif --report junit=out.xml").exit_code == 1
    (found,) = json.loads(Path("out.sarif").read_text())["runs"][0]["results"]
    assert found["ruleId"] == "property/reaches_two"
    assert "reaches_two" in Path("out.xml").read_text()


@pytest.mark.parametrize(
    ("model", "expect", "status"),
    [("LoopingDial", "reaches_two", 0), ("LoopingDial", "is_small", 2), ("Blinkers", "lights_up", 2)],
)
def test_ci_can_expect_a_temporal_violation(folder, model, expect, status):
    entry = f'[[check]]\nname = "it"\nmodel = "toys.py:{model}"\nengine = "reference"\nexpect = "violated: {expect}"\n'
    Path("quorate.toml").write_text(entry)
    assert quorate("ci").exit_code == status


HEAD = """from typing import Annotated
from quorate.models.language import *

class Lamp(Process):
    is_on: bool = durable(False)
    @action
    def flip(self, times: Annotated[int, Range(1, 2)]) -> None:
        self.is_on = not self.is_on
    {process}

class Model(Protocol):
    lamps: Cluster[Lamp] = cluster(1)
    @action
    def idle(self) -> None:
        pass
    def is_on(self, lamp: Ref[Lamp]) -> bool:
        return self.lamps[lamp].is_on
    @eventually
    def works(self) -> bool:
        return any(each.is_on for each in self.lamps)
    {protocol}
"""
GOAL = "\n    def goal(self) -> bool:\n        return True"
MISTAKES = {
    "unknown action": ("unknown-step", "", 'fairness = (WeakFairness("lamps.flop"),)  # here'),
    "no cluster": ("unknown-step", "", 'fairness = (StrongFairness("flip"),)  # here'),
    "no comma": ("bad-fairness", "", 'fairness = (WeakFairness("idle"))  # here'),
    "no quotes": ("bad-fairness", "", "fairness = (WeakFairness(idle),)  # here"),
    "unknown parameter": ("bad-fairness", "", 'fairness = (WeakFairness("lamps.flip", per="n"),)  # here'),
    "mixed owners": ("bad-fairness", "", 'fairness = (WeakFairness("idle", "lamps"),)  # here'),
    "fair process": ("bad-fairness", 'fairness = (WeakFairness("flip"),)  # here', ""),
    "process property": ("process-property", f"@eventually  # here{GOAL}", ""),
    "lambda premise": ("temporal-signature", "", f"@leads_to(whenever=lambda self: True)  # here{GOAL}"),
    "other parameters": ("temporal-signature", "", f"@leads_to(whenever=is_on)  # here{GOAL}"),
    "two operators": ("temporal-signature", "", f"@eventually  # here\n    @always_eventually{GOAL}"),
    "also invariant": ("temporal-signature", "", f"@invariant  # here\n    @eventually{GOAL}"),
    "not bool": ("temporal-signature", "", "@eventually\n    def goal(self) -> int:  # here\n        return 1"),
    "guard": (
        "property-side-effect",
        "",
        GOAL.replace("\n", "@eventually\n", 1).replace("ret", "require(True)  # here\n        ret"),
    ),
    "raises": (
        "failed-step",
        "",
        "@eventually\n    def a(self) -> bool:\n        return all(1 // int(x.is_on) > 0 for x in self.lamps)  # here",
    ),
}


@pytest.mark.parametrize("engine", ["reference", "native"])
@pytest.mark.parametrize("mistake", MISTAKES)
def test_a_mistake_is_reported_with_its_line(folder, mistake, engine):
    code, process, protocol = MISTAKES[mistake]
    source = HEAD.format(process=process, protocol=protocol)
    Path("model.py").write_text(source)
    line = next(number for number, text in enumerate(source.splitlines(), 1) if text.endswith("# here"))
    outcome = quorate(f"check model.py --engine {engine} --all")
    assert outcome.exit_code == 2
    assert f"model.py:{line}:" in outcome.stderr
    assert f"error[{code}]" in outcome.stderr


def test_a_parameter_may_still_be_called_fairness(folder):
    Path("model.py").write_text(HEAD.format(process="", protocol="fairness: int = 2"))
    outcome = quorate("check model.py --engine reference -p fairness=3 --format json")
    assert json.loads(outcome.stdout)["parameters"]["fairness"] == 3


def test_a_budget_that_is_over_leaves_out_no_search_of_the_default_check(monkeypatch):
    whole = check_for(toys.Blinkers(), properties=["lights_up"])
    has_searched = []
    perform = temporal_bounds.TemporalSearch._perform

    def note_search(self, run, end):
        yield from perform(self, run, end)
        has_searched.append(run)

    budget = Deadline.after(100, clock=lambda: time.monotonic() + 1000 * len(has_searched))
    monkeypatch.setattr(temporal_bounds.TemporalSearch, "_perform", note_search)
    monkeypatch.setattr("quorate.checker.pipeline.checks.temporal.temporal_budget", lambda *_: budget)
    timed = check_for(toys.Blinkers(), 100, properties=["lights_up"])
    assert (timed.verdict, timed.temporal.parameters) == ("holds", whole.temporal.parameters)
    assert len(has_searched) > 3
