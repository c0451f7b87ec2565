"""Stuck states in the default check, in every entry point, and in replay, shrinking, export and reports."""

import json
import re
import shutil
import signal
from pathlib import Path

import networkx
import pytest

from quorate.checker import check, check_for, replay, shrink
from quorate.checker.frontend import compile_model
from quorate.checker.frontend.checks.overrides import specification_warnings
from quorate.checker.loading.bundled import everything
from quorate.checker.strategies.recovery import detector, runs, schedule
from quorate.models.language.recovery import recovery_goals
from quorate.models.mutants import STUCK_MUTANTS
from quorate.models.raft import Raft
from quorate.testing import assert_holds
from quorate.traces import EXPORTERS

from ..compare.pairs import changes
from ..support.commands import failing, quorate
from ..support.recovery_warnings import own_warnings
from ..tiers import thin
from . import mirror
from .mirror import Mirroring

PAUSING = "mirror.py:Mirroring --with mirror.py:Pausing"


@pytest.fixture(autouse=True)
def project(tmp_path, monkeypatch):
    shutil.copy(mirror.__file__, tmp_path)
    monkeypatch.chdir(tmp_path)


def configure(extra=""):
    text = f'[[check]]\nname = "it"\nmodel = "mirror.py:Mirroring"\nwith = "mirror.py:Pausing"\n{extra}'
    Path("quorate.toml").write_text(text)


def test_default_check_finds_a_stuck_state_and_its_command_reproduces_it(with_recovery):
    command = re.search(r"^rerun +quorate (.*)", failing(f"check {PAUSING}"), re.MULTILINE)[1]
    report = json.loads(failing(f"{command} --format json"))
    assert (report["violation"]["kind"], report["recovery"][0]["certain"]) == ("stuck", True)


def test_other_entry_points_check_recovery_by_default(with_recovery):
    configure()
    assert "catches_up" in failing("ci --report junit=out.xml --report sarif=out.sarif")
    assert all("catches_up" in Path(name).read_text() for name in ("out.xml", "out.sarif"))
    assert "catches_up" in failing(f"compare {PAUSING}")
    with pytest.raises(AssertionError, match="catches_up"):
        assert_holds(Mirroring.with_process(mirror.Pausing)())


@thin(sample=2)
@pytest.mark.parametrize(
    ("keys", "status"),
    [("no-recovery = true", 0), ('expect = "violated: catches_up"', 0), ("exactly = true\nrecovery = true", 1)],
)
def test_configuration_controls_recovery(with_recovery, keys, status):
    configure(keys)
    assert quorate("ci").exit_code == status


def test_sampling_finds_a_stuck_state_beyond_the_declared_bounds(with_recovery):
    model = Mirroring.with_process(mirror.PausesAtTwo)
    assert check(model(), recovery=True, exactly=True)
    result = check_for(model())
    assert (result.violation.kind, result.violation.length, result.parameters["versions"]) == ("stuck", 3, 2)


@pytest.mark.slow
def test_pass_says_how_much_was_checked(with_recovery, monkeypatch):
    (whole,) = check_for(Mirroring()).recovery
    monkeypatch.setattr(runs, "SETUP_SECONDS", 0)
    monkeypatch.setattr(detector, "SECONDS_PER_OFFER", 0.1)
    monkeypatch.setattr(schedule, "RECOVERY_INITIAL_SECONDS", 0.35)
    monkeypatch.setattr(schedule, "COMPLETION_SECONDS", 0.0)  # or a second search would finish the bounds
    (part,) = check_for(Mirroring()).recovery
    assert (whole.exhaustive, part.exhaustive, whole.states > part.states > 0, part.sampled > 0) == (
        True,
        False,
        True,
        True,
    )


@pytest.mark.parametrize("options", ["--recovery --no-recovery", "--no-recovery --property catches_up"])
def test_conflicting_options_are_rejected(options):
    assert quorate(f"check {PAUSING} {options}").exit_code == 2


def test_trace_replays_exports_and_is_fixed_by_the_correction():
    model = Mirroring.with_process(mirror.Pausing)
    trace = check(model(), recovery=True, engine="reference", exactly=True).violation.trace
    text = trace.export("json")
    assert [replay(text, each).outcome for each in (model, Mirroring.with_process(mirror.Resuming))] == [
        "reproduced",
        "fixed",
    ]
    assert networkx.is_directed_acyclic_graph(trace.to_networkx())
    assert all("catches_up" in trace.export(form) for form in ("text", "html", "svg", "mermaid") if form in EXPORTERS)


def test_shrinking_removes_steps_and_lowers_bounds():
    model = Mirroring.with_process(mirror.Pausing)
    prefix = check(
        model(versions=2), never="any(w.version == 2 for w in self.writers)", engine="reference", exactly=True
    ).violation.trace
    long = check(model(versions=2), begin=prefix, recovery=True, engine="reference", exactly=True).violation
    short = shrink(long.trace)
    assert (long.length, short.length, short.takes) == (3, 1, {})


@thin("raft-sends-entries-once", "two-phase-commit-blocks")
@pytest.mark.parametrize("name", STUCK_MUTANTS)
def test_stuck_mutant_is_safe_and_gets_stuck(name):
    report = json.loads(failing(f"check mutant:{name} --symmetry --format json"))
    known = STUCK_MUTANTS[name]
    assert (report["violation"]["property"], report["violation"]["length"]) == (known.breaks, known.length)


@thin("paxos")
@pytest.mark.parametrize(
    "bundled", [each for each in everything() if recovery_goals(each.model)], ids=lambda each: each.name
)
def test_bundled_protocol_recovers(bundled, monkeypatch):
    monkeypatch.setattr(schedule, "RECOVERY_INITIAL_SECONDS", 2.5)
    monkeypatch.setattr(schedule, "RECOVERY_RAISING_SECONDS", 0)
    monkeypatch.setattr(schedule, "spare_for_recovery", lambda spent: 0.0)
    monkeypatch.setattr(schedule, "WALKS", ())
    result = check_for(bundled.model(), properties=[goal.name for goal in recovery_goals(bundled.model)])
    assert result, result


def test_candidate_that_changes_a_goal_gets_a_warning_and_is_a_reported_change():
    class Lenient(Raft):
        def has_live_quorum(self) -> bool:
            return False

    lenient = compile_model(Lenient)
    goals = ["commits_again", "catches_up_when_idle"]
    assert [goal in warning for goal, warning in zip(goals, specification_warnings(lenient), strict=True)] == [True] * 2
    assert {change[:3] for change in changes(Raft(), Lenient())} == {
        ("recovery goal", goal, "changed") for goal in goals
    }


@pytest.mark.slow
def test_short_time_budget_covers_what_the_default_check_does():
    timed, default = (check_for(Mirroring(), seconds, properties=["catches_up"]) for seconds in (0.001, None))
    assert (timed.verdict, own_warnings(timed)) == ("holds", [])
    (more,), (usual,) = timed.recovery, default.recovery
    assert more.exhaustive
    assert all(more.parameters[name] >= value for name, value in usual.parameters.items())
    assert all(more.sampled_parameters[name] >= value for name, value in usual.sampled_parameters.items())


def test_broken_design_rule_does_not_hide_a_stuck_state(with_recovery):
    result = check_for(mirror.BreaksARule())
    assert [(each.name, each.kind) for each in result.violations] == [
        ("catches_up", "stuck"),
        ("is_unwritten", "invariant"),
    ]


@pytest.mark.slow
@pytest.mark.parametrize("process", [mirror.Resuming, mirror.PausesAtTwo])
def test_result_does_not_depend_on_the_number_of_threads(process):
    model = Mirroring.with_process(process)()
    alone, beside = (check_for(model, properties=["catches_up"], threads=threads) for threads in (1, 2))
    assert (alone.verdict, alone.recovery) == (beside.verdict, beside.recovery)
    (report,) = alone.recovery
    assert report.parameters != model.parameters  # more runs than the initial search took part
    assert (report.sampled > 0) == (alone.verdict == "holds")


@thin(sample=1)
@pytest.mark.parametrize("number", [signal.SIGKILL, signal.SIGTERM])
def test_lost_sampling_worker_is_inconclusive(number, monkeypatch):
    monkeypatch.setattr(runs, "run_on_engine", lambda *arguments, kernels: signal.raise_signal(number))
    result = check_for(Mirroring(), properties=["catches_up"])
    assert (result.verdict, result.stop_reason, result.interrupted) == ("inconclusive", "worker_lost", False)


def test_goal_that_raises_only_at_wider_bounds_is_an_error_at_its_line():
    Path("wider.py").write_text(
        "from mirror import Mirroring, recovery_goal\n\n"
        "class Wider(Mirroring):\n"
        "    @recovery_goal()\n"
        "    def divides(self) -> bool:\n"
        "        return all(1 // (2 - writer.version) >= 0 for writer in self.writers)\n"
    )
    result = quorate("check wider.py --property divides")
    assert (result.exit_code, "wider.py:6" in result.stderr, "ZeroDivisionError" in result.stderr) == (2, True, True)
