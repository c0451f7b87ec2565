"""Gradual rounds waste no round number, and find the forks of chained protocols."""

from __future__ import annotations

from dataclasses import replace

import pytest

from quorate.checker.core.focus import WalkStyle
from quorate.checker.core.runs import Outcome, Walks
from quorate.checker.strategies.auto_bounds.driver import AutomaticCheck
from quorate.models.byzantine.hotstuff import HotStuff
from quorate.models.language import Cluster, cluster, require
from quorate.models.paxos import Paxos
from quorate.models.raft import Raft

from ...codegen.lower.harness import load
from ...models.guarantees import benchmark
from ...strategies.plans import bounds_of, ended, query_of, runs_of
from ...support.roll_call import BY_ROUNDS, Call, Number, Pupil, RollCall, Teacher
from ...support.walks import walk
from ...tiers import thin

GRADUAL = replace(BY_ROUNDS, style=WalkStyle.GRADUAL, counters=("calls",))


def load_standalone(name):
    [file] = (file for file in benchmark.STANDALONE if file.stem == name)
    return benchmark.load_arguments([str(file)])


class Spender(Teacher):
    """A teacher who may skip numbers, so that only a run that skips none has all six calls."""

    def may_call(self, number: Number) -> bool:
        return number > self.number

    def call(self, number: Number) -> None:
        require(self.may_call(number))
        self.number = number
        self.present = set()
        self.broadcast(Call(number), to=Pupil)


class SkippingRollCall(RollCall):
    teachers: Cluster[Spender] = cluster(1)
    pupils: Cluster[Pupil] = cluster(2)


def test_they_use_every_round():
    assert walk(SkippingRollCall(), ["some_call_fails"], GRADUAL, walks=2048, steps=250).violation.length == 6 * 5


class Jumper(Spender):
    def may_call(self, number: Number) -> bool:
        return number == self.number + 3


class JumpingRollCall(SkippingRollCall):
    teachers: Cluster[Jumper] = cluster(1)


def test_a_counter_that_must_jump_does_not_stall():
    result = walk(JumpingRollCall(calls=18), ["some_call_fails"], GRADUAL, walks=4096, steps=250)
    assert result.violation.length == 6 * 5


def list_gradual_runs(protocol):
    check = AutomaticCheck(query_of(protocol), bounds_of(protocol), 0)
    runs = runs_of(check._walks(), lambda run: replace(ended(run), result=None))
    return check, [run for run in runs if isinstance(run, Walks) and run.purpose == "gradual rounds"]


@thin(sample=1)
@pytest.mark.parametrize(
    ("protocol", "rounds", "runs"),
    [(Raft(), "terms", 1), (Paxos(), "ballots", 1), (HotStuff(), "views", 2), (Raft(terms=4), "terms", 2)],
    ids=["raft", "paxos", "byzantine", "many rounds"],
)
def test_every_model_with_rounds_gets_them_at_nine_rounds(protocol, rounds, runs):
    _, planned = list_gradual_runs(protocol)
    assert [(run.parameters[rounds], rounds in run.focus.counters) for run in planned] == runs * [(9, True)]


@thin(sample=1)
@pytest.mark.parametrize(
    ("name", "declared"),
    [
        ("streamlet_by_depth", {"epochs": 2}),
        ("streamlet_two_epochs", {}),
        ("diem_skipped_rounds", {}),
        ("casper_surround_vote", {}),
    ],
)
def test_the_planned_walks_find_a_fork(name, declared):
    check, planned = list_gradual_runs(load_standalone(name)(**declared))
    outcomes = (outcome for run in planned for outcome in check.perform(run, float("inf")))
    assert any(outcome.result.violations for outcome in outcomes)


def test_rounds_with_a_literal_range_get_them_too(tmp_path):
    [file] = (file for file in benchmark.STANDALONE if file.stem == "streamlet_two_epochs")
    source = file.read_text().replace('"epochs")', "7)").replace("    epochs: int = 4\n", "")
    source = source.replace("self.epoch += 1", "require(self.epoch < 7)\n        self.epoch += 1")
    check, planned = list_gradual_runs(load(tmp_path, source).Streamlet())
    assert {run.focus.counters for run in planned} == {(7,)}
    assert any(outcome.result.violations for run in planned for outcome in check.perform(run, float("inf")))


@pytest.mark.parametrize(("share", "further"), [(0.2, 6), (0.6, 0)])
def test_more_follow_if_costly_steps_cut_them_short(share, further):
    check, planned = list_gradual_runs(HotStuff())
    earlier = [replace(ended(run, exhaustive=False), share=share) for run in planned]
    for outcome in earlier:
        vars(outcome.result).update(engine="native", actions={}, reached=())
    assert [run.purpose for run in runs_of(check._long.pursue(earlier), Outcome)] == further * ["gradual rounds"]


def test_they_leave_out_two_of_seven():
    focus = replace(GRADUAL, counters=("rounds",))
    result = walk(load_standalone("diem_skipped_rounds")(replicas=7, rounds=8), None, focus, walks=8192, steps=250)
    assert result.violation.name == "agreement"


def test_the_published_rule_has_no_fork():
    fixed, focus = load_standalone("streamlet_by_depth_fixed"), replace(GRADUAL, counters=("epochs",))
    result = walk(fixed(epochs=7), None, focus, walks=4096, steps=250)
    assert (result.violations, result.actions["nodes.notarize"] > 0) == ((), True)
