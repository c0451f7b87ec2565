"""A recovery pass tries larger clusters, says what it left out, is reviewed, and owes nothing to the machine."""

import errno
import json
from dataclasses import replace

import pytest

from quorate.checker import check, check_for
from quorate.checker.codegen.dialect.errors import is_out_of_memory, missing_llvm_error
from quorate.checker.core import LimitExceeded, Stop, StopReason
from quorate.checker.core.results.report import stopped_result
from quorate.checker.core.runs import Search, Walks
from quorate.checker.engines.native.base.memory import RegionAllocator
from quorate.checker.engines.native.recovery import cells, workspace
from quorate.checker.engines.native.tables import listing
from quorate.checker.pipeline.checks import goal_check
from quorate.checker.runtime.deadline import Deadline
from quorate.checker.strategies import exhaustive, network_levels, perform
from quorate.checker.strategies.auto_bounds import budget, extended_budget, initial
from quorate.checker.strategies.recovery import runs, schedule
from quorate.models.language import ModelError

from ..codegen.lower.harness import load
from ..support.commands import quorate
from ..tiers import thin

SOURCE = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

@message
class Copy:
    pass

class Node(Process):
    has_copy: bool = durable(False)
    is_damaged: bool = durable(False)

    @action
    def share(self) -> None:
        require({shares})
        self.broadcast(Copy())

    @receive
    def on_copy(self, m: Copy) -> None:
        self.has_copy = True

    @action
    def repair(self) -> None:
        require({repairs})
        self.is_damaged = False

class Model(Protocol):
    nodes: Cluster[Node] = cluster({size})
    network = MessageSet()

    @recovery_goal()
    def is_shared(self) -> bool:
        return all(node.has_copy for node in self.nodes)
"""

INVARIANT = """
    @invariant
    def is_sound(self) -> bool:
        return not any(node.is_damaged for node in self.nodes)
"""

NO_MEMORY = Stop("no memory", StopReason.MEMORY)

pytestmark = pytest.mark.usefixtures("with_recovery", "short_walks")


@pytest.fixture
def short_walks(monkeypatch):
    monkeypatch.setattr(schedule, "WALK_SECONDS", 0.25)


@pytest.fixture
def only_required(monkeypatch):
    """Leave no budget for the runs that a costly model does not get."""
    monkeypatch.setattr(schedule, "RECOVERY_RAISING_SECONDS", 0.0)
    monkeypatch.setattr(schedule, "RECOVERY_WALKS_SECONDS", 0.0)
    monkeypatch.setattr(budget, "RECOVERY_SPARE_SECONDS", 0.0)


def sharing(folder, size=3, shares=True, repairs=True, more=""):
    return load(folder, SOURCE.format(size=size, shares=shares, repairs=repairs) + more).Model()


def stalling_at(folder, size, stalled):
    return sharing(folder, size, shares=f"len(self.peers) != {stalled - 1}")


def warning_names(result):
    return {warning.name for warning in result.warnings}


@thin("2-5", "3-4")
@pytest.mark.usefixtures("only_required")
@pytest.mark.parametrize(("size", "stalled"), [(2, 3), (2, 4), (2, 5), (3, 4), (3, 5), (5, 6)])
def test_a_stall_of_a_larger_cluster_is_found_without_any_budget(size, stalled, tmp_path):
    result = check_for(stalling_at(tmp_path, size, stalled))
    assert (result.violation.kind, result.parameters) == ("stuck", {"nodes": stalled})


@pytest.mark.usefixtures("only_required")
def test_a_stall_that_needs_one_cluster_to_outgrow_another_is_found(tmp_path):
    source = SOURCE.format(size=3, shares="len(self.members(Client)) <= len(self.members(Node))", repairs=True)
    source = source.replace("class Node(", "class Client(Process):\n    pass\n\nclass Node(")
    source = source.replace("    network =", "    clients: Cluster[Client] = cluster(3)\n    network =")
    result = check_for(load(tmp_path, source.replace("Copy())", "Copy(), to=Node)")).Model())
    assert (result.violation.kind, result.parameters) == ("stuck", {"nodes": 3, "clients": 4})


@pytest.mark.usefixtures("only_required")
def test_walks_take_some_steps_even_if_their_allowance_is_used_up(tmp_path, monkeypatch):
    monkeypatch.setattr(schedule, "WALK_SECONDS", 1.9 * runs.SETUP_SECONDS)
    assert check_for(stalling_at(tmp_path, 3, 5)).verdict == "violated"


def test_a_pinned_cluster_keeps_its_size_and_is_left_out(tmp_path):
    stalling_at(tmp_path, 2, 4)
    (file,) = tmp_path.glob("*.py")
    report = json.loads(quorate(f"check {file} -p nodes=3 --format json").stdout)
    assert (report["verdict"], report["recovery"][0]["left_out"]) == (
        "holds",
        ["more nodes, because their number is fixed"],
    )


@pytest.mark.usefixtures("only_required")
def test_a_pass_says_what_it_left_out(tmp_path):
    result = check_for(sharing(tmp_path))
    assert result.recovery[0].sampled_parameters == {"nodes": 5}
    assert ("left out", "for recovery, exhaustive searches at nodes=4") in result.limit_rows


@pytest.mark.usefixtures("only_required")
@pytest.mark.parametrize(("cheap_seconds", "nodes"), [(1000.0, 4), (0.0, 3)])
def test_recovery_gets_the_budget_that_safety_left(cheap_seconds, nodes, tmp_path, monkeypatch):
    monkeypatch.setattr(budget, "RECOVERY_SPARE_SECONDS", 4.0)
    monkeypatch.setattr(budget, "CHEAP_SAFETY_SECONDS", cheap_seconds)
    result = check_for(sharing(tmp_path, more=INVARIANT))
    assert (result.coverage.spent_seconds > 0, result.recovery[0].parameters) == (True, {"nodes": nodes})


def test_a_short_time_budget_still_tries_five(tmp_path):
    assert check_for(stalling_at(tmp_path, 3, 5), 0.001).parameters == {"nodes": 5}


def test_a_time_limit_that_ends_the_required_runs_is_no_pass(tmp_path, monkeypatch):
    sharing(tmp_path)
    (file,) = tmp_path.glob("*.py")
    monkeypatch.setattr(goal_check, "given_time", lambda request: Deadline.after(0.0))
    report = json.loads(quorate(f"check {file} --time-limit 600 --format json").stdout)
    assert (report["verdict"], report["stop_reason"]) == ("inconclusive", "time")


@thin("", "--exactly --recovery")
@pytest.mark.usefixtures("only_required")
@pytest.mark.parametrize("options", ["", "-p nodes=2", "--exactly --recovery", "--property is_shared", "--time 0.001"])
def test_a_model_with_only_goals_warns_of_an_untaken_step(options, tmp_path):
    sharing(tmp_path, repairs="self.is_damaged")
    (file,) = tmp_path.glob("*.py")
    result = quorate(f"check {file} {options}")
    assert (result.exit_code, "[untaken-step:nodes.repair]" in result.output) == (0, True)


@pytest.mark.usefixtures("only_required")
def test_a_model_with_only_goals_gets_the_warnings_that_an_invariant_would_bring(tmp_path):
    faults = "    faults = (Crash(times=1),)\n"
    alone, beside = (
        check_for(sharing(tmp_path, repairs="self.is_damaged", more=faults + more)) for more in ("", INVARIANT)
    )
    of_steps = {name for name in warning_names(beside) if "is_sound" not in name}
    assert (alone.verdict, warning_names(alone), list(alone.properties)) == ("holds", of_steps, ["is_shared"])


@pytest.mark.usefixtures("only_required")
def test_a_review_that_is_too_large_is_a_warning(tmp_path, monkeypatch):
    monkeypatch.setattr(initial, "INITIAL_SECONDS", 1e-9)
    monkeypatch.setattr(extended_budget, "is_worth_extending", lambda outcome: False)
    result = check_for(sharing(tmp_path))
    assert (result.verdict, "unfinished-search:review" in warning_names(result)) == ("holds", True)


def refuse_pools_above(monkeypatch, most):
    region = workspace.Region

    def reserve(size, **options):
        if size > most + cells.MARGIN:
            raise OSError(errno.ENOMEM, "Cannot allocate memory")
        return region(size, **options)

    monkeypatch.setattr(workspace, "Region", reserve)
    monkeypatch.setattr(workspace, "can_reserve", lambda size: size <= workspace.SPARE_FACTOR * most)


@pytest.mark.usefixtures("only_required")
def test_smaller_pools_cover_the_same(tmp_path, monkeypatch):
    model = sharing(tmp_path)
    usual = check_for(model)
    refuse_pools_above(monkeypatch, workspace.LIMITED_CELLS)
    result = check_for(model)
    assert (result.verdict, result.recovery) == ("holds", usual.recovery)


def assert_lacks_memory(result):
    assert (result.verdict, result.stop_reason) == ("inconclusive", "memory")


@pytest.mark.usefixtures("only_required")
def test_refused_pools_withdraw_only_a_pass_whose_work_is_limited(tmp_path, monkeypatch):
    refuse_pools_above(monkeypatch, 0)
    assert_lacks_memory(check_for(sharing(tmp_path)))
    assert check(sharing(tmp_path), exactly=True, recovery=True).verdict == "holds"
    assert check_for(stalling_at(tmp_path, 3, 4)).verdict == "violated"


@pytest.mark.usefixtures("only_required")
def test_a_smaller_pool_that_fills_up_is_no_pass(tmp_path, monkeypatch):
    monkeypatch.setattr(workspace, "LEAST_CELLS", cells.FIRST_ENTRY + 1100)
    refuse_pools_above(monkeypatch, workspace.LEAST_CELLS)
    assert_lacks_memory(check_for(sharing(tmp_path)))


@pytest.mark.parametrize("kind", [Search, Walks])
def test_a_lack_of_memory_at_higher_bounds_is_no_pass(kind, tmp_path, monkeypatch):
    options_of = runs.GoalRunner._options

    def starve(self, run):
        options = options_of(self, run)
        if isinstance(run, kind) and run.parameters["nodes"] > 3:
            return replace(options, limits=replace(options.limits, memory=1))
        return options

    monkeypatch.setattr(runs.GoalRunner, "_options", starve)
    assert_lacks_memory(check_for(sharing(tmp_path)))


def test_an_analysis_that_lacks_memory_is_no_pass(tmp_path, monkeypatch):
    reserve = RegionAllocator.reserve

    def reserve_little(self, purpose, slack=0, sparse=None):
        return reserve(self, purpose, slack, 1 if purpose == "s" else sparse)

    monkeypatch.setattr(RegionAllocator, "reserve", reserve_little)
    assert_lacks_memory(check_for(sharing(tmp_path, more=INVARIANT), recovery=False))


def test_a_listing_that_lacks_memory_is_no_pass(tmp_path, monkeypatch):
    def run_out(self):
        raise LimitExceeded(NO_MEMORY)

    monkeypatch.setattr(listing.Listing, "_sweep", run_out)
    assert_lacks_memory(check_for(sharing(tmp_path)))


@pytest.mark.parametrize("module", [perform, network_levels])
def test_an_unbounded_attempt_that_lacks_memory_is_no_pass(module, tmp_path, monkeypatch):
    def run_out(compiled, *_, **__):
        return stopped_result(compiled.problem.system.protocol, NO_MEMORY, 0.0)

    monkeypatch.setattr(module, "check_unbounded", run_out)
    model = sharing(tmp_path, size=2, more="    network = Fifo(capacity=1)\n" + INVARIANT)
    if module is perform:
        assert_lacks_memory(check_for(model, recovery=False))
    else:
        assert_lacks_memory(check(model, exactly=True, any_messages=True))


def test_a_compiler_that_lacks_memory_withdraws_only_a_pass_whose_work_is_limited(tmp_path, monkeypatch):
    def run_out(*_):
        raise ModelError("not-compiled", "LLVM ended") from MemoryError()

    monkeypatch.setattr(exhaustive, "run_natively", run_out)
    model = sharing(tmp_path, more=INVARIANT)
    assert_lacks_memory(check_for(model, recovery=False))
    assert check(model, exactly=True).verdict == "holds"


@pytest.mark.parametrize(("why", "is_memory"), [("failed to map segment from shared object", True), ("no file", False)])
def test_a_library_that_does_not_fit_is_a_lack_of_memory(why, is_memory):
    error = missing_llvm_error(why)
    error.__cause__ = OSError("Could not load libllvmlite.so")
    error.__cause__.__context__ = OSError(why)
    assert is_out_of_memory(error) == is_memory
