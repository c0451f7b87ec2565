"""The benchmark of the recovery check's share."""

import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parent.parent.parent


@pytest.mark.parametrize(
    ("model", "status", "expected"),
    [(f"{ROOT}/tests/recovery/mirror.py:Mirroring", 0, "| holds |"), ("consensus", 1, "does not check")],
)
def test_a_model_gets_a_row_only_if_it_has_a_goal(model, status, expected):
    command = [sys.executable, "-m", "benchmarks.recovery", model]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert (done.returncode, expected in done.stdout + done.stderr) == (status, True)
