"""Thread allocation and worker failures in a CI run."""

from __future__ import annotations

import os
import signal
from collections.abc import Callable, Sequence
from pathlib import Path

import pytest

from quorate.checker import Result, SelfCheckFailed
from quorate.checker.reporting.formats import CaseOutcome, ReportCase
from quorate.checker.workflows.ci.configuration import load_configuration
from quorate.checker.workflows.ci.scheduler import _strictest, allocate_threads, run_configured_checks
from quorate.checker.workflows.ci.task import CheckTask, ResourceShare


@pytest.mark.parametrize(
    ("needs", "free", "threads"),
    [
        ([1], 16, 16),
        ([2, 2, 2], 16, 5),
        ([1, 1], 2, 1),
        ([1, 2], 2, 2),
        ([1, 2], 3, 1),
        ([2, 1], 1, 0),
        ([1, 1, 1], 2, 1),
    ],
)
def test_threads_are_divided_among_startable_tasks(needs: Sequence[int], free: int, threads: int) -> None:
    assert allocate_threads(needs, free) == threads


def run_with_fault(fault: Callable[[], object], monkeypatch: pytest.MonkeyPatch, folder: Path) -> list[ReportCase]:
    """Run one check whose worker calls `fault`."""

    def inject(task: CheckTask, share: ResourceShare, notice: object) -> Result:
        fault()
        raise AssertionError("the fault did not stop the worker")

    monkeypatch.chdir(folder)
    monkeypatch.setattr(CheckTask, "_result", inject)
    (folder / "quorate.toml").write_text("[[check]]\nname = 'it'\nmodel = 'peterson'\n")
    return list(run_configured_checks(load_configuration(folder).entries, lambda names: None))


def test_killed_worker_is_inconclusive(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    (case,) = run_with_fault(lambda: os.kill(os.getpid(), signal.SIGKILL), monkeypatch, tmp_path)
    assert isinstance(case.found, Result)
    assert (case.outcome, case.found.stop_reason) == (CaseOutcome.INCONCLUSIVE, "worker_lost")


def test_internal_error_aborts_the_run(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    def disagree() -> None:
        raise SelfCheckFailed("two parts disagree")

    with pytest.raises(SelfCheckFailed, match="two parts disagree"):
        run_with_fault(disagree, monkeypatch, tmp_path)


@pytest.mark.parametrize("order", [1, -1])
def test_a_shared_replay_accepts_what_every_strict_check_accepts(order, tmp_path):
    lists = ('["untaken-step", "vacuous-property"]', '["untaken-step:managers.abort"]')[::order]
    checks = [
        f'[[check]]\nname = "check{number}"\nmodel = "two_phase_commit"\nstrict = true\naccept = {accepted}\n'
        for number, accepted in enumerate(lists)
    ]
    (tmp_path / "quorate.toml").write_text("".join(checks))
    accepted = _strictest(load_configuration(tmp_path).entries).accepted
    assert list(map(str, accepted)) == ["untaken-step:managers.abort"]
