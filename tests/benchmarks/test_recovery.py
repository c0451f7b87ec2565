"""The benchmark of the recovery check's rate."""

import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parent.parent.parent


@pytest.mark.slow
@pytest.mark.parametrize(
    ("model", "status", "expected"),
    [
        ("two_phase_sites", 0, "| `two_phase_sites` | 20 |"),
        ("consensus", 1, "no bundled protocol with a recovery goal"),
    ],
)
def test_a_model_gets_a_row_only_if_it_has_a_goal(model, status, expected):
    command = [sys.executable, "-m", "benchmarks.recovery", model, "--states", "20"]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert (done.returncode, expected in done.stdout + done.stderr) == (status, True)
