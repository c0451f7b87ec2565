"""The comparison with another checkout."""

import subprocess
import sys
from pathlib import Path

import pytest

from quorate.benchmarks.baseline import TUNING_TWINS, TWINS_SET_ASIDE

ROOT = Path(__file__).parent.parent.parent


def baseline(*arguments: str) -> subprocess.CompletedProcess[str]:
    command = [sys.executable, "-m", "benchmarks.baseline", *arguments]
    return subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)


@pytest.mark.slow
def test_a_case_runs_on_both_programs() -> None:
    done = baseline(str(Path(sys.executable).with_name("quorate")), "--only", "cold-small")
    rows = [[cell.strip() for cell in line.split("|")[1:-1]] for line in done.stdout.splitlines()[2:]]
    assert [row[:2] for row in rows] == [["cold-small", "cold CPU s"], ["cold-small", "cold wall s"]]
    assert "24,946" in rows[0][5]
    assert (rows[0][5], done.returncode) == (rows[0][6], 0)


def test_a_checkout_without_an_environment_is_a_usage_error(tmp_path: Path) -> None:
    assert baseline(str(tmp_path)).returncode == 2


def test_every_twin_has_a_model_and_one_group() -> None:
    twins = (*TUNING_TWINS, *TWINS_SET_ASIDE)
    assert len({case.model for case in twins if case.model.is_file()}) == 10
