"""Only `exactly` ends a check at the given bounds. Other options apply to its first search, or pin a parameter."""

import json
import shlex
from dataclasses import replace
from unittest.mock import patch

import pytest

from quorate.checker import Limits, check, check_for
from quorate.checker.core import LimitExceeded, Stop
from quorate.checker.core.runs import Outcome, Walks
from quorate.checker.loading.model import ModelSpec
from quorate.checker.pipeline import execute
from quorate.checker.strategies import simulation
from quorate.checker.strategies.auto_bounds import driver, extended_budget, initial
from quorate.testing import assert_holds

from ..support.command_line import folder, quorate  # noqa: F401 (fixtures)
from ..tiers import thin

ELECTION = """\
from __future__ import annotations
from quorate.models.language import *

@message
class Vote: ...

class Node(Process):
    has_voted: bool = volatile(False)
    votes: set[Ref[Node]] = durable(set())

    @action
    def vote(self, candidate: Ref[Node]) -> None:
        require(not self.has_voted)
        self.has_voted = True
        self.send(candidate, Vote())

    @receive
    def on_vote(self, m: Vote, sender: Ref[Node]) -> None:
        self.votes.add(sender)

class Election(Protocol):
    nodes: Cluster[Node] = cluster(3)
    crashes: int = 0
    faults = (Crash(times="crashes"),)
    network = MessageSet()
    sizes = (Size("trio", {"nodes": 3}), Size("calm", {"crashes": 0}))

    @invariant
    def one_leader(self) -> bool:
        return sum(len(n.votes) > len(self.nodes) // 2 for n in self.nodes) <= 1
"""
"""A node forgets its vote in a crash, which the default bounds do not allow."""

COUNTER = """\
from typing import Annotated
from quorate.models.language import *

class Counter(Protocol):
    top: int = search_bound(2)
    width: int = search_bound(1)
    level: Annotated[int, Range(0, "top")] = shared(0)
    side: Annotated[int, Range(0, "width")] = shared(0)

    @action
    def rise(self) -> None:
        self.level += 1

    @action
    def step_aside(self) -> None:
        self.side += 1

    @invariant
    def is_low(self) -> bool:
        return self.level < 4
"""

DURABLE = "volatile(False)", "durable(False)"


def write(path, source=ELECTION, *edits):
    for old, new in edits:
        assert old in source
        source = source.replace(old, new)
    file = path / "model.py"
    file.write_text(source)
    return file


def load(path, source=ELECTION, *edits):
    return type(ModelSpec(str(write(path, source, *edits)), (), None, {}).protocol())


@thin("-p nodes=3", "--engine reference", "--disk spill")
@pytest.mark.parametrize(
    "options",
    [
        "-p nodes=3",
        "-p nodes=5",
        "-p nodes=3 --time-limit 5m",
        "--size trio",
        "--engine reference",
        "--engine native",
        "--max-depth 99",
        "--max-states 99999",
        "--disk spill",
        "--checkpoint saved",
        "--any-messages",
    ],
)
def test_no_option_keeps_a_crash_from_being_tried(quorate, tmp_path, options):  # noqa: F811 (a fixture)
    result = quorate("check", write(tmp_path), *shlex.split(options), "--format", "json")
    assert result.exit_code == 1
    assert json.loads(result.stdout)["parameters"]["crashes"] >= 1


@pytest.mark.usefixtures("a_few_bounds")
@pytest.mark.parametrize("options", ["--exactly", "--exactly --any-messages", "-p crashes=0", "--size calm"])
def test_an_option_that_asks_for_less_gives_less(quorate, tmp_path, options):  # noqa: F811 (a fixture)
    result = quorate("check", write(tmp_path), *options.split(), "--format", "json")
    found = json.loads(result.stdout)
    assert (result.exit_code, found["parameters"]) == (0, {"nodes": 3, "crashes": 0})
    assert (found["coverage"] is None) == ("--exactly" in options)
    assert found["any_messages"] == (options in ("--exactly --any-messages", "-p crashes=0"))
    assert found["untried_faults"] == ([] if "--exactly" in options else ["crashes=0 (pinned)"])


def test_python_and_a_configuration_follow_the_same_rule(quorate, tmp_path):  # noqa: F811 (a fixture)
    model = load(tmp_path)
    assert check(model()).violation.name == "one_leader"
    assert check(model(), exactly=True)
    with pytest.raises(AssertionError, match="one_leader"):
        assert_holds(model(nodes=3))
    table = '[[check]]\nname = "trio"\nmodel = "model.py"\nparameters = { nodes = 3 }\naccept = ["default-bounds"]\n'
    (tmp_path / "quorate.toml").write_text(f"{table}exactly = true\nstrict = true\n")
    assert quorate("ci").exit_code == 0
    (tmp_path / "quorate.toml").write_text(table)
    assert quorate("ci").exit_code == 1


def test_a_simulation_and_a_comparison_pin_only_what_is_named(quorate, tmp_path):  # noqa: F811 (a fixture)
    base = write(tmp_path, ELECTION, DURABLE).rename(tmp_path / "base.py")
    candidate = write(tmp_path)
    assert quorate("simulate", candidate, "-p", "nodes=3").exit_code == 1
    assert quorate("simulate", candidate, "-p", "crashes=0").exit_code == 3
    assert quorate("compare", base, candidate, "-p", "nodes=3").exit_code == 1


def test_a_simulation_takes_all_its_walks_at_the_bounds_that_the_user_chose(quorate, tmp_path, monkeypatch):  # noqa: F811
    taken, walk = [], simulation._walk

    def record(query, engine, walks, problem):
        taken.append((walks.walks, problem.problem.system.protocol.parameters, query.options.focus))
        return walk(query, engine, walks, problem)

    monkeypatch.setattr(simulation, "_walk", record)
    command = "simulate", write(tmp_path, ELECTION, DURABLE), "-p", "nodes=3", "--walks", "40", "--engine", "reference"
    quorate(*command, "--exactly")
    output = quorate(*command).stdout
    exactly, first, *wider = taken
    assert (first, bool(wider)) == (exactly, True)
    assert f"no violation in {sum(count for count, *_ in taken[1:])} random walks" in output


def test_a_pinned_bound_keeps_its_value_in_every_run(tmp_path):
    model = load(tmp_path, COUNTER)
    result = check(model(top=3))
    assert result
    assert {run.parameters["top"] for run in result.coverage.runs} == {3}
    assert max(run.parameters["width"] for run in result.coverage.runs) > 1
    assert (result.coverage.reasons, result.coverage.complete) == ({"top": "pinned"}, False)
    assert check(model(width=1)).violation.takes == {"top": 4}
    assert check_for(model(top=3)).violation.takes == {"top": 4}


def test_a_pinned_number_of_crashes_is_counted(tmp_path):
    model = load(tmp_path, ELECTION, ("<= 1", "<= 2"))
    assert check(model(nodes=3)).violation.takes == {"crashes": 3}
    assert check(model(nodes=3, crashes=1))


def load_with_quorum(path, rule, *edits):
    declared = "    crashes: int = 0\n", f'    crashes: int = 0\n    quorum: int = derived("{rule}")\n'
    return load(path, ELECTION, declared, ("> len(self.nodes) // 2", ">= self.quorum"), *edits)


def test_a_pinned_quorum_admits_only_the_sizes_that_it_is_derived_for(tmp_path):
    result = check(load_with_quorum(tmp_path, "nodes // 2 + 1", DURABLE)(quorum=2))
    assert result
    assert max(run.parameters["nodes"] for run in result.coverage.runs) == 3
    assert check(load_with_quorum(tmp_path, "(nodes + 1) // 2", DURABLE)(quorum=2)).parameters["nodes"] == 4
    assert check(load_with_quorum(tmp_path, "nodes - crashes")(quorum=2)).parameters["crashes"] == 1


CHAIN = """\
from __future__ import annotations
from quorate.models.language import *

@message
class Vote:
    block: bool

class Validator(Process):
    f: int = parameter("f")
    has_voted: bool = durable(False)
    committed: bool | None = durable(None)

    @action
    def vote(self, block: bool) -> None:
        require(not self.has_voted)
        self.has_voted = True
        self.broadcast(Vote(block), to=Validator)

    @action
    def commit(self, block: bool) -> None:
        require(self.committed is None and len(heard(self, Vote(block))) >= len(self.peers) + 1 - self.f)
        self.committed = block

class Chain(Protocol):
    validators: Cluster[Validator] = cluster(4)
    f: int = 0
    network = MessageSet()
    faults = (Byzantine(at_most="f", of=Validator),)

    @invariant
    def no_fork(self) -> bool:
        return len({v.committed for v in self.validators if not is_faulty(v)} - {None}) <= 1

    @fits
    def tolerates(self) -> bool:
        return len(self.validators) > 3 * self.f
"""

TRUSTING = "+ 1 - self.f", "+ 1 - 2 * self.f"


def test_pinning_a_byzantine_cluster_or_its_faulty_members_leaves_the_other_free(tmp_path):
    assert check(load(tmp_path, CHAIN, TRUSTING)(validators=4)).violation.takes == {"f": 1}
    small_quorum = load(tmp_path, CHAIN, ("len(self.peers) + 1 - self.f", "2 * self.f + 1"))
    assert check(small_quorum(f=1)).violation.takes == {"validators": 5, "f": 1}
    correct = check(load(tmp_path, CHAIN)(validators=4))
    assert (bool(correct), correct.warnings) == (True, ())
    assert {(run.parameters["validators"], run.parameters["f"]) for run in correct.coverage.runs} == {(4, 0), (4, 1)}


def test_a_pinned_cluster_gets_no_more_faulty_members_than_the_defaults_suggest(tmp_path):
    loose = load(tmp_path, CHAIN, ("> 3 * self.f", "> self.f"), ("f: int = 0", "f: int = 1"))
    assert {run.parameters["f"] for run in check(loose(validators=4)).coverage.runs} == {1}


def test_a_comparison_raises_the_bounds_that_it_takes_from_the_base(quorate, tmp_path):  # noqa: F811 (a fixture)
    base = write(tmp_path, CHAIN).rename(tmp_path / "base.py")
    assert quorate("compare", base, write(tmp_path, CHAIN, TRUSTING)).exit_code == 1


@pytest.mark.usefixtures("given_bounds")
def test_a_check_with_nothing_to_raise_still_names_what_is_pinned(tmp_path):
    assert check(load(tmp_path)(nodes=2, crashes=0)).untried_faults == ("crashes=0 (pinned)",)


@pytest.mark.usefixtures("given_bounds")
def test_a_limit_in_the_default_check_leaves_the_result_unfinished(quorate, tmp_path):  # noqa: F811 (a fixture)
    command = "check", write(tmp_path, COUNTER), "-p", "top=2", "--engine", "reference"
    late = Outcome(Walks({"top": 2, "width": 1}, "walks"), stop=Stop.at_time(5))
    with patch.object(driver.AutomaticCheck, "perform", lambda self, run, end: [replace(late, run=run)]):
        assert [quorate(*command, *flag).exit_code for flag in ([], ["--allow-inconclusive"])] == [3, 0]


@pytest.mark.usefixtures("a_few_bounds")
def test_a_pass_has_the_counts_of_the_first_search(tmp_path):
    model = load(tmp_path, ELECTION, DURABLE)
    first, whole = (check(model(nodes=2), engine="reference", exactly=exactly) for exactly in (True, False))
    for name in ("parameters", "distinct_states", "generated_states", "depth", "engine", "any_messages", "verdict"):
        assert getattr(whole, name) == getattr(first, name)
    assert whole.coverage.seen == first.parameters
    assert any(search.changed.get("crashes") for search in whole.coverage.also_explored)


@pytest.mark.usefixtures("a_few_bounds", "no_walks")
def test_given_bounds_that_exceed_the_budget_of_a_default_check_are_still_raised(tmp_path, monkeypatch):
    monkeypatch.setattr(initial, "INITIAL_SECONDS", 1e-6)
    monkeypatch.setattr(extended_budget, "EXTENDED_SECONDS", 2 * extended_budget.INITIAL_SECONDS)
    model = load(tmp_path, COUNTER)
    assert "too large" in check_for(model(top=3, width=5000)).reason
    result = check(model(top=3, width=5000))
    assert (bool(result), result.distinct_states) == (True, 4 * 5001)
    assert check(load(tmp_path, COUNTER, ("< 4", "< 3"))(width=5000)).violation.takes == {"top": 3, "width": 5000}


def test_a_limit_of_the_first_search_ends_the_check(tmp_path):
    result = check(load(tmp_path)(), limits=Limits(depth=2), engine="reference")
    assert (result.verdict, result.stop_reason, result.coverage) == ("inconclusive", "depth", None)


@pytest.mark.parametrize("stop", [KeyboardInterrupt(), LimitExceeded(Stop.at_time(5))], ids=["interrupt", "time"])
@pytest.mark.usefixtures("no_earlier_stops")
def test_a_stop_after_the_first_search_is_no_pass(tmp_path, monkeypatch, stop):
    list_phases = execute.list_phases

    def stop_default_check(protocol, request):
        if not request.is_first:
            raise stop
        return list_phases(protocol, request)

    monkeypatch.setattr(execute, "list_phases", stop_default_check)
    result = check(load(tmp_path, COUNTER)(), engine="reference")
    assert (bool(result), result.verdict, result.distinct_states) == (False, "inconclusive", 6)
    assert result.interrupted == isinstance(stop, KeyboardInterrupt)


def test_a_pinned_check_includes_the_recovery_goals(tmp_path):
    goal = (
        "    @invariant",
        "    @recovery_goal()\n    def is_back(self) -> bool:\n        return self.level == 0\n\n    @invariant",
    )
    model = load(tmp_path, COUNTER, goal)
    assert check(model(top=2, width=1), exactly=True).unchecked_goals == ("is_back",)
    result = check(model(top=2, width=1))
    assert not result
    assert [report.goal for report in result.recovery] == ["is_back"]
