"""The benchmark of Tendermint, which also compares the bundled model's states with a hand-written encoding."""

import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parent.parent.parent


@pytest.mark.slow
def test_both_encodings_of_one_round_have_the_same_states():
    command = [sys.executable, "-m", "benchmarks.byzantine", "--runs", "1", "--rounds", "1"]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True)
    by_hand, bundled, unbounded = (int(row.split("|")[2].replace(",", "")) for row in done.stdout.splitlines()[2:])
    assert by_hand == bundled > unbounded
