"""Recovery covers the states that safety covers or, failing that, those of a smaller cluster."""

import re

import pytest

from quorate.checker import check, check_for
from quorate.checker.engines.native.tables import listing, passes
from quorate.checker.runtime.meter import charge, work_done
from quorate.checker.strategies.recovery import schedule
from quorate.models.language.diagnostics import Code, select_warnings

from ..codegen.lower.harness import load
from ..strategies.plans import keep_only
from ..support.commands import quorate

SOURCE = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

Level = Annotated[int, Range(0, 2)]

@message
class Poll:
    level: Level

@message
class Answer:
    level: Level

class Gauge(Process):
    level: Level = durable(0)
    is_polling: bool = durable(False)

    @action
    def poll(self, peer: Ref[Gauge]) -> None:
        require(not self.is_polling and peer != self.id)
        self.is_polling = True
        self.send(peer, Poll(self.level))

    @action
    @timer
    def give_up(self) -> None:
        self.is_polling = False

    @receive
    def on_poll(self, m: Poll, sender: Ref[Gauge]) -> None:
        self.send(sender, Answer(m.level))

    @receive
    def on_answer(self, m: Answer) -> None:
        require(self.is_polling)
        self.is_polling = False
        self.level = max(self.level, min(m.level + 1, 2))

    @action
    def reset(self) -> None:
        require({resets})
        self.level = 0

class Model(Protocol):
    gauges: Cluster[Gauge] = cluster(3)
    network = {network}

    def always(self) -> bool:
        return True

    @recovery_goal(when=always)
    def settles(self) -> bool:
        return {goal}
"""
"""Each poll returns to an earlier control state with more messages, so few control states have many sets of them."""

ANY_IS_LOW = "any(gauge.level < 2 for gauge in self.gauges)"


def gauges(folder, resets=True, goal=ANY_IS_LOW, network="MessageSet()"):
    return load(folder, SOURCE.format(resets=resets, goal=goal, network=network)).Model()


@pytest.fixture
def short_budget(monkeypatch, no_walks):
    keep_only(monkeypatch, lambda run: False)
    monkeypatch.setattr(schedule, "RECOVERY_INITIAL_SECONDS", 0.6)
    monkeypatch.setattr(schedule, "WALKS", ())
    monkeypatch.setattr(schedule.RecoverySchedule, "_list_raises", lambda _: ())


def partial_warnings(result):
    return list(select_warnings(result.warnings, Code.PARTIAL_RECOVERY))


@pytest.mark.usefixtures("short_budget")
def test_all_control_states_are_covered(tmp_path, monkeypatch):
    model = gauges(tmp_path)
    result = check_for(model, properties=["settles"])
    (report,) = result.recovery
    # Three interchangeable processes with six local states each.
    assert (result.verdict, report.exhaustive, report.states, partial_warnings(result)) == ("holds", True, 56, [])
    monkeypatch.setattr(listing, "MAX_GENERATED", 0)
    assert partial_warnings(check_for(model, properties=["settles"]))


@pytest.mark.parametrize("network", ["MessageSet()", "Bag()"])
def test_the_path_of_a_listing_is_a_real_trace(network, tmp_path, monkeypatch):
    monkeypatch.setattr(passes, "MAX_SHORTEST_TRACE_STATES", 0)
    violation = check(
        gauges(tmp_path, resets=False, network=network), recovery=True, any_messages=True, exactly=True
    ).violation
    assert (violation.kind, violation.shortest) == ("stuck", False)
    assert [fields[0] for fields in violation.trace.moments[-1].state.processes] == [2, 2, 2]


def count_tested(model):
    (report,) = check_for(model, properties=["settles"]).recovery
    assert not report.exhaustive
    return report.states


@pytest.mark.usefixtures("short_budget")
def test_a_listing_that_gives_up_takes_no_work_from_the_other_search(tmp_path, monkeypatch):
    def waste_share(self, number):
        charge(self._share.work - work_done())
        raise listing.Unlisted

    monkeypatch.setattr(schedule.RecoverySchedule, "_search_smaller_clusters", lambda *_: iter(()))
    monkeypatch.setattr(schedule, "RECOVERY_INITIAL_SECONDS", 0.25)
    monkeypatch.setattr(listing, "MAX_GENERATED", 0)
    model = gauges(tmp_path)
    without_listing = count_tested(model)
    monkeypatch.setattr(listing.Listing, "_sweep_round", waste_share)
    assert count_tested(model) == without_listing > 0


SAFETY = """
    @invariant
    def is_low(self) -> bool:
        return all(gauge.level <= 2 for gauge in self.gauges)
"""


@pytest.mark.usefixtures("short_budget")
@pytest.mark.parametrize(("seconds", "is_complete"), [(60.0, True), (0.01, False)])
def test_the_states_of_safety_are_completed_if_their_cost_allows_it(seconds, is_complete, tmp_path, monkeypatch):
    monkeypatch.setattr(schedule, "RECOVERY_INITIAL_SECONDS", 0.15)
    monkeypatch.setattr(schedule, "COMPLETION_SECONDS", seconds)
    source = SOURCE.format(resets=True, goal=ANY_IS_LOW, network="MessageSet()") + SAFETY
    result = check_for(load(tmp_path, source).Model())
    (report,) = result.recovery
    assert (result.verdict, report.exhaustive, report.states == 56) == ("holds", is_complete, is_complete)
    assert bool(partial_warnings(result)) != is_complete


@pytest.fixture
def unfinished(short_budget, monkeypatch):
    """Leave no work for the declared cluster."""
    monkeypatch.setattr(listing, "MAX_GENERATED", 0)
    monkeypatch.setattr(schedule, "RECOVERY_INITIAL_SECONDS", 0.1)


def advised_options(warning):
    return re.search(r"-p [^;]*", warning).group()


@pytest.mark.usefixtures("unfinished")
def test_a_smaller_cluster_is_completed_and_the_advice_finishes(tmp_path, monkeypatch):
    monkeypatch.setattr(schedule, "RECOVERY_INITIAL_SECONDS", 0.2)
    result = check_for(gauges(tmp_path), properties=["settles"])
    (report,), (warning,) = result.recovery, partial_warnings(result)
    assert (result.verdict, report.parameters, report.exhaustive) == ("holds", {"gauges": 3}, False)
    assert "in all 21 states of a smaller cluster; to repeat that, check the model with -p" in warning
    assert advised_options(warning) == "-p gauges=2 --symmetry --property settles"
    (file,) = tmp_path.glob("*.py")
    assert "all 21 states" in quorate(f"check {file} {advised_options(warning)}").stdout


@pytest.mark.usefixtures("unfinished")
def test_a_stall_that_only_a_smaller_cluster_has_is_an_open_run(tmp_path, monkeypatch):
    monkeypatch.setattr(schedule, "RECOVERY_INITIAL_SECONDS", 0.2)
    result = check_for(gauges(tmp_path, goal="len(self.gauges) > 2"), properties=["settles"])
    (run,) = result.open_runs
    assert (result.verdict, result.violations, run.name) == ("inconclusive", (), "settles")
    assert "see -p gauges=2" in run.finding
    assert "@fits" in run.remedy
    assert result.unconfirmed.system.protocol.parameters == {"gauges": 2}
    assert result.accept("skipped-bounds:settles").verdict == "holds"


@pytest.mark.usefixtures("unfinished")
def test_a_cluster_that_the_model_rules_out_is_not_tried(tmp_path, monkeypatch):
    monkeypatch.setattr(schedule, "RECOVERY_INITIAL_SECONDS", 0.2)
    rule = "\n\n    @fits\n    def has_three(self) -> bool:\n        return len(self.gauges) >= 3"
    result = check_for(gauges(tmp_path, goal=f"len(self.gauges) > 2{rule}"), properties=["settles"])
    assert (result.verdict, result.open_runs) == ("holds", [])


@pytest.mark.usefixtures("unfinished")
def test_a_stall_of_a_smaller_cluster_counts_if_the_declared_one_has_it(tmp_path):
    model = gauges(tmp_path, resets=False, goal="all(gauge.level < 2 for gauge in self.gauges)")
    result = check_for(model, properties=["settles"])
    assert (result.violation.kind, result.parameters) == ("stuck", {"gauges": 3})
