"""The benchmark of the explanations of stalls."""

import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parent.parent.parent


@pytest.mark.slow
def test_a_stall_counts_only_if_its_cause_is_in_a_method_that_the_fix_replaces(tmp_path):
    names = ["rejoins_only_once", "two-phase-commit-blocks", "leaked_credit"]
    command = [sys.executable, "-m", "benchmarks.stalls", *names, "--traces", str(tmp_path)]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True)
    assert [row.split(" | ")[-2] for row in done.stdout.splitlines()[2:5]] == ["yes", "no", "it has none"]
    assert "tuned on: 1 of 2" in done.stdout
