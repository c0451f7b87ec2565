"""Smoke test of the comparison of temporal checks with TLC."""

import subprocess
import sys
from pathlib import Path


def test_the_benchmark_runs_without_tlc():
    command = [sys.executable, "-m", "benchmarks.temporal", "--clients", "3"]
    table = subprocess.run(command, cwd=Path(__file__).parents[2], check=True, capture_output=True, text=True).stdout
    assert table.splitlines()[-1].split(" | ")[1:3] == ["True", str(4 * 2**3)]
