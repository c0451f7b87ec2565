"""A timed counterexample must fit real clocks, and a duration is told from a bound."""

from textwrap import dedent, indent

import pytest

from quorate.checker import bmc, check, check_for, prove
from quorate.checker.frontend import compile_model
from quorate.checker.parameters import TimeRole, describe_parameters
from quorate.traces.timing import real_clocks

from ..codegen.lower.harness import load
from ..fuzz.verdicts.work import counted_work
from ..strategies.plans import bounds_of
from ..tiers import thin

HEADER = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

class Oven(Process):
    stage: Annotated[int, Range(0, 3)] = durable(0)
    bake: Timer | None = durable(None)
    alarm: Timer | None = durable(None)
"""


@pytest.fixture
def oven(tmp_path):
    """Return a function that loads a model from the members of its process and of its protocol."""

    def load_oven(process, protocol, faults="Clocks(drift=0)", size=1):
        model = f"ovens: Cluster[Oven] = cluster({size})\nfaults = ({faults},)\n{dedent(protocol)}"
        return load(
            tmp_path, f"{HEADER}{indent(dedent(process), '    ')}\nclass Model(Protocol):\n{indent(model, '    ')}"
        ).Model()

    return load_oven


def stage(number, body, guard="True"):
    """Return the action that leads from one stage to the next."""
    header = f"@action\ndef step{number}(self) -> None:\n    require(self.stage == {number} and {guard})\n"
    return f"{header}    self.stage += 1\n    {body}\n"


def every_oven(condition):
    return f"@invariant\ndef is_safe(self) -> bool:\n    return all({condition} for o in self.ovens)\n"


def judge(protocol):
    result = check(protocol, engine="reference", exactly=True)
    return result.unconfirmed.objection if result.unconfirmed else result.verdict


@pytest.mark.parametrize(("alarm", "expected"), [(19, real_clocks.NO_CLOCK), (20, "violated")])
def test_the_timers_of_a_process_share_one_clock(alarm, expected, oven):
    start = stage(0, f"self.bake, self.alarm = Timer(20), Timer({alarm})")
    assert judge(oven(start, every_oven("o.bake is not None or o.alarm is None"), "Clocks(drift=10)")) == expected


def test_the_clocks_of_two_processes_may_differ(oven):
    start = stage(0, "self.bake, self.alarm = Timer(20), Timer(19)")
    late = "not (o.stage == 1 and o.bake is None and any(p.alarm is not None and p.id != o.id for p in self.ovens))"
    assert judge(oven(start, every_oven(late), "Clocks(drift=10)", size=2)) == "violated"


@thin(sample=1)
@pytest.mark.parametrize(
    ("wait", "condition", "expected"),
    [
        (9, "o.bake is None or not self.is_late", real_clocks.OVERDUE),
        (3, "o.bake is None or not self.is_late", "violated"),
        (9, "not (self.is_late and is_down(o) and o.stage == 1)", "violated"),
    ],
    ids=["reads the timer", "ends in time", "does not read it"],
)
def test_the_timer_of_a_process_that_stays_down_has_a_deadline(wait, condition, expected, oven):
    process = stage(0, "self.bake = Timer(5)") + dedent(f"""
        has_waited: bool = durable(False)

        @action
        def wait(self) -> None:
            require(self.stage == 0 and not self.has_waited)
            self.has_waited, self.alarm = True, Timer({wait})
        """)
    protocol = dedent("""
        has_baked_first: bool = ghost(False)
        is_late: bool = ghost(False)

        @history
        def watch(self, before: Model) -> None:
            if not any(o.has_waited for o in self.ovens):
                self.has_baked_first = any(o.stage == 1 for o in self.ovens)
            self.is_late = self.has_baked_first and any(o.has_waited and o.alarm is None for o in self.ovens)
        """)
    faults = "Crash(times=1, stays_down=True), Clocks(drift=0)"
    assert (
        judge(oven(process, protocol + every_oven(f"o.has_waited or not is_down(o) or {condition}"), faults, 2))
        == expected
    )


@pytest.mark.parametrize(("second", "expected"), [(4, real_clocks.UNKNOWN_ORDER), (2, "violated")])
def test_outlasts_in_an_invariant_is_judged_by_the_real_deadlines(second, expected, oven):
    process = stage(0, "self.alarm, self.bake = Timer(7), Timer(4)") + stage(
        1, f"self.bake = Timer({second})", "self.bake is None"
    )
    assert (
        judge(
            oven(process, every_oven("o.stage < 2 or o.alarm is None or o.bake is None or outlasts(o.bake, o.alarm)"))
        )
        == expected
    )


@pytest.mark.parametrize(("alarm", "expected"), [(7, "holds"), (9, "violated")])
def test_exact_time_decides_consecutive_waits(alarm, expected, oven):
    process = stage(0, f"self.alarm, self.bake = Timer({alarm}), Timer(4)") + stage(
        1, "self.bake = Timer(4)", "self.bake is None"
    )
    assert judge(oven(process, every_oven("o.stage < 2 or o.bake is not None or o.alarm is None"))) == expected


@pytest.mark.parametrize(("alarm", "expected"), [(7, "holds"), (9, "violated")])
def test_the_loop_of_a_lasso_must_be_able_to_repeat(alarm, expected, oven):
    process = (
        stage(0, f"self.alarm = Timer({alarm})")
        + stage(1, "self.bake = Timer(4)", "self.bake is None")
        + dedent(f"""
        @action
        def again(self) -> None:
            require(self.stage == 2 and self.bake is None and self.alarm is not None)
            self.stage, self.alarm = 3, None

        @action
        def reheat(self) -> None:
            require(self.stage == 3)
            self.stage, self.alarm, self.bake = 1, Timer({alarm}), Timer(4)
        """)
    )
    protocol = """
        fairness = (WeakFairness("ovens"),)

        @eventually
        def rings(self) -> bool:
            return all(o.stage in (1, 2) and o.alarm is None for o in self.ovens)
        """
    assert judge(oven(process, protocol)) == expected


@pytest.mark.parametrize("engine", ["reference", "native"])
def test_a_guarded_division_in_a_duration_is_no_error(engine, oven):
    process = 'trays: int = parameter("trays")\n' + stage(
        0, "self.bake = Timer(12 // self.trays if self.trays else 12)"
    )
    protocol = oven(process, "trays: int = 0\n" + every_oven("o.stage == 0 or o.bake is not None"))
    assert check(protocol, engine=engine, exactly=True).violation.length == 2


def test_a_stuck_state_names_no_generated_code(oven):
    goal = "@recovery_goal()\ndef is_done(self) -> bool:\n    return all(o.stage == 3 for o in self.ovens)"
    text = str(check(oven(stage(0, "self.bake = Timer(4)"), goal), recovery=True, engine="reference", exactly=True))
    assert ("step0" in text, "<timers" in text, "_timing_" in text) == (True, False, False)


@pytest.mark.slow
def test_every_command_warns_of_downtime_at_a_sync_point(oven):
    process = (
        stage(0, "sync(self)\n    self.stage = 2") + "@restart\ndef resume(self) -> None:\n    self.bake = Timer(3)"
    )
    protocol = oven(process, every_oven("o.stage < 3"), "Crash(times=1), Clocks(drift=0)")
    for result in (
        check(protocol, engine="reference", exactly=True),
        bmc(protocol, 1),
        prove(protocol, infer=False, jobs=1),
    ):
        assert sum("downtime is not checked" in each for each in result.warnings) == 1


LIMITED = """
most: int = parameter("most")
count: Annotated[int, Range(0, "most")] = durable(0)
other: Annotated[int, Range(0, "most")] = durable(0)

def store(self, value: int) -> None:
    self.count = value

@action
def step(self, {argument}) -> None:
    require(self.bake is None)
    {body}
"""
CHOSEN = 'wanted: Annotated[int, Range(1, "most")]'


@pytest.mark.parametrize(
    ("argument", "body", "role"),
    [
        ("", "self.bake = Timer(self.most)", TimeRole.DURATION),
        ("", "self.count = min(self.count + 2, self.most); self.bake = Timer(self.count)", TimeRole.DURATION),
        (CHOSEN, "self.count = wanted; self.bake = Timer(self.count)", TimeRole.DURATION),
        ("", "self.count += 1; self.bake = Timer(2 * self.count)", TimeRole.COUNTER),
        (
            "",
            "require(self.count < self.most); self.store(self.count + 1); self.bake = Timer(self.count)",
            TimeRole.COUNTER,
        ),
        (
            "",
            "require(self.other <= self.count); self.store(self.count + 2); self.bake = Timer(self.count)",
            TimeRole.COUNTER,
        ),
        (CHOSEN, "self.count = wanted; self.alarm = Timer(self.count)", TimeRole.COUNTER),
        ("", "self.count = max(1, 2 * self.count); self.bake = Timer(self.count)", TimeRole.UNCLEAR),
        (CHOSEN, "require(wanted > self.count); self.count = wanted; self.bake = Timer(wanted)", TimeRole.UNCLEAR),
    ],
)
def test_a_bound_is_raised_unless_it_limits_a_duration(argument, body, role, oven):
    protocol = oven(LIMITED.format(argument=argument, body=body), "most: int = 4\n" + every_oven("True"))
    assert describe_parameters(compile_model(protocol))["most"].time_role is role
    assert ("most" in bounds_of(protocol).raisable) == (role is TimeRole.COUNTER)


@pytest.mark.parametrize(("sizes", "is_raised"), [("", False), ('sizes = (Size("large", {"most": 8}),)\n', True)])
def test_a_preset_declares_that_an_unclear_parameter_is_a_bound(sizes, is_raised, oven):
    process = LIMITED.format(argument="", body="self.count = max(1, 2 * self.count); self.bake = Timer(self.count)")
    with counted_work():
        result = check_for(oven(process, f"most: int = 3\n{sizes}" + every_oven("o.count < 4")))
    assert result.verdict == ("violated" if is_raised else "holds")
    assert any(("longer timers" if is_raised else "most stays at 3") in each for each in result.warnings)


def test_a_limit_that_the_protocol_enforces_stays_fixed_as_without_the_timer(oven):
    body = "require(self.count < self.most); self.count += 1; self.bake = Timer(self.count)"
    reset = "\n@action\ndef reset(self) -> None:\n    self.count = 0"
    protocol = oven(LIMITED.format(argument="", body=body) + reset, "most: int = 4\n" + every_oven("True"))
    assert bounds_of(protocol).fixed == ("most",)
